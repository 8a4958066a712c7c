/** What ran under a workload's name outside its own history: before the window, or in a cluster that it may have left. */

import { groupBy } from '../../base/foundation/maps.ts';
import { dayMs, hourMs } from '../../base/foundation/time.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { type SlotRange, slotAt, slotMs, slotsPerDay } from '../../rank/inputs/queries/slots.ts';
import type { NamedPeaks } from '../../rank/ledger/named-peaks.ts';

export interface NamedPast {
  /** The peaks in the workload's own cluster, and those under the names of clusters that have ended. */
  readonly own: readonly NamedPeaks[];
  readonly ended: readonly NamedPeaks[];
  /** Today's containers, if the pods have several, or have lost one. */
  readonly containers: readonly string[] | undefined;
  /** How long ago the window first had usage of the workload. */
  readonly seenHours: number;
}

interface Peak {
  /** It is undefined for the workload's own cluster. */
  readonly cluster: string | undefined;
  readonly container: string;
  readonly slot: number;
  readonly bytes: number;
}

export function lookBackOf(past: NamedPast, nowMs: number, lookBackMs: number): LookBack {
  const seen = { first: slotAt(nowMs - past.seenHours * hourMs), last: slotAt(nowMs) };
  const own = past.own.flatMap((peaks) => listPeaks(peaks, true));
  const ended = groupBy(
    past.ended.flatMap((peaks) => listPeaks(peaks, false)),
    ({ cluster = '' }) => cluster,
  );
  const former = [...ended].filter(([, peaks]) => !ranAlongside(peaks, own, seen));
  const all = own.concat(former.flatMap(([, peaks]) => peaks));
  const firstSlot = all.reduce((first, { slot }) => Math.min(first, slot), Infinity);
  const coveredMs = Math.max(past.seenHours * hourMs, nowMs - (firstSlot - 0.5) * slotMs);
  const days = Math.max(1, Math.round(Math.min(coveredMs, lookBackMs) / dayMs));
  const highest = new Map(
    [...groupBy(all, ({ container }) => container)].map(([name, peaks]) => [name, highestOf(peaks)]),
  );
  const peak = highest.get('');
  if (peak === undefined) return { days };
  const { containers = [] } = past;
  const known = containers.flatMap((name) => highest.get(name) ?? []);
  // The containers that are gone need nothing. If one of today's is unknown, it may be one of those under another name.
  const hasLost = known.length > 0 && known.length === containers.length && highest.size > known.length + 1;
  return {
    days,
    peakBytes: Math.min(peak.bytes, hasLost ? known.reduce((sum, { bytes }) => sum + bytes, 0) : Infinity),
    atMs: Math.min(nowMs, (peak.slot - 0.5) * slotMs),
    ...(peak.cluster !== undefined && { cluster: peak.cluster }),
    ...(former.length > 0 && { formerClusters: former.map(([name]) => name) }),
    ...(known.length > 0 && {
      containerBytes: new Map(known.map(({ container, bytes }) => [container, bytes])),
    }),
  };
}

function listPeaks({ first, rows }: NamedPeaks, isOwn: boolean): Peak[] {
  return rows.flatMap(({ cluster, container, bytes: slots }) =>
    slots.flatMap((bytes, i) =>
      bytes > 0 ? { cluster: isOwn ? undefined : cluster, container, slot: first + i, bytes } : [],
    ),
  );
}

/** Of equal peaks, the newest is named. */
function highestOf(peaks: readonly Peak[]): Peak {
  return peaks.reduce((a, b) => ((b.bytes - a.bytes || b.slot - a.slot) > 0 ? b : a));
}

/**
 * Whether the workload ran in both clusters all along, so that it didn't move. A daily job may run at different hours in each,
 * so a day's difference is allowed.
 * @param seen the slots of the window in which the workload ran in its own cluster.
 */
function ranAlongside(other: readonly Peak[], own: readonly Peak[], seen: SlotRange): boolean {
  const ownSlots = [...new Set(own.map(({ slot }) => slot))];
  const first = Math.min(seen.first, ...ownSlots);
  const isNearOwn = ({ slot }: Peak): boolean =>
    slot >= seen.first - slotsPerDay || ownSlots.some((one) => Math.abs(one - slot) <= slotsPerDay);
  return other.every(isNearOwn) && other.some(({ slot }) => slot > first + slotsPerDay);
}
