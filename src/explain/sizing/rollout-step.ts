/** Finds a step in a workload's usage at a rollout. That is a measurement of times, and not a cause. */

import { highest, listHours } from '../../rank/ledger/hour-rows.ts';
import type { RolloutStep } from '../../rank/ranking/workload-size.ts';
import type { CountedWindow } from './counted-hours.ts';
import { summarizeHourlyPeaks } from './hourly-peaks.ts';

/** Usage that reaches this share of a peak is about as high. */
export const steadyRatio = 0.9;

/** Returns the last rollout with the window's peak on one side, and a whole day below a typical hour of that side on the other. */
export function findRolloutStep({ past, hours }: CountedWindow): RolloutStep | undefined {
  const { all, period } = past;
  // A rollback starts no template, so the ends count too.
  const places = all.flatMap(({ podPeaks }) => {
    const hasData = listHours(podPeaks, period).map((bytes) => bytes >= 0);
    return [hasData.indexOf(true), hasData.lastIndexOf(true)];
  });
  const peakBytes = highest(hours);
  for (const place of [...new Set(places)].sort((a, b) => b - a)) {
    const [before, after] = [
      hours.slice(Math.max(0, place - 24), Math.max(0, place)),
      hours.slice(place + 1, place + 25),
    ].map((day) => summarizeHourlyPeaks(day, undefined));
    if (before === undefined || after === undefined) continue;
    const [low, high] = before.peakBytes < after.peakBytes ? [before, after] : [after, before];
    const isStep = low.observedHours >= 12 && low.peakBytes < steadyRatio * high.medianBytes;
    if (isStep && high.peakBytes >= steadyRatio * peakBytes)
      return { hour: period.first + place, fromBytes: before.peakBytes, toBytes: after.peakBytes };
  }
  return undefined;
}
