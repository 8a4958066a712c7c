/** How close a node came to its memory threshold on each of the last days. */
import type { Pod } from '../cluster/pod.ts';
import { add, type Headroom, nearestThreshold, subtract } from '../kubelet/headroom.ts';
import { isEvictionOff } from './memory-eviction.ts';
import { isHeadroomUpperBound } from './signal-state.ts';
import type { NodeDays, RankedNode } from './snapshot.ts';

/** Memory of a node at another time, or the highest values of a period. */
export interface NodeUsage {
  readonly workingSetBytes?: number | undefined;
  readonly podsWorkingSetBytes?: number | undefined;
  /** A node may return under its name with another size. */
  readonly capacityBytes?: number | undefined;
  /** How often MemoryPressure began or ended. It also shows a shortage between two scrapes. */
  readonly pressureChanges?: number | undefined;
}

/** The headroom with another usage and the current thresholds. */
export function headroomWith({ node, headroom }: RankedNode, usage: NodeUsage): Headroom {
  const largerBytes = subtract(usage.capacityBytes, node.capacityBytes) ?? 0;
  const freed = (field: 'workingSetBytes' | 'podsWorkingSetBytes'): number | undefined =>
    add(subtract(node[field], usage[field]), largerBytes);
  return {
    nodeBytes: add(headroom.nodeBytes, freed('workingSetBytes')),
    podsBytes: add(headroom.podsBytes, freed('podsWorkingSetBytes')),
  };
}

/** @param peaks of each day, today first. Returns undefined if no day has data. */
export function summarizeDays(ranked: RankedNode, peaks: readonly NodeUsage[]): NodeDays | undefined {
  const nowBytes = nearestThreshold(ranked.headroom)?.bytes;
  const known = peaks.flatMap((usage, daysAgo) => {
    const headroom = headroomWith(ranked, usage);
    const lowest = nearestThreshold(headroom);
    if (lowest === undefined) return [];
    // The peaks of today may be a few minutes old.
    const bytes = daysAgo === 0 ? Math.min(lowest.bytes, nowBytes ?? lowest.bytes) : lowest.bytes;
    const lacksPods = headroom.podsBytes === undefined && ranked.headroom.podsBytes !== undefined;
    const isReached = bytes < 0 || (usage.pressureChanges ?? 0) > 0;
    return [{ bytes, isReached, isUpperBound: lowest.isUpperBound || lacksPods }];
  });
  if (known.length === 0) return undefined;
  return {
    days: peaks.length,
    daysWithData: known.length,
    daysAtThreshold: known.filter(({ isReached }) => isReached).length,
    lowestHeadroomBytes: Math.min(...known.map(({ bytes }) => bytes)),
    isUpperBound: isHeadroomUpperBound(ranked) || known.some(({ isUpperBound }) => isUpperBound),
  };
}

/** The pod that is evicted first if every pod is at its peak. */
export function firstAtPeaks(ranked: RankedNode): Pod | undefined {
  return isEvictionOff(ranked) ? undefined : ranked.pods.find(({ peak }) => peak.rank === 1)?.pod;
}
