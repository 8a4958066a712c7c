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

/** The hourly peaks of one pod's containers, by name. */
export type ContainerHours = ReadonlyMap<string, readonly number[]>;

/** The containers of the current pods. */
export interface Template {
  readonly containers: ReadonlySet<string>;
  readonly initContainers: ReadonlySet<string>;
}

export function isRemoved(container: string, { containers, initContainers }: Template): boolean {
  return !containers.has(container) && !initContainers.has(container);
}

/**
 * The most that a pod used in each hour without the containers that were removed since; NaN = the hour stays as it is.
 * If a pod lacked one of today's containers, another one may have done its work under an old name, so all of them count.
 */
export function hoursWithoutRemoved(
  pods: readonly ContainerHours[],
  template: Template,
  length: number,
): number[] {
  return Array.from({ length }, (_, hour) => {
    let [peakBytes, isCorrected] = [0, false];
    for (const pod of pods) {
      const running = [...pod].filter(([, hours]) => (hours[hour] ?? Number.NaN) >= 0);
      const isWhole = [...template.containers].every((name) => running.some(([own]) => own === name));
      const counted = isWhole ? running.filter(([name]) => !isRemoved(name, template)) : running;
      if (counted.length < running.length) isCorrected = true;
      peakBytes = Math.max(
        peakBytes,
        counted.reduce((sum, [, hours]) => sum + (hours[hour] ?? 0), 0),
      );
    }
    return isCorrected ? peakBytes : Number.NaN;
  });
}

/** 0 if no hour has data. */
export function highest(hours: readonly number[]): number {
  return hours.reduce((most, bytes) => Math.max(most, bytes || 0), 0);
}
