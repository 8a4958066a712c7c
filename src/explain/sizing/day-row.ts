/** A workload's past as one row of days. Views draw it, and claim only the days that it has. */

import { dayMs, formatDate } from '../../base/foundation/time.ts';
import type { DayRow, LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { highest } from '../../rank/ledger/hour-rows.ts';
import type { Past } from './counted-hours.ts';
import { skippedHours } from './exceptions.ts';
import type { ExceptedFacts } from './gate.ts';

/** Days are in UTC, and counted from 1970. */
export const dayOf = (hour: number): number => Math.floor((hour - 1) / 24);

/** A peak that is at most a tenth above the usual one counts as ordinary. */
export const isAboveUsual = (bytes: number, usualBytes: number): boolean => bytes > 1.1 * usualBytes;

/**
 * Adds the days on which usage rose towards a peak, and sorts the days. A slow rise begins on a day that doesn't stand out yet. If a
 * question left that day out, its answer would change little.
 */
export function withRise(
  days: readonly number[],
  { hours, firstHour }: { readonly hours: readonly number[]; readonly firstHour: number },
  usualBytes: number,
): number[] {
  const peakOn = (day: number): number => highest(hours.filter((_, i) => dayOf(firstHour + i) === day));
  const all = new Set(days);
  for (const day of all) {
    const before = peakOn(day - 1);
    if (isAboveUsual(before, usualBytes) && before < peakOn(day)) all.add(day - 1);
  }
  return [...all].sort((a, b) => a - b);
}

const unread = -1;

/** @param hours the peak of each hour of the past's period, including skipped days. */
export function daysOf(
  hours: readonly number[],
  { period, all, killsOf, isInRuns }: Past,
): Pick<LookBack, 'days' | 'row'> {
  const firstDay = dayOf(period.first);
  const placeOf = (hour: number): number => dayOf(hour) - firstDay;
  const firstRead = hours.findIndex((bytes) => bytes >= 0);
  const length = placeOf(period.last) + 1;
  const dailyBytes = Array.from({ length }, () => unread);
  for (let i = 0; i < hours.length; i++) {
    const [place, bytes] = [placeOf(period.first + i), hours[i] as number];
    if (bytes > (dailyBytes[place] as number)) dailyBytes[place] = Math.round(bytes);
  }
  if (isInRuns) fillBetweenRuns(dailyBytes);
  const kills = all.flatMap(killsOf).filter(({ hour }) => hour >= period.first);
  const killsOn = (place: number): number =>
    kills.reduce((sum, { hour, count }) => (placeOf(hour) === place ? sum + count : sum), 0);
  const row = {
    firstDay,
    dailyBytes,
    ...(kills.length > 0 && { dailyKills: dailyBytes.map((_, place) => killsOn(place)) }),
  };
  const firstHour = dailyBytes[0] === 0 ? 0 : firstRead;
  const span = firstRead < 0 ? 0 : Math.round((hours.length - 1 - firstHour) / 24);
  return { days: Math.max(1, span - countGaps(row)), row };
}

/** A daily job may rest for a long weekend. */
const longestRest = 4;

/**
 * A job has no samples between its runs, so its usual pause counts as read. From the day on which a run is missing, the store may
 * have a gap, so the rest of a longer pause stays unread.
 */
function fillBetweenRuns(dailyBytes: number[]): void {
  const runs = dailyBytes.flatMap((bytes, place) => (bytes > 0 ? place : []));
  const pauses = runs.slice(1).map((place, i) => place - (runs[i] as number));
  const usual = pauses.toSorted((a, b) => a - b)[(pauses.length - 1) >> 1] ?? 0;
  for (const [i, place] of runs.entries()) {
    const next = runs[i + 1] ?? dailyBytes.length;
    dailyBytes.fill(0, place + 1, next - place <= longestRest ? next : Math.min(next, place + usual));
  }
  const [first = Infinity] = runs;
  if (first <= usual) dailyBytes.fill(0, 0, first);
}

/** The unread days after the first that was read. Today may have only just begun. */
export function countGaps(row: DayRow | undefined): number {
  const days = row?.dailyBytes ?? [];
  const first = days.findIndex((bytes) => bytes >= 0);
  return days.slice(first, -1).filter((bytes) => bytes < 0).length;
}

export interface DailyPeak {
  readonly date: string;
  /** Null without samples. */
  readonly peakBytes: number | null;
  readonly oomKills: number;
  readonly isRead: boolean;
  readonly isSkipped: boolean;
}

/** Oldest first. The list is empty if the workload's earlier weeks were not read. */
export function dailyPeaksOf({
  lookBack,
  exception,
}: Pick<ExceptedFacts, 'exception'> & { readonly lookBack?: LookBack | undefined }): DailyPeak[] {
  const { firstDay = 0, dailyBytes = [], dailyKills } = lookBack?.row ?? {};
  const skipped = skippedHours(exception);
  return dailyBytes.map((bytes, i) => ({
    date: formatDate((firstDay + i) * dayMs),
    peakBytes: bytes > 0 ? bytes : null,
    oomKills: dailyKills?.[i] ?? 0,
    isRead: bytes >= 0,
    isSkipped: skipped.some(({ first, last }) => dayOf(first) <= firstDay + i && firstDay + i <= dayOf(last)),
  }));
}
