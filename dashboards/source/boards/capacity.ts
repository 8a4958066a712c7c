import { maxBy, minBy, select, sumBy } from '../../../src/base/prometheus/promql.ts';
import { reviewCommand, savingReasons } from '../../../src/plan/review/saving-table.ts';
import type { PoolVerdict, SpareLimit } from '../../../src/rank/cluster/pools/pool-figures.ts';
import { workloadKey } from '../../../src/show/alerts/promql.ts';
import { supplies } from '../../../src/show/answers/pools/pool-summary.ts';
import { type MetricFamily, metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { column } from '../columns.ts';
import { orZero, patchChange } from '../fit-queries.ts';
import { choice, idOf, layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors, counted, mappings, nodeFailures, type Shown, type Worded, zeroIsNone } from '../look.ts';
import { fixedColor, sinceInstall } from '../panels.ts';
import { noTeam } from '../pickers.ts';
import { highestBy, inClusters, labeled, workloadValue } from '../queries.ts';
import { stat, statRow, textSizes } from '../stats.ts';
import { type Columns, table } from '../table.ts';

const poolKey = 'cluster, pool';
const inPools = `${inClusters},pool=~"$pool"`;
const bytes = { unit: 'bytes' } as const;
const share = { unit: 'percentunit', decimals: 0, level: 'fullness' } as const;
const spare: Shown = { 0: { text: '0', color: colors.warning }, 10: { text: '10+', color: 'text' } };

const ofPool = ({ name }: MetricFamily): string => maxBy(poolKey, select(name, inPools));
const ofNamespace = ({ name }: MetricFamily): string =>
  maxBy('cluster, namespace, team', select(name, inClusters));
const ofNode = ({ name }: MetricFamily): string => maxBy('cluster, node', select(name, inClusters));

const removalMeaning =
  'After these nodes are removed, the pool still survives the failure of a node at its busiest time. `evictrank review --kubernetes.pod-specs` names the nodes to drain, or says why there are none.';
const afterMeaning =
  'Up to this many nodes can be removed once the requests are changed as `evictrank review` advises, including those that can be removed now.';
const failureMeaning =
  'The fullest nodes are assumed to fail, at the busiest time of the window, 7 days by default. A pool can often give up more nodes than that, because you choose which.';
const patchMeaning =
  'What the patches of `evictrank review` do. A change that needs a decision first, or is unsafe, has no patch.';

/** In place of a count. */
const scales = -1;
const countOrScales = ({ name }: MetricFamily): string =>
  `${minBy(poolKey, select(name, inPools))} or ${scales} * ${maxBy(poolKey, select(metrics.poolInfo.name, inPools, 'autoscaled="true"'))}`;
const nodeCount = counted('node');
const removals: Worded = { ...nodeCount.shown, [scales]: { text: 'Autoscaled', color: colors.neutral } };
const failures: Worded = { ...removals, ...nodeFailures };
const removalLook = { ...nodeCount, shown: removals, level: 'anyIsWithin' } as const;

/** The sum is "None" only if no pool is unknown. */
function totalOf(metric: MetricFamily): string {
  const known = minBy(poolKey, select(metric.name, inPools));
  const unknown = `${select(metrics.poolInfo.name, inPools, 'autoscaled="false"')} unless on (${poolKey}) ${known}`;
  return `sum(${known}) > 0 or max(${countOrScales(metric)}) unless on () (${unknown})`;
}

const removalTile = { ...removalLook, noValue: 'Unknown', width: 5 } as const;
const totalMeaning = 'The sum over the chosen pools that have a count.';

const added = `(${patchChange(inClusters)} > 0)`;
const decision = `topk by (${workloadKey}) (1, ${maxBy(`${workloadKey}, question`, select(metrics.workloadDecision.name, inClusters))})`;

const verdictText = `bottomk by (cluster) (1, ${minBy('cluster, text', select(metrics.capacityVerdict.name, inClusters))})`;
const supplyColors = { short: colors.bad, unknown: colors.neutral, enough: colors.good };

/** A table, because a tile has no room for the sentences of several clusters. */
const verdict = table({
  title: 'Is there enough memory?',
  description:
    'The verdict of `evictrank review` on all pools of each cluster, in the window of 7 days by default.',
  width: 24,
  height: 4,
  hasSentences: true,
  sortBy: 'Level',
  columns: {
    Level: {
      expr: verdictText,
      shown: Object.fromEntries(supplies.map((id, i) => [i + 1, { text: '●', color: supplyColors[id] }])),
      pixels: 50,
    },
    Verdict: { label: 'text', isFiltered: false },
  },
})
  .showHeader(false)
  // Its sentence has the figures of that tile, which links name.
  .id(idOf({ type: 'stat', title: 'Peaks, all pools' }));

const headline = [
  stat({
    ...removalTile,
    title: 'Can remove',
    description: `${totalMeaning} ${removalMeaning}`,
    expr: totalOf(metrics.poolRemovableNodes),
  }),
  stat({
    ...removalTile,
    title: 'Can remove after changes',
    width: 7,
    description: `${totalMeaning} ${afterMeaning}`,
    expr: totalOf(metrics.poolRemovableNodesAfterPlan),
  }),
  statRow({
    title: 'Patches, all pools',
    description: patchMeaning,
    noValue: 'No plan yet',
    width: 7,
    ...bytes,
    values: [
      { name: 'Free', expr: `sum(${ofNamespace(metrics.namespaceFreed)})` },
      { name: 'Add', expr: orZero(`sum(${added})`) },
    ],
  })
    .overrideByQuery('A', [fixedColor(colors.within)])
    .overrideByQuery('B', [fixedColor(colors.over)])
    .mappings(mappings(zeroIsNone))
    .id(idOf({ type: 'stat', title: 'Can be freed, all pools' })),
  stat({
    title: 'Open decisions',
    description: "Questions that only a workload's owner can answer. Click the number to answer them.",
    noValue: 'No plan yet',
    width: 5,
    shown: zeroIsNone,
    level: 'anyIsWarning',
    expr: orZero(`count(${decision})`),
  }).overrideByFieldType('number', [{ id: 'links', value: links.decisions }]),
].map((panel) => panel.height(3).text(textSizes(14, 26)));

/** Each says what it is about, because "full" and "balanced" would be read as statements about usage. */
const verdicts: Readonly<Record<PoolVerdict, Shown[string]>> = {
  under_requested: { text: 'Requests too low', color: colors.over },
  full: { text: 'No spare node', color: colors.warning },
  over_requested: { text: 'Low usage', color: colors.within },
  balanced: { text: 'Requests cover usage', color: 'text' },
  reserved: { text: 'Reserved nodes', color: colors.neutral },
};

/** Each completes the title "If a node fails". */
const limits: Readonly<Record<SpareLimit['kind'], string>> = {
  memory: "Memory requests don't fit",
  cpu: "CPU requests don't fit",
  pods: 'Nodes reach their pod limit',
  device: 'GPUs or other devices run out',
  usage: 'Memory runs out',
  overload: 'Another node runs out',
  no_host: 'No usable node is left',
  last_node: 'The pool has no node left',
  counted_to_10: 'Not simulated',
  scales: 'The autoscaler adds a node',
  dedicated_node: 'Its pods have no other node',
  nothing_moves: 'No pod needs another node',
  unknown: 'Unknown: data is missing',
};

const plain = (texts: Readonly<Record<string, string>>): Shown =>
  Object.fromEntries(Object.entries(texts).map(([value, text]) => [value, { text, color: 'text' }]));

const labelsOf = ({ name }: MetricFamily, labels: string): string =>
  `topk by (${poolKey}) (1, ${maxBy(`${poolKey}, ${labels}`, select(name, inPools))})`;

const busiestSpare = ofPool(metrics.poolBusiestSpareNodes);

const pools = table({
  title: 'Pools',
  description: `Peaks are shares of the memory that was allocatable at that time. Can remove: ${removalMeaning} After changes: ${afterMeaning}`,
  width: 24,
  height: 8,
  hasSentences: true,
  sortBy: 'Allocatable',
  descending: true,
  columns: {
    Pool: { label: 'pool', links: links.pool },
    Nodes: { expr: ofPool(metrics.poolNodes), pixels: 62 },
    Allocatable: { expr: ofPool(metrics.poolAllocatable), ...bytes, pixels: 124 },
    'Peak requested': { expr: ofPool(metrics.poolPeakRequests), ...share, pixels: 90 },
    'Peak used': { expr: ofPool(metrics.poolPeak), ...share, pixels: 60 },
    'Can remove': { expr: countOrScales(metrics.poolRemovableNodes), ...removalLook, pixels: 94 },
    'After changes': { expr: countOrScales(metrics.poolRemovableNodesAfterPlan), ...removalLook, pixels: 94 },
    Verdict: { label: 'verdict', from: labelsOf(metrics.poolInfo, 'verdict'), shown: verdicts, pixels: 126 },
    'If a node fails': {
      label: 'limit',
      from: `${labeled(`${busiestSpare} > 0`, 'limit', 'survives')} or ${labelsOf(metrics.poolSpareInfo, 'limit')} and on (${poolKey}) ${busiestSpare} == 0`,
      shown: plain({ ...limits, survives: 'Its pods fit elsewhere' }),
      isFiltered: false,
      pixels: 136,
    },
  },
});

const sumOfPools = (metric: MetricFamily): string => `sum(${highestBy(poolKey, metric, inPools)})`;

const poolWeek = sinceInstall({
  title: 'Memory of $pool',
  description:
    'The highest sums over the nodes of the pool in each step. The Capacity tab of the web UI has the whole week from the start.',
  width: 24,
  height: 7,
  ...bytes,
  decimals: 0,
  lines: {
    Allocatable: { expr: sumOfPools(metrics.poolAllocatable), color: colors.neutral },
    Requested: { expr: sumOfPools(metrics.poolRequests), color: colors.other },
    Used: { expr: sumOfPools(metrics.poolUsage), color: colors.within },
  },
})
  .repeat('pool')
  .maxPerRow(4);

const held = workloadValue(metrics.workloadSaving, `${inClusters},reason!="ready"`);
const teamOfWorkload = `topk by (${workloadKey}) (1, ${maxBy(`${workloadKey}, team`, select(metrics.workloadTeam.name, inClusters))})`;

/** @param sum adds up a vector that has the labels of namespaces and teams. */
function patchColumns(sum: (vector: string) => string): Columns {
  const amount = { ...bytes, shown: zeroIsNone };
  const freed = sum(ofNamespace(metrics.namespaceFreed));
  const ofWorkloads = (vector: string): string =>
    `${sum(`${vector} * on (${workloadKey}) group_left (team) ${teamOfWorkload} or on (${workloadKey}) ${vector}`)} or 0 * ${freed}`;
  return {
    'Freed by patches': { expr: freed, ...amount, level: 'anyIsWithin', pixels: 100 },
    'Held back': { expr: ofWorkloads(held), ...amount, pixels: 80 },
    'To add': { expr: ofWorkloads(added), ...amount, level: 'anyIsOver', pixels: 80 },
  };
}

const patchTable = { width: 12, height: 7, sortBy: 'Freed by patches', descending: true } as const;
const columnMeanings = `${patchMeaning} Held back is what lower requests could free in addition.`;

const teams = table({
  ...patchTable,
  title: 'Memory requests by team, all pools',
  description: `Teams need --team-label. ${columnMeanings}`,
  columns: {
    Team: { label: 'team', links: links.team },
    ...patchColumns((vector) => `label_replace(${sumBy('team', vector)}, "team", "${noTeam}", "team", "")`),
  },
});

const namespaces = table({
  ...patchTable,
  title: 'Memory requests by namespace, all pools',
  description: columnMeanings,
  columns: {
    Namespace: { label: 'namespace', links: links.namespace, isFiltered: false },
    ...patchColumns((vector) => sumBy('cluster, namespace', vector)),
  },
});

const decisions = table({
  title: 'Questions for owners, all pools',
  description:
    'Click a question for its facts, and for the amount and risk of each answer. Difference is the memory between the two answers, for all pods.',
  noValue: 'No decision is open, the plan is not ready',
  width: 24,
  height: 7,
  sortBy: 'Difference',
  descending: true,
  columns: {
    ...column.workload,
    Kind: { label: 'workload_kind', isFiltered: false, pixels: 110 },
    Question: { label: 'question', links: links.decision, isFiltered: false, pixels: 320 },
    Difference: { expr: decision, ...bytes, pixels: 120 },
  },
});

const saving = maxBy(`${workloadKey}, reason`, select(metrics.workloadSaving.name, inClusters));
const savingCounts = `count by (reason) (${saving})`;
const withStep = `label_replace(${savingCounts}, "step", "$1", "reason", "(.*)")`;
const savingTexts = (part: 'words' | 'step'): Shown =>
  plain(
    Object.fromEntries(
      Object.entries(savingReasons).map(([id, { words, step }]) => [
        id,
        { words, step: step(reviewCommand) }[part] || '–',
      ]),
    ),
  );

const savings = table({
  title: 'Where requests can be lowered, all pools',
  description:
    'What lower requests would free in the chosen clusters, by what is in their way. What the patches free is ready, as in `kubectl evictrank review`, whose commands and flags the steps name.',
  noValue: 'No request can be lowered, the plan is not ready',
  width: 24,
  height: 6,
  sortBy: 'Memory',
  descending: true,
  columns: {
    Memory: { expr: sumBy('reason', saving), ...bytes, pixels: 110 },
    Workloads: { expr: withStep, pixels: 100 },
    State: { label: 'reason', shown: savingTexts('words'), isFiltered: false },
    Step: { label: 'step', from: withStep, shown: savingTexts('step'), isFiltered: false },
  },
});

const poolOfNode = `topk by (cluster, node) (1, ${maxBy(`${poolKey}, node`, select(metrics.nodePool.name, inPools))})`;
const inChosenPools = (vector: string): string =>
  `${poolOfNode} * on (cluster, node) group_left () (${vector})`;

const nodes = table({
  title: 'Nodes of each pool',
  description: 'The nodes of the chosen pools, the emptiest first.',
  width: 24,
  height: 9,
  sortBy: 'Requested now',
  columns: {
    Node: { label: 'node', links: links.node, pixels: 430 },
    Pool: { label: 'pool', links: links.pool },
    Allocatable: { expr: inChosenPools(ofNode(metrics.nodeMemoryAllocatable)), ...bytes, pixels: 124 },
    'Requested now': {
      expr: inChosenPools(`${ofNode(metrics.nodeMemoryRequests)} / ${ofNode(metrics.nodeMemoryAllocatable)}`),
      ...share,
      pixels: 140,
    },
  },
});

const requestedShare = (metric: MetricFamily): string =>
  `${ofPool(metric)} / ${ofPool(metrics.poolAllocatable)}`;

const plan = table({
  title: 'Pools now and after the plan',
  description: `Requested and Spare are about the pods that run now, before and after the changes of \`evictrank review\`. Survives failure of: ${failureMeaning} Evictions are those for memory. A pool with room has them if single nodes fill up. Nodes are grouped by size, role and taints if kube-state-metrics does not export their pool label: run \`evictrank check\`.`,
  width: 24,
  height: 7,
  hasSentences: true,
  sortBy: 'Requested',
  descending: true,
  columns: {
    Pool: { label: 'pool', links: links.pool },
    Requested: { expr: requestedShare(metrics.poolRequests), ...share, pixels: 115 },
    'After the plan': { expr: requestedShare(metrics.poolPlannedRequests), ...share },
    'Spare now': { expr: ofPool(metrics.poolSpareNodes), shown: spare },
    'Spare after': { expr: ofPool(metrics.poolPlannedSpareNodes), shown: spare },
    'Survives failure of': {
      expr: countOrScales(metrics.poolBusiestSpareNodes),
      ...nodeCount,
      shown: failures,
      pixels: 100,
    },
    Evictions: { expr: ofPool(metrics.poolEvictions), level: 'anyIsWarning' },
    'Nodes are grouped by': {
      label: 'guessed',
      from: labelsOf(metrics.poolSpareInfo, 'guessed'),
      isFiltered: false,
      shown: plain({ true: 'Their size, role and taints', false: 'Their pool label' }),
    },
  },
});

export const capacity = layOut({
  board: 'capacity',
  description:
    'Whether each pool of nodes had enough memory at its busiest time, where nodes can be removed, and which teams request memory that they do not use.',
  from: 'now-7d',
  refresh: '15m',
  pagePath: 'capacity',
  variables: [variables.cluster, choice('pool', 'Pool', select(metrics.poolNodes.name, inClusters), 'all')],
  answer: [verdict, ...headline, pools, savings, decisions, teams, namespaces],
  details: { 'Each pool since the install': [poolWeek], 'Nodes, and the effect of the plan': [plan, nodes] },
});
