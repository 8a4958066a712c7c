import { quantityToNumber } from '../../base/foundation/quantity.ts';
import { isCriticalPod } from '../../base/kubelet/critical.ts';
import { podRequest } from '../../base/kubelet/request.ts';
import { applySizing, type ContainerSizing } from '../../explain/sizing/container-sizing.ts';
import { countedPods } from '../../explain/sizing/counted-pods.ts';
import { wasKilled } from '../../explain/sizing/gate.ts';
import { isEnoughForCut } from '../../explain/sizing/hourly-peaks.ts';
import { overheadOf } from '../../explain/sizing/request-change.ts';
import {
  type ContainerChange,
  containersPatch,
  podLevelPatch,
  type WorkloadPatch,
  workloadPatch,
} from '../../explain/sizing/workload-patch.ts';
import { isWorthRestart } from '../../explain/sizing/worth-restart.ts';
import type { ContainerRequest } from '../../rank/cluster/workloads/workload-figures.ts';
import type { NewRequest } from './new-requests.ts';
import type { WorkloadReview } from './workload-review.ts';

/** A recommendation that changes a workload. */
export interface ReviewPatch extends NewRequest {
  readonly review: WorkloadReview;
  /** The change counts the pods of `countedPods`, and is negative if it frees memory. */
  readonly changeBytes: number;
  /** The part of `changeBytes` that the patch makes. */
  readonly patchedChangeBytes: number;
  /** Changed containers of the pod template, or its pod level. */
  readonly own: readonly ContainerSizing[];
  /** Changed containers that an injector adds, which no patch reaches. */
  readonly injected: readonly ContainerSizing[];
  /** There is no patch if the change must be made by hand. */
  readonly patch: WorkloadPatch | undefined;
  /** A small change is not worth a restart. */
  readonly isSmall: boolean;
}

/** Returns undefined if the workload should stay as it is. */
export function planReviewPatch(review: WorkloadReview): ReviewPatch | undefined {
  const { recommendation, requestBytes } = review;
  if (recommendation.abstention !== undefined || requestBytes === undefined) return undefined;
  const after = review.patchedRequestBytes ?? recommendation.requestBytes;
  // A killed container may need more, although its pod requests enough.
  if (recommendation.requestBytes === requestBytes && (after === requestBytes || !wasKilled(review)))
    return undefined;
  if (after < requestBytes && !isEnoughForCut(review.hourly)) return undefined;
  const { parts, keptBytes } = withSidecarShare(review, after);
  const containers = parts.filter(
    (container) =>
      container.requestBytes !== container.recommendedRequestBytes || limitChangeOf(container) !== 0,
  );
  if (containers.length === 0 && review.containers.length > 0) return undefined;
  const change = patchWith(review, containers, { requestBytes, newRequestBytes: after + keptBytes });
  // What is only kept for a sidecar makes no change worth a restart.
  return keptBytes > 0 && isSmall(review, requestBytes, after) ? { ...change, isSmall: true } : change;
}

/**
 * No patch raises an injected sidecar. If the pod would be too small without that raise, the containers that are lowered keep the
 * sidecar's share until it is set. The pod must cover its peak, also that of earlier weeks, and only a cut may leave it smaller.
 */
function withSidecarShare(
  review: WorkloadReview,
  afterBytes: number,
): { readonly parts: readonly ContainerSizing[]; readonly keptBytes: number } {
  const all = sizedParts(review);
  const isInjected = ({ name }: ContainerSizing): boolean => review.reach.injected.includes(name);
  const growthOf = ({ requestBytes = 0, recommendedRequestBytes = requestBytes }: ContainerSizing): number =>
    recommendedRequestBytes - requestBytes;
  const shareBytes = all.filter(isInjected).reduce((sum, part) => sum + growthOf(part), 0);
  const { hourly, lookBack, recommendation, requestBytes: todayBytes = 0 } = review;
  const isCut = (recommendation.requestBytes ?? Infinity) < todayBytes;
  const leastBytes = Math.max(hourly?.peakBytes ?? 0, lookBack?.peakBytes ?? 0, isCut ? 0 : todayBytes);
  if (afterBytes - shareBytes >= leastBytes) return { parts: all, keptBytes: 0 };
  let keptBytes = 0;
  const parts = all.map((part) => {
    if (isInjected(part) || growthOf(part) >= 0 || keptBytes >= shareBytes) return part;
    // A lower limit might leave no room for the share.
    const lowersLimit = limitChangeOf(part) < 0;
    const bytes = Math.min(-growthOf(part), lowersLimit ? Infinity : shareBytes - keptBytes);
    keptBytes += bytes;
    return {
      ...part,
      recommendedRequestBytes: (part.recommendedRequestBytes ?? 0) + bytes,
      recommendedLimitBytes: lowersLimit ? undefined : part.recommendedLimitBytes,
    };
  });
  return { parts, keptBytes };
}

