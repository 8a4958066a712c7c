/**
 * The only code that advances the ledger, which is the hourly summary of the window. Reading a week takes minutes in a large
 * cluster, so the reader runs next to the refreshes, and each refresh ranks with whatever has been read.
 *
 * Each refresh calls `advance` with its time and pods. That is the new target of two lanes, which are queues that run one step at
 * a time (lane.ts). The core's lane reads the peaks that ratios need. The extras' lane reads everything else, and lets the core's
 * go first, except for recent OOM kills. It also reads those between the parts of a long step, so that their alerts are on time.
 * A command starts with the extras' lane, whose results include the peaks. It runs the core's only if that read fails, or
 * instead of it if it needs nothing but ratios. The lanes' queries can overlap, but changing the
 * ledger, saving it and `read` share one lock, so that sizing never sees half of a change.
 *
 * A failed query keeps what was read before. It becomes a problem of the snapshot, and a later `advance` retries it. While hours
 * are missing or late, no lower request is advised (history-at.ts). Hours from the window file are doubted in the same way until
 * they were compared with Prometheus. If the clock is set back, what was read after the new time is discarded.
 */

import pLimit from 'p-limit';
import type { WorkloadException } from '../../base/config/exception-settings.ts';
import { finishInBackground } from '../../base/foundation/background.ts';
import { asHeavyWork } from '../../base/foundation/heavy-work.ts';
import { type Logger, silentLogger } from '../../base/foundation/logger.ts';
import { hourAt, hourMs } from '../../base/foundation/time.ts';
import type { PrometheusClient } from '../../base/prometheus/client.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { describeKills, type ScrapedKill } from '../../explain/incidents/kills.ts';
import { exceptionLookup } from '../../explain/sizing/exceptions.ts';
import type { History } from '../../explain/sizing/history.ts';
import { sampledUntilMs, toleratedLagMs } from '../../rank/cluster/problems/store-lag.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import type { ExtraState } from '../../rank/inputs/refresh/extras.ts';
import { schedule } from '../../rank/inputs/refresh/schedule.ts';
import { discardAfter } from '../../rank/ledger/forget.ts';
import type { FailedRun, Ledger } from '../../rank/ledger/ledger.ts';
import { createLedger, lastCompleteHour, windowAt } from '../../rank/ledger/ledger.ts';
import type { NodeWeek } from '../../rank/ledger/node-week.ts';
import type { PodHistory } from '../../rank/ledger/pod-history.ts';
import { hoursOfPod, type RunningPod } from '../../rank/ledger/pod-peaks.ts';
import { coreTasks } from './core-steps.ts';
import { extraStatesAt, historyAt, podHistoryAt, type ReaderState } from './history-at.ts';
import { createLane, type Lane, type LaneSettings } from './lane.ts';
import { createBacklog, type LedgerReading, type LedgerRefresh, type ReadTarget } from './reading.ts';
import { noteClusters } from './returned-clusters.ts';
import type { LedgerFile } from './saved-ledger.ts';
import { type PodSelection, select } from './selection.ts';
import { ledgerTasks } from './steps.ts';

export interface ReaderSettings extends Backend {
  /** The window is rounded up to whole hours. */
  readonly windowMs: number;
  readonly subject?: PodSelection;
  /** The days that they skip don't count for amounts. */
  readonly exceptions?: readonly WorkloadException[];
  /**
   * True for the service, which keeps its reader between refreshes. Such a reader follows the schedule and checks its hours.
   * Otherwise each `advance` reads the usage of all pods.
   */
  readonly isLongLived?: boolean;
  /** How far reading may be behind a refresh before it counts as late. */
  readonly slackMs?: number;
  /** The core's queries use this client, so that they don't wait for the others. */
  readonly coreClient?: PrometheusClient | undefined;
  /** While it is true, only what the core needs is read. */
  isCoreOnly?(): boolean;
  /** True if only the peaks, requests and classes of workloads are used, so that their pods and restarts are not counted. */
  readonly isOnlyForRatios?: true;
  /** Narrows what the extras' lane reads. */
  readonly tasks?: LaneSettings['tasks'];
  readonly file?: LedgerFile | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  readonly logger?: Logger;
}

interface PodHour {
  readonly endsAtMs: number;
  /** The highest working set is undefined if the hour has no data, or was not read yet. */
  readonly peakBytes: number | undefined;
}

