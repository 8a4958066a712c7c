/** What the receiver of a ratio alert must know in addition to the amounts. */

import { sentences } from '../../base/foundation/words.ts';
import type { Target } from '../../explain/commands/spelling.ts';
import { decide, doubtsPeak } from '../../explain/decisions/decide.ts';
import type { Decision } from '../../explain/decisions/decision.ts';
import { choiceText, decisionText } from '../../explain/decisions/decision-text.ts';
import { podTotalNote } from '../../explain/sizing/container-text.ts';
import { growthAdvice } from '../../explain/sizing/growth-text.ts';
import { wholeDayShare } from '../../explain/sizing/lasting-excess.ts';
import { nearLimitText } from '../../explain/sizing/limit-peak.ts';
import { limitToRaise } from '../../explain/sizing/limit-to-raise.ts';
import { cacheNote } from '../../explain/sizing/page-cache.ts';
import {
  advisedChange,
  noteSentence,
  ordinaryEntry,
  type PlanEntry,
} from '../../explain/sizing/plan-entry.ts';
import { peaksOverRequest } from '../../explain/sizing/time-over.ts';
import type { LastingShare } from '../../rank/cluster/workloads/workload-figures.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { advisedRequest } from './advised-request.ts';

export function excessNote(
  summary: WorkloadSummary,
  entry: PlanEntry | undefined,
  target?: Target,
): string | undefined {
  if (!peaksOverRequest(summary)) return undefined;
  if (summary.leak !== undefined) return growthAdvice(summary.leak, summary);
  const decision = decide(summary, { entry, target });
  if (decision?.kind === 'earlier_revisions') return decisionText(decision);
  if (decision?.kind === 'large_raise') return largeRaiseNote(decision);
  const hasAmount = entry?.status === 'ready' || entry?.status === 'needs_decision';
  const total = hasAmount && podTotalNote(advisedChange(entry).containers);
  return (
    sentences(
      total && noteSentence(total),
      needsHigherLimit(summary, entry) && 'Raise the limit too.',
      entry && raiseNote(ordinaryEntry(entry)),
      nearLimitText(summary),
      doubtsPeak(decision) ? decisionText(decision) : causeNote(summary),
    ).join(' ') || undefined
  );
}

/** The alert starts with the peak, so that fact is left out. */
function largeRaiseNote(decision: Decision): string {
  return [...decision.facts.filter((fact) => !fact.startsWith('It peaked at')), choiceText(decision)].join(
    ' ',
  );
}

/** Kubernetes refuses a request above the limit. */
function needsHigherLimit(summary: WorkloadSummary, entry: PlanEntry | undefined): boolean {
  const recommendedRequestBytes = advisedRequest(summary, entry);
  return entry?.killFix !== undefined || limitToRaise({ ...summary, recommendedRequestBytes }) !== undefined;
}

/** Says why the plan holds a raise back, or what must come with it. */
function raiseNote({ status, note, killFix, rolloutNotes = [] }: PlanEntry): string | undefined {
  if (killFix !== undefined) return undefined;
  // In these cases the alert advises no request, so the note has the amount.
  const isHeld = status === 'unsafe' || status === 'set_elsewhere';
  const notes = isHeld ? sentences(note) : rolloutNotes;
  return notes.map(noteSentence).join(' ') || undefined;
}

function causeNote(summary: WorkloadSummary): string | undefined {
  const { requestBytes, hasMemoryAutoscaler, excess, hourly } = summary;
  if (requestBytes === 0) return 'It requests no memory at all.';
  if (hasMemoryAutoscaler === 'maybe')
    return 'An autoscaler may scale it by memory. If it does, a higher request may only give it fewer pods.';
  if (hasMemoryAutoscaler)
    return 'An autoscaler scales it by memory, so a higher request may only give it fewer pods. Check that the target of the autoscaler is below the request.';
  // If it was over its request for less than half of the window, that share may not be why the alert fired, so the note says why.
  return (
    cacheNote(summary) ?? ((hourly?.excessTimeRatio ?? 1) < 0.5 ? lastingNote(excess?.byTime) : undefined)
  );
}

function lastingNote(lasting: LastingShare | undefined): string | undefined {
  if (lasting?.isRecurring) return 'In the last week, it reached twice its request on at least three days.';
  if (lasting?.isLarge) return 'In each of the last five hours, it reached twice its request.';
  const isWholeDay = (lasting?.ratio ?? 0) > wholeDayShare;
  return isWholeDay ? 'In the last day, it was almost always over its request.' : undefined;
}
