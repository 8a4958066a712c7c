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
 * Has a point only if there are nodes, and the kubelets of all nodes of the last hour are still scraped. A node that is gone may
 * have evicted a pod after its last scrape. The range is longer than an hour, because a lost kubelet's series stay for five minutes.
 */
export function allCountedQuery(scope: QueryScope): string {
  const { ksm, cadvisor } = scope.labels;
  const kubelets = `${series(scope, allOfKubelets)} or ${series(scope, counterMetric)}`;
  const nodes = groupBy([ksm.cluster, ksm.node], overRange(series(scope, 'kube_node_info'), '71m:5m'));
  return `count(${groupBy([cadvisor.cluster, 'instance'], kubelets)}) >= count(${nodes})`;
}
