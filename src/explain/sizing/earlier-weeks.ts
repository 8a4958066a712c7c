/** What ran under a workload's name outside its own history: before the window, or in a cluster that it may have left. */

import { groupBy } from '../../base/foundation/maps.ts';
import { dayMs, hourMs } from '../../base/foundation/time.ts';
import type { LookBack, SplitPod } from '../../rank/cluster/workloads/workload-figures.ts';
import { type SlotRange, slotAt, slotMs, slotsPerDay } from '../../rank/inputs/queries/slots.ts';
import type { NamedPeaks } from '../../rank/ledger/named-peaks.ts';

export interface PastSeries {
  readonly usage: readonly NamedPeaks[];
  /** The limits of containers, in the slots in which they were OOM-killed. */
  readonly kills: readonly NamedPeaks[];
}

export interface NamedPast {
  /** The peaks in the workload's own cluster, and those under the names of clusters that have ended. */
  readonly own: PastSeries;
  readonly ended: PastSeries;
  /** The peaks under a name that its cluster has left to another one, until then. They may be those of either. */
  readonly left: PastSeries;
  readonly containers: SplitPod | undefined;
  /** How long ago the window first had usage of the workload. */
  readonly seenHours: number;
}

interface Peak {
  /** It is undefined for the workload's own cluster. */
  readonly cluster: string | undefined;
  readonly container: string;
  readonly slot: number;
  readonly bytes: number;
  readonly isOfKill?: true;
}

export function lookBackOf(past: NamedPast, nowMs: number, lookBackMs: number): LookBack {
  const seen = { first: slotAt(nowMs - past.seenHours * hourMs), last: slotAt(nowMs) };
  const own = peaksOf(past.own, true);
  const ended = groupBy(peaksOf(past.ended, false), ({ cluster = '' }) => cluster);
  const former = [...ended].filter(([, peaks]) => !ranAlongside(peaks, own, seen));
  const all = [...own, ...peaksOf(past.left, false), ...former.flatMap(([, peaks]) => peaks)];
  const coveredMs = Math.max(past.seenHours * hourMs, nowMs - (firstSlotOf(all) - 0.5) * slotMs);
  const days = Math.max(1, Math.round(Math.min(coveredMs, lookBackMs) / dayMs));
  const { pods, containerBytes } = withTodaysContainers(all, past.containers);
  if (pods.length === 0) return { days };
  const peak = highestOf(pods);
  return {
    days,
    peakBytes: peak.bytes,
    atMs: Math.min(nowMs, (peak.slot - 0.5) * slotMs),
    ...(peak.isOfKill && { isOfKill: true }),
    ...(peak.cluster !== undefined && { cluster: peak.cluster }),
    ...(former.length > 0 && { formerClusters: former.map(([name]) => name) }),
    ...(containerBytes.size > 0 && { containerBytes }),
  };
}

const keyOf = ({ cluster, slot }: Peak): string => JSON.stringify([cluster, slot]);

const sumOf = (peaks: readonly Peak[]): number => peaks.reduce((sum, { bytes }) => sum + bytes, 0);

/**
 * What pods with today's containers would have used. Only the window can show that a container was removed. Any other that is
 * not among today's still counts, because it may be an init container, or one of today's under an earlier name.
 */
function withTodaysContainers(
  all: readonly Peak[],
  { names, removed = [], addedBytes }: SplitPod = { names: [] },
): { readonly pods: readonly Peak[]; readonly containerBytes: ReadonlyMap<string, number> } {
  const containers = all.filter(({ container }) => container !== '');
  const isOther = ({ container }: Peak): boolean =>
    !names.includes(container) && !removed.includes(container);
  const firstSlot = firstSlotOf(containers);
  const today = names.map((name) => {
    const own = containers.filter(({ container }) => container === name);
    const [since, added] = [firstSlotOf(own), addedBytes?.get(name)];
    const mayBeRenamed = since > firstSlot && added === undefined;
    const asOther = mayBeRenamed ? containers.filter((one) => one.slot <= since && isOther(one)) : [];
    return { name, since, bytes: Math.max(added ?? 0, mostBytes(own)), bytesAsOther: mostBytes(asOther) };
  });
  const bySlot = groupBy(containers, keyOf);
  function needOf(pod: Peak): number {
    const ran = bySlot.get(keyOf(pod));
    if (ran === undefined) return pod.bytes;
    const kept = ran.filter(({ container }) => !removed.includes(container));
    const keptBytes = kept.length < ran.length ? Math.min(pod.bytes, sumOf(kept)) : pod.bytes;
    const laterBytes = today.reduce((sum, { since, bytes }) => sum + (since > pod.slot ? bytes : 0), 0);
    return keptBytes + Math.max(0, laterBytes - sumOf(ran.filter(isOther)));
  }
  return {
    pods: all.flatMap((one) => (one.container === '' ? { ...one, bytes: needOf(one) } : [])),
    containerBytes: new Map(
      today
        .map(({ name, bytes, bytesAsOther }) => [name, Math.max(bytes, bytesAsOther)] as const)
        .filter(([, bytes]) => bytes > 0),
    ),
  };
}

const firstSlotOf = (peaks: readonly Peak[]): number =>
  peaks.reduce((first, { slot }) => Math.min(first, slot), Infinity);

const mostBytes = (peaks: readonly Peak[]): number =>
  peaks.reduce((most, { bytes }) => Math.max(most, bytes), 0);

/** A killed container counts with its limit, and its pod with that and the peaks of its other containers. */
function peaksOf({ usage, kills }: PastSeries, isOwn: boolean): Peak[] {
  const sampled = usage.flatMap((peaks) => listPeaks(peaks, isOwn));
  const limits = kills.flatMap((peaks) => listPeaks(peaks, isOwn));
  const pods = [...groupBy(limits, keyOf)].map(([key, killed]): Peak => {
    const others = sampled.filter(
      (one) =>
        one.container !== '' &&
        !killed.some(({ container }) => container === one.container) &&
        keyOf(one) === key,
    );
    return { ...(killed[0] as Peak), container: '', bytes: sumOf([...killed, ...others]), isOfKill: true };
  });
  return sampled.concat(limits, pods);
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
