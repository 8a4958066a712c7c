/** The part of the plan that is about the chosen workloads, as patches and lists of what is left out. */

import { sortBy } from '../../base/foundation/sort.ts';
import { enumerate } from '../../base/foundation/words.ts';
import { mayLowerLimits } from '../../explain/sizing/gate.ts';
import { isOnlyQuestion } from '../../explain/sizing/plan-entry.ts';
import type { Abstention } from '../../explain/sizing/recommendation.ts';
import type { RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { Offer } from './offers.ts';
import { limitChangeOf, type ReviewPatch, sizedParts } from './patch-plan.ts';
import { planOf } from './plan.ts';
import { needsHigherLimit } from './plan-notes.ts';
import { isRaise, type RolloutNeeds } from './plan-room.ts';
import type { Obstacle } from './plan-verdict.ts';
import { nameOf, type Review, type WorkloadReview } from './review.ts';

export interface PatchSet {
  readonly accepted: readonly ReviewPatch[];
  /** Accepted patches that lower a limit. */
  readonly risky: readonly ReviewPatch[];
  /** Workloads whose limits keep a request from changing. */
  readonly held: readonly WorkloadReview[];
  /** The flags that would give some held workloads a patch with a lower request. */
  readonly offers: readonly Offer[];
  /** Raises for leaks that save no pod, or have others evicted instead. */
  readonly leaks: readonly ReviewPatch[];
  /** Workloads whose large raise needs a decision. */
  readonly large: readonly WorkloadReview[];
  /** Workloads that are left out because their series are in doubt. */
  readonly doubted: readonly WorkloadReview[];
  /** Workloads that are left out because their peak can't be true. */
  readonly impossible: readonly WorkloadReview[];
  /** Workloads that are left out because their pods would no longer fit on their nodes. */
  readonly tooLarge: readonly WorkloadReview[];
  /** Raises that are left out because they fit alone, but not next to the raised DaemonSets. */
  readonly crowdedOut: readonly ReviewPatch[];
  /** Workloads whose limits are not lowered, because their OOM kills are unknown. */
  readonly killsUnknown: readonly WorkloadReview[];
  /** Lower requests that let the scheduler add more pods than a node has memory for. */
  readonly crowding: readonly ReviewPatch[];
  /** The pods that those new pods would displace. */
  readonly displaced: readonly RankedPod[];
  /** For each cut in `crowding` that waits for a large raise, a sentence that says what to do. */
  readonly awaitingCuts: readonly string[];
  /** For each change that is held back for lack of room, a sentence that says what makes room. */
  readonly missingRoom: readonly string[];
  readonly needs: ReadonlyMap<ReviewPatch, RolloutNeeds>;
  /** Why the API server would refuse the pods of other changes. */
  readonly refusals: readonly string[];
  /** How many changes are left out because they are not worth a restart. */
  readonly small: number;
}

export function planPatchSet(review: Review): PatchSet {
  const { workloads } = review;
  const whole = planOf(review);
  const decisions = workloads.flatMap((workload) => whole.get(workload) ?? []);
  const obstacles = decisions.flatMap(({ obstacle }) => obstacle ?? []);
  const stoppedBy = (kind: Obstacle['kind'] | undefined): ReviewPatch[] =>
    decisions.flatMap(({ change, obstacle }) => (change && obstacle?.kind === kind ? change : []));
  const withheld = (reason: Abstention): WorkloadReview[] =>
    workloads.filter(({ recommendation, largeRaise }) => recommendation.abstention === reason && !largeRaise);
  // A limit holds nothing back if the request can stay anyway.
  const due = workloads.filter((workload) => {
    const entry = whole.get(workload)?.entry;
    return review.includesSmall || (entry && !isOnlyQuestion(entry));
  });
  const limited = due.filter((workload) =>
    sizedParts(workload).some(({ isLimitHeld, limitDoubt }) => isLimitHeld && limitDoubt === undefined),
  );
  const isHeldByGate = (workload: WorkloadReview): boolean =>
    !mayLowerLimits(workload) && !needsHigherLimit(workload);
  const needs = new Map(
    decisions.flatMap((made) => (made.change && made.needs ? [[made.change, made.needs] as const] : [])),
  );
  const isOrdered = [...needs.values()].some(({ needsCutsFirst }) => needsCutsFirst);
  const accepted = sortBy(stoppedBy(undefined), (change) => Number(isOrdered && isRaise(change)));
  return {
    accepted,
    risky: accepted.filter(
      ({ own, patch }) => patch !== undefined && own.some((container) => limitChangeOf(container) < 0),
    ),
    held: limited.filter((workload) => !isHeldByGate(workload)),
    offers: decisions.flatMap(({ offer }) => (offer?.change.patch ? offer : [])),
    leaks: stoppedBy('leak'),
    large: workloads.filter(({ largeRaise }) => largeRaise),
    killsUnknown: limited.filter(isHeldByGate),
    doubted: withheld('doubtful_inputs'),
    impossible: withheld('impossible_peak'),
    tooLarge: [...withheld('too_large_for_nodes'), ...stoppedBy('too_large').map((change) => change.review)],
    crowdedOut: stoppedBy('crowded_out'),
    crowding: stoppedBy('crowding'),
    displaced: [
      ...new Set(obstacles.flatMap((obstacle) => (obstacle.kind === 'crowding' ? obstacle.displaced : []))),
    ],
    awaitingCuts: decisions.flatMap(({ change, obstacle }) =>
      change && obstacle?.kind === 'crowding' && obstacle.step
        ? `To lower ${nameOf(change.review)}: ${obstacle.step}.`
        : [],
    ),
    refusals: obstacles.flatMap((obstacle) => (obstacle.kind === 'refused' ? obstacle.reason : [])),
    missingRoom: decisions.flatMap(({ change, obstacle }) =>
      change && obstacle?.kind === 'no_room' ? `${nameOf(change.review)} ${obstacle.reason}.` : [],
    ),
    needs,
    small: stoppedBy('small').filter((change) => !change.review.heldCut).length,
  };
}

export function namesOf(patches: readonly ReviewPatch[]): string {
  return enumerate(patches.map(({ review }) => nameOf(review)));
}
