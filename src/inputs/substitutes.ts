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

/** Whether each metric had series when it was looked for. */
export type StoredMetrics = Map<ReplaceableMetric, boolean>;

/** Queries only if `known` has no answer, and adds the answer to it. */
export async function isStored(
  metric: ReplaceableMetric,
  { client, scope, timeMs, signal }: Question,
  known: StoredMetrics = new Map(),
): Promise<boolean> {
  if (!known.has(metric)) {
    const query = `count(${series(scope, metric)})`;
    const { rows } = await client.instant({ id: 'metric_exists', query, timeMs, signal });
    known.set(metric, rows.length > 0);
  }
  return known.get(metric) === true;
}

/** When pods were created, or else when the kubelet accepted them. `of` makes the query for one metric. */
export function creationTime(of: (metric: string) => string): string {
  return `(${of('kube_pod_created')} or ${of(substitutes.kube_pod_created)})`;
}
