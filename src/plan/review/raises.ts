/** Which ResourceQuotas and LimitRanges the recommendations of a review exceed. */

import { sortBy } from '../../base/foundation/sort.ts';
import { applyPodLevel, applySizing, type ContainerSizing } from '../../explain/sizing/container-sizing.ts';
import { createAdmissionGate, exceededBounds, type Raise } from '../../explain/sizing/namespace-gate.ts';
import { noBounds } from '../../rank/cluster/pods/namespace-bounds.ts';
import type { ScopedReview } from './choice.ts';
import type { ReviewPatch } from './patch-plan.ts';
import { quotaHoursAmong } from './quota-hours.ts';
import { nameOf, type Review, type WorkloadReview } from './review.ts';

type Bounded = Pick<Review, 'boundsOf' | 'workloads' | 'all'>;

function raiseOf(
  review: WorkloadReview,
  newRequestBytes: number | undefined,
  { boundsOf, workloads, all = workloads }: Bounded,
): Raise[] {
  const { workload, pods, requestBytes, spec: before, podLevel } = review;
  if (newRequestBytes === undefined || requestBytes === undefined) return [];
  const { cluster, namespace, kind, name } = workload;
  const raise: Raise = {
    cluster,
    namespace,
    subject: `${kind}/${name}`,
    bounds: boundsOf?.(workload) ?? noBounds,
    requestsBytes: pods.length > 0 ? pods.map(({ pod }) => pod.requestBytes ?? requestBytes) : [requestBytes],
    newRequestBytes,
    hoursOf: (quota) => quotaHoursAmong(all)(review, quota),
  };
  if (before === undefined) return [raise];
  const after = podLevel
    ? applyPodLevel(before, podLevel)
    : applySizing(before, containersFor(review, newRequestBytes));
  return [{ ...raise, specs: { before, after } }];
}

/** If the limit of one container keeps the pod below this request, that container needs the rest. */
function containersFor(
  { containers, patchedRequestBytes = Infinity }: WorkloadReview,
  requestBytes: number,
): readonly ContainerSizing[] {
  const [held, another] = containers.filter(({ isRaiseHeld }) => isRaiseHeld);
  if (held === undefined || another !== undefined || requestBytes <= patchedRequestBytes) return containers;
  const bytes = (held.recommendedRequestBytes ?? 0) + requestBytes - patchedRequestBytes;
  return containers.map((one) =>
    one === held ? { ...one, recommendedRequestBytes: bytes, recommendedLimitBytes: bytes } : one,
  );
}

export function boundsExceededByReview(review: ScopedReview): string[] {
  const { workloads, matching = workloads } = review;
  return exceededBounds(
    matching.filter(isChanged).flatMap((one) => raiseOf(one, one.recommendation.requestBytes, review)),
  );
}

function isChanged({ recommendation, requestBytes }: WorkloadReview): boolean {
  return recommendation.requestBytes !== requestBytes;
}

/**
 * Returns the changes whose pods the API server would refuse, and why. OOM-killed workloads get the room in a quota first, and
 * then the smallest raises do.
 */
export function findRefused(
  changes: readonly ReviewPatch[],
  review: Bounded,
): ReadonlyMap<ReviewPatch, string> {
  const refused = new Map<ReviewPatch, string>();
  if (review.boundsOf === undefined) return refused;
  const admit = createAdmissionGate();
  const bySize = sortBy(
    sortBy(changes, (one) => nameOf(one.review)),
    ({ changeBytes }) => changeBytes,
  );
  for (const change of sortBy(bySize, (one) => (one.review.oomKills ? 0 : 1))) {
    const [refusal] = raiseOf(change.review, change.patchedBytes ?? change.newRequestBytes, review).flatMap(
      (raise) => admit(asPatched(raise, change), { isOnlyTried: change.patch === undefined }),
    );
    if (refusal !== undefined) refused.set(change, refusal);
  }
  return refused;
}

/** A patch leaves injected containers as they are. */
function asPatched(raise: Raise, { review, own, patch }: ReviewPatch): Raise {
  const { spec, podLevel, workload } = review;
  const specs = patch && spec && !podLevel ? { before: spec, after: applySizing(spec, own) } : raise.specs;
  return { ...raise, specs, hasSurge: workload.kind === 'Deployment' };
}
