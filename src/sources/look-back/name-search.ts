/** Searches the earlier weeks for the pods with a workload's names, and adds their peaks and suspected kills to its rows. */

import { hourMs } from '../../base/foundation/time.ts';
import { joiningSameQueries } from '../../base/prometheus/together.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { type SlotRange, slotMs, weeksIn } from '../../rank/inputs/queries/slots.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import { askNamedPeaks, type FoundPeaks } from '../../rank/inputs/workloads/named-peaks.ts';
import { peakAt } from '../../rank/ledger/hour-rows.ts';
import { hoursIn } from '../../rank/ledger/hour-states.ts';
import { addPeak, suspectedKill, wholePod } from '../../rank/ledger/past-rows.ts';
import { killSuspectsIn } from './kill-suspects.ts';
import { type KnownRows, type Place, rowOf } from './places.ts';

export interface SearchQuestion extends Question, KnownRows {
  readonly usage: UsageSource;
  /** The whole look-back. */
  readonly slots: SlotRange;
}

/** Samples may come this late. */
export const settledMs = hourMs;

const id = 'look_back';

type Subject = 'pods' | 'containers' | 'kills';

/** Asks for the slots after each place's cursors. @throws PrometheusError */
export async function searchNames(places: readonly Place[], question: SearchQuestion): Promise<void> {
  const settledSlot = Math.floor((question.timeMs - settledMs) / slotMs);
  const due = places.flatMap((place) => {
    const subjects: Subject[] = place.summary.splitInto ? ['pods', 'containers', 'kills'] : ['pods', 'kills'];
    return subjects.flatMap((of) => {
      const first = Math.max(question.slots.first, (place.cursors[of] ?? 0) + 1);
      return first > place.searchedSlot ? [] : { place, of, slots: { first, last: place.searchedSlot } };
    });
  });
  // The answers about one workload are small, so its usage and its kills share their requests.
  const isOfOne = new Set(due.map(({ place }) => joinKey(place.namespace, place.prefix))).size === 1;
  const client = isOfOne ? joiningSameQueries(question.client) : question.client;
  const alike = Map.groupBy(due, ({ of, slots }) => [of, slots.first, slots.last].join());
  await Promise.all(
    alike.values().map(async (searches) => {
      const { of, slots } = searches[0] as (typeof due)[number];
      const some = searches.map(({ place }) => place);
      await search(some, of, slots, { ...question, client });
      for (const { cursors } of some)
        cursors[of] = Math.max(cursors[of] ?? 0, Math.min(slots.last, settledSlot));
    }),
  );
}

/**
 * Asks again for the slots before the cursors in which a place's cluster has no samples. While the store still lacks them, that
 * reads none. Returns whether it found any.
 * @throws PrometheusError
 */
export async function searchGaps(places: readonly Place[], question: SearchQuestion): Promise<boolean> {
  const rowsOf = Map.groupBy(question.known.rows.values(), ({ cluster }) => cluster);
  const hasSamples = (cluster: string | undefined, slot: number): boolean =>
    (rowsOf.get(cluster) ?? []).some(({ peaks }) => {
      const row = peaks.get(wholePod);
      return row !== undefined && peakAt(row, slot) > 0;
    });
  const asked = places.filter(({ cursors }) => cursors.pods !== undefined);
  const gaps = Map.groupBy(asked, ({ clusters, cursors }) => JSON.stringify([clusters, cursors.pods]))
    .values()
    .flatMap((some) => {
      const { clusters, cursors } = some[0] as Place;
      return weeksIn({ first: question.slots.first, last: cursors.pods ?? 0 }).flatMap((week) => {
        const empty = hoursIn(week).filter((slot) => !clusters.every((one) => hasSamples(one, slot)));
        return empty.length === 0
          ? []
          : { some, slots: { first: Math.min(...empty), last: Math.max(...empty) } };
      });
    });
  const found = await Promise.all(
    Map.groupBy(gaps, ({ slots }) => [slots.first, slots.last].join())
      .values()
      .map((same) => {
        const { slots } = same[0] as (typeof same)[number];
        const some = same.flatMap((gap) => gap.some);
        return search(some, 'pods', slots, { ...question, timeMs: slots.last * slotMs });
      }),
  );
  return found.includes(true);
}

/** Returns whether it found a value that is higher than the known one. */
async function search(
  places: readonly Place[],
  subject: Subject,
  slots: SlotRange,
  question: SearchQuestion,
): Promise<boolean> {
  const queries = {
    pods: {},
    containers: { usage: 'containers' },
    kills: killSuspectsIn(question.scope),
  } as const;
  let isHigher = false;
  function add(place: Place, found: FoundPeaks): void {
    const row = rowOf(place, found.cluster, question);
    const of = { pods: wholePod, containers: found.container, kills: suspectedKill }[subject];
    for (const [i, slot] of found.slots.entries())
      if (row && addPeak(row, { of, slot, value: found.bytes[i] ?? 0 }, question.slotsKept)) isHigher = true;
  }
  await askNamedPeaks(places, { ...question, id, slots, ...queries[subject] }, add);
  return isHigher;
}
