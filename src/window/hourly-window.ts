import { setImmediate as nextTurn } from 'node:timers/promises';
import { joinKey, podKey } from '../cluster/keys.ts';
import type { OwnedPod } from '../cluster/pod.ts';
import { type InputProblem, problem } from '../cluster/problem.ts';
import { describeError } from '../foundation/errors.ts';
import { type Logger, silentLogger } from '../foundation/logger.ts';
import { formatDuration } from '../foundation/time.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { askHours, type HourRange, hourMs } from '../inputs/hours.ts';
import { valuesOf } from '../inputs/owner-inputs.ts';
import { narrow } from '../inputs/scope.ts';
import { podUsageSources, recordedPeaks, type UsageSource } from '../inputs/usage-sources.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { oneOf } from '../prometheus/promql.ts';
import { watchDroppedPeaks } from './dropped-peaks.ts';
import { askPastPeaks, askPastPods } from './past-hours.ts';
import { createPeakRows, type PeakRow, type WindowState } from './peak-rows.ts';
import {
  type HourlyWindowKeeper,
  noWindowKeeper,
  type PeakWindow,
  type PeakWindowKeeper,
  type WindowRefresh,
} from './peak-window.ts';
import { viewWindow } from './window-view.ts';

export interface HourlyWindowDeps extends Backend {
  /** Rounded up to whole hours. */
  readonly windowMs: number;
  /** How long a refresh may read history. The first refresh should finish soon. */
  readonly historyMs: { readonly first: number; readonly later: number };
  /** How often the peaks since the last query are read; omitted = at every refresh. */
  readonly followMs?: number;
  readonly logger?: Logger;
}

export interface RestorableWindowKeeper extends HourlyWindowKeeper {
  /** Not a copy: the next update changes it. */
  state(): WindowState;
  /** Continues from a saved state. Call it before the first update. */
  restore(state: WindowState): void;
}

/** Pods processed in one step of about 50 ms. */
const podsAtOnce = 25_000;

/** Samples may arrive this late (one scrape interval), so completed hours are read after this delay. */
const lateMs = 2 * 60_000;

/**
 * Keeps hourly peaks in memory. Refreshes query the time since the last query. Completed hours are then read in full, and
 * so is the history before the start, newest hours first.
 */
