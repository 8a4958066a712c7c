import { hourMs } from '../../../base/foundation/time.ts';
import { count } from '../../../base/foundation/words.ts';
import type { PodPeaks } from '../../answers/pods/pods.ts';
import { bytesText } from './amount.tsx';
import { BarChart } from './bar-chart.tsx';

interface PeakChartProps extends Pick<PodPeaks, 'hours' | 'requestBytes'> {
  readonly limitBytes?: number | undefined;
  readonly advisedBytes?: number | undefined;
  readonly earlierBytes?: number | undefined;
  readonly killTimesMs?: readonly number[];
}

/** The memory peak of each hour, compared with the request. */
export function PeakChart({
  hours,
  requestBytes,
  limitBytes,
  advisedBytes,
  earlierBytes,
  killTimesMs = [],
}: PeakChartProps) {
  const known = hours.flatMap(({ endsAt, peakBytes }) => (peakBytes === null ? [] : [{ endsAt, peakBytes }]));
  const [first] = known;
  if (first === undefined) return <p class="minor">No hour of the window has data yet.</p>;
  const highest = known.reduce((best, hour) => (hour.peakBytes > best.peakBytes ? hour : best), first);
  const above = known.filter(({ peakBytes }) => requestBytes !== null && peakBytes > requestBytes).length;
  /** The result has the form `Thu, 17 Dec 2026 03:00:00 GMT`. */
  const startOf = (endsAt: string) => new Date(Date.parse(endsAt) - hourMs).toUTCString();
  const start = startOf(highest.endsAt);
  const killedSteps = hours.flatMap(({ endsAt }, i) =>
    killTimesMs.some((timeMs) => Math.ceil(timeMs / hourMs) * hourMs === Date.parse(endsAt)) ? i : [],
  );
  // The last hour is still running, so it may have no peak yet.
  const hasGaps = hours.slice(0, -1).some(({ peakBytes }) => peakBytes === null);
  const words = [
    `Peak with cache: ${bytesText(highest.peakBytes)} in the hour from ${start.slice(0, 3)} ${start.slice(8, 11)} ${Number(start.slice(5, 7))}, ${start.slice(17, 22)} UTC.`,
    ...(requestBytes
      ? [`Above the request of ${bytesText(requestBytes)} in ${above} of ${count(known.length, 'hour')}.`]
      : []),
    ...(hasGaps ? [`${known.length} of ${hours.length} hours have data.`] : []),
    ...(killedSteps.length > 0 ? ['Dots mark OOM kills.'] : []),
  ].join(' ');

  const within = (peakBytes: number | null) => Math.min(peakBytes ?? 0, requestBytes ?? Infinity);
  return (
    <BarChart
      layers={{
        free: hours.map(({ peakBytes }) => [0, peakBytes === null ? Infinity : 0]),
        within_request: hours.map(({ peakBytes }) => [0, within(peakBytes)]),
        exceeds_request: hours.map(({ peakBytes }) => [within(peakBytes), peakBytes ?? 0]),
      }}
      line={requestBytes ? { bytes: requestBytes, text: 'request' } : undefined}
      limitBytes={limitBytes}
      advisedBytes={advisedBytes}
      earlierBytes={earlierBytes}
      marks={hours.map(({ endsAt }) =>
        startOf(endsAt).includes(' 00:') ? startOf(endsAt).slice(0, 3) : undefined,
      )}
      killedSteps={killedSteps}
      words={words}
    >
      {words}
    </BarChart>
  );
}
