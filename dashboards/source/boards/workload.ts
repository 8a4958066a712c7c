import {
  AxisPlacement,
  GraphDrawStyle,
  LineInterpolation,
  VisibilityMode,
} from '@grafana/grafana-foundation-sdk/common';
import { mebibyte } from '../../../src/base/foundation/byte-units.ts';
import { maxBy, select } from '../../../src/base/prometheus/promql.ts';
import { flagNotePattern } from '../../../src/explain/sizing/plan-entry.ts';
import { everyPod, podKey, podNameKey, workloadKey } from '../../../src/show/alerts/promql.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { column } from '../columns.ts';
import { evictedPods, killsWithoutRestart, killsWithRestart } from '../ending-queries.ts';
import {
  hasPlan,
  isReady,
  newRequest,
  plannedRequest,
  planStatus,
  shownRatio,
  withStatus,
} from '../fit-queries.ts';
import { hiddenList } from '../hidden-lists.ts';
import { choice, layOut, markedPanelId, marks, variables } from '../layout.ts';
import { colors, groups, killColor, mappings, ratioNames, statuses, zeroIsNone } from '../look.ts';
import { fixedColor, hoursOfWeek, legendLine, minStep, theWindow, timeSeries, week } from '../panels.ts';
import { fewNames, namePatterns, otherNames, podPeaks, podsIn } from '../pod-names.ts';
import {
  afterCluster,
  anyOf,
  atEnd,
  everyWorkload,
  evictableOf,
  groupOf,
  inClusters,
  inStep,
  labeled,
  notStatic,
  podValue,
  seenWithin,
  workloadValue,
} from '../queries.ts';
import { podRanks, rankMeaning, rankNames, workloadRanks } from '../ranks.ts';
import { nameStat, stat, statRow, textSizes, tileRow } from '../stats.ts';
import { table } from '../table.ts';

const inNamespace = `${inClusters},namespace="$namespace"`;
const named = `${inNamespace},workload="$workload"`;
const chosen = `${named},workload_kind=~"$workload_kind"`;
/** Without a workload the variable is empty, which would match the cgroups of nodes. */
const itsPods = `${inNamespace},${podsIn('pods')},pod!=""`;
const workload = workloadValue(metrics.workloadReplicas, chosen);
const seen = maxBy(workloadKey, seenWithin('$__range', everyWorkload(chosen)));
const patterns = namePatterns(seen);

/** The tiles have room for one cluster. They show that of the highest peak, because a shared manifest must cover it. */
const peaks = maxBy(
  'cluster',
  `${select(metrics.workloadMemoryPeak.name, chosen)} or 0 * ${select(metrics.workloadReplicas.name, chosen)}`,
);
const shownCluster = `topk(1, ${peaks})`;
const inShownCluster = (vector: string): string =>
  `(${vector}) unless on (cluster) (${peaks} unless ${shownCluster})`;
const isFleet = `on () count(${maxBy('cluster', metrics.nodeComplete.name)}) > 1`;
/** Inserts the only value of a hidden list as it is. */
const textOf = (variable: string): string => `\${${variable}:pipe}`;

const ownVariables = [
  choice('namespace', 'Namespace', everyWorkload(inClusters, notStatic), 'one'),
  choice('workload', 'Workload', everyWorkload(inNamespace, notStatic), 'one', '$__range'),
  choice('workload_kind', 'Kind', everyWorkload(named), 'all'),
  // The link to the web UI can't use the pickers, whose "All" is a regular expression.
  hiddenList(
    'kind_and_cluster',
    `label_join(topk(1, ${seen}), "link", "&cluster=", "workload_kind", "cluster")`,
    'link',
  ),
  hiddenList(
    'name_in_command',
    `label_replace(${shownCluster} and ${isFleet}, "text", "$1/$namespace/$workload", "cluster", "(.+)") or on () ${labeled('vector(1)', 'text', '-n $namespace $workload')}`,
    'text',
  ),
  hiddenList(
    'after_cluster',
    `${labeled(`count(${peaks}) > 1`, 'text', ' (see below for the others):')} or on () ${labeled('vector(1)', 'text', ':')}`,
    'text',
  ),
  hiddenList('patterns', patterns),
  hiddenList(
    'pods',
    `${patterns} or ${fewNames(`2 * ${otherNames(chosen)} or ${otherNames(chosen, '$__range')}`)}`,
  ),
];

