/** Sort keys and fields of earlier releases, computed from today's review. */
import type { WorkloadReview } from '../../review/review.ts';

export const olderSortKeys = {
  change: ({ effect }) => effect && Math.abs(effect.changeBytes),
  request: ({ requestBytes, replicas }) => (requestBytes === undefined ? undefined : requestBytes * replicas),
  peak: ({ hourly }) => hourly?.peakBytes,
  'time-over-request': ({ hourly }) => hourly?.timeOverRequestRatio,
  'oom-kills': ({ oomKills }) => oomKills,
} as const satisfies Record<string, (review: WorkloadReview) => number | undefined>;

type Floor = 'minimum' | 'init_container';

/** `setBy`, if it is a lower bound of the request. */
export function floorOf({ recommendation }: WorkloadReview): Floor | null {
  if (recommendation.abstention !== undefined) return null;
  const { setBy } = recommendation;
  return setBy === 'minimum' || setBy === 'init_container' ? setBy : null;
}
