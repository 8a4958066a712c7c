import type { Place } from '../../../base/kubelet/place.ts';
import type { PodHistory } from './pod-history.ts';

/** A pod's place if every pod of its node is at its peak. */
export function peakPlaceOf(row: Partial<PodHistory>): Place {
  return {
    group: row.peakGroup,
    rank: row.peakRank ?? null,
    tied: row.peakTied,
    rankIsLowerBound: row.peakRankIsLowerBound,
  };
}
