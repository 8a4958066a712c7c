import { everyPod, nodeKey, podKey } from '../../../src/alerts/promql.ts';
import { maxBy, select, sumBy } from '../../../src/prometheus/promql.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { nodeDangerStats, podsOfNodeByDanger } from '../danger-panels.ts';
import { diskByPod, diskHeadroomOfNode, nodeDiskTables } from '../disk-panels.ts';
import { nodeEndings } from '../ending-panels.ts';
import { evictionMarks, layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors, groups, yesIsBad } from '../look.ts';
import { nodeOutlookPanels } from '../outlook-panels.ts';
import { stat, timeSeries } from '../panels.ts';
import { groupOf, headroomOf, labeled, nodeValue, onNode, podValue, withLabels } from '../queries.ts';
import { table } from '../table.ts';

const rank = podValue(metrics.podEvictionRiskRank, 'basis="now"', onNode);
const usage = podValue(metrics.podMemoryUsage, onNode);
const outsidePods = nodeValue(metrics.nodeMemoryOutsidePods, onNode);
const request = podValue(metrics.podMemoryRequest, onNode);
/** Of the pods that can be evicted. */
const ranked = (vector: string): string => `${vector} and on (${podKey}) ${rank}`;
const bytes = { unit: 'bytes' } as const;

const amounts = [
  stat({
    title: 'Memory headroom',
    description:
      'How much more memory the pods can use before the kubelet evicts the first one. Negative while it evicts.',
    width: 5,
    expr: headroomOf(onNode),
    ...bytes,
    level: 'headroom',
  }),
  stat({
    title: 'Memory available',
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
    expr: outsidePods,
    ...bytes,
  }),
  stat({
    title: 'Memory requested',
    description: 'Memory requests of all pods, as a share of allocatable memory.',
    width: 5,
    expr: `${nodeValue(metrics.nodeMemoryRequests, onNode)} / ${nodeValue(metrics.nodeMemoryAllocatable, onNode)}`,
    unit: 'percentunit',
    level: 'fullness',
  }),
  stat({
    title: 'Order uncertain',
    description:
      'Whether the kubelet may rank the pods differently, because series are missing or contradict each other. `evictrank check` says why.',
    noValue: 'The pods are not ranked',
    width: 4,
    expr: nodeValue(metrics.nodeOrderUncertain, onNode),
    shown: yesIsBad,
  }),
];

const order = table({
  title: 'Eviction order',
  description:
    'The kubelet compares the group (no stats, over request, within request), then the priority (lower first), then usage minus request (more first). Distance is how much more memory the pods of the node can use before this one is evicted. Tied pods share a rank. On a node without a memory threshold, the kernel kills in the order of Kernel rank instead. With --metrics.compact, only pods at risk have amounts.',
  noValue: 'No pod is ranked: the memory usage of this node is missing, or all its pods are protected',
  width: 24,
  height: 11,
  sortBy: 'Rank',
  columns: {
    Rank: {
      expr: withLabels(withLabels(rank, 'group', groupOf(onNode)), 'qos_class', everyPod(onNode)),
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
    'Kernel rank': { expr: ranked(podValue(metrics.podKernelRank, onNode)) },
  },
});

const memoryHeadroom = timeSeries({
  title: 'Memory headroom over time',
  isHeadroom: true,
  description:
    'Memory left until the nearer of the two memory signals meets its threshold. Marks show evictions.',
  noValue: 'Unknown without the memory usage of this node. Run evictrank check',
  width: 6,
  height: 8,
  ...bytes,
  lines: { '{{cluster}} Memory': headroomOf(onNode) },
});

const outside = { '{{cluster}} Outside pods': outsidePods };
const outsideColor = { 'Outside pods': colors.neutral };

const memoryByPod = timeSeries({
  title: 'Memory by pod',
  description:
    'Working sets of the five largest pods of the time range, and the memory of system services. With --metrics.compact, a pod has a line while it is one of the three largest or at risk.',
  noValue: 'Unknown without the memory usage of the pods. Run evictrank check',
  width: 12,
  height: 8,
  ...bytes,
  leading: { legend: '{{cluster}} {{namespace}}/{{pod}}', expr: usage },
  lines: outside,
  colorsByEnding: outsideColor,
});

const usageSeries = select(metrics.podMemoryUsage.name, onNode);
const atStart = ' offset $__range';
/** What a pod needs to start is no growth, so a new pod counts from its lowest usage. */
const podGrowth = `${usage} - (${maxBy(podKey, `${usageSeries}${atStart}`)} or min by (${podKey}) (min_over_time(${usageSeries}[$__range])))`;
const outsideGrowth = labeled(
  `${outsidePods} - ${maxBy(nodeKey, `${select(metrics.nodeMemoryOutsidePods.name, onNode)}${atStart}`)}`,
  'pod',
  'Outside pods',
);

const growth = [
  timeSeries({
    title: 'Memory of the node',
    description: 'What uses the memory of the machine. Marks show evictions.',
    width: 12,
    height: 8,
    ...bytes,
    style: 'area',
    lines: {
      ...outside,
      '{{cluster}} Pods': `${nodeValue(metrics.nodeTotalUsage, onNode)} or ${sumBy(nodeKey, usage)}`,
    },
    colorsByEnding: { ...outsideColor, Pods: colors.within },
  }),
  table({
    title: 'What grew',
    description:
      'How much more memory is used at the end of the time range than at its start. A pod that started since counts from its lowest usage. With --metrics.compact, this covers the largest pods and those at risk, each since it became one.',
    noValue: 'Nothing is known to have grown',
    width: 12,
    height: 8,
    sortBy: 'Growth',
    descending: true,
    columns: {
      Growth: { expr: `topk(20, (${podGrowth} or ${outsideGrowth}) > 0)`, ...bytes },
      Namespace: { label: 'namespace' },
      Pod: { label: 'pod' },
    },
  }),
];

export const node = layOut({
  board: 'node',
  description: 'What is this node short of, what uses it, and which pods does the kubelet evict first?',
  from: 'now-6h',
  variables: [variables.cluster, variables.node],
  annotations: [evictionMarks],
  answer: [
    ...nodeDangerStats,
    dataAge(3),
    podsOfNodeByDanger,
    memoryHeadroom,
    diskHeadroomOfNode,
    memoryByPod,
    diskByPod,
  ],
  rows: {
    'What was evicted or killed?': nodeEndings,
    Memory: [...amounts, ...growth, order, ...nodeOutlookPanels],
    Disk: nodeDiskTables,
  },
});
