/** A query for the search by name: the containers whose last end was an OOM kill. Few series name one, so it reads next to nothing. */

import { maxBy, overRange } from '../../base/prometheus/promql.ts';
import { killReasonSeries } from '../../rank/inputs/incidents/kill-queries.ts';
import { labelNames, type QueryScope } from '../../rank/inputs/queries/scope.ts';
import { ofContainer } from '../../rank/inputs/queries/source.ts';
import type { PeaksQuestion } from '../../rank/inputs/workloads/named-peaks.ts';

export function killSuspectsIn(scope: QueryScope): Pick<PeaksQuestion, 'scope' | 'usage'> {
  const { labels } = scope;
  // These series have the label names of kube-state-metrics.
  return { scope: { ...scope, labels: { ...labels, cadvisor: labels.ksm } }, usage: reasonsQuery };
}

function reasonsQuery(scope: QueryScope, range: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  return killReasonSeries(scope)
    .map((reason) => `${maxBy(by, overRange(reason, range))} == 1`)
    .join(' or ');
}
