import type { Question } from './ask-in-parts.ts';
import { series } from './scope.ts';

/**
 * Metrics that OpenShift denies (openshift/cluster-monitoring-operator `assets/kube-state-metrics/deployment.yaml`), and
 * those that are read instead.
 */
export const substitutes = {
  kube_pod_created: 'kube_pod_start_time',
  kube_pod_container_status_running: 'kube_pod_container_status_waiting',
} as const;

export type ReplaceableMetric = keyof typeof substitutes;

/** The metrics that had series when they were looked for. Looking for the others again costs almost nothing. */
export type StoredMetrics = Set<string>;

/** Queries only if the metric is not in `known`, and adds it if it has series. */
export async function isStored(
  metric: string,
  { client, scope, timeMs, signal }: Question,
  known: StoredMetrics = new Set(),
): Promise<boolean> {
  if (!known.has(metric)) {
    const query = `count(${series(scope, metric)})`;
    const { rows } = await client.instant({ id: 'metric_exists', query, timeMs, signal });
    if (rows.length > 0) known.add(metric);
  }
  return known.has(metric);
}

/** When pods were created, or else when the kubelet accepted them. `of` makes the query for one metric. */
export function creationTime(of: (metric: string) => string): string {
  return `(${of('kube_pod_created')} or ${of(substitutes.kube_pod_created)})`;
}
