import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { workloadKey } from '../../../src/alerts/promql.ts';
import { maxBy, select } from '../../../src/prometheus/promql.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { dataAge } from '../age-panel.ts';
import { layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors } from '../look.ts';
import { stat, timeSeries } from '../panels.ts';
import { podPanels } from '../pod-panels.ts';
import {
  inNamespaces,
  neverEvictedWorkloads,
  ofChosenWorkloads,
  ofEvictableWorkloads,
  podValue,
  sumOfChosen,
  sumOfWorkload,
  workloadValue,
} from '../queries.ts';
import { type Columns, table } from '../table.ts';

const request = workloadValue(metrics.workloadMemoryRequest);
const peak = workloadValue(metrics.workloadMemoryPeak);
const recommended = workloadValue(metrics.workloadMemoryRecommendedRequest);
const replicas = workloadValue(metrics.workloadReplicas);
const ignored = maxBy(
  workloadKey,
  select(metrics.workloadException.name, 'exception="ignore"', ofChosenWorkloads),
);
const noRecommendation =
  'No recommendation yet: the history is too short or not read yet. See the dashboard "evictrank itself"';

/** Recommendation beyond the request, over all replicas. */
const missing = `(${recommended} - ${request}) * ${replicas} > 0`;
/** Request beyond the recommendation, over all replicas. */
const unused = `(${request} - ${recommended}) * ${replicas} > 0`;
const podUsage = podValue(metrics.podMemoryUsage, inNamespaces);
const podRequest = podValue(metrics.podMemoryRequest, inNamespaces);
const bytes = { unit: 'bytes' } as const;

interface Sizing {
  readonly title: string;
  readonly description: string;
  /** Title of the column of `first`, by which workloads are chosen and sorted. */
  readonly amount: string;
  readonly first: string;
  /** The last columns, given a function that selects a metric of the listed workloads. */
  readonly more: (of: (metric: { readonly name: string }) => string) => Columns;
}

/** A table of the workloads that `first` finds. */
function sizing({ amount, first, more, ...spec }: Sizing): PanelBuilder {
  const found = `topk(200, ${first})`;
  const only = (vector: string): string => `${vector} and on (${workloadKey}) ${found}`;
  return table({
    ...spec,
    noValue: 'No such workload, or the history is too short for a recommendation',
    width: 24,
    height: 8,
    sortBy: amount,
    descending: true,
    columns: {
      Namespace: { label: 'namespace' },
      Workload: { label: 'workload', links: links.workload },
      [amount]: { expr: found, ...bytes },
      Pods: { expr: only(replicas), pixels: 80 },
      Request: { expr: only(request), ...bytes },
      Recommended: { expr: only(recommended), ...bytes, pixels: 140 },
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
    description: 'Memory request of each chosen workload times its pods.',
    width: 5,
    expr: `sum(${request} * ${replicas})`,
    ...bytes,
  }),
  stat({
    title: 'Recommended',
    description:
      'What they would request by the recommendation: the peak of the window plus a margin. Workloads without a recommendation keep their request.',
    noValue: noRecommendation,
    width: 5,
    expr: `sum((${recommended} and ${request} or ${request}) * ${replicas}) and sum(${recommended})`,
    ...bytes,
  }),
  stat({
    title: 'To add',
    description: 'By how much requests are too low, including those of pods that are never evicted.',
    noValue: noRecommendation,
    width: 5,
    expr: `sum(${missing}) or 0 * sum(${recommended})`,
    ...bytes,
    level: 'noneIsGood',
  }),
  stat({
    title: 'To free',
    description: 'By how much requests are too high: memory that no other pod can request.',
    noValue: noRecommendation,
    width: 5,
    expr: `sum(${unused}) or 0 * sum(${recommended})`,
    ...bytes,
  }),
  dataAge(4),
];

const changes = [
  sizing({
    title: 'Requests to raise',
    description:
      'Raise these before you lower others: the kubelet evicts pods over their request first, whatever their priority. A workload that never exceeded its request is listed if the request leaves too little margin. Request, recommendation and peak are per pod. Peak / request uses the request of that hour.',
    amount: 'To add',
    first: ofEvictableWorkloads(missing),
    more: (of) => ({
      'Time over request': {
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
    first: ofEvictableWorkloads(unused),
    more: (of) => ({ 'Hours with data': { expr: of(metrics.workloadWindowCoverage), unit: 'percentunit' } }),
  }),
];

const neverEvicted = sizing({
  title: 'Never evicted',
  description:
    'Static and system-critical pods are never evicted. If they request too little, the scheduler overfills their node and other pods are evicted. Excess is peak minus request, summed over the current pods. Static pods are listed under the name of their node.',
  amount: 'Excess',
  // Pod by pod, because the static pods of a node are not replicas of each other.
  first: `${sumOfWorkload(metrics.workloadTotalExcess, `${podValue(metrics.podMemoryPeak, inNamespaces)} - ${podRequest}`)} and on (${workloadKey}) ${neverEvictedWorkloads} unless on (${workloadKey}) ${ignored}`,
  more: (of) => ({
    'Limit to raise': { expr: of(metrics.workloadMemoryLimitToRaise), ...bytes },
    Kind: { label: 'workload_kind', shown: { Node: { text: 'Static pods', color: 'text' } } },
  }),
});

/** One for each hour of a week. Every point joins all chosen pods, and Grafana would ask for one per pixel. */
const historyPoints = 7 * 24;

const history = timeSeries({
  title: 'Requests and usage',
  description: 'Sums over the pods of the chosen workloads.',
  width: 24,
  height: 7,
  ...bytes,
  lines: {
    Requests: sumOfChosen(metrics.workloadTotalRequest, podRequest),
    Usage: sumOfChosen(metrics.workloadTotalUsage, podUsage),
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
  // Its graphs read a week of every chosen pod.
  refresh: '15m',
  variables: [variables.cluster, variables.namespace, variables.workload],
  answer: [...totals, ...changes],
  rows: {
    'How do peaks compare with requests?': podPanels,
    'Which workloads are never evicted?': [neverEvicted],
    'Over time': [history],
  },
});
