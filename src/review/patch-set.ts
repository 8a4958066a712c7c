/** Which recommendations of a review become patches, and why the others don't. */
import { enumerate } from '../advice/wording.ts';
import { joinKey } from '../cluster/keys.ts';
import { UsageError } from '../foundation/errors.ts';
import { groupBy } from '../foundation/maps.ts';
import { fitsNodes, mayLowerLimits } from '../sizing/gate.ts';
import type { Abstention } from '../sizing/recommendation.ts';
import { planNewRequests, type RequestsPlan } from './new-requests.ts';
import { highestBytes, limitChangeOf, planReviewPatch, type ReviewPatch, sizedParts } from './patch-plan.ts';
import { nameOf, type Review, type WorkloadReview } from './review.ts';
import { findCrowdedOut } from './shared-room.ts';

export interface PatchChoice {
  /** Also changes that are not worth a restart. */
  readonly includesSmall?: boolean;
}

export interface PatchSet {
  readonly plan: RequestsPlan<ReviewPatch>;
  /** Accepted patches that lower a limit. */
  readonly risky: readonly ReviewPatch[];
  /** Workloads whose limits keep a request from changing. */
  readonly held: readonly WorkloadReview[];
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
  /** How many changes are left out because they are not worth a restart. */
  readonly small: number;
}

/** @throws UsageError if patches for several clusters would overwrite each other */
export function planPatchSet({ workloads, rankedNodes }: Review, { includesSmall }: PatchChoice): PatchSet {
  const withheld = (reason: Abstention): WorkloadReview[] =>
    workloads.filter(({ recommendation }) => recommendation.abstention === reason);
  const proposed = workloads.flatMap((one) => planReviewPatch(one) ?? []);
  const fits = (one: ReviewPatch): boolean => fitsNodes(one.review, highestBytes(one));
  const planned = proposed.filter(fits);
  const limited = workloads.filter((one) => sizedParts(one).some(({ isLimitHeld }) => isLimitHeld));
  const isHeldByGate = (one: WorkloadReview): boolean => !mayLowerLimits(one) && needsLess(one);
  const worthwhile = planned.filter(({ isSmall }) => includesSmall || !isSmall);
  const crowdedOut = findCrowdedOut(worthwhile, rankedNodes);
  const plan = planNewRequests(
    worthwhile.filter((one) => !crowdedOut.includes(one)),
    rankedNodes,
  );
  requireDistinctTargets(plan.accepted);
  return {
    plan,
    risky: plan.accepted.filter(
      ({ own, patch }) => patch !== undefined && own.some((one) => limitChangeOf(one) < 0),
    ),
    held: limited.filter((one) => !isHeldByGate(one)),
    killsUnknown: limited.filter(isHeldByGate),
    doubted: withheld('doubtful_inputs'),
    impossible: withheld('impossible_peak'),
    tooLarge: [
      ...withheld('too_large_for_nodes'),
      ...proposed.filter((one) => !fits(one)).map(({ review }) => review),
    ],
    crowdedOut,
    small: planned.length - worthwhile.length,
  };
}

export function needsLess({ recommendation, requestBytes = 0 }: WorkloadReview): boolean {
  return (recommendation.requestBytes ?? 0) < requestBytes;
}

/** A patch names no cluster, so the last one for a workload would win in all of them. @throws UsageError */
function requireDistinctTargets(changed: readonly ReviewPatch[]): void {
  const byTarget = groupBy(changed, ({ review: { workload } }) =>
    joinKey(workload.namespace, workload.kind, workload.name),
  );
  const clash = [...byTarget.values()].find(({ length }) => length > 1);
  if (clash === undefined) return;
  throw new UsageError(`the patches of ${namesOf(clash)} would overwrite each other`, {
    remedy: 'choose a cluster with --prometheus.selector',
  });
}

export function namesOf(patches: readonly ReviewPatch[]): string {
  return enumerate(patches.map(({ review }) => nameOf(review)));
}
