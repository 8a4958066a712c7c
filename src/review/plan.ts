/**
 * The one plan of changes: for each workload, whether it is patched, and what is left to do. Every view shows it.
 *
 * A filter can only hold more changes back, because a part of the plan can't count on the room that the rest would free. A
 * review that leaves out a raise also holds back a lower request that depends on it, and no alert advises that request.
 */

import { count, enumerate } from '../advice/words/wording.ts';
import { workloadText } from '../cluster/workload.ts';
import { formatMebibytes, readableBytes } from '../foundation/byte-text.ts';
import { valueAt } from '../foundation/maps.ts';
import { extend } from '../foundation/objects.ts';
import { finishAtOnce, mapInSteps, type Steps } from '../foundation/steps.ts';
import type { RankedPod } from '../ranking/snapshot.ts';
import { fitsNodes, wasKilled } from '../sizing/gate.ts';
import type { PlanEntry } from '../sizing/plan-entry.ts';
import { leastAdmittedBytes } from '../sizing/range-floors.ts';
import { peaksOverRequest } from '../sizing/time-over.ts';
import { findDependentCuts } from './dependent-cuts.ts';
import { containerNeedText, keptLimitText } from './kill-findings.ts';
import { killFixOf, planKillFix } from './kill-fix.ts';
import { findCrowding, isFutile } from './new-requests.ts';
import { findOffers, type Offer } from './offers.ts';
import { highestBytes, isSmall, planReviewPatch, type ReviewPatch } from './patch-plan.ts';
import { correctionNotes, heldLimitNote, placeNote, withoutPodNote } from './plan-notes.ts';
import {
  findRoom,
  isRaise,
  missingRoomNote,
  type PlanRoom,
  type RolloutNeeds,
  rolloutNotes,
} from './plan-room.ts';
import { findRefused } from './raises.ts';
import { type Review, reviewedAtOnce, type WorkloadReview } from './review.ts';
import { findCrowdedOut } from './shared-room.ts';

/** Why a change is not made. */
export type Obstacle =
  | { readonly kind: 'small' | 'too_large' | 'crowded_out' | 'leak' }
  | { readonly kind: 'no_room'; readonly reason: string; readonly pool: string }
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'crowding'; readonly displaced: readonly RankedPod[] };

export interface Decision {
  /** There is no change if every amount must stay. */
  readonly change: ReviewPatch | undefined;
  readonly obstacle: Obstacle | undefined;
  /** Only a change that is made has needs. */
  readonly needs: RolloutNeeds | undefined;
  /** A flag that would free more. */
  readonly offer: Offer | undefined;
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
    yield* mapInSteps(all, reviewedAtOnce, (one) => [one, planReviewPatch(one)] as const),
  );
  const obstacles = new Map<ReviewPatch, Obstacle>();
  // Each check sees only the changes that passed the earlier ones.
  const open = (): ReviewPatch[] =>
    [...changes.values()].flatMap((one) => (one === undefined || obstacles.has(one) ? [] : one));
  for (const one of open()) {
    if (!fitsNodes(one.review, highestBytes(one))) obstacles.set(one, { kind: 'too_large' });
    else if (one.isSmall && !includesSmall) obstacles.set(one, { kind: 'small' });
  }
  for (const one of open()) {
    if (includesLeaks || one.review.leak === undefined || one.newRequestBytes <= one.requestBytes) continue;
    yield;
    if (isFutile(one, rankedNodes)) obstacles.set(one, { kind: 'leak' });
  }
  yield;
  for (const [one, reason] of findRefused(open(), review)) obstacles.set(one, { kind: 'refused', reason });
  yield;
  for (const one of findCrowdedOut(open(), rankedNodes)) obstacles.set(one, { kind: 'crowded_out' });
  yield;
  const rest = open();
  const chosen = new Set(workloads);
  /** Returns whether it refused any cut. The cuts of a filtered review must also be safe without the raises outside it. */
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

type Choice = Omit<Decision, 'entry'>;

type RoomFields = Pick<
  PlanEntry,
  'lacksRoomIn' | 'heldRaiseNote' | 'rolloutNotes' | 'raiseByHandBytes' | 'furtherCut' | 'needsOtherRaise'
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
    ...(isByHand && !isRaise(change) && { furtherCut: { requestBytes: change.newRequestBytes } }),
    ...(offer && { furtherCut: { requestBytes: offer.change.newRequestBytes, flag: offer.flag } }),
  };
}

function isBelowMinimum({ workload, spec, recommendation }: WorkloadReview, { boundsOf }: Review): boolean {
  const ranges = boundsOf?.(workload).ranges ?? [];
  return (recommendation.requestBytes ?? Infinity) < leastAdmittedBytes(ranges, spec?.containers.length ?? 1);
}

