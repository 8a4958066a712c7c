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

/** Whether a metric has series, or a source of an input ever had some. A failed scrape doesn't change that. */
export type Stored = Map<string | object, boolean>;

/** Sources without series are then asked again, and all metrics are looked for, because one that is gone may have a substitute. */
export function forgetMissing(stored: Stored): void {
  for (const [key, hasSeries] of stored) if (!hasSeries || typeof key === 'string') stored.delete(key);
}

/** Queries only if the metric is not in `known`, and adds it. */
export async function isStored(
  metric: string,
  { client, scope, timeMs, signal }: Question,
  known: Stored = new Map(),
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
