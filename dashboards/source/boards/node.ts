import { admittedMetric, evictedPods } from '../../../src/alerts/evicted-pods.ts';
import { evictionsIn, nodeKey, podKey, podNameKey } from '../../../src/alerts/promql.ts';
import { maxBy, select, sumBy } from '../../../src/prometheus/promql.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { nodeDiskPanels } from '../disk-panels.ts';
import { evictionMarks, layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors, groups, yesIsBad } from '../look.ts';
import { nodeOutlookPanels } from '../outlook-panels.ts';
import { stat, timeSeries } from '../panels.ts';
import {
  growth,
  headroomOf,
  inClusters,
  nodeValue,
  onNode,
  outsidePods,
  podValue,
  withLabels,
} from '../queries.ts';
import { table } from '../table.ts';

const rank = podValue(metrics.podEvictionRiskRank, 'basis="now"', onNode);
const usage = podValue(metrics.podMemoryUsage, onNode);
const request = podValue(metrics.podMemoryRequest, onNode);
/** Of the pods that can be evicted. */
const ranked = (vector: string): string => `${vector} and on (${podKey}) ${rank}`;
const bytes = { unit: 'bytes' } as const;
const here = `and on (${nodeKey}) ${nodeValue(metrics.nodeComplete, onNode)}`;

/** The last values that evictrank exported for pods that were evicted and are still listed. */
const evicted = maxBy(
  podNameKey,
  evictedPods(
    (reason) => select('kube_pod_status_reason', inClusters, reason),
    `${evictionsIn('$__range')} > 0 ${here}`,
  ),
);
const before = (metric: { readonly name: string }, ...matchers: readonly string[]): string =>
  `${maxBy(podNameKey, `last_over_time(${select(metric.name, ...matchers, onNode)}[$__range])`)} and on (${podNameKey}) ${evicted}`;

const state = [
  stat({
    title: 'Headroom',
    description:
      'How much more memory the pods can use before the kubelet evicts the first one. Negative while it evicts.',
    width: 5,
    expr: headroomOf(onNode),
    ...bytes,
    level: 'headroom',
  }),
  stat({
    title: 'Available',
    description:
      'The eviction signal memory.available: memory of the machine minus the working set of the node. It differs from what `free` shows.',
    width: 5,
    expr: nodeValue(metrics.nodeMemoryAvailable, onNode),
    ...bytes,
  }),
  stat({
    title: 'Used outside pods',
    description: 'Memory of system services and their page cache.',
    width: 5,
    expr: nodeValue(metrics.nodeMemoryOutsidePods, onNode),
    ...bytes,
  }),
  stat({
    title: 'Requested',
    description: 'Memory requests of all pods, as a share of allocatable memory.',
    width: 5,
    expr: `${nodeValue(metrics.nodeMemoryRequests, onNode)} / ${nodeValue(metrics.nodeMemoryAllocatable, onNode)}`,
    unit: 'percentunit',
    level: 'fullness',
  }),
  stat({
    title: 'Disk or PID pressure',
    description:
      'Whether the node reports DiskPressure or PIDPressure. The kubelet then evicts in a different order than for memory.',
    noValue: 'Unknown without kube_node_status_condition',
    width: 4,
    expr: nodeValue(metrics.nodePressure, 'condition!="MemoryPressure"', onNode),
    shown: yesIsBad,
  }),
];

const order = table({
  title: 'Eviction order',
  description:
    'The kubelet compares the group (no stats, over request, within request), then the priority (lower first), then usage minus request (more first). Distance is how much more memory the pods of the node can use before this one is evicted. Tied pods share a rank.',
  noValue: 'No pod is ranked: the memory usage of this node is missing, or all its pods are protected',
  width: 24,
  height: 13,
  sortBy: 'Rank',
  columns: {
    Rank: {
      expr: withLabels(
        withLabels(rank, 'group', metrics.podComparatorGroup, `basis="now",${onNode}`),
        'qos_class',
        metrics.podInfo,
        onNode,
      ),
    },
    Namespace: { label: 'namespace' },
    Pod: { label: 'pod', links: links.pod },
    Group: { label: 'group', shown: groups },
    Priority: { expr: ranked(podValue(metrics.podPriority, onNode)) },
    'Over request': { expr: ranked(`${usage} - ${request}`), ...bytes },
    Usage: { expr: ranked(usage), ...bytes },
    Request: { expr: ranked(request), ...bytes },
    Distance: { expr: ranked(podValue(metrics.podEvictionDistance, onNode)), ...bytes, level: 'headroom' },
    'QoS class': { label: 'qos_class' },
  },
});

