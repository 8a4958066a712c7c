import { VisibilityMode } from '@grafana/grafana-foundation-sdk/common';
import { maxBy, select } from '../../../src/base/prometheus/promql.ts';
import { commandNote, flagNotePattern } from '../../../src/explain/sizing/plan-entry.ts';
import { podNameKey, workloadKey } from '../../../src/show/alerts/promql.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { evictingNodes } from '../danger-panels.ts';
import {
  orZero,
  peakOverRequest,
  planNote,
  plannedRequest,
  planStatus,
  ratioAlerts,
  shownRatio,
  withStatus,
} from '../fit-queries.ts';
import { hiddenList } from '../hidden-lists.ts';
import { idOf, layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors, counted, noRequest, statuses, zeroIsNone } from '../look.ts';
import { hoursOfWeek, rankCaveat, theWindow, timeSeries, week } from '../panels.ts';
import { ofPickedAlerts, ofPickedWorkloads, ofTeams, pickedTable } from '../pickers.ts';
import {
  cgroupPeaks,
  fewNames,
  maxNames,
  namePatterns,
  otherNames,
  podNames,
  podPeaks,
  podsIn,
} from '../pod-names.ts';
import { overRequestGraph, podCharts, podsOverRequest } from '../pod-panels.ts';
import { podTable, unrankedTable } from '../pod-tables.ts';
import { atEnd, inNamespaces, notStatic, ofChosenWorkloads, workloadValue } from '../queries.ts';
import { stat, statRow, textSizes } from '../stats.ts';
import { statusHistory } from '../status-history.ts';
import { inMebibytes, ratioColumns, yieldingName } from '../table.ts';
import {
  classAndGroup,
  rankOrOpen,
  savingsTable,
  shownOpenRank,
  standingColumns,
  workloadTable,
} from '../workload-tables.ts';

const listed = `${ofChosenWorkloads},${notStatic}`;
const ofListed = (metric: { readonly name: string }): string => workloadValue(metric, listed);
const change = workloadValue(metrics.workloadPlanChange);
const bytes = { unit: 'bytes' } as const;

const alerts = maxBy(workloadKey, select('ALERTS', `alertname=~"${ratioAlerts}"`, ofChosenWorkloads));
const planTotal = { noValue: 'No plan yet', width: 4, ...bytes, shown: zeroIsNone } as const;

/** A tile that was renamed keeps the id of its first title, so that links to it still work. */
const tiles = [
  evictingNodes,
  podsOverRequest,
  stat({
    title: 'Ratio alerts',
    description:
      'Workloads with a pending or firing alert for being over their request, or far below it. Alerts that Grafana evaluates itself are not seen.',
    noValue: 'None seen',
    width: 4,
    expr: `count(${ofPickedAlerts(alerts)})`,
    ...counted('workload'),
    level: 'anyIsWarning',
  }),
  stat({
    ...planTotal,
    title: 'Patches add',
    description:
      'What the patches of `evictrank review` add to requests that are too low. Raises without a patch are not counted.',
    expr: orZero(`sum(${ofPickedWorkloads(`${change} > 0`)})`),
    level: 'anyIsOver',
  }).id(idOf({ type: 'stat', title: 'To be added' })),
  stat({
    ...planTotal,
    title: 'Patches free',
    description:
      'What the patches of `evictrank review` free. Reductions that need a decision first, or would evict pods, have no patch and are not counted.',
    expr: orZero(`sum(${ofPickedWorkloads(`-${change} > 0`)})`),
    level: 'anyIsWithin',
  }).id(idOf({ type: 'stat', title: 'Can be freed' })),
  dataAge(4),
].map((panel) => panel.height(3).text(textSizes(14, 26)));

const running = `on (${workloadKey}) ${select(metrics.workloadReplicas.name, inNamespaces)}`;

