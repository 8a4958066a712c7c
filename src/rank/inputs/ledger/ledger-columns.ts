/**
 * Additional hourly values that the ledger keeps for each template (see ledger/ledger.ts). Each is the highest among its pods.
 */
import { formatDuration, minuteMs, parseDurationMs } from '../../../base/foundation/time.ts';
import { groupBy, labelList, maxBy, overRange, sumBy, withLabel } from '../../../base/prometheus/promql.ts';
import { killReasonMetric, restartsMetric } from '../facts/catalogue.ts';
import type { HourlyQuery } from '../queries/hours.ts';
import { labelNames, type QueryScope, series, widen } from '../queries/scope.ts';
import { ofContainer } from '../queries/source.ts';
import { containerSeries, podCgroupSeries, usageKeys } from '../queries/usage-sources.ts';

export interface LedgerColumn extends Omit<HourlyQuery, 'id'> {
  /** If set, it is read only for a few pods of each template: those that ran for at most two hours, or the one that ended last. */
  readonly onlyOf?: 'shortRuns' | 'endedPods';
  /** If true, it says nothing about the pods of services, so it is read only for the others. */
  readonly isAboutRuns?: true;
}

/** A pod is in a crash loop if it restarts this often within `crashRange`, which is nearly once an hour. */
const crashRestarts = 3;
const crashRange = '4h';
/**
 * A container that ends with `Completed`, such as a worker with a time limit, may restart this often. That is every ten minutes:
 * after a shorter run, the kubelet too reports CrashLoopBackOff.
 */
const normalRestarts = 24;

/** The value of the column `outcomes` for a success. */
export const successOutcome = 1;

/** The series that rose above 0 within a range. A finished pod or Job can stay listed for months. */
function newly(selector: string, range: string, by: readonly (string | undefined)[]): string {
  return `${maxBy(by, `max_over_time(${selector}[${range}]) > 0`)} unless ${maxBy(by, `${selector} offset ${range} > 0`)}`;
}

/**
 * Is 1 for the pods of the Jobs that succeeded within the range, and 0 for those of other Jobs that are listed. A Job may outlast
 * its pod, and a CronJob its Job.
 */
function outcomesOfJobs(scope: QueryScope, rangeMs: number): string {
  const { cluster, namespace, pod } = scope.labels.ksm;
  const [wide, range] = [widen(scope, 'pod'), formatDuration(rangeMs)];
  const copied = (query: string, from: string, to: string): string =>
    `label_replace(${query}, "${to}", "$1", "${from}", "(.*)")`;
  const on = (label: string): string => `and on (${labelList([cluster, namespace, label])})`;
  const lastSuccess = `max_over_time(${series(wide, 'kube_cronjob_status_last_successful_time')}[${range}])`;
  const cronJobs = copied(`${lastSuccess} > time() - ${rangeMs / 1000}`, 'cronjob', 'owner_name');
  const owned = overRange(series(wide, 'kube_job_owner', 'owner_kind="CronJob"'), range);
  const jobs = `${variation(series(wide, 'kube_job_status_succeeded'), range)} > bool 0 or (${owned} ${on('owner_name')} ${cronJobs})`;
  const named = copied(maxBy([cluster, namespace, 'job_name'], jobs), 'job_name', 'created_by_name');
  const pods = overRange(series(scope, 'kube_pod_info', 'created_by_kind="Job"'), range);
  const byJob = `* on (${labelList([cluster, namespace, 'created_by_name'])}) group_left ()`;
  return maxBy(
    [cluster, namespace, pod],
    `${groupBy([cluster, namespace, pod, 'created_by_name'], pods)} ${byJob} ${named}`,
  );
}

/** Is above 0 if a value changed. Unlike with `newly`, a gap in the store can't make an old success look new. */
const variation = (selector: string, range: string): string => `stddev_over_time(${selector}[${range}])`;

const endedFor = (scope: QueryScope, reason: string): string =>
  series(scope, 'kube_pod_container_status_terminated_reason', reason);

/** Window files rely on this order. */
export const storedClasses = ['BestEffort', 'Burstable', 'Guaranteed'] as const;

/** Each query has one series per pod. */
export const ledgerColumns = {
  /** Only hours with a crash loop have a value, which is above 0. */
  restarts: {
    exporter: 'ksm',
    // Averages of five minutes still show a crash loop.
    allowsDownsampled: true,
    text(scope) {
      const keys = scope.labels.ksm;
      const counters = (filter: string): string =>
        maxBy(labelNames(keys, ofContainer), `${series(scope, restartsMetric)} ${filter}`);
      // Most counters are 0. The filters drop them before the costly aggregation.
      const now = counters(`>= ${crashRestarts}`);
      const before = withLabel('before', 'true', `-${counters(`offset ${crashRange} > 0`)}`);
      const completed = groupBy(
        labelNames(keys, ofContainer),
        `${series(scope, killReasonMetric, 'reason="Completed"')} > 0`,
      );
      const allowed = withLabel('allowed', 'true', `${crashRestarts - 1 - normalRestarts} * ${completed}`);
      const increase = sumBy(labelNames(keys, ofContainer), `${now} or ${before} or ${allowed}`);
      return maxBy([keys.cluster, keys.namespace, keys.pod], `${increase} >= ${crashRestarts}`);
    },
  },
  /** 1 in the hour in which a container ended with an error and has not completed since. */
  failures: {
    exporter: 'ksm',
    isAboutRuns: true,
    text(scope, range) {
      const keys = scope.labels.ksm;
      const by = labelNames(keys, ofContainer);
      const completed = maxBy(by, `${endedFor(scope, 'reason="Completed"')} > 0`);
      const containers = `${newly(endedFor(scope, 'reason!="Completed"'), range, by)} unless ${completed}`;
      return maxBy([keys.cluster, keys.namespace, keys.pod], containers);
    },
  },
  /**
   * `successOutcome` in the hour in which a pod's Job succeeded. Its phase counts only without a series of that Job, because a hung
   * pod that exits with 0 when it is deleted is Succeeded too.
   */
  outcomes: {
    exporter: 'ksm',
    isAboutRuns: true,
    text(scope, range) {
      const { cluster, namespace, pod } = scope.labels.ksm;
      const phase = series(scope, 'kube_pod_status_phase', 'phase="Succeeded"');
      // The change may have come just before the range's first sample, so the one before that counts too.
      const longerMs = (parseDurationMs(range) ?? 0) + 5 * minuteMs;
      const byPhase = groupBy([cluster, namespace, pod], `${variation(phase, formatDuration(longerMs))} > 0`);
      return `(${outcomesOfJobs(scope, longerMs)} or ${byPhase}) > 0`;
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
