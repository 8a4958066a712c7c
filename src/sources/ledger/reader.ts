/** The only code that advances the ledger. It runs next to the refresh, which ranks with whatever has been read. */

import pLimit from 'p-limit';
import { sampledUntilMs, toleratedLagMs } from '../../cluster/store-lag.ts';
import { describeError } from '../../foundation/errors.ts';
import { type Logger, silentLogger } from '../../foundation/logger.ts';
import { valueAt } from '../../foundation/maps.ts';
import { finishInTurns } from '../../foundation/steps.ts';
import { describeKills, type ScrapedKill } from '../../history/kills.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { hourAt, hourMs } from '../../inputs/queries/hours.ts';
import { createTimer, runTimed, schedule, type Timer } from '../../inputs/refresh/schedule.ts';
import { discardAfter } from '../../ledger/forget.ts';
import { createLedger, lastCompleteHour, windowAt } from '../../ledger/ledger.ts';
import { hoursOfPod, type RunningPod } from '../../ledger/pod-peaks.ts';
import { PrometheusError } from '../../prometheus/failures.ts';
import { forHistory } from '../../prometheus/history-client.ts';
import type { History } from '../../sizing/history.ts';
import { historyAt } from './history-at.ts';
import { createBacklog, type LedgerReading, type LedgerRefresh, type ReadTarget } from './reading.ts';
import type { LedgerFile } from './saved-ledger.ts';
import { type PodSelection, select } from './selection.ts';
import { type LedgerTaskName, ledgerTasks, taskOf } from './steps.ts';

export interface ReaderSettings extends Backend {
  /** Rounded up to whole hours. */
  readonly windowMs: number;
  readonly subject?: PodSelection;
  /** True for the service, whose reader follows the schedule and checks its hours. Otherwise each call reads all pods' usage. */
  readonly isKept?: boolean;
  /** How far reading may be behind a refresh before it counts as late. */
  readonly slackMs?: number;
  readonly file?: LedgerFile | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  readonly logger?: Logger;
}

export interface PodHour {
  readonly endsAtMs: number;
  /** Highest working set; undefined = no data, or not read yet. */
  readonly peakBytes: number | undefined;
}

export interface LedgerReader {
  /**
   * Reads what is missing at the time of a refresh, newest first. A later call changes the target of the work that is under
   * way. Resolves when nothing is left. A failed query becomes a problem, and is retried by a later call.
   */
  advance(refresh: LedgerRefresh): Promise<void>;
  /** Runs a task on the history. The ledger doesn't change until the task ends. */
  read<Result>(timeMs: number, task: (history: History) => Result | Promise<Result>): Promise<Result>;
  /** The hours of one pod within its lifetime. The newest one is still incomplete. */
  podHours(pod: RunningPod): readonly PodHour[] | undefined;
  /** OOM kills, newest first, complete up to `killsKnownUntilMs`. Undefined until the hours since `afterMs` have been read. */
  killsSince(afterMs: number): readonly ScrapedKill[] | undefined;
  /** The time of the store's newest samples at the last search for kills; undefined before the first. */
  killsKnownUntilMs(): number | undefined;
  /** A failure is logged, not thrown. */
  save(): Promise<void>;
}

const taskNames = Object.keys(ledgerTasks) as LedgerTaskName[];

