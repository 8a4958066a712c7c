/**
 * Additional hourly values that the ledger keeps for each template (see ledger/ledger.ts). Each is the highest among its pods.
 */
import { maxBy, sumBy, withLabel } from '../../../base/prometheus/promql.ts';
import type { HourlyQuery } from '../queries/hours.ts';
import { labelNames, series } from '../queries/scope.ts';
import { ofContainer } from '../queries/source.ts';
import { containerSeries, podCgroupSeries, usageKeys } from '../queries/usage-sources.ts';

export interface LedgerColumn extends Omit<HourlyQuery, 'id'> {
  /** If set, it is read only for a few pods of each template: those that ran for at most two hours, or the one that ended last. */
  readonly onlyOf?: 'shortRuns' | 'endedPods';
  /** If true, it says nothing about the pods of services, so it is not read if there are no others. */
  readonly isAboutRuns?: true;
}

/**
 * The restarts per hour from which a pod counts as crashing. The back-off is at most five minutes, so a crash loop has many more.
 */
export const crashesPerHour = 3;

/** Window files rely on this order. */
export const storedClasses = ['BestEffort', 'Burstable', 'Guaranteed'] as const;

/** Each query has one series per pod. */
export const ledgerColumns = {
  /** The number of restarts in an hour. Only hours with a crash loop have a value. */
  restarts: {
    exporter: 'ksm',
    // Averages of five minutes still show a crash loop.
    allowsDownsampled: true,
    text(scope) {
      const keys = scope.labels.ksm;
      const counters = (filter: string): string =>
        maxBy(
          labelNames(keys, ofContainer),
          `${series(scope, 'kube_pod_container_status_restarts_total')} ${filter}`,
        );
      // Most counters are 0. The filters drop them before the costly aggregation.
      const now = counters(`>= ${crashesPerHour}`);
      const before = withLabel('before', 'true', `-${counters('offset 1h > 0')}`);
      const increase = sumBy(labelNames(keys, ofContainer), `${now} or ${before}`);
      return maxBy([keys.cluster, keys.namespace, keys.pod], `${increase} >= ${crashesPerHour}`);
    },
  },
  /** 1 in the hour in which a container ended with an error, unless it was restarted and has completed since. */
  failures: {
    exporter: 'ksm',
    isAboutRuns: true,
    text(scope, range) {
      const keys = scope.labels.ksm;
      const ended = (reason: string): string =>
        series(scope, 'kube_pod_container_status_terminated_reason', reason);
      const ofContainers = (query: string): string => maxBy(labelNames(keys, ofContainer), `${query} == 1`);
      const failed = ended('reason!="Completed"');
      // A failed pod can stay listed for months.
      const parts = [
        `max_over_time(${failed}[${range}])`,
        `${failed} offset ${range}`,
        ended('reason="Completed"'),
      ];
      return maxBy([keys.cluster, keys.namespace, keys.pod], parts.map(ofContainers).join(' unless '));
    },
  },
  /** The number of usage samples in the pod's whole run. */
  samples: {
    exporter: 'cadvisor',
    onlyOf: 'shortRuns',
    text(scope) {
      const count = (selector: string): string => maxBy(usageKeys(scope), `count_over_time(${selector}[2h])`);
      const sources = [
        containerSeries(scope),
        podCgroupSeries(scope),
        series(scope, 'pod_memory_working_set_bytes'),
      ];
      return sources.map(count).join(' or ');
    },
  },
  /**
   * The place of the pod's QoS class in `storedClasses`. Their number is added if no container's request explains that class, so
   * the pod had pod-level resources.
   */
  qos: {
    exporter: 'ksm',
    onlyOf: 'endedPods',
    allowsDownsampled: true,
    text(scope, range) {
      const { cluster, namespace, pod } = scope.labels.ksm;
      const places = storedClasses.map((name, place) => {
        const hasClass = series(scope, 'kube_pod_status_qos_class', `qos_class="${name}"`);
        return `${place} * (max_over_time(${hasClass}[${range}:5m]) == 1)`;
      });
      const ofPods = (query: string): string => maxBy([cluster, namespace, pod], query);
      const requests = ['container', 'init_container'].map((kind) =>
        ofPods(
          `max_over_time(${series(scope, `kube_pod_${kind}_resource_requests`, 'resource=~"cpu|memory"')}[${range}:5m])`,
        ),
      );
      const place = ofPods(places.join(' or '));
      return `((${place} > 0) + ${storedClasses.length} unless ${requests.join(' unless ')}) or ${place}`;
    },
  },
} as const satisfies Record<string, LedgerColumn>;

/** `age` is the number of hours for which a pod had been listed. `pods` and `runs` are the counts of ledger/pod-counts.ts. */
export type ColumnName = keyof typeof ledgerColumns | 'age' | 'pods' | 'runs';
