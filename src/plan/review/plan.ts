/**
 * The one plan of changes: for each workload, whether it is patched, and what is left to do. Every view shows it.
 *
 * The plan starts with the change that each workload's recommendation calls for. A row of checks then holds back the changes
 * that are not safe to apply, and records the obstacle of each. A "raise" is a higher memory request, and a "cut" a lower one.
 *
 * A filter can only hold more changes back, because a part of the plan can't count on the room that the rest would free. A
 * review that leaves out a raise also holds back a lower request that depends on it, and no alert advises that request.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { finishAtOnce, mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { fitsNodes } from '../../explain/sizing/gate.ts';
import type { PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { ownerKeyText, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { type Decision, decisionOn } from './decision.ts';
import { findDependentCuts } from './dependent-cuts.ts';
import { jointStep } from './joint-changes.ts';
import { planKillFix } from './kill-fix.ts';
import { withBusierClusters } from './namesakes.ts';
import { findAwaitedRaises, findCrowding, isFutile } from './new-requests.ts';
import { findOffers, type Offer } from './offers.ts';
import { highestBytes, planReviewPatch, type ReviewPatch } from './patch-plan.ts';
import { type AwaitedRaises, findRoom, isRaise, missingRoomNote, type PlanRoom } from './plan-room.ts';
import type { Obstacle } from './plan-verdict.ts';
import { findRefused } from './raises.ts';
import { type Review, reviewedAtOnce, type WorkloadReview } from './review.ts';
import { findCrowdedOut } from './shared-room.ts';

/** The change of a workload that shares its manifest with other clusters. It replaces the one that its own need calls for. */
export interface SettledChange {
  readonly change: ReviewPatch | undefined;
  readonly obstacle?: Obstacle | undefined;
}

/** A review in which some changes are given. */
export interface SettledReview extends Review {
  readonly settled?: ReadonlyMap<WorkloadReview, SettledChange>;
}

export type Plan = ReadonlyMap<WorkloadReview, Decision>;

const plans = new WeakMap<Review, Plan>();
/** The reviews that have a plan, by their list of all workloads. */
const plannedReviews = new WeakMap<Review['workloads'], Review[]>();

/** The plan is computed once for each review. Views copy a review to add their own facts, and those copies share its plan. */
export function planOf(review: Review): Plan {
  return plans.get(review) ?? finishAtOnce(planOnce(review));
}

/** Like `planOf`, but in steps. */
export function* planOnce(review: Review): Steps<Plan> {
  const planned = plannedReviews.getOrInsertComputed(review.all ?? review.workloads, () => []);
  const original = planned.find((other) => haveSamePlan(other, review));
  const plan = (original && plans.get(original)) ?? (yield* planInSteps(review));
  if (original === undefined) planned.push(review);
  plans.set(review, plan);
  return plan;
}

function haveSamePlan(a: SettledReview, b: SettledReview): boolean {
  const premises = ['rankedNodes', 'pools', 'boundsOf', 'includesSmall', 'includesLeaks', 'settled'] as const;
  return (
    premises.every((field) => a[field] === b[field]) &&
    a.workloads.length === b.workloads.length &&
    a.workloads.every((workload, i) => workload === b.workloads[i])
  );
}

/**
 * Returns undefined if the workload can stay as it is, or if the review is of a snapshot, which has no containers to plan with.
 */
export function entryOf(workload: WorkloadReview, review: Review): PlanEntry | undefined {
  return review.source === 'snapshot' ? undefined : planOf(review).get(workload)?.entry;
}

/** Returns the `workloadKeyText` of the workload, and for a family, also of each current run. */
export function keysOf({ workload, family, pods }: WorkloadReview): readonly string[] {
  return [workloadKeyText(workload), ...(family ? pods.map(({ pod }) => ownerKeyText(pod)) : [])];
}

/** Returns the entries by `keysOf`. */
export function planEntries(plan: Plan): ReadonlyMap<string, PlanEntry> {
  return new Map(
    [...plan].flatMap(([workload, { entry, change }]) => {
      if (entry === undefined) return [];
      const hasPatch = entry.requestBytes !== undefined;
      const kept = hasPatch ? { ...entry, patchJson: JSON.stringify(change?.patch) } : entry;
      return keysOf(workload).map((key) => [key, kept] as const);
    }),
  );
}

/** The plan while it is checked. */
interface Draft {
  readonly review: Review;
  /** The changes of the whole cluster, also in a filtered review. A workload that can stay as it is has none. */
  readonly changes: ReadonlyMap<WorkloadReview, ReviewPatch | undefined>;
  /** The checks add the changes that they hold back. */
  readonly obstacles: Map<ReviewPatch, Obstacle>;
}

