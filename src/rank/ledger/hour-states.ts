/** Which hours of the ledger have data, and which differ from the store. */
import type { HourRange } from '../../base/foundation/time.ts';
import type { HourlyTotal, TotalName } from '../inputs/incidents/hour-totals.ts';
import { peakAt } from './hour-rows.ts';
import type { Ledger } from './ledger.ts';

export function hoursIn({ first, last }: HourRange): number[] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i);
}

/** Joins consecutive hours into ranges of at most `mostHours`, newest first. */
export function rangesOf(hours: Iterable<number>, mostHours = Infinity): HourRange[] {
  const ranges: { first: number; last: number }[] = [];
  for (const hour of [...hours].sort((a, b) => b - a)) {
    const range = ranges.at(-1);
    if (range?.first === hour + 1 && range.last - hour < mostHours) range.first = hour;
    else ranges.push({ first: hour, last: hour });
  }
  return ranges;
}

/**
 * Stores the totals of what was read for complete hours, so that they can be compared with the store later. An hour that is read
 * again keeps its peaks although the store has dropped it, and so it keeps its total too.
 */
export function recordTotal({ totals }: Ledger, name: TotalName, hours: HourRange, total: HourlyTotal): void {
  for (const hour of hoursIn(hours)) {
    const known = totals.get(hour);
    totals.set(hour, { ...known, [name]: Math.max(known?.[name] ?? 0, total.get(hour) ?? 0) });
  }
}

/**
 * Makes the next check read again each hour that the store still has. The totals aren't deleted, because those of 0 show the gaps
 * and the time before the store began.
 */
export function understateTotals({ totals }: Ledger): void {
  for (const [hour, known] of totals) {
    const lowest = Object.entries(known).map(([name, total]) => [name, Math.min(total, Number.MIN_VALUE)]);
    totals.set(hour, Object.fromEntries(lowest));
  }
}

/**
 * The tolerance for comparing totals. Sums of the same values differ in their last digits, and VictoriaMetrics keeps only twelve.
 */
const roundingRatio = 1e-10;

/** The hours in which the store has more than was read. A store that has less has only dropped old samples. */
export function hoursWithMore({ totals }: Ledger, name: TotalName, stored: HourlyTotal): number[] {
  return [...stored]
    .filter(([hour, total]) => total > (totals.get(hour)?.[name] ?? 0) * (1 + roundingRatio))
    .map(([hour]) => hour);
}

/** Hours in which no pod had usage. Hours before the first sample don't count: the store is just younger than the window. */
export function gapHours({ totals, summaryHours }: Ledger, hours: HourRange): number[] {
  const all = hoursIn(hours);
  const firstAt = all.findIndex((hour) => (totals.get(hour)?.podPeaks ?? 0) > 0);
  if (firstAt < 0) return [];
  return all.slice(firstAt).filter((hour) => totals.get(hour)?.podPeaks === 0 && !summaryHours.has(hour));
}

/** Whether any pod of a cluster has a peak in an hour. */
export type MeasuredHours = (cluster: string | undefined, hour: number) => boolean;

export function measuredHours({ templates }: Ledger): MeasuredHours {
  const known = new Map<string, boolean>();
  return (cluster, hour) =>
    known.getOrInsertComputed(`${hour} ${cluster}`, () =>
      [...templates.values()].some(
        ({ spec, podPeaks }) => spec.cluster === cluster && podPeaks && peakAt(podPeaks, hour) >= 0,
      ),
    );
}