export function createLedgerReader(settings: ReaderSettings): LedgerReader {
  const { scope, windowMs, subject = 'all', isKept = false, slackMs = 0 } = settings;
  const { file, onProgress, logger = silentLogger } = settings;
  const alone = pLimit(1);
  let reading: LedgerReading = {
    client: forHistory(settings.client),
    scope,
    windowMs,
    subject,
    isKept,
    usageIntervalMs: isKept ? schedule.usage.intervalMs : 0,
    facts: {},
    backlog: createBacklog(),
    ledger: createLedger(windowMs),
    change: (steps) =>
      alone(() => {
        const started = steps();
        return started && finishInTurns(started);
      }),
  };
  const timers = new Map<LedgerTaskName, Timer>();
  const timerOf = (name: LedgerTaskName): Timer => valueAt(timers, name, () => createTimer(name));
  const failures = new Map<LedgerTaskName, PrometheusError>();
  /** The task that has waited longest is first, so that a slow one starves no other. */
  const queue = new Set(taskNames);
  let target: ReadTarget | undefined;
  let underWay: ReadTarget | undefined;
  /** The times of the last refresh. */
  let latest: Pick<ReadTarget, 'evaluatedAtMs' | 'sampledUntilMs' | 'lag'> | undefined;
  let work = Promise.resolve();
  let isLoaded = false;
  let hasFinishedOnce = false;
  let readAtMs = 0;

  // Don't save before the file was loaded: that would overwrite it with an empty ledger.
  const save = (): Promise<void> =>
    alone(() => (isLoaded ? file?.save(reading.ledger, readAtMs) : undefined));

  async function load(timeMs: number): Promise<void> {
    const saved = await file?.load(timeMs);
    isLoaded = true;
    if (saved === undefined) {
      // Without a saved ledger, all hours are about to be read from the store, so postpone the first checks.
      for (const name of ['checkRecent', 'checkWindow'] as const) timerOf(name).succeeded(timeMs);
      return;
    }
    reading = { ...reading, ledger: saved };
    for (const hour of saved.cursors.usage.hours) reading.backlog.doubted.set(hour, 0);
  }

  async function prepare(current: ReadTarget): Promise<void> {
    const { evaluatedAtMs: timeMs } = current;
    if (!isLoaded) await load(timeMs);
    if (timeMs < readAtMs) {
      failures.clear();
      reading = { ...reading, backlog: { ...reading.backlog, sampledUntilMs: {} } };
    }
    readAtMs = timeMs;
    const { ledger, backlog, change } = reading;
    backlog.hasLagged ||= current.isLagging;
    const { first } = windowAt(ledger, timeMs);
    for (const hours of [backlog.doubted, backlog.unchecked, ...Object.values(backlog.rereads)])
      for (const hour of hours.keys()) if (hour < first) hours.delete(hour);
    if (Object.values(ledger.cursors).some(({ untilMs }) => untilMs > timeMs))
      await change(() => discardAfter(ledger, timeMs));
  }

  /** Runs the next step that is due. Returns false if there is none. */
  async function takeStep(current: ReadTarget, done: number): Promise<boolean> {
    const atMs = current.evaluatedAtMs;
    await prepare(current);
    const due = [...queue].flatMap((name) =>
      ledgerTasks[name].steps(reading, current, timerOf(name)).map((step) => ({ name, step })),
    );
    onProgress?.(done, done + due.length);
    if (due[0] === undefined) {
      hasFinishedOnce = true;
      if (file?.isDue(reading.ledger, atMs)) await save();
      return false;
    }
    const isReadingHours = due.some((one) => one.name === 'usage');
    const { name, step } = due.find((one) => !(isReadingHours && taskOf(one.name).followsHours)) ?? due[0];
    queue.delete(name);
    queue.add(name);
    try {
      await runTimed(timerOf(name), atMs, step);
      failures.delete(name);
      logger.debug({ step: name, stepsLeft: due.length - 1 }, 'history read');
    } catch (error) {
      if (!(error instanceof PrometheusError)) throw error;
      logger.warn({ kind: error.kind }, describeError(error));
      failures.set(name, error);
    }
    return true;
  }

  async function workOff(): Promise<void> {
    try {
      for (let done = 0; target !== undefined; done++) {
        const current = target;
        underWay = current;
        // When no step is left, drop the target, so that the pods of its refresh can be garbage-collected.
        if (!(await takeStep(current, done)) && target === current) target = undefined;
      }
    } finally {
      underWay = undefined;
    }
  }

  function targetOf(refresh: LedgerRefresh): ReadTarget {
    const { evaluatedAtMs, lag } = refresh;
    // If the lag is unknown, assume that the store's samples reach as far as they did at the last refresh.
    const newestMs = lag === undefined ? evaluatedAtMs : (sampledUntilMs(lag) ?? latest?.sampledUntilMs);
    const untilMs = Math.min(evaluatedAtMs, newestMs ?? evaluatedAtMs);
    const isLagging = (lag?.nowMs ?? untilMs) - untilMs > toleratedLagMs;
    return { ...refresh, sampledUntilMs: untilMs, isLagging, selection: select(subject, refresh.pods) };
  }

  function historyWithFile(timeMs: number): History {
    const { lag, sampledUntilMs = timeMs } = latest?.evaluatedAtMs === timeMs ? latest : {};
    const history = historyAt(reading, { timeMs, sampledUntilMs, lag, slackMs, failures, hasFinishedOnce });
    return { ...history, problems: [...history.problems, ...(file?.problemsAt(timeMs) ?? [])] };
  }

  return {
    advance(refresh) {
      target = targetOf(refresh);
      latest = {
        evaluatedAtMs: target.evaluatedAtMs,
        sampledUntilMs: target.sampledUntilMs,
        lag: target.lag,
      };
      if (underWay === undefined) work = workOff();
      else underWay.pods = refresh.pods;
      return work;
    },
    read: (timeMs, task) => alone(() => task(historyWithFile(timeMs))),
    killsSince(afterMs) {
      const { ledger, backlog } = reading;
      const untilMs = backlog.sampledUntilMs.kills;
      if (untilMs === undefined) return undefined;
      const { first } = windowAt(ledger, readAtMs);
      for (let hour = Math.max(first, hourAt(afterMs)); hour <= lastCompleteHour(untilMs); hour++)
        if (!ledger.cursors.kills.hours.has(hour)) return undefined;
      return describeKills(ledger, afterMs);
    },
    killsKnownUntilMs: () => reading.backlog.sampledUntilMs.kills,
    podHours(pod) {
      const window = windowAt(reading.ledger, readAtMs);
      return hoursOfPod(reading.ledger, pod, window)?.map((bytes, i) => ({
        endsAtMs: (window.first + i) * hourMs,
        peakBytes: Number.isNaN(bytes) ? undefined : bytes,
      }));
    },
    save,
  };
}
