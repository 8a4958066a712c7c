/** Queries that compare the anonymous memory of containers with their limits. They have the labels of kube-state-metrics. */
import { maxBy, minBy, oneOf } from '../prometheus/promql.ts';
import { labelNames, narrow, type QueryScope, series } from './scope.ts';
import { highest } from './source.ts';
import { containerSeries } from './usage-sources.ts';

const byContainer = ['cluster', 'namespace', 'pod', 'container'];

/** Series of cAdvisor with the label names of kube-state-metrics. */
export function withKsmLabels({ labels: { ksm, cadvisor } }: QueryScope, vector: string): string {
  return (['namespace', 'pod', 'container'] as const)
    .filter((label) => cadvisor[label] !== ksm[label])
    .reduce(
      (query, label) => `label_replace(${query}, "${ksm[label]}", "$1", "${cadvisor[label]}", "(.*)")`,
      vector,
    );
}

/** Anonymous memory of containers. @param pods undefined = all. */
function anonymous(scope: QueryScope, pods?: readonly string[]): string {
  const matchers = pods === undefined ? [] : [oneOf(scope.labels.cadvisor.pod, pods)];
  return containerSeries(narrow(scope, matchers), 'container_memory_rss');
}

/** Memory limits of containers and sidecars, by container. */
export function limitsQuery(scope: QueryScope, pods?: readonly string[]): string {
  const matchers = pods === undefined ? [] : [oneOf(scope.labels.ksm.pod, pods)];
  const of = (kind: string): string =>
    highest(scope, `kube_pod_${kind}_resource_limits`, byContainer, 'resource="memory"', ...matchers);
  return `((${of('container')} or ${of('init_container')}) > 0)`;
}

/** The smallest value of each container, because the series of a killed one may still be fresh. */
function perContainer(scope: QueryScope, vector: string): string {
  return minBy(labelNames(scope.labels.ksm, byContainer), withKsmLabels(scope, vector));
}

/** Anonymous memory as a share of the limit, by container. */
export function limitRatioQuery(scope: QueryScope, pods?: readonly string[]): string {
  return `${perContainer(scope, anonymous(scope, pods))} / ${limitsQuery(scope, pods)}`;
}

export interface Projection {
  readonly spanMinutes: number;
  readonly horizonMinutes: number;
}

/** Containers that reach their limit within a horizon if they keep growing as in its span. */
export function reachingLimitQuery(
  scope: QueryScope,
  projections: readonly Projection[],
  pods?: readonly string[],
): string {
  const now = anonymous(scope, pods);
  const projected = projections.map(({ spanMinutes, horizonMinutes }) => {
    const bytes = `${now} + (${now} - ${now} offset ${spanMinutes}m) * ${horizonMinutes} / ${spanMinutes}`;
    return `label_replace(${bytes}, "span", "${spanMinutes}", "", "")`;
  });
  const most = maxBy(labelNames(scope.labels.ksm, byContainer), withKsmLabels(scope, projected.join(' or ')));
  return `${most} >= ${limitsQuery(scope, pods)}`;
}

/**
 * Includes every container that, at some time in the last minutes, was above a share of its limit and in `reachingLimitQuery`.
 * It assumes the worst: the fastest growth from the lowest memory to the highest, and the lowest limit.
 */
export function mayReachLimitQuery(
  scope: QueryScope,
  projections: readonly Projection[],
  { minutes, leastRatio }: { readonly minutes: number; readonly leastRatio: number },
): string {
  const by = labelNames(scope.labels.ksm, byContainer);
  const longestSpan = Math.max(...projections.map(({ spanMinutes }) => spanMinutes));
  const factor = Math.max(...projections.map((one) => one.horizonMinutes / one.spanMinutes));
  const high = maxBy(by, withKsmLabels(scope, `max_over_time(${anonymous(scope)}[${minutes}m])`));
  const low = perContainer(scope, `min_over_time(${anonymous(scope)}[${minutes + longestSpan}m])`);
  const limitOf = (kind: string): string =>
    `min_over_time(${series(scope, `kube_pod_${kind}_resource_limits`, 'resource="memory"')}[${minutes}m])`;
  const limit = minBy(by, `${limitOf('container')} or ${limitOf('init_container')}`);
  return `(${high} >= ${leastRatio} * ${limit}) * ${1 + factor} - ${factor} * ${low} >= ${limit}`;
}

/** Anonymous memory, with one series for each start of a container. */
export function containerRunsQuery(scope: QueryScope, pods: readonly string[]): string {
  return maxBy(
    labelNames(scope.labels.ksm, [...byContainer, 'id']),
    withKsmLabels(scope, anonymous(scope, pods)),
  );
}