const ignored = maxBy(workloadKey, select(metrics.workloadException.name, chosen, 'exception="ignore"'));
const withoutStatus = `${workload} unless on (${workloadKey}) (${anyOf([metrics.workloadPlanStatus, metrics.workloadPlanPending], chosen)} or ${ignored})`;
const recommended = workloadValue(metrics.workloadMemoryRecommendedRequest, chosen);

const statusOf = (id: string): string => withStatus(id, chosen);
const writeCommand = (...flags: readonly string[]): string =>
  [`kubectl evictrank review ${textOf('name_in_command')}`, ...flags, '--write FOLDER'].join(' ');
/** A note that ends with a flag to add gets the whole command. */
const withCommand = (status: string): string =>
  `label_replace(${status}, "note", "$1: ${writeCommand('$2')}", "note", "${flagNotePattern}")`;

const planSteps = [
  ...Object.entries(statuses).map(([id, look]) => ({
    expr: isReady(id) ? labeled(statusOf(id), 'note', writeCommand()) : withCommand(statusOf(id)),
    name: '{{cluster}} {{note}}',
    ...look,
  })),
  {
    expr: ignored,
    name: "{{cluster}} evictrank's settings have an exception for it",
    text: 'Ignored',
    color: colors.neutral,
  },
  {
    expr: `(${withoutStatus}) and ${recommended} and on () ${hasPlan}`,
    name: '{{cluster}} The review leaves its request as it is',
    text: 'No change',
    color: colors.neutral,
  },
  {
    expr: labeled(
      `(${withoutStatus} unless ${recommended}) and on () ${hasPlan}`,
      'note',
      `kubectl evictrank review ${textOf('name_in_command')} --verbose`,
    ),
    name: '{{cluster}} For the reason: {{note}}',
    text: 'No recommendation',
    color: colors.neutral,
  },
];

const step = tileRow({
  title: 'Step to take',
  description:
    'Its status in `evictrank review`. FOLDER is the folder in Git that deploys it, such as the overlay of this cluster. If it is in danger, the command that helps now comes first. Of several clusters, the tiles show the one with the highest peak.',
  noValue: 'No plan yet',
  width: 15,
  values: [
    {
      expr: afterCluster(
        ':',
        `topk by (workload_kind) (1, ${maxBy(`${workloadKey}, step`, select(metrics.dangerPosition.name, chosen, 'step!="",kind!="oom_killed"'))})`,
      ),
      name: '{{cluster}} {{step}}',
      text: 'Now',
      color: colors.warning,
    },
    ...planSteps.map((one) => ({
      ...one,
      expr: afterCluster(textOf('after_cluster'), inShownCluster(one.expr)),
    })),
  ],
}).text(textSizes(14, 22));

const request = workloadValue(metrics.workloadMemoryRequest, chosen);

const amounts = statRow({
  title: 'Request per pod',
  description:
    "Today's memory request, and the new one. Both are the pod's total, including sidecars. Open in evictrank has the amount for the manifest. A limit can hold the new one below what the workload needs. A lower one covers all usage of the days that were read, unless its owner skips them. With fewer than 35, a monthly peak may be missing.",
  noValue: 'Unknown',
  width: 9,
  // The amount is exact, so that it can be compared with a manifest.
  unit: 'suffix:Mi',
  decimals: 0,
  values: [
    {
      name: '{{cluster}} Request',
      expr: inShownCluster(`${request} / ${mebibyte}`),
    },
    {
      name: '{{cluster}} New request',
      expr: inShownCluster(`(${newRequest(chosen)}) / ${mebibyte}`),
    },
    {
      name: '{{cluster}} It covers',
      expr: inShownCluster(
        `${workloadValue(metrics.workloadCoveredDays, chosen)} and (${newRequest(chosen)}) < ${request}`,
      ),
    },
  ],
})
  .text(textSizes(15, 24))
  .overrideByQuery('C', [
    { id: 'unit', value: 'suffix:days' },
    { id: 'mappings', value: mappings({ 1: { text: '1 day' } }) },
  ]);

const ofItsPods = (vector: string): string => `${vector} and on (${podKey}) ${everyPod(chosen)}`;
const rank = select(metrics.podEvictionRiskRank.name, 'basis="now"', itsPods);

