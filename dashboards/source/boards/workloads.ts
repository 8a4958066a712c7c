import { BigValueTextMode, VisibilityMode } from '@grafana/grafana-foundation-sdk/common';
import { maxBy, select } from '../../../src/base/prometheus/promql.ts';
import { podNameKey, workloadKey } from '../../../src/show/alerts/promql.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { evictingNodes } from '../danger-panels.ts';
import { orZero, patchChange, peakOverRequest, ratioAlerts } from '../fit-queries.ts';
import { hiddenList } from '../hidden-lists.ts';
import { layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors, counted, mappings, zeroIsNone } from '../look.ts';
import { fixedColor, hoursOfWeek, minStep, timeSeries, week } from '../panels.ts';
import { ofPickedAlerts, ofPickedWorkloads, ofTeams } from '../pickers.ts';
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
import { atEnd, highestBy, inNamespaces, labeled, notStatic, ofChosenWorkloads } from '../queries.ts';
import { stat, statRow, textSizes } from '../stats.ts';
import { statusHistory } from '../status-history.ts';
import { changeTable, workloadTable } from '../workload-tables.ts';

const listed = `${ofChosenWorkloads},${notStatic}`;
const change = patchChange(ofChosenWorkloads);
const bytes = { unit: 'bytes' } as const;

const alerts = maxBy(workloadKey, select('ALERTS', `alertname=~"${ratioAlerts}"`, ofChosenWorkloads));

const tiles = [
  evictingNodes,
  podsOverRequest,
  stat({
    title: 'Ratio alerts',
    // The icon of a description would cut the title on a laptop.
    description: '',
    noValue: 'None seen',
    width: 4,
    expr: `count(${ofPickedAlerts(alerts)})`,
    ...counted('workload'),
    level: 'anyIsWarning',
  }),
  statRow({
    title: 'Patches add / free',
    description:
      'What the patches of `evictrank review` add to requests that are too low, and what they free. Changes that need a decision first, or would evict pods, have no patch and are not counted.',
    noValue: 'No plan yet',
    width: 6,
    ...bytes,
    values: [
      { name: 'Add', expr: orZero(`sum(${ofPickedWorkloads(`${change} > 0`)})`) },
      { name: 'Free', expr: orZero(`sum(${ofPickedWorkloads(`-${change} > 0`)})`) },
    ],
  })
    .textMode(BigValueTextMode.Value)
    .overrideByQuery('A', [fixedColor(colors.over)])
    .overrideByQuery('B', [fixedColor(colors.within)])
    .mappings(mappings(zeroIsNone)),
  dataAge(4),
].map((panel) => panel.height(2).text(textSizes(13, 20)));

const running = `on (${workloadKey}) ${select(metrics.workloadReplicas.name, inNamespaces)}`;

const maxRows = 8;
const worst = `topk(${maxRows}, ${ofPickedWorkloads(`${peakOverRequest(listed)} < Inf and ${running}`)})`;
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
  title: `Peak / request by hour, for the ${maxRows} highest`,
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
});

const sumOf = (metric: { readonly name: string }): string =>
  `sum(${ofTeams(highestBy(workloadKey, metric, ofChosenWorkloads))})`;

const sums = timeSeries({
  title: 'Requests and usage, in all classes and groups',
  description:
    "The sum of each chosen workload's highest amount in each step, since evictrank was installed.",
  noValue: 'The graph begins up to an hour after the install. Choose a shorter time range',
  width: 24,
  height: 8,
  ...bytes,
  lines: { Requests: sumOf(metrics.workloadTotalRequest), Usage: sumOf(metrics.workloadTotalUsage) },
  colorsByEnding: { Requests: colors.other, Usage: colors.within },
})
  .maxDataPoints(hoursOfWeek)
  .interval(minStep)
  .showPoints(VisibilityMode.Always);

/** The web UI filters by one name, so a picker with "All" or several values is left out. */
const pageFilters = hiddenList(
  'page_filters',
  `label_join(${['cluster', 'team', 'namespace'].reduce(
    (inner, name) =>
      `label_replace(${labeled(inner, name, `$${name}`)}, "${name}", "${name}=$1", "${name}", "([a-zA-Z0-9_-]+)|.*")`,
    'vector(1)',
  )}, "text", "&", "cluster", "team", "namespace")`,
  'text',
);

export const workloads = layOut({
  board: 'workloads',
  description: 'Do requests fit the week?',
  from: `now-${week}`,
  refresh: '15m',
  pagePath: `workloads?\${${'page_filters:pipe'}}`,
  variables: [
    variables.cluster,
    variables.team,
    variables.namespace,
    variables.workload,
    variables.qosClass,
    variables.group,
    ...worstVariables,
    pageFilters,
  ],
  answer: [...tiles, workloadTable, podTable, changeTable, ...podCharts],
  details: {
    'Pods that are never evicted, or not ranked': [unrankedTable],
    'The week, hour by hour': [history],
    Totals: [overRequestGraph, sums],
  },
});
