/**
 * The one plan of changes: for each workload, whether it is patched, and what is left to do. Every view shows it.
 *
 * A filter can only hold more changes back, because a part of the plan can't count on the room that the rest would free. A
 * review that leaves out a raise also holds back a lower request that depends on it, and no alert advises that request.
 */

import { valueAt } from '../../base/foundation/maps.ts';
import { extend } from '../../base/foundation/objects.ts';
import { finishAtOnce, mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { fitsNodes } from '../../explain/sizing/gate.ts';
import type { PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { leastAdmittedBytes } from '../../explain/sizing/range-floors.ts';
import { workloadText } from '../../rank/cluster/workloads/workload.ts';
import { findDependentCuts } from './dependent-cuts.ts';
import { killFixOf, planKillFix } from './kill-fix.ts';
import { findCrowding, isFutile } from './new-requests.ts';
import { findOffers } from './offers.ts';
import { containerRequestsOf, highestBytes, planReviewPatch, type ReviewPatch } from './patch-plan.ts';
import { findRoom, isRaise, missingRoomNote, type PlanRoom, rolloutNotes } from './plan-room.ts';
import {
  autoscaledFlag,
  type Choice,
  type Obstacle,
  outgrowsAutoscaler,
  outgrowsNodes,
  verdictOn,
} from './plan-verdict.ts';
import { findRefused } from './raises.ts';
import { type Review, reviewedAtOnce, type WorkloadReview } from './review.ts';
import { findCrowdedOut } from './shared-room.ts';

interface Decision extends Choice {
  /** A workload that can stay as it is has no entry. */
  readonly entry: PlanEntry | undefined;
}

export type Plan = ReadonlyMap<WorkloadReview, Decision>;

const plans = new WeakMap<Review, Plan>();
/** The reviews that have a plan, by their list of all workloads. */
const plannedReviews = new WeakMap<Review['workloads'], Review[]>();

/** The plan is computed once for each review. Views copy a review to add their own facts, and those copies share its plan. */
export function planOf(review: Review): Plan {
  return valueAt(plans, review, () => {
    const planned = valueAt(plannedReviews, review.all ?? review.workloads, () => []);
    const original = planned.find((other) => haveSamePlan(other, review));
    if (original !== undefined) return planOf(original);
    const plan = finishAtOnce(planInSteps(review));
    planned.push(review);
    return plan;
  });
}

function haveSamePlan(a: Review, b: Review): boolean {
  const premises = ['rankedNodes', 'pools', 'boundsOf', 'includesSmall', 'includesLeaks'] as const;
  return (
    premises.every((field) => a[field] === b[field]) &&
    a.workloads.length === b.workloads.length &&
    a.workloads.every((workload, i) => workload === b.workloads[i])
  );
}

/** Returns undefined also for the review of a snapshot, which has no containers to make a plan with. */
export function entryOf(workload: WorkloadReview, review: Review): PlanEntry | undefined {
  return review.source === 'snapshot' ? undefined : planOf(review).get(workload)?.entry;
}

/** Returns the entries by `workloadText`. */
export function planEntries(plan: Plan): ReadonlyMap<string, PlanEntry> {
  return new Map(
    [...plan].flatMap(([{ workload }, { entry, change }]) => {
      if (entry === undefined) return [];
      const hasPatch = entry.requestBytes !== undefined;
      const kept = hasPatch ? extend(entry, { patchJson: JSON.stringify(change?.patch) }) : entry;
      return [[workloadText(workload), kept] as const];
    }),
  );
}

export function* planInSteps(review: Review): Steps<Plan> {
  const { workloads, all = workloads, rankedNodes, includesSmall, includesLeaks } = review;
  const changes = new Map(
    yield* mapInSteps(all, reviewedAtOnce, (workload) => [workload, planReviewPatch(workload)] as const),
  );
  const obstacles = new Map<ReviewPatch, Obstacle>();
  // Each check sees only the changes that passed the earlier ones.
  const open = (): ReviewPatch[] =>
    [...changes.values()].flatMap((change) => (change === undefined || obstacles.has(change) ? [] : change));
  for (const change of open()) {
    if (change.review.largeRaise) obstacles.set(change, { kind: 'large' });
    else if (!fitsNodes(change.review, highestBytes(change))) obstacles.set(change, { kind: 'too_large' });
    else if (change.isSmall && !includesSmall) obstacles.set(change, { kind: 'small' });
  }
  for (const change of open()) {
    if (includesLeaks || change.review.leak === undefined || change.newRequestBytes <= change.requestBytes)
      continue;
    yield;
    if (isFutile(change, rankedNodes)) obstacles.set(change, { kind: 'leak' });
  }
  yield;
  for (const [change, reason] of findRefused(open(), review))
    obstacles.set(change, { kind: 'refused', reason });
  yield;
  for (const change of findCrowdedOut(open(), rankedNodes)) obstacles.set(change, { kind: 'crowded_out' });
  yield;
  const rest = open();
  const chosen = new Set(workloads);
  /** Returns whether any cut was refused. The cuts of a filtered review must also be safe without the raises outside it. */
  function refuseCrowding(): boolean {
    const before = obstacles.size;
    refuseAmong(open());
    if (chosen.size < all.length) refuseAmong(open().filter((change) => chosen.has(change.review)));
    return obstacles.size > before;
  }
  function refuseAmong(among: readonly ReviewPatch[]): void {
    const crowding = findCrowding(among, rankedNodes);
    for (const change of among) {
      const displaced = crowding.get(change);
      if (displaced !== undefined) obstacles.set(change, { kind: 'crowding', displaced });
    }
  }
  refuseCrowding();
  yield;
  const offers = findOffers(review, rest);
  const killFixes = new Map<WorkloadReview, ReviewPatch>();
  for (const [workload, change] of changes) {
    const obstacle = change && obstacles.get(change);
    const fix =
      obstacle === undefined || obstacle.kind === 'small' ? planKillFix(workload, review) : undefined;
    if (fix !== undefined) killFixes.set(workload, fix);
  }
  const flagged = { offers: [...offers.values()], killFixes: [...killFixes.values()] };
  let room: PlanRoom;
  let isRaiseHeld: boolean;
  // A cut may have counted on a raise to take the memory that it frees. Without that raise, it is judged again.
  do {
    room = yield* findRoom(review, open(), flagged);
    isRaiseHeld = false;
    for (const change of open()) {
      const missing = room.missingFor(change);
      if (missing === undefined) continue;
      isRaiseHeld ||= isRaise(change);
      const fix = killFixes.get(change.review);
      const shortage = (fix && room.shortageOfKillFix(fix)) ?? missing.shortage;
      obstacles.set(change, {
        kind: 'no_room',
        reason: missingRoomNote(fix ?? change, { ...missing, shortage }, fix && '--raise-limits'),
        pool: missing.shortage.pool,
      });
    }
  } while (isRaiseHeld && refuseCrowding());
  const dependentCuts = findDependentCuts(open(), rankedNodes);
  return new Map(
    yield* mapInSteps([...changes], reviewedAtOnce, ([workload, change]): [WorkloadReview, Decision] => {
      const obstacle = change && obstacles.get(change);
      const offer = offers.get(workload);
      const needs =
        change && obstacle === undefined
          ? { ...room.needsOf(change), raiseNames: dependentCuts.get(change) }
          : undefined;
      const choice = { change, obstacle, needs, offer };
      const verdict = verdictOn(workload, choice);
      const advised = advisedPatchOf(choice);
      const containers = advised && containerRequestsOf(advised);
      const made = obstacle === undefined && change?.patch !== undefined ? change : undefined;
      const amounts = { requestBytes: made?.patchedBytes, changeBytes: made?.patchedChangeBytes ?? 0 };
      const fix = verdict?.status === 'needs_decision' ? killFixes.get(workload) : undefined;
      const shortage = fix && room.shortageOfKillFix(fix);
      const killFix = fix && !shortage ? killFixOf(fix) : undefined;
      const isRefused =
        verdict && !made && (obstacle?.kind === 'refused' || isBelowMinimum(workload, review));
      return [
        workload,
        {
          ...choice,
          entry: verdict && {
            ...verdict,
            ...amounts,
            ...roomFields(choice),
            ...(containers && { containers }),
            ...(outgrowsNodes(workload, obstacle) && { needsLargerNodes: true }),
            ...(isRefused && { isRefused }),
            ...(killFix && { killFix }),
            ...(outgrowsAutoscaler(workload) && { sizingFlag: autoscaledFlag }),
            ...(shortage && { heldRaiseNote: missingRoomNote(fix, { shortage }) }),
          },
        },
      ];
    }),
  );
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
    ...(isByHand && !isRaise(change) && { furtherCut: { requestBytes: change.newRequestBytes } }),
    ...(offer && { furtherCut: { requestBytes: offer.change.newRequestBytes, flag: offer.flag } }),
  };
}

function isBelowMinimum({ workload, spec, recommendation }: WorkloadReview, { boundsOf }: Review): boolean {
  const ranges = boundsOf?.(workload).ranges ?? [];
  return (recommendation.requestBytes ?? Infinity) < leastAdmittedBytes(ranges, spec?.containers.length ?? 1);
}
