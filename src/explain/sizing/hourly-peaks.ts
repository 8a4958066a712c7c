import type { HourlyPeaks } from '../../rank/cluster/workloads/workload-figures.ts';

export type { HourlyPeaks };

/** The highest peak / request among a workload's pods in each hour; NaN = today's request applies. */
type RequestRatios = readonly number[];

/**
 * @param hours peak of each hour, oldest first; NaN = no data.
 * @returns undefined if no hour has data.
 */
export function summarizeHourlyPeaks(
  hours: readonly number[],
  requestBytes: number | undefined,
  ratios?: RequestRatios,
): HourlyPeaks | undefined {
  // Typed arrays sort NaN last.
  const all = new Float64Array(hours).sort();
  const sorted = all.subarray(0, all.findLastIndex((bytes) => !Number.isNaN(bytes)) + 1);
  const peakBytes = sorted.at(-1);
  if (peakBytes === undefined) return undefined;
  const first = hours.findIndex((bytes) => !Number.isNaN(bytes));
  const last = hours.findLastIndex((bytes) => !Number.isNaN(bytes));
  const days = sortedDailyPeaks(hours);
  const summary = {
    peakBytes,
    medianBytes: nearestRank(sorted, 0.5),
    p95Bytes: nearestRank(sorted, 0.95),
    p99Bytes: nearestRank(sorted, 0.99),
    typicalPeakBytes: nearestRank(days.length < minDays ? sorted : days, 0.5),
    observedHours: sorted.length,
    spanHours: last - first + 1,
    timeOverRequestRatio:
      requestBytes === undefined
        ? undefined
        : hours.reduce((count, bytes) => (bytes > requestBytes ? count + 1 : count), 0) / sorted.length,
  };
  if (ratios === undefined || requestBytes === undefined) return summary;
  return { ...summary, ...judgeHours(hours, requestBytes, ratios) };
}

/**
 * Adds the measured ratio to the figures of the days that count. If no such day has data, there are too few hours for any amount.
 * @param all the figures with the skipped days, if there are any.
 */
export function withSkippedDays(
  counted: HourlyPeaks | undefined,
  all: HourlyPeaks | undefined,
): HourlyPeaks | undefined {
  if (all === undefined) return counted;
  return counted ? { ...counted, peakRequestRatio: all.peakRequestRatio } : { ...all, observedHours: 0 };
}

function judgeHours(
  hours: readonly number[],
  requestBytes: number,
  ratios: readonly number[],
): Pick<HourlyPeaks, 'timeOverRequestRatio' | 'uncoveredRatio' | 'peakRequestRatio'> {
  let [observed, over, uncovered, highest] = [0, 0, 0, 0];
  for (const [i, bytes] of hours.entries()) {
    if (Number.isNaN(bytes)) continue;
    const ratioOfHour = ratios[i] ?? Number.NaN;
    const ratio = Number.isNaN(ratioOfHour) ? bytes / requestBytes : ratioOfHour;
    observed++;
    if (ratio > 1) over++;
    if (ratio > 1 && bytes > requestBytes) uncovered++;
    if (ratio > highest) highest = ratio;
  }
  return {
    timeOverRequestRatio: over / observed,
    uncoveredRatio: uncovered / observed,
    peakRequestRatio: Number.isFinite(highest) ? highest : undefined,
  };
}

/** Fewer days don't show what a typical day is. */
const minDays = 3;

/** Returns the sorted peaks of whole days, which are counted back from the last hour. Days without data are left out. */
function sortedDailyPeaks(hours: readonly number[]): Float64Array {
  const peaks: number[] = [];
  for (let end = hours.length; end >= 24; end -= 24) {
    let peakBytes = -1;
    for (let hour = end - 24; hour < end; hour++) {
      const bytes = hours[hour] ?? Number.NaN;
      if (bytes > peakBytes) peakBytes = bytes;
    }
    if (peakBytes >= 0) peaks.push(peakBytes);
  }
  return Float64Array.from(peaks).sort();
}

/** The smallest value that at least this share of all values does not exceed. */
function nearestRank(sorted: Float64Array, share: number): number {
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}

/** Less than a day doesn't show how much usage swings. */
export function coversDay(hourly: Pick<HourlyPeaks, 'observedHours'> | undefined): boolean {
  return hourly !== undefined && hourly.observedHours >= 24;
}

/** The look-back has five runs of a weekly job, and a holiday or a gap may take one. */
export const minRunDays = 4;

/**
 * Less than a day is enough to raise a request, but not to lower it: the workload may need more at night. A job works only in
 * its runs, so runs on several days are enough.
 */
export function isEnoughForCut(hourly: Pick<HourlyPeaks, 'observedHours' | 'runDays'> | undefined): boolean {
  return coversDay(hourly) || (hourly?.runDays ?? 0) >= minRunDays;
}

/** A daily run may start an hour earlier than the one before. */
const minHoursBetweenDays = 23;

/** Counts from run to run instead of by dates, so that a run across midnight is one day, whatever the hour is now. */
export function countRunDays(hours: readonly number[]): number {
  let [days, lastHour] = [0, -Infinity];
  for (const [hour, bytes] of hours.entries()) {
    if (Number.isNaN(bytes) || hour - lastHour < minHoursBetweenDays) continue;
    days++;
    lastHour = hour;
  }
  return days;
}
