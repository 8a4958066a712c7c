/** How close a node came to its memory threshold on each of the last days. */

import type { Steps } from '../../base/foundation/steps.ts';
import { dayMs } from '../../base/foundation/time.ts';
import { add, type Headroom, nearestThreshold, subtract } from '../../base/kubelet/headroom.ts';
import { joinKey } from '../cluster/names/keys.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import type { NodeWeek } from '../ledger/node-week.ts';
import { isEvictionOff } from './memory-eviction.ts';
import type { NodeDays, RankedNode } from './ranked-node.ts';
import { isHeadroomUpperBound } from './signal-state.ts';
import { certainlyFirst } from './uncertain-order.ts';

/** Memory of a node at another time, or the highest values of a period. */
export interface NodeUsage {
  readonly workingSetBytes?: number | undefined;
  readonly podsWorkingSetBytes?: number | undefined;
  /** A node may return under its name with another size. */
  readonly capacityBytes?: number | undefined;
  /** Above 0 if MemoryPressure began or ended. It also shows a shortage between two scrapes. */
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

/** The peaks of a node on each day in UTC, starting with the day of `timeMs`. */
export type DailyPeaks = (key: string, timeMs: number) => readonly NodeUsage[];

export function* dailyPeaks(
  { nodes, hours }: NodeWeek,
  readAtMs: number,
  windowMs: number,
): Steps<DailyPeaks> {
  const [lastDay, days] = [Math.ceil(readAtMs / dayMs), Math.ceil(windowMs / dayMs)];
  const starts = new Map(Array.from(nodes.values(), ({ id }, place) => [id, place * days]));
  const fields = new Map<string, Float32Array>();
  for (const [hour, { ids, columns }] of [...hours.peaks]) {
    const daysAgo = lastDay - Math.ceil(hour / 24);
    if (daysAgo < 0 || daysAgo >= days) continue;
    for (const [field, values] of columns) {
      const peaks = fields.getOrInsertComputed(field, () => new Float32Array(starts.size * days).fill(-1));
      for (let i = 0; i < ids.length; i++) {
        const at = (starts.get(ids[i] as number) ?? peaks.length) + daysAgo;
        if ((values[i] as number) > (peaks[at] ?? Infinity)) peaks[at] = values[i] as number;
      }
    }
    yield;
  }
  return (key, timeMs) => {
    const start = starts.get(nodes.get(key)?.id ?? -1);
    return Array.from({ length: days }, (_, i) => {
      const usage: Record<string, number> = {};
      const daysAgo = lastDay - Math.ceil(timeMs / dayMs) + i;
      if (start === undefined || daysAgo < 0 || daysAgo >= days) return usage;
      for (const [field, peaks] of fields) {
        const peak = peaks[start + daysAgo] as number;
        if (peak >= 0) usage[field] = peak;
      }
      return usage;
    });
  };
}

export function withDays(ranked: RankedNode, peaks: DailyPeaks, timeMs: number): RankedNode {
  const days = summarizeDays(ranked, peaks(joinKey(ranked.node.cluster, ranked.node.name), timeMs));
  return days === undefined ? ranked : { ...ranked, days };
}

/** @param peaks of each day, today first. Returns undefined if no day has data. */
function summarizeDays(ranked: RankedNode, peaks: readonly NodeUsage[]): NodeDays | undefined {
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
  return isEvictionOff(ranked) ? undefined : certainlyFirst(ranked.pods, 'peak')?.pod;
}
