import { BarGaugeNamePlacement } from '@grafana/grafana-foundation-sdk/common';
import { maxBy, minBy, select } from '../../../src/base/prometheus/promql.ts';
import { everyPod, nodeKey, podKey } from '../../../src/show/alerts/promql.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { column, inMebibytes } from '../columns.ts';
import { endTables } from '../ending-panels.ts';
import { countedEvictions } from '../ending-queries.ts';
import { hiddenList } from '../hidden-lists.ts';
import { layOut, marks, variables } from '../layout.ts';
import { colors, states } from '../look.ts';
import { barGauge, hoursOfWeek, minStep, timeSeries } from '../panels.ts';
import {
  afterCluster,
  evictableOf,
  headroomOf,
  highestBy,
  labeled,
  lowestOfNode,
  nextPodOf,
  nodeValue,
  onNode,
  otherVictimOf,
  podValue,
  stateOf,
} from '../queries.ts';
import { knownPodRanks, podRanks, rankMeaning, rankNames } from '../ranks.ts';
import { nameStat, rangeTotal, stat, textSizes, tile } from '../stats.ts';
import { table } from '../table.ts';

const usage = podValue(metrics.podMemoryUsage, onNode);
const outsidePods = nodeValue(metrics.nodeMemoryOutsidePods, onNode);
const request = podValue(metrics.podMemoryRequest, onNode);
const evictable = maxBy(`${podKey}, group`, evictableOf(onNode));
/** Keeps the pods that can be evicted. */
const ranked = (vector: string): string => `${vector} and on (${podKey}) ${evictable}`;
const bytes = { unit: 'bytes' } as const;

const diskHeadroom = minBy(nodeKey, select(metrics.nodeDiskHeadroom.name, onNode));
const diskUsage = podValue(metrics.nodeDiskPodUsage, onNode);

/** The vector of the resource that the node has least of. */
function ofWorstSignal(byKind: Readonly<Partial<Record<'memory' | 'disk', string>>>): string {
  return Object.entries(byKind)
    .map(
      ([kind, vector]) =>
        `${vector} and on (${nodeKey}) ${select(metrics.nodeState.name, onNode, `kind="${kind}"`)}`,
    )
    .join(' or ');
}

const firstDanger = `bottomk by (${nodeKey}) (1, ${select(metrics.dangerPosition.name, onNode, 'kind!="evicted"')})`;
const causeRank = `count_values by (${nodeKey}, kind) ("rank", ${maxBy(`${nodeKey}, kind`, select(metrics.dangerCauseRank.name, onNode))})`;
const rankedCause = `label_replace(label_join(${firstDanger} * on (${nodeKey}, kind) group_left (rank) ${causeRank}, "cause", ", #", "cause", "rank"), "cause", "$1\u00a0in\u00a0line", "cause", "(.*)")`;

const withName = (label: string, pods: string): string =>
  `label_join(${pods}, "${label}", "/", "namespace", "pod")`;
const nextPod = withName('name', nextPodOf(onNode));
const otherPod = withName('other', `topk by (${nodeKey}) (1, ${otherVictimOf(onNode)})`);

const verdict = [
  tile({
    title: 'State',
    description:
      'The state of the worst signal of this node, at the end of the time range. The panels next to it and the two below are about that signal.',
    width: 4,
    expr: stateOf(onNode),
    legend: '{{cluster}} {{node}}',
    shown: states,
  }),
  stat({
    title: 'Left until evictions',
    description: 'Negative while the kubelet evicts. For inodes, see "Headroom over time".',
    noValue: 'Not known in bytes',
    width: 6,
    expr: ofWorstSignal({
      memory: labeled(headroomOf(onNode), 'of', 'Memory'),
      disk: labeled(diskHeadroom, 'of', 'Disk'),
    }),
    legend: '{{cluster}} {{of}}',
    ...bytes,
    level: 'headroom',
  }).text(textSizes(22, 36)),
  nameStat({
    title: 'Cause',
    description: `Of the first danger of this node. A pod is named with its rank, because others may be evicted before it. If some priorities are unknown, that rank is the earliest possible.`,
    noValue: 'None known',
    width: 5,
    expr: `${rankedCause} or on (${nodeKey}) ${firstDanger}`,
    label: 'cause',
  }).text(textSizes(15, 15)),
  nameStat({
    title: 'Next pod',
    description:
      'The first in line, or one of them if several are tied. Without a memory threshold, it names two pods if shared memory decides between them. For disk, it needs ephemeral_storage_pod_usage.',
    noValue: 'None known',
    width: 5,
    expr: `label_join(${nextPod} * on (${nodeKey}) group_left (other) ${otherPod}, "name", " or ", "name", "other") or on (${nodeKey}) ${nextPod}`,
    label: 'name',
  }).text(textSizes(15, 15)),
  dataAge(4),
];

