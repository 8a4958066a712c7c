import type { JSX } from 'preact';
import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { dayMs } from '../../../base/foundation/time.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import { dayText } from '../../../explain/decisions/dates.ts';
import type { DailyPeak } from '../../../explain/sizing/day-row.ts';
import { BarChart } from './bar-chart.tsx';

interface DayChartProps {
  readonly days: readonly DailyPeak[];
  readonly requestBytes: number | undefined;
  readonly advisedBytes: number | undefined;
  readonly advisedName?: string | undefined;
}

const mostMarks = 4;

/** The peak of each day that a lower request covers, compared with the old and the new request. */
export function DayChart({ days, requestBytes, advisedBytes, advisedName }: DayChartProps): JSX.Element {
  const counted = days.map(({ isSkipped, peakBytes }) => (isSkipped ? 0 : (peakBytes ?? 0)));
  const unread = days.filter(({ isRead }) => !isRead).length;
  const words = sentences(
    `Daily peaks: up to ${formatMebibytes(Math.max(...counted))}.`,
    days.some(({ isSkipped }) => isSkipped) && 'Gray bars are skipped.',
    unread > 0 && `The pale area is ${count(unread, 'day')} without data.`,
  ).join(' ');
  const daysPerMark = Math.ceil(days.length / mostMarks);
  return (
    <BarChart
      layers={{
        free: days.map(({ isRead }) => [0, isRead ? 0 : Infinity]),
        system: days.map(({ isSkipped, peakBytes }) => [0, isSkipped ? (peakBytes ?? 0) : 0]),
        within_request: counted.map((bytes) => [0, bytes]),
      }}
      line={requestBytes ? { bytes: requestBytes, text: 'request' } : undefined}
      advisedBytes={advisedBytes}
      advisedName={advisedName}
      marks={days.map(({ date }, i) =>
        i % daysPerMark === 0 ? dayText(Date.parse(date) / dayMs) : undefined,
      )}
      words={words}
    >
      {words}
    </BarChart>
  );
}