const statusCounts = statRow({
  title: 'Workloads to change, in all classes and groups',
  description: 'By their status in `evictrank review`. evictrank has no plan in the minutes after it starts.',
  noValue: 'No plan yet',
  width: 24,
  height: 3,
  values: Object.entries(statuses).map(([id, { text }]) => ({
    name: text,
    expr: orZero(`count(${ofTeams(withStatus(id, ofChosenWorkloads))} and ${running})`),
  })),
}).text(textSizes(13, 26));

const fit = pickedTable({
  title: 'Workloads by excess over their request',
  description: `Amounts are the pod's total, including sidecars. The peak is the highest of ${theWindow}, and includes replaced pods. The ratio turns orange above today's request. The workload whose peak is furthest above its request comes first. Planned request and Status are those of \`evictrank review\`; a dash means no change. A limit can hold that request below what the workload needs. Worst rank is that of the pod that is nearest the front on its node. ${rankCaveat} The group is Over request if any pod is over it now, whatever the peak was. Static pods are left out.`,
  noValue: 'No workload matches the choices at the top',
  width: 24,
  height: 9,
  sortBy: { expr: `${ofListed(metrics.workloadMemoryPeak)} - ${ofListed(metrics.workloadMemoryRequest)}` },
  descending: true,
  labels: [planStatus(listed), classAndGroup],
  columns: {
    Workload: { label: 'workload', links: links.workloadInRange, ...yieldingName },
    ...ratioColumns(shownRatio(listed), { pixels: 115 }),
    Namespace: { label: 'namespace', ...yieldingName },
    Peak: { ...inMebibytes(ofListed(metrics.workloadMemoryPeak)), pixels: 80 },
    Request: { ...inMebibytes(ofListed(metrics.workloadMemoryRequest)), shown: noRequest, pixels: 80 },
    'Planned request': inMebibytes(plannedRequest(listed)),
    Status: { label: 'status', shown: statuses, pixels: 135 },
    ...standingColumns,
    'Worst rank': { expr: rankOrOpen, shown: shownOpenRank },
  },
});

const maxRows = 8;
const worst = `topk(${maxRows}, ${ofTeams(`${peakOverRequest(listed)} < Inf and ${running} and on (${workloadKey}) ${classAndGroup}`)})`;
const worstPatterns = namePatterns(worst);

/** They keep the history below from reading the week of any other pod. */
const worstVariables = [
  hiddenList('patterns', worstPatterns),
  hiddenList('full_patterns', `label_join(${worstPatterns}, "path", "/", "namespace", "pods")`, 'path'),
  hiddenList(
    'leaking_pods',
    `topk by (${workloadKey}) (1, ${podNames(listed)} and on (${workloadKey}) ${select(metrics.workloadMemoryLeak.name, inNamespaces)} and on (${workloadKey}) ${worst})`,
  ),
  hiddenList('other_pods', fewNames(`${otherNames(listed)} and on (${workloadKey}) ${worst}`, 3 * maxNames)),
];

const rowKey = 'cluster, namespace, workload';
const perRequest = (peaks: string): string =>
  `${maxBy(rowKey, peaks)} / ${maxBy(rowKey, atEnd(select(metrics.workloadMemoryRequest.name, inNamespaces)))}`;
/** Only the group of the matching pattern has a text. */
const matchedGroup = Array.from({ length: maxRows }, (_, i) => `$${i + 1}`).join('');
const owners = [metrics.podInfo, metrics.podComparatorGroup]
  .map(({ name }) => maxBy(`${podNameKey}, workload`, atEnd(select(name, inNamespaces, 'workload!=""'))))
  .join(' or ');
const ofCurrentPods = (variable: string): string =>
  perRequest(
    `${cgroupPeaks(`${inNamespaces},${podsIn(variable)}`)} * on (${podNameKey}) group_right () (${owners})`,
  );
const rowName = '{{cluster}} {{namespace}}/{{workload}}';