const step = nameStat({
  title: 'Step to take',
  description:
    'The safest command that helps against the first danger of this node. `kubectl evictrank NODE` has the further steps.',
  noValue: 'None known',
  width: 18,
  height: 3,
  expr: afterCluster(
    ':',
    `bottomk by (${nodeKey}) (1, ${select(metrics.dangerPosition.name, onNode, 'step!=""')})`,
  ),
  label: 'step',
}).text(textSizes(15, 15));

/** A kubelet's series may name its node only in `instance`. */
const evictions = `${countedEvictions('node=~"$node|"')} and on (node) ${labeled('vector(1)', 'node', '$node')}`;

const evicted = rangeTotal({
  title: 'Evictions in time range',
  description: 'As its kubelet counted them. The row "Details" names the pods.',
  noValue: 'None recorded',
  width: 6,
  height: 3,
  expr: `sum(${evictions}) > 0`,
  level: 'anyIsBad',
})
  .maxDataPoints(hoursOfWeek)
  .interval(minStep)
  .text(textSizes(14, 26));

const forDisk = 'cause=~".*fs.available"';
const needsExporter =
  'For disk, this needs ephemeral_storage_pod_usage from k8s-ephemeral-storage-metrics, and a node with one filesystem.';
const height = 7;
/** With its namespace, a long name would push the amount out of sight. */
const podName = '{{cluster}} {{pod}}';

const diskRank = `(${select(metrics.nodeDiskEvictionRank.name, onNode)} or ${select(metrics.podDangerRank.name, forDisk, onNode)})`;

const memoryRank = `(${select(metrics.podKernelRank.name, onNode)} or on (${nodeKey}) ${knownPodRanks(onNode)})`;

const queue = table({
  width: 14,
  height,
  title: 'Next in line',
  description: `How much more can be used on the node, at least, before each pod is evicted. ${rankMeaning} With --metrics.compact, only the first pods have an amount. ${needsExporter}`,
  noValue: 'The order is unknown (kubectl evictrank NODE says why)',
  sortBy: '#',
  columns: {
    '#': {
      expr: minBy(podKey, ofWorstSignal({ memory: memoryRank, disk: diskRank })),
      shown: rankNames,
      pixels: 55,
    },
    ...column.pod,
    ...column.evictedAfter(
      ofWorstSignal({
        memory: podValue(metrics.podEvictionDistance, onNode),
        disk: podValue(metrics.podDangerDistance, forDisk, onNode),
      }),
    ),
  },
});

const largest = barGauge({
  width: 10,
  height,
  title: 'Largest users',
  description: `The largest pod is often not evicted first. ${needsExporter}`,
  noValue: 'Usage by pod is unknown',
  ...bytes,
  bars: {
    '{{cluster}} System services': { expr: ofWorstSignal({ memory: outsidePods }), color: colors.neutral },
    [podName]: {
      expr: `sort_desc(topk(3, ${ofWorstSignal({ memory: usage, disk: diskUsage })}))`,
      color: colors.within,
    },
  },
}).namePlacement(BarGaugeNamePlacement.Top);

const trendHeight = 9;

