/** The open tables of workloads. They read no series of pods, so they are the same with --metrics.compact. */

import { maxBy, minBy, select } from '../../src/base/prometheus/promql.ts';
import { nodeKey, workloadKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { peakOverRequest, plannedRequest, planStatus, undecidedRequest } from './fit-queries.ts';
import { links } from './links.ts';
import { colors, groups, noRequest, type Shown, statuses } from './look.ts';
import { theWindow } from './panels.ts';
import { ofPickedWorkloads, pickedTable } from './pickers.ts';
import { inClusters, inNamespaces, labeled, ofChosenWorkloads, workloadValue } from './queries.ts';
import { type Columns, inMebibytes, ratioColumns, table, yieldingName } from './table.ts';

const change = workloadValue(metrics.workloadPlanChange);
const request = workloadValue(metrics.workloadMemoryRequest);
const advised = workloadValue(metrics.workloadAdvisedRequest);
const ofRunningPods = workloadValue(metrics.workloadRunningPodsRatio);
const standings = select(metrics.workloadEarliestRank.name, ofChosenWorkloads);

const among = (rows: string, vector: string): string => `(${vector}) and on (${workloadKey}) ${rows}`;

/** One class and group for each workload, also while replicas disagree. */
const oneStanding = (vector: string): string =>
  `topk by (${workloadKey}) (1, ${maxBy(`${workloadKey}, qos_class, group`, vector)})`;
export const classAndGroup = oneStanding(standings);
const earliestRank = minBy(workloadKey, `${standings} > 0`);

/** A workload that can be evicted lacks a rank if its priority is unknown. This value stands for that. */
const openRank = 1e6;
const canBeEvicted = select(
  metrics.workloadEarliestRank.name,
  ofChosenWorkloads,
  'group=~".+_request|no_stats"',
);
export const shownOpenRank: Shown = { [openRank]: { text: '?', color: 'text' } };
export const rankOrOpen = `${earliestRank} or ${openRank} * group by (${workloadKey}) (${canBeEvicted})`;

const unknown: Shown = { '': { text: '–', color: 'text' } };
export const standingColumns: Columns = {
  'QoS class': { label: 'qos_class', shown: unknown },
  'Group now': {
    label: 'group',
    shown: { ...groups, ...unknown, no_pods: { text: 'No pod now', color: colors.neutral } },
  },
};

/** The alert about such a cut names no amount either, because its limit may be in the way. */
const cutWithoutPatch = `(${advised} < ${request} unless ${change})`;

/** @param others has the new requests that no alert advises. */
function requestColumns(rows: string, others: string): Columns {
  return {
    'Pod request': { ...inMebibytes(among(rows, request)), shown: noRequest, pixels: 100 },
    'New pod total': {
      ...inMebibytes(among(rows, `(${advised} or ${others}) unless ${cutWithoutPatch}`)),
      pixels: 115,
    },
  };
}

const workload = { label: 'workload', links: links.workloadInRange } as const;
const source =
  "Requests are the pod's total, including sidecars. The new one and the status are those of `evictrank review`, and are missing in the minutes after evictrank starts.";

const maxWorkloads = 1000;

/** These values stand for a missing ratio. */
const [withoutRequest, notKnown] = [-1, -2];

const peak = workloadValue(metrics.workloadMemoryPeak, inNamespaces);
const standing = (...matchers: readonly string[]): string =>
  select(metrics.workloadEarliestRank.name, inNamespaces, ...matchers);
const each = (value: number, rows: string): string => `${value} * group by (${workloadKey}) (${rows})`;
const knownRatios = [
  workloadValue(metrics.workloadHigherPodRatio, inNamespaces),
  `${peakOverRequest(inNamespaces)} < Inf`,
  workloadValue(metrics.workloadRunningPodsRatio, inNamespaces),
].join(' or ');
const bestEffort = standing('qos_class="BestEffort"');
const ratios = [
  knownRatios,
  each(withoutRequest, `${select(metrics.workloadMemoryRequest.name, inNamespaces)} == 0 or ${bestEffort}`),
  each(notKnown, standing()),
].join(' or ');

/**
 * The order of `inTableOrder`: a workload without a request is a tiny step above 100%, which grows with its peak. The join with
 * the pickers chooses the workloads. Each column repeats this, and the dashboard must stay below 256 KiB.
 */
const places = `${knownRatios} or 1 + ${peak} / 1e18 or ${each(1 + 1e-15, bestEffort)} or ${each(notKnown, standing())}`;
const highest = `topk(${maxWorkloads}, ${ofPickedWorkloads(`(${places})`)})`;

/**
 * Each row's class and group, with the value that it is sorted by. Subtracting more than any ratio puts the workloads that
 * are never evicted last, still in the order of their ratios. That applies only to a cluster with a node that evicts.
 */
const evictingNodes = `${select(metrics.nodeComplete.name, inClusters)} unless on (${nodeKey}) ${select(metrics.nodeMemoryException.name, inClusters, 'reason="threshold_off"')}`;
const neverEvicted = `${standing('group="protected"')} - 1e6 and on (cluster) (${evictingNodes})`;
/** Only the largest jobs without a pod and a request stand among the running workloads. The others lose nearly all of their step. */
const maxIdleJobs = 3;
const idle = standing('group="no_pods"');
const idlePeaks = `(${peak} and on (${workloadKey}) ${idle} and on (${workloadKey}) ${select(metrics.workloadMemoryRequest.name, inNamespaces)} == 0)`;
const laterJobs = `0 * ${idle} - on (${workloadKey}) group_left () (${idlePeaks} unless topk(${maxIdleJobs}, ${idlePeaks})) * 0.99999e-18`;
const order = `${oneStanding(`${neverEvicted} or ${laterJobs} or 0 * ${standings}`)} + on (${workloadKey}) group_left () ${highest}`;

export const workloadTableTitle = `Workloads by memory peak / request in up to 7 days (the first ${maxWorkloads.toLocaleString('en-US')})`;

export const workloadTable = table({
  title: workloadTableTitle,
  description: `Peak / request is the highest working set of any pod in ${theWindow}, divided by today's request. It includes replaced pods, unless the status says "Running pods only", and it is at least the ratio of each current pod. Those without a request follow the ratios above 100%, the highest peak first, but at most ${maxIdleJobs} jobs without a pod come before those that run. Those that are never evicted come last, unless no node evicts for memory. The group is Over request if any pod is over it now, and the rank is the earliest of its pods, or ? if their priority is unknown. Pods of unknown priority may be evicted earlier. Click a name for the step to take. ${source}`,
  noValue: 'No workload matches the choices at the top',
  width: 24,
  height: 12,
  sortBy: { expr: order },
  descending: true,
  tiesBy: ['namespace', 'workload'],
  labels: [
    among(
      highest,
      `${planStatus(ofChosenWorkloads)} or on (${workloadKey}) ${labeled(ofRunningPods, 'status', 'running_pods')}`,
    ),
  ],
  columns: {
    Workload: { ...workload, ...yieldingName },
    Namespace: { label: 'namespace', ...yieldingName },
    ...ratioColumns(among(highest, ratios), {
      shown: {
        [withoutRequest]: { text: 'No request', color: colors.over },
        [notKnown]: { text: '–', color: 'text' },
      },
      fullBar: 4,
      pixels: 131,
    }),
    ...standingColumns,
    Rank: {
      expr: among(highest, rankOrOpen),
      shown: shownOpenRank,
      pixels: 56,
    },
    Peak: { ...inMebibytes(among(highest, peak)), pixels: 78 },
    ...requestColumns(
      highest,
      `${plannedRequest(ofChosenWorkloads)} or ${undecidedRequest(ofChosenWorkloads)}`,
    ),
    Status: {
      label: 'status',
      shown: { ...statuses, running_pods: { text: 'Running pods only', color: colors.neutral } },
      pixels: 140,
    },
  },
})
  // The id of the released panel, which links name.
  .id(913_983_890);

/** A cut that needs a decision has no patch, but its alert says what it could free. */
const freed = `((-${change} or (${request} - ${advised}) * ${workloadValue(metrics.workloadReplicas)}) > 0)`;

const patched = `${workloadValue(metrics.workloadPlanRequest)} or ${workloadValue(metrics.workloadMemoryRecommendedRequest)}`;

export const savingsTable = pickedTable({
  title: 'Workloads that can free the most',
  description: `Can be freed is the sum over all pods of the workload. It includes the reductions that need a decision, which have no new request yet, and which the tile "Patches free" leaves out. ${source}`,
  noValue: 'None found',
  width: 24,
  height: 8,
  sortBy: 'Can be freed',
  descending: true,
  labels: [among(freed, planStatus(ofChosenWorkloads))],
  columns: {
    Workload: workload,
    Namespace: { label: 'namespace' },
    ...requestColumns(freed, patched),
    'Can be freed': { expr: freed, unit: 'bytes', level: 'anyIsWithin', pixels: 130 },
    Status: { label: 'status', shown: statuses, pixels: 135 },
  },
});
