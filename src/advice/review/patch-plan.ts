import { coversDay } from '../../ranking/recommendation.ts';
import {
  type ContainerChange,
  containersPatch,
  type WorkloadPatch,
  workloadPatch,
} from '../workload-patch.ts';
import type { WorkloadReview } from './review.ts';
import { type ContainerSizing, injectorOf } from './workload-sizing.ts';

/** A recommendation that is worth applying. */
export interface ReviewPatch {
  readonly review: WorkloadReview;
  /** Of one pod. */
  readonly requestBytes: number;
  readonly newRequestBytes: number;
  /** Of all replicas together; negative = freed. */
  readonly changeBytes: number;
  /** Changed containers of the pod template. */
  readonly own: readonly ContainerSizing[];
  /** Changed containers that an injector adds, which no patch reaches. */
  readonly injected: readonly ContainerSizing[];
  /** Undefined if the change must be made by hand. */
  readonly patch: WorkloadPatch | undefined;
}

/** Smaller changes are not worth a rollout. */
const WORTHWHILE_RATIO = 0.05;

/** Undefined if the workload should stay as it is. */
export function planReviewPatch(review: WorkloadReview): ReviewPatch | undefined {
  const { recommendation, requestBytes, workload } = review;
  if (recommendation.abstention !== undefined || requestBytes === undefined) return undefined;
  const after = recommendation.requestBytes;
  if (Math.abs(after - requestBytes) < requestBytes * WORTHWHILE_RATIO) return undefined;
  if (after < requestBytes && !coversDay(review.hourly)) return undefined;
  const containers = review.containers.filter(
    (one) => one.requestBytes !== one.recommendedRequestBytes || one.recommendedLimitBytes !== undefined,
  );
  if (containers.length === 0 && review.containers.length > 0) return undefined;
  const own = containers.filter(({ name }) => injectorOf(name) === undefined);
  return {
    review,
    requestBytes,
    newRequestBytes: after,
    changeBytes: changeBytesOf(review),
    own,
    injected: containers.filter((container) => !own.includes(container)),
    patch: workloadPatch(workload, containersPatch(own.map(changeOf))),
  };
}

function changeBytesOf({ effect, containers, replicas }: WorkloadReview): number {
  if (containers.length === 0) return effect?.changeBytes ?? 0;
  const changes = containers.map((one) => (one.recommendedRequestBytes ?? 0) - (one.requestBytes ?? 0));
  return replicas * changes.reduce((sum, bytes) => sum + bytes, 0);
}

function changeOf(sizing: ContainerSizing): ContainerChange {
  const { name, isSidecar, recommendedRequestBytes = 0, recommendedLimitBytes } = sizing;
  return { name, isSidecar, requestBytes: recommendedRequestBytes, limitBytes: recommendedLimitBytes };
}
