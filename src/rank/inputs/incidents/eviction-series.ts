import { evictedReason, terminatedByKubelet } from '../../../base/kubelet/eviction-evidence.ts';
import { groupBy, maxBy, oneOf, overRange } from '../../../base/prometheus/promql.ts';
import { allOfKubelets } from '../facts/catalogue.ts';
import { type QueryScope, series } from '../queries/scope.ts';

export const reasonMetric = 'kube_pod_status_reason';
export const counterMetric = 'kubelet_evictions';
/** Matches the reasons of pods that may have been evicted. */
export const endedByKubelet = oneOf('reason', [evictedReason, terminatedByKubelet]);

/** The kubelets' counters by signal and node, or by `instance` if they have no node. */
export function counterQuery(scope: QueryScope, read: (selector: string) => string): string {
  const { cluster, node } = scope.labels.cadvisor;
  const by = (label: string, matcher: string): string =>
    maxBy([cluster, label, 'eviction_signal'], read(series(scope, counterMetric, matcher)));
  return `${by(node, `${node}!=""`)} or ${by('instance', `${node}=""`)}`;
}

/**
 * Has a point only if there are nodes, and the kubelets of all nodes of the last hour were scraped throughout. A node that is gone
 * or has rebooted may have evicted a pod after its last scrape. The range of nodes is longer than an hour, because a lost kubelet's
 * series stay for five minutes.
 */
export function allCountedQuery(scope: QueryScope): string {
  const { ksm, cadvisor } = scope.labels;
  const kubelets = `${series(scope, allOfKubelets)} or ${series(scope, counterMetric)}`;
  const scraped = `count(${groupBy([cadvisor.cluster, 'instance'], kubelets)})`;
  const countNodes = (selector: string): string => `count(${groupBy([ksm.cluster, ksm.node], selector)})`;
  const nodes = series(scope, 'kube_node_info');
  const hadOutage = `max_over_time((${countNodes(nodes)} - (${scraped} or vector(0)))[1h:5m]) > 0`;
  return `${scraped} >= ${countNodes(overRange(nodes, '71m:5m'))} unless ${hadOutage}`;
}
