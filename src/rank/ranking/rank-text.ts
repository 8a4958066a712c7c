/** How every table prints and sorts a rank. */

import type { Place } from '../../base/kubelet/unknown-priority.ts';

export interface ShownPlace extends Place {
  readonly tied?: boolean | undefined;
}

/**
 * Returns `3`, `3=` for a tie, `≥3` for the earliest possible rank, or `?` if it is unknown.
 * @param never is returned for a pod that is never evicted.
 */
export function rankText({ group, rank, tied, rankIsLowerBound }: ShownPlace, never = 'never'): string {
  if (!rank) return group === 'protected' ? never : '?';
  return rankIsLowerBound ? `≥${rank}` : `${rank}${tied ? '=' : ''}`;
}

/** The short form next to a name: `#3`, or `≥3` for a bound. */
export function placeLabel(place: ShownPlace): string {
  return `${place.rankIsLowerBound ? '' : '#'}${rankText(place)}`;
}

/** Above every rank. It is finite, because a cursor stores it as JSON. */
const unknownRank = 1e9;

/** Sorts `3` before `≥3`, and `?` after all numbers. Pods that are never evicted have no key, and so come last. */
export function rankKey({ group, rank, rankIsLowerBound }: Place): number | undefined {
  if (!rank) return group === 'protected' ? undefined : unknownRank;
  return rankIsLowerBound ? rank + 0.5 : rank;
}

/** Returns the mark of a lower bound, for an object that takes over the rank of this place. */
export function boundOf(place: Place | undefined): { readonly rankIsLowerBound?: true } {
  return place?.rank && place.rankIsLowerBound ? { rankIsLowerBound: true } : {};
}
