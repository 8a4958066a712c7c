import { nodeKey, podKey } from '../../../src/alerts/promql.ts';
import { maxBy, select, sumBy } from '../../../src/prometheus/promql.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { clusterDiskPanels } from '../disk-panels.ts';
import { layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { dataStates, groups, yesIsBad } from '../look.ts';
import { kernelPanel, limitPanel } from '../oom-panels.ts';
import { stat, timeSeries } from '../panels.ts';
import { qosTable } from '../qos-panel.ts';
import { headroomOf, inClusters, inNamespaces, nodeValue, podValue, withLabels } from '../queries.ts';
import { table } from '../table.ts';

const headroom = headroomOf(inClusters);
const allocatable = nodeValue(metrics.nodeMemoryAllocatable, inClusters);
const pods = (...matchers: readonly string[]): string =>
  maxBy(`${nodeKey}, group, qos_class`, select(metrics.nodePods.name, inClusters, ...matchers));
const overRequest = pods('group="exceeds_request"');
const noHeadroom =
  'Headroom is unknown: neither the memory of nodes nor that of pods is available. Run evictrank check';

/** The hundred important pods that are closest to eviction. */
const closest = `bottomk(100, ${podValue(metrics.podEvictionDistance, inNamespaces)} and ${podValue(metrics.podPriority, inNamespaces)} >= $priority)`;
const ofClosest = (vector: string): string => `${vector} and on (${podKey}) ${closest}`;

const nodePanels = [
  stat({
    title: 'Nodes evicting pods',
    description:
      'Nodes with a memory signal below its threshold, and nodes that report DiskPressure or PIDPressure.',
    noValue: noHeadroom,
    width: 4,
    expr: `sum(${nodeValue(metrics.nodePressure, 'condition!="MemoryPressure"', inClusters)} == 1 or ${headroom} < bool 0)`,
    level: 'noneIsGoodElseBad',
  }),
  stat({
    title: 'Lowest headroom',
    description: 'How much more memory the pods of the fullest node can use before the first eviction.',
    noValue: noHeadroom,
    width: 4,
    expr: `min(${headroom})`,
    unit: 'bytes',
    level: 'headroom',
  }),
  stat({
    title: 'Pods over request',
    description:
      'The kubelet evicts pods that use more than they request before all others, whatever their priority.',
    width: 4,
    expr: `sum(${overRequest}) or 0 * sum(${pods()})`,
    level: 'noneIsGood',
  }),
  stat({
    title: 'Nodes without data',
    description:
      'Nodes that are not ranked, because the memory usage of their pods is unknown. Alerts about their headroom need the usage of the whole node, as from node-exporter.',
    width: 4,
    expr: `sum(1 - ${nodeValue(metrics.nodeComplete, inClusters)})`,
    level: 'noneIsGoodElseBad',
  }),
  stat({
    title: 'Nodes not predicted',
    description:
      'Windows nodes, virtual nodes, and nodes without a memory threshold. Without a threshold, the kubelet evicts nothing for memory: the OOM killer acts when the headroom is used up.',
    width: 4,
    expr: `sum(${nodeValue(metrics.nodeMemoryException, inClusters)}) or 0 * sum(${nodeValue(metrics.nodeComplete, inClusters)})`,
  }),
  stat({
    title: 'Spare nodes',
    description:
      'Nodes that the cluster can lose at once before a pod with a priority above 0 is evicted or fits on no node. At most 10; empty if there are no such pods.',
    width: 4,
    expr: `min(${select(metrics.spareNodes.name, inClusters)})`,
  }),
  table({
    title: 'Nodes by headroom',
    description:
      'Headroom is how much more memory the pods of the node can use before the first eviction. Percentages are of allocatable memory. Next pod is the first to be evicted for memory, or one of them if several are tied.',
    width: 24,
    height: 10,
    sortBy: 'Headroom',
    labels: `topk by (${nodeKey}) (1, ${podValue(metrics.podEvictionRiskRank, 'basis="now"', inClusters)} == 1)`,
    columns: {
      Node: { label: 'node', links: links.node },
      Headroom: { expr: headroom, unit: 'bytes', level: 'headroom' },
      'Headroom %': { expr: `${headroom} / ${allocatable}`, unit: 'percentunit' },
      'Near eviction': { expr: nodeValue(metrics.nodeNearEviction, inClusters), shown: yesIsBad },
      Namespace: { label: 'namespace' },
      'Next pod': { label: 'pod', links: links.nextPod },
      'Requests %': {
        expr: `${nodeValue(metrics.nodeMemoryRequests, inClusters)} / ${allocatable}`,
        unit: 'percentunit',
        level: 'fullness',
      },
      'Pods over request': {
        expr: `${sumBy(nodeKey, overRequest)} or 0 * (${nodeValue(metrics.nodeComplete, inClusters)} == 1)`,
        level: 'noneIsGood',
      },
      'Order uncertain': { expr: nodeValue(metrics.nodeOrderUncertain, inClusters), shown: yesIsBad },
      Data: { expr: nodeValue(metrics.nodeComplete, inClusters), shown: dataStates },
    },
  }),
  timeSeries({
    title: 'Headroom over time',
    isHeadroom: true,
    description: 'The five nodes with the least headroom at each moment. Below 0 the kubelet evicts pods.',
    noValue: noHeadroom,
    width: 13,
    height: 7,
    unit: 'bytes',
    lines: { '{{cluster}} {{node}}': `bottomk(5, ${headroom})` },
  }),
  qosTable({
    title: 'Groups by QoS class',
    description:
      'Pods by their group in the eviction order, from the first to the last. The QoS class decides nothing: a Burstable pod within its request is in the same group as a Guaranteed one.',
    width: 11,
    height: 7,
    pods,
  }),
];

const podPanels = [
  table({
    title: 'Important pods closest to eviction',
    description:
      "Distance is how much more memory the node's pods can use before the kubelet evicts this one. Rank at peak is its place if every pod used as much as at its peak of the window.",
    noValue: 'No pod has this priority or a higher one. Lower "Minimum priority" at the top',
    width: 24,
    height: 12,
    sortBy: 'Distance',
    columns: {
      Distance: {
        expr: withLabels(closest, 'group', metrics.podComparatorGroup, `basis="now",${inNamespaces}`),
        unit: 'bytes',
        level: 'headroom',
      },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod', links: links.pod },
      Node: { label: 'node', links: links.node },
      Group: { label: 'group', shown: groups },
      Priority: { expr: ofClosest(podValue(metrics.podPriority, inNamespaces)) },
      Rank: { expr: ofClosest(podValue(metrics.podEvictionRiskRank, 'basis="now"', inNamespaces)) },
      'Rank at peak': {
        expr: ofClosest(podValue(metrics.podEvictionRiskRank, 'basis="peak"', inNamespaces)),
      },
      Usage: { expr: ofClosest(podValue(metrics.podMemoryUsage, inNamespaces)), unit: 'bytes' },
      Request: { expr: ofClosest(podValue(metrics.podMemoryRequest, inNamespaces)), unit: 'bytes' },
      'Time over request': {
        expr: ofClosest(podValue(metrics.podTimeOverRequest, inNamespaces)),
        unit: 'percentunit',
        level: 'timeOverRequest',
      },
    },
  }),
];

export const cluster = layOut({
  board: 'cluster',
  description: 'Which nodes run out of memory or disk, and which important pods are closest to eviction?',
  from: 'now-6h',
  variables: [variables.cluster, variables.namespace, variables.priority],
  rows: {
    'Which nodes?': nodePanels,
    'Which disks?': clusterDiskPanels,
    'Which important pods?': podPanels,
    'Which OOM kills?': [limitPanel, kernelPanel],
  },
});
