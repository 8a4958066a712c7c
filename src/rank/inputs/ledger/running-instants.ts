/** When pods ran within each hour, from which the ledger counts the pods that ran at once. */
import { formatDuration, minuteMs } from '../../../base/foundation/time.ts';
import { maxBy } from '../../../base/prometheus/promql.ts';
import type { HourlyQuery } from '../queries/hours.ts';
import { series } from '../queries/scope.ts';

/** An hour has 12 instants, or 13 in Prometheus 2, which includes the start of a range. */
export const instantBits = 16;

/** Has one bit for each instant of the range at which a series is 1. Instants are the multiples of the step. */
export function instantsOf(query: string, range: string, stepMs = 5 * minuteMs): string {
  const bit = `2 ^ (time() / ${stepMs / 1000} % ${instantBits})`;
  return `sum_over_time((${query} * ${bit})[${range}:${formatDuration(stepMs)}])`;
}

export function hasInstant(bits: number, timeMs: number, stepMs: number): boolean {
  return ((bits >> ((timeMs / stepMs) % instantBits)) & 1) === 1;
}

/**
 * Each value has one bit for each instant at which the pod ran, and instants are five minutes apart. Most pods run for whole
 * hours, so those hours are left out.
 */
export const runningInstants: HourlyQuery = {
  id: 'pod_counts',
  exporter: 'ksm',
  allowsDownsampled: true,
  text(scope, range) {
    const { cluster, namespace, pod } = scope.labels.ksm;
    // A downsampled store answers with averages, and a fraction would set the bits of other instants.
    const isRunning = `(${series(scope, 'kube_pod_status_phase', 'phase="Running"')} > bool 0)`;
    return `${maxBy([cluster, namespace, pod], instantsOf(isRunning, range))} != scalar(${instantsOf('vector(1)', range)})`;
  },
};
