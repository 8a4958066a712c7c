import type { ShownPlace } from '../../../rank/ranking/rank-text.ts';
import type { PodHistory } from './pod-history.ts';

/** A pod's place if every pod of its node is at its peak. */
export function peakPlaceOf(row: Partial<PodHistory>): ShownPlace {
  return {
    group: row.peakGroup,
    rank: row.peakRank,
    tied: row.peakTied,
    rankIsLowerBound: row.peakRankIsLowerBound,
  };
}
