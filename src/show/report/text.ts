/** The words and columns that all formats of the review share. */

import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { percentText } from '../../base/foundation/percent-text.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { tallyOf, tallyText } from '../../base/foundation/tally.ts';
import { capitalized, sentences } from '../../base/foundation/words.ts';
import { distanceText } from '../../base/kubelet/distance.ts';
import { requestRatioText, workloadRatio } from '../../explain/advice/words/ratio-wording.ts';
import { exceptionText, unusedExceptionText } from '../../explain/sizing/exceptions.ts';
import { decidingPeakText } from '../../explain/sizing/look-back-text.ts';
import {
  advisedChange,
  advisedTotalBytes,
  heldRequestText,
  isOnlyQuestion,
  keepsRequest,
  statusName,
} from '../../explain/sizing/plan-entry.ts';
import { requestSetters } from '../../explain/sizing/recommendation.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { type Finding, percent } from '../../plan/review/findings.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { plannedFindings } from '../../plan/review/planned-findings.ts';
import type { NodeReview, WorkloadReview } from '../../plan/review/review.ts';
import { nameOf } from '../../plan/review/review.ts';
import { limitToRaiseOf } from '../../plan/review/workload-amounts.ts';
import { urgencyOf } from '../../plan/review/workload-findings.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import { onlyKernelKills } from '../../rank/ranking/memory-eviction.ts';
import type { TextColumn } from '../answers/text-column.ts';

function mebibytes(bytes: number | undefined): string {
  return bytes === undefined ? '?' : formatMebibytes(bytes);
}

export function totalText(bytes: number | undefined): string {
  return bytes === undefined ? '?' : readableBytes(bytes);
}

function ratioText(ratio: number | undefined): string {
  return ratio === undefined ? '?' : percent(ratio);
}

/** `Burstable`, or `BestEffort → Burstable` if the recommendation changes the class. */
function classText({ effect, pods, lastQosClass }: WorkloadReview): string {
  const before = pods[0]?.pod.qosClass ?? lastQosClass ?? '';
  const after = effect?.qosAfter ?? before;
  return after === before ? before : `${before} → ${after}`;
}

/** The recommended request and what determines it, or why there is none. */
function recommendationText(review: WorkloadReview): string {
  const { recommendation } = review;
  if (recommendation.abstention !== undefined)
    return `none: ${recommendation.abstention.replaceAll('_', ' ')}`;
  const { requestBytes, setBy } = recommendation;
  const limitBytes = limitToRaiseOf(review);
  if (limitBytes !== undefined)
    return `${formatMebibytes(requestBytes)} > limit ${formatMebibytes(limitBytes)}`;
  const reason = decidingPeakText(review, recommendation) ?? (setBy && requestSetters[setBy]);
  return `${formatMebibytes(requestBytes)}${reason === undefined ? '' : ` (${reason})`}`;
}

/** Returns the workload's name without its kind. */
export function shortNameOf({ workload }: Pick<WorkloadReview, 'workload'>): string {
  return fullName({ cluster: workload.cluster, name: `${workload.namespace}/${workload.name}` });
}

function peakRatioText(review: WorkloadReview): string {
  return requestRatioText(workloadRatio({ peakBytes: review.peakBytes, requestBytes: review.requestBytes }));
}

/** Returns the ratio for a row that also shows the request. */
export function shortRatioText(review: WorkloadReview): string {
  return review.requestBytes === 0 ? '-' : peakRatioText(review);
}

/** The share of the time, as in alerts and findings. If that is unknown, it is the share of the hours. */
function timeOverCell({ hourly, requestBytes }: WorkloadReview): string {
  if (hourly?.excessTimeRatio !== undefined) return percentText(hourly.excessTimeRatio);
  const ofHours = hourly?.uncoveredRatio ?? hourly?.timeOverRequestRatio;
  // A pod without a request is over it at every moment.
  return ofHours && requestBytes !== 0 ? `${percentText(ofHours)} of hours` : ratioText(ofHours);
}

/** What the advised change adds for all pods. Such a sum needs no exact amount. */
function changeCell(workload: WorkloadReview, review: ScopedReview): string {
  const entry = entryOf(workload, review);
  const bytes = (review.source === 'snapshot' ? workload.effect : entry && advisedChange(entry))?.changeBytes;
  return bytes ? `${bytes > 0 ? '+' : ''}${readableBytes(bytes)}` : '';
}

