/** Queries the present facts that recommended requests depend on. The past is in the ledger. */
import { formatDuration } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { groupBy, labelList, maxBy } from '../../../base/prometheus/promql.ts';
import { askSamples, type Question } from '../queries/ask-in-parts.ts';
import { labelNames, type QueryScope, series } from '../queries/scope.ts';
import { ofContainer } from '../queries/source.ts';

/**
 * OOM kills that don't end a container. If the kernel kills a child process, the container keeps running, and
 * kube-state-metrics shows nothing. cAdvisor counts such kills during the lifetime of the container.
 */
export const oomEventsMetric = 'container_oom_events_total';

/**
 * Whether the store has the series that show OOM kills, so that their absence proves that a container was not killed. A
 * termination reason has no series until a container restarts, and the series ends with the pod. So if no running container has
 * restarted, the reasons count as exported if the window has one, or had no restart.
 * @throws PrometheusError
 */
export async function askAreKillsExported(question: Question, windowMs: number): Promise<boolean> {
  const reasons = series(question.scope, 'kube_pod_container_status_last_terminated_reason');
  const restarts = series(question.scope, 'kube_pod_container_status_restarts_total');
  const ofMain = `count(${reasons}) and count(${restarts}) or max(${restarts}) == 0`;
  const exported = `(${ofMain}) unless (${unexplainedSidecars(question.scope)})`;
  const [now] = await askSamples('termination_reasons', exported, question);
  if (now?.value !== 0) return now !== undefined;
  const inWindow = (selector: string): string =>
    `max(max_over_time(${selector}[${formatDuration(windowMs)}]))`;
  const explained = `${inWindow(reasons)} or ${inWindow(restarts)} == 0`;
  return (await askSamples('no_restarts', explained, question)).length > 0;
}

/** Returns a row if a sidecar has restarted, and no init container has a reason. Collectors list those series separately. */
function unexplainedSidecars(scope: QueryScope): string {
  const of = (name: string, ...matchers: string[]): string =>
    series(scope, `kube_pod_init_container_${name}`, ...matchers);
  const container = labelList(labelNames(scope.labels.ksm, ofContainer));
  const restarted = `${of('status_restarts_total')} > 0 and on (${container}) ${of('info', 'restart_policy="Always"')}`;
  return `count(${restarted}) unless count(${of('status_last_terminated_reason')})`;
}

/**
 * The pods that may have had an OOM kill that can't be counted. Their container or sidecar restarted in the window and has no
 * reason, or it has that reason and no count of restarts.
 * @throws PrometheusError
 */
export function askUnexplainedRestarts(question: Question, windowMs: number): Promise<readonly Sample[]> {
  const { scope } = question;
  const container = labelNames(scope.labels.ksm, ofContainer);
  const on = `on (${labelList(container)})`;
  function unexplained(kind: string): string {
    const restarts = series(scope, `kube_pod_${kind}_status_restarts_total`);
    const reasons = (...matchers: string[]): string =>
      series(scope, `kube_pod_${kind}_status_last_terminated_reason`, ...matchers);
    const now = maxBy(container, restarts);
    const before = maxBy(container, `${restarts} offset ${formatDuration(windowMs)}`);
    const withoutReason = `${now} > 0 unless ${now} == ${before} unless ${on} ${reasons()}`;
    return `(${withoutReason}) or (${reasons('reason="OOMKilled"')} unless ${on} ${restarts})`;
  }
  const sidecars = series(scope, 'kube_pod_init_container_info', 'restart_policy="Always"');
  const both = `${unexplained('container')} or ((${unexplained('init_container')}) and ${on} ${sidecars})`;
  const pod = labelNames(scope.labels.ksm, ['cluster', 'namespace', 'pod']);
  return askSamples('unexplained_restarts', groupBy(pod, both), question);
}

/**
 * The autoscalers that scale on memory, with the value 1, and those whose metrics are unknown, with 0. Managed services keep only
 * an autoscaler's replicas by default, so its target may be missing too (kubernetes/kube-state-metrics
 * `internal/store/horizontalpodautoscaler.go`).
 * @throws PrometheusError
 */
export function askMemoryAutoscalers(question: Question): Promise<readonly Sample[]> {
  const { scope } = question;
  const names = labelNames(scope.labels.ksm, ['cluster', 'namespace', 'horizontalpodautoscaler']);
  const on = `on (${labelList(names)})`;
  const of = (name: string, ...matchers: string[]): string =>
    series(scope, `kube_horizontalpodautoscaler_${name}`, ...matchers);
  const onMemory = of('spec_target_metric', 'metric_name="memory"');
  const all = groupBy(
    [...names, 'scaletargetref_kind', 'scaletargetref_name'],
    `${of('info')} or ${on} ${of('spec_max_replicas')} or ${on} ${onMemory}`,
  );
  const query = `(${all} and ${on} ${onMemory}) or 0 * (${all} unless ${on} ${of('spec_target_metric')})`;
  return askSamples('memory_autoscalers', query, question);
}
