/** Searches the earlier weeks for the pods with a workload's names. A complete slot is read only once. */

import { hourMs } from '../../base/foundation/time.ts';
import { joiningSameQueries } from '../../base/prometheus/together.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { type SlotRange, slotMs, slotsPerDay } from '../../rank/inputs/queries/slots.ts';
import { askStoredSlots } from '../../rank/inputs/queries/stored-slots.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import {
  askNamedPeaks,
  type FoundPeaks,
  type NamesInNamespace,
} from '../../rank/inputs/workloads/named-peaks.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { type NamedPeaks, recordPeak } from '../../rank/ledger/named-peaks.ts';
import { killSuspectsIn } from './kill-suspects.ts';

export interface Search extends NamesInNamespace {
  /** Undefined if the peaks of all clusters in the answer count. */
  readonly cluster: string | undefined;
  readonly of: 'pods' | 'containers' | 'kills';
  readonly lastSlot: number;
  /** What is known so far. It is updated. */
  readonly peaks: NamedPeaks;
}

interface SearchQuestion extends Question {
  readonly usage: UsageSource;
}

/** Samples may come this late. */
export const settledMs = hourMs;

const id = 'look_back';

/** @throws PrometheusError */
export async function searchNames(all: readonly Search[], question: SearchQuestion): Promise<void> {
  const settledSlot = Math.floor((question.timeMs - settledMs) / slotMs);
  // Workloads with the same names share their peaks, which the longest search reads.
  const byLength = all.toSorted((a, b) => a.lastSlot - b.lastSlot);
  const due = [...new Map(byLength.map((one) => [one.peaks, one])).values()].filter(
    ({ peaks, lastSlot }) => peaks.readUntil < lastSlot,
  );
  const alike = Map.groupBy(due, ({ peaks, lastSlot, of }) => [peaks.readUntil, lastSlot, of].join());
  // The answers about one workload are small, so its usage and its kills share their requests.
  const isOfOne = new Set(due.map(({ namespace, prefix }) => joinKey(namespace, prefix))).size === 1;
  const client = isOfOne ? joiningSameQueries(question.client) : question.client;
  function record(search: Search, found: FoundPeaks): void {
    if (!isOwnCluster(search, found)) return;
    for (const [i, slot] of found.slots.entries()) recordPeak(search.peaks, found, slot, found.bytes[i] ?? 0);
  }
  const subjects = {
    pods: {},
    containers: { usage: 'containers' },
    kills: killSuspectsIn(question.scope),
  } as const;
  await Promise.all(
    [...alike.values()].map(async (searches) => {
      const [{ peaks: known, lastSlot, of }] = searches as [Search];
      const { readUntil } = known;
      const slots = { first: readUntil + 1, last: lastSlot };
      await askNamedPeaks(searches, { ...question, client, id, slots, ...subjects[of] }, record);
      for (const { peaks } of searches)
        peaks.readUntil = Math.max(readUntil, Math.min(lastSlot, settledSlot));
    }),
  );
}

const isOwnCluster = ({ cluster }: Search, found: FoundPeaks): boolean =>
  found.cluster === (cluster ?? found.cluster);

/**
 * A day without any pod may have been missing from the store, as before a backfill. Returns whether such a day has pods now.
 * Its pods are searched only once the store has its nodes.
 * @throws PrometheusError
 */
export async function hasNewDays(all: readonly Search[], question: SearchQuestion): Promise<boolean> {
  const read = all.filter(({ of, peaks }) => of === 'pods' && peaks.readUntil >= peaks.first);
  const empty = new Set<number>();
  for (const { peaks } of read)
    for (const slot of hoursIn({ first: peaks.first, last: peaks.readUntil })) empty.add(slot);
  for (const { peaks } of read)
    for (const { bytes } of peaks.rows)
      for (const [i, one] of bytes.entries()) if (one > 0) empty.delete(peaks.first + i);
  const daysIn = (slots: Iterable<number>): SlotRange[] =>
    rangesOf(slots).filter(({ first, last }) => last - first + 1 >= slotsPerDay - 1);
  const days = daysIn(await askStoredSlots(id, daysIn(empty), question));
  let isFound = false;
  const note = (search: Search, found: FoundPeaks): void => {
    isFound ||=
      isOwnCluster(search, found) &&
      found.bytes.some((bytes, i) => bytes > 0 && empty.has(found.slots[i] ?? 0));
  };
  await Promise.all(days.map((slots) => askNamedPeaks(read, { ...question, id, slots }, note)));
  return isFound;
}
