import { usualClusterLabels } from '../../base/config/cluster-selector.ts';
import { endReasonMetric } from '../../rank/inputs/incidents/failed-runs.ts';
import { oomEventsMetric } from '../../rank/inputs/ledger/sizing-inputs.ts';
import { askSamples } from '../../rank/inputs/queries/ask-in-parts.ts';
import { cgroupLimitMetric, mappedMetric, workingSetMetric } from '../../rank/inputs/queries/memory-kinds.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import type { Collector } from './collectors.ts';
import type { Finding, Probing } from './findings.ts';
import { notChecked } from './not-checked.ts';

interface ExpectedMetric {
  readonly subject: string;
  readonly metric: string;
  readonly expectedWith: string;
  /** Narrows `expectedWith`. */
  readonly matcher?: string;
  readonly cost: string;
}

/** Each `metric` counts as missing if it has no series although its `expectedWith` metric has a value above 0. */
const reviewMetrics: readonly ExpectedMetric[] = [
  {
    subject: 'oom_events',
    metric: oomEventsMetric,
    expectedWith: 'container_memory_working_set_bytes',
    cost: 'OOM kills that do not restart a container are not found.',
  },
  {
    subject: 'oom_kills',
    metric: endReasonMetric,
    expectedWith: 'kube_pod_status_phase',
    matcher: 'phase="Succeeded"',
    cost: 'OOM kills that end a pod, as in a Job, are not found. A job with a failed run gets no lower request.',
  },
];

/** These metrics are reported as missing only if the collector is known to drop them, because not every runtime exports them. */
const droppedMetrics = [
  {
    subject: 'cgroup_limits',
    metric: cgroupLimitMetric,
    cost: 'Pods near a pod-level limit, or near a limit with a pending resize, are not listed as dangers.',
  },
  {
    subject: 'pod_mapped',
    metric: mappedMetric,
    cost: "The kernel's order can be wrong for pods with shared memory.",
  },
  {
    subject: 'high_water_marks',
    metric: 'container_memory_max_usage_bytes',
    cost: 'The cause of an OOM kill after a sudden spike stays unknown.',
  },
].map((row) => ({ ...row, expectedWith: workingSetMetric }));

/** Reports missing series and unused cluster labels that leave gaps in the review or the alerts. */
export async function findHistoryLimits(
  probing: Probing,
  collector: Collector | undefined,
): Promise<Finding[]> {
  const found = await Promise.all([
    reviewGaps(probing, collector).catch(notChecked('oom_kills', 'the series for OOM kills')),
    unknownClusterLabel(probing).catch(notChecked('cluster', 'cluster labels')),
  ]);
  return found.flat();
}

async function reviewGaps(
  { client, scope, evaluatedAtMs: timeMs }: Probing,
  collector: Collector | undefined,
): Promise<Finding[]> {
  const dropped = droppedMetrics.filter(({ metric }) => collector?.leavesOut.test(metric));
  const found = [...reviewMetrics, ...dropped].map(
    async ({ subject, metric, expectedWith, matcher, cost }: ExpectedMetric): Promise<Finding[]> => {
      const query = `max(${series(scope, expectedWith, ...(matcher ? [matcher] : []))}) > 0 unless group(${series(scope, metric)})`;
      if ((await askSamples('check', query, { client, scope, timeMs })).length === 0) return [];
      return [
        {
          severity: 'note',
          subject,
          message: `no series of ${metric}. ${cost}`,
          remedy: `keep ${metric}`,
          missingMetrics: [metric],
        },
      ];
    },
  );
  return (await Promise.all(found)).flat();
}

async function unknownClusterLabel({ client, scope, evaluatedAtMs: timeMs }: Probing): Promise<Finding[]> {
  if (scope.labels.ksm.cluster !== undefined) return [];
  const query = `group by (${usualClusterLabels.join(', ')}) (${series(scope, 'kube_pod_info')})`;
  const found = await askSamples('check', query, { client, scope, timeMs });
  return usualClusterLabels.flatMap((label): Finding[] => {
    const { size } = new Set(found.flatMap(({ labels }) => labels[label] ?? []));
    // `findMixedClusters` reports several values of `cluster`. One value of another label does no harm.
    if (label === 'cluster' ? size !== 1 : size < 2) return [];
    const cost =
      size === 1
        ? 'Unless the scrape of evictrank adds the same label, alerts and dashboards cannot name evicted or OOM-killed pods.'
        : `It has ${size} values, so nodes and pods with the same name may be mixed up.`;
    return [
      {
        severity: 'note',
        subject: 'cluster',
        message: `kube_pod_info has the label ${label}, which evictrank does not use. ${cost}`,
        remedy: `set --labels.cluster=${label}`,
      },
    ];
  });
}
