/** Sizes a workload as if its earlier peak were gone, or its evidence complete. These amounts are only shown, and never become a patch. */

import { dayMs } from '../../base/foundation/time.ts';
import { countedPods } from '../../explain/sizing/counted-pods.ts';
import { lackTexts } from '../../explain/sizing/cut-proof.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { isSmall, planReviewPatch, type ReviewPatch, sizedParts } from './patch-plan.ts';
import type { WorkloadReview } from './workload-review.ts';
import { type ReviewFacts, type SizingSettings, sizeWorkload } from './workload-sizing.ts';

/** The request of one pod, and what all pods free with it. */
interface Cut {
  readonly requestBytes: number;
  readonly freedBytes: number;
}

/** Returns nothing unless the cut would be worth a restart. */
export function unprovenCutsOf(
  review: WorkloadReview,
  facts: ReviewFacts,
  settings: SizingSettings,
  lookBackMs: number,
): Pick<WorkloadReview, 'heldCut' | 'unprovenBytes'> {
  const { recommendation, hourly, lookBack, requestBytes: todayBytes = 0 } = review;
  const { abstention } = recommendation;
  const isHeld = abstention === undefined ? recommendation.setBy === 'earlier_peak' : abstention in lackTexts;
  if (
    !isHeld ||
    (recommendation.requestBytes ?? 0) > todayBytes ||
    hourly === undefined ||
    review.oomKills ||
    review.leak
  )
    return {};
  const assumed = {
    ...review,
    lookBack: lookBack && (abstention ? { ...lookBack, runs: undefined } : withoutHighDays(lookBack)),
    missingEvidence: undefined,
    hourly: abstention ? { ...hourly, observedHours: Math.max(24, hourly.observedHours) } : hourly,
  };
  const lowersLimits = settings.changesLimits && !settings.onlyRaisesLimits;
  const sized = sizeWorkload(assumed, review.pods, facts, { ...settings, keepsLimits: !lowersLimits });
  const cut = wholeCutOf({ ...review, ...sized });
  if (cut === undefined) return {};
  if (abstention !== undefined || lookBack === undefined) return { unprovenBytes: cut.freedBytes };
  const lastDay = lookBack.highDays?.at(-1);
  if (lastDay === undefined) return {};
  const provenBytes = wholeCutOf(review)?.requestBytes ?? todayBytes;
  if (cut.requestBytes >= provenBytes || isSmall(review, provenBytes, cut.requestBytes)) return {};
  const heldCut = {
    lookBack,
    endsAtMs: (lastDay + 1) * dayMs - 1 + lookBackMs,
    provenBytes,
    requestBytes: cut.requestBytes,
    freedBytes: countedPods(review) * (provenBytes - cut.requestBytes),
  };
  return { heldCut, unprovenBytes: cut.freedBytes };
}

function withoutHighDays({ days, runs, otherPeakBytes, otherContainers }: LookBack): LookBack {
  return { days, runs, peakBytes: otherPeakBytes, containers: otherContainers };
}

/** The cut to the recommended request, also if a limit is in its way. Undefined if there is none that is worth a restart. */
export function wholeCutOf(review: WorkloadReview): Cut | undefined {
  const { requestBytes: todayBytes = 0, recommendation, patchedRequestBytes = todayBytes } = review;
  const { requestBytes = todayBytes } = recommendation;
  const isLimitHeld = sizedParts(review).some(({ isLimitHeld, isRaiseHeld }) => isLimitHeld && !isRaiseHeld);
  if (
    isLimitHeld &&
    requestBytes < patchedRequestBytes &&
    !isSmall(review, patchedRequestBytes, requestBytes)
  )
    return { requestBytes, freedBytes: countedPods(review) * (todayBytes - requestBytes) };
  const change = planReviewPatch(review);
  if (change === undefined || change.isSmall || freedBy(change) === 0) return undefined;
  return { requestBytes: change.newRequestBytes, freedBytes: freedBy(change) };
}

export function freedBy({ patch, patchedChangeBytes, changeBytes }: ReviewPatch): number {
  return Math.max(0, -(patch ? patchedChangeBytes : changeBytes));
}
