import { count, windowName } from '../../../base/foundation/words.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';

/** With data for this share of the window, a peak is named after the window. */
export const wholeRatio = 0.9;

/** Returns a name such as `7-day peak`, unless even the longest history of these workloads is much shorter than the window. */
export function peakName(
  windowSeconds: number,
  workloads: readonly (Pick<WorkloadSummary, 'hourly'> | undefined)[],
): string {
  const hours = workloads.reduce((most, one) => Math.max(most, one?.hourly?.spanHours ?? 0), 0);
  if (hours * 3600 >= windowSeconds * wholeRatio) return `${windowName(windowSeconds)} peak`;
  if (hours === 0) return 'known peak';
  // An hour counts from its first sample, so hours are an upper bound. Days are rounded as in the name of the period.
  const span = hours > 48 ? count(Math.round(hours / 24), 'day') : `at most ${count(hours, 'hour')}`;
  return `peak so far (${span} of data)`;
}

/** The caveat of an amount that rests on a short history. */
export function lowConfidenceText(observedHours: number): string {
  return `low confidence: based on ${count(observedHours, 'hour')} of data`;
}
