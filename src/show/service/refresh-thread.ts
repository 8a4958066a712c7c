import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { MessageChannel, Worker } from 'node:worker_threads';
import pLimit from 'p-limit';
import { describeError } from '../../base/foundation/errors.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { unlessAborted } from '../../base/prometheus/cancellation.ts';
import type { ApiAnswer, ApiRequest } from './api.ts';
import type { PackedText } from './metrics/packed-text.ts';
import type { ApiQuestion, ApiReply, RefreshMessage, WorkerData } from './refresh-worker.ts';
import { nextRestartDelayMs } from './restart-delays.ts';
import { HttpProblem } from './shared/problem-details.ts';
import type { RefreshState, SnapshotFacts } from './shared/refresh-state.ts';

/** How the serving thread talks to the refreshing thread, which owns the snapshot. */
interface RefreshThread {
  state(): RefreshState<SnapshotFacts>;
  packed(): PackedText | undefined;
  /** @throws HttpProblem 503 if the thread has ended, or the reason of the signal. */
  ask(request: ApiRequest, signal?: AbortSignal): Promise<ApiAnswer>;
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

interface PostedRequest {
  readonly answer: Promise<ApiAnswer>;
  /** Resolves when the thread has answered, or has begun to wait for Prometheus. */
  readonly firstReply: Promise<unknown>;
  /** Makes the thread cancel its remaining work for the request. */
  readonly close: () => void;
}

const stopTimeoutMs = 16_000;
/** Further requests are queued, so that many clients can't stall the refresh. Waiting for Prometheus doesn't count. */
const questionsAtOnce = 8;
const isList = /^\/api\/v1\/(?:nodes|pods|workloads|status)(?:\?|$)/;
/**
 * The heap limit if none is configured. V8 collects garbage at the latest when the heap has grown halfway to its limit
 * (`src/heap/memory-controller` of V8), so a lower limit costs CPU time. In a container, half of the memory is left for other
 * data. A refresh that needs more ends the thread: see full-heap.ts.
 */
const automaticHeapMebibytes = Math.min(
  1024,
  (process.constrainedMemory() || Number.POSITIVE_INFINITY) / 2 ** 21,
);
/** The size of the young generation. The default of Node.js is too large for a small container. */
const youngMebibytes = 48;

function isOutOfMemory(failure: unknown): boolean {
  return failure instanceof Error && 'code' in failure && failure.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

export function startRefreshThread({ version, logger, onRefresh, config }: RefreshThreadDeps): RefreshThread {
  const heapMebibytes = config.refreshHeapLimit === 'auto' ? automaticHeapMebibytes : config.refreshHeapLimit;
  let state: RefreshState<SnapshotFacts> = {};
  let packed: PackedText | undefined;
  let stopping = false;
  let restartDelayMs = 0;
  let fullHeap: WorkerData['fullHeap'];
  let worker: Worker | undefined = spawn();
  // Lists and the status don't wait behind plans and simulations.
  const [lists, others] = [pLimit(questionsAtOnce), pLimit(questionsAtOnce)];

  function spawn(): Worker {
    const spawned = new Worker(new URL('./refresh-worker.js', import.meta.url), {
      workerData: { config, version, fullHeap } satisfies WorkerData,
      resourceLimits: { maxOldGenerationSizeMb: heapMebibytes, maxYoungGenerationSizeMb: youngMebibytes },
    });
    const spawnedMs = performance.now();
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
      restartDelayMs = nextRestartDelayMs(restartDelayMs, performance.now() - spawnedMs);
      if (!stopping) restart(failure ?? new Error(`exit code ${code}`));
    });
    return spawned;
  }

  function restart(failure: unknown): void {
    if (isOutOfMemory(failure) && !config.extrasDisable) fullHeap = { atMs: Date.now(), heapMebibytes };
    const cause = isOutOfMemory(failure)
      ? `its heap of ${Math.round(heapMebibytes)} MiB is full (raise --refresh.heap-limit, and the container's memory limit to twice that)`
      : describeError(failure);
    const lastError = `the refresh thread stopped: ${cause}`;
    logger.error({ error: lastError, restartDelayMs }, 'refresh failed');
    state = { ...state, lastOutcome: 'failed', lastError, lastFinishedAtMs: Date.now() };
    onRefresh(state, { queries: [], evictedRanks: [] });
    setTimeout(() => {
      if (!stopping) worker = spawn();
    }, restartDelayMs).unref();
  }

  /** @throws HttpProblem 503 */
  function post(request: ApiRequest): PostedRequest {
    if (worker === undefined) throw threadEnded();
    const { port1: replyPort, port2: port } = new MessageChannel();
    worker.postMessage({ request, port } satisfies ApiQuestion, [port]);
    const answer = new Promise<ApiAnswer>((resolve, reject) => {
      replyPort.on('message', (reply: ApiReply) => reply !== 'waiting' && resolve(reply));
      replyPort.on('close', () => reject(threadEnded()));
    });
    return {
      answer,
      firstReply: Promise.race([once(replyPort, 'message'), answer]),
      close: () => replyPort.close(),
    };
  }

  function threadEnded(): HttpProblem {
    const why = state.lastError ?? 'the refresh thread stopped';
    const leftMs = (state.lastFinishedAtMs ?? 0) + restartDelayMs - Date.now();
    const seconds = Math.max(5, Math.ceil(leftMs / 1000));
    const wait = seconds > 10 ? `${seconds} seconds` : 'a moment';
    return new HttpProblem(503, 'Service unavailable', `${why}; it will restart in ${wait}`, {
      'Retry-After': String(seconds),
    });
  }

  async function ask(request: ApiRequest, signal?: AbortSignal): Promise<ApiAnswer> {
    const { answer, close } = await (isList.test(request.url) ? lists : others)(async () => {
      signal?.throwIfAborted();
      const posted = post(request);
      await posted.firstReply;
      return posted;
    });
    return unlessAborted(() => answer, signal).finally(close);
  }

  return {
    ask,
    state: () => state,
    packed: () => packed,
    async stop() {
      stopping = true;
      if (worker === undefined) return;
      // Node can crash if a thread is terminated in the middle of native code, so it ends itself between two steps.
      const ended = once(worker, 'exit');
      worker.postMessage(null);
      await Promise.race([ended, delay(stopTimeoutMs, undefined, { ref: false })]);
      await worker?.terminate();
    },
  };
}
