/** Queries that join the memory of containers to their requests and limits, so that Prometheus returns few rows. */
import { countBy, labelList, maxBy, minBy, sumBy } from '../prometheus/promql.ts';
import { labelNames, type QueryScope } from './scope.ts';
import { highest } from './source.ts';
import { containerSeries } from './usage-sources.ts';

const byPod = ['cluster', 'namespace', 'pod'];
const byContainer = [...byPod, 'container'];

/** Series of cAdvisor with the label names of kube-state-metrics. */
function withKsmLabels({ labels: { ksm, cadvisor } }: QueryScope, vector: string): string {
  return (['namespace', 'pod', 'container'] as const)
    .filter((label) => cadvisor[label] !== ksm[label])
    .reduce(
      (query, label) => `label_replace(${query}, "${ksm[label]}", "$1", "${cadvisor[label]}", "(.*)")`,
      vector,
    );
}

/**
 * The highest OOM score among the containers of a pod: anonymous memory minus request (kubelet/oom-score.ts). Only for pods
 * whose own usage and request don't give it, because they have several containers or a larger init container.
 */
export function oomScoreQuery(scope: QueryScope): string {
  const pod = labelList(labelNames(scope.labels.ksm, byPod));
  const container = labelNames(scope.labels.ksm, byContainer);
  // After a restart, the series of the killed container may still be fresh.
  const rss = minBy(container, withKsmLabels(scope, containerSeries(scope, 'container_memory_rss')));
  const requests = (kind: string, by = byContainer): string =>
    highest(scope, `kube_pod_${kind}_resource_requests`, by, 'resource="memory"');
  const sidecars = highest(scope, 'kube_pod_init_container_info', byContainer, 'restart_policy="Always"');
  // A sidecar counts with at least the smallest request of the main containers. The label keeps both series.
  const lent = `label_replace(${sidecars} * on (${pod}) group_left () ${minBy(pod, requests('container'))}, "lent", "1", "", "")`;
  const request = maxBy(container, `${requests('container')} or ${requests('init_container')} or ${lent}`);
  const init = requests('init_container', byPod);
  const differs = `${countBy(pod, rss)} > 1 or (${init} unless ${init} <= ${sumBy(pod, requests('container'))})`;
  const areRequestsStored = `on (${labelList([scope.labels.ksm.cluster])}) ${requests('container', ['cluster'])}`;
  return `${maxBy(pod, `${rss} - ${request} or ${rss}`)} and (${differs}) and ${areRequestsStored}`;
}
