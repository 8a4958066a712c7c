import { maxBy } from '../../../base/prometheus/promql.ts';
import { type MetricFamily, metrics } from '../../service/metrics/catalogue.ts';
import { nodeKey, podKey } from '../promql.ts';
import { highPriorityShare, workloadWaste } from './capacity.ts';
import type { Parameters } from './parameters.ts';
import { nodeHeadroom, ours } from './promql.ts';
import type { RecordingDefinition, RuleGroup } from './rule.ts';

/**
 * Series for panels, reports and long-term storage: few, merged over replicas and scrape jobs, without the labels
 * of the scrape. No alert needs them, so the alert file works alone.
 */
export function recordingGroup(parameters: Parameters): RuleGroup {
  return { name: 'evictrank-recording', rules: recordingRules(parameters) };
}

function recordingRules(parameters: Parameters): readonly RecordingDefinition[] {
  const pods = (metric: MetricFamily, ...matchers: string[]) =>
    maxBy(podKey, ours(parameters, metric, ...matchers));
  const nodes = (metric: MetricFamily) => maxBy(nodeKey, ours(parameters, metric));
  const perNamespace = (pod: string) => `sum by (cluster, namespace) (${pod})`;
  // With --metrics.compact, only the pods at risk have amounts.
  const amountPerNamespace = (metric: MetricFamily) =>
    `${perNamespace(pods(metric))}\nunless on (cluster) ${metrics.compact.name}`;
  return [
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
      expr: `${nodeHeadroom(parameters)}
/ ${nodes(metrics.nodeMemoryAllocatable)}`,
    },
    {
      record: 'node:evictrank_node_memory_requests:ratio',
      expr: `${nodes(metrics.nodeMemoryRequests)}
/ ${nodes(metrics.nodeMemoryAllocatable)}`,
    },
    {
      record: 'node:evictrank_node_memory_peak:ratio',
      expr: `${nodes(metrics.nodeMemoryPeak)}
/ ${nodes(metrics.nodeMemoryAllocatable)}`,
    },
    {
      record: 'cluster:evictrank_node_qos_order_inversions:sum',
      expr: `sum by (cluster) (${nodes(metrics.nodeQosOrderInversions)})`,
    },
    {
      record: 'namespace_workload:evictrank_workload_memory_waste_bytes:max',
      expr: workloadWaste(parameters),
    },
    { record: 'cluster:evictrank_priority_pods_high:ratio', expr: highPriorityShare(parameters) },
  ];
}