export interface LedgerReader {
  /**
   * Reads what is missing at the time of a refresh, newest first. A later call changes the target of the work that is under
   * way. Resolves when nothing is left. A failed query becomes a problem, and is retried by a later call.
   */
  advance(refresh: LedgerRefresh): Promise<void>;
  /** Resolves when the core has nothing left to read for the last `advance`. */
  peaksRead(): Promise<void>;
  /** Returns the peaks that the core ranks with. It waits for nothing, so a peak may still rise while it is used. */
  podHistory(timeMs: number): PodHistory;
  /** Returns true once the first read of the extras has ended. */
  hasCaughtUp(): boolean;
  /** The states of the extras `kills` and `history`. */
  extraStates(timeMs: number): ExtraState[];
  /** Runs a task on the history. The ledger doesn't change until the task ends. */
  read<Result>(timeMs: number, task: (history: History) => Result | Promise<Result>): Promise<Result>;
  /** The hours of one pod within its lifetime. The newest one is still incomplete. */
  podHours(pod: RunningPod): readonly PodHour[] | undefined;
  /** OOM kills, newest first, complete up to `killsKnownUntilMs`. Undefined until the hours since `afterMs` have been read. */
  killsSince(afterMs: number): readonly ScrapedKill[] | undefined;
  /** The time of the store's newest samples at the last search for kills; undefined before the first. */
  killsKnownUntilMs(): number | undefined;
  /** The window's runs that failed for an unknown reason. Undefined until they have been read. */
  failedRuns(): readonly FailedRun[] | undefined;
  /** Returns the history of nodes once the window file is loaded. The extras for pools fill it. */
  nodeWeek(): Promise<NodeWeek>;
  /** Writes the window file. A failure is logged, not thrown. */
  save(): Promise<void>;
  /** Hands the ledger to another reader. This one then neither changes nor saves it. Undefined if it was never loaded. */
  release(): Promise<Ledger | undefined>;
}

/**
 * Whether the extras' lane waits for the core's. Extras that are `catching_up` wait only for the core's first read, or a slow
 * store would never get to them.
 */
interface LaneOrder {
  readonly phase: 'core_first' | 'catching_up' | 'side_by_side';
  /** The target that the extras' lane continues with once the core's lane is done. */
  readonly target?: ReadTarget;
}

/** The extras count as settled for this long after they caught up. One refresh of a large cluster needs less. */
const settlingMs = 10 * 60_000;

