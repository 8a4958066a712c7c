/** The panels of the Workloads dashboard that compare the peaks of pods with their requests. */
import { everyPod, nodeKey, podKey, workloadKey } from '../../src/alerts/promql.ts';
import { maxBy, select, sumBy } from '../../src/prometheus/promql.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { peakRangeLabel } from '../../src/service/metrics/compact-gauges.ts';
import { links } from './links.ts';
import { colors, groups, noRequest, noRequestValue } from './look.ts';
import { barGauge } from './panels.ts';
import { qosTable } from './qos-panel.ts';
import {
  chosenPods,
  compactClusters,
  evictablePods,
  groupOf,
  inClusters,
  inNamespaces,
  ofChosenWorkloads,
  ofEvictableWorkloads,
  podValue,
  withLabels,
  workloadValue,
} from './queries.ts';
import { table } from './table.ts';

const mostPods = 1000;
const mostWorkloads = 8;
const noPeak = 'No peak is known: the history is not read yet, or the chosen pods are never evicted';

const request = podValue(metrics.podMemoryRequest, inNamespaces);
const peak = podValue(metrics.podMemoryPeak, inNamespaces);
const ratio = podValue(metrics.podMemoryUsageRequestRatio, 'basis="peak"', inNamespaces);
const rank = (basis: string, matchers = inNamespaces): string =>
  podValue(metrics.podEvictionRiskRank, `basis="${basis}"`, matchers);
const evictable = (vector: string): string => `(${vector}) and ${evictablePods}`;
const withClass = (vector: string): string => withLabels(`(${vector})`, 'qos_class', chosenPods);

const excess = `${peak} - ${request}`;
/** Pods without a known peak are listed too. */
const listed = `topk(${mostPods}, ${evictable(`${excess} or 0 * ${maxBy(podKey, chosenPods)}`)})`;
const ofListed = (vector: string): string => `(${vector}) and ${listed}`;
const withGroup = withLabels(listed, 'group', groupOf(inNamespaces));

const podTable = table({
  title: 'Pods',
  description: `Peak and time over request cover the window of evictrank, 7 days by default. Peak / request and time over request use the request of each hour. Excess is peak minus the current request. Rank 1 is evicted first on its node; rank at peak assumes that every pod is at its peak. Lists the ${mostPods} pods with the highest excess, without those that are never evicted. With --metrics.compact, only the pods with the highest excess of the cluster and of each workload have amounts.`,
  noValue: 'No pod of the chosen workloads can be evicted, or evictrank is not scraped',
  width: 24,
  height: 13,
  sortBy: 'Excess',
  descending: true,
  // A pod on a node without data has no group.
  labels: withClass(`${withGroup} or on (${podKey}) ${listed}`),
  columns: {
    Namespace: { label: 'namespace' },
    Pod: { label: 'pod', links: links.pod },
    Request: { expr: ofListed(request), unit: 'bytes' },
    Peak: { expr: ofListed(peak), unit: 'bytes' },
    Excess: { expr: ofListed(excess), unit: 'bytes' },
    'Peak / request': {
      expr: ofListed(`${ratio} or (${request} == 0) + ${noRequestValue}`),
      unit: 'percentunit',
      level: 'ofRequest',
      shown: noRequest,
    },
    'Time over request': {
      expr: ofListed(podValue(metrics.podTimeOverRequest, inNamespaces)),
      unit: 'percentunit',
      level: 'timeOverRequest',
    },
    'QoS class': { label: 'qos_class' },
    Group: { label: 'group', shown: groups },
    Rank: { expr: ofListed(rank('now')) },
    'Rank at peak': { expr: ofListed(rank('peak')) },
    Node: { label: 'node', links: links.node, pixels: 130 },
  },
});

const workloadPeak = workloadValue(metrics.workloadMemoryPeak);
const workloadRequest = workloadValue(metrics.workloadMemoryRequest);
const furthest = `topk(${mostWorkloads}, ${ofEvictableWorkloads(`abs(${workloadPeak} - ${workloadRequest})`)})`;
const ofFurthest = (vector: string): string => `${vector} and on (${workloadKey}) ${furthest}`;

