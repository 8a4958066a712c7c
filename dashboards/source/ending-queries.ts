/** Evictions and OOM kills in each step, from the cluster's own series. They also cover the time without evictrank. */

import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { nodeKey, podNameKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { atEnd, inClusters, inStep } from './queries.ts';

/**
 * A kubelet exports a signal only after its first eviction, which `increase` would miss. The node is in the label `node` or,
 * without relabeling, in `instance`.
 * @param kubelets a matcher for few targets, among them the kubelets with evictions.
 */
export function countedEvictions(kubelets: string): string {
  const counter = select('kubelet_evictions', inClusters);
  const after = inStep('last', counter);
  const counted = [
    `${after} - ${counter} >= 0`,
    `1 * ${after} and on (cluster, job, instance) ${select('up', inClusters, kubelets)} == 1`,
    `${after} - last_over_time(${counter}[15m]) >= 0`,
  ].join(' or ');
  const named = `label_replace(label_join(${counted}, "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?")`;
  return maxBy(`${nodeKey}, eviction_signal`, named);
}

const containerKey = `${podNameKey}, container`;

export const lastKill = (matchers: string): string =>
  select('kube_pod_container_status_last_terminated_reason', 'reason="OOMKilled"', matchers);

/**
 * Restarts of containers whose last end was an OOM kill.
 * @param pods a matcher for few pods, which keeps the query from reading the restarts of all.
 */
export function killsWithRestart(matchers: string, pods: string): string {
  const restarts = select('kube_pod_container_status_restarts_total', matchers, pods);
  const added = `${inStep('max', restarts)} - (${restarts} or ${inStep('min', restarts)})`;
  return `${maxBy(containerKey, added)} > 0 and on (${containerKey}) ${inStep('max', lastKill(matchers))} == 1`;
}

/** The series that are 1 in this step, and were not in the hour before. */
const appeared = (selector: string, key: string): string =>
  `${maxBy(key, inStep('max', selector))} == 1 unless on (${key}) max_over_time(${selector}[1h]) == 1`;

/** Containers that a kill ended for good, such as those of Jobs. */
export function killsWithoutRestart(matchers: string): string {
  const ended = select('kube_pod_container_status_terminated_reason', 'reason="OOMKilled"', matchers);
  return `${appeared(ended, containerKey)} unless on (${containerKey}) ${inStep('max', lastKill(matchers))} == 1`;
}

/** evictrank also knows pods that were deleted before kube-state-metrics showed their eviction. */
export function evictedPods(matchers: string): string {
  const shown = select('kube_pod_status_reason', 'reason="Evicted"', matchers);
  const recorded = `max_over_time(${atEnd(`${select(metrics.evictionTime.name, matchers)}[$__range]`)})`;
  return `${appeared(shown, podNameKey)} or ${maxBy(podNameKey, recorded)} > time() <= time() + $__interval_ms / 1000`;
}