export function createLedgerReader(settings: ReaderSettings): LedgerReader {
  const { scope, windowMs, subject = 'all', isLongLived = false, slackMs = 0 } = settings;
  const { isCoreOnly = () => false, file, onProgress, logger = silentLogger } = settings;
  const withLock = pLimit(1);
  let reading: LedgerReading = {
    client: forHistory(settings.client),
    scope,
    windowMs,
    subject,
    isLongLived,
    isOnlyForRatios: settings.isOnlyForRatios,
    exceptionOf: exceptionLookup(settings.exceptions),
    usageIntervalMs: isLongLived ? schedule.usage.intervalMs : 0,
    facts: {},
    extras: {
      haveSettled: () =>
        extras.state.failures.size === 0 && previousAtMs - (extras.state.caughtUpAtMs ?? 0) < settlingMs,
      isIdle: () => extras.state.step === undefined,
    },
    backlog: createBacklog(),
    ledger: createLedger(windowMs),
    change: (steps) =>
      withLock(() => {
        if (isReleased) throw new Error('another reader has the ledger');
        const started = steps();
        return started && finishInBackground(started);
      }),
  };
  const coreClient = forHistory(settings.coreClient ?? settings.client);
  const core: Lane = createLane({
    tasks: coreTasks,
    logger,
    prepare: async (target) => ({ ...(await prepare(target)), client: coreClient }),
  });
  let order: LaneOrder = { phase: 'side_by_side' };
  let coreWork = Promise.resolve();
  const extras: Lane = createLane({
    tasks: settings.tasks ?? ledgerTasks,
    logger,
    prepare,
    onProgress,
    isHeldBack: () =>
      order.phase === 'core_first' ||
      (order.phase === 'catching_up' && core.state.caughtUpAtMs === undefined),
  });
  /** The times of the last refresh. */
  let latest: Pick<ReadTarget, 'evaluatedAtMs' | 'sampledUntilMs' | 'lag'> | undefined;
  let previousAtMs = 0;
  let loading: Promise<void> | undefined;
  let isLoaded = false;
  let isReleased = false;
  let readAtMs = 0;

  // Don't save before the file was loaded: that would overwrite it with an empty ledger.
  const write = (): Promise<void> | undefined =>
    isLoaded && !isReleased ? file?.save(reading.ledger, readAtMs) : undefined;

  async function load({ evaluatedAtMs: timeMs, pods }: ReadTarget): Promise<void> {
    const saved = await file?.load(timeMs, pods);
    isLoaded = true;
    core.timerOf('checkPeaks').succeeded(timeMs);
    if (saved === undefined) {
      // Without a saved ledger, all hours are about to be read from the store, so postpone the first checks.
      for (const name of ['checkRecent', 'checkWindow'] as const) extras.timerOf(name).succeeded(timeMs);
      return;
    }
    reading = { ...reading, ledger: saved };
    // A command's cache has been checked already.
    if (isLongLived) for (const hour of saved.cursors.usage.hours) reading.backlog.doubted.set(hour, 0);
  }

  async function prepare(current: ReadTarget): Promise<LedgerReading> {
    loading ??= load(current);
    await loading;
    // Use the latest refresh's time. A lane may still work toward an earlier one, which must not look like a clock set back.
    const { evaluatedAtMs: timeMs } = latest ?? current;
    if (timeMs < readAtMs) {
      for (const lane of [core, extras]) lane.state.failures.clear();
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
    return reading;
  }

  /** The service reads the core's part first. No promise holds the target, because its pods would outlive their refresh. */
  function readCoreFirst(target: ReadTarget): Promise<unknown> {
    coreWork = core.workToward(target);
    if (isCoreOnly()) return coreWork;
    // If new peaks take longer than the interval, the core never pauses, and the extras would wait forever.
    order =
      core.state.step?.name === 'recentPeaks'
        ? { phase: 'side_by_side' }
        : { phase: reading.extras.isIdle() ? 'core_first' : 'catching_up', target };
    // biome-ignore lint/nursery/noMisusedPromises: `finally` waits for the promise that its callback returns
    return Promise.all([extras.workToward(target), coreWork.finally(continueExtras)]);
  }

  function continueExtras(): Promise<void> | undefined {
    const { target } = order;
    order = { phase: 'side_by_side' };
    return target && extras.workToward(target);
  }

  /** A command waits for everything anyway. The extras' peaks include the core's, which are only read if those fail. */
  async function readAll(target: ReadTarget): Promise<void> {
    await extras.workToward(target);
    const error = extras.state.failures.get('usage')?.error;
    // The core's lane also sends the query `pod_peak`, so it can't help if that query has failed.
    if (error instanceof PrometheusError && error.queryId !== 'pod_peak') await core.workToward(target);
  }

  async function saveIfDue(): Promise<void> {
    if (!file?.isDue(reading.ledger, readAtMs)) return;
    // All refreshes of a long read get here together, so check again: only the first needs to save.
    await asHeavyWork(() => withLock(() => (file.isDue(reading.ledger, readAtMs) ? write() : undefined)));
  }

  function targetOf(refresh: LedgerRefresh): ReadTarget {
    const { evaluatedAtMs, lag } = refresh;
    // If the lag is unknown, assume that the store's samples reach as far as they did at the last refresh.
    const newestMs = lag === undefined ? evaluatedAtMs : (sampledUntilMs(lag) ?? latest?.sampledUntilMs);
    const untilMs = Math.min(evaluatedAtMs, newestMs ?? evaluatedAtMs);
    const isLagging = (lag?.nowMs ?? untilMs) - untilMs > toleratedLagMs;
    return {
      ...refresh,
      sampledUntilMs: untilMs,
      isLagging,
      selection: select(subject, refresh.pods, refresh.shownPods),
    };
  }

  function stateAt(timeMs: number): ReaderState {
    // A late extra reads after the next refresh has begun. It gets that refresh's lag, or a lagging store would seem current.
    const known = latest !== undefined && latest.evaluatedAtMs >= timeMs ? latest : undefined;
    const lag = known?.lag;
    const sampledUntilMs = Math.min(timeMs, known?.sampledUntilMs ?? timeMs);
    const fileProblems = file?.problemsAt(timeMs) ?? [];
    return { timeMs, sampledUntilMs, lag, slackMs, core: core.state, extras: extras.state, fileProblems };
  }

  return {
    advance(refresh) {
      const target = targetOf(refresh);
      if (isLongLived) noteClusters(reading, refresh);
      previousAtMs = latest?.evaluatedAtMs ?? 0;
      latest = {
        evaluatedAtMs: target.evaluatedAtMs,
        sampledUntilMs: target.sampledUntilMs,
        lag: target.lag,
      };
      return (isLongLived || isCoreOnly() ? readCoreFirst(target) : readAll(target)).then(saveIfDue);
    },
    hasCaughtUp: () => extras.state.caughtUpAtMs !== undefined,
    peaksRead: () => coreWork,
    podHistory: (timeMs) => podHistoryAt(reading, stateAt(timeMs)),
    extraStates: (timeMs) => (isCoreOnly() ? [] : extraStatesAt(reading, stateAt(timeMs))),
    read: (timeMs, task) => withLock(() => task(historyAt(reading, stateAt(timeMs)))),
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
    failedRuns: () => reading.ledger.failures?.runs,
    podHours(pod) {
      const window = windowAt(reading.ledger, readAtMs);
      return hoursOfPod(reading.ledger, pod, window)?.map((bytes, i) => ({
        endsAtMs: (window.first + i) * hourMs,
        peakBytes: Number.isNaN(bytes) ? undefined : bytes,
      }));
    },
    async release() {
      await loading;
      await withLock(() => {
        isReleased = true;
      });
      return isLoaded ? reading.ledger : undefined;
    },
    async nodeWeek() {
      await loading;
      return reading.ledger.nodeWeek;
    },
    save: () => withLock(write),
  };
}
