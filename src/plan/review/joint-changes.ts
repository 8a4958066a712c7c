/**
 * Words the changes that work only together with a large raise.
 *
 * A workload that uses far more than it requests leaves its node no memory for new pods, so a neighbor's cut is unsafe until
 * that workload is raised. The raise may need the room of that cut in turn. Only a review that has both can patch them.
 */

import { enumerate } from '../../base/foundation/words.ts';
import { kubectl, reviewWords } from '../../explain/commands/spelling.ts';
import { largeRaiseReview } from '../../explain/sizing/large-raise.ts';
import type { ReviewPatch } from './patch-plan.ts';
import type { Review } from './review.ts';

export interface JointChange {
  readonly cuts: readonly ReviewPatch[];
  /** The large raises that still wait for their owners. */
  readonly raises: readonly ReviewPatch[];
}

export function shortNamesOf(changes: readonly ReviewPatch[]): string {
  const names = changes.map(({ review: { workload } }) => `${workload.namespace}/${workload.name}`);
  return enumerate([...new Set(names)], 2);
}

/**
 * Returns the advice to review a change together with the changes that it needs. The command also names the workloads whose
 * large raises were already agreed to.
 */
export function jointStep(change: ReviewPatch, { cuts, raises }: JointChange, review: Review): string {
  const { cluster } = change.review.workload;
  const agreed = review.workloads.filter(
    ({ isRaiseAgreed, workload }) => isRaiseAgreed && workload.cluster === cluster,
  );
  const reviewed = [...[change, ...cuts, ...raises].map((one) => one.review), ...agreed];
  const words = reviewWords(largeRaiseReview(reviewed.map(({ workload }) => workload)), {
    nodes: review.rankedNodes,
  });
  const step = `run ${kubectl(words, review.pools ?? {})}`;
  if (raises.length === 0) return step;
  return `if ${shortNamesOf(raises)} ${raises.length > 1 ? 'need their raises' : 'needs its raise'}, ${step}`;
}
