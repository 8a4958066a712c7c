import { readdirSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import type { Config } from '../../base/config/options.ts';
import { describeError } from '../../base/foundation/errors.ts';
import { withoutHeavyWork } from '../../base/foundation/heavy-work.ts';
import { createLogger, type Logger } from '../../base/foundation/logger.ts';
import { systemClock } from '../../base/foundation/time.ts';
import type { QueryObserver } from '../../base/prometheus/client.ts';
import { clientFactory } from '../../base/prometheus/http-client.ts';
import { afterFailure } from '../../explain/dangers/alert-state.ts';
import { clusterNames } from '../../rank/cluster/names/names.ts';
import type { SearchRange } from '../../rank/inputs/incidents/last-samples.ts';
import type { RunningPod } from '../../rank/ledger/pod-peaks.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { knownWindowCoverage, peakCoverageOf } from '../../rank/ranking/window-coverage.ts';
import { knownKillsOf } from '../../sources/incidents/known-kills.ts';
import { createPastReader } from '../../sources/past.ts';
import { createPodDetailReader } from '../../sources/pods/pod-detail.ts';
import { createStageTimes } from '../../sources/refresh-stages.ts';
import { problemsBehind } from '../../sources/unusable-inputs.ts';
import { type ApiAnswer, type ApiRequest, answerApi, prepareNodeList } from './api.ts';
import { forClient } from './client-deps.ts';
import type { FullHeap } from './full-heap.ts';
import { allowGrowthInPause, allowWholeHeap, limitGrowthOfLargeHeap } from './heap-growth.ts';
import type { PackedText } from './metrics/packed-text.ts';
import { createPodChooser } from './metrics/pods-at-risk.ts';
import { packSnapshot } from './metrics/render.ts';
import { type Pack, packRefresh } from './pack-refresh.ts';
import { createRefreshLoop } from './refresh-loop.ts';
import { pauseAfterRefresh } from './refresh-pause.ts';
import { listNodes } from './routes/nodes.ts';
import { clientLeft } from './shared/problem-details.ts';
import { countsOf, type RefreshState, type SnapshotFacts } from './shared/refresh-state.ts';

export interface WorkerData {
  readonly config: Config;
  readonly version: string;
  readonly fullHeap?: FullHeap | undefined;
}

type QueryEvent = Parameters<QueryObserver['queryDone']>[0];

/** A request from the serving thread. Replies go to `port`, which the serving thread closes if the client disconnects. */
export interface ApiQuestion {
  readonly request: ApiRequest;
  readonly port: MessagePort;
}

/** The answer, preceded by `waiting` if it needs Prometheus. */
export type ApiReply = ApiAnswer | 'waiting';

/** The message that the serving thread gets after every refresh. */
export interface RefreshMessage {
  readonly state: RefreshState<SnapshotFacts>;
  readonly queries: readonly QueryEvent[];
  /** The rank of each evicted pod found since the last message. */
  readonly evictedRanks: readonly string[];
  /** Undefined if the serving thread should keep the previous metrics. */
  readonly packed: PackedText | undefined;
}

/**
 * The time allowed for saving the window file at shutdown, which is less than the serving thread waits for this thread to end. If
 * the save takes longer, the previous file stays. On a busy machine, even a small file takes seconds.
 */
const lastSaveMs = 15_000;

/**
 * From this many pods on, heavy work such as the plan and the pools runs between refreshes. Saving memory then matters more than
 * having those results in the same refresh.
 */
const largePods = 10_000;

/** The refreshing thread: owns the snapshot and answers requests about it. */
async function runWorker(port: MessagePort, { config, version, fullHeap }: WorkerData): Promise<never> {
  const logger = createLogger(config.logLevel, config.logFormat);
  letServingThreadGoFirst();
  allowWholeHeap();
  logWarnings(logger);
  const queries: QueryEvent[] = [];
  const createClient = clientFactory(config, {
    observer: { queryDone: (event) => queries.push(event) },
    logger,
  });
  const loop = createRefreshLoop({
    config,
    logger,
    createClient,
    fullHeap,
    deadline: (waitMs) => delay(waitMs, undefined, { ref: false }),
  });
  const { refresh, firstPeaks, firstReading, pastParts, historyOf, workloadHours, takeEvictedRanks } = loop;
  const choosePods = config.metricsCompact ? createPodChooser() : undefined;
  const pack: Pack = (snapshot) =>
    packSnapshot(snapshot, config.metricsMaxRank, config.metricsDisable, choosePods);
  let state: RefreshState = {};
  /** Whether a client, such as an open web UI, has asked for the list of nodes since the last refresh. */
  let wasNodeListAsked = false;
  const api = {
    state: () => state,
    clock: systemClock,
    version,
    intervalMs: config.refreshIntervalMs,
    readPodDetail: createPodDetailReader({
      client: loop.withNewestNames(createClient('request')),
      get scope() {
        return loop.scope();
      },
      windowMs: config.windowMs,
    }),
    podHours: (pod: RunningPod) => loop.ledger.podHours(pod),
    knownKills: (search: SearchRange) => knownKillsOf(loop.ledger, config.windowMs, search),
    historyOf,
    shards: config.shards,
    workloadHours,
    past: createPastReader(loop.withNewestNames(createClient('request')), pastParts, systemClock),
    logger,
  };
  port.on('message', async (question: ApiQuestion | null) => {
    // The service is stopping.
    if (question === null) {
      const outcome = await Promise.race([loop.ledger.save(), delay(lastSaveMs, 'late')]);
      if (outcome === 'late' && config.windowFile !== undefined)
        logger.warn(
          { file: config.windowFile },
          'the window was not saved in time, so the earlier file stays',
        );
      process.exit();
    }
    const { request, port: asking } = question;
    wasNodeListAsked ||= request.url === listNodes.path;
    const client = new AbortController();
    asking.once('close', () => client.abort(clientLeft()));
    const onWait = (): void => asking.postMessage('waiting' satisfies ApiReply);
    const answer = await answerApi(request, forClient(api, { signal: client.signal, onWait }));
    asking.postMessage(answer, [answer.body.buffer]);
  });

  async function refreshAndPublish(isLarge: boolean): Promise<void> {
    const startedMs = performance.now();
    const stages = createStageTimes((stage) => {
      logger.debug({ stage }, 'refreshing');
      return limitGrowthOfLargeHeap(stage);
    });
    const elapsedSeconds = (): number => (performance.now() - startedMs) / 1000;
    let packed: PackedText | undefined;
    try {
      const refreshed = await refresh(Date.now(), stages);
      // A failure is reported to the client that asks for the list.
      if (wasNodeListAsked) await prepareNodeList(refreshed, version).catch(() => undefined);
      wasNodeListAsked = false;
      // Frees the previous snapshot before the longest stage. The API is then some seconds ahead of /metrics.
      if (isLarge) state = { ...state, snapshot: refreshed };
      const { snapshot, packed: text } = await stages.measure('render', () => packRefresh(refreshed, pack));
      packed = text;
      state = { snapshot, lastOutcome: 'ok' };
      const { problems } = snapshot;
      const figures = {
        ...countsOf(snapshot),
        problems: problems.length,
        windowCoverageRatio: knownWindowCoverage(snapshot) ?? null,
        peakCoverageRatio: peakCoverageOf(snapshot),
        plannedChanges: snapshot.plan?.size,
      };
      const durationSeconds = elapsedSeconds();
      logger.info({ durationSeconds, ...figures, stageSeconds: stages.seconds }, 'refreshed');
    } catch (error) {
      if (state.lastOutcome === 'ok' && state.snapshot)
        packed = await pack(afterFailure(state.snapshot)).catch(() => undefined);
      state = {
        ...state,
        lastOutcome: 'failed',
        lastError: describeError(error),
        lastProblems: problemsBehind(error),
      };
      logger.error({ durationSeconds: elapsedSeconds(), error: state.lastError }, 'refresh failed');
    }
    state = { ...state, lastDurationSeconds: elapsedSeconds(), lastFinishedAtMs: Date.now() };
    const message: RefreshMessage = {
      state: { ...state, snapshot: state.snapshot && factsOf(state.snapshot) },
      queries: queries.splice(0),
      evictedRanks: takeEvictedRanks(),
      packed,
    };
    port.postMessage(message, packed === undefined ? [] : [packed.deflated.buffer]);
  }

  for (;;) {
    const startedMs = performance.now();
    const usedBefore = performance.eventLoopUtilization();
    const isLarge = state.snapshot !== undefined && countsOf(state.snapshot).pods >= largePods;
    await (isLarge ? withoutHeavyWork(() => refreshAndPublish(true)) : refreshAndPublish(false));
    allowGrowthInPause();
    const times = {
      // The interval is measured from the start of one refresh to the start of the next, so that it stays constant.
      leftMs: config.refreshIntervalMs - (performance.now() - startedMs),
      busyMs: performance.eventLoopUtilization(usedBefore).active,
      deferredMs: isLarge ? Math.min(performance.now() - startedMs, config.refreshIntervalMs) : 0,
    };
    // In a large cluster, a refresh for the first result of one extra would overlap with the heavy work of the others.
    await pauseAfterRefresh(
      times,
      state.lastOutcome === 'ok' ? { peaks: firstPeaks(), any: isLarge ? undefined : firstReading() } : {},
    );
  }
}

/**
 * Lowers the priority of all other threads. On few cores, a scrape would otherwise wait for the threads that refresh, compress
 * and collect garbage.
 */
function letServingThreadGoFirst(): void {
  try {
    for (const thread of readdirSync('/proc/self/task').map(Number)) {
      if (thread !== process.pid) setPriority(thread, constants.priority.PRIORITY_BELOW_NORMAL);
    }
  } catch {
    // Only Linux has a priority for each thread, and a container may not be allowed to set it.
  }
}

/**
 * Sends process warnings to the logger, because Node.js would print them as plain text. Warnings about experimental functions,
 * such as the one in heap-growth.ts, get the level debug, because users can't act on them.
 */
function logWarnings(logger: Logger): void {
  process.removeAllListeners('warning');
  process.on('warning', ({ name, message }) => {
    logger[name === 'ExperimentalWarning' ? 'debug' : 'warn']({ kind: name }, message);
  });
}

function factsOf(snapshot: Snapshot): SnapshotFacts {
  const { evaluatedAtMs, windowCoverageRatio, storeLagSeconds, problems, nodes, extras } = snapshot;
  return {
    evaluatedAtMs,
    windowCoverageRatio,
    peakCoverageRatio: peakCoverageOf(snapshot),
    extras,
    advisedLimitBytes: snapshot.advisedLimitBytes,
    storeLagSeconds,
    problems,
    clusters: clusterNames(nodes.map(({ node }) => node)),
  };
}

if (parentPort !== null) void runWorker(parentPort, workerData as WorkerData);
