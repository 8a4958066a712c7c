import { workloadKey } from '../../../src/alerts/promql.ts';
import { maxBy, select } from '../../../src/prometheus/promql.ts';
import { metrics } from '../../../src/service/metrics/catalogue.ts';
import { layOut, variables } from '../layout.ts';
import { links } from '../links.ts';
import { colors } from '../look.ts';
import { stat, timeSeries } from '../panels.ts';
import { podPanels } from '../pod-panels.ts';
import {
  evictablePods,
  inNamespaces,
  neverEvictedWorkloads,
  ofChosenWorkloads,
  ofEvictableWorkloads,
  podOfWorkload,
  podValue,
  workloadValue,
} from '../queries.ts';
import { table } from '../table.ts';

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

/** A table of the workloads that `first` finds. */
const sizing = (
  title: string,
  {
    description,
    column,
    first,
    showsLeaks,
  }: {
    readonly description: string;
    readonly column: string;
    readonly first: string;
    readonly showsLeaks?: true;
  },
) => {
  const found = `topk(200, ${first})`;
  const only = (vector: string): string => `${vector} and on (${workloadKey}) ${found}`;
  return table({
    title,
    description,
    noValue: `No such workload. Or: ${noRecommendation}`,
    width: 24,
    height: 10,
    sortBy: column,
    descending: true,
    columns: {
      [column]: { expr: found, ...bytes },
      Namespace: { label: 'namespace' },
      Kind: { label: 'workload_kind' },
      Workload: { label: 'workload', links: links.workload },
      Replicas: { expr: only(replicas) },
      Request: { expr: only(request), ...bytes },
      Peak: { expr: only(peak), ...bytes },
      Recommended: { expr: only(recommended), ...bytes },
      'Limit to raise': { expr: only(workloadValue(metrics.workloadMemoryLimitToRaise)), ...bytes },
      'Hours with data': { expr: only(workloadValue(metrics.workloadWindowCoverage)), unit: 'percentunit' },
      'Peak / request then': {
        expr: only(workloadValue(metrics.workloadMemoryPeakRequestRatio)),
        unit: 'percentunit',
        level: 'ofRequest',
      },
      'Time over request': {
        expr: only(workloadValue(metrics.workloadTimeOverRequest)),
        unit: 'percentunit',
        level: 'timeOverRequest',
      },
      ...(showsLeaks && {
        'Leak per hour': { expr: only(workloadValue(metrics.workloadMemoryLeak)), ...bytes },
      }),
    },
  });
};

const totals = [
  stat({
    title: 'Requested',
    description: 'Memory request of each chosen workload times its pods.',
    width: 6,
    expr: `sum(${request} * ${replicas})`,
    ...bytes,
  }),
  stat({
    title: 'Recommended',
    description:
      'What they would request by the recommendation: the peak of the window plus a margin. Workloads without a recommendation keep their request.',
    noValue: noRecommendation,
    width: 6,
    expr: `sum((${recommended} and ${request} or ${request}) * ${replicas}) and sum(${recommended})`,
    ...bytes,
  }),
  stat({
    title: 'Requested too little',
    description: 'By how much requests are too low, including those of pods that are never evicted.',
    noValue: noRecommendation,
    width: 6,
    expr: `sum(${missing}) or 0 * sum(${recommended})`,
    ...bytes,
    level: 'noneIsGoodElseBad',
  }),
  stat({
    title: 'Requested too much',
    description: 'By how much requests are too high: memory that no other pod can request.',
    noValue: noRecommendation,
    width: 6,
    expr: `sum(${unused}) or 0 * sum(${recommended})`,
    ...bytes,
  }),
];

const recommendations = [
  sizing('Requests too low', {
    description:
      'Raise these before you lower others: the kubelet evicts pods over their request first, whatever their priority. Request, peak and recommendation are per pod.',
    column: 'Requested too little',
    first: ofEvictableWorkloads(missing),
    showsLeaks: true,
  }),
  sizing('Requests too high', {
    description: 'Workloads with the most memory requested beyond the recommendation.',
    column: 'Requested too much',
    first: ofEvictableWorkloads(unused),
  }),
  sizing('Never evicted', {
    description:
      'Static and system-critical pods are never evicted. If they request too little, the scheduler overfills their node and other pods are evicted. Excess is peak minus request, summed over the current pods. The kind Node groups the static pods of a node.',
    column: 'Excess',
    // Pod by pod, because the static pods of a node are not replicas of each other.
    first: `sum by (${workloadKey}) (${podOfWorkload(`${podValue(metrics.podMemoryPeak, inNamespaces)} - ${podRequest}`)}) and on (${workloadKey}) ${neverEvictedWorkloads} unless on (${workloadKey}) ${ignored}`,
  }),
];

const history = [
  timeSeries({
    title: 'Requests and usage',
    description: 'Sums over the pods of the chosen workloads.',
    width: 12,
    height: 9,
    ...bytes,
    lines: { Requests: `sum(${podOfWorkload(podRequest)})`, Usage: `sum(${podOfWorkload(podUsage)})` },
    shown: {
      Requests: { text: 'Requests', color: colors.neutral },
      Usage: { text: 'Usage', color: colors.within },
    },
  }),
  timeSeries({
    title: 'Usage relative to request, by pod',
    description:
      'The twenty pods that use the largest share of their request at each moment. Above 100% they are evicted first.',
    noValue: 'No pod of the chosen workloads has a memory request',
    width: 12,
    height: 9,
    unit: 'percentunit',
    lines: {
      '{{cluster}} {{namespace}}/{{pod}}': `topk(20, ${podOfWorkload(`${podUsage} / (${podRequest} > 0) and ${evictablePods}`)})`,
    },
  }),
];

export const workloads = layOut({
  board: 'workloads',
  description: 'Do requests fit what workloads use, and what should they be?',
  from: 'now-7d',
  // Its graphs read a week of every chosen pod.
  refresh: '15m',
  variables: [variables.cluster, variables.namespace, variables.workload],
  rows: {
    'Peaks and requests': podPanels,
    Totals: totals,
    Recommendations: recommendations,
    'Over time': history,
  },
});
