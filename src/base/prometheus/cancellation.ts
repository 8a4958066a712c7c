import type { PrometheusClient } from './client.ts';

/** Abort reason of a query whose answer is no longer needed. Such a query doesn't count as failed. */
export const unwanted = 'unwanted';

/** A client whose queries are all canceled by `shared`, in addition to their own signals. */
export function canceledBy(shared: AbortSignal, client: PrometheusClient): PrometheusClient {
  const withShared = (own: AbortSignal | undefined): AbortSignal =>
    own === undefined ? shared : AbortSignal.any([shared, own]);
  return {
    instant: (query) => client.instant({ ...query, signal: withShared(query.signal) }),
    range: (query) => client.range({ ...query, signal: withShared(query.signal) }),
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