/** @param containers the parts that change, with their new amounts. */
export function patchWith(
  review: WorkloadReview,
  containers: readonly ContainerSizing[],
  { requestBytes, newRequestBytes: after }: Pick<NewRequest, 'requestBytes' | 'newRequestBytes'>,
): ReviewPatch {
  const { workload, spec, reach } = review;
  const podLevel = review.podLevel && (containers[0] ?? review.podLevel);
  const own = containers.filter(({ name }) => !reach.injected.includes(name));
  const injected = containers.filter((container) => !own.includes(container));
  const change = podLevel ? podLevelPatch(changeOf(podLevel)) : containersPatch(own.map(changeOf));
  // An autoscaler overwrites requests, but doesn't fix kills at a limit that is too low, so that limit still gets a patch.
  const isOnlyForLimit =
    reach.setter?.kind === 'autoscaler' &&
    wasKilled(review) &&
    own.some((container) => limitChangeOf(container) > 0);
  const patch = reach.setter === undefined || isOnlyForLimit ? workloadPatch(workload, change) : undefined;
  const ownBytes =
    spec && injected.length > 0 ? quantityToNumber(podRequest(applySizing(spec, own), 'memory')) : after;
  return {
    review,
    pods: review.pods,
    requestBytes,
    newRequestBytes: after,
    patchedBytes: patch && ownBytes,
    changeBytes: changeBytesOf(review, containers),
    patchedChangeBytes: patch === undefined || isOnlyForLimit ? 0 : changeBytesOf(review, own),
    own,
    injected,
    patch,
    isSmall: isSmall(review, requestBytes, after),
  };
}

/** The most that one pod requests after the change. Its containers can add up to more than its recommendation. */
export function highestBytes({ newRequestBytes, patchedBytes = 0 }: ReviewPatch): number {
  return Math.max(newRequestBytes, patchedBytes);
}

/** Returns undefined if the pod's request is also the amount for its manifest. */
export function containerRequestsOf({
  review,
  own,
  injected,
  patch,
}: ReviewPatch): readonly ContainerRequest[] | undefined {
  const changed = patch ? own : [...own, ...injected];
  const containers = sizedParts(review).map((container) => {
    const { name, requestBytes: fromBytes = 0, recommendedRequestBytes = fromBytes } = container;
    return { name, fromBytes, toBytes: changed.includes(container) ? recommendedRequestBytes : fromBytes };
  });
  const hasChange = containers.some(({ fromBytes, toBytes }) => fromBytes !== toBytes);
  const bytes = review.spec ? overheadOf(review.spec) : 0;
  const overhead = { name: 'its overhead', fromBytes: bytes, toBytes: bytes, isOverhead: true } as const;
  const parts = bytes > 0 ? [...containers, overhead] : containers;
  return parts.length > 1 && hasChange ? parts : undefined;
}

/** The parts of a pod that have a recommended request. */
export function sizedParts({ podLevel, containers }: WorkloadReview): readonly ContainerSizing[] {
  return podLevel === undefined ? containers : [podLevel];
}

/** Returns the change in bytes, which is negative for a lower limit. */
export function limitChangeOf({
  limitBytes = 0,
  recommendedLimitBytes = limitBytes,
}: ContainerSizing): number {
  return recommendedLimitBytes - limitBytes;
}

export function isSmall(review: WorkloadReview, fromBytes: number, toBytes: number): boolean {
  return !isWorthRestart(review, {
    fromBytes,
    toBytes,
    raisesLimit: sizedParts(review).some((part) => limitChangeOf(part) > 0),
    isCritical: review.pods.some(({ pod }) => isCriticalPod(pod)),
  });
}

function changeBytesOf(review: WorkloadReview, changed: readonly ContainerSizing[]): number {
  const { effect, containers } = review;
  if (containers.length === 0) return effect?.changeBytes ?? 0;
  const changes = changed.map(
    (container) => (container.recommendedRequestBytes ?? 0) - (container.requestBytes ?? 0),
  );
  return countedPods(review) * changes.reduce((sum, bytes) => sum + bytes, 0);
}

function changeOf(sizing: ContainerSizing): ContainerChange {
  const { name, isSidecar, recommendedRequestBytes = 0, recommendedLimitBytes } = sizing;
  return { name, isSidecar, requestBytes: recommendedRequestBytes, limitBytes: recommendedLimitBytes };
}