export function createHourlyWindow(deps: HourlyWindowDeps): RestorableWindowKeeper {
  const { client, scope, historyMs, followMs = 0, logger = silentLogger } = deps;
  /** Completed hours and the current one. */
  const hoursKept = Math.max(1, Math.ceil(deps.windowMs / hourMs)) + 1;
  let rows = createPeakRows(hoursKept);
  const dropped = watchDroppedPeaks(client);
  let readHours = new Set<number>();
  let followedUntilMs = 0;
  let evaluatedAtMs = 0;
  let isFirst = true;

  async function update(refresh: WindowRefresh): Promise<PeakWindow> {
    if (refresh.evaluatedAtMs < evaluatedAtMs) {
      // The clock was ahead, so hours were read before they were complete.
      rows = createPeakRows(hoursKept);
      readHours = new Set();
      followedUntilMs = 0;
    }
    evaluatedAtMs = refresh.evaluatedAtMs;
    const runningHour = Math.floor(evaluatedAtMs / hourMs) + 1;
    rows.moveTo(runningHour);
    const living = new Map<object, PeakRow>();
    for (const [i, pod] of refresh.pods.entries()) {
      if (i % podsAtOnce === 0) await nextTurn();
      living.set(pod, rows.livingRow(pod));
    }
    const over = { first: runningHour - hoursKept + 1, last: Math.floor((evaluatedAtMs - lateMs) / hourMs) };
    const problems: InputProblem[] = [];
    try {
      // Without current usage, sources may still have history.
      const source =
        podUsageSources.find(({ metric }) => metric === refresh.usageMetric) ?? podUsageSources[0];
      if (evaluatedAtMs - followedUntilMs >= followMs) await follow(source, over.last * hourMs);
      await readHistory(source, over, refresh.pods);
    } catch (error) {
      if (!(error instanceof PrometheusError)) throw error;
      logger.warn({ kind: error.kind }, describeError(error));
      problems.push(
        problem('window_query_failed', {
          subject: 'pod_peak',
          message: `${error.message}. Peaks may be missing until it succeeds.`,
          remedy: error.remedy ?? 'see the log',
        }),
      );
    }
    problems.push(...dropped.problemsSince(over.first * hourMs));
    isFirst = false;
    const isComplete = newestMissing(over) === undefined;
    rows.retire(new Set(living.values()), isComplete ? over.last : 0);
    return { ...viewWindow({ rows, readHours }, living, over), problems };
  }

  /** Adds the peaks since it was last called. */
  async function follow(source: UsageSource, fromMs: number): Promise<void> {
    let startMs = Math.max(fromMs, followedUntilMs - lateMs);
    while (startMs < evaluatedAtMs) {
      // Split at the hour, so that every sample counts for the right one.
      const hour = Math.floor(startMs / hourMs) + 1;
      const endMs = Math.min(evaluatedAtMs, hour * hourMs);
      const query = source.peakQuery(scope, formatDuration(endMs - startMs));
      const answer = await client.instant({ id: 'pod_peak', query, timeMs: endMs });
      for (const [i, sample] of answer.rows.entries()) {
        if (i % podsAtOnce === 0) await nextTurn();
        const row = rows.pods.get(podKey(sample, scope.labels.cadvisor) ?? '');
        // Pods that existed only between two refreshes are added when the full hour is read.
        if (row !== undefined) rows.raise(row, hour, sample.value);
      }
      startMs = endMs;
    }
    followedUntilMs = evaluatedAtMs;
  }

  /** Reads completed hours, newest first, until none is missing or the time limit is reached. */
  async function readHistory(usage: UsageSource, over: HourRange, pods: readonly OwnedPod[]): Promise<void> {
    const untilMs = performance.now() + (isFirst ? historyMs.first : historyMs.later);
    const raw = [usage, ...podUsageSources.filter((source) => source !== usage)];
    let missing = newestMissing(over);
    while (missing !== undefined && performance.now() < untilMs) {
      // The recording rule runs once an hour, so the newest two hours may be missing.
      const firstRaw = over.last - 1;
      const isRecorded = missing.last < firstRaw;
      const sources =
        isRecorded && scope.labels.cadvisor.cluster === undefined ? [recordedPeaks, ...raw] : raw;
      const { cadvisor } = scope.labels;
      const pieces = askHours(
        isRecorded ? missing : { ...missing, first: Math.max(missing.first, firstRaw) },
        { seriesAtOnce: pods.length * usage.hourCost, podLabel: cadvisor.pod },
        (hours, matchers) =>
          askPastPeaks({ client: dropped.client, scope: narrow(scope, matchers) }, sources, hours),
      );
      for await (const { hours, rows: found } of pieces) {
        const gone = found.filter((peaks) => !rows.pods.get(podKey(peaks, cadvisor) ?? '')?.workload);
        const goneNames = valuesOf(gone, cadvisor.pod);
        const pastPods =
          gone.length === 0 ? undefined : await askPastPods({ client, scope }, hours, goneNames);
        for (const peaks of found) {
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
        if (performance.now() >= untilMs) break;
      }
      missing = newestMissing(over);
      logger.info({ missingHours: missing ? missing.last - missing.first + 1 : 0 }, 'history read');
    }
  }

  function newestMissing({ first, last }: HourRange): HourRange | undefined {
    let newest = last;
    while (newest >= first && readHours.has(newest)) newest--;
    let oldest = newest;
    while (oldest > first && !readHours.has(oldest - 1)) oldest--;
    return newest < first ? undefined : { first: oldest, last: newest };
  }

  return {
    update,
    state: () => ({ rows, readHours }),
    restore(state) {
      ({ rows, readHours } = state);
      evaluatedAtMs = (rows.runningHour() - 1) * hourMs;
    },
    podHours({ cluster, namespace, name }) {
      const row = rows.pods.get(joinKey(cluster, namespace, name));
      const oldestHour = Math.floor(evaluatedAtMs / hourMs) + 2 - hoursKept;
      return (
        row &&
        Array.from(row.hours, (bytes, i) => ({
          endsAtMs: (oldestHour + i) * hourMs,
          peakBytes: Number.isNaN(bytes) ? undefined : bytes,
        }))
      );
    },
  };
}

/** Reads the whole window at once, but only for the pods of the refresh. Fast enough for one node. */
export function createPodsWindow(deps: Omit<HourlyWindowDeps, 'historyMs'>): PeakWindowKeeper {
  const historyMs = { first: Number.POSITIVE_INFINITY, later: 0 };
  return {
    update(refresh) {
      const names = refresh.pods.map(({ name }) => name);
      if (names.length === 0) return noWindowKeeper.update(refresh);
      const scope = narrow(deps.scope, [oneOf(deps.scope.labels.cadvisor.pod, names)]);
      return createHourlyWindow({ ...deps, scope, historyMs }).update(refresh);
    },
  };
}
