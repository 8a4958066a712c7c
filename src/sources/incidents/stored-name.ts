/** A search for how something ended reads the whole week. A mistyped name is ruled out first, with the store's index alone. */

import { PrometheusError } from '../../base/prometheus/failures.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { labelMatcher, overRange, quoteRegex } from '../../base/prometheus/promql.ts';
import { longestPrefix } from '../../rank/cluster/names/generated-name.ts';
import { readWorkloadName } from '../../rank/cluster/names/workload-name.ts';
import { askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import { withPrometheus } from '../backend.ts';
import type { PrometheusSource, SourceContext, SourceWithoutHistory } from '../source.ts';
import { ifPrometheusIsFound } from './records.ts';

interface SoughtName {
  readonly name: string;
  /** How far back to look, as a PromQL duration. */
  readonly since: string;
}

/**
 * Returns the source, but without its Prometheus if that has never seen the name. Returns undefined if that leaves neither pods
 * nor events to search.
 */
export async function recordsOfName(
  source: PrometheusSource | SourceWithoutHistory,
  sought: SoughtName,
  context: SourceContext,
): Promise<PrometheusSource | SourceWithoutHistory | undefined> {
  if (source.kind === 'files') return source;
  const ask = (prometheus: PrometheusSource): Promise<boolean> =>
    withPrometheus(prometheus, context, ({ client, scope }) =>
      mayHaveName(sought, { client: forHistory(client), scope, timeMs: context.clock() }),
    );
  if (source.kind === 'live')
    return (await ifPrometheusIsFound(source, context, ask)) ? source : { ...source, prometheus: undefined };
  if (await ask(source)) return source;
  return source.service && { kind: 'live', config: source.config, flags: source.kubectlFlags ?? [] };
}

async function mayHaveName(sought: SoughtName, question: Question): Promise<boolean> {
  const { scope } = question;
  const { name } = readWorkloadName(sought.name.toLowerCase());
  // The names of roles and groups are put together from labels.
  if (scope.workloadLabels !== undefined || !/^[a-z0-9.-]+$/.test(name)) return true;
  const { pod, node } = scope.labels.ksm;
  const places = [
    ['kube_pod_info', pod],
    ['kube_pod_info', 'created_by_name'],
    ['kube_replicaset_owner', 'owner_name'],
    ['kube_job_owner', 'owner_name'],
    ['kube_node_info', node],
  ] as const;
  const pattern = `${quoteRegex(name.slice(0, longestPrefix))}.*`;
  const query = places
    .map(
      ([metric, label]) =>
        `group(${overRange(series(scope, metric, labelMatcher(label, '=~', pattern)), sought.since)})`,
    )
    .join(' or ');
  try {
    return (await askSamples('pod_ending', query, question)).length > 0;
  } catch (error) {
    if (error instanceof PrometheusError) return true;
    throw error;
  }
}