const facts = [
  stat({
    title: 'Peak / request',
    description: `The highest working set of a pod in ${theWindow}, divided by today's request.`,
    noValue: 'Unknown',
    width: 5,
    expr: inShownCluster(shownRatio(chosen)),
    unit: 'percentunit',
    decimals: 0,
    level: 'ofRequest',
    shown: ratioNames,
  }),
  nameStat({
    title: 'QoS class',
    description: 'The kubelet ignores it: it evicts by group, then by priority.',
    noValue: 'Unknown',
    width: 4,
    expr: maxBy(
      'qos_class',
      inShownCluster(select(metrics.workloadEarliestRank.name, chosen, 'qos_class!=""')),
    ),
    label: 'qos_class',
  }),
  stat({
    title: 'Pods over request',
    description: 'Now. The kubelet evicts them before any pod that is within its request.',
    noValue: 'Unknown',
    width: 6,
    expr: `count(${maxBy(podKey, ofItsPods(groupOf(`${inNamespace},group="exceeds_request"`)))}) or 0 * count(${groupOf(itsPods)} or ${select(metrics.workloadEarliestRank.name, chosen, 'group="no_pods"')})`,
    shown: zeroIsNone,
    level: 'anyIsOver',
  }),
  stat({
    title: 'Earliest rank',
    description: `Of the pod that is nearest the front on its node now. 1 is evicted first. ${rankMeaning}`,
    noValue: 'Unknown',
    width: 5,
    expr: `min(${workloadRanks(chosen)})`,
    shown: rankNames,
  }),
  dataAge(4),
].map((panel) => panel.height(3));

const today = ({ name }: { readonly name: string }): string =>
  maxBy(workloadKey, atEnd(select(name, chosen)));
const containerKey = `${podNameKey}, container`;
const limits = select('kube_pod_container_resource_limits', 'resource="memory"', itsPods);
const containerCounts = `count by (${podNameKey}) (${maxBy(containerKey, select('kube_pod_container_info', itsPods))})`;
/** A container is killed at its own limit, so the sum over several containers is not drawn. */
const limit = maxBy('cluster', `${limits} and on (${podNameKey}) ${containerCounts} == 1`);
const dashed = { id: 'custom.lineStyle', value: { fill: 'dash', dash: [10, 6] } };
const thick = { id: 'custom.lineWidth', value: 2 };

/** As marks, the kills of a leak would hide the graph. These bars stay at its bottom. */
const killBars = [
  fixedColor(killColor),
  { id: 'unit', value: 'none' },
  { id: 'custom.drawStyle', value: GraphDrawStyle.Bars },
  { id: 'custom.fillOpacity', value: 100 },
  { id: 'custom.axisPlacement', value: AxisPlacement.Hidden },
  { id: 'custom.axisSoftMax', value: 12 },
];

const usage = timeSeries({
  title: 'Usage of each pod',
  description:
    "The highest working set in each step, with today's request and the one after the plan's change, which a limit can hold below what the workload needs. Usage and requests are the pod's total. The limit is that of the time, and is drawn only for pods with one container, not counting native sidecars. A peak before the window is drawn if it holds back a lower request. Red marks are evictions, and cyan bars at the bottom OOM kills. It is read from cAdvisor, so it includes replaced pods and the time before evictrank was installed.",
  noValue: 'Choose a workload at the top. This needs the series of cAdvisor',
  width: 24,
  height: 9,
  unit: 'bytes',
  lines: {
    '{{cluster}} {{pod}}': podPeaks(itsPods),
    '{{cluster}} Limit': limit,
    '{{cluster}} Request': today(metrics.workloadMemoryRequest),
    '{{cluster}} New request': plannedRequest(chosen, atEnd),
    '{{cluster}} Earlier peak': today(metrics.workloadEarlierPeak),
    'OOM kills': `sum(${killsWithRestart(inNamespace, podsIn('pods'))})`,
    'OOM kills without restart': `sum(${killsWithoutRestart(itsPods)})`,
  },
})
  .id(markedPanelId)
  // A step is ten minutes, so that a leak of a few hours keeps its shape.
  .maxDataPoints(6 * hoursOfWeek)
  .interval(minStep)
  .lineWidth(1)
  .legend(legendLine())
  .overrideByQuery('A', [{ id: 'custom.hideFrom', value: { legend: true, tooltip: false, viz: false } }])
  .overrideByQuery('B', [fixedColor(colors.bad), thick])
  .overrideByQuery('C', [fixedColor(colors.over), thick])
  .overrideByQuery('D', [fixedColor(colors.other), thick, dashed])
  .overrideByQuery('E', [fixedColor(colors.neutral), thick, dashed])
  .overrideByQuery('F', killBars)
  .overrideByQuery('G', killBars);

const half = { width: 12, height: 6 } as const;

