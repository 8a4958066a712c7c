/** Tests a change by simulating a node with and without it. */

import { enumerate } from '../../../base/foundation/words.ts';
import type { PodFigures } from '../../../rank/cluster/pods/memory-candidates.ts';
import { importantFirst } from '../../../rank/cluster/pods/pod.ts';
import type { FoundPod, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { nameOf } from '../nodes/node-order.ts';
import { canSimulate, possibleEvictions, simulateEvictions } from '../simulation/simulate.ts';

/** A node with more memory in use. Amounts are relative to its snapshot. */
export interface Shortage {
  /** The pods whose usage differs from the snapshot, with their new usage. */
  readonly usage?: ReadonlyMap<RankedPod, number | undefined>;
  /** The memory that pods use in addition to the differences in `usage`. */
  readonly extraPodUsageBytes: number;
  readonly extraNodeUsageBytes?: number;
}

export type PodChanges = ReadonlyMap<RankedPod, Omit<PodFigures, 'usageBytes'>>;

export interface Trial {
  /** Evicted without the changes, but not with them. */
  readonly saved: readonly RankedPod[];
  /** Evicted only with the changes. */
  readonly evictedInstead: readonly RankedPod[];
}

/** The pods that any of the shortages evicts, or may evict because a priority is unknown. The node must pass `canSimulate`. */
export function evictedBy(
  node: RankedNode,
  shortages: readonly Shortage[],
  changes: PodChanges = new Map(),
): ReadonlySet<RankedPod> {
  return new Set(
    shortages.flatMap(({ usage, ...extra }) => {
      const pods = node.pods
        .filter((ranked) => usage?.has(ranked) || changes.has(ranked))
        .map((ranked) => ({
          namespace: ranked.pod.namespace,
          pod: ranked.pod.name,
          usageBytes: usage?.get(ranked) ?? ranked.pod.usageBytes,
          ...changes.get(ranked),
        }));
      return possibleEvictions(simulateEvictions(node, { ...extra, pods })).flatMap(
        ({ candidate }) => node.pods[candidate.index] ?? [],
      );
    }),
  );
}

export function tryChanges(node: RankedNode, shortages: readonly Shortage[], changes: PodChanges): Trial {
  const before = evictedBy(node, shortages);
  const after = evictedBy(node, shortages, changes);
  return {
    saved: [...before].filter((ranked) => !after.has(ranked)),
    evictedInstead: [...after].filter((ranked) => !before.has(ranked)),
  };
}

/** The smallest shortage that evicts a pod; undefined if there is none, or it can't be simulated. */
export function shortageThatEvicts({ ranked, node }: FoundPod): Shortage | undefined {
  if (!canSimulate(node) || ranked.distanceBytes === undefined) return undefined;
  // The distance is not enough for a tied pod, because the simulator may evict the others first.
  const { nearest } = simulateEvictions(node, {});
  const allBytes = node.pods.reduce((sum, { pod }) => sum + (pod.usageBytes ?? 0), 0);
  const mostBytes = nearest.bytes + allBytes + 1;
  const { evictions } = simulateEvictions(node, { extraPodUsageBytes: mostBytes });
  const evictionOfPod = evictions.find(({ candidate }) => node.pods[candidate.index] === ranked);
  return (
    evictionOfPod && { extraPodUsageBytes: Math.max(0, mostBytes + evictionOfPod.headroomBeforeBytes + 1) }
  );
}

export function podNames(pods: readonly RankedPod[]): string {
  return enumerate(pods.map(({ pod }) => nameOf(pod)));
}

/** Names the pods that are evicted instead, or returns false if there are none. */
export function insteadText(pods: readonly RankedPod[]): string | false {
  const sorted = pods.toSorted((a, b) => importantFirst(a.pod, b.pod));
  return pods.length > 0 && `Evicted instead: ${podNames(sorted)}.`;
}

/** The caveat of a simulation in which pods get a request that their node has no room for. */
export function noRoomText(pods: string): string {
  return `With the new request, ${pods} would no longer fit on the same node. The simulation moves no pod, so run it again after the rollout.`;
}
