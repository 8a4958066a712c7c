/** Says for each workload how far its request can be lowered, and what is in the way. */

import { finishAtOnce, mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { isIdleAllDay, totaledBytes } from '../../explain/sizing/counted-pods.ts';
import type { Gain, Saving, SavingReason } from '../../rank/cluster/workloads/savings.ts';
import type { Decision } from './decision.ts';
import { decisionIn, type Fleet, planFleetInSteps } from './fleet-plan.ts';
import { sizedParts } from './patch-plan.ts';
import { patchSharers } from './patch-sharers.ts';
import { planOf } from './plan.ts';
import { type Review, reviewedAtOnce, type WorkloadReview } from './review.ts';
import { freedBy, wholeCutOf } from './unproven-cuts.ts';

export type Gains = ReadonlyMap<WorkloadReview, Gain>;

const known = new WeakMap<ReturnType<typeof planOf>, Gains>();

/** They are computed once for each plan. */
export function gainsOf(review: Review): Gains {
  return known.getOrInsertComputed(planOf(review), () => finishAtOnce(gainsInSteps(review)));
}

/** Without a repository, clusters with the same amounts are taken to share a manifest, as in the patches. */
export function* gainsInSteps(review: Review): Steps<Gains> {
  const fleet = { chosen: review };
  const isFleet = new Set((review.all ?? review.workloads).map(({ workload }) => workload.cluster)).size > 1;
  return yield* gainsUnder(isFleet ? yield* planFleetInSteps(fleet, patchSharers(fleet)) : fleet, review);
}

/** @param written the plan of the patches or edits, which gives clusters that share a manifest their highest need. */
export function* gainsUnder(written: Fleet, review: Review): Steps<Gains> {
  const gains = yield* mapInSteps([...planOf(review)], reviewedAtOnce, ([one, decision]) => {
    const [ownBytes = 0, sharedBytes = 0] = [decision, decisionIn(written, one)].map(
      (made) => made?.entry && totaledBytes(made.entry),
    );
    const saving = savingOf(one, decision, Math.max(0, -sharedBytes));
    return [one, { saving, sharedChangeBytes: sharedBytes === ownBytes ? undefined : sharedBytes }] as const;
  });
  return new Map(
    gains.filter(([, { saving, sharedChangeBytes }]) => saving || sharedChangeBytes !== undefined),
  );
}

function savingOf(review: WorkloadReview, decision: Decision, readyBytes: number): Saving | undefined {
  if (isIdleAllDay(review)) return undefined;
  const [reason, bytes] = obstacleTo(review, decision) ?? ['ready', 0];
  if (bytes > readyBytes) return { reason, bytes, readyBytes };
  return readyBytes > 0 ? { reason: 'ready', bytes: readyBytes, readyBytes } : undefined;
}

/** Returns the first thing that may be in the way, and what the workload would free without any. */
function obstacleTo(
  review: WorkloadReview,
  { entry, change, obstacle, offer }: Decision,
): readonly [SavingReason, number] | undefined {
  const { unprovenBytes, heldCut, reach, isBurstable } = review;
  // Users can't change what a provider manages.
  if (reach.setter?.kind === 'provider') return undefined;
  if (unprovenBytes !== undefined) return [heldCut ? 'earlier_peak' : 'little_evidence', unprovenBytes];
  if (entry === undefined || review.leak) return undefined;
  // No flag gives such a workload a patch.
  if (offer && !offer.change.patch) return ['set_elsewhere', freedBy(offer.change)];
  if (offer) return [offer.flag === '--keep-limits' ? 'equal_limit' : 'guaranteed', freedBy(offer.change)];
  const wholeBytes = wholeCutOf(review)?.freedBytes ?? 0;
  const madeBytes = change && !obstacle ? freedBy(change) : 0;
  // Only a review can try a lower limit, so this reason doesn't depend on the result.
  const needsLimit = !isBurstable && sizedParts(review).some((part) => part.isLimitHeld && !part.limitDoubt);
  if (wholeBytes > madeBytes) return [needsLimit ? 'guaranteed' : 'unsafe', wholeBytes];
  // If the patches free less than its own patch, they are sized for another cluster.
  return [change?.patch ? 'busier_cluster' : 'set_elsewhere', madeBytes];
}
