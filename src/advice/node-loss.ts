/** Where the pods of lost nodes start again, and which pods are evicted there. */

import { comparePods, type Pod } from '../cluster/pod.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { add } from '../kubelet/headroom.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { isOfNode, memoryOf } from './review/nodes-needed.ts';
import { canSimulate, simulateEvictions } from './simulate.ts';

export const leftOut =
  'This is an estimate by memory requests alone: CPU, node selectors, taints, affinity, topology, volumes and preemption are ignored. Nodes that run only DaemonSets and static pods get no other pods.';

/** A remaining node, with the pods that start on it. */
interface Host {
  readonly node: RankedNode;
  /** Without the pods that are replaced. */
  readonly remaining: RankedNode;
  readonly arrived: Pod[];
  readonly allocatableBytes: number;
  freeBytes: number;
}

export function loseNodes(nodes: readonly RankedNode[], lost: readonly RankedNode[]) {
  const pods = lost.flatMap(movingPods);
  const isOwned = ({ workload }: Pod): boolean => workload.kind !== 'Pod';
  return {
    lost: lost.map(({ node }) => node.name),
    /** Bare pods, which nothing recreates. */
    ended: pods.filter((pod) => !isOwned(pod)).map(summarize),
    ...startPods(
      nodes.filter((node) => !lost.includes(node)),
      pods.filter(isOwned),
    ),
  };
}

function movingPods({ pods }: RankedNode): readonly Pod[] {
  return pods.map(({ pod }) => pod).filter((pod) => !isOfNode(pod));
}

function summarize({ namespace, name, priority }: Pick<Pod, 'namespace' | 'name' | 'priority'>) {
  return { namespace, pod: name, priority };
}

/**
 * Starts each pod, highest priority first, on the node with the largest free share of allocatable memory. This is the
 * scheduler's default preference (LeastAllocated in pkg/scheduler/framework/plugins/noderesources). Each pod keeps its
 * current usage.
 * @param isReplaced pods that end when these start.
 */
export function startPods(
  nodes: readonly RankedNode[],
  pods: readonly Pod[],
  isReplaced?: (pod: Pod) => boolean,
) {
  // Nodes without such pods are most likely tainted, like those of the control plane.
  const open = nodes.filter((node) => node.pods.some(({ pod }) => !isOfNode(pod)));
  const hosts = open.flatMap((node): Host[] => {
    const { allocatableBytes } = node.node;
    if (allocatableBytes === undefined || !canSimulate(node)) return [];
    const remaining = isReplaced === undefined ? node : withoutPods(node, isReplaced);
    const requestedBytes = remaining.pods.reduce((sum, { pod }) => sum + (memoryOf(pod) ?? 0), 0);
    const freeBytes = allocatableBytes - requestedBytes;
    return [{ node, remaining, arrived: [], allocatableBytes, freeBytes }];
  });
  const hosting = new Set(hosts.map(({ node }) => node));
  const pending: Pod[] = [];
  const firstToStart = pods.toSorted(
    (a, b) => b.priority - a.priority || (memoryOf(b) ?? 0) - (memoryOf(a) ?? 0) || comparePods(a, b),
  );
  for (const pod of firstToStart) {
    const bytes = memoryOf(pod) ?? 0;
    let host: Host | undefined;
    let largestShare = -1;
    for (const one of hosts) {
      const share = (one.freeBytes - bytes) / one.allocatableBytes;
      if (share < 0 || share <= largestShare || one.node.node.cluster !== pod.cluster) continue;
      [host, largestShare] = [one, share];
    }
    if (host === undefined) pending.push(pod);
    else {
      host.arrived.push(pod);
      host.freeBytes -= bytes;
    }
  }
  return {
    moved: pods.length - pending.length,
    /** They fit on no remaining node. */
    pending: pending.map(summarize),
    /** The least headroom first. */
    hosts: hosts
      .filter(({ arrived }) => arrived.length > 0)
      .map(outcomeOf)
      .sort((a, b) => a.headroomBytes - b.headroomBytes),
    /** Nodes with incomplete data. No pod is placed there. */
    unknownNodes: open.filter((node) => !hosting.has(node)).map(({ node }) => node.name),
    leftOut,
  };
}

