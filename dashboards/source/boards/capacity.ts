import { VizOrientation } from '@grafana/grafana-foundation-sdk/common';
import type { PoolVerdict, SpareLimit } from '../../../src/cluster/pool-figures.ts';
import { maxBy, minBy, select, sumBy } from '../../../src/prometheus/promql.ts';
import { type MetricFamily, metrics } from '../../../src/service/metrics/catalogue.ts';
import { choice, layOut } from '../layout.ts';
import { links } from '../links.ts';
import { colors, type Shown } from '../look.ts';
import { hoursOfWeek, legendLine, timeSeries } from '../panels.ts';
import { inClusters } from '../queries.ts';
import { stat, textSizes } from '../stats.ts';
import { table } from '../table.ts';

const poolKey = 'cluster, pool';
const inPools = `${inClusters},pool=~"$pool"`;
const bytes = { unit: 'bytes' } as const;
const share = { unit: 'percentunit', decimals: 0, level: 'fullness' } as const;
const shareBar = { ...share, level: 'ofRequest', fullBar: 1 } as const;
const spare: Shown = { 0: { text: '0', color: colors.warning }, 10: { text: '10+', color: 'text' } };

const ofPool = ({ name }: MetricFamily): string => maxBy(poolKey, select(name, inPools));
const ofNamespace = ({ name }: MetricFamily): string =>
  maxBy('cluster, namespace, team', select(name, inClusters));
const ofNode = ({ name }: MetricFamily): string => maxBy('cluster, node', select(name, inClusters));

const spareMeaning =
  'Spare nodes can be lost or removed at once, even at the busiest time of the window, 7 days by default. Keep one for failures. Pools can share their room, so their counts do not add up.';
const wasteMeaning =
  'Unused is what workloads request above their peak. Can be freed is what the plan of `evictrank review` releases. That is less, because each request keeps a margin, and some cannot be lowered safely.';

/** In place of a count. */
const scales = -1;
const spareNodes = `${minBy(poolKey, select(metrics.poolBusiestSpareNodes.name, inPools))} or ${scales} * ${maxBy(poolKey, select(metrics.poolInfo.name, inPools, 'autoscaled="true"'))}`;
const spareOrScales: Shown = { ...spare, [scales]: { text: 'scales', color: colors.neutral } };

const headline = [
  stat({
    title: 'Spare nodes at the busiest time',
    description: `The four pools with the most spare nodes. ${spareMeaning}`,
    noValue: 'Not counted',
    width: 9,
    expr: `sort_desc(topk(4, ${spareNodes}))`,
    legend: '{{cluster}} {{pool}}',
    shown: spareOrScales,
  }).orientation(VizOrientation.Vertical),
  stat({
    title: 'Tolerated node failures',
    description:
      'How many nodes the cluster can lose at its busiest time. Its tightest pool of a fixed size limits this. Of several clusters, the lowest.',
    noValue: '–',
    width: 4,
    expr: `min(${select(metrics.busiestSpareNodes.name, inClusters)})`,
    shown: spare,
  }),
  stat({
    title: 'Peak requested',
    description:
      "The highest share of the whole cluster's allocatable memory that pods requested in the window. Of several clusters, the highest.",
    noValue: 'Unknown',
    width: 4,
    expr: `max(${select(metrics.clusterPeakRequests.name, inClusters)})`,
    ...share,
  }),
  stat({
    title: 'Peak used',
    description:
      "The highest share of the whole cluster's allocatable memory that pods used in the window. Of several clusters, the highest.",
    noValue: 'Unknown',
    width: 3,
    expr: `max(${select(metrics.clusterPeak.name, inClusters)})`,
    ...share,
  }),
  stat({
    title: 'Can be freed',
    description: `In all pools. ${wasteMeaning}`,
    noValue: 'No plan yet',
    width: 4,
    expr: `sum(${ofNamespace(metrics.namespaceFreed)})`,
    ...bytes,
  }),
].map((panel) => panel.text(textSizes(15, 36)));

/** Each says what it is about, because "full" and "balanced" would be read as statements about usage. */
const verdicts: Readonly<Record<PoolVerdict, Shown[string]>> = {
  under_requested: { text: 'requests too low', color: colors.over },
  full: { text: 'no spare node', color: colors.warning },
  over_requested: { text: 'requests too high', color: colors.within },
  balanced: { text: 'total request fits', color: 'text' },
  reserved: { text: 'reserved', color: colors.neutral },
};

const limits: Readonly<Record<SpareLimit['kind'], string>> = {
  memory: 'memory requests',
  cpu: 'CPU requests',
  pods: 'pods per node',
  device: 'devices',
  usage: 'memory usage',
  overload: 'an overloaded node',
  no_host: 'no other usable node',
  last_node: 'its last node',
  counted_to_10: '–',
  scales: '–',
  dedicated_node: 'one dedicated node',
  nothing_moves: 'no pod can move',
  unknown: 'missing data',
};

const plain = (texts: Readonly<Record<string, string>>): Shown =>
  Object.fromEntries(Object.entries(texts).map(([value, text]) => [value, { text, color: 'text' }]));

const labelsOf = ({ name }: MetricFamily, labels: string): string =>
  `topk by (${poolKey}) (1, ${maxBy(`${poolKey}, ${labels}`, select(name, inPools))})`;