// Grafana scales bars to the largest number in the table, so it has only bytes.
const peakAgainstRequest = table({
  title: 'Peak against request',
  description: `Request and peak per pod on one scale, for the ${mostWorkloads} workloads where they differ most.`,
  noValue: noPeak,
  width: 16,
  height: 10,
  sortBy: 'Over request',
  descending: true,
  columns: {
    Namespace: { label: 'namespace' },
    Workload: { label: 'workload', links: links.workload, pixels: 180 },
    Request: { expr: ofFurthest(workloadRequest), unit: 'bytes', barColor: colors.neutral },
    Peak: { expr: ofFurthest(workloadPeak), unit: 'bytes', barColor: colors.neutral },
    'Over request': {
      expr: ofFurthest(`clamp_min(${workloadPeak} - ${workloadRequest}, 0)`),
      unit: 'bytes',
      barColor: colors.over,
    },
  },
});

const replicasOf = (matchers: string): string =>
  sumBy('cluster', maxBy(workloadKey, select(metrics.workloadReplicas.name, matchers)));
const chosenCompact = `${replicasOf(ofChosenWorkloads)} and on (cluster) ${compactClusters}`;

/** A compact cluster has only the counts of all its pods, so there is no answer if a part of one is chosen. */
function podCount(vector: string, upTo: string): string {
  const counted = (pods: string): string =>
    `count by (cluster) (${evictable(pods)}) unless on (cluster) ${compactClusters}`;
  const exported = maxBy('cluster', select(metrics.podsByPeak.name, inClusters, `up_to="${upTo}"`));
  return `sum(${counted(vector)} or 0 * ${counted(peak)} or ${exported} and ${chosenCompact}) unless on () (${chosenCompact}) < ${replicasOf(inClusters)}`;
}

const between = (start: number, end: number): string =>
  podCount(
    `${ratio}${start > 0 ? ` > ${start}` : ''}${Number.isFinite(end) ? ` <= ${end}` : ''}`,
    peakRangeLabel(end),
  );

const distribution = barGauge({
  title: 'Pods by peak / request',
  description:
    'Above 100%, a pod is among the first to be evicted at its peak. Far below, it reserves memory that it never uses. Without pods that are never evicted.',
  noValue: `${noPeak}. With --metrics.compact, choose all namespaces and workloads`,
  width: 8,
  height: 10,
  bars: {
    'No request': { expr: podCount(`${request} == 0`, 'no_request'), color: colors.over },
    'Above 150%': { expr: between(1.5, Number.POSITIVE_INFINITY), color: colors.over },
    '100% to 150%': { expr: between(1, 1.5), color: colors.over },
    '75% to 100%': { expr: between(0.75, 1), color: colors.within },
    '50% to 75%': { expr: between(0.5, 0.75), color: colors.within },
    '25% to 50%': { expr: between(0.25, 0.5), color: colors.within },
    'Up to 25%': { expr: between(0, 0.25), color: colors.within },
  },
});

/** Of all namespaces, because a pod competes with every pod of its node. */
const ranksOfClasses = (classes: string): string =>
  `(${rank('now', inClusters)} and on (${podKey}) ${everyPod(`${inClusters},qos_class=~"${classes}"`)})`;
const isBefore = (own: string, lower: string): string =>
  `${ranksOfClasses(own)} < bool on (${nodeKey}) group_left () ${maxBy(nodeKey, ranksOfClasses(lower))}`;

const classAgainstGroup = qosTable({
  title: 'QoS class against group',
  description:
    'The kubelet evicts by group, from left to right, then by priority. It ignores the QoS class. The last column counts where the class misleads: pods that are evicted before a pod of a lower class on the same node.',
  width: 24,
  height: 6,
  pods: (group) => withClass(podValue(metrics.podComparatorGroup, 'basis="now"', group, inNamespaces)),
  warnings: {
    'Evicted before a lower class': withClass(
      `${isBefore('Guaranteed', 'Burstable|BestEffort')} or ${isBefore('Burstable', 'BestEffort')}`,
    ),
  },
});

export const podPanels = [peakAgainstRequest, distribution, podTable, classAgainstGroup];