function withoutPods(node: RankedNode, isReplaced: (pod: Pod) => boolean): RankedNode {
  const pods = node.pods.filter(({ pod }) => !isReplaced(pod));
  if (pods.length === node.pods.length) return node;
  const bytes = node.pods.reduce((sum, { pod }) => sum + (isReplaced(pod) ? (pod.usageBytes ?? 0) : 0), 0);
  const { nodeBytes, podsBytes } = node.headroom;
  const headroom = { nodeBytes: add(nodeBytes, bytes), podsBytes: add(podsBytes, bytes) };
  return { ...node, pods, headroom };
}

function outcomeOf({ node, remaining, arrived }: Host) {
  const run = simulateEvictions(
    { ...remaining, pods: [...remaining.pods, ...arrived.map((pod) => ({ pod }))] },
    { extraPodUsageBytes: arrived.reduce((sum, pod) => sum + (pod.usageBytes ?? 0), 0) },
  );
  const first = [...run.evictions, ...run.survivors].find(
    ({ candidate }) => candidate.index >= remaining.pods.length,
  );
  const evictedAnyway = new Set(
    simulateEvictions(node, {}).evictions.map(({ candidate }) => node.pods[candidate.index]),
  );
  return {
    node: node.node.name,
    arrived: arrived.length,
    /** Of the first new pod, in the eviction order of the node. */
    rank: first?.standing.rank,
    headroomBytes: run.nearest.bytes,
    /** Memory runs out on a node without a hard threshold, so the OOM killer acts instead of the kubelet. */
    isOutOfMemory: run.thresholdBytes === 0 && run.nearest.bytes < 0,
    /** Without pods that the node evicts anyway. */
    evicted: run.evictions
      .filter(({ candidate }) => !evictedAnyway.has(remaining.pods[candidate.index]))
      .map(({ candidate }) => summarize(candidate)),
  };
}

/** Above the default priority of 0. This includes more pods than `importantPriority` does. */
function isPrioritized({ priority }: Pick<Pod, 'priority'>): boolean {
  return priority > 0;
}

/** A higher count would not change what to do, and takes longer to simulate. */
const mostSpareNodes = 10;

/**
 * Counts how many nodes can be lost at once, up to ten, before a prioritized pod is evicted or fits on no node. Nodes
 * whose pods request the most are lost first.
 * @param all the nodes of one cluster.
 * @returns undefined if no pod is known to be prioritized: PriorityClasses may be unknown.
 */
export function countSpareNodes(all: readonly RankedNode[]): number | undefined {
  // Pods of Windows and virtual nodes don't compete for the Linux nodes.
  const nodes = all.filter(({ node }) => node.platform === undefined);
  const isAtStake = (pod: Pod): boolean => isPrioritized(pod) && !isCriticalPod(pod);
  if (!nodes.some(({ pods }) => pods.some(({ pod }) => isAtStake(pod)))) return undefined;
  const fullestFirst = nodes
    .map((node) => ({ node, bytes: movingPods(node).reduce((sum, pod) => sum + (memoryOf(pod) ?? 0), 0) }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ node }) => node);
  const isSafe = (count: number): boolean => {
    const { hosts, pending } = loseNodes(nodes, fullestFirst.slice(0, count));
    if (hosts.some(({ isOutOfMemory }) => isOutOfMemory)) return false;
    return [...pending, ...hosts.flatMap(({ evicted }) => evicted)].every((pod) => !isPrioritized(pod));
  };
  const most = Math.max(0, Math.min(mostSpareNodes, fullestFirst.length - 1));
  // Large clusters can nearly always lose that many, so one attempt is enough there.
  if (isSafe(most)) return most;
  let count = 0;
  while (isSafe(count + 1)) count++;
  return count;
}
