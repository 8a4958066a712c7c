/** When pods ran within each hour, from which the ledger counts the pods that ran at once. */
import { maxBy } from '../../../base/prometheus/promql.ts';
import type { HourlyQuery } from '../queries/hours.ts';
import { series } from '../queries/scope.ts';

/** An hour has 12 instants, or 13 in Prometheus 2, which includes the start of a range. */
export const instantBits = 16;

const bitOfInstant = `2 ^ (time() / 300 % ${instantBits})`;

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
    const bits = (values: string): string => `sum_over_time((${values} * ${bitOfInstant})[${range}:5m])`;
    // A downsampled store answers with averages, and a fraction would set the bits of other instants.
    const isRunning = `ceil(${series(scope, 'kube_pod_status_phase', 'phase="Running"')})`;
    return `${maxBy([cluster, namespace, pod], bits(isRunning))} != scalar(${bits('vector(1)')})`;
  },
};
