import { evictedReason, terminatedByKubelet } from '../kubelet/eviction-evidence.ts';
import { oneOf } from '../prometheus/promql.ts';

/** A pod that the kubelet rejected has the reason Evicted too, but no series of this metric. */
export const admittedMetric = 'kube_pod_container_info';

/**
 * Listed pods that were evicted, as PromQL.
 * @param withReason selects `kube_pod_status_reason` with a matcher.
 * @param counted has a series if the pods' kubelet counted an eviction, which a shutdown does not cause. Omit it if
 * that is already known.
 */
export function evictedPods(withReason: (matcher: string) => string, counted?: string): string {
  const having = (...reasons: string[]): string => `${withReason(oneOf('reason', reasons))} == 1`;
  if (counted === undefined) return having(evictedReason, terminatedByKubelet);
  return `${having(evictedReason)} or ${having(terminatedByKubelet)} and on () (${counted})`;
}