/** The changes that the user can add to the plan with a flag. */
interface FlaggedChanges {
  /** Further cuts, with `--keep-limits` or `--limits`. */
  readonly offers: ReadonlyMap<WorkloadReview, Offer>;
  /** Raises that end OOM kills, with `--raise-limits`. */
  readonly killFixes: ReadonlyMap<WorkloadReview, ReviewPatch>;
}

/** Makes the plan. Each check sees only the changes that passed the earlier ones. At a `yield`, the service can do other work. */
export function* planInSteps(review: Review): Steps<Plan> {
  const draft = yield* draftPlan(review);
  holdBackBySize(draft);
  yield* holdBackFutileRaises(draft);
  yield;
  holdBackRefusedByNamespace(draft);
  yield;
  holdBackCrowdedOutByDaemonSets(draft);
  yield;
  // A flag changes which cuts are safe, so the offers start from the changes before that check.
  const admitted = openChanges(draft);
  holdBackUnsafeCuts(draft);
  yield;
  const flagged = { offers: findOffers(review, admitted), killFixes: findKillFixes(draft) };
  const room = yield* holdBackWithoutRoom(draft, flagged);
  nameAwaitedRaises(draft, room.awaited);
  return yield* decideAll(draft, flagged, room);
}

function* draftPlan(review: SettledReview): Steps<Draft> {
  const obstacles = new Map<ReviewPatch, Obstacle>();
  const changes = yield* mapInSteps(review.all ?? review.workloads, reviewedAtOnce, (workload) => {
    const { change, obstacle } = review.settled?.get(workload) ?? { change: planReviewPatch(workload) };
    if (change && obstacle) obstacles.set(change, obstacle);
    return [workload, change] as const;
  });
  return { review, changes: new Map(changes), obstacles };
}

/** Returns the changes that no check has held back so far. */
function openChanges({ changes, obstacles }: Draft): ReviewPatch[] {
  return [...changes.values()].flatMap((change) =>
    change === undefined || obstacles.has(change) ? [] : change,
  );
}

/** A large raise waits for its owner's answer, a request must fit a node, and a small change is not worth a restart. */
function holdBackBySize(draft: Draft): void {
  const { review, obstacles } = draft;
  for (const change of openChanges(draft)) {
    if (change.review.largeRaise) obstacles.set(change, { kind: 'large' });
    else if (!fitsNodes(change.review, highestBytes(change))) obstacles.set(change, { kind: 'too_large' });
    else if (change.isSmall && !review.includesSmall) obstacles.set(change, { kind: 'small' });
  }
}

/** A workload that seems to leak gets no raise that saves none of its pods, or that has other pods evicted instead. */
function* holdBackFutileRaises(draft: Draft): Steps<void> {
  const { review, obstacles } = draft;
  if (review.includesLeaks) return;
  for (const change of openChanges(draft)) {
    if (change.review.leak === undefined || change.newRequestBytes <= change.requestBytes) continue;
    yield;
    if (isFutile(change, review.rankedNodes)) obstacles.set(change, { kind: 'leak' });
  }
}

/** The API server refuses pods that exceed a ResourceQuota or a LimitRange. */
function holdBackRefusedByNamespace(draft: Draft): void {
  for (const [change, reason] of findRefused(openChanges(draft), draft.review))
    draft.obstacles.set(change, { kind: 'refused', reason });
}

/** A raised DaemonSet takes room on every node, so another raise may no longer fit any. */
function holdBackCrowdedOutByDaemonSets(draft: Draft): void {
  for (const change of findCrowdedOut(openChanges(draft), draft.review.rankedNodes))
    draft.obstacles.set(change, { kind: 'crowded_out' });
}

/**
 * A cut lets the scheduler add pods to a node, which is unsafe if the node has no memory for them. The cuts of a filtered
 * review must also be safe without the raises outside it.
 * @returns whether any cut was held back.
 */
function holdBackUnsafeCuts(draft: Draft): boolean {
  const { review, changes, obstacles } = draft;
  function holdBackAmong(among: readonly ReviewPatch[]): void {
    const crowding = findCrowding(among, review.rankedNodes);
    for (const change of among) {
      const displaced = crowding.get(change);
      if (displaced !== undefined) obstacles.set(change, { kind: 'crowding', displaced });
    }
  }
  const heldBefore = obstacles.size;
  holdBackAmong(openChanges(draft));
  const chosen = new Set(review.workloads);
  if (chosen.size < changes.size)
    holdBackAmong(openChanges(draft).filter((change) => chosen.has(change.review)));
  return obstacles.size > heldBefore;
}

