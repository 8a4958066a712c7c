/** Earlier revisions of a workload count, unless a rollout changed its usage for good. All hours: oldest first; NaN = no data. */
import { findLeak } from './leaks.ts';

/** A shorter calm may be the night of a leak that follows the traffic. */
const leastCalmHours = 24;
/** Usage after a fix stays below this share of the leak's peak… */
const calmPeakRatio = 0.5;
/** …and varies by less than this share of what the leak would have added. */
const calmGrowthRatio = 0.25;

/**
 * The first hour after a leak that new pods don't have; undefined if there was none, or it may still be there.
 * @param podHours hours with data of the oldest current pod.
 */
export function firstHourAfterLeak(hours: readonly number[], podHours: number): number | undefined {
  const peakBytes = highest(hours);
  let calmFrom = hours.findLastIndex((bytes) => bytes > peakBytes * calmPeakRatio) + 1;
  // The last pod that leaked may have been replaced before it grew that far.
  const podsFrom = hours.length - podHours;
  if (calmFrom > podsFrom + 2) return undefined;
  const calmBytes = highest(hours.slice(Math.max(calmFrom, podsFrom + 2)));
  calmFrom = Math.max(calmFrom, hours.findLastIndex((bytes) => bytes > calmBytes * 1.25) + 1);
  const calm = hours.slice(calmFrom).filter((bytes) => !Number.isNaN(bytes));
  if (calm.length < leastCalmHours) return undefined;
  const leak = findLeak(hours.slice(0, calmFrom));
  if (leak === undefined) return undefined;
  const leakedBytes = Math.min(peakBytes, leak.growthBytesPerHour * calm.length);
  return highest(calm) - Math.min(...calm) < leakedBytes * calmGrowthRatio ? calmFrom : undefined;
}

/** 0 if no hour has data. */
export function highest(hours: readonly number[]): number {
  return hours.reduce((most, bytes) => Math.max(most, bytes || 0), 0);
}
