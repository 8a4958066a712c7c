/** The two tables of workloads. They read no series of pods, so they are the same with --metrics.compact. */

import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { commandNote, flagNotePattern } from '../../src/explain/sizing/plan-entry.ts';
import { nodeKey, workloadKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { column, inMebibytes } from './columns.ts';
import { newRequest, peakOverRequest, planStatus, statusSeries } from './fit-queries.ts';
import { unknownRatio, withoutRequest } from './look.ts';
import { theWindow } from './panels.ts';
import { ofPickedWorkloads, pickedTable } from './pickers.ts';
import { inClusters, inNamespaces, labeled, ofChosenWorkloads, workloadValue } from './queries.ts';
import { rankMeaning, workloadRanks } from './ranks.ts';
import { table } from './table.ts';

const request = workloadValue(metrics.workloadMemoryRequest);
const ofRunningPods = workloadValue(metrics.workloadRunningPodsRatio);
const standings = select(metrics.workloadEarliestRank.name, ofChosenWorkloads);

const among = (rows: string, vector: string): string => `(${vector}) and on (${workloadKey}) ${rows}`;

/** One class and group for each workload, also while replicas disagree. */
const oneStanding = (vector: string): string =>
  `topk by (${workloadKey}) (1, ${maxBy(`${workloadKey}, qos_class, group`, vector)})`;

const maxWorkloads = 1000;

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
  each(unknownRatio, standing()),
].join(' or ');

/**
 * The order of `inTableOrder`: a workload without a request is a tiny step above 100%, which grows with its peak. The join with
 * the pickers chooses the workloads. Each column repeats this.
 */
const places = `${knownRatios} or 1 + ${peak} / 1e18 or ${each(1 + 1e-15, bestEffort)} or ${each(unknownRatio, standing())}`;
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
  description: `Peak / request is the highest working set of any pod in ${theWindow}, divided by today's request. It includes replaced pods, unless the status says "Running pods only". Those without a request follow the ratios above 100%, and those that are never evicted come last. The group is Over request if any pod is over it now. ${rankMeaning} Amounts are the pod's total, including sidecars. Click a name for the new request.`,
  noValue: 'No workload matches the choices at the top',
  width: 24,
  height: 12,
  sortBy: { expr: order },
  descending: true,
  tiesBy: ['namespace', 'workload'],
  columns: {
    ...column.workload,
    ...column.ratio(among(highest, ratios)),
    ...column.qosClass(order),
    ...column.groupNow(order),
    ...column.earliestRank(among(highest, workloadRanks(ofChosenWorkloads))),
    ...column.peak(among(highest, peak)),
    ...column.request(among(highest, request)),
    ...column.status(
      among(
        highest,
        `${planStatus(ofChosenWorkloads)} or on (${workloadKey}) ${labeled(ofRunningPods, 'status', 'running_pods')}`,
      ),
    ),
  },
})
  // The id of the released panel, which links name.
  .id(913_983_890);

const planned = statusSeries(ofChosenWorkloads);
const notes = `label_replace(${planStatus(ofChosenWorkloads, 'status, note')}, "note", "${commandNote}", "note", "${flagNotePattern}")`;

/** A change that needs a decision is not in the patch, but its alert says what it would add or free. */
const undecided = `(${workloadValue(metrics.workloadAdvisedRequest)} - ${request}) * ${workloadValue(metrics.workloadReplicas)}`;
const change = `${among(statusSeries(ofChosenWorkloads, 'status="needs_decision"'), undecided)} or ${workloadValue(metrics.workloadPlanChange)}`;

export const changeTableTitle = 'Requests to change, the largest change first';

export const changeTable = pickedTable({
  title: changeTableTitle,
  description:
    'The plan of `evictrank review`. Requests are the total of one pod, including sidecars, and Total change is the sum over the pods that run now. It includes changes that need a decision, which the tile "Patches add / free" leaves out.',
  noValue: 'No chosen workload needs a change, the plan is not ready',
  width: 24,
  height: 11,
  sortBy: { expr: `abs(${change}) or 0 * ${maxBy(workloadKey, planned)}` },
  descending: true,
  tiesBy: ['namespace', 'workload'],
  columns: {
    ...column.workload,
    ...column.request(among(planned, request)),
    ...column.newRequest(among(planned, newRequest(ofChosenWorkloads))),
    'Total change': inMebibytes(change),
    ...column.status(notes),
    Note: { label: 'note', from: notes, isFiltered: false, pixels: 250 },
  },
});
