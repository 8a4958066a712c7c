import { type PoolVerdict, poolVerdicts } from '../../../src/cluster/pool-figures.ts';
import { maxBy, minBy, select, sumBy } from '../../../src/prometheus/promql.ts';
import { type MetricFamily, metrics } from '../../../src/service/metrics/catalogue.ts';
import { choice, layOut } from '../layout.ts';
import { links } from '../links.ts';
import { colors, type Shown } from '../look.ts';
import { hoursOfWeek, legendLine, timeSeries } from '../panels.ts';
import { inClusters, labeled } from '../queries.ts';
import { type Columns, table } from '../table.ts';

const poolKey = 'cluster, pool';
const inPools = `${inClusters},pool=~"$pool"`;
const bytes = { unit: 'bytes' } as const;
const share = { unit: 'percentunit', decimals: 0, level: 'fullness' } as const;
const spare: Shown = { 0: { text: '0', color: colors.warning }, 10: { text: '10+', color: 'text' } };

const ofPool = ({ name }: MetricFamily, matchers = inPools): string => maxBy(poolKey, select(name, matchers));
const unreserved = (vector: string): string =>
  `${vector} unless on (${poolKey}) ${select(metrics.poolInfo.name, inClusters, 'verdict="reserved"')}`;
const ofCluster = (metric: MetricFamily): string => sumBy('cluster', unreserved(ofPool(metric, inClusters)));

function figures(of: (metric: MetricFamily) => string, peak: string): Columns {
  return {
    Nodes: { expr: of(metrics.poolNodes), links: links.cluster },
    Allocatable: { expr: of(metrics.poolAllocatable), ...bytes },
    Requested: {
      expr: `${of(metrics.poolRequests)} / ${of(metrics.poolAllocatable)}`,
      ...share,
      links: links.workloads,
    },
    Peak: { expr: peak, ...share, pixels: 70 },
    'After the plan': {
      expr: `${of(metrics.poolPlannedRequests)} / ${of(metrics.poolAllocatable)}`,
      ...share,
    },
  };
}

const verdictColors: Readonly<Record<PoolVerdict, string>> = {
  under_requested: colors.over,
  full: colors.warning,
  over_requested: colors.within,
  balanced: colors.good,
  reserved: colors.neutral,
};
const verdicts: Shown = Object.fromEntries(
  Object.entries(poolVerdicts).map(([id, text]) => [id, { text, color: verdictColors[id as PoolVerdict] }]),
);

const pools = table({
  title: 'Pools',
  description:
    'Shares are of the allocatable memory. Peak is the highest known usage at one time in the window, 7 days by default. The plan is that of `evictrank review`. Spare nodes can be lost at once, and are not counted if nodes are added on demand.',
  width: 24,
  height: 7,
  sortBy: 'Peak',
  descending: true,
  labels: [
    `topk by (${poolKey}) (1, ${maxBy(`${poolKey}, verdict, fills_first, autoscaled`, select(metrics.poolInfo.name, inPools))})`,
  ],
  columns: {
    Pool: { label: 'pool' },
    Verdict: { label: 'verdict', shown: verdicts, pixels: 128 },
    ...figures(ofPool, ofPool(metrics.poolPeak)),
    'Spare nodes': { expr: ofPool(metrics.poolSpareNodes), shown: spare },
    'Spare after': { expr: ofPool(metrics.poolPlannedSpareNodes), shown: spare },
    Evictions: { expr: ofPool(metrics.poolEvictions), level: 'anyIsWarning' },
    'Fills first': { label: 'fills_first', pixels: 100 },
    Scales: {
      label: 'autoscaled',
      shown: { true: { text: 'yes', color: 'text' }, false: { text: '–', color: 'text' } },
      pixels: 85,
    },
  },
});

const clusters = table({
  title: 'Clusters',
  description: 'Sums over all pools but the reserved ones, which are tainted and run no ordinary pod.',
  width: 15,
  height: 6,
  sortBy: 'Requested',
  descending: true,
  columns: {
    ...figures(ofCluster, maxBy('cluster', select(metrics.clusterPeak.name, inClusters))),
    'Spare nodes': { expr: minBy('cluster', select(metrics.spareNodes.name, inClusters)), shown: spare },
  },
});

/** The total replaces the row without a team. Grafana reads its name in a link as the choice of all teams. */
const byTeam = (vector: string): string =>
  `${labeled(`sum(${vector})`, 'team', 'All')} or ${sumBy('team', vector)} unless vector(0)`;
const byNamespace = (vector: string): string => sumBy('cluster, namespace', vector);

function fitColumns(summed: (vector: string) => string): Columns {
  const of = ({ name }: MetricFamily): string =>
    summed(maxBy('cluster, namespace, team', select(name, inClusters)));
  return {
    Unused: { expr: of(metrics.namespaceUnused), ...bytes },
    Missing: { expr: of(metrics.namespaceMissing), ...bytes },
  };
}

const fit = {
  description:
    'Unused is what workloads request above their peak. Missing is what their peak exceeds their request by. Both count each replica.',
  width: 9,
  sortBy: 'Unused',
  descending: true,
} as const;

const teams = table({
  ...fit,
  title: 'Teams',
  description: `${fit.description} Teams need --team-label. All includes workloads without a team.`,
  height: 6,
  columns: { Team: { label: 'team', links: links.team }, ...fitColumns(byTeam) },
});

const namespaces = table({
  ...fit,
  title: 'Namespaces',
  height: 8,
  columns: { Namespace: { label: 'namespace', links: links.namespace }, ...fitColumns(byNamespace) },
});

const sum = (metric: MetricFamily): string => `sum(${unreserved(ofPool(metric))})`;

const trend = timeSeries({
  title: 'Memory over time',
  description: 'Sums over the chosen pools, without reserved ones, since evictrank was installed.',
  width: 15,
  height: 8,
  ...bytes,
  lines: {
    Allocatable: sum(metrics.poolAllocatable),
    Requested: sum(metrics.poolRequests),
    Used: sum(metrics.poolUsage),
  },
  shown: {
    Allocatable: { text: 'Allocatable', color: colors.neutral },
    Requested: { text: 'Requested', color: colors.other },
    Used: { text: 'Used', color: colors.within },
  },
})
  .legend(legendLine())
  .maxDataPoints(3 * hoursOfWeek);

export const capacity = layOut({
  board: 'capacity',
  description: 'Does each pool have enough memory?',
  from: 'now-7d',
  refresh: '15m',
  variables: [
    choice('cluster', 'Cluster', metrics.poolNodes.name, 'all'),
    choice('pool', 'Pool', select(metrics.poolNodes.name, inClusters), 'all'),
  ],
  answer: [pools, trend, namespaces, clusters, teams],
});
