/** Finds the OOM kills of earlier weeks. Samples miss a burst, so only the limit at a kill shows how far the usage may have gone. */

import { parseDurationMs } from '../../base/foundation/time.ts';
import { oomKilledReason } from '../../base/kubelet/ending-cause.ts';
import { labelList, labelMatcher, maxBy, minBy, overRange } from '../../base/prometheus/promql.ts';
import { containerFamilies } from '../../rank/inputs/incidents/hourly-kills.ts';
import { killReasonSeries } from '../../rank/inputs/incidents/kill-queries.ts';
import { labelNames, type QueryScope, series } from '../../rank/inputs/queries/scope.ts';
import { ofContainer, ofPod } from '../../rank/inputs/queries/source.ts';
import {
  askNamedPeaks,
  type FoundPeaks,
  type NamesInNamespace,
  type PeaksQuestion,
} from '../../rank/inputs/workloads/named-peaks.ts';

/** A restart during a gap of the series is found if the gap is shorter than this. */
const longestGap = '1d';

/**
 * Calls `onFound` with the limit of each killed container, in the slots of its kills. Few series name a kill, so they are read
 * first, and limits only for the names that had one.
 * @throws PrometheusError
 */
export async function askNamedKills<Names extends NamesInNamespace>(
  wanted: readonly Names[],
  question: Omit<PeaksQuestion, 'usage'>,
  onFound: (names: Names, limits: FoundPeaks) => void,
): Promise<void> {
  const { labels } = question.scope;
  // These series have the label names of kube-state-metrics.
  const scope = { ...question.scope, labels: { ...labels, cadvisor: labels.ksm } };
  const suspects = new Set<Names>();
  await askNamedPeaks(wanted, { ...question, scope, usage: reasonsQuery }, (names) => suspects.add(names));
  await askNamedPeaks([...suspects], { ...question, scope, usage: limitsQuery }, onFound);
}

function reasonsQuery(scope: QueryScope, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  return killReasonSeries(scope)
    .map((reason) => `${maxBy(by, overRange(reason, range))} == 1`)
    .join(' or ');
}

/**
 * A pod keeps the reason of its last end, so a kill counts only in a range with a restart, or in which that reason is new. Where
 * the series of an older pod begin, as at the start of the store, the restarts so far are from an unknown time.
 */
function limitsQuery(scope: QueryScope, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const during = (selector: string): string => maxBy(by, overRange(selector, range));
  const before = (selector: string): string => maxBy(by, `max_over_time(${selector}[1h] offset ${range})`);
  const pod = labelNames(scope.labels.ksm, ofPod);
  const createdAt = maxBy(pod, overRange(series(scope, 'kube_pod_created'), range));
  const isOlder = `on (${labelList(pod)}) ${createdAt} < time() - ${(parseDurationMs(range) ?? 0) / 1000}`;
  const isOom = labelMatcher('reason', '=', oomKilledReason);
  return containerFamilies
    .map((family) => {
      const limit = series(scope, `${family}_resource_limits`, 'resource="memory"');
      const restarts = series(scope, `${family}_status_restarts_total`);
      const last = series(scope, `${family}_status_last_terminated_reason`, isOom);
      const current = series(scope, `${family}_status_terminated_reason`, isOom);
      const earlier = maxBy(by, `last_over_time(${restarts}[${longestGap}] offset ${range})`);
      const first = minBy(by, `min_over_time(${restarts}[${range}])`);
      const restarted = `${during(last)} == 1 unless ${during(restarts)} == (${earlier} or ${first} and ${isOlder})`;
      const ended = `${during(current)} == 1 unless ${before(current)} == 1`;
      return `${during(limit)} and (${restarted} or ${ended})`;
    })
    .join(' or ');
}
