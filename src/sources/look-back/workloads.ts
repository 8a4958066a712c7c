/** Reads what ran under the names of the workloads whose request may be lowered. A complete slot is read only once. */

import { groupBy } from '../../base/foundation/maps.ts';
import { compareText } from '../../base/foundation/text.ts';
import { dayMs, hourAt, hourMs } from '../../base/foundation/time.ts';
import { joiningSameQueries } from '../../base/prometheus/together.ts';
import { lookBackOf, type NamedPast, type PastSeries } from '../../explain/sizing/earlier-weeks.ts';
import { comesInRuns } from '../../explain/sizing/time-over.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { podNamesOf, unknownOwnerOf, usualEnd } from '../../rank/cluster/names/pod-names.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { slotAt, slotMs } from '../../rank/inputs/queries/slots.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import {
  askNamedPeaks,
  type FoundPeaks,
  type NamesInNamespace,
} from '../../rank/inputs/workloads/named-peaks.ts';
import { forgetBefore, type NamedPeaks, noPeaksFrom, recordPeak } from '../../rank/ledger/named-peaks.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { findEarlierNames } from './ended-clusters.ts';
import { askNamedKills } from './kills.ts';

export interface LookBackQuestion extends Question {
  readonly usage: UsageSource;
  readonly windowMs: number;
  readonly lookBackMs: number;
  /** The clusters that have nodes now. */
  readonly clusters: readonly (string | undefined)[];
  /** What earlier questions have read. It is updated. */
  readonly known: Map<string, NamedPeaks>;
}

/** A result is used for this long, so it also covers the hours that leave the window meanwhile. */
export const longestUseMs = 2 * hourMs;
/** Samples may come this late. */
const settledMs = hourMs;

interface Search extends NamesInNamespace {
  /** Undefined if the peaks of all clusters in the answer count. */
  readonly cluster: string | undefined;
  readonly of: 'pods' | 'containers' | 'kills';
  readonly lastSlot: number;
  readonly peaks: NamedPeaks;
}

/** Returns the results by `workloadKeyText`. @throws PrometheusError */
export async function readLookBacks(
  candidates: readonly WorkloadSummary[],
  question: LookBackQuestion,
): Promise<ReadonlyMap<string, LookBack>> {
  if (candidates.length === 0) return new Map();
  const { timeMs, windowMs, lookBackMs, known } = question;
  const slots = { first: slotAt(timeMs - Math.max(lookBackMs, windowMs)), last: slotAt(timeMs) };
  forgetOld(known, slots.first, timeMs - windowMs);

  function searchesOf(
    { workload, splitInto }: WorkloadSummary,
    place: string,
    lastSlot: number,
    cluster?: string,
  ): Search[] {
    const names = podNamesOf(workload);
    if (names === undefined) return [];
    const { namespace } = workload;
    const subjects: Search['of'][] = splitInto ? ['pods', 'containers', 'kills'] : ['pods', 'kills'];
    return subjects.map((of) => {
      const key = joinKey(place, namespace, names.prefix, names.end === usualEnd ? '' : names.end, of);
      const peaks = known.get(key) ?? noPeaksFrom(slots.first);
      known.set(key, peaks);
      return { ...names, namespace, cluster, of, lastSlot, peaks };
    });
  }

  const lastOwnSlot =
    lookBackMs > windowMs ? Math.min(slots.last, slotAt(timeMs - windowMs + longestUseMs)) : 0;
  const seenHoursOf = ({ hourly, lastHour = hourAt(timeMs) }: WorkloadSummary): number =>
    hourAt(timeMs) - lastHour + (hourly?.spanHours ?? 0);
  const countedSlots = candidates.map((summary) => {
    // The history of one revision lacks the others, so its search includes the window.
    if (unknownOwnerOf(summary.workload) !== undefined) return slots.last;
    // A new workload may have replaced one of another kind, as a Rollout does a Deployment. A job may just not have run yet.
    const sinceMs = timeMs - seenHoursOf(summary) * hourMs;
    const isNew = sinceMs > timeMs - windowMs + (comesInRuns(summary) ? dayMs : longestUseMs);
    return isNew ? slotAt(sinceMs) : lastOwnSlot;
  });
  // The searches that reach into the window end together, so that they share their queries.
  const latestSlot = countedSlots.reduce((a, b) => Math.max(a, b));
  const own = candidates.map((summary, i) => {
    const { cluster } = summary.workload;
    const place = joinKey(cluster, String(unknownOwnerOf(summary.workload) !== undefined));
    return searchesOf(summary, place, countedSlots[i] === lastOwnSlot ? lastOwnSlot : latestSlot, cluster);
  });
  async function searchEarlierNames(): Promise<Pick<NamedPast, 'ended' | 'left'>[]> {
    const names = await findEarlierNames(question, slots, question.clusters);
    if (names === undefined) return [];
    const searches = candidates.map((summary) => {
      const left = names.left.filter(({ cluster }) => cluster === summary.workload.cluster);
      const wanted = [...names.ended, ...left.map(({ name }) => name).sort(compareText)];
      return { left, all: wanted.length > 0 ? searchesOf(summary, JSON.stringify(wanted), slots.last) : [] };
    });
    await search(
      searches.flatMap(({ all }) => all),
      { ...question, scope: names.scope },
    );
    return searches.map(({ left, all }) => {
      const leftAt = new Map(left.map(({ name, untilMs }) => [name, slotAt(untilMs)]));
      return {
        ended: seriesOf(all, (name) => (names.ended.includes(name) ? slots.last : undefined)),
        left: seriesOf(all, (name) => leftAt.get(name)),
      };
    });
  }
  const [earlier] = await Promise.all([searchEarlierNames(), search(own.flat(), question)]);
  return new Map(
    candidates.map((summary, i) => {
      const past = {
        own: seriesOf(own[i] ?? [], () => countedSlots[i]),
        ...(earlier[i] ?? { ended: noSeries, left: noSeries }),
        containers: summary.splitInto,
        seenHours: seenHoursOf(summary),
      };
      return [workloadKeyText(summary.workload), lookBackOf(past, timeMs, Math.max(lookBackMs, windowMs))];
    }),
  );
}

