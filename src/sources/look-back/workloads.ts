/** Reads what ran under the names of the workloads whose request may be lowered. A complete slot is read only once. */

import { groupBy } from '../../base/foundation/maps.ts';
import { hourAt, hourMs } from '../../base/foundation/time.ts';
import { lookBackOf } from '../../explain/sizing/earlier-weeks.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { podNamesOf, unknownOwnerOf, usualEnd } from '../../rank/cluster/names/pod-names.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { slotAt, slotMs } from '../../rank/inputs/queries/slots.ts';
import type { UsageSource } from '../../rank/inputs/queries/usage-sources.ts';
import { askNamedPeaks, type NamesInNamespace } from '../../rank/inputs/workloads/named-peaks.ts';
import { forgetBefore, type NamedPeaks, noPeaksFrom, recordPeak } from '../../rank/ledger/named-peaks.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { findEndedClusters } from './ended-clusters.ts';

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
  readonly isByContainer: boolean;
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
    return (splitInto ? [false, true] : [false]).map((isByContainer) => {
      const key = joinKey(
        place,
        namespace,
        names.prefix,
        names.end === usualEnd ? '' : names.end,
        String(isByContainer),
      );
      const peaks = known.get(key) ?? noPeaksFrom(slots.first);
      known.set(key, peaks);
      return { ...names, namespace, cluster, isByContainer, lastSlot, peaks };
    });
  }

  const lastOwnSlot =
    lookBackMs > windowMs ? Math.min(slots.last, slotAt(timeMs - windowMs + longestUseMs)) : 0;
  const own = candidates.map((summary) => {
    const { cluster } = summary.workload;
    // The history of one revision lacks the others, so its search includes the window.
    const isRevision = unknownOwnerOf(summary.workload) !== undefined;
    return searchesOf(
      summary,
      joinKey(cluster, String(isRevision)),
      isRevision ? slots.last : lastOwnSlot,
      cluster,
    );
  });
  async function searchEnded(): Promise<Search[][]> {
    const clusters = await findEndedClusters(question, slots, question.clusters);
    if (clusters === undefined) return [];
    const searches = candidates.map((summary) =>
      searchesOf(summary, JSON.stringify(clusters.names), slots.last),
    );
    await search(searches.flat(), { ...question, scope: clusters.scope });
    return searches;
  }
  const [ended] = await Promise.all([searchEnded(), search(own.flat(), question)]);
  return new Map(
    candidates.map(({ workload, splitInto: containers, hourly, lastHour = hourAt(timeMs) }, i) => {
      const [ofOwn = [], ofEnded = []] = [own[i], ended[i]].map((some) => some?.map(({ peaks }) => peaks));
      const seenHours = hourAt(timeMs) - lastHour + (hourly?.spanHours ?? 0);
      const past = { own: ofOwn, ended: ofEnded, containers, seenHours };
      return [workloadKeyText(workload), lookBackOf(past, timeMs, Math.max(lookBackMs, windowMs))];
    }),
  );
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
  const due = [...new Map(all.map((one) => [one.peaks, one])).values()].filter(
    ({ peaks, lastSlot }) => peaks.readUntil < lastSlot,
  );
  const alike = groupBy(due, ({ peaks, lastSlot, isByContainer }) =>
    [peaks.readUntil, lastSlot, isByContainer].join(),
  );
  await Promise.all(
    [...alike.values()].map(async (searches) => {
      const [
        {
          peaks: { readUntil },
          lastSlot,
          isByContainer,
        },
      ] = searches as [Search];
      const slots = { first: readUntil + 1, last: lastSlot };
      await askNamedPeaks(
        searches,
        { ...question, id: 'look_back', slots, usage: isByContainer ? 'containers' : question.usage },
        ({ cluster, peaks }, found) => {
          if (found.cluster !== (cluster ?? found.cluster)) return;
          for (const [i, slot] of found.slots.entries()) recordPeak(peaks, found, slot, found.bytes[i] ?? 0);
        },
      );
      for (const { peaks } of searches)
        peaks.readUntil = Math.max(readUntil, Math.min(lastSlot, settledSlot));
    }),
  );
}
