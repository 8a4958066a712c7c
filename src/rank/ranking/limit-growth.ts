/** Whether a container is growing into its memory limit. The alert and its replay share this rule. */
import { nearLimitRatio } from '../cluster/pods/memory-limits.ts';

/** Below this share of the limit, growth is not judged. */
export const watchedRatio = 0.6;
/** Slow growth is only judged from this share of the limit on, which still leaves time for the alert to arrive. */
const slowRatio = 0.75;

/**
 * The time scales on which growth is judged, fastest first. Memory has to rise in each of three steps, and reach the limit within
 * the horizon. Samples are `sampleMinutes` apart.
 */
export const timeScales = [
  { stepMinutes: 3, horizonMinutes: 15, lookBackMinutes: 120, sampleMinutes: 1 },
  // The next two scales look back more than a day, so that a daily rise is compared with yesterday's peak.
  { stepMinutes: 20, horizonMinutes: 120, lookBackMinutes: 26 * 60, sampleMinutes: 10 },
  { stepMinutes: 240, horizonMinutes: 720, lookBackMinutes: 36 * 60, sampleMinutes: 10 },
] as const;

/** A container younger than this is still starting, so its growth is not judged. */
const startMinutes = 10;

/** Returns the held memory of the container's current run at an earlier time; undefined = no sample. */
type MemoryBefore = (minutesAgo: number) => number | undefined;

/** Seconds until the held memory reaches the limit. Undefined unless the container is growing toward it. */
export function secondsUntilLimit(before: MemoryBefore, limitBytes: number): number | undefined {
  const usedBytes = before(0) ?? 0;
  if (usedBytes < watchedRatio * limitBytes || before(startMinutes) === undefined) return undefined;
  const leftBytes = Math.max(0, limitBytes - usedBytes);
  for (const timeScale of usedBytes < slowRatio * limitBytes ? timeScales.slice(0, 1) : timeScales) {
    const stepBytes = growthPerStep(before, leftBytes, timeScale);
    if (stepBytes !== undefined && isNewHigh(before, usedBytes - noiseRatio * limitBytes, timeScale)) {
      return Math.round((60 * timeScale.stepMinutes * leftBytes) / stepBytes);
    }
  }
  return undefined;
}

/** What makes a kill come before the held memory reaches the limit. */
interface EarlierEnds {
  readonly usedBytes: number;
  /** Additional memory that may or may not be held, because the source can't tell. */
  readonly unsureBytes: number;
  /** The peaks of its earlier runs. */
  readonly earlierPeaks: readonly number[];
}

/**
 * The lower bound of the countdown to a kill. It counts all memory that may be held, and ends at the level where an earlier run
 * of the container died.
 */
export function earliestSeconds(mostSeconds: number, limitBytes: number, ends: EarlierEnds): number {
  const { usedBytes, unsureBytes, earlierPeaks } = ends;
  const diedAtBytes = Math.max(0, ...earlierPeaks);
  const isAhead = diedAtBytes >= Math.max(usedBytes, slowRatio * limitBytes);
  const endBytes = Math.min(limitBytes - unsureBytes, isAhead ? diedAtBytes : limitBytes);
  if (usedBytes >= endBytes) return 0;
  return Math.round((mostSeconds * (endBytes - usedBytes)) / (limitBytes - usedBytes));
}

/** With less time left, growth is never dismissed as a warm-up, because a later warning would come too late. */
const minNoticeSeconds = 7 * 60;

/**
 * Whether growth is a warm-up: earlier pods of the workload stopped at a higher level, and were not killed.
 * A level near the limit proves nothing, because a leak that a rollout ended looks the same.
 */
export function isWarmUp(growth: ContainerGrowth, usualBytes: number | undefined): boolean {
  const { usedBytes, limitBytes, secondsLeft } = growth;
  if (usualBytes === undefined || secondsLeft < minNoticeSeconds) return false;
  return usedBytes <= Math.min(usualBytes + 5 * noiseRatio * limitBytes, nearLimitRatio * limitBytes);
}

/** The growth of a container toward its limit. */
export interface ContainerGrowth {
  readonly usedBytes: number;
  readonly limitBytes: number;
  readonly secondsLeft: number;
  readonly mostSecondsLeft: number;
  /** The first sample of this run that was read. */
  readonly sinceMs: number;
}

/**
 * Whether a container may need a warning by the next comparison, if it keeps growing. `before` and `now` are shares of its limit,
 * `minutes` apart.
 */
export function mayReachLimit(before: number, now: number, minutes: number): boolean {
  const [fast, medium] = timeScales;
  const { horizonMinutes } = now + (now - before) < slowRatio ? fast : medium;
  // Assume twice the measured rate, because growth is uneven.
  return now + (2 * (now - before) * (minutes + horizonMinutes)) / minutes >= 1;
}

type TimeScale = (typeof timeScales)[number];

/** Growth per step below this share of the limit is noise, however little room is left. */
export const noiseRatio = 0.002;

function growthPerStep(before: MemoryBefore, leftBytes: number, timeScale: TimeScale): number | undefined {
  const at = (step: number): number => before(step * timeScale.stepMinutes) ?? Number.NaN;
  const [last, middle, first] = [at(0) - at(1), at(1) - at(2), at(2) - at(3)];
  const least = Math.min(first, middle, last);
  const isRising = least > noiseRatio * (at(0) + leftBytes);
  if (!isRising || least * timeScale.horizonMinutes < leftBytes * timeScale.stepMinutes) return undefined;
  // Long steps would hide that growth has just ended, as at a daily peak, so check the last quarter step too. The shortest step
  // has too few samples for that.
  if (timeScale !== timeScales[0] && at(0) - at(1 / 4) < least / 8) return undefined;
  // A heap or cache that warms up grows less with each step. Sum the further steps as a geometric series, and ignore growth that
  // levels off below the limit.
  const slowing = Math.sqrt(last / first);
  if (slowing < 1 && (last * slowing) / (1 - slowing) < leftBytes) return undefined;
  return (first + middle + last) / 3;
}

/**
 * Whether the usage is higher than ever in the look-back. A container that came down from this level before, as after a garbage
 * collection, is expected to do so again.
 */
function isNewHigh(before: MemoryBefore, usedBytes: number, timeScale: TimeScale): boolean {
  for (
    let ago = 3 * timeScale.stepMinutes;
    ago <= timeScale.lookBackMinutes;
    ago += timeScale.sampleMinutes
  ) {
    if ((before(ago) ?? 0) > usedBytes) return false;
  }
  return true;
}
