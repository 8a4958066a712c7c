/** Queries that join the memory of containers to their requests and limits, so that Prometheus returns few rows. */
import { mebibyte } from '../foundation/byte-units.ts';
import { countBy, groupBy, labelList, maxBy, minBy, sumBy } from '../prometheus/promql.ts';
import { withKsmLabels } from './limit-queries.ts';
import { activeCacheMetric, cacheMetric, inactiveCacheMetric, sharedQuery } from './memory-kinds.ts';
import { labelNames, type QueryScope, series } from './scope.ts';
import { highest, type InputSource } from './source.ts';
import { containerSeries, podCgroupSeries, usageKeys } from './usage-sources.ts';

const byPod = ['cluster', 'namespace', 'pod'];
const byContainer = [...byPod, 'container'];

/** After a restart, the series of the previous container stays current for minutes. Its samples are older. */
function newestOfContainer(scope: QueryScope, metric: string): string {
  const all = containerSeries(scope, metric);
  const container = labelNames(scope.labels.cadvisor, byContainer);
  const newest = maxBy(container, `timestamp(${all})`);
  return `${all} and timestamp(${all}) == on (${labelList(container)}) group_left () ${newest}`;
}

/** For each pod with a request, the share of its node that pods can use (`scoredTotalBytes`); 1 if that is unknown. */
function podsShare(scope: QueryScope): string {
  const names = (labels: readonly string[]) => labelNames(scope.labels.ksm, labels);
  const byNode = ['cluster', 'node'];
  const memory = (metric: string): string => highest(scope, metric, byNode, 'resource="memory"');
  const sizes = highest(
    scope,
    'kube_node_status_capacity',
    [...byNode, 'resource'],
    'resource=~"hugepages_.+"',
  );
  const allocatable = memory('kube_node_status_allocatable');
  const share = `(${allocatable} + ${sumBy(names(byNode), sizes)} or ${allocatable}) / ${memory('kube_node_status_capacity')}`;
  const requests = (kind: string): string =>
    series(scope, `kube_pod_${kind}_resource_requests`, 'resource="memory"');
  const placed = groupBy(
    names([...byPod, 'node']),
    `${requests('container')} or ${requests('init_container')}`,
  );
  const shares = `${placed} * on (${labelList(names(byNode))}) group_left () (${share} > 0 <= 1) or ${placed}`;
  return minBy(names(byPod), shares);
}

/**
 * The highest OOM score among the containers of a pod: anonymous memory minus weighted request (kubelet/oom-score.ts).
 * Only for pods whose own usage and request don't give it, because they have several containers or a larger init container.
 */
export function oomScoreQuery(scope: QueryScope): string {
  const pod = labelList(labelNames(scope.labels.ksm, byPod));
  const container = labelNames(scope.labels.ksm, byContainer);
  const rss = minBy(container, withKsmLabels(scope, newestOfContainer(scope, 'container_memory_rss')));
  const requests = (kind: string, by = byContainer): string =>
    highest(scope, `kube_pod_${kind}_resource_requests`, by, 'resource="memory"');
  const sidecars = highest(scope, 'kube_pod_init_container_info', byContainer, 'restart_policy="Always"');
  // A sidecar counts with at least the smallest request of the main containers. The label keeps both series.
  const lent = `label_replace(${sidecars} * on (${pod}) group_left () ${minBy(pod, requests('container'))}, "lent", "1", "", "")`;
  const request = maxBy(container, `${requests('container')} or ${requests('init_container')} or ${lent}`);
  const init = requests('init_container', byPod);
  const measured = groupBy(container, withKsmLabels(scope, containerSeries(scope, 'container_memory_rss')));
  const differs = `${countBy(pod, measured)} > 1 or (${init} unless ${init} <= ${sumBy(pod, requests('container'))})`;
  const areRequestsStored = `on (${labelList([scope.labels.ksm.cluster])}) ${requests('container', ['cluster'])}`;
  const weighted = `${request} * on (${pod}) group_left () ${podsShare(scope)} or 0 * ${measured}`;
  return `${maxBy(pod, `${rss} - (${weighted})`)} and (${differs}) and ${areRequestsStored}`;
}

/** Only for the few pods that have shared memory. */
export const sharedMemorySource: InputSource = {
  metric: [cacheMetric, activeCacheMetric, inactiveCacheMetric].join(', '),
  exporter: 'cadvisor',
  query(scope) {
    const shared = sharedQuery((metric) => podCgroupSeries(scope, metric));
    return `${minBy(usageKeys(scope), shared)} > ${mebibyte}`;
  },
};