const history = statusHistory({
  title: `Peak / request by hour, for the ${maxRows} highest, in all classes and groups`,
  description:
    "The largest pod of each hour, divided by today's request. It is read from cAdvisor, so it includes replaced pods and the time before evictrank was installed. Workloads of operators have only their current pods. A workload that keeps growing gets a second row for one pod, because among several pods one is always nearly full. Workloads without a request have no row.",
  noValue: 'No peak is known yet, or the data source has no series of cAdvisor',
  width: 24,
  height: 8,
  unit: 'percentunit',
  decimals: 0,
  level: 'heat',
  links: links.workloadSeries,
  queries: [
    {
      legend: rowName,
      expr: perRequest(
        `label_replace(label_join(${podPeaks(`${inNamespaces},${podsIn('patterns')}`)}, "id", "/", "namespace", "pod"), "workload", "${matchedGroup}", "id", "\${full_patterns:pipe}")`,
      ),
    },
    { legend: rowName, expr: ofCurrentPods('other_pods') },
    { legend: `${rowName}, one growing pod`, expr: ofCurrentPods('leaking_pods') },
  ],
}).timeFrom(week);

const notes = `label_replace(${planNote(ofChosenWorkloads)}, "note", "${commandNote}", "note", "${flagNotePattern}")`;
const ofPlanned = (metric: { readonly name: string }): string =>
  `${workloadValue(metric)} and on (${workloadKey}) ${select(metrics.workloadPlanStatus.name, inNamespaces)}`;

const plan = pickedTable({
  title: 'The plan',
  description:
    'Change is what the patch of `evictrank review` adds to the requests of all pods. Hours over is the share of hours in which a pod was over its request.',
  noValue: 'No workload needs a change, or evictrank has no plan yet',
  width: 24,
  height: 10,
  sortBy: 'Change',
  descending: true,
  labels: [planStatus(ofChosenWorkloads), notes],
  columns: {
    Workload: { label: 'workload', links: links.workloadInRange, ...yieldingName },
    Pods: { expr: ofPlanned(metrics.workloadReplicas) },
    Change: { expr: change, ...bytes },
    Namespace: { label: 'namespace', ...yieldingName },
    Status: { label: 'status', shown: statuses, pixels: 135 },
    'Hours over': {
      expr: ofPlanned(metrics.workloadTimeOverRequest),
      unit: 'percentunit',
      level: 'timeOverRequest',
    },
    'Hours with data': { expr: ofPlanned(metrics.workloadWindowCoverage), unit: 'percentunit' },
    'Limit to raise': { expr: ofPlanned(metrics.workloadMemoryLimitToRaise), ...bytes },
    Note: { label: 'note', pixels: 215 },
  },
});

const sumOf = (metric: { readonly name: string }): string => `sum(${ofTeams(workloadValue(metric))})`;

const sums = timeSeries({
  title: 'Requests and usage, in all classes and groups',
  description: 'Sums over all pods of the workloads that the pickers choose, since evictrank was installed.',
  noValue: 'The graph begins up to an hour after the install. Choose a shorter time range',
  width: 24,
  height: 8,
  ...bytes,
  lines: { Requests: sumOf(metrics.workloadTotalRequest), Usage: sumOf(metrics.workloadTotalUsage) },
  colorsByEnding: { Requests: colors.other, Usage: colors.within },
})
  .maxDataPoints(hoursOfWeek)
  .showPoints(VisibilityMode.Always)
  .pointSize(4);

export const workloads = layOut({
  board: 'workloads',
  description: 'Do requests fit the week?',
  from: `now-${week}`,
  refresh: '15m',
  variables: [
    variables.cluster,
    variables.team,
    variables.namespace,
    variables.workload,
    variables.qosClass,
    variables.group,
    ...worstVariables,
  ],
  answer: [...tiles, workloadTable, podTable, ...podCharts],
  rows: { 'Requests to change': [savingsTable] },
  details: {
    'Pods that are never evicted, or not ranked': [unrankedTable],
    'All workloads': [fit],
    'The week, hour by hour': [history],
    'What each change adds or frees': [statusCounts, plan],
    Totals: [overRequestGraph({ title: 'Pods over request, whole cluster', width: 24, height: 6 }), sums],
  },
});
