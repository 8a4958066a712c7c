/** The limits that the owner of a workload must raise, if no patch reaches it. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { enumerate } from '../../base/foundation/words.ts';
import { limitToSet } from '../../explain/advice/remedies/kill-fix.ts';
import { killedNeedBytes } from '../../explain/sizing/gate.ts';
import type { ContainerRequest } from '../../rank/cluster/workloads/workload-figures.ts';
import { limitChangeOf, type ReviewPatch } from './patch-plan.ts';
import type { WorkloadReview } from './review.ts';

/** Returns the limits that the change raises, and any other at which a container is still killed. */
export function limitsByHand(
  review: WorkloadReview,
  made: ReviewPatch | undefined,
): readonly ContainerRequest[] {
  const { killedContainers = [], recommendation, margin, areKillsFixed } = review;
  const raised = [...(made?.own ?? []), ...(made?.injected ?? [])]
    .filter((part) => limitChangeOf(part) > 0)
    .map(({ name, limitBytes = 0, recommendedLimitBytes = 0 }) => ({
      name,
      fromBytes: limitBytes,
      toBytes: recommendedLimitBytes,
    }));
  const summary = { ...review, recommendedRequestBytes: recommendation.requestBytes };
  const killing = killedContainers.flatMap(({ name, limitBytes, isLimitRaised, byHand }) => {
    const isReached = byHand !== undefined || killedNeedBytes(review) !== undefined;
    if (limitBytes === undefined || !isReached || isLimitRaised || areKillsFixed) return [];
    if (raised.some((one) => one.name === name)) return [];
    const toBytes = limitToSet(name, limitBytes, { summary, margin });
    return { name: byHand === 'pod_limit' ? 'the pod' : name, fromBytes: limitBytes, toBytes };
  });
  return [...raised, ...killing];
}

/** Completes "needs", as in "needs a limit of 1792Mi for app". */
export function limitsText(limits: readonly ContainerRequest[]): string {
  return `a limit of ${enumerate(
    limits.map(({ name, toBytes }) => `${formatMebibytes(toBytes)} for ${name}`),
    Infinity,
  )}`;
}
