/** If there is a plan, a command that changes a pod's template is the plan's patch, with the plan's notes. */

import { sentences } from '../../../base/foundation/words.ts';
import { ownerKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { decisionIn, doubtsPeak } from '../../decisions/decide.ts';
import { decisionText } from '../../decisions/decision-text.ts';
import { advisedChange, ordinaryEntry, type PlanEntry } from '../../sizing/plan-entry.ts';
import { abstentionText } from '../../sizing/recommendation.ts';
import { type Action, applyPatch } from '../remedies/commands.ts';
import { summaryOfPod } from '../remedies/covering-request.ts';
import { noteFor, reviewStep } from '../remedies/review-step.ts';

interface PlannedRaise {
  readonly entry: PlanEntry | undefined;
  /** The new, higher request of one pod, whether the patch sets it or a user must set it by hand. */
  readonly requestBytes: number | undefined;
  /** The reason why no patch raises the request, or undefined if a patch does. */
  readonly refusal: string | undefined;
}

const withoutHistory: readonly WorkloadSummary['abstention'][] = [
  'history_unread',
  'no_data',
  'no_recent_run',
  'short_history',
];

/** Returns undefined if the plan has not judged the pod's workload. The pod's own planner then decides. */
export function plannedRaise({ ranked }: FoundPod, snapshot: Snapshot): PlannedRaise | undefined {
  const summary = snapshot.plan && summaryOfPod(ranked, snapshot);
  if (summary === undefined || withoutHistory.includes(summary.abstention)) return undefined;
  const key = ownerKeyText(ranked.pod);
  // A leak gets a patch only if that helps other pods, which a plan of one workload can't tell.
  const isUndecided = snapshot.isRoomUnchecked && summary.leak !== undefined;
  const entry = snapshot.plan?.get(key);
  const bytes = (entry && advisedChange(entry).requestBytes) ?? 0;
  if (entry?.killFix || (bytes > (ranked.pod.requestBytes ?? 0) && !isUndecided))
    return { entry, requestBytes: bytes, refusal: undefined };
  const decision = decisionIn(snapshot, summary);
  if (doubtsPeak(decision) && !entry?.ordinary?.note)
    return { entry, requestBytes: undefined, refusal: decisionText(decision) };
  const reason = snapshot.unplanned?.has(key)
    ? 'its workload changed after the last plan, and the next one will have its request'
    : (entry?.heldRaiseNote ?? entry?.note ?? reasonToStay(summary));
  return { entry, requestBytes: entry?.raiseByHandBytes, refusal: noteFor(reason, snapshot) };
}

function reasonToStay({ abstention, hourly }: WorkloadSummary): string {
  return abstention
    ? `no request is recommended: ${abstentionText(abstention, { hourly })}`
    : 'the review advises no higher request for its workload';
}

/** Returns the warning for a command whose new pods may find no node. */
export function roomWarnings({ isRoomUnchecked }: Snapshot): readonly string[] {
  return sentences(isRoomUnchecked && 'Only the review checks that its pool has room.');
}

/** Returns the command that applies the plan's patch. If the room is unchecked, the review is offered before it. */
export function plannedActions(
  { ranked: { pod } }: FoundPod,
  entry: PlanEntry,
  effect: string,
  snapshot: Snapshot,
): readonly Action[] {
  const { patchJson } = advisedChange(entry);
  if (patchJson === undefined) return [];
  // The note of a ready patch already includes the notes about its rollout.
  const rollout = ordinaryEntry(entry).status === 'ready' ? [] : (entry.rolloutNotes ?? []);
  const notes = sentences(!entry.killFix && entry.note, ...rollout, ...(entry.reachNotes ?? []));
  const warnings = [...notes.map((note) => noteFor(note, snapshot)), ...roomWarnings(snapshot)];
  const [instead] = snapshot.isRoomUnchecked ? reviewStep(pod, entry, snapshot) : [];
  return applyPatch(JSON.parse(patchJson), { cluster: pod.cluster, effect, warnings }, snapshot).map(
    (action) => ({
      ...action,
      ...(instead && { instead }),
    }),
  );
}
