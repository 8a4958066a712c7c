/**
 * Finds a cut that is held back only because the request equals the limit. With `--keep-limits` or `--limits`, it gets a patch.
 */
import { isIdleAllDay } from '../../explain/sizing/counted-pods.ts';
import { entryOf, planOf } from './plan.ts';
import type { Review, WorkloadReview } from './review.ts';

export interface FlaggedCut {
  readonly flag: string;
  /** The request of one pod with the flag. */
  readonly requestBytes: number;
  /** The amount for all pods, including what the patch frees without the flag. */
  readonly freedBytes: number;
}

/** Returns undefined if the workload has another question for its owner, or if no patch can reach it. */
export function flaggedCutOf(workload: WorkloadReview, review: Review): FlaggedCut | undefined {
  const entry = entryOf(workload, review);
  if (entry?.status !== 'ready' && entry?.status !== 'needs_decision') return undefined;
  if (entry.changeBytes > 0 || entry.isRefused || workload.rarePeak || workload.oomKills) return undefined;
  const { flag, change } = planOf(review).get(workload)?.offer ?? {};
  if (flag === undefined || change?.patchedBytes === undefined) return undefined;
  const freedBytes = -change.patchedChangeBytes;
  return freedBytes > -entry.changeBytes
    ? { flag, requestBytes: change.patchedBytes, freedBytes }
    : undefined;
}

/** What a flag frees in addition to the plan. Only the workloads that it gives a patch count. */
export function freedWith(flag: string, workloads: readonly WorkloadReview[], review: Review): number {
  return workloads.reduce((sum, one) => {
    const cut = flaggedCutOf(one, review);
    return cut?.flag === flag && !isIdleAllDay(one)
      ? sum + cut.freedBytes + (entryOf(one, review)?.changeBytes ?? 0)
      : sum;
  }, 0);
}
