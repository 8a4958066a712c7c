/** Queries the present facts that recommended requests depend on. The past is in the ledger. */
import type { Sample } from '../../../base/prometheus/client.ts';
import { groupBy, labelList } from '../../../base/prometheus/promql.ts';
import { askSamples, type Question } from '../queries/ask-in-parts.ts';
import { labelNames, series } from '../queries/scope.ts';

/**
 * OOM kills that don't end a container. If the kernel kills a child process, the container keeps running, and
 * kube-state-metrics shows nothing. cAdvisor counts such kills during the lifetime of the container.
 */
export const oomEventsMetric = 'container_oom_events_total';

/**
 * The autoscalers that scale on memory utilization, with the value 1, and those whose metrics are unknown, with 0. Managed services keep only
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
  // A target that is an absolute amount doesn't depend on the request.
  const onMemory = of('spec_target_metric', 'metric_name="memory"', 'metric_target_type!~"average|value"');
  const all = groupBy(
    [...names, 'scaletargetref_kind', 'scaletargetref_name'],
    `${of('info')} or ${on} ${of('spec_max_replicas')} or ${on} ${onMemory}`,
  );
  const query = `(${all} and ${on} ${onMemory}) or 0 * (${all} unless ${on} ${of('spec_target_metric')})`;
  return askSamples('memory_autoscalers', query, question);
}
