import type { PrometheusClient } from './client.ts';

/**
 * A client for instant queries about the past. An unknown warning fails them as partial, like any range query: history is
 * read once and kept, so a gap would outlive the warning.
 */
export function forHistory(client: PrometheusClient): PrometheusClient {
  return {
    instant: (query) => client.instant({ ...query, isHistory: true }),
    range: (query) => client.range(query),
  };
}
