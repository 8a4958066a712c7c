import { isBefore, type Place, rankOf } from '../../../base/kubelet/place.ts';

type OnBothBases<T> = Readonly<Record<'now' | 'peak', T>>;

/** Whether a change lets a pod be evicted later, with current usage or with every pod at its peak. */
export function isHelpful(after: OnBothBases<Place | null | undefined>, before: OnBothBases<Place>): boolean {
  return (['now', 'peak'] as const).some((basis) => {
    const [place, rank] = [after[basis], rankOf(before[basis])];
    if (!place || !rank) return false;
    // A pod without a rank is never evicted, or its rank is unknown.
    return !place.rank || isBefore(rank, rankOf(place));
  });
}