const ranks = timeSeries({
  ...half,
  title: 'Rank of its pods on their nodes',
  description: `The lowest and the highest rank in each step, since evictrank was installed. 1 is evicted first. If some priorities are unknown, a rank is the earliest possible.`,
  noValue: 'Not ranked: its pods are never evicted, their priority is unknown, or their nodes lack data',
  // A line for each pod is unreadable with more than a few.
  lines: { first: `min(${inStep('min', rank)})`, last: `max(${inStep('max', rank)})` },
  shown: {
    first: { text: 'Nearest the front', color: colors.within },
    last: { text: 'Furthest back', color: colors.neutral },
  },
})
  .maxDataPoints(hoursOfWeek)
  .interval(minStep)
  .lineInterpolation(LineInterpolation.StepAfter)
  .showPoints(VisibilityMode.Always)
  .legend(legendLine());

const seenIn = (group: string): string =>
  maxBy(podNameKey, inStep('max', groupOf(`${itsPods},group="${group}"`)));

const podsByGroup = timeSeries({
  ...half,
  title: 'Pods in each group',
  description:
    'Since evictrank was installed. A pod that was over its request at any time of a step counts as over. The kubelet evicts such pods before any within their request.',
  noValue: 'Not ranked: its nodes lack data',
  style: 'bars',
  lines: Object.fromEntries(
    Object.keys(groups).map((id) => [
      id,
      `count(${seenIn(id)}${id === 'exceeds_request' ? '' : ` unless ${seenIn('exceeds_request')}`})`,
    ]),
  ),
  shown: groups,
})
  .maxDataPoints(hoursOfWeek)
  .interval(minStep)
  .legend(legendLine());

const pods = table({
  title: 'Pods',
  description: `Its current pods. Peak / request covers each pod's own life within the window. ${rankMeaning}`,
  noValue: 'It has no pods now',
  width: 24,
  height: 6,
  sortBy: 'Memory rank',
  columns: {
    ...column.pod,
    ...column.ratio(ofItsPods(podValue(metrics.podMemoryUsageRequestRatio, 'basis="peak"', inNamespace))),
    ...column.qosClass(maxBy(`${podKey}, qos_class`, everyPod(chosen))),
    ...column.group(maxBy(`${podKey}, group`, ofItsPods(groupOf(inNamespace)))),
    ...column.memoryRank(ofItsPods(podRanks(inNamespace, evictableOf(inNamespace)))),
    ...column.node,
  },
});

const clusters = table({
  title: 'Request and step in each cluster',
  description:
    "Amounts are the pod's total, including sidecars. Click the workload for the command of that cluster. A manifest that several clusters share needs the highest of their requests.",
  noValue: 'No workload is chosen at the top',
  width: 24,
  height: 6,
  sortBy: 'Peak',
  descending: true,
  columns: {
    ...column.workload,
    ...column.ratio(shownRatio(chosen)),
    ...column.peak(workloadValue(metrics.workloadMemoryPeak, chosen)),
    ...column.request(request),
    ...column.newRequest(newRequest(chosen)),
    ...column.status(planStatus(chosen)),
  },
});

const hours = statRow({
  title: 'Share of the hours in the window',
  description: 'Hours in which a pod was over its request, and hours for which Prometheus has its usage.',
  noValue: 'Unknown',
  width: 16,
  height: 3,
  unit: 'percentunit',
  values: [
    { name: '{{cluster}} Over request', expr: workloadValue(metrics.workloadTimeOverRequest, chosen) },
    { name: '{{cluster}} With data', expr: workloadValue(metrics.workloadWindowCoverage, chosen) },
  ],
}).text(textSizes(14, 22));

const limitToRaise = stat({
  title: 'Limit to raise',
  description: "Today's limit of a pod, if the recommended request is above it.",
  noValue: 'None known',
  width: 8,
  height: 3,
  unit: 'suffix:Mi',
  decimals: 0,
  expr: `${workloadValue(metrics.workloadMemoryLimitToRaise, chosen)} / ${mebibyte}`,
}).text(textSizes(14, 22));

export const oneWorkload = layOut({
  board: 'workload',
  description: 'How much memory did this workload use this week, and what should change?',
  from: `now-${week}`,
  refresh: '5m',
  pagePath: `workloads/$namespace/\${${'workload:percentencode'}}?kind=\${${'kind_and_cluster:pipe'}}`,
  variables: [variables.cluster, ...ownVariables],
  annotations: [
    marks({
      name: 'Evictions',
      expr: evictedPods(itsPods),
      text: '{{cluster}} {{pod}}',
      isOnMarkedPanel: true,
    }),
  ],
  answer: [step, amounts, ...facts, usage, pods, clusters],
  details: {
    'Ranks and groups since the install': [ranks, podsByGroup],
    'What the step is based on': [hours, limitToRaise],
  },
});
