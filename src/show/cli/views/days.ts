/** The days that a lower request covers, with one character for each. */

import { dayMs } from '../../../base/foundation/time.ts';
import { dayText } from '../../../explain/decisions/dates.ts';
import { dailyPeaksOf } from '../../../explain/sizing/day-row.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { fills, sparkline } from '../terminal/charts.ts';

/** A longer look-back has several days in a character. */
const mostWidth = 42;
const skippedMark = 'x';

interface DayChart {
  readonly label: string;
  readonly line: string;
  /** The first day, the day of the earlier peak if it fits, and today. */
  readonly axis: string;
  readonly legend: readonly string[];
}

/**
 * A full bar is today's request, or a higher peak. The chart starts with the first day that was read. Returns undefined if that
 * is within the window, whose own chart has hours. Without a window, it has all days, so that the rows of a table line up.
 */
export function dayChart(
  summary: Pick<WorkloadSummary, 'lookBack' | 'exception' | 'requestBytes'>,
  windowSeconds?: number,
): DayChart | undefined {
  const { row, highDays: [highDay] = [] } = summary.lookBack ?? {};
  if (row === undefined) return undefined;
  const all = dailyPeaksOf(summary);
  const unread = windowSeconds === undefined ? 0 : all.findIndex(({ isRead }) => isRead);
  const [days, firstDay] = [all.slice(unread), row.firstDay + unread];
  if ((days.length - 1) * dayMs <= 1000 * (windowSeconds ?? 0)) return undefined;
  const peaks = days.map(({ isRead, isSkipped, peakBytes }) =>
    isRead && !isSkipped ? (peakBytes ?? 0) : Number.NaN,
  );
  const bars = [...sparkline(peaks, { leastTop: summary.requestBytes ?? 0, mostWidth })];
  const daysPerBar = days.length / bars.length;
  const line = bars
    .map((bar, i) => (bar === fills.empty && days[Math.floor(i * daysPerBar)]?.isSkipped ? skippedMark : bar))
    .join('');
  const [first, high] = [dayText(firstDay), highDay === undefined ? '' : dayText(highDay)];
  const place = Math.floor(((highDay ?? 0) - firstDay) / daysPerBar);
  const end = line.length - 'today'.length;
  const start = place > first.length && place + high.length < end ? first.padEnd(place) + high : first;
  return {
    label: `${days.length - 1} days`,
    line,
    axis: `${start.padEnd(end)}${start.length < end ? 'today' : ''}`,
    legend: [
      ...(line.includes(skippedMark) ? [`${skippedMark} skipped`] : []),
      ...(line.includes(fills.empty) ? [`${fills.empty} no data`] : []),
    ],
  };
}
