/** An incident can take Prometheus down, so an answer that the kubelets can also give doesn't wait long for it. */

import { setMaxListeners } from 'node:events';
import { EvictrankError } from '../../base/foundation/errors.ts';

export const longestSilenceMs = 4_000;
/** An overloaded Prometheus can answer each query just in time. */
export const longestWaitMs = 15_000;

export class SlowPrometheusError extends EvictrankError {
  override readonly name = 'SlowPrometheusError';
}

export interface Patience {
  /** Aborted when the time is up. */
  readonly signal: AbortSignal;
  onAnswer(): void;
}

/** @param read must end once the signal is aborted. @throws SlowPrometheusError */
export async function withPatience<Result>(read: (patience: Patience) => Promise<Result>): Promise<Result> {
  const abort = new AbortController();
  const { signal } = abort;
  // Each Service that is probed has a listener.
  setMaxListeners(0, signal);
  const giveUpAfter = (ms: number, failure: string): NodeJS.Timeout =>
    setTimeout(() => {
      const remedy = 'to wait for it, add --prometheus.service=auto';
      abort.abort(new SlowPrometheusError(`Prometheus ${failure} ${ms / 1000} s`, { remedy }));
    }, ms);
  const silence = giveUpAfter(longestSilenceMs, 'gave no answer for');
  const total = giveUpAfter(longestWaitMs, 'needs more than');
  try {
    const result = await read({ signal, onAnswer: () => void (signal.aborted || silence.refresh()) });
    // Canceled queries can leave a partial result.
    signal.throwIfAborted();
    return result;
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    clearTimeout(silence);
    clearTimeout(total);
  }
}
