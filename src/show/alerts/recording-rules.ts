import { maxBy, minBy, select } from '../../base/prometheus/promql.ts';
import { type MetricFamily, metrics } from '../service/metrics/catalogue.ts';
import { nodeKey, podKey, workloadKey } from './promql.ts';

interface RecordingRule {
  /** `level:metric:operations` (Prometheus documentation, "Recording rules"). */
  readonly record: string;
  readonly expr: string;
}

// A priority is a label, and PromQL compares labels only by pattern.
const from1000 = '1000|[2-9][0-9]{3}|1[1-9][0-9]{2}|10[1-9][0-9]|100[1-9]|[1-9][0-9]{4,}';
const evictable = 'priority!~"2[0-9]{9}"';

const pods = ({ name }: MetricFamily, ...matchers: string[]): string =>
  maxBy(podKey, select(name, ...matchers));
const nodes = ({ name }: MetricFamily): string => maxBy(nodeKey, name);
const workloads = ({ name }: MetricFamily): string => maxBy(workloadKey, name);
const perNamespace = (expr: string): string => `sum by (cluster, namespace) (${expr})`;
const ofAllocatable = (expr: string): string => `${expr}\n/ ${nodes(metrics.nodeMemoryAllocatable)}`;

/** With --metrics.compact, only the pods at risk have amounts, so their sum would be too low. */
function amountPerNamespace(metric: MetricFamily): string {
  return `${perNamespace(pods(metric))}\nunless on (cluster) ${metrics.compact.name}`;
}

function podsWithPriority(...matchers: string[]): string {
  const series = select(metrics.priorityPods.name, ...matchers);
  return `sum by (cluster) (${maxBy('cluster, priority, priority_class', series)})`;
}

/**
 * Series for panels, reports and long-term storage: few, merged over replicas and scrape jobs, without the labels
 * of the scrape. No alert needs them, so the alert file works alone.
 */
export const recordingRules: readonly RecordingRule[] = [
  {
    record: 'namespace:evictrank_pod_memory_request_bytes:sum',
    expr: amountPerNamespace(metrics.podMemoryRequest),
  },
  {
    record: 'namespace:evictrank_pod_memory_usage_bytes:sum',
    expr: amountPerNamespace(metrics.podMemoryUsage),
  },
  {
    record: 'namespace:evictrank_pod_memory_peak_bytes:sum',
    expr: amountPerNamespace(metrics.podMemoryPeak),
  },
  {
    record: 'namespace:evictrank_pod_exceeds_request:sum',
    expr: perNamespace(pods(metrics.podComparatorGroup, 'basis="now"', 'group="exceeds_request"')),
  },
  {
    record: 'node:evictrank_node_eviction_headroom:ratio',
    expr: ofAllocatable(minBy(nodeKey, metrics.nodeEvictionHeadroom.name)),
  },
  {
    record: 'node:evictrank_node_memory_requests:ratio',
    expr: ofAllocatable(nodes(metrics.nodeMemoryRequests)),
  },
  {
    record: 'node:evictrank_node_memory_peak:ratio',
    expr: ofAllocatable(nodes(metrics.nodeMemoryPeak)),
  },
  {
    record: 'cluster:evictrank_node_qos_order_inversions:sum',
    expr: `sum by (cluster) (${nodes(metrics.nodeQosOrderInversions)})`,
  },
  {
    record: 'namespace_workload:evictrank_workload_memory_waste_bytes:max',
    expr: `(
  ${workloads(metrics.workloadMemoryRequest)}
  - ${workloads(metrics.workloadMemoryRecommendedRequest)}
)
* ${workloads(metrics.workloadReplicas)}`,
  },
  {
    record: 'cluster:evictrank_priority_pods_high:ratio',
    expr: `${podsWithPriority(`priority=~"${from1000}"`, evictable)}\n/ ${podsWithPriority(evictable)}`,
  },
];
