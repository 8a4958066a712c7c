import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { maxBy, minBy, select } from '../../src/base/prometheus/promql.ts';
import { nodeKey, podKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { maxHeadlines, stateNumbers } from '../../src/show/service/metrics/overview-gauges.ts';
import { column } from './columns.ts';
import { links } from './links.ts';
import { causes, counted, headlines, states, urgencies } from './look.ts';
import { refIdAt } from './panels.ts';
import { inClusters, inNamespaces, labeled, stateOf } from './queries.ts';
import { stat, statRow, textSizes, tile, tileList } from './stats.ts';
import { type Columns, table } from './table.ts';

const entryKey = 'cluster, kind, node, namespace, workload_kind, workload';
const entryValue = ({ name }: { readonly name: string }): string => maxBy(entryKey, select(name, inClusters));
const urgency = entryValue(metrics.dangerUrgency);
const state = stateOf(inClusters);
/** No danger counts as 0 only if the state of a node is known. */
const countOf = (entries: string): string =>
  `count(${entries}) or 0 * count(${state} != ${stateNumbers.unknown})`;
const ended = (end: string): string =>
  `sum(${maxBy('cluster', select(metrics.lastHourEnds.name, inClusters, `end="${end}"`))})`;
const small = { width: 6, height: 3, noValue: 'Unknown' } as const;

export const dangerTiles = [
  tile({
    ...small,
    title: 'Critical now',
    description: 'Dangers that are ending pods now.',
    expr: countOf(`${urgency} == 4`),
    level: 'noneIsGoodElseBad',
  }),
  tile({
    ...small,
    title: 'At risk',
    description: 'Dangers that end pods soon, or at any spike.',
    expr: countOf(`${urgency} >= 2 < 4`),
    level: 'noneIsGood',
  }),
  stat({
    ...small,
    title: 'Evictions, last hour',
    description: 'Pods that are known to have been evicted.',
    expr: ended('evicted'),
    level: 'anyIsWarning',
  }),
  stat({
    ...small,
    title: 'OOM kills, last hour',
    description: 'Containers that the kernel is known to have killed.',
    expr: ended('oom_killed'),
    level: 'anyIsWarning',
  }),
];

/** In place of 0, if a node that lacks data may be evicting. */
const noneKnown = -1;
const nodeCount = counted('node');

export const evictingNodes = stat({
  title: 'Nodes evicting',
  description:
    'Nodes of the chosen clusters that are evicting pods now, for memory or disk. The other pickers do not apply. Click the number to see the nodes and their next pods. "None known" means that some nodes lack data.',
  noValue: 'Unknown',
  width: 5,
  ...nodeCount,
  shown: { ...nodeCount.shown, [noneKnown]: { text: 'None known' } },
  expr: `count(${state} == ${stateNumbers.evicting}) or ${noneKnown} * group(${state} == ${stateNumbers.unknown}) or 0 * count(${state})`,
  level: 'anyIsBad',
}).overrideByFieldType('number', [{ id: 'links', value: links.cluster }]);

const replicaKey = 'cluster, job, instance';
const refreshed = `0 * ${maxBy(replicaKey, select(metrics.clusterUp.name, inClusters))} + on (job, instance) group_left () ${maxBy('job, instance', metrics.lastRefreshTimestamp.name)}`;
/** Replicas refresh at different times, and their words would contradict each other. */
const newestHeadlines = `${select(metrics.dangerHeadline.name, inClusters)} unless on (${replicaKey}) (${refreshed} unless topk by (cluster) (1, ${refreshed}))`;

export const firstDangers = tileList({
  title: `First ${maxHeadlines} dangers`,
  description:
    'By time to impact. The row "All dangers" has the others, and a step for each. Soon: usage is growing toward it, or a soft threshold is met. Any spike: so little is left that one is enough. Steady: there is nothing to do.',
  width: 14,
  height: 8,
  expr: `sort(bottomk(${maxHeadlines}, ${minBy('cluster, text, workload_kind', newestHeadlines)}))`,
  legend: '{{cluster}} {{text}}',
  shown: headlines,
});

export const nodeCounts = statRow({
  title: 'Nodes by state',
  description:
    'The row "All nodes" names them. Tight: close to a threshold, growing toward one, or reporting pressure. Unknown nodes may be in danger: run `evictrank check`.',
  width: 14,
  height: 3,
  values: Object.entries(states).map(([number, { text }]) => ({
    name: text,
    expr: `count(${state} == ${number}) or 0 * count(${state})`,
  })),
}).text(textSizes(14, 26));
for (const [i, { color }] of Object.values(states).entries())
  nodeCounts.overrideByQuery(refIdAt(i), [
    {
      id: 'thresholds',
      value: {
        mode: 'absolute',
        steps: [
          { value: null, color: 'text' },
          { value: 1, color },
        ],
      },
    },
  ]);

/** A part of the list of dangers. Nodes and workloads have different labels, and Grafana merges rows by those. */
function dangerTable(title: string, matcher: string, subject: Columns): PanelBuilder {
  const key = `cluster, kind, ${'Node' in subject ? 'node' : 'namespace, workload_kind, workload'}`;
  const read = ({ name }: { readonly name: string }, more = ''): string =>
    maxBy(`${key}${more}`, select(name, inClusters, matcher));
  const positions = read(metrics.dangerPosition, ', cause, step');
  return table({
    title,
    description:
      'From the list that the web UI and the command line show, with the safest command that helps.',
    noValue: 'No such danger is known',
    width: 24,
    height: 9,
    hasSentences: true,
    sortBy: { expr: positions },
    columns: {
      ...subject,
      When: { expr: read(metrics.dangerUrgency), shown: urgencies, pixels: 84 },
      'Time left': { expr: read(metrics.dangerTimeLeft), unit: 's', pixels: 80 },
      Problem: { label: 'kind', shown: causes, pixels: 136 },
      Cause: { label: 'cause', from: positions },
      ...('Node' in subject && {
        'It uses': { expr: read(metrics.dangerCauseBytes), unit: 'bytes' },
      }),
      'Last hit': { expr: `1000 * ${read(metrics.dangerLastEnd)}`, unit: 'time:HH:mm', pixels: 68 },
      Step: { label: 'step', from: positions, isFiltered: false, pixels: 220 },
    },
  });
}

export const allDangers = [
  dangerTable('Dangers of nodes', 'workload=""', column.node),
  dangerTable('Dangers of workloads', 'workload!=""', column.workload),
];

const forMemory = labeled(
  select(metrics.podEvictionDistance.name, inNamespaces),
  'cause',
  'memory.available',
);
const distance = minBy(
  `${podKey}, cause`,
  `${select(metrics.podDangerDistance.name, inNamespaces)} or on (${podKey}) ${forMemory} unless on (${nodeKey}) ${select(metrics.nodeMemoryException.name, inClusters)}`,
);

export const importantPods = table({
  title: 'Important pods by nearest danger (the first 100; with compact metrics, only those at risk)',
  description:
    'The 100 important pods that are closest to an eviction or a limit. The amount is how much more of that resource can be used, at least. For disk, it needs ephemeral_storage_pod_usage. With --metrics.compact, only pods at risk are listed.',
  noValue: 'No pod reaches the "Minimum priority" at the top',
  width: 24,
  height: 8,
  sortBy: 'Evicted or killed after',
  columns: {
    ...column.pod,
    'Evicted or killed after': {
      expr: `bottomk(100, ${distance} and on (${podKey}) ${select(metrics.podPriority.name, inNamespaces)} >= $priority)`,
      unit: 'bytes',
      level: 'headroom',
    },
    ...column.node,
    Signal: { label: 'cause', shown: causes, pixels: 136 },
  },
});
