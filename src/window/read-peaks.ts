import { setImmediate as nextTurn } from 'node:timers/promises';
import { podKey } from '../cluster/keys.ts';
import type { Logger } from '../foundation/logger.ts';
import { formatDuration } from '../foundation/time.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { askHours, type HourRange, hourMs } from '../inputs/hours.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import { narrow } from '../inputs/scope.ts';
import { podUsageSources, recordedPeaks, type UsageSource } from '../inputs/usage-sources.ts';
import type { PrometheusClient, Series } from '../prometheus/client.ts';
import { askPastPeaks, askPastPods } from './past-hours.ts';
import type { WindowState } from './peak-rows.ts';

/** Where peaks are read, and the window that they are added to. */
export interface PeakReading extends Backend, WindowState {
  readonly usage: UsageSource;
}

export interface HistoryQuestion {
  /** The completed hours of the window. */
  readonly over: HourRange;
  readonly podCount: number;
  readonly timeLimitMs: number;
  /** For the peaks themselves, as opposed to the owners of pods. */
  readonly peakClient: PrometheusClient;
  readonly logger: Logger;
}

/** Pods processed in one step of about 50 ms. */
export const podsAtOnce = 25_000;

/** Adds the peaks of known pods between two times. @throws PrometheusError */
export async function readRecentPeaks(
  { client, scope, rows, usage }: PeakReading,
  fromMs: number,
  untilMs: number,
): Promise<void> {
  let startMs = fromMs;
  while (startMs < untilMs) {
    // Split at the hour, so that every sample counts for the right one.
    const hour = Math.floor(startMs / hourMs) + 1;
    const endMs = Math.min(untilMs, hour * hourMs);
    const query = usage.peakQuery(scope, formatDuration(endMs - startMs));
    const answer = await client.instant({ id: 'pod_peak', query, timeMs: endMs });
    for (const [i, sample] of answer.rows.entries()) {
      if (i % podsAtOnce === 0) await nextTurn();
      const row = rows.pods.get(podKey(sample, scope.labels.cadvisor) ?? '');
      // Pods that existed only between two refreshes are added when the full hour is read.
      if (row !== undefined) rows.raise(row, hour, sample.value);
    }
    startMs = endMs;
  }
}

/** Reads completed hours, newest first, until none is missing or the time limit is reached. @throws PrometheusError */
export async function readHistory(reading: PeakReading, question: HistoryQuestion): Promise<void> {
  const { readHours } = reading;
  const { over, timeLimitMs, logger } = question;
  const untilMs = performance.now() + timeLimitMs;
  let missing = newestMissing(readHours, over);
  while (missing !== undefined && performance.now() < untilMs) {
    for await (const piece of askMissingHours(reading, question, missing)) {
      await addHours(reading, piece);
      if (performance.now() >= untilMs) break;
    }
    missing = newestMissing(readHours, over);
    logger.info({ missingHours: missing ? missing.last - missing.first + 1 : 0 }, 'history read');
  }
}

interface HourlyPeaks {
  readonly hours: HourRange;
  readonly rows: readonly Series[];
}

function askMissingHours(
  { scope, usage }: PeakReading,
  { over, podCount, peakClient }: HistoryQuestion,
  missing: HourRange,
): AsyncIterable<HourlyPeaks> {
  const raw = [usage, ...podUsageSources.filter((source) => source !== usage)];
  // The recording rule runs once an hour, so the newest two hours may be missing.
  const firstRaw = over.last - 1;
  const isRecorded = missing.last < firstRaw;
  const sources = isRecorded && scope.labels.cadvisor.cluster === undefined ? [recordedPeaks, ...raw] : raw;
  const { cadvisor } = scope.labels;
  return askHours(
    isRecorded ? missing : { ...missing, first: Math.max(missing.first, firstRaw) },
    { seriesAtOnce: podCount * usage.hourCost, podLabel: cadvisor.pod },
    (hours, matchers) => askPastPeaks({ client: peakClient, scope: narrow(scope, matchers) }, sources, hours),
  );
}

/** Also asks for the owners of pods that are gone, so that their peaks count for their workloads. */
async function addHours(
  { client, scope, rows, readHours }: PeakReading,
  { hours, rows: found }: HourlyPeaks,
): Promise<void> {
  const { cadvisor } = scope.labels;
  const gone = found.filter((peaks) => !rows.pods.get(podKey(peaks, cadvisor) ?? '')?.workload);
  const goneNames = valuesOf(gone, cadvisor.pod);
  const pastPods = gone.length === 0 ? undefined : await askPastPods({ client, scope }, hours, goneNames);
  for (const [index, peaks] of found.entries()) {
    if (index % podsAtOnce === 0) await nextTurn();
    const key = podKey(peaks, cadvisor) ?? '';
    const pod = pastPods?.get(key);
    const known = rows.pods.get(key);
    const row = known?.workload || pod === undefined ? known : rows.goneRow(pod);
    if (row === undefined) continue;
    for (const [i, timeMs] of peaks.timesMs.entries()) {
      // Some backends round times to the step, which is one hour.
      rows.raise(row, Math.round(timeMs / hourMs), peaks.values[i] ?? Number.NaN);
    }
  }
  for (let hour = hours.first; hour <= hours.last; hour++) readHours.add(hour);
}

/** The newest run of hours that have not been read. */
export function newestMissing(
  readHours: ReadonlySet<number>,
  { first, last }: HourRange,
): HourRange | undefined {
  let newest = last;
  while (newest >= first && readHours.has(newest)) newest--;
  let oldest = newest;
  while (oldest > first && !readHours.has(oldest - 1)) oldest--;
  return newest < first ? undefined : { first: oldest, last: newest };
}
