import { setTimeout as delay } from 'node:timers/promises';
import { isRetryable, QueryFailure, requestFailure } from './failures.ts';

interface Retrying {
  /** Aborted with the reason `timeout` after `timeoutMs`. */
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly delaysMs: readonly number[];
  /** False once backing off has failed, so that the queries of a command don't each wait as long again. */
  mayBackOff(): boolean;
  onRetry(failure: QueryFailure, delayMs: number): void;
}

const longestDelayMs = 4000;

/** Repeats a request if that can help, but never sooner than the backend allows. @throws QueryFailure */
export async function withRetries<Result>(
  request: () => Promise<Result>,
  retrying: Retrying,
): Promise<Result> {
  const { signal, timeoutMs, delaysMs, onRetry } = retrying;
  const deadlineMs = performance.now() + timeoutMs;
  let before = '';
  for (let attempt = 0; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      // If a retry times out, the error also includes the first failure.
      const failure = signal.aborted ? endedBy(retrying, before) : requestFailure(error);
      if (failure.kind === 'rate_limited' && !retrying.mayBackOff()) throw failure;
      const ownDelayMs = delaysMs[attempt] ?? throttledDelayMs(failure, delaysMs, attempt, deadlineMs);
      if (ownDelayMs === undefined || !isRetryable(failure)) throw failure;
      const delayMs = Math.max(ownDelayMs, requestedWaitMs(failure, deadlineMs));
      onRetry(failure, delayMs);
      before = `, retried because ${failure.message}`;
      // If it is aborted during the delay, the next attempt throws.
      await delay(delayMs, undefined, { signal }).catch(() => undefined);
    }
  }
}

/** A shared backend can throttle for many seconds, so the last delay keeps doubling while the timeout allows it. */
function throttledDelayMs(
  { kind }: QueryFailure,
  delaysMs: readonly number[],
  attempt: number,
  deadlineMs: number,
): number | undefined {
  const lastMs = delaysMs.at(-1);
  if (kind !== 'rate_limited' || lastMs === undefined) return undefined;
  const delayMs = Math.min(longestDelayMs, lastMs * 2 ** (attempt + 1 - delaysMs.length));
  // The query needs time too.
  return performance.now() + 1.5 * delayMs < deadlineMs ? delayMs : undefined;
}

/** Throws if the wait would end in a timeout, because callers answer a timeout with more, smaller queries. */
function requestedWaitMs({ kind, message, waitMs }: QueryFailure, deadlineMs: number): number {
  if (waitMs === undefined || performance.now() + waitMs < deadlineMs) return waitMs ?? 0;
  const seconds = Math.ceil(waitMs / 1000);
  throw new QueryFailure(
    kind,
    `${message} and allows a retry in ${seconds} s, which is after --prometheus.timeout`,
  );
}

function endedBy({ signal, timeoutMs }: Retrying, before: string): QueryFailure {
  return signal.reason === 'timeout'
    ? new QueryFailure('timeout', `no complete answer within ${timeoutMs} ms${before}`)
    : new QueryFailure('canceled', 'it was canceled');
}
