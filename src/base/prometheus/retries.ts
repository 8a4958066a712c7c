import { setTimeout as delay } from 'node:timers/promises';
import { isBusy, isRetryable, QueryFailure, requestFailure } from './failures.ts';

interface Retrying {
  /** Aborted with the reason `timeout` after `timeoutMs`. */
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly delaysMs: readonly number[];
  /** Called when a busy store refuses the request. Returns true if the caller will repeat it. */
  queuesAgain(): boolean;
  /** Returns false once a query has failed despite backing off, so that later queries don't each wait as long again. */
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
  let retryNote = '';
  for (let attempt = 0; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      // If a retry times out, the error also names the failure that caused the retry.
      const failure = signal.aborted ? endedBy(retrying, retryNote) : requestFailure(error);
      if (isBusy(failure) && delaysMs.length > 0 && retrying.queuesAgain()) throw failure;
      if (failure.kind === 'rate_limited' && !retrying.mayBackOff()) throw failure;
      const ownDelayMs = delaysMs[attempt] ?? throttledDelayMs(failure, delaysMs, attempt, deadlineMs);
      if (ownDelayMs === undefined || !isRetryable(failure)) throw failure;
      const delayMs = Math.max(ownDelayMs, requestedWaitMs(failure, deadlineMs));
      onRetry(failure, delayMs);
      retryNote = `, retried because ${failure.message}`;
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
  // The factor leaves time for the query itself after the delay.
  return performance.now() + 1.5 * delayMs < deadlineMs ? delayMs : undefined;
}

/**
 * Returns the wait that `Retry-After` asks for. Throws the failure at once if the wait would end in a timeout, because callers
 * react to a timeout by sending more, smaller queries.
 */
function requestedWaitMs({ kind, message, waitMs }: QueryFailure, deadlineMs: number): number {
  if (waitMs === undefined || performance.now() + waitMs < deadlineMs) return waitMs ?? 0;
  const seconds = Math.ceil(waitMs / 1000);
  throw new QueryFailure(
    kind,
    `${message} and allows a retry in ${seconds} s, which is after --prometheus.timeout`,
  );
}

function endedBy({ signal, timeoutMs }: Retrying, retryNote: string): QueryFailure {
  return signal.reason === 'timeout'
    ? new QueryFailure('timeout', `no complete answer within ${timeoutMs} ms${retryNote}`)
    : new QueryFailure('canceled', 'it was canceled');
}