const trends = [
  timeSeries({
    width: 12,
    height: trendHeight,
    title: 'Headroom over time',
    isHeadroom: true,
    description:
      "The least that was left until the nearest threshold in each step, as a share of the capacity. Marks show evictions. Disk space and inodes need node-exporter; unless thresholds and paths are set, the kubelet's defaults are assumed.",
    noValue: 'Unknown. Run evictrank check',
    unit: 'percentunit',
    lines: {
      '{{cluster}} Memory': `${lowestOfNode(metrics.nodeEvictionHeadroom, onNode)} / (${highestBy(nodeKey, metrics.nodeMemoryCapacity, onNode)} or ${highestBy(nodeKey, metrics.nodeMemoryAllocatable, onNode)})`,
      '{{cluster}} Disk': lowestOfNode(metrics.nodeDiskHeadroomRatio, onNode),
    },
    colorsByEnding: { Memory: colors.within, Disk: colors.other },
  }),
  timeSeries({
    width: 12,
    height: trendHeight,
    title: 'Memory by pod',
    description:
      'The highest working set in each step, for the five largest pods of the time range and for system services. With --metrics.compact, a pod has a line while it is one of the three largest or at risk.',
    noValue: 'Unknown. Run evictrank check',
    ...bytes,
    leading: { legend: podName, expr: highestBy(podKey, metrics.podMemoryUsage, onNode) },
    lines: { '{{cluster}} System services': highestBy(nodeKey, metrics.nodeMemoryOutsidePods, onNode) },
    colorsByEnding: { 'System services': colors.neutral },
  }),
].map((panel) => panel.interval(minStep));

const diskTrend = timeSeries({
  width: 24,
  height: trendHeight,
  title: 'Disk by pod',
  description: `The most ephemeral storage that the largest pods used in each step. ${needsExporter}`,
  noValue: 'Needs ephemeral_storage_pod_usage',
  ...bytes,
  leading: { legend: podName, expr: highestBy(podKey, metrics.nodeDiskPodUsage, onNode) },
}).interval(minStep);

const order = table({
  title: 'Order for memory',
  description:
    'The kubelet compares the group (no stats, over request, within request), then the priority (lower first), then usage minus request (more first). Evicted after is how much more memory the pods of the node can use before this one is evicted. Tied pods share a rank. A pod has ? if its priority is unknown, and the others then have their earliest rank, with ≥: set --priority-classes. On a node without a memory threshold, the kernel kills in the order of Kernel rank instead. With --metrics.compact, only pods at risk have amounts.',
  noValue: 'The memory usage of this node is missing, it has only pods that are never evicted',
  width: 24,
  height: 11,
  sortBy: '#',
  columns: {
    '#': { expr: podRanks(onNode, evictable), shown: rankNames, pixels: 50 },
    ...column.pod,
    ...column.evictedAfter(ranked(podValue(metrics.podEvictionDistance, onNode))),
    ...column.qosClass(ranked(maxBy(`${podKey}, qos_class`, everyPod(onNode)))),
    ...column.group(evictable),
    Priority: { expr: ranked(podValue(metrics.podPriority, onNode)), pixels: 86 },
    'Over request': { ...inMebibytes(ranked(`${usage} - ${request}`)), pixels: 80 },
    'Kernel rank': { expr: ranked(podValue(metrics.podKernelRank, onNode)), pixels: 62 },
  },
});

export const node = layOut({
  board: 'node',
  description: 'What is this node short of, what uses it, and which pods does the kubelet evict first?',
  from: 'now-6h',
  pagePath: `nodes/$node?at=\${${'__to:date:iso'}}&cluster=\${${'its_cluster:pipe'}}`,
  variables: [
    variables.cluster,
    variables.node,
    // The link to the web UI can't use the picker, whose "All" is a regular expression.
    hiddenList('its_cluster', `topk(1, ${select(metrics.nodeComplete.name, onNode)})`, 'cluster'),
  ],
  annotations: [
    marks({
      name: 'Evictions',
      expr: evictions,
      text: '{{eviction_signal}}',
    }),
  ],
  answer: [...verdict, evicted, step, largest, queue, ...trends],
  details: { Details: [order, diskTrend, ...endTables(onNode)] },
});
