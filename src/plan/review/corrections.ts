/** Builds the corrections that can keep a workload's amounts above its peaks: what it needs to start, and its LimitRanges. */

import type { Corrections } from '../../explain/sizing/container-sizing.ts';
import { declaredHeaps } from '../../explain/sizing/declared-heap.ts';
import type { WorkloadHistory } from '../../explain/sizing/history.ts';
import { summarizeHourlyPeaks } from '../../explain/sizing/hourly-peaks.ts';
import { withPodFloor, withRangeFloors } from '../../explain/sizing/range-floors.ts';
import { type HighWaterMark, type StartEvidence, withSafeLimits } from '../../explain/sizing/start-check.ts';
import type { BoundsLookup } from '../../rank/cluster/pods/namespace-bounds.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { TemplateLookup } from './patch-reach.ts';

/** An absent lookup = unknown. */
export interface CorrectionFacts {
  readonly boundsOf?: BoundsLookup | undefined;
  readonly templateOf?: TemplateLookup | undefined;
  /** @param container undefined for the whole pod. */
  readonly markOf?: ((pod: Pod, container: string | undefined) => HighWaterMark | undefined) | undefined;
  /** The highest mark of any of its pods in the look-back, without page cache. */
  readonly earlierMarkOf?:
    | ((workload: WorkloadKey, container: string | undefined) => number | undefined)
    | undefined;
  historyOf(workload: WorkloadKey): WorkloadHistory;
}

export function correctionsFor(
  workload: WorkloadKey,
  pods: readonly Pod[],
  facts: CorrectionFacts,
): Corrections {
  const ranges = facts.boundsOf?.(workload).ranges ?? [];
  const history = facts.historyOf(workload);
  const settings = facts.templateOf?.(workload)?.settings;
  const markOf = (container: string | undefined): HighWaterMark | undefined => {
    const marks = pods.flatMap((pod) => facts.markOf?.(pod, container) ?? []);
    if (marks.length === 0) return undefined;
    return marks.reduce((a, b) => ({
      bytes: Math.max(a.bytes, b.bytes),
      withoutCacheBytes: Math.max(a.withoutCacheBytes, b.withoutCacheBytes),
    }));
  };
  const ofContainer: StartEvidence = {
    isStartSeen: history.isStartSeen === true,
    markOf,
    earlierMarkOf: (name) => facts.earlierMarkOf?.(workload, name),
    heapsOf: (name) => declaredHeaps(settings?.get(name) ?? ''),
    usualBytesOf: (name) =>
      summarizeHourlyPeaks(history.containerHours?.().get(name) ?? [], undefined)?.medianBytes,
  };
  const ofPod: StartEvidence = {
    ...ofContainer,
    markOf: () => markOf(undefined),
    earlierMarkOf: () => facts.earlierMarkOf?.(workload, undefined),
    heapsOf: () => [...(settings?.values() ?? [])].flatMap(declaredHeaps),
  };
  return {
    ofContainers: (containers, spec) =>
      withRangeFloors(withSafeLimits(containers, ofContainer), spec, ranges),
    ofPodLevel: (podLevel) => withPodFloor(withSafeLimits([podLevel], ofPod)[0] ?? podLevel, ranges),
  };
}