const noSeries: PastSeries = { usage: [], kills: [] };

/** @param lastSlotOf the last slot that counts under a cluster's name, or undefined if none does. */
function seriesOf(searches: readonly Search[], lastSlotOf: (name: string) => number | undefined): PastSeries {
  const counted = ({ peaks }: Search): NamedPeaks => ({
    ...peaks,
    rows: peaks.rows.map((row) => ({
      ...row,
      bytes: row.bytes.slice(0, Math.max(0, (lastSlotOf(row.cluster) ?? 0) + 1 - peaks.first)),
    })),
  });
  return {
    usage: searches.filter(({ of }) => of !== 'kills').map(counted),
    kills: searches.filter(({ of }) => of === 'kills').map(counted),
  };
}

/** Peaks that no search has continued for a day belong to a workload that is gone, or is no longer a candidate. */
function forgetOld(known: Map<string, NamedPeaks>, firstSlot: number, windowStartMs: number): void {
  for (const [key, peaks] of known) {
    if (peaks.first > firstSlot || peaks.readUntil < slotAt(windowStartMs - 24 * hourMs)) known.delete(key);
    else forgetBefore(peaks, firstSlot);
  }
}

async function search(all: readonly Search[], question: LookBackQuestion): Promise<void> {
  const settledSlot = Math.floor((question.timeMs - settledMs) / slotMs);
  // Workloads with the same names share their peaks, which the longest search reads.
  const byLength = all.toSorted((a, b) => a.lastSlot - b.lastSlot);
  const due = [...new Map(byLength.map((one) => [one.peaks, one])).values()].filter(
    ({ peaks, lastSlot }) => peaks.readUntil < lastSlot,
  );
  const alike = groupBy(due, ({ peaks, lastSlot, of }) => [peaks.readUntil, lastSlot, of].join());
  // The answers about one workload are small, so its usage and its kills share their requests.
  const isOfOne = new Set(due.map(({ namespace, prefix }) => joinKey(namespace, prefix))).size === 1;
  const client = isOfOne ? joiningSameQueries(question.client) : question.client;
  function record({ cluster, peaks }: Search, found: FoundPeaks): void {
    if (found.cluster !== (cluster ?? found.cluster)) return;
    for (const [i, slot] of found.slots.entries()) recordPeak(peaks, found, slot, found.bytes[i] ?? 0);
  }
  await Promise.all(
    [...alike.values()].map(async (searches) => {
      const [
        {
          peaks: { readUntil },
          lastSlot,
          of,
        },
      ] = searches as [Search];
      const asked = { ...question, client, id: 'look_back', slots: { first: readUntil + 1, last: lastSlot } };
      if (of === 'kills') await askNamedKills(searches, asked, record);
      else await askNamedPeaks(searches, of === 'pods' ? asked : { ...asked, usage: of }, record);
      for (const { peaks } of searches)
        peaks.readUntil = Math.max(readUntil, Math.min(lastSlot, settledSlot));
    }),
  );
}
