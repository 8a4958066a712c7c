/** A pod's group and rank. The rank may be only the earliest possible one, and is printed, sorted and written only here. */

import { type Sealed, seal, unseal } from '../foundation/sealed.ts';
import { ordinal } from '../foundation/words.ts';

/** Groups in eviction order; `protected` pods are never evicted. */
export type ComparatorGroup = 'no_stats' | 'exceeds_request' | 'within_request' | 'protected';

/**
 * Rank 1 is evicted first. A rank is a bound if a pod of unknown priority may be evicted earlier.
 * A bound is stored as the negative number, so that no copy of a rank can lose its condition.
 */
export type Rank = Sealed & { readonly sealed: 'rank' };

export function exactRank(position: number): Rank {
  return seal(position) as Rank;
}

export function rankOrLater(position: number): Rank {
  return seal(-position) as Rank;
}

export function isBound(rank: Rank | undefined): boolean {
  return rank !== undefined && unseal(rank) < 0;
}

/** The earliest position that the rank allows. It is for rules and metrics; people get `rankText` or `rankInWords`. */
export function earliest(rank: Rank): number;
export function earliest(rank: Rank | undefined): number | undefined;
export function earliest(rank: Rank | undefined): number | undefined {
  return rank && Math.abs(unseal(rank));
}

/** Whether `a` is listed before `b`. An unknown rank is neither before nor after another. */
export function isBefore(a: Rank | undefined, b: Rank | undefined): boolean {
  return a !== undefined && b !== undefined && earliest(a) < earliest(b);
}

/** The rank after the pods with these ranks have gone. A bound stays a bound. */
export function movedUp(rank: Rank, gone: readonly (Rank | undefined)[]): Rank {
  const position = Math.max(1, earliest(rank) - gone.filter((other) => isBefore(other, rank)).length);
  return isBound(rank) ? rankOrLater(position) : exactRank(position);
}

/** A rank in JSON and CSV. */
export interface RankFields {
  readonly rank: Sealed | null;
  readonly rankIsLowerBound: true | undefined;
}

export function rankFields(rank: Rank | undefined): RankFields {
  const fields = { rank: seal(earliest(rank) ?? null) };
  // JSON has no flag for an exact rank. The type requires it, so that no copy of the fields leaves it out.
  return (isBound(rank) ? { ...fields, rankIsLowerBound: true } : fields) as RankFields;
}

/** Anything with a rank, from a snapshot or from an answer. */
export type Place = ({ readonly rank: Rank | undefined } | RankFields) & {
  readonly group?: ComparatorGroup | null | undefined;
  readonly tied?: boolean | undefined;
};

export function rankOf(place: Place): Rank | undefined {
  if (!place.rank) return undefined;
  const hasFlag = 'rankIsLowerBound' in place && place.rankIsLowerBound;
  return hasFlag ? rankOrLater(unseal(place.rank)) : (place.rank as Rank);
}

/** Whether no pod is known to be evicted earlier. */
export function leadsOrder(place: Place): boolean {
  return earliest(rankOf(place)) === 1;
}

/** Whether a change gives a pod another position. It is the same one if only its certainty changes. */
export function hasMoved(after: Place, before: Place): boolean {
  return earliest(rankOf(after)) !== earliest(rankOf(before));
}

/** Whether the pod can be evicted, and has no rank because its priority is unknown. */
export function isRankOpen({ group, rank }: Place): boolean {
  return !rank && !!group && group !== 'protected';
}

/**
 * For a table: `3`, `3=` for a tie, `≥3` for a bound, or `?` if the rank is unknown.
 * @param never is returned for a pod that is never evicted.
 */
export function rankText(place: Place, never = 'never'): string {
  const rank = rankOf(place);
  if (rank === undefined) return place.group === 'protected' ? never : '?';
  return isBound(rank) ? `≥${earliest(rank)}` : `${earliest(rank)}${place.tied ? '=' : ''}`;
}

/** Next to a name: `#3`, or `≥3` for a bound. */
export function placeLabel(place: Place): string {
  return `${isBound(rankOf(place)) ? '' : '#'}${rankText(place)}`;
}

/**
 * For a sentence: `3rd`, or `3rd at the earliest` for a bound.
 * @param phrase words the position, such as `3rd of 8`.
 */
export function rankInWords(rank: Rank, phrase: (position: number) => string = ordinal): string {
  return `${phrase(earliest(rank))}${isBound(rank) ? ' at the earliest' : ''}`;
}

/** Above every rank. It is finite, because a cursor stores it as JSON. */
const unknownRank = 1e9;

/** Sorts `3` before `≥3`, and `?` after all numbers. Pods that are never evicted have no key, and so come last. */
export function rankKey(place: Place): number | undefined {
  const rank = rankOf(place);
  if (rank === undefined) return place.group === 'protected' ? undefined : unknownRank;
  return earliest(rank) + (isBound(rank) ? 0.5 : 0);
}
