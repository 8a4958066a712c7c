import { setImmediate as nextTurn } from 'node:timers/promises';
import { joinKey } from '../cluster/keys.ts';
import { type InputProblem, problem } from '../cluster/problem.ts';
import { ownerTextLookup } from '../cluster/workload.ts';
import { describeError } from '../foundation/errors.ts';
import { type Logger, silentLogger } from '../foundation/logger.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { type HourRange, hourMs } from '../inputs/hours.ts';
import { narrow } from '../inputs/scope.ts';
import { podUsageSources } from '../inputs/usage-sources.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { forHistory } from '../prometheus/history-client.ts';
import { oneOf } from '../prometheus/promql.ts';
import { watchDroppedPeaks } from './dropped-peaks.ts';
import { createOwnHours } from './own-hours.ts';
import { createPeakRows, type PeakRow, type WindowState } from './peak-rows.ts';
import {
  type HourlyWindowKeeper,
  noWindowKeeper,
  type PeakWindow,
  type PeakWindowKeeper,
  type WindowPod,
  type WindowRefresh,
} from './peak-window.ts';
import { newestMissing, podsAtOnce, readHistory, readRecentPeaks } from './read-peaks.ts';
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
  /** Whether an update at that time reads an hour that has just been completed. */
  isHourDue(atMs: number): boolean;
}

/** Samples may arrive this late (one scrape interval), so completed hours are read after this delay. */
const lateMs = 2 * 60_000;

const lastCompleteHour = (atMs: number): number => Math.floor((atMs - lateMs) / hourMs);

/**
 * Keeps hourly peaks in memory. Refreshes query the time since the last query. Completed hours are then read in full, and
 * so is the history before the start, newest hours first.
 */
export function createHourlyWindow(deps: HourlyWindowDeps): RestorableWindowKeeper {
  const { scope, historyMs, followMs = 0, logger = silentLogger } = deps;
  const client = forHistory(deps.client);
  /** Completed hours and the current one. */
  const hoursKept = Math.max(1, Math.ceil(deps.windowMs / hourMs)) + 1;
  let rows = createPeakRows(hoursKept);
  const dropped = watchDroppedPeaks(client);
  const own = createOwnHours();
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
    const living = new Map<WindowPod, PeakRow>();
    const workloadKeyOf = ownerTextLookup();
    for (const [i, pod] of refresh.pods.entries()) {
      if (i % podsAtOnce === 0) await nextTurn();
      living.set(pod, rows.livingRow(pod, workloadKeyOf(pod)));
    }
    own.follow(living, rows);
    const over = { first: runningHour - hoursKept + 1, last: lastCompleteHour(evaluatedAtMs) };
    const problems: InputProblem[] = [];
    try {
      await readDuePeaks(refresh, over);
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
    const isComplete = newestMissing(readHours, over) === undefined;
    rows.retire(new Set(living.values()), isComplete ? over.last : 0);
    return { ...viewWindow({ rows, readHours }, living, over, own), problems };
  }

  /** Reads the peaks since the last query, if they are due, and then missing hours. */
  async function readDuePeaks({ pods, usageMetric }: WindowRefresh, over: HourRange): Promise<void> {
    // Without current usage, sources may still have history.
    const usage = podUsageSources.find(({ metric }) => metric === usageMetric) ?? podUsageSources[0];
    const reading = { client, scope, usage, rows, readHours };
    if (evaluatedAtMs - followedUntilMs >= followMs) {
      await readRecentPeaks(reading, Math.max(over.last * hourMs, followedUntilMs - lateMs), evaluatedAtMs);
      followedUntilMs = evaluatedAtMs;
    }
    const timeLimitMs = isFirst ? historyMs.first : historyMs.later;
    await readHistory(reading, {
      over,
      podCount: pods.length,
      timeLimitMs,
      peakClient: dropped.client,
      logger,
    });
    await own.read(reading, {
      nowMs: evaluatedAtMs,
      lastCompleteHour: over.last,
      followedUntilMs,
      timeLimitMs,
    });
  }

  return {
    update,
    isHourDue: (atMs) => !readHours.has(lastCompleteHour(atMs)),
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
        Array.from(own.hoursOf(row, rows), (bytes, i) => ({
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
    isPartial: true,
    update(refresh) {
      const names = refresh.pods.map(({ name }) => name);
      if (names.length === 0) return noWindowKeeper.update(refresh);
      const scope = narrow(deps.scope, [oneOf(deps.scope.labels.cadvisor.pod, names)]);
      return createHourlyWindow({ ...deps, scope, historyMs }).update(refresh);
    },
  };
}
