/** The list of dangers, and the states of all nodes. */
import { VizOrientation } from '@grafana/grafana-foundation-sdk/common';
import { nodeKey, podKey } from '../../src/alerts/promql.ts';
import { maxBy, minBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { mostHeadlines, stateNumbers } from '../../src/service/metrics/overview-gauges.ts';
import { links } from './links.ts';
import { causes, headlines, states, urgencies } from './look.ts';
import { inClusters, inNamespaces, labeled, sortableStateOf, stateOf } from './queries.ts';
import { stat, textSizes, tile, tileList } from './stats.ts';
import { table } from './table.ts';

const entryKey = 'cluster, kind, node, namespace, workload_kind, workload';
const entryValue = ({ name }: { readonly name: string }): string => maxBy(entryKey, select(name, inClusters));
const urgency = entryValue(metrics.dangerUrgency);
const state = stateOf(inClusters);
/** No danger counts as 0 only if the state of a node is known. */
const countOf = (entries: string): string =>
  `count(${entries}) or 0 * count(${state} != ${stateNumbers.unknown})`;
const ended = (end: string): string =>
  `sum(${maxBy('cluster', select(metrics.lastHourEnds.name, inClusters, `end="${end}"`))})`;
/** Grafana keeps heights on a phone, where each danger needs up to five lines. */
const large = { width: 12, height: 14 } as const;
const small = { width: 4, height: 3, noValue: 'Unknown' } as const;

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

export const firstDangers = tileList({
  title: 'Dangers',
  description: `The first ${mostHeadlines} by time to impact. "All dangers" below has the others, and a step for each. Soon: usage is growing toward it, or a soft threshold is met. Any spike: so little is left that one is enough. Steady: there is nothing to do.`,
  ...large,
  expr: `sort(bottomk(${mostHeadlines}, ${minBy('cluster, text, workload_kind', select(metrics.dangerHeadline.name, inClusters))}))`,
  legend: '{{cluster}} {{text}}',
  shown: headlines,
});

const mostTiles = 20;

export const nodeGrid = tile({
  title: `Nodes, worst first (up to ${mostTiles})`,
  description:
    'Tight: close to a threshold, growing toward one, or reporting pressure. Unknown nodes may be in danger: run `evictrank check`.',
  ...large,
  expr: `sort(label_replace(bottomk(${mostTiles}, ${sortableStateOf(inClusters)}), "host", "$1", "node", "([0-9.]+|[^.]+)([.].*)?"))`,
  legend: '{{cluster}} {{host}}',
  shown: states,
  hasFractions: true,
})
  .text(textSizes(14, 16))
  .orientation(VizOrientation.Auto)
  .overrideByQuery('A', [{ id: 'links', value: links.nodeTile }]);

/** Entries of nodes and of workloads have different labels, and Grafana merges rows by those that all answers have. */
const withSubject = (vector: string): string =>
  `label_join(${vector}, "subject", " ", "node", "namespace", "workload")`;
const bySubject = ({ name }: { readonly name: string }, more = ''): string =>
  maxBy(`cluster, kind, workload_kind, subject${more}`, withSubject(select(name, inClusters)));

export const allDangers = table({
  title: 'All dangers',
  description: 'The list that the page and the command show, with the safest command that helps.',
  noValue: 'No danger is known',
  width: 24,
  height: 10,
  sortBy: '#',
  columns: {
    '#': { expr: bySubject(metrics.dangerPosition, ', cause, step'), pixels: 55 },
    Where: { label: 'subject' },
    When: { expr: bySubject(metrics.dangerUrgency), shown: urgencies },
    'Time left': { expr: bySubject(metrics.dangerTimeLeft), unit: 's' },
    Problem: { label: 'kind', shown: causes, pixels: 120 },
    Cause: { label: 'cause' },
    'It uses': { expr: bySubject(metrics.dangerCauseBytes), unit: 'bytes' },
    'Last hit': { expr: `1000 * ${bySubject(metrics.dangerLastEnd)}`, unit: 'time:HH:mm' },
    Step: { label: 'step', pixels: 440 },
  },
});

const forMemory = labeled(
  select(metrics.podEvictionDistance.name, inNamespaces),
  'cause',
  'memory.available',
);
const distance = minBy(
  `${podKey}, cause`,
  `${select(metrics.podDangerDistance.name, inNamespaces)} or on (${podKey}) ${forMemory} unless on (${nodeKey}) ${metrics.nodeMemoryException.name}`,
);

export const importantPods = table({
  title: 'Important pods by nearest danger',
  description:
    'The 100 important pods that are closest to an eviction or a limit. Distance is how much more of that resource can be used, at least. For disk, it needs ephemeral_storage_pod_usage. With --metrics.compact, only pods at risk are listed.',
  noValue: 'No pod has this priority or a higher one. Lower "Minimum priority" at the top',
  width: 24,
  height: 8,
  sortBy: 'Distance',
  columns: {
    Distance: {
      expr: `bottomk(100, ${distance} and on (${podKey}) ${select(metrics.podPriority.name, inNamespaces)} >= $priority)`,
      unit: 'bytes',
      level: 'headroom',
    },
    Pod: { label: 'pod', links: links.pod },
    Namespace: { label: 'namespace' },
    Node: { label: 'node', links: links.node },
    Signal: { label: 'cause', shown: causes },
  },
});
