/** What the review advises for one workload, for the screens of that workload and of its pods. */

import { z } from 'zod';
import { formatAmount, formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { formatDate, hourMs } from '../../../base/foundation/time.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { noteFor } from '../../../explain/advice/remedies/review-step.ts';
import { peakName } from '../../../explain/advice/words/peak-name.ts';
import { decisionIn } from '../../../explain/decisions/decide.ts';
import { choiceText } from '../../../explain/decisions/decision-text.ts';
import { containerChangesText, podTotalText } from '../../../explain/sizing/container-text.ts';
import { exceptSkippedDays } from '../../../explain/sizing/exceptions.ts';
import { killedNeedBytes } from '../../../explain/sizing/gate.ts';
import { coversDay } from '../../../explain/sizing/hourly-peaks.ts';
import { limitToRaise } from '../../../explain/sizing/limit-to-raise.ts';
import {
  coveredDays,
  coveredDaysText,
  decidingPeakText,
  monthlyCaveat,
  skippedPeakText,
} from '../../../explain/sizing/look-back-text.ts';
import {
  advisedChange,
  advisedTotalBytes,
  busierSentence,
  noteSentence,
  ordinaryEntry,
  type PlanEntry,
  planStatuses,
} from '../../../explain/sizing/plan-entry.ts';
import { fewPodsNote } from '../../../explain/sizing/pod-peaks.ts';
import { recommendRequest, type requestSetters } from '../../../explain/sizing/recommendation.ts';
import { steadyRatio } from '../../../explain/sizing/rollout-step.ts';
import { dueRaiseBytes } from '../../../explain/sizing/worth-restart.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { bytesOrNull, type Unwritten } from '../schema.ts';

export const requestAdvice = z.object({
  step: z.string().describe('Such as "Raise the request from 64Mi to 440Mi".'),
  requestBytes: bytesOrNull.describe('The request per pod that the step names.'),
  why: z.string().nullable().describe('Why that amount, in sentences.'),
  note: z.string().nullable().describe('What is left to do or to know, as a sentence.'),
  yaml: z
    .string()
    .nullable()
    .describe('The changed part of its manifest, which is also a strategic merge patch.'),
  isQuestion: z
    .boolean()
    .optional()
    .describe("True if the advice is only the workload's decision, which why and note then put into words."),
});
export type RequestAdvice = z.infer<typeof requestAdvice>;
export type AdviceInWords = Omit<Unwritten<RequestAdvice>, 'yaml'>;

/**
 * Returns undefined if the workload can stay as it is, or nothing is known to help.
 * @param name is put into a step with an amount, for a view that has no title.
 * @param evictedHours has the hour of each eviction for memory.
 */
export function requestAdviceOf(
  summary: WorkloadSummary,
  snapshot: Snapshot,
  name?: string,
  evictedHours: readonly number[] = [],
): AdviceInWords | undefined {
  const decision = decisionIn(snapshot, summary, evictedHours);
  const isRaiseHeld = decision?.kind === 'large_raise' || decision?.kind === 'earlier_revisions';
  const advice = isRaiseHeld ? undefined : changeAdviceOf(summary, snapshot, name);
  if (advice !== undefined || decision === undefined) return advice;
  return {
    step: `Decide how much ${name ?? 'it'} should request`,
    requestBytes: isRaiseHeld ? decision.answers[0].requestBytes : undefined,
    why: decision.facts.join(' '),
    note: choiceText(decision),
    isQuestion: true,
  };
}

function decisionStep(bytes: number, { requestBytes }: WorkloadSummary, name: string | undefined): string {
  const instead = requestBytes ? ` instead of ${formatMebibytes(requestBytes)}` : '';
  return `Decide whether to request ${formatMebibytes(bytes)}${instead}${name ? ` for ${name}` : ''}`;
}

/** Returns the advice that doesn't depend on the answer to a question about a peak. */
function changeAdviceOf(
  summary: WorkloadSummary,
  snapshot: Snapshot,
  name?: string,
): AdviceInWords | undefined {
  const key = workloadKeyText(summary.workload);
  const planned = snapshot.plan?.get(key);
  const entry = planned && ordinaryEntry(planned);
  if (planned?.ordinary?.status === 'ready' && planned.requestBytes === undefined) return undefined;
  if (entry?.needsLargerNodes && entry.status === 'unsafe')
    return {
      step: 'No node has room for the request that it needs',
      requestBytes: undefined,
      why: undefined,
      note: 'Use larger nodes.',
    };
  const isPlanned = snapshot.plan !== undefined && !snapshot.unplanned?.has(key);
  if (isPlanned && entry === undefined) return undefined;
  if (entry?.limitsByHand) return limitAdviceOf(entry, summary, snapshot, name);
  const bytes = amountOf(summary, entry);
  const note = entry && notesOf(entry, bytes, snapshot);
  const { requestBytes: nowBytes } = summary;
  if (bytes === undefined || nowBytes === undefined || bytes === nowBytes)
    return (
      entry && { step: stepWithoutAmount(entry, summary), requestBytes: undefined, why: undefined, note }
    );
  const fewPods = fewPodsNote(summary, bytes);
  const why =
    sentences(
      whyAmount(bytes, summary, snapshot),
      bytes < nowBytes && skippedPeakText(summary),
      fewPods && noteSentence(fewPods),
    ).join(' ') || undefined;
  const isAboveLimit = limitToRaise({ ...summary, recommendedRequestBytes: bytes }) !== undefined;
  const limit = entry?.killFix || isAboveLimit ? ', and the limit with it' : '';
  const isOpen = entry !== undefined && isUndecided(entry, bytes < nowBytes);
  const containers = entry && advisedChange(entry).containers;
  if (containers !== undefined) {
    const step = `${isOpen ? 'Decide whether to set' : 'Set'} ${containerChangesText(containers)}${limit}. ${podTotalText(containers, bytes)}`;
    return { step: name ? `${name}: ${step}` : step, requestBytes: bytes, why, note };
  }
  const [from, to] = [formatMebibytes(nowBytes), formatMebibytes(bytes)];
  const [ofName, forName] = name ? [` of ${name}`, ` for ${name}`] : ['', ''];
  const step =
    nowBytes === 0
      ? `Set a request of ${to}${forName}`
      : `${bytes > nowBytes ? 'Raise' : 'Lower'} the request${ofName} from ${from} to ${to}`;
  return {
    step: isOpen
      ? `${decisionStep(bytes, summary, name)}${limit && ', and to raise the limit with it'}`
      : `${step}${limit}`,
    requestBytes: bytes,
    why,
    note,
  };
}

/** No patch shows these limits, so the step names each container. It names a request only if that has room. */
function limitAdviceOf(
  { limitsByHand = [], raiseByHandBytes: bytes, placeNote = '' }: PlanEntry,
  summary: WorkloadSummary,
  snapshot: Snapshot,
  name: string | undefined,
): AdviceInWords {
  const request = bytes ? `, and the pod's request to ${formatMebibytes(bytes)}` : '';
  const step = `Raise the limit of ${containerChangesText(limitsByHand)}${request}`;
  return {
    step: name && bytes ? `${name}: ${step}` : step,
    requestBytes: bytes,
    why: bytes === undefined ? undefined : whyAmount(bytes, summary, snapshot),
    note: noteFor(placeNote, snapshot),
  };
}

/** Whether the step asks the owner to decide. A lower request without a patch is always a question, never an instruction. */
function isUndecided(entry: PlanEntry, isCut: boolean): boolean {
  if (advisedChange(entry).requestBytes !== undefined) return false;
  return isCut || (entry.status === 'needs_decision' && entry.raiseByHandBytes === undefined);
}

/** @param stepBytes the amount that the step names, which the note doesn't repeat. */
function notesOf(entry: PlanEntry, stepBytes: number | undefined, snapshot: Snapshot): string | undefined {
  const { raiseByHandBytes, placeNote, heldRaiseNote, reachNotes = [] } = entry;
  const note = (stepBytes !== undefined && stepBytes === raiseByHandBytes && placeNote) || entry.note;
  const notes = new Set(sentences(note, heldRaiseNote, ...reachNotes));
  return (
    sentences(busierSentence(entry), ...[...notes].map((text) => noteFor(text, snapshot))).join(' ') ||
    undefined
  );
}

function stepWithoutAmount({ status, sizingFlag, limitFlag }: PlanEntry, summary: WorkloadSummary): string {
  const { requestBytes = 0, recommendedRequestBytes = 0 } = summary;
  if (status === 'ready') return 'Change the requests of its containers';
  if (limitFlag) return 'Check whether its request and limit can be lowered';
  if (status === 'needs_decision' && sizingFlag)
    return 'Decide whether to raise its request despite its autoscaler';
  if (status === 'needs_decision' || status === 'set_elsewhere')
    return `Decide whether to ${killedNeedBytes(summary) || summary.killedByHand ? 'raise its limit' : 'change its request'}`;
  if (status !== 'unsafe') return planStatuses[status];
  return recommendedRequestBytes > requestBytes ? 'Make room for a higher request' : 'Keep the request';
}

/** A lower request is advised only if the plan has it, because its safety depends on the other workloads. */
function amountOf(summary: WorkloadSummary, entry: PlanEntry | undefined): number | undefined {
  const { recommendedRequestBytes = 0, requestBytes = 0, leak } = summary;
  if (leak !== undefined || entry?.status === 'unsafe') return undefined;
  const isRaise = recommendedRequestBytes > requestBytes;
  if (entry === undefined) return dueRaiseBytes(summary);
  return advisedTotalBytes(entry) ?? (isRaise ? recommendedRequestBytes : undefined);
}

const fixedReasons: Readonly<Record<Exclude<keyof typeof requestSetters, 'earlier_peak'>, string>> = {
  minimum: 'is the lowest request that evictrank recommends',
  init_container: 'is what its largest init container needs',
  limit: 'is its limit, and it used nearly that much in most hours',
  one_spike: 'covers the peak of its ordinary days with a margin',
  oom_kill: 'is the least that it may request after an OOM kill',
  floor: 'is the lowest request that the settings of evictrank allow for it',
  cap: 'is the highest request that the settings of evictrank allow for it',
};

function whyAmount(bytes: number, summary: WorkloadSummary, snapshot: Snapshot): string | undefined {
  const { recommendedRequestBytes: wantedBytes = bytes, limitBytes } = summary;
  const isCapped = bytes === limitBytes && bytes !== wantedBytes;
  const reason = recommendationReason(summary, snapshot, isCapped ? wantedBytes : bytes);
  if (reason === undefined) return undefined;
  return isCapped
    ? `${formatMebibytes(bytes)} is what its limit allows. The recommended ${formatMebibytes(wantedBytes)} ${reason}.`
    : `${formatMebibytes(bytes)} ${reason}.`;
}

/** Returns the rest of a sentence about the amount. */
function recommendationReason(
  summary: WorkloadSummary,
  { requestMargin, windowSeconds }: Snapshot,
  bytes: number,
): string | undefined {
  const { hourly, recommendedRequestBytes, exception } = summary;
  const byDefaultRules = recommendRequest({ ...summary, margin: requestMargin });
  if (
    byDefaultRules.abstention !== undefined ||
    byDefaultRules.requestBytes !== recommendedRequestBytes ||
    hourly === undefined
  )
    return exception && 'follows from its exception in the settings of evictrank';
  const caveat = bytes < (summary.requestBytes ?? 0) ? monthlyCaveat(coveredDays(summary)) : '';
  if (byDefaultRules.setBy === 'earlier_peak')
    return `covers its peak of ${decidingPeakText(summary, byDefaultRules)}, the highest in ${coveredDaysText(summary)}${caveat}`;
  if (byDefaultRules.setBy !== undefined)
    return bytes === byDefaultRules.requestBytes || byDefaultRules.setBy === 'one_spike'
      ? fixedReasons[byDefaultRules.setBy]
      : undefined;
  const killedBytes = killedNeedBytes(summary);
  if (killedBytes !== undefined && !summary.isLimitRaised)
    return `leaves room above the limit of ${formatMebibytes(killedBytes)} at which it was OOM-killed, because that limit hid what it needs`;
  const { peakBytes, medianBytes } = hourly;
  if (bytes < peakBytes) return undefined;
  const covered =
    bytes < (summary.requestBytes ?? 0) ? `, and covers ${coveredDaysText(summary)}${caveat}` : '';
  const sum = `is its ${peakName(windowSeconds, [summary])} of ${formatAmount(peakBytes)} plus a margin of ${percentText(bytes / peakBytes - 1)}${covered || exceptSkippedDays(summary)}`;
  if (byDefaultRules.isMarginForKills) return `${sum}. OOM kills widen the margin`;
  if (requestMargin !== 'auto') return sum;
  if (hourly.runDays !== undefined) return `${sum}. A job gets the widest margin`;
  if (!coversDay(hourly)) return `${sum}. Less than a day of samples does not show how much its usage swings`;
  if (medianBytes >= steadyRatio * peakBytes) return sum;
  const { rolloutStep: step } = summary;
  if (step !== undefined)
    return `${sum}. Its usage went from ${formatAmount(step.fromBytes)} to ${formatAmount(step.toBytes)} at the rollout of ${formatDate((step.hour - 1) * hourMs)}, and that step widens the margin`;
  return `${sum}. The margin allows for its swings: a typical hour peaks at only ${formatAmount(medianBytes)}`;
}
