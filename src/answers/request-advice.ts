/** What the review advises for one workload, for the screens of that workload and of its pods. */

import { z } from 'zod';
import { noteFor } from '../advice/remedies/review-step.ts';
import { peakName } from '../advice/words/peak-name.ts';
import { sentences } from '../advice/words/wording.ts';
import { workloadText } from '../cluster/workload.ts';
import { formatAmount, formatMebibytes } from '../foundation/byte-text.ts';
import { percentText } from '../foundation/percent-text.ts';
import type { Snapshot, WorkloadSummary } from '../ranking/snapshot.ts';
import { killedNeedBytes } from '../sizing/gate.ts';
import { coversDay } from '../sizing/hourly-peaks.ts';
import { advisedChange, type PlanEntry, planStatuses } from '../sizing/plan-entry.ts';
import { recommendRequest, type requestSetters } from '../sizing/recommendation.ts';
import { dueRaiseBytes } from '../sizing/worth-restart.ts';
import { bytesOrNull, type Unwritten } from './schema.ts';

export const requestAdvice = z.object({
  step: z.string().describe('Such as "Raise the request from 64Mi to 440Mi".'),
  requestBytes: bytesOrNull.describe('The request per pod that the step names.'),
  why: z.string().nullable().describe('Why that amount, in sentences.'),
  note: z.string().nullable().describe('What is left to do or to know, as a sentence.'),
  yaml: z
    .string()
    .nullable()
    .describe('The changed part of its manifest, which is also a strategic merge patch.'),
});
export type RequestAdvice = z.infer<typeof requestAdvice>;
export type AdviceInWords = Omit<Unwritten<RequestAdvice>, 'yaml'>;

/**
 * Undefined if the workload can stay as it is, or nothing is known to help.
 * @param name is put into a step with an amount, for a view that has no title.
 */
export function requestAdviceOf(
  summary: WorkloadSummary,
  snapshot: Snapshot,
  name?: string,
): AdviceInWords | undefined {
  const key = workloadText(summary.workload);
  const entry = snapshot.plan?.get(key);
  // The plan lacks some kinds of workloads while they have no pods.
  const isPlanned = snapshot.plan !== undefined && summary.replicas > 0 && !snapshot.unplanned?.has(key);
  if (isPlanned && entry === undefined) return undefined;
  const note = entry && notesOf(entry, snapshot);
  const bytes = amountOf(summary, entry);
  const { requestBytes: nowBytes } = summary;
  if (bytes === undefined || nowBytes === undefined || bytes === nowBytes)
    return entry && { step: stepWithoutAmount(entry), requestBytes: undefined, why: undefined, note };
  const [from, to] = [formatMebibytes(nowBytes), formatMebibytes(bytes)];
  const [ofName, forName] = name ? [` of ${name}`, ` for ${name}`] : ['', ''];
  const step =
    nowBytes === 0
      ? `Set a request of ${to}${forName}`
      : `${bytes > nowBytes ? 'Raise' : 'Lower'} the request${ofName} from ${from} to ${to}`;
  const isOpen =
    entry?.status === 'needs_decision' &&
    (advisedChange(entry).requestBytes ?? entry.raiseByHandBytes) === undefined;
  return {
    step: isOpen
      ? `Decide whether to request ${to} instead of ${from}${forName}`
      : `${step}${entry?.killFix ? ', and the limit with it' : ''}`,
    requestBytes: bytes,
    why: whyAmount(bytes, summary, snapshot),
    note,
  };
}

function notesOf(
  { note, heldRaiseNote, reachNotes = [] }: PlanEntry,
  snapshot: Snapshot,
): string | undefined {
  const notes = new Set(sentences(note, heldRaiseNote, ...reachNotes));
  return [...notes].map((text) => noteFor(text, snapshot)).join(' ') || undefined;
}

function stepWithoutAmount({ status }: PlanEntry): string {
  if (status === 'ready') return 'Change the requests of its containers';
  return status === 'unsafe' ? 'Keep the request' : planStatuses[status];
}

/** Without a plan, only a raise is advised: whether a lower request is safe depends on the other workloads. */
function amountOf(summary: WorkloadSummary, entry: PlanEntry | undefined): number | undefined {
  const { recommendedRequestBytes = 0, requestBytes = 0, leak } = summary;
  if (leak !== undefined || entry?.status === 'unsafe') return undefined;
  const isRaise = recommendedRequestBytes > requestBytes;
  if (entry === undefined) return dueRaiseBytes(summary);
  return (
    advisedChange(entry).requestBytes ??
    entry.raiseByHandBytes ??
    (entry.status === 'set_elsewhere' ? entry.furtherCut?.requestBytes : undefined) ??
    (isRaise || !entry.isRefused ? summary.recommendedRequestBytes : undefined)
  );
}

const fixedReasons: Readonly<Record<keyof typeof requestSetters, string>> = {
  minimum: 'is the lowest request that evictrank recommends',
  init_container: 'is what its largest init container needs',
  limit: 'is its limit, which it keeps nearly full',
  one_spike: 'covers its usual peak with a margin. One short spike of a single pod is left out',
  oom_kill: 'is the least that it may request after an OOM kill',
  floor: 'is the lowest request that the settings of evictrank allow for it',
  cap: 'is the highest request that the settings of evictrank allow for it',
};

function whyAmount(bytes: number, summary: WorkloadSummary, snapshot: Snapshot): string | undefined {
  const { recommendedRequestBytes: wantedBytes = bytes, limitBytes } = summary;
  const reason = recommendationReason(summary, snapshot);
  if (reason === undefined) return undefined;
  if (bytes === wantedBytes) return `${formatMebibytes(bytes)} ${reason}.`;
  const held = bytes === limitBytes ? 'its limit allows' : 'a patch of its containers reaches';
  return `${formatMebibytes(bytes)} is what ${held}. The recommended ${formatMebibytes(wantedBytes)} ${reason}.`;
}

/** If a typical hour reaches this share of the peak, swings explain little of the margin. */
const steadyRatio = 0.9;

/** Follows the recommended amount in a sentence. */
function recommendationReason(
  summary: WorkloadSummary,
  { requestMargin, windowSeconds }: Snapshot,
): string | undefined {
  const { hourly, recommendedRequestBytes: bytes, exception } = summary;
  const own = recommendRequest({ ...summary, margin: requestMargin });
  if (own.abstention !== undefined || own.requestBytes !== bytes || hourly === undefined)
    return exception && 'follows from its exception in the settings of evictrank';
  if (own.setBy !== undefined) return fixedReasons[own.setBy];
  const killedBytes = killedNeedBytes(summary);
  if (killedBytes !== undefined && !summary.isLimitRaised)
    return `leaves room above the limit of ${formatMebibytes(killedBytes)} at which it was OOM-killed, because that limit hid what it needs`;
  const { peakBytes, medianBytes } = hourly;
  const sum = `is its ${peakName(windowSeconds, [summary])} of ${formatAmount(peakBytes)} plus a margin of ${percentText(bytes / peakBytes - 1)}`;
  if (requestMargin !== 'auto') return sum;
  if (!coversDay(hourly))
    return `${sum}. The margin is wide because less than a day of samples does not show how much its usage swings`;
  if (medianBytes >= steadyRatio * peakBytes) return sum;
  return `${sum}. The margin allows for its swings: a typical hour peaks at only ${formatAmount(medianBytes)}`;
}
