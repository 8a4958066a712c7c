/** What unknown priorities leave open in the order of a node. */

import { leadsOrder, type Place } from '../../base/kubelet/place.ts';
import { mayOvertake } from '../../base/kubelet/unknown-priority.ts';

/** The pods of unknown priority that may be evicted before this one. If there are any, its rank is only the earliest it can have. */
export function rivalsOf<T extends { readonly now: Place }>(order: readonly T[], { now }: T): readonly T[] {
  return order.filter((other) => mayOvertake(other.now, now));
}

/** The pod of rank 1, unless a pod of unknown priority may be evicted before it. */
export function certainlyFirst<T extends { readonly now: Place; readonly peak?: Place }>(
  order: readonly T[],
  basis: 'now' | 'peak' = 'now',
): T | undefined {
  const placeOf = (one: T): Place => one[basis] ?? { rank: undefined };
  const first = order.find((one) => leadsOrder(placeOf(one)));
  return first && order.some((other) => mayOvertake(placeOf(other), placeOf(first))) ? undefined : first;
}
