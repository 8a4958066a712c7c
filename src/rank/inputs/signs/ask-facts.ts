/** Asks which facts of the catalogue the series of each cluster show. One instant query has a row for each sign that it finds. */

import { formatDuration, hourMs } from '../../../base/foundation/time.ts';
import { groupBy, labelList, maxBy, oneOf, withLabel } from '../../../base/prometheus/promql.ts';
import {
  type FactId,
  factCatalogue,
  factIds,
  killReasonMetric,
  type Need,
  restartsMetric,
  type Sign,
  type Unchecked,
  verticalMetrics,
  withoutSeries,
} from '../facts/catalogue.ts';
import { poolLabelsOf } from '../pools/pool-labels.ts';
import { askList, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { labelNames, narrow, type QueryScope, series } from '../queries/scope.ts';
import { ofContainer } from '../queries/source.ts';

/** Every cluster has this cheap metric, so it shows which clusters there are, and since when. */
const nodesMetric = 'kube_node_info';
const oldNodes = 'old_nodes';

const sidecarsOf = (scope: QueryScope): string =>
  series(scope, 'kube_pod_init_container_info', 'restart_policy="Always"');

/** Any other sign is a whole metric. */
const selections: Readonly<Partial<Record<Sign, (scope: QueryScope) => string>>> = {
  restarts: (scope) => `${series(scope, restartsMetric)} > 0`,
  sidecars: sidecarsOf,
  sidecar_restarts: (scope) =>
    `${series(scope, 'kube_pod_init_container_status_restarts_total')} > 0 and on (${labelList(labelNames(scope.labels.ksm, ofContainer))}) ${sidecarsOf(scope)}`,
  job_pods: (scope) => series(scope, 'kube_pod_info', 'created_by_kind="Job"'),
  pods_without_uid: (scope) => series(scope, 'kube_pod_info', `${scope.labels.ksm.uid}=""`),
  pool_labels: (scope) =>
    poolLabelsOf(scope)
      .map((label) => series(scope, 'kube_node_labels', `${label}!=""`))
      .join(' or '),
  [verticalMetrics[0]]: (scope: QueryScope) =>
    verticalMetrics.map((name) => series(scope, name)).join(' or '),
};

export interface FactQuestion extends Question {
  /** The period that the answer is about. It ends at `timeMs`. */
  readonly windowMs: number;
}

export interface SeriesFacts {
  readonly atMs: number;
  /** The clusters that have any of the signs. The name is '' without a cluster label. */
  readonly clusters: ReadonlySet<string>;
  readonly unchecked: readonly Unchecked[];
  /** It is set if `history` was asked for, and the data of all clusters begins within the period. */
  readonly dataSinceMs?: number | undefined;
}

/** @throws PrometheusError */
export async function askFacts(
  question: FactQuestion,
  ids: readonly FactId[] = factIds,
): Promise<SeriesFacts> {
  const label = question.scope.labels.ksm.cluster;
  const signs = new Map<string, Set<string>>();
  for (const { labels } of await askSamples('facts', signsQuery(question, ids), question)) {
    const cluster = (label && labels[label]) ?? '';
    signs.set(cluster, (signs.get(cluster) ?? new Set<string>()).add(labels.sign ?? ''));
  }
  const isYoung = ids.includes('history') && ![...signs.values()].some((found) => found.has(oldNodes));
  const [dataSinceMs] = await Promise.all([
    isYoung ? askDataStart(question) : undefined,
    ids.includes('oom_kills') && addEarlierRestarts(question, signs),
  ]);
  const ofClusters = signs.size > 0 ? [...signs] : [['', new Set<string>()] as const];
  const unchecked = ofClusters.flatMap(([cluster, found]) =>
    ids.flatMap((fact) => uncheckedOf(fact, found).map((one) => (cluster ? { ...one, cluster } : one))),
  );
  if (ids.includes('templates')) unchecked.push({ fact: 'templates', reason: 'No series shows them' });
  return { atMs: question.timeMs, clusters: new Set(signs.keys()), unchecked, dataSinceMs };
}

function signsQuery({ scope, windowMs }: FactQuestion, ids: readonly FactId[]): string {
  const needs = ids.flatMap((id) => factCatalogue[id].needs);
  const signs = new Set([
    nodesMetric,
    ...needs.flatMap(({ metric, expectedWith, shownBy }) =>
      [metric, expectedWith ?? [], shownBy ?? []].flat(),
    ),
  ] as Sign[]);
  const row = (sign: string, rows: string): string =>
    withLabel('sign', sign, groupBy([scope.labels.ksm.cluster], rows));
  const atStart = series({ ...scope, offset: formatDuration(windowMs) }, nodesMetric);
  return [
    ...[...signs].map((sign) => row(sign, selections[sign]?.(scope) ?? series(scope, sign))),
    ...(ids.includes('history') ? [row(oldNodes, atStart)] : []),
  ].join(' or ');
}

/**
 * A termination reason has no series until a container restarts, and the series ends with the pod. So if no running container
 * has restarted, only the window shows whether reasons are collected.
 */
async function addEarlierRestarts(
  question: FactQuestion,
  signs: ReadonlyMap<string, Set<string>>,
): Promise<void> {
  const label = question.scope.labels.ksm.cluster;
  const calm = [...signs].flatMap(([cluster, found]) =>
    found.has(restartsMetric) && !['restarts', killReasonMetric].some((sign) => found.has(sign))
      ? cluster
      : [],
  );
  if (calm.length === 0) return;
  const scope = narrow(question.scope, label === undefined ? [] : [oneOf(label, calm)]);
  const inWindow = (metric: string): string =>
    maxBy([label], `max_over_time(${series(scope, metric)}[${formatDuration(question.windowMs)}])`);
  const query = `${inWindow(restartsMetric)} > 0 unless ${inWindow(killReasonMetric)}`;
  for (const { labels } of await askList('earlier_restarts', query, question))
    signs.get((label && labels[label]) ?? '')?.add('restarts');
}

/** Returns the full hour before the store's first samples in the period, or undefined if it has no nodes. */
async function askDataStart(question: FactQuestion): Promise<number | undefined> {
  const { scope, windowMs, timeMs } = question;
  const hours = `timestamp(group(${series(scope, nodesMetric)}))`;
  const query = `min_over_time((${hours})[${formatDuration(windowMs)}:1h]) or ${hours}`;
  const [first] = await askSamples('data_start', query, question);
  const sinceMs = first && Math.ceil((1000 * first.value) / hourMs - 1) * hourMs;
  return sinceMs !== undefined && sinceMs > timeMs - windowMs ? sinceMs : undefined;
}

function uncheckedOf(fact: FactId, found: ReadonlySet<string>): Unchecked[] {
  const isMissing = ({ metric, expectedWith, shownBy }: Need): boolean => {
    if (found.has(metric)) return false;
    if (expectedWith !== undefined && found.has(expectedWith)) return true;
    return shownBy === undefined ? expectedWith === undefined : !found.has(shownBy);
  };
  const metrics = factCatalogue[fact].needs.filter(isMissing).map(({ metric }) => metric);
  if (fact === 'pools' && metrics.length > 0)
    return [{ fact, reason: 'No series has a label that names a pool' }];
  return withoutSeries(fact, metrics);
}
