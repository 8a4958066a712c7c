/** Which recommendations of a review become patches, and why the others don't. */
import { enumerate } from '../advice/wording.ts';
import { joinKey } from '../cluster/keys.ts';
import { UsageError } from '../foundation/errors.ts';
import { groupBy } from '../foundation/maps.ts';
import { planNewRequests, type RequestsPlan } from './new-requests.ts';
import { limitChangeOf, planReviewPatch, type ReviewPatch, sizedParts } from './patch-plan.ts';
import { nameOf, type Review, type WorkloadReview } from './review.ts';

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
  /** How many changes are left out because they are not worth a restart. */
  readonly small: number;
}

/** @throws UsageError if patches for several clusters would overwrite each other */
export function planPatchSet({ workloads, rankedNodes }: Review, { includesSmall }: PatchChoice): PatchSet {
  const planned = workloads.flatMap((one) => planReviewPatch(one) ?? []);
  const worthwhile = planned.filter(({ isSmall }) => includesSmall || !isSmall);
  const plan = planNewRequests(worthwhile, rankedNodes);
  requireDistinctTargets(plan.accepted);
  return {
    plan,
    risky: plan.accepted.filter(
      ({ own, patch }) => patch !== undefined && own.some((one) => limitChangeOf(one) < 0),
    ),
    held: workloads.filter((one) => sizedParts(one).some(({ isLimitHeld }) => isLimitHeld)),
    doubted: workloads.filter(({ recommendation }) => recommendation.abstention === 'doubtful_inputs'),
    small: planned.length - worthwhile.length,
  };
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
