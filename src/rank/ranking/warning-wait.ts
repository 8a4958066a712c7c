/** When a signal near an eviction is worth a warning. The service and the backtest both decide it here. */
import { minuteMs } from '../../base/foundation/time.ts';
import { isNearEviction } from './near-eviction.ts';
import type { TimedTrend, Trend } from './trend.ts';

export const waitMinutes = 15;

/** A signal that is near an eviction again within this time has the same problem, and warns without another wait. */
export const holdMinutes = 60;

/** To skip the wait, the headroom must have fallen in two spans of this length in a row, which a one-time drop doesn't cause. */
const fallMinutes = 5;

/** How long readings are kept. The wait also depends on those from before the signal came near an eviction. */
export const readingsMs = 2 * fallMinutes * minuteMs;

/** A change of less than this share of the capacity is not stored, so a steady signal needs only one reading. */
const noiseShare = 0.0005;

interface Measurement {
  readonly atMs: number;
  readonly headroom: number;
}

/** The warning state of one signal of a node, like the pending state of a Prometheus alert. */
export interface Wait {
  /** Oldest first. */
  readonly readings: readonly Measurement[];
  /** Undefined unless the signal is near an eviction. */
  readonly nearSinceMs?: number | undefined;
  readonly lastDueMs?: number | undefined;
  readonly isDue: boolean;
}

export const noWait: Wait = { readings: [], isDue: false };

/** Replays past measurements, to get the state that a service would have if it had seen them. */
export function waitAfter(trends: readonly TimedTrend[]): Wait {
  return trends.reduce((wait, trend) => advanceWait(wait, trend, trend.atMs), noWait);
}

/**
 * The wait after one more measurement.
 * @param isPastUnread the query for earlier readings has failed. A few minutes alone can't tell a drop from a leak.
 */
export function advanceWait(before: Wait, trend: Trend, atMs: number, isPastUnread = false): Wait {
  const readings = withReading(before.readings, trend, atMs);
  const { nearSinceMs = atMs, lastDueMs } = before;
  if (!isNearEviction(trend)) return { readings, lastDueMs, isDue: false };
  const lacksReadings = isPastUnread && atMs - (readings[0]?.atMs ?? atMs) < readingsMs;
  const isDue =
    atMs - nearSinceMs >= waitMinutes * minuteMs ||
    (lastDueMs !== undefined && atMs - lastDueMs <= holdMinutes * minuteMs) ||
    (!lacksReadings && outrunsWait(readings, trend, atMs));
  // A spike past the threshold doesn't start the hold time, so the next warning still has to wait.
  return { readings, nearSinceMs, lastDueMs: isDue && trend.headroom >= 0 ? atMs : lastDueMs, isDue };
}

function withReading(
  readings: readonly Measurement[],
  { headroom, capacity }: Trend,
  atMs: number,
): Measurement[] {
  const oldest = readings.findLastIndex((one) => one.atMs <= atMs - readingsMs);
  // Also drop measurements from the future, in case the clock was set back.
  const kept = readings.filter((one, i) => i >= oldest && one.atMs < atMs);
  const last = kept.at(-1);
  const isSteady = last !== undefined && Math.abs(last.headroom - headroom) < noiseShare * capacity;
  return kept.concat(isSteady ? [] : { atMs, headroom });
}

/** Whether the headroom falls so fast that it is gone before the wait is over. */
function outrunsWait(readings: readonly Measurement[], { headroom, growth }: Trend, atMs: number): boolean {
  const seenMinutes = (atMs - (readings[0]?.atMs ?? atMs)) / minuteMs;
  const spanMinutes = Math.min(fallMinutes, seenMinutes / 2);
  const [middle = headroom, first = middle] = [1, 2].map(
    (spans) => readings.findLast((one) => (atMs - one.atMs) / minuteMs >= spans * spanMinutes)?.headroom,
  );
  // If the headroom was back at its first value in the second span, the two falls were separate drops.
  const isRecent = (one: Measurement): boolean => (atMs - one.atMs) / minuteMs < spanMinutes;
  if (readings.some((one) => isRecent(one) && one.headroom >= first)) return false;
  const measured = spanMinutes > 0 ? Math.min(middle - headroom, first - middle) / spanMinutes : Infinity;
  // Just after a start the spans are short, so the queried growth must agree. The queried growth alone can't tell a one-time drop
  // from a leak.
  const perMinute = spanMinutes < fallMinutes ? Math.min(measured, (growth?.expected ?? 0) / 60) : measured;
  return perMinute > 0 && headroom < waitMinutes * perMinute;
}
