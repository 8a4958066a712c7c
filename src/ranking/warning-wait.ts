/** When a signal near an eviction is worth a warning. The service and the backtest both decide it here. */
import { isNearEviction } from './near-eviction.ts';
import type { TimedTrend, Trend } from './trend.ts';

const minuteMs = 60_000;

export const waitMinutes = 15;

/** A signal that is near again within this time has the same problem, and doesn't wait again. */
export const holdMinutes = 60;

/** Headroom must have fallen in two such spans in a row, which a single step doesn't cause. */
const fallMinutes = 5;

/** A change of less than this share of the capacity is not stored, so a steady signal takes one reading. */
const noiseShare = 0.0005;

interface Measurement {
  readonly atMs: number;
  readonly headroom: number;
}

/** What is remembered of one signal of a node. */
export interface Wait {
  /** Oldest first. */
  readonly readings: readonly Measurement[];
  /** Undefined unless the signal is near an eviction. */
  readonly nearSinceMs?: number | undefined;
  readonly lastDueMs?: number | undefined;
  readonly isDue: boolean;
}

export const noWait: Wait = { readings: [], isDue: false };

/** The wait of a service that had seen these measurements. */
export function waitAfter(trends: readonly TimedTrend[]): Wait {
  return trends.reduce((wait, trend) => advanceWait(wait, trend, trend.atMs), noWait);
}

/** The wait after one more measurement. */
export function advanceWait(before: Wait, trend: Trend, atMs: number): Wait {
  const readings = withReading(before.readings, trend, atMs);
  const { nearSinceMs = atMs, lastDueMs } = before;
  if (!isNearEviction(trend)) return { readings, lastDueMs, isDue: false };
  const isDue =
    atMs - nearSinceMs >= waitMinutes * minuteMs ||
    (lastDueMs !== undefined && atMs - lastDueMs <= holdMinutes * minuteMs) ||
    outrunsWait(readings, trend, atMs);
  // A spike past the threshold was no warning that a later one could continue.
  return { readings, nearSinceMs, lastDueMs: isDue && trend.headroom >= 0 ? atMs : lastDueMs, isDue };
}

function withReading(
  readings: readonly Measurement[],
  { headroom, capacity }: Trend,
  atMs: number,
): Measurement[] {
  const oldest = readings.findLastIndex((one) => one.atMs <= atMs - 2 * fallMinutes * minuteMs);
  // The clock may have stepped back.
  const kept = readings.filter((one, i) => i >= oldest && one.atMs < atMs);
  const last = kept.at(-1);
  const isSteady = last !== undefined && Math.abs(last.headroom - headroom) < noiseShare * capacity;
  return kept.concat(isSteady ? [] : { atMs, headroom });
}

/** Whether the headroom falls so fast that it is gone before the wait is over. */
function outrunsWait(readings: readonly Measurement[], { headroom, growth }: Trend, atMs: number): boolean {
  const [middle, first] = [1, 2].map(
    (spans) => readings.findLast((one) => one.atMs <= atMs - spans * fallMinutes * minuteMs)?.headroom,
  );
  // Just after a start, only the growth that the backend shows is known.
  const perMinute =
    middle === undefined || first === undefined
      ? (growth?.expected ?? 0) / 60
      : Math.min(middle - headroom, first - middle) / fallMinutes;
  return perMinute > 0 && headroom < waitMinutes * perMinute;
}
