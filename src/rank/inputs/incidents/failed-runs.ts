/**
 * A container that isn't restarted shows an OOM kill only in `endReasonMetric`, which some collectors drop. Its pod still has the
 * phase Failed, so these queries find the pods that may have been killed.
 */

import { formatDuration, hourMs } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { groupBy, labelMatcher, maxBy, oneOf } from '../../../base/prometheus/promql.ts';
import { askByName, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { askHours, type HourlyQuery, type HoursQuestion } from '../queries/hours.ts';
import { type QueryScope, series } from '../queries/scope.ts';
import { reasonMetric } from './eviction-series.ts';

export const endReasonMetric = 'kube_pod_container_status_terminated_reason';

const rangeOf = ({ hours }: HoursQuestion): string => formatDuration((hours.last - hours.first + 2) * hourMs);

/**
 * Whether a cluster had no reasons at some time in these hours. That is also so while none of its pods has finished.
 * @throws PrometheusError
 */
export async function askLacksEndReasons(question: HoursQuestion): Promise<boolean> {
  const { scope } = question;
  const clusters = (metric: string): string => groupBy([scope.labels.ksm.cluster], series(scope, metric));
  const lacking = `${clusters('kube_node_info')} unless ${clusters(endReasonMetric)}`;
  const query = `max_over_time((${lacking})[${rangeOf(question)}:1h]) or ${lacking}`;
  return (await askSamples('failed_runs', query, question)).length > 0;
}

/** The namespaces that had pods of other creators than these kinds. @throws PrometheusError */
export async function askNamespacesWithout(
  kinds: readonly string[],
  question: HoursQuestion,
): Promise<readonly string[]> {
  const { scope } = question;
  const { namespace } = scope.labels.ksm;
  const pods = series(scope, 'kube_pod_info', labelMatcher('created_by_kind', '!~', kinds.join('|')));
  const query = groupBy([namespace], `max_over_time(${pods}[${rangeOf(question)}])`);
  return (await askSamples('failed_runs', query, question)).flatMap(({ labels }) => labels[namespace] ?? []);
}

const failedPods: HourlyQuery = {
  id: 'failed_runs',
  exporter: 'ksm',
  text(scope, range) {
    const { cluster, namespace, pod } = scope.labels.ksm;
    const failed = series(scope, 'kube_pod_status_phase', 'phase="Failed"');
    return maxBy([cluster, namespace, pod], `max_over_time(${failed}[${range}]) == 1`);
  },
};

/**
 * The pods that started and failed in these hours, and whose reason isn't exported. The value is the hour of the failure.
 * @param ofPods the question's scope, narrowed to the wanted pods.
 * @throws PrometheusError
 */
export async function askUnexplainedFailures(question: HoursQuestion, ofPods: QueryScope): Promise<Sample[]> {
  const { hours, scope } = question;
  const { cluster, namespace, pod } = scope.labels.ksm;
  const keyOf = ({ labels }: Pick<Sample, 'labels'>): string =>
    [cluster && labels[cluster], labels[namespace], labels[pod]].join();
  // A failed pod can stay listed for months. The hour before shows which ones had failed earlier.
  const searched = { ...hours, first: hours.first - 1 };
  const rows = await askHours(failedPods, { ...question, scope: ofPods, hours: searched });
  const failures = [...Map.groupBy(rows, keyOf).values()]
    .map((parts) => ({
      labels: parts[0]?.labels ?? {},
      value: Math.min(...parts.flatMap((part) => part.hours.slice(0, 1))),
    }))
    .filter(({ value }) => value >= hours.first);
  const names = [...new Set(failures.flatMap(({ labels }) => labels[pod] ?? []))];
  const explained = await askByName(names, (some) => askReasons(question, some, rangeOf(question)));
  const known = new Set(explained.map(keyOf));
  return failures.filter((one) => !known.has(keyOf(one)));
}

function askReasons(question: Question, names: readonly string[], range: string): Promise<readonly Sample[]> {
  const { scope } = question;
  const { cluster, namespace, pod } = scope.labels.ksm;
  const reasons = [
    series(scope, endReasonMetric, oneOf(pod, names)),
    series(
      scope,
      'kube_pod_init_container_status_terminated_reason',
      oneOf(pod, names),
      'reason!="Completed"',
    ),
    series(scope, reasonMetric, oneOf(pod, names)),
  ].map((selector) => groupBy([cluster, namespace, pod], `max_over_time(${selector}[${range}]) == 1`));
  return askSamples('failed_runs', [...reasons, neverStarted(scope, names, range)].join(' or '), question);
}

/** A container gets its ID when it starts. A collector may drop that label, so another pod of the cluster must have it. */
function neverStarted(scope: QueryScope, names: readonly string[], range: string): string {
  const { cluster, namespace, pod } = scope.labels.ksm;
  const hasId = 'container_id!=""';
  const pods = (metric: string, matcher = ''): string =>
    groupBy(
      [cluster, namespace, pod],
      `max_over_time(${series(scope, metric, oneOf(pod, names), matcher)}[${range}])`,
    );
  const started = ['kube_pod_container_info', 'kube_pod_init_container_info'].map((one) => pods(one, hasId));
  const withIds = groupBy([cluster], series(scope, 'kube_pod_container_info', hasId));
  return `(${[pods('kube_pod_info'), ...started].join(' unless ')} and on (${cluster ?? ''}) ${withIds})`;
}
