/** Turns what the plan's checks found about one workload into its entry, which has the status and amounts that views show. */

import { isIdleAllDay } from '../../explain/sizing/counted-pods.ts';
import type { PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { leastAdmittedBytes } from '../../explain/sizing/range-floors.ts';
import type { Shortage } from '../rehearsal/changes.ts';
import { killFixOf } from './kill-fix.ts';
import { containerRequestsOf, type ReviewPatch } from './patch-plan.ts';
import { isRaise, missingRoomNote, rolloutNotes } from './plan-room.ts';
import { autoscaledFlag, type Choice, outgrowsAutoscaler, outgrowsNodes, verdictOn } from './plan-verdict.ts';
import type { Review, WorkloadReview } from './review.ts';

export interface Decision extends Choice {
  /** A workload that can stay as it is has no entry. */
  readonly entry: PlanEntry | undefined;
}

/** The change that `--raise-limits` would make, and the room that it lacks, if any. */
interface RehearsedKillFix {
  readonly change: ReviewPatch;
  readonly shortage: Shortage | undefined;
}

export function decisionOn(
  workload: WorkloadReview,
  review: Review,
  choice: Choice,
  killFix: RehearsedKillFix | undefined,
): Decision {
  if (workload.recommendation.abstention === 'template_changed') return { ...choice, entry: undefined };
  // An edit by hand needs no flag, so its owner is told the change that ends the kills, if that has room.
  const isFixByHand =
    killFix && !killFix.change.patch && !killFix.shortage && (choice.obstacle?.kind ?? 'small') === 'small';
  const entry = isFixByHand
    ? entryFor(workload, review, { ...choice, change: killFix.change, obstacle: undefined }, undefined)
    : entryFor(workload, review, choice, killFix);
  return { ...choice, entry };
}

function entryFor(
  workload: WorkloadReview,
  review: Review,
  choice: Choice,
  killFix: RehearsedKillFix | undefined,
): PlanEntry | undefined {
  const heldKillFixNote =
    killFix?.shortage &&
    missingRoomNote(killFix.change, { shortage: killFix.shortage }, review, '--raise-limits');
  const verdict = verdictOn(workload, { ...choice, heldKillFixNote });
  if (verdict === undefined) return undefined;
  const { change, obstacle } = choice;
  const advised = advisedPatchOf(choice);
  const containers = advised && containerRequestsOf(advised);
  const made = obstacle === undefined && change?.patch !== undefined ? change : undefined;
  const isRefused = !made && (obstacle?.kind === 'refused' || isBelowMinimum(workload, review));
  const fix = verdict.status === 'needs_decision' && killFix?.change.patch ? killFix : undefined;
  return {
    ...verdict,
    requestBytes: made?.patchedBytes,
    changeBytes: made?.patchedChangeBytes ?? 0,
    ...(isIdleAllDay(workload) && { isIdleAllDay: true }),
    ...roomFields(choice),
    ...(containers && { containers }),
    ...(outgrowsNodes(workload, obstacle) && { needsLargerNodes: true }),
    ...(isRefused && { isRefused }),
    ...(fix && !fix.shortage && { killFix: killFixOf(fix.change) }),
    ...(outgrowsAutoscaler(workload) && { sizingFlag: autoscaledFlag }),
    ...(fix && heldKillFixNote && { heldRaiseNote: heldKillFixNote }),
  };
}

/** Returns the change whose amount people are shown: the patch, a raise by hand, a cut with a flag, or a cut by hand. */
function advisedPatchOf({ change, obstacle, offer }: Choice): ReviewPatch | undefined {
  const made = obstacle === undefined ? change : undefined;
  return made && (made.patch || isRaise(made)) ? made : (offer?.change ?? made);
}

type RoomFields = Pick<
  PlanEntry,
  | 'lacksRoomIn'
  | 'heldRaiseNote'
  | 'rolloutNotes'
  | 'raiseByHandBytes'
  | 'largeRaiseBytes'
  | 'furtherCut'
  | 'awaitingCutBytes'
  | 'isRaiseAwaited'
  | 'needsOtherRaise'
>;

function roomFields({ change, obstacle, needs, offer }: Choice): RoomFields {
  const notes = needs ? rolloutNotes(needs) : [];
  const isByHand = change && !obstacle && !change.patch;
  return {
    ...(obstacle?.kind === 'no_room' && { lacksRoomIn: obstacle.pool }),
    ...(obstacle?.kind === 'no_room' && change && isRaise(change) && { heldRaiseNote: obstacle.reason }),
    ...(needs?.raiseNames && { needsOtherRaise: true }),
    ...(notes.length > 0 && { rolloutNotes: notes }),
    ...(isByHand && isRaise(change) && { raiseByHandBytes: change.newRequestBytes }),
    ...(obstacle?.kind === 'large' &&
      change && { largeRaiseBytes: change.patchedBytes ?? change.newRequestBytes }),
    ...(obstacle?.kind === 'large' && obstacle.isAwaited && { isRaiseAwaited: true }),
    ...(obstacle?.kind === 'crowding' &&
      obstacle.step &&
      change && { awaitingCutBytes: change.patchedBytes ?? change.newRequestBytes }),
    ...(isByHand && !isRaise(change) && { furtherCut: { requestBytes: change.newRequestBytes } }),
    ...(offer && { furtherCut: { requestBytes: offer.change.newRequestBytes, flag: offer.flag } }),
  };
}

function isBelowMinimum({ workload, spec, recommendation }: WorkloadReview, { boundsOf }: Review): boolean {
  const ranges = boundsOf?.(workload).ranges ?? [];
  return (recommendation.requestBytes ?? Infinity) < leastAdmittedBytes(ranges, spec?.containers.length ?? 1);
}
