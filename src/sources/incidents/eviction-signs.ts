/** The one query of each refresh that shows whether a pod may have been evicted. */

import type { Sample } from '../../base/prometheus/client.ts';
import { maxBy } from '../../base/prometheus/promql.ts';
import {
  counterMetric,
  counterQuery,
  endedByKubelet,
  reasonMetric,
} from '../../rank/inputs/incidents/eviction-series.ts';
import { askSamples, type Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { labelNames, series } from '../../rank/inputs/queries/scope.ts';
import { ofPod } from '../../rank/inputs/queries/source.ts';

/**
 * Resolves to the pods that a kubelet ended, which have the label `reason`, and to values that change with each counted eviction.
 * Calls with the same time share one query. @throws PrometheusError
 */
export type EvictionSigns = (timeMs: number) => Promise<readonly Sample[]>;

export function createEvictionSigns({ client, scope }: Backend): EvictionSigns {
  const query = [
    `${maxBy([...labelNames(scope.labels.ksm, ofPod), 'reason'], series(scope, reasonMetric, endedByKubelet))} == 1`,
    counterQuery(scope, (selector) => selector),
    // After a restart, a kubelet may reach its old count by the next scrape.
    `max(${series(scope, 'process_start_time_seconds')} and ignoring (eviction_signal) ${series(scope, counterMetric)})`,
  ].join(' or ');
  let last: { readonly timeMs: number; readonly answer: Promise<readonly Sample[]> } | undefined;
  return (timeMs) => {
    if (last?.timeMs !== timeMs)
      last = { timeMs, answer: askSamples('evicted_pods', query, { client, scope, timeMs }) };
    return last.answer;
  };
}
