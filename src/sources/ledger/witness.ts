import { oneOf } from '../../base/prometheus/promql.ts';
import type { Witness } from '../../base/prometheus/witness.ts';
import { witnessPods } from '../../rank/cluster/pods/witness-pods.ts';
import { sampledUntilMs } from '../../rank/cluster/problems/store-lag.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import type { LedgerReading, LedgerRefresh } from './reading.ts';

/**
 * A query that must return a series, because the refresh has just seen these pods. It exposes a wrongly empty response. Undefined
 * for a past time, or if nothing is known about the store's samples.
 */
export function witnessOf(
  { scope }: Pick<LedgerReading, 'scope'>,
  { lag, pods, evaluatedAtMs }: LedgerRefresh,
): Witness | undefined {
  const names = witnessPods(pods).slice(0, 3);
  if (lag === undefined || sampledUntilMs(lag) === undefined || names.length === 0) return undefined;
  const listed = series(scope, 'kube_pod_info', oneOf(scope.labels.ksm.pod, names));
  return { query: `group(max_over_time(${listed}[15m]))`, atMs: evaluatedAtMs };
}
