/** A pod that Prometheus has not sampled is not a pod without stats: the kubelet measures more often. */
import { movedUp } from '../../base/kubelet/place.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { mayBeSamePod, type ScrapedEviction } from './pod-end.ts';

/** A pod that is pending at this age may be running seconds later. */
const startingMs = 60_000;

interface SampledPods {
  /** The node with only the other pods, which are ranked among themselves. */
  readonly node: RankedNode;
  /** The pods that may have been running but have no sample. They have no rank. */
  readonly unsampled: readonly RankedPod[];
}

/** @param node the node before the eviction. */
export function splitBySamples(eviction: ScrapedEviction, node: RankedNode): SampledPods {
  const createdAtMs = (pod: Pod): number | undefined =>
    pod.createdAtMs ?? (mayBeSamePod(pod, eviction) ? eviction.createdAtMs : undefined);
  const mayHaveRun = (pod: Pod): boolean =>
    pod.isRunning ||
    ((pod.phase === 'Pending' || mayBeSamePod(pod, eviction)) &&
      eviction.afterMs - (createdAtMs(pod) ?? 0) < startingMs);
  const unsampled = node.pods.filter(({ pod, now }) => now.group === 'no_stats' && mayHaveRun(pod));
  if (unsampled.length === 0) return { node, unsampled };
  const unsampledRanks = unsampled.map(({ now }) => now.rank);
  const pods = node.pods
    .filter((ranked) => !unsampled.includes(ranked))
    .map((ranked) => {
      const { rank } = ranked.now;
      if (rank === undefined) return ranked;
      return { ...ranked, now: { ...ranked.now, rank: movedUp(rank, unsampledRanks) } };
    });
  const unknown = { rank: undefined, group: undefined, decidedBy: undefined };
  return {
    node: { ...node, pods },
    unsampled: unsampled.map((ranked) => ({ ...ranked, now: { ...ranked.now, ...unknown } })),
  };
}
