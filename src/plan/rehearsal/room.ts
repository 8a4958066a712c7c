/** Bounds on a pool's room that hold wherever the scheduler puts the pods. */
import { type Changes, changedPod, type ModelPod, type PoolModel, podsOf, raisedPods } from './model.ts';
import { hostOf } from './scheduler.ts';

/**
 * Whether every changed pod finds a node in any order, so that no trial is needed. A pod stays Pending only if each node is too
 * full for it. This counts how many nodes all pods together could fill that far.
 */
export function hasPlentyOfRoom(pool: PoolModel, changes: Changes): boolean {
  const open = pool.nodes.filter(({ accepts }) => accepts === 'all');
  const changed = raisedPods(pool.idlePods ?? [], changes);
  const pods = podsOf(pool).map((pod) => {
    const change = changes.get(pod.workload.key);
    const larger = change?.isRaise ? changedPod(pod, change) : pod;
    if (change !== undefined) changed.push(larger);
    return larger;
  });
  if (changed.length === 0) return true;
  if (pods.some(({ isRequestUnknown }) => isRequestUnknown)) return false;
  if (changed.some(({ workload }) => workload.isBound && changes.get(workload.key)?.isRaise)) return false;
  if (changed.some(({ nodeAffinity }) => nodeAffinity)) return false;
  const fullAt = pool.resources.map(
    (_, i) =>
      open.reduce((least, { allocatable }) => Math.min(least, allocatable[i] ?? 0), Infinity) -
      changed.reduce((most, { requests }) => Math.max(most, requests[i] ?? 0), 0),
  );
  if (fullAt.some((amount) => amount <= 0)) return false;
  const shareOf = ({ requests }: ModelPod): number =>
    requests.reduce((most, amount, i) => Math.max(most, amount / (fullAt[i] ?? 0)), 0);
  const avoided = new Set(
    changed.flatMap(({ workload }) => (workload.isBound ? [] : [...(workload.antiAffinity?.keys ?? [])])),
  );
  const takenByAntiAffinity = pods.filter(({ workload }) => avoided.has(workload.key)).length;
  return pods.reduce((sum, pod) => sum + shareOf(pod), takenByAntiAffinity) < open.length;
}

/** How many such pods a new node takes next to its DaemonSets, if it is like the pool's largest. */
export function podsPerNewNode({ nodes }: PoolModel): (pod: ModelPod) => number {
  const rooms = nodes.map(
    (node) =>
      hostOf(
        node,
        node.pods.filter(({ workload }) => workload.isBound),
      ).free,
  );
  const largest = rooms.reduce((a, b) => ((b[0] ?? 0) > (a[0] ?? 0) ? b : a));
  return ({ requests, workload }) =>
    requests.reduce(
      (least, amount, i) => (amount > 0 ? Math.min(least, Math.floor((largest[i] ?? 0) / amount)) : least),
      workload.antiAffinity?.keys.has(workload.key) ? 1 : Infinity,
    );
}
