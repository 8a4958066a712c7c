/** Proposes the changes of a workload that are worth trying in the simulator. */

import { SYSTEM_CRITICAL_PRIORITY } from '../../../base/kubelet/critical.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { fitsNodes, isPossiblePeak } from '../../sizing/gate.ts';
import { largeRaiseOf } from '../../sizing/large-raise.ts';
import { abstentions } from '../../sizing/recommendation.ts';

/** What changes for the pods of a workload; empty = nothing. */
export interface Change {
  readonly requestBytes?: number;
  readonly priority?: number;
  readonly priorityClass?: string | undefined;
}

export interface ClassPriority {
  readonly priority: number;
  readonly priorityClass: string | undefined;
}

type KnownClasses = Pick<Snapshot, 'priorities'>;

interface Need {
  readonly summary: WorkloadSummary | undefined;
  /** The new request, or undefined if the current request covers the usage. */
  readonly requestBytes: number | undefined;
}

/**
 * The cheapest change is first. A request is raised to cover the usage or not at all, because less would soon be exceeded again. A
 * higher class comes with that request, because pods over their request are evicted first. A leak gets no higher class:
 * it would displace healthy pods and keep growing.
 */
export function proposeChanges(
  ranked: RankedPod,
  { summary, requestBytes }: Need,
  known: KnownClasses,
): readonly Change[] {
  if (leaksWithoutLimit(summary) || failedCheck(summary, requestBytes) !== undefined) return [];
  const covering = requestBytes === undefined ? {} : { requestBytes };
  const classes = summary?.leak === undefined ? higherClasses(ranked, known) : [];
  return [
    ...(requestBytes === undefined ? [] : [covering]),
    ...classes.map(({ priority, priorityClass }) => ({ ...covering, priority, priorityClass })),
  ];
}

/** A workload that leaks and has no limit outgrows any request. */
export function leaksWithoutLimit(summary: WorkloadSummary | undefined): boolean {
  return summary?.leak !== undefined && summary.limitBytes === undefined;
}

export const failedChecks = {
  impossible_peak: abstentions.impossible_peak,
  rare_peak:
    'its peak is far above that of its other days, so its owner must decide whether it needs that much',
  large_raise:
    'it has no known limit, and its peak is far above its request, so its owner must decide whether it needs that much',
  too_large_for_nodes: abstentions.too_large_for_nodes,
} as const;

export type FailedCheck = keyof typeof failedChecks;

/**
 * Returns the safety check that blocks a request that covers the usage. Returns undefined if all checks pass, or no request is
 * needed.
 */
export function failedCheck(
  summary: WorkloadSummary | undefined,
  requestBytes: number | undefined,
): FailedCheck | undefined {
  if (summary === undefined || requestBytes === undefined) return undefined;
  if (!isPossiblePeak(summary, summary.peakBytes ?? 0)) return 'impossible_peak';
  // A pod that needs more now is not asking for the raise that earlier revisions needed.
  if (!summary.earlierNeed && largeRaiseOf(summary) !== undefined) return 'large_raise';
  const { rarePeak, recommendedRequestBytes = 0 } = summary;
  if (rarePeak && requestBytes > recommendedRequestBytes) return 'rare_peak';
  return fitsNodes(summary, requestBytes) ? undefined : 'too_large_for_nodes';
}

export function otherPriorities({ pod }: RankedPod, { priorities }: KnownClasses): readonly ClassPriority[] {
  // A static pod is never evicted, whatever its priority.
  if (pod.isStatic) return [];
  // Another class can't be compared with an unknown one.
  if (pod.priority === undefined) return [];
  // Higher priorities are for pods that the cluster itself needs.
  return priorities.flatMap(({ priority = SYSTEM_CRITICAL_PRIORITY, priorityClass }) =>
    priority !== pod.priority && priority < SYSTEM_CRITICAL_PRIORITY ? { priority, priorityClass } : [],
  );
}

/** Classes in use with a higher priority, lowest first. */
function higherClasses(ranked: RankedPod, known: KnownClasses): readonly ClassPriority[] {
  return otherPriorities(ranked, known)
    .filter(
      ({ priority, priorityClass }) =>
        priority > (ranked.pod.priority ?? priority) && priorityClass !== undefined,
    )
    .toSorted((a, b) => a.priority - b.priority);
}
