/** Finds the pods to protect, each on its node after a loss of memory. */

import type { Steps } from '../../../base/foundation/steps.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { hasInputDoubt } from '../../../rank/cluster/problems/order-doubts.ts';
import { ownerKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { exceptionReasons, memoryExceptionOf } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { type Loss, takeMemory } from './short-node.ts';
import type { ChosenPod } from './workload-changes.ts';

export interface PodPlace extends Pick<Pod, 'cluster' | 'node' | 'namespace'> {
  readonly pod: string;
}

export interface UnprotectedPod extends PodPlace {
  readonly reason: string;
}

interface Choice {
  /** Number of chosen pods that can be evicted. */
  readonly pods: number;
  readonly chosen: readonly ChosenPod[];
  readonly unprotected: readonly UnprotectedPod[];
  /** The unprotected pods that the loss evicts whatever is changed. */
  readonly withoutStats: readonly RankedPod[];
  /** Number of unprotected pods whose outcome is unknown. */
  readonly unknown: number;
}

export function placeOf({ pod: { cluster, node, namespace, name: pod } }: RankedPod): PodPlace {
  return { cluster, node, namespace, pod };
}

const named = (ranked: RankedPod, reason: string): UnprotectedPod => ({ ...placeOf(ranked), reason });

type Summaries = ReadonlyMap<string, WorkloadSummary>;

/** Chosen pods that have run for less than a day, and replaced others, may still reach the peak of their predecessors. */
function withPastPeaks(node: RankedNode, isChosen: (pod: Pod) => boolean, summaries: Summaries): RankedNode {
  const pods = node.pods.map((ranked) => {
    if (!isChosen(ranked.pod)) return ranked;
    const { usualPeakBytes, hourly } = summaries.get(ownerKeyText(ranked.pod)) ?? {};
    const peakBytes = usualPeakBytes ?? hourly?.peakBytes ?? 0;
    if ((ranked.observedHours ?? 0) >= Math.min(24, hourly?.observedHours ?? 0)) return ranked;
    const { usageBytes = Number.POSITIVE_INFINITY } = ranked.peak;
    return usageBytes >= peakBytes ? ranked : { ...ranked, peak: { ...ranked.peak, usageBytes: peakBytes } };
  });
  return { ...node, pods };
}

/** Splits the chosen pods into those that can be protected and those that can't. */
export function* findChosen(
  nodes: readonly RankedNode[],
  isChosen: (pod: Pod) => boolean,
  given: Loss & { readonly summaries: Summaries },
): Steps<Choice> {
  const chosen: ChosenPod[] = [];
  const unprotected: UnprotectedPod[] = [];
  const withoutStats: RankedPod[] = [];
  let pods = 0;
  let spared = 0;
  for (const found of nodes) {
    const node = withPastPeaks(found, isChosen, given.summaries);
    const chosenOnNode = node.pods.filter(({ pod }) => isChosen(pod) && !isCriticalPod(pod));
    pods += chosenOnNode.length;
    const on = chosenOnNode.length === 0 ? undefined : takeMemory(node, new Set(chosenOnNode), given);
    for (const ranked of chosenOnNode) {
      const candidate = on?.candidates.find(({ index }) => node.pods[index] === ranked);
      if (hasInputDoubt(node.node) || ranked.pod.isDoubted)
        unprotected.push(
          named(ranked, 'the series of its node or workload are incomplete or contradict each other'),
        );
      else if (on === undefined) unprotected.push(named(ranked, whyNotSimulated(node)));
      else if (candidate === undefined) unprotected.push(named(ranked, 'its memory request is unknown'));
      // An earlier peak doesn't count, because the kubelet ranks by the stats that it has now.
      else if (ranked.pod.usageBytes === undefined) {
        unprotected.push(
          named(ranked, 'it has no memory stats, so it is evicted first, whatever its request and priority'),
        );
        if (on.missingBytes > 0) withoutStats.push(ranked);
        else spared++;
      } else if (candidate.priority === undefined)
        unprotected.push(named(ranked, 'the value of its PriorityClass is unknown'));
      else chosen.push({ ranked, candidate, on });
    }
    yield;
  }
  return {
    pods,
    chosen,
    unprotected,
    withoutStats,
    unknown: unprotected.length - withoutStats.length - spared,
  };
}

function whyNotSimulated(node: RankedNode): string {
  const exception = memoryExceptionOf(node);
  if (exception !== undefined) return exceptionReasons[exception];
  return node.thresholdBytes === 0
    ? 'its node has only a soft memory threshold, which is not simulated'
    : 'memory data of its node is missing';
}
