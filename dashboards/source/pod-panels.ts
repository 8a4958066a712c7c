/** The panels of the Workloads dashboard that compare the peaks of pods with their requests. */

import { podKey, podNameKey } from '../../src/alerts/promql.ts';
import { maxBy, minBy, select } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { peakRangeLabel } from '../../src/service/metrics/sum-gauges.ts';
import { links } from './links.ts';
import { colors, groups, withoutRequest } from './look.ts';
import { barGauge } from './panels.ts';
import { anyOf, groupOf, inClusters, inNamespaces, ofChosenWorkloads } from './queries.ts';
import { ratioColumns, table } from './table.ts';
import { ofTeams } from './teams.ts';

// The table reads only series that every pod has with --metrics.compact.

const mostPods = 1000;
const ratio = select(metrics.podMemoryUsageRequestRatio.name, 'basis="peak"');
/** One of the two has the pod's workload and class, depending on that setting. */
const described = (matchers: string): string =>
  anyOf('evictrank_pod_', [metrics.podInfo, metrics.podComparatorGroup], matchers);
/** A ranked pod without a ratio comes first. */
const order = minBy(
  podNameKey,
  `${ratio} or 0*${metrics.podEvictionRiskRank.name}+${withoutRequest.toExponential()}`,
);
const rows = `topk(${mostPods}, ${order} and on (${podNameKey}) (${ofTeams(described(ofChosenWorkloads))}))`;
const listed = (vector: string): string => `${vector} and on (${podNameKey}) ${rows}`;
/** Once peaks are known, a pod over its request lacks a ratio only if that request is 0. */
const hasKnownRatio = `${ratio} or ${select(metrics.podComparatorGroup.name, 'group="exceeds_request"')} and on (cluster) ${metrics.podMemoryPeak.name}`;

export const podTableTitle = `Pods by peak / request (the first ${mostPods.toLocaleString('en-US')})`;

export const podTable = table({
  title: podTableTitle,
  description:
    "Peak / request is the pod's highest working set in the window, 7 days by default, divided by its memory request. A young pod has only its own life. The group says whether the pod is over its request now. Rank 1 is evicted first if the node runs out of memory. To see further pods, choose a team, namespace or workload at the top.",
  noValue: 'No pod matches the choices at the top',
  width: 24,
  height: 10,
  sortBy: 'Peak / request',
  descending: true,
  labels: [
    listed(maxBy(`${podKey}, qos_class`, described('workload!=""'))),
    listed(maxBy(`${podNameKey}, group`, groupOf(inNamespaces))),
  ],
  columns: {
    Pod: { label: 'pod', links: links.pod },
    ...ratioColumns(`${rows} and on (${podNameKey}) (${hasKnownRatio})`),
    'QoS class': { label: 'qos_class', pixels: 130 },
    Group: { label: 'group', shown: groups, pixels: 140 },
    Rank: {
      expr: listed(minBy(podNameKey, select(metrics.podEvictionRiskRank.name, 'basis="now"', inNamespaces))),
    },
    Namespace: { label: 'namespace' },
    Node: { label: 'node', links: links.node },
  },
});

const ofClusters = ({ name }: { readonly name: string }, ...matchers: readonly string[]): string =>
  `sum(${maxBy('cluster', select(name, inClusters, ...matchers))})`;
const upTo = (end: number): string => ofClusters(metrics.podsByPeak, `up_to="${peakRangeLabel(end)}"`);

export const distribution = barGauge({
  title: 'Pods by peak / request, all namespaces',
  description:
    'Above 100%, a pod is among the first to be evicted at its peak. Far below, it reserves memory that it never uses. Without pods that are never evicted.',
  noValue: 'Too little history',
  width: 10,
  height: 8,
  bars: {
    'No request': { expr: ofClusters(metrics.podsByPeak, 'up_to="no_request"'), color: colors.over },
    '> 150%': { expr: upTo(Number.POSITIVE_INFINITY), color: colors.over },
    '100–150%': { expr: upTo(1.5), color: colors.over },
    '75–100%': { expr: upTo(1), color: colors.within },
    '50–75%': { expr: upTo(0.75), color: colors.within },
    '25–50%': { expr: upTo(0.5), color: colors.within },
    'Up to 25%': { expr: upTo(0.25), color: colors.within },
  },
});
