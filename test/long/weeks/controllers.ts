/** What Kubernetes and a node autoscaler make of a pool's plan. */
import { isDuring, type Period } from '../simulation/truth.ts';
import {
  type Node,
  type Pod,
  type Pool,
  type PoolPlan,
  type Resources,
  requestedAt,
  resourceNames,
  timesIn,
  timeText,
  usableNodes,
  type Workload,
} from './truth.ts';

export function newNode(group: string, number: number, fromMs: number, untilMs: number = Infinity): Node {
  return { name: `${group}-n${number}`, group, fromMs, untilMs, cordonedMs: Infinity };
}

const wantedReplicas = (workload: Workload, atMs: number): number =>
  isDuring(workload, atMs) ? workload.replicasAt(atMs) : 0;

/** A cordoned node is drained at once. */
function staysAt({ workload, replica, release, node }: Pod, atMs: number): boolean {
  return (
    replica < wantedReplicas(workload, atMs) &&
    release === workload.releaseAt(atMs) &&
    atMs < Math.min(node.untilMs, node.cordonedMs)
  );
}

export function runPool(plan: PoolPlan, period: Period): Pool {
  const nodes = [...plan.nodes];
  const pods: Pod[] = [];
  let running: Pod[] = [];
  const podsOn = (node: Node): Pod[] => running.filter((pod) => pod.node === node);

  /** The emptiest node with room, or else a new one. */
  function nodeFor(requests: Resources, atMs: number): Node {
    const fits = (node: Node): boolean =>
      resourceNames.every(
        (name) => requestedAt(podsOn(node), name, atMs) + requests[name] <= plan.size[name],
      );
    const [emptiest] = usableNodes(nodes, atMs)
      .filter(fits)
      .sort((a, b) => podsOn(a).length - podsOn(b).length);
    if (emptiest !== undefined) return emptiest;
    if (plan.autoscaler === undefined)
      throw new Error(`the plan overfills ${plan.name} on ${timeText(atMs)}`);
    const added = newNode(plan.name, nodes.length, atMs);
    nodes.push(added);
    return added;
  }

  for (const atMs of timesIn(period)) {
    for (const pod of running) if (!staysAt(pod, atMs)) pod.untilMs = atMs;
    running = running.filter(({ untilMs }) => untilMs > atMs);
    for (const workload of plan.workloads) {
      for (let replica = 0; replica < wantedReplicas(workload, atMs); replica++) {
        if (running.some((pod) => pod.workload === workload && pod.replica === replica)) continue;
        const [requests, release] = [workload.requestsAt(atMs), workload.releaseAt(atMs)];
        const node = nodeFor(requests, atMs);
        const pod = { workload, replica, release, requests, node, fromMs: atMs, untilMs: Infinity };
        running.push(pod);
        pods.push(pod);
      }
    }
    if (plan.autoscaler === undefined) continue;
    for (const node of usableNodes(nodes, atMs)) if (podsOn(node).length === 0) node.untilMs = atMs;
  }
  return { ...plan, nodes, pods };
}
