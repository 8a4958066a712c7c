/** The change that ends a workload's OOM kills, if it takes `--raise-limits`. */

import { fitsNodes } from '../../explain/sizing/gate.ts';
import type { KillFix } from '../../rank/cluster/workloads/workload-figures.ts';
import { containerNeedText, keptLimitText } from './kill-findings.ts';
import { containerRequestsOf, highestBytes, planReviewPatch, type ReviewPatch } from './patch-plan.ts';
import { findRefused } from './raises.ts';
import type { Review, WorkloadReview } from './review.ts';
import type { SizedWorkload } from './workload-sizing.ts';

/** Returns undefined if the flag would not end the kills, or Kubernetes would refuse its change. */
export function planKillFix(workload: WorkloadReview, review: Review): ReviewPatch | undefined {
  const { withRaisedLimits: raised } = workload;
  if (raised === undefined) return undefined;
  if (!keepsKillingLimit(workload) || keepsKillingLimit(raised)) return undefined;
  const change = planReviewPatch({ ...workload, ...raised });
  if (change?.patchedBytes === undefined || !fitsNodes(workload, highestBytes(change))) return undefined;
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

function keepsKillingLimit(workload: SizedWorkload): boolean {
  return (containerNeedText(workload) ?? keptLimitText(workload)) !== undefined;
}
