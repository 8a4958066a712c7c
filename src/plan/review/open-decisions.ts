/** The decisions of a review's workloads. */

import { openDecisions } from '../../explain/decisions/decide.ts';
import type { Decision } from '../../explain/decisions/decision.ts';
import { decisionText } from '../../explain/decisions/decision-text.ts';
import type { ScopedReview } from './choice.ts';
import { entryOf } from './plan.ts';
import type { Review, WorkloadReview } from './review.ts';
import { decisionAbout } from './workload-sizing.ts';

export function decisionOf(workload: WorkloadReview, review: Review): Decision | undefined {
  return decisionAbout(workload, entryOf(workload, review));
}

/** The largest effect comes first. */
export function decisionsOf(
  review: ScopedReview,
): { readonly subject: WorkloadReview; readonly decision: Decision }[] {
  return openDecisions(review.matching ?? review.workloads, (workload) => decisionOf(workload, review));
}

/**
 * The paragraph about a cut that an earlier peak holds back, if the workload has one.
 * @param isBrief is true for only the peak and the question.
 */
export function heldCutText(workload: WorkloadReview, isBrief = false): string | undefined {
  const { heldCut } = workload;
  const decision = heldCut && decisionAbout(workload, { heldCut });
  return decision && (isBrief ? `${decision.facts[0]} ${decision.question}` : decisionText(decision));
}
