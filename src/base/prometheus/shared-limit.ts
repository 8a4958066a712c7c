import pLimit from 'p-limit';
import type { PrometheusClient } from './client.ts';

type LimitClient = (client: PrometheusClient) => PrometheusClient;

/** Limits the concurrent queries of several clients. One whose queries hang can hold only its own part of the total. */
export function sharedLimit(each: number, total: number): LimitClient {
  const shared = pLimit(total);
  return (client) => {
    const clientLimit = pLimit(each);
    return {
      instant: (query) => clientLimit(() => shared(() => client.instant(query))),
      range: (query) => clientLimit(() => shared(() => client.range(query))),
    };
  };
}