/** The recommendation, unless the plan advises something else. */
function adviceColumn(review: ScopedReview): TextColumn<WorkloadReview> {
  function cell(workload: WorkloadReview, isShort: boolean): string {
    const entry = entryOf(workload, review);
    const { requestBytes } = workload.recommendation;
    if (entry?.killFix)
      return `${mebibytes(entry.killFix.requestBytes)}${isShort ? '' : ' and a higher limit'}`;
    if (requestBytes === undefined)
      return isShort && review.source !== 'snapshot' ? 'none' : recommendationText(workload);
    if (entry?.heldCut && isOnlyQuestion(entry))
      return `keep, or ${formatMebibytes(entry.heldCut.requestBytes)}`;
    if (entry && keepsRequest(entry))
      return heldRequestText(entry.status, workload.requestBytes ?? 0, requestBytes);
    if (entry?.containers) return mebibytes(advisedTotalBytes(entry));
    return isShort ? mebibytes(entry?.requestBytes ?? requestBytes) : recommendationText(workload);
  }
  return {
    title: 'Recommended',
    align: 'right',
    text: (row) => cell(row, false),
    shortText: (row) => cell(row, true),
  };
}

const distanceColumn: TextColumn<WorkloadReview> = {
  title: 'Evicted after',
  align: 'right',
  dropOrder: 4,
  text: ({ evictedAfter }) => distanceText(evictedAfter, formatMebibytes),
};

/** A narrow terminal never omits the request, the ratio or the new request. A snapshot has no plan, and so no status. */
export function columnsOf(review: ScopedReview): readonly TextColumn<WorkloadReview>[] {
  return [
    { title: 'Workload', isName: true, text: nameOf, shortText: ({ workload }) => shortNameOf({ workload }) },
    { title: 'Pods', align: 'right', dropOrder: 8, text: ({ replicas }) => String(replicas) },
    { title: 'Request', align: 'right', text: ({ requestBytes }) => mebibytes(requestBytes) },
    { title: 'Peak', align: 'right', dropOrder: 9, text: (one) => mebibytes(one.peakBytes) },
    { title: 'Ratio', align: 'right', text: peakRatioText, shortText: shortRatioText },
    { title: 'Time over', align: 'right', dropOrder: 6, text: timeOverCell },
    {
      title: 'OOM kills',
      align: 'right',
      dropOrder: 7,
      text: ({ oomKills }) => tallyText(tallyOf(oomKills)),
    },
    adviceColumn(review),
    { title: 'Change', align: 'right', dropOrder: 10, text: (row) => changeCell(row, review) },
    ...(onlyKernelKills(review.rankedNodes) ? [] : [distanceColumn]),
    { title: 'Class', dropOrder: 3, text: classText },
    { title: 'Confidence', dropOrder: 5, text: ({ confidence }) => confidence ?? '' },
    ...(review.source === 'snapshot' ? [] : [statusColumn(review)]),
  ];
}

function statusColumn(review: ScopedReview): TextColumn<WorkloadReview> {
  const text = (workload: WorkloadReview): string => {
    const entry = entryOf(workload, review);
    if (entry === undefined) return '';
    const { busierCluster: busier } = entry;
    return `${statusName(entry)}${busier ? `, but ${busier.cluster || '(unnamed)'} is busier` : ''}`;
  };
  // The short form of a recommendation has no room for the reason why there is none.
  const shortText = (workload: WorkloadReview): string =>
    text(workload) || (workload.recommendation.abstention?.replaceAll('_', ' ') ?? '');
  return { title: 'Status', text, shortText };
}

export function findingsOf(workload: WorkloadReview, review: ScopedReview): WorkloadReview['findings'] {
  const entry = entryOf(workload, review) ?? (review.source === 'snapshot' ? undefined : 'stays');
  return plannedFindings(workload.findings, entry, workload.recommendation.requestBytes);
}

/** The cluster, a node or a workload. */
export interface Subject {
  readonly name: string;
  readonly findings: readonly Finding[];
  readonly node?: NodeReview;
  readonly workload?: WorkloadReview;
}

export const nodeSubjectName = (node: Pick<NodeReview, 'cluster' | 'name'>): string =>
  `node ${fullName(node)}`;

export function subjectsOf(review: ScopedReview, workloads = review.workloads): readonly Subject[] {
  const { cluster, nodes, filters } = review;
  return [
    { name: filters === undefined ? 'cluster' : 'pending pods', findings: cluster.findings },
    ...nodes.map((node) => ({ name: nodeSubjectName(node), findings: node.findings, node })),
    ...workloads.map((workload) => ({
      name: nameOf(workload),
      findings: findingsOf(workload, review),
      workload,
    })),
  ];
}

/** Every finding with its subject, the most urgent first. */
export function foundIn(review: ScopedReview): readonly (readonly [string, Finding])[] {
  const found = subjectsOf(review).flatMap(({ name, findings }) =>
    findings.map((finding) => [name, finding] as const),
  );
  return sortBy(found, ([, finding]) => urgencyOf(finding));
}

export function remedyText({ remedy }: Finding): string {
  return `${capitalized(remedy)}.`;
}

export function exceptionNotes(
  workloads: readonly WorkloadReview[],
  { unusedExceptions }: Pick<ScopedReview, 'unusedExceptions'>,
): readonly string[] {
  return sentences(
    ...workloads.map(
      (workload) => workload.exception && `Exception for ${nameOf(workload)}: ${exceptionText(workload)}`,
    ),
    ...unusedExceptions.map(unusedExceptionText),
  );
}
