/** What new pods do to the memory of a node. */

import { add } from '../../base/kubelet/headroom.ts';
import { type RankFields, rankFields } from '../../base/kubelet/place.ts';
import { possibleEvictions, simulateEvictions } from '../../explain/advice/simulation/simulate.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Arrivals } from './place-pods.ts';

export interface PodSummary {
  readonly namespace: string;
  readonly pod: string;
  readonly priority: number | undefined;
}

/** Its rank is that of the first new pod in the node's eviction order. */
export interface HostOutcome extends RankFields {
  readonly node: string;
  readonly arrived: number;
  readonly headroomBytes: number;
  /** Memory runs out on a node without a hard threshold, so the OOM killer acts instead of the kubelet. */
  readonly isOutOfMemory: boolean;
  /** The pods that are or may be evicted because of the new pods. Those that the node evicts anyway are left out. */
  readonly evicted: readonly PodSummary[];
}

export function summarize({
  namespace,
  name,
  priority,
}: Pick<Pod, 'namespace' | 'name' | 'priority'>): PodSummary {
  return { namespace, pod: name, priority };
}

export function leastHeadroomFirst(hosts: readonly HostOutcome[]): readonly HostOutcome[] {
  return hosts.toSorted((a, b) => a.headroomBytes - b.headroomBytes);
}

/** Returns the node's outcome after all new pods have arrived. Only `arrived` and `rank` are limited to the given pods. */
type OutcomeFor = (some: readonly Pod[]) => HostOutcome;

export function simulateArrivals(
  { node, arrived }: Arrivals,
  isReplaced?: (pod: Pod) => boolean,
): OutcomeFor {
  const remaining = isReplaced === undefined ? node : withoutPods(node, isReplaced);
  const pods = [...remaining.pods, ...arrived.map((pod) => ({ pod }))];
  const run = simulateEvictions(
    { ...remaining, pods },
    { extraPodUsageBytes: arrived.reduce((sum, pod) => sum + (pod.usageBytes ?? 0), 0) },
  );
  const order = [...run.evictions, ...run.survivors];
  const evictedAnyway = new Set(
    possibleEvictions(simulateEvictions(node, {})).map(({ candidate }) => node.pods[candidate.index]),
  );
  const evicted = possibleEvictions(run)
    .filter(({ candidate }) => !evictedAnyway.has(remaining.pods[candidate.index]))
    .map(({ candidate }) => summarize(candidate));
  return (some) => {
    const placedPods = new Set<Pod | undefined>(some);
    const first = order.find(({ candidate }) => placedPods.has(pods[candidate.index]?.pod));
    return {
      node: node.node.name,
      arrived: some.length,
      ...rankFields(first?.standing.rank),
      headroomBytes: run.nearest.bytes,
      isOutOfMemory: run.thresholdBytes === 0 && run.nearest.bytes < 0,
      evicted,
    };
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
