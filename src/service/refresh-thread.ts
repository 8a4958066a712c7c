import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { MessageChannel, Worker } from 'node:worker_threads';
import pLimit from 'p-limit';
import { describeError } from '../foundation/errors.ts';
import type { Logger } from '../foundation/logger.ts';
import type { ApiAnswer, ApiRequest } from './api.ts';
import type { PackedText } from './metrics/metrics-page.ts';
import { HttpProblem } from './problem-details.ts';
import type { RefreshState, SnapshotFacts } from './refresh-state.ts';
import type { ApiQuestion, RefreshMessage, WorkerData } from './refresh-worker.ts';

/** How the serving thread talks to the refreshing thread, which owns the snapshot. */
interface RefreshThread {
  state(): RefreshState<SnapshotFacts>;
  packed(): PackedText | undefined;
  /** @throws HttpProblem 503 if the thread has ended. */
  ask(request: ApiRequest): Promise<ApiAnswer>;
  stop(): Promise<void>;
}

interface RefreshThreadDeps extends WorkerData {
  readonly logger: Logger;
  /** Called after every refresh, with the new state. */
  readonly onRefresh: (
    state: RefreshState<SnapshotFacts>,
    events: Pick<RefreshMessage, 'queries' | 'evictedRanks'>,
  ) => void;
}

/** A thread that stopped, for example because it ran out of memory, is restarted after this time. */
const restartDelayMs = 5_000;
const longestStepMs = 5_000;
/** Further requests are queued, so that many clients can't stall the refresh. */
const questionsAtOnce = 8;
const isList = /^\/api\/v1\/(?:nodes|pods|workloads|status)(?:\?|$)/;
/**
 * 150,000 pods need about 600 MiB. V8 collects a heap at the latest halfway to this size (`src/heap/memory-controller` of
 * V8), so less costs CPU time. In a container, half of its memory is for other data. A refresh that needs more ends the
 * thread.
 */
const maxHeapMebibytes = Math.min(1024, (process.constrainedMemory() || Number.POSITIVE_INFINITY) / 2 ** 21);
/** The default of Node.js 20 and 22. That of Node.js 24 is four times as large, which doesn't fit into a small container. */
const youngMebibytes = 48;

export function startRefreshThread({ config, version, logger, onRefresh }: RefreshThreadDeps): RefreshThread {
  let state: RefreshState<SnapshotFacts> = {};
  let packed: PackedText | undefined;
  let stopping = false;
  let worker: Worker | undefined = spawn();
  // Lists and the status don't wait for Prometheus, nor behind requests that do.
  const [lists, others] = [pLimit(questionsAtOnce), pLimit(questionsAtOnce)];

  function spawn(): Worker {
    const spawned = new Worker(new URL('./refresh-worker.js', import.meta.url), {
      workerData: { config, version } satisfies WorkerData,
      resourceLimits: { maxOldGenerationSizeMb: maxHeapMebibytes, maxYoungGenerationSizeMb: youngMebibytes },
    });
    let failure: unknown;
    spawned.on('message', (message: RefreshMessage) => {
      // A restarted thread has no snapshot until its first successful refresh.
      state = { ...message.state, snapshot: message.state.snapshot ?? state.snapshot };
      packed = message.packed ?? packed;
      onRefresh(state, message);
    });
    spawned.on('error', (error) => {
      failure = error;
    });
    spawned.on('exit', (code) => {
      worker = undefined;
      if (!stopping) restart(failure ?? new Error(`exit code ${code}`));
    });
    return spawned;
  }

  function restart(failure: unknown): void {
    const lastError = `the refresh thread stopped: ${describeError(failure)}`;
    logger.error({ error: lastError, restartDelayMs }, 'refresh failed');
    state = { ...state, lastOutcome: 'failed', lastError, lastFinishedAtMs: Date.now() };
    onRefresh(state, { queries: [], evictedRanks: [] });
    setTimeout(() => {
      if (!stopping) worker = spawn();
    }, restartDelayMs).unref();
  }

  async function ask(request: ApiRequest): Promise<ApiAnswer> {
    const { port1: own, port2: port } = new MessageChannel();
    try {
      return await new Promise<ApiAnswer>((resolve, reject) => {
        const ended = () => {
          const why = state.lastError ?? 'the refresh thread stopped';
          reject(
            new HttpProblem(503, 'Service unavailable', `${why}; it will restart in a moment`, {
              'Retry-After': '5',
            }),
          );
        };
        own.on('message', resolve);
        own.on('close', ended);
        if (worker === undefined) ended();
        else worker.postMessage({ request, port } satisfies ApiQuestion, [port]);
      });
    } finally {
      own.close();
    }
  }

  return {
    ask: (request) => (isList.test(request.url) ? lists : others)(ask, request),
    state: () => state,
    packed: () => packed,
    async stop() {
      stopping = true;
      if (worker === undefined) return;
      // Node can crash if a thread is terminated in the middle of native code, so it ends itself between two steps.
      const ended = once(worker, 'exit');
      worker.postMessage(null);
      await Promise.race([ended, delay(longestStepMs, undefined, { ref: false })]);
      await worker?.terminate();
    },
  };
}
