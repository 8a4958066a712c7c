import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { workloadKey } from '../../../src/alerts/promql.ts';
import { maxBy, select } from '../../../src/prometheus/promql.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors } from '../look.ts';
import { timeSeries } from '../panels.ts';
import { podPanels } from '../pod-panels.ts';
import { inClusters, ofChosenWorkloads, workloadValue } from '../queries.ts';
import { stat } from '../stats.ts';
import { type Columns, table } from '../table.ts';

const request = workloadValue(metrics.workloadMemoryRequest);
const peak = workloadValue(metrics.workloadMemoryPeak);
const recommended = workloadValue(metrics.workloadMemoryRecommendedRequest);
const replicas = workloadValue(metrics.workloadReplicas);
const ignored = maxBy(
  workloadKey,
  select(metrics.workloadException.name, 'exception="ignore"', ofChosenWorkloads),
);
const noRecommendation = 'Too little history';
const ofAll = ({ name }: { readonly name: string }): string => select(name, inClusters);
const difference = `(${select(metrics.workloadMemoryRecommendedRequest.name, ofChosenWorkloads)} - ${ofAll(metrics.workloadMemoryRequest)}) * ${ofAll(metrics.workloadReplicas)}`;
const change = maxBy(workloadKey, difference);
/** Only workloads that are never evicted have that total. */
const changeOfEvictable = maxBy(workloadKey, `${difference} unless ${ofAll(metrics.workloadTotalExcess)}`);
const bytes = { unit: 'bytes' } as const;

interface Sizing {
  readonly title: string;
  readonly description: string;
  /** Title of the column of `first`, by which workloads are chosen and sorted. */
  readonly amount: string;
  readonly barColor: string;
  readonly first: string;
  /** The last columns, given a function that selects a metric of the listed workloads. */
  readonly more: (of: (metric: { readonly name: string }) => string) => Columns;
}

/** A table of the workloads that `first` finds. */
function sizing({ amount, barColor, first, more, ...spec }: Sizing): PanelBuilder {
  const found = `topk(200, ${first})`;
  const only = (vector: string): string => `${vector} and ${found}`;
  return table({
    ...spec,
    noValue: 'No such workload, or the history is too short for a recommendation',
    width: 24,
    height: 7,
    sortBy: amount,
    descending: true,
    columns: {
      Workload: { label: 'workload', links: links.workload },
      [amount]: { expr: found, ...bytes, barColor },
      Namespace: { label: 'namespace' },
      Pods: { expr: only(replicas) },
      Request: { expr: only(request), ...bytes },
      Recommended: { expr: only(recommended), ...bytes, pixels: 125 },
      Peak: { expr: only(peak), ...bytes },
      'Peak / request': {
        expr: only(workloadValue(metrics.workloadMemoryPeakRequestRatio)),
        unit: 'percentunit',
        level: 'ofRequest',
      },
      ...more((metric) => only(workloadValue(metric))),
    },
  });
}

const totals = [
  stat({
    title: 'Requested',
    description: 'Memory requests of the pods of the chosen workloads.',
    width: 5,
    expr: `sum(${workloadValue(metrics.workloadTotalRequest)})`,
    ...bytes,
  }),
  stat({
    title: 'Used',
    description: 'Working sets of the same pods, where they are known.',
    width: 5,
    expr: `sum(${workloadValue(metrics.workloadTotalUsage)})`,
    ...bytes,
  }),
  stat({
    title: 'To add',
    description: 'By how much requests are too low, including those of pods that are never evicted.',
    noValue: noRecommendation,
    width: 5,
    expr: `sum(${change} > 0) or 0 * sum(${recommended})`,
    ...bytes,
    level: 'noneIsGood',
  }),
  stat({
    title: 'To free',
    description: 'By how much requests are too high: memory that no other pod can request.',
    noValue: noRecommendation,
    width: 5,
    expr: `sum(-${change} > 0) or 0 * sum(${recommended})`,
    ...bytes,
  }),
  dataAge(4),
].map((panel) => panel.height(3));

