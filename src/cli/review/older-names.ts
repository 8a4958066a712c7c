/** Fields of earlier releases, computed from today's review. */
import type { WorkloadReview } from '../../review/review.ts';

type Floor = 'minimum' | 'init_container';

/** `setBy`, if it is a lower bound of the request. */
export function floorOf({ recommendation }: WorkloadReview): Floor | null {
  if (recommendation.abstention !== undefined) return null;
  const { setBy } = recommendation;
  return setBy === 'minimum' || setBy === 'init_container' ? setBy : null;
}
