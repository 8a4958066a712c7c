/** The change that ends a workload's OOM kills, if it takes `--raise-limits`. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { enumerate } from '../../base/foundation/words.ts';
import { fitsNodes } from '../../explain/sizing/gate.ts';
import { admitsLimitAlone } from '../../explain/sizing/range-floors.ts';
import type { KillFix } from '../../rank/cluster/workloads/workload-figures.ts';
import { containerNeedText, keptLimitText } from './kill-findings.ts';
import {
  containerRequestsOf,
  highestBytes,
  limitChangeOf,
  planReviewPatch,
  type ReviewPatch,
} from './patch-plan.ts';
import { findRefused } from './raises.ts';
import type { Review, WorkloadReview } from './review.ts';
import type { SizedWorkload } from './workload-sizing.ts';

/** Returns undefined if the flag would not end the kills, or Kubernetes would refuse its change. */
export function planKillFix(workload: WorkloadReview, review: Review): ReviewPatch | undefined {
  const { withRaisedLimits: raised } = workload;
  if (raised === undefined) return undefined;
  if (!keepsKillingLimit(workload) || keepsKillingLimit(raised)) return undefined;
  const change = planReviewPatch({ ...workload, ...raised });
  if (change === undefined || !fitsNodes(workload, highestBytes(change))) return undefined;
  return findRefused([change], review).has(change) ? undefined : change;
}

export function killFixOf(change: ReviewPatch): KillFix {
  return {
    requestBytes: change.patchedBytes ?? change.newRequestBytes,
    changeBytes: change.patchedChangeBytes,
    containers: containerRequestsOf(change),
    patchJson: JSON.stringify(change.patch),
  };
}

/**
 * The scheduler ignores limits, so a higher limit alone can end the kills if no node has room for the higher request. Returns
 * undefined unless the change raises the limit of a container that is killed at it. A leak would only fill a higher limit.
 */
export function limitAloneStep(
  { review: workload, own, injected }: ReviewPatch,
  { boundsOf }: Review,
): string | undefined {
  const { killedContainers = [], containers, leak } = workload;
  const killed = killedContainers.flatMap(({ name, limitBytes, isLimitRaised }) =>
    limitBytes === undefined || isLimitRaised ? [] : name,
  );
  const raised = [...own, ...injected].filter((one) => killed.includes(one.name) && limitChangeOf(one) > 0);
  const ranges = boundsOf?.(workload.workload).ranges ?? [];
  if (leak || raised.length === 0 || !raised.every((one) => admitsLimitAlone(one, ranges))) return undefined;
  const limits = raised.map(
    ({ name, recommendedLimitBytes = 0 }) =>
      `${containers.length > 1 ? `the limit of ${name}` : 'its limit'} to ${formatMebibytes(recommendedLimitBytes)}`,
  );
  return `raise only ${enumerate(limits)} by hand, and accept that it is evicted early if its node runs low`;
}

function keepsKillingLimit(workload: SizedWorkload): boolean {
  return (containerNeedText(workload) ?? keptLimitText(workload)) !== undefined;
}