type Verdict = Pick<PlanEntry, 'status' | 'note'>;

/** The workload's status: the first that applies. A workload that needs more than its patch still gets that patch. */
function verdictOn(review: WorkloadReview, { change, obstacle, needs, offer }: Choice): Verdict | undefined {
  const { leak, exception, isStatic, recommendation } = review;
  if (isStatic || exception?.isIgnored) return undefined;
  if (leak !== undefined) {
    const note = `leaks ${readableBytes(leak.growthBytesPerHour)} an hour; no request or limit stops that`;
    return { status: 'fix_the_code', note };
  }
  if (recommendation.abstention === 'too_large_for_nodes' || obstacle?.kind === 'too_large')
    return { status: 'unsafe', note: 'its pods would not fit on their nodes' };
  if (obstacle?.kind === 'crowded_out')
    return { status: 'unsafe', note: 'its pods would not fit next to the raised DaemonSets' };
  if (obstacle?.kind === 'no_room') return { status: 'unsafe', note: obstacle.reason };
  if (obstacle?.kind === 'crowding') return { status: 'unsafe', note: crowdingNote(obstacle.displaced) };
  if (obstacle?.kind === 'refused') return { status: 'needs_decision', note: obstacle.reason };
  const made = obstacle === undefined ? change : undefined;
  const open = openLimitNote(review, made, offer) ?? autoscalerNote(review);
  if (made === undefined && open === undefined) return undefined;
  const place = made?.patch === undefined ? placeNote(review, made) : undefined;
  if (place !== undefined) return { status: 'set_elsewhere', note: elsewhereNote(place, made) };
  if (open !== undefined) return { status: 'needs_decision', note: open };
  if (made?.patch === undefined) {
    const step =
      review.replicas === 0 ? withoutPodNote : 'its containers are unknown: set the request by hand';
    return { status: 'needs_decision', note: elsewhereNote(step, made) };
  }
  const notes = [...(needs ? rolloutNotes(needs) : []), ...correctionNotes(review)];
  return { status: 'ready', note: notes.join('; ') || undefined };
}

const autoscaledFlag = '--include-memory-autoscaled';

/** More pods have not kept such a workload within its request, so its owner must decide. */
function outgrowsAutoscaler(review: WorkloadReview): boolean {
  return (
    review.recommendation.abstention === 'memory_autoscaler' &&
    (peaksOverRequest(review) || wasKilled(review))
  );
}

function autoscalerNote(review: WorkloadReview): string | undefined {
  if (!outgrowsAutoscaler(review)) return undefined;
  return `it scales on memory, so a higher request may give it fewer pods; to size it anyway: add ${autoscaledFlag}`;
}

/** No patch shows the amount, so the note does. If only an injected container changes, it is that container's. */
function elsewhereNote(place: string, made: ReviewPatch | undefined): string {
  const [injected] = made?.own.length === 0 ? made.injected : [];
  const bytes = injected?.recommendedRequestBytes ?? made?.newRequestBytes;
  return bytes === undefined
    ? place
    : `${injected ? 'a sidecar ' : ''}needs ${formatMebibytes(bytes)}, but ${place}`;
}

function crowdingNote(displaced: readonly RankedPod[]): string {
  return `a lower request would ${displaced.length > 0 ? `evict ${count(displaced.length, 'pod')} of ${enumerate([...new Set(displaced.map(({ pod }) => `${pod.namespace}/${pod.workload.name}`))], 2)}` : 'overfill its nodes'}`;
}

/** A note if the patch leaves a limit that kills the workload, or that keeps its request far from the recommendation. */
function openLimitNote(
  review: WorkloadReview,
  made: ReviewPatch | undefined,
  offer: Offer | undefined,
): string | undefined {
  const need = containerNeedText(review);
  if (need !== undefined) return `${count(review.oomKills ?? 0, 'OOM kill')}: ${need}`;
  const killing = keptLimitText(review);
  if (killing !== undefined) return `killed at ${killing}`;
  const { requestBytes: wantedBytes } = review.recommendation;
  const reachedBytes = made?.newRequestBytes ?? review.requestBytes;
  const note = heldLimitNote(review, offer);
  if (note === undefined || wantedBytes === undefined || reachedBytes === undefined) return undefined;
  // A patch that frees a part, or covers the peak, is enough.
  const isEnough = made !== undefined && (review.hourly?.peakBytes ?? 0) <= reachedBytes;
  if (isEnough || isSmall(review, reachedBytes, wantedBytes)) return undefined;
  if (wantedBytes > reachedBytes) return `needs ${formatMebibytes(wantedBytes)}, but ${note}`;
  const freedBytes = review.replicas * (reachedBytes - (offer?.change.newRequestBytes ?? wantedBytes));
  return `could free ${readableBytes(freedBytes)}, but ${note}`;
}
