/** Decides whether a workload's peak is its ordinary usage, so that a large raise needs no decision. */

import type { WorkloadSummary } from '../../rank/ranking/snapshot.ts';

/** Usage is steady if the median hour reaches this share of the peak… */
const steadyHourRatio = 2 / 3;
/** …and each running pod this share. */
const steadyPodRatio = 0.5;

type WeekFacts = Partial<Pick<WorkloadSummary, 'hourly' | 'usualPeakBytes'>>;

export function isSteady({ hourly, usualPeakBytes }: WeekFacts, podPeaks: readonly number[]): boolean {
  const peakBytes = usualPeakBytes ?? hourly?.peakBytes ?? 0;
  if ((hourly?.medianBytes ?? 0) < peakBytes * steadyHourRatio) return false;
  return podPeaks.every((bytes) => bytes >= peakBytes * steadyPodRatio);
}
