import { setMaxListeners } from 'node:events';
import type { PrometheusClient } from './client.ts';

/** Abort reason of a query whose answer is no longer needed. Such a query doesn't count as failed. */
export const unwanted = 'unwanted';

/** A client whose queries are all canceled by `shared`, in addition to their own signals. */
export function canceledBy(shared: AbortSignal, client: PrometheusClient): PrometheusClient {
  async function withBoth<Result>(
    querySignal: AbortSignal | undefined,
    send: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result> {
    if (querySignal === undefined) return send(shared);
    // Not `AbortSignal.any`: Node 20 can collect a timeout signal that only it refers to.
    const both = new AbortController();
    const cancel = (): void => both.abort(shared.aborted ? shared.reason : querySignal.reason);
    if (shared.aborted || querySignal.aborted) cancel();
    // Each query would add a listener to `querySignal`, and Node warns about more than ten.
    setMaxListeners(0, querySignal);
    for (const signal of [shared, querySignal]) signal.addEventListener('abort', cancel);
    try {
      return await send(both.signal);
    } finally {
      for (const signal of [shared, querySignal]) signal.removeEventListener('abort', cancel);
    }
  }
  return {
    instant: (query) => withBoth(query.signal, (signal) => client.instant({ ...query, signal })),
    range: (query) => withBoth(query.signal, (signal) => client.range({ ...query, signal })),
  };
}

/** Stops waiting for work that cannot be canceled, or that others share. */
export function unlessAborted<Result>(work: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
  if (signal === undefined) return work();
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const stop = (): void => reject(signal.reason);
    signal.addEventListener('abort', stop);
    work()
      .finally(() => signal.removeEventListener('abort', stop))
      .then(resolve, reject);
  });
}
