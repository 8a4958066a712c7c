/** Decides whether a workload's peak is its ordinary usage, so that a large raise needs no decision. */

import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { isLoading, type PodPeak } from './pod-peaks.ts';

/** Usage is steady if the median hour reaches this share of the peak… */
const steadyHourRatio = 2 / 3;
/** …and each running pod this share, because replicas that leak in turn keep every hour high. */
const steadyPodRatio = 0.5;
/** A pod of this age would have shown its leak. If it has the workload's level, other pods may be smaller, as standbys are. */
const provenHours = 72;
/** Below this share, one stuck pod is likelier than a primary, and its usage must not size the others. */
const standbyRatio = 0.2;

type WeekFacts = Partial<Pick<WorkloadSummary, 'hourly' | 'usualPeakBytes'>>;

export function isSteady({ hourly, usualPeakBytes }: WeekFacts, pods: readonly PodPeak[]): boolean {
  const peakBytes = usualPeakBytes ?? hourly?.peakBytes ?? 0;
  const levelBytes = peakBytes * steadyHourRatio;
  if ((hourly?.medianBytes ?? 0) < levelBytes) return false;
  const isProven = pods.some(
    ({ bytes, observedHours }) => observedHours >= provenHours && bytes >= levelBytes,
  );
  const leastBytes = peakBytes * (isProven ? standbyRatio : steadyPodRatio);
  // After a rollout of several replicas, nothing but their new pods can rule out that they leak in turn.
  const judged = pods.length > 1 && pods.every(isLoading) ? pods : pods.filter((pod) => !isLoading(pod));
  return judged.every(({ bytes }) => bytes >= leastBytes);
}