const memory = [
  timeSeries({
    title: 'Memory of the node',
    description: 'What uses the memory of the machine. Marks show evictions.',
    width: 12,
    height: 9,
    ...bytes,
    style: 'area',
    lines: {
      '{{cluster}} Outside pods': outsidePods,
      '{{cluster}} Pods': sumBy(nodeKey, usage),
      '{{cluster}} Available': nodeValue(metrics.nodeMemoryAvailable, onNode),
    },
    colorsByEnding: { 'Outside pods': colors.warning, Pods: colors.within, Available: colors.neutral },
  }),
  timeSeries({
    title: 'Headroom by signal',
    isHeadroom: true,
    description:
      'Memory left until each signal meets its threshold; the kubelet evicts as soon as one is below 0. memory.available is the memory of the node, allocatableMemory.available the limit on all its pods.',
    width: 12,
    height: 9,
    ...bytes,
    lines: {
      '{{cluster}} {{signal}}': maxBy(
        `${nodeKey}, signal`,
        select(metrics.nodeEvictionHeadroom.name, onNode),
      ),
    },
  }),
  table({
    title: 'What grew',
    description: 'Pods by how much more memory they use at the end of the time range than at its start.',
    width: 12,
    height: 9,
    sortBy: 'Growth',
    descending: true,
    columns: {
      Growth: {
        expr: `topk(20, ${growth((offset) => maxBy(podKey, `${select(metrics.podMemoryUsage.name, onNode)}${offset}`))})`,
        ...bytes,
      },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod', links: links.pod },
    },
  }),
  timeSeries({
    title: 'Memory by pod',
    description: 'Working sets of the ten largest pods at each moment.',
    width: 12,
    height: 9,
    ...bytes,
    lines: { '{{cluster}} {{namespace}}/{{pod}}': `topk(10, ${usage})` },
  }),
];

const evictions = [
  timeSeries({
    title: 'Evictions',
    description: 'Evictions that the kubelet counted, by signal.',
    noValue: 'The kubelet has evicted no pod since it started, or it is not scraped',
    width: 12,
    height: 8,
    style: 'bars',
    lines: { '{{cluster}} {{eviction_signal}}': `${evictionsIn('$__interval')} ${here}` },
  }),
  table({
    title: 'Evicted pods',
    description:
      'Evicted pods that are still listed, with their last memory values from evictrank within the time range. A pod that ended between two refreshes has none. Evicted pods of a DaemonSet are deleted at once and are missing here.',
    noValue: 'No pod that was evicted within the time range is still listed',
    width: 12,
    height: 8,
    sortBy: 'Pod',
    labels: `${maxBy(podNameKey, select('kube_pod_info', onNode))} and on (${podNameKey}) ${select(admittedMetric, inClusters)} and on (${podNameKey}) ${evicted}`,
    columns: {
      'Memory rank': { expr: before(metrics.podEvictionRiskRank, 'basis="now"') },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod' },
      'Memory usage': { expr: before(metrics.podMemoryUsage), ...bytes },
      Request: { expr: before(metrics.podMemoryRequest), ...bytes },
    },
  }),
];

export const node = layOut({
  board: 'node',
  description: 'What uses the memory of this node, what grew, and which pods does the kubelet evict first?',
  from: 'now-6h',
  variables: [variables.cluster, variables.node],
  annotations: [evictionMarks],
  rows: {
    'Which pods are evicted first for memory?': [...state, order],
    'How close does it get?': nodeOutlookPanels,
    'What uses the memory?': memory,
    'What fills the disk?': nodeDiskPanels,
    Evictions: evictions,
  },
});