const pools = table({
  title: 'Pools',
  description: `Peaks are shares of the memory that was allocatable at that time. ${spareMeaning} A pool with room has evictions if single nodes fill up. A pool is guessed from node sizes, roles and taints if kube-state-metrics does not export its label: run \`evictrank check\`.`,
  width: 24,
  height: 7,
  sortBy: 'Allocatable',
  descending: true,
  labels: [labelsOf(metrics.poolInfo, 'verdict'), labelsOf(metrics.poolSpareInfo, 'limit, guessed')],
  columns: {
    Pool: { label: 'pool', links: links.pool },
    Nodes: { expr: ofPool(metrics.poolNodes) },
    Allocatable: { expr: ofPool(metrics.poolAllocatable), ...bytes },
    'Peak requested': { expr: ofPool(metrics.poolPeakRequests), ...shareBar },
    'Peak used': { expr: ofPool(metrics.poolPeak), ...shareBar },
    'Spare nodes': { expr: spareNodes, shown: spareOrScales },
    'Limited by': { label: 'limit', shown: plain(limits), pixels: 165 },
    Verdict: { label: 'verdict', shown: verdicts, pixels: 145 },
    Evictions: { expr: ofPool(metrics.poolEvictions), level: 'anyIsWarning' },
    'Pool name': { label: 'guessed', shown: plain({ true: 'guessed', false: 'from a label' }), pixels: 115 },
  },
});

const sinceInstall = 'The graph begins when evictrank was installed.';

const poolWeek = timeSeries({
  title: 'Memory of $pool',
  description: `The sums over the nodes of the pool. ${sinceInstall} The Capacity tab of the web UI has the whole week from the start.`,
  width: 24,
  height: 8,
  ...bytes,
  decimals: 0,
  lines: {
    Allocatable: `sum(${ofPool(metrics.poolAllocatable)})`,
    Requested: `sum(${ofPool(metrics.poolRequests)})`,
    Used: `sum(${ofPool(metrics.poolUsage)})`,
  },
  shown: {
    Allocatable: { text: 'Allocatable', color: colors.neutral },
    Requested: { text: 'Requested', color: colors.other },
    Used: { text: 'Used', color: colors.within },
  },
})
  .legend(legendLine())
  .maxDataPoints(3 * hoursOfWeek)
  .repeat('pool')
  .repeatDirection('h')
  .maxPerRow(4);

const byTeam = (vector: string): string =>
  `label_replace(${sumBy('team', vector)}, "team", "(no team)", "team", "")`;

const teams = timeSeries({
  title: 'Unused memory by team',
  description: `The five teams with the most, in all pools. Teams need --team-label. ${wasteMeaning} ${sinceInstall}`,
  width: 12,
  height: 9,
  ...bytes,
  leading: {
    legend: '{{team}}',
    expr: byTeam(ofNamespace(metrics.namespaceUnused)),
    orderedBy: byTeam(`${select(metrics.namespaceUnused.name, inClusters)} @ end()`),
  },
})
  .legend(legendLine())
  .maxDataPoints(hoursOfWeek);

const byNamespace = (metric: MetricFamily): string => sumBy('cluster, namespace', ofNamespace(metric));

const namespaces = table({
  title: 'Namespaces',
  description: `In all pools. ${wasteMeaning} Missing is what the peaks of workloads exceed their requests by.`,
  width: 12,
  height: 9,
  sortBy: 'Can be freed',
  descending: true,
  columns: {
    Namespace: { label: 'namespace', links: links.namespace, pixels: 300 },
    Unused: { expr: byNamespace(metrics.namespaceUnused), ...bytes },
    'Can be freed': { expr: byNamespace(metrics.namespaceFreed), ...bytes, pixels: 130 },
    Missing: { expr: byNamespace(metrics.namespaceMissing), ...bytes },
  },
});

const poolOfNode = `topk by (cluster, node) (1, ${maxBy(`${poolKey}, node`, select(metrics.nodePool.name, inPools))})`;
const inChosenPools = (vector: string): string =>
  `${poolOfNode} * on (cluster, node) group_left () (${vector})`;

const nodes = table({
  title: 'Nodes of each pool',
  description: 'The nodes of the chosen pools, the emptiest first.',
  width: 12,
  height: 9,
  sortBy: 'Requested now',
  columns: {
    Node: { label: 'node', links: links.node },
    Pool: { label: 'pool', links: links.pool },
    Allocatable: { expr: inChosenPools(ofNode(metrics.nodeMemoryAllocatable)), ...bytes },
    'Requested now': {
      expr: inChosenPools(`${ofNode(metrics.nodeMemoryRequests)} / ${ofNode(metrics.nodeMemoryAllocatable)}`),
      ...shareBar,
    },
  },
});

const requestedShare = (metric: MetricFamily): string =>
  `${ofPool(metric)} / ${ofPool(metrics.poolAllocatable)}`;

const plan = table({
  title: 'Pools now and after the plan',
  description:
    'With the pods that run now, and the requests that `evictrank review` recommends for them. At the busiest time, fewer nodes may be spare.',
  width: 12,
  height: 9,
  sortBy: 'Requested',
  descending: true,
  columns: {
    Pool: { label: 'pool', links: links.pool },
    Requested: { expr: requestedShare(metrics.poolRequests), ...share, pixels: 115 },
    'Requested after': { expr: requestedShare(metrics.poolPlannedRequests), ...share },
    'Spare now': { expr: ofPool(metrics.poolSpareNodes), shown: spare },
    'Spare after': { expr: ofPool(metrics.poolPlannedSpareNodes), shown: spare },
  },
});

export const capacity = layOut({
  board: 'capacity',
  description:
    'Whether each pool of nodes had enough memory at its busiest time, where nodes can be removed, and which teams request memory that they do not use.',
  from: 'now-7d',
  refresh: '15m',
  variables: [
    choice('cluster', 'Cluster', metrics.poolNodes.name, 'all'),
    choice('pool', 'Pool', select(metrics.poolNodes.name, inClusters), 'all'),
  ],
  answer: [...headline, pools, poolWeek, teams, namespaces],
  details: { 'Nodes, and the effect of the plan': [nodes, plan] },
});