/** A higher limit is no way around an obstacle, unless the change was only too small for a restart. */
function findKillFixes({ review, changes, obstacles }: Draft): ReadonlyMap<WorkloadReview, ReviewPatch> {
  const killFixes = new Map<WorkloadReview, ReviewPatch>();
  for (const [workload, change] of changes) {
    const obstacle = change && obstacles.get(change);
    if (workload.largeRaise || (obstacle !== undefined && obstacle.kind !== 'small')) continue;
    const fix = planKillFix(workload, review);
    if (fix !== undefined) killFixes.set(workload, fix);
  }
  return killFixes;
}

/**
 * Rehearses the rollout of all open changes together, and holds back those whose new pods may not start. A cut may have counted
 * on such a raise to take the memory that it frees, so the cuts are then checked again, and the rest is rehearsed again.
 * @returns the last rehearsal.
 */
function* holdBackWithoutRoom(draft: Draft, { offers, killFixes }: FlaggedChanges): Steps<PlanRoom> {
  const flagged = { offers: [...offers.values()], killFixes: [...killFixes.values()] };
  let room: PlanRoom;
  let isRaiseHeld: boolean;
  do {
    const awaited = awaitedRaises(draft);
    yield;
    room = yield* findRoom(draft.review, openChanges(draft), { ...flagged, awaited });
    isRaiseHeld = false;
    for (const change of openChanges(draft)) {
      const obstacle = roomObstacle(change, room, killFixes.get(change.review), draft.review);
      if (obstacle === undefined) continue;
      draft.obstacles.set(change, obstacle);
      isRaiseHeld ||= isRaise(change);
    }
  } while (isRaiseHeld && holdBackUnsafeCuts(draft));
  return room;
}

/** Finds the unsafe cuts that would be safe if the owners of their neighbors agreed to large raises. */
function awaitedRaises(draft: Draft): AwaitedRaises {
  const { review, obstacles } = draft;
  const heldAs = (kind: Obstacle['kind']): ReviewPatch[] =>
    [...obstacles].flatMap(([change, obstacle]) => (obstacle.kind === kind ? change : []));
  const refused = heldAs('crowding');
  const possible = heldAs('large').filter(
    (raise) =>
      raise.patch && fitsNodes(raise.review, highestBytes(raise)) && findRefused([raise], review).size === 0,
  );
  if (refused.length === 0 || possible.length === 0) return new Map();
  // A workload that is over its request most of the time is more likely to need its raise than one that ran away.
  const undecided = sortBy(possible, (raise) => raise.requestBytes - (raise.review.hourly?.medianBytes ?? 0));
  return findAwaitedRaises({ made: openChanges(draft), refused, undecided }, review.rankedNodes);
}

/** If a cut waits only for a decision about large raises, its obstacle gets the command that agrees to them. */
function nameAwaitedRaises({ review, obstacles }: Draft, awaited: AwaitedRaises): void {
  for (const [cut, raises] of awaited) {
    const obstacle = obstacles.get(cut);
    if (obstacle?.kind !== 'crowding') continue;
    obstacles.set(cut, { ...obstacle, step: jointStep(cut, { cuts: [], raises }, review) });
    for (const raise of raises) obstacles.set(raise, { kind: 'large', isAwaited: true });
  }
}

/** If a killed workload lacks room, its note is about the larger raise that ends the kills. */
function roomObstacle(
  change: ReviewPatch,
  room: PlanRoom,
  killFix: ReviewPatch | undefined,
  review: Review,
): Obstacle | undefined {
  const missing = room.missingFor(change);
  if (missing === undefined) return undefined;
  const shortage = (killFix && room.shortageOfKillFix(killFix)) ?? missing.shortage;
  return {
    kind: 'no_room',
    reason: missingRoomNote(killFix ?? change, { ...missing, shortage }, review, killFix && '--raise-limits'),
    pool: missing.shortage.pool,
  };
}

/** Gives each workload its status and amounts, from what the checks found. */
function* decideAll(draft: Draft, { offers, killFixes }: FlaggedChanges, room: PlanRoom): Steps<Plan> {
  const { review, changes, obstacles } = draft;
  const dependentCuts = findDependentCuts(openChanges(draft), review.rankedNodes);
  const decisions = yield* mapInSteps([...changes], reviewedAtOnce, ([workload, change]) => {
    const obstacle = change && obstacles.get(change);
    const needs =
      change && obstacle === undefined
        ? { ...room.needsOf(change), raiseNames: dependentCuts.get(change) }
        : undefined;
    const choice = { change, obstacle, needs, offer: offers.get(workload) };
    const fix = killFixes.get(workload);
    const killFix = fix && { change: fix, shortage: room.shortageOfKillFix(fix) };
    return [workload, decisionOn(workload, review, choice, killFix)] as const;
  });
  return withBusierClusters(new Map(decisions), review);
}