const changes = [
  sizing({
    title: 'Requests to raise',
    description:
      'Raise these before you lower others: the kubelet evicts pods over their request first, whatever their priority. A workload that never exceeded its request is listed if the request leaves too little margin. Request, recommendation and peak are per pod. Peak / request uses the request of that hour. Time over is the share of time over the request.',
    amount: 'To add',
    barColor: colors.over,
    first: `${changeOfEvictable} > 0`,
    more: (of) => ({
      'Time over': {
        expr: of(metrics.workloadTimeOverRequest),
        unit: 'percentunit',
        level: 'timeOverRequest',
      },
      'Limit to raise': { expr: of(metrics.workloadMemoryLimitToRaise), ...bytes },
      'Leak per hour': { expr: of(metrics.workloadMemoryLeak), ...bytes },
    }),
  }),
  sizing({
    title: 'Requests to lower',
    description:
      'Workloads with the most memory requested beyond the recommendation. Request, recommendation and peak are per pod.',
    amount: 'To free',
    barColor: colors.within,
    first: `-${changeOfEvictable} > 0`,
    more: (of) => ({ 'Hours with data': { expr: of(metrics.workloadWindowCoverage), unit: 'percentunit' } }),
  }),
];

const neverEvicted = table({
  title: 'Never evicted',
  description:
    'Static and system-critical pods are never evicted. If they request too little, the scheduler overfills their node and other pods are evicted. Excess is peak minus request, summed over the current pods. Static pods are listed under the name of their node.',
  noValue: 'No such workload, or the history is not read yet',
  width: 24,
  height: 6,
  sortBy: 'Excess',
  descending: true,
  columns: {
    Workload: { label: 'workload', links: links.workload },
    Excess: {
      expr: `topk(200, ${workloadValue(metrics.workloadTotalExcess)} unless ${ignored})`,
      barColor: colors.over,
      ...bytes,
    },
    Namespace: { label: 'namespace' },
    Kind: { label: 'workload_kind', shown: { Node: { text: 'Static pods', color: 'text' } } },
  },
});

const status = maxBy(`${workloadKey}, status`, select(metrics.workloadPlanStatus.name, ofChosenWorkloads));
const patch = `${workloadValue(metrics.workloadPlanChange)} or 0 * ${workloadValue(metrics.workloadPlanStatus)}`;

const plan = table({
  title: 'The plan',
  description:
    'The status of each workload in evictrank review, and what its patch adds to the requests of all its pods. Without a patch, that is 0.',
  noValue: 'No workload needs a change, or the service has no plan',
  width: 24,
  height: 7,
  sortBy: 'Change',
  descending: true,
  columns: {
    Workload: { label: 'workload', links: links.workload },
    Change: { expr: `topk(200, ${status} * on (${workloadKey}) group_left () (${patch}))`, ...bytes },
    Namespace: { label: 'namespace' },
    Status: { label: 'status' },
  },
});

/** One for each hour of a week. Grafana would ask for one per pixel. */
const historyPoints = 7 * 24;

const history = timeSeries({
  title: 'Requests and usage',
  description: 'Sums over the pods of the chosen workloads.',
  width: 24,
  height: 7,
  ...bytes,
  lines: {
    Requests: `sum(${workloadValue(metrics.workloadTotalRequest)})`,
    Usage: `sum(${workloadValue(metrics.workloadTotalUsage)})`,
  },
  shown: {
    Requests: { text: 'Requests', color: colors.neutral },
    Usage: { text: 'Usage', color: colors.within },
  },
}).maxDataPoints(historyPoints);

export const workloads = layOut({
  board: 'workloads',
  description: 'Do requests fit what workloads use, and what should they be?',
  from: 'now-7d',
  // Its graph reads a week of every chosen workload.
  refresh: '15m',
  variables: [variables.cluster, variables.namespace, variables.workload],
  answer: [...totals, history, ...changes],
  rows: {
    'What does the review patch?': [plan],
    'How do peaks compare with requests?': [...podPanels, neverEvicted],
  },
});
