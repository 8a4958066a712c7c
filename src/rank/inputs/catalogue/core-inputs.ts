/**
 * The four inputs behind a pod's ratio, QoS class, group and rank. Each lists its sources in order of preference.
 * `pod-inputs.ts` gives them their ids, and adds the inputs for special cases.
 */

import { countBy, maxBy, sumBy } from '../../../base/prometheus/promql.ts';
import { labelNames, type QueryScope, series } from '../queries/scope.ts';
import { highest, type InputRow, ksm, ofContainer, ofPod, only } from '../queries/source.ts';
import { podUsageSources } from '../queries/usage-sources.ts';
import { derivedQosClass } from './derived-qos.ts';

export const cadvisorRemedy =
  "let Prometheus scrape the kubelet's /metrics/cadvisor (or /metrics/resource) on every node";

export const requestMetric = 'kube_pod_container_resource_requests';
export const schedulerMetric = 'kube_pod_resource_request';

/** The working set of each pod, from the kubelet or from cAdvisor's `container_memory_working_set_bytes`. */
export const usageInput: InputRow = {
  reread: 'stored',
  onFailure: 'abort',
  whenEmpty: 'problem',
  cost: 'No memory usage is known, so no node can be ranked.',
  remedy: cadvisorRemedy,
  sources: podUsageSources,
};

/** The memory request of each pod. The ratio is the highest usage of the week, divided by this. */
export const requestInput: InputRow = {
  reread: 'stored',
  onFailure: 'abort',
  whenEmpty: 'problem',
  cost: 'No memory request is known, so no node can be ranked.',
  sources: [
    // Like the kubelet, kube-scheduler counts sidecars, init containers, overhead and pod-level resources. Its series also have
    // the priority. Many clusters don't scrape it.
    { metric: schedulerMetric, exporter: 'scheduler', query: schedulerRequests },
    { metric: requestMetric, exporter: 'ksm', query: containerRequests },
    // This source applies if no pod requests memory. Requests of other resources show that the metric is not just missing.
    {
      metric: `${requestMetric} (other resources)`,
      exporter: 'ksm',
      query: (scope) => `0 * ${highest(scope, requestMetric, ofPod, 'resource!="memory"')}`,
    },
  ],
};

/** The QoS class is the label of the series with the value 1. */
export const qosClassInput: InputRow = {
  reread: 'pod',
  whenEmpty: 'problem',
  cost: 'The QoS class is unknown. It does not affect the eviction order.',
  sources: [
    only('== 1', ksm('kube_pod_status_qos_class', [...ofPod, 'qos_class'])),
    { metric: 'requests and limits of containers (derived)', exporter: 'ksm', query: derivedQosClass },
  ],
};

/** One series per priority, which shows whether kube-scheduler reports priorities. Each pod's priority comes with its request. */
export const priorityInput: InputRow = {
  reread: 'node',
  identity: [],
  whenEmpty: 'good',
  cost: 'Priorities that kube-scheduler does not report come from the names of PriorityClasses.',
  remedy: "let Prometheus scrape kube-scheduler's /metrics/resources, or set --priority-classes",
  sources: [
    {
      metric: schedulerMetric,
      exporter: 'scheduler',
      query: (scope) =>
        countBy([scope.labels.scheduler.cluster, 'priority'], schedulerSeries(scope, 'priority!=""')),
    },
  ],
};

/** Total request of each pod's containers, without init containers. */
export function containerRequests(scope: QueryScope, ...matchers: readonly string[]): string {
  return sumBy(
    labelNames(scope.labels.ksm, ofPod),
    highest(scope, requestMetric, ofContainer, 'resource="memory"', ...matchers),
  );
}

/**
 * kube-scheduler's series of pods. Without honor_labels, as in kube-prometheus-stack, `pod` is the scheduler itself. Such
 * series are excluded, so the next source is used instead of a request of 0 for every pod.
 */
export function schedulerSeries(scope: QueryScope, matcher: string): string {
  const notRenamed = scope.labels.scheduler.pod === 'pod' ? ['exported_pod=""'] : [];
  return series(scope, schedulerMetric, matcher, ...notRenamed);
}

function schedulerRequests(scope: QueryScope): string {
  const { cluster, namespace, pod } = scope.labels.scheduler;
  const requestsOf = (resource: string): string =>
    maxBy([cluster, namespace, pod, 'priority'], schedulerSeries(scope, resource));
  // Pods that request other resources have a priority, too.
  return `${requestsOf('resource="memory"')} or 0 * ${requestsOf('resource!="memory"')}`;
}
