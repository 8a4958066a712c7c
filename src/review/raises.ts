/** Which ResourceQuotas and LimitRanges the recommendations of a review exceed. */
import { noBounds } from '../cluster/namespace-bounds.ts';
import { applySizing, type ContainerSizing } from '../sizing/container-sizing.ts';
import { exceededBounds, type Raise } from '../sizing/namespace-gate.ts';
import type { ScopedReview } from './choice.ts';
import type { ReviewPatch } from './patch-plan.ts';
import type { WorkloadReview } from './review.ts';

function raiseOf(
  review: WorkloadReview,
  newRequestBytes: number | undefined,
  { boundsOf }: ScopedReview,
): Raise[] {
  const { workload, pods, requestBytes, spec: before, podLevel } = review;
  if (newRequestBytes === undefined || requestBytes === undefined) return [];
  const { cluster, namespace, kind, name } = workload;
  const bounds = boundsOf?.(workload) ?? noBounds;
  const raise = { cluster, namespace, subject: `${kind}/${name}`, bounds, newRequestBytes };
  // The next pod of a resting workload needs its whole request, because the quota counts none of it now.
  if (pods.length === 0) return newRequestBytes > requestBytes ? [{ ...raise, requestsBytes: [0] }] : [];
  const requestsBytes = pods.map(({ pod }) => pod.requestBytes ?? requestBytes);
  if (before === undefined || podLevel !== undefined) return [{ ...raise, requestsBytes }];
  const after = applySizing(before, containersFor(review, newRequestBytes));
  return [{ ...raise, requestsBytes, specs: { before, after } }];
}

/** If the limit of one container keeps the pod below this request, that container needs the rest. */
function containersFor(
  { containers, patchedRequestBytes = Infinity }: WorkloadReview,
  requestBytes: number,
): readonly ContainerSizing[] {
  const [held, another] = containers.filter(({ isLimitHeld }) => isLimitHeld);
  if (held === undefined || another !== undefined || requestBytes <= patchedRequestBytes) return containers;
  const bytes = (held.recommendedRequestBytes ?? 0) + requestBytes - patchedRequestBytes;
  return containers.map((one) =>
    one === held ? { ...one, recommendedRequestBytes: bytes, recommendedLimitBytes: bytes } : one,
  );
}

export function boundsExceededByReview(review: ScopedReview): string[] {
  const { workloads, matching = workloads } = review;
  return exceededBounds(matching.flatMap((one) => raiseOf(one, one.recommendation.requestBytes, review)));
}

export function boundsExceededByPatches(patches: readonly ReviewPatch[], review: ScopedReview): string[] {
  return exceededBounds(patches.flatMap((one) => raiseOf(one.review, one.newRequestBytes, review)));
}
