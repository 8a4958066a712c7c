/**
 * Finds the workloads whose excess is mostly page cache. Reading the cache of the whole week would double the cost of the
 * history. So one query finds the pods that have much cache now, and only the hour of their workload's peak is read.
 */

import { extend } from '../../base/foundation/objects.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { hourAt } from '../../base/foundation/time.ts';
import { joinKey, podKey } from '../../rank/cluster/names/keys.ts';
import { isPodOf, type PodPrefixes, prefixLookup } from '../../rank/cluster/workloads/pod-prefixes.ts';
import { workloadText } from '../../rank/cluster/workloads/workload.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { askCacheAtPeaks, askLargestCaches, type PeakHour } from '../../rank/inputs/workloads/page-cache.ts';
import { highest } from '../../rank/ledger/hour-rows.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { allWorkloads, mapWorkloads, type Snapshot } from '../../rank/ranking/snapshot.ts';
import { isHistoryKnown } from '../../rank/ranking/window-coverage.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { sizing } from './sizing.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

interface CacheAtPeak {
  readonly peakText: string;
  readonly cacheBytes: number | undefined;
}

/** The keys come from `workloadText`. */
type Caches = ReadonlyMap<string, CacheAtPeak>;

interface Suspect extends PeakHour {
  readonly key: string;
  readonly prefixes: PodPrefixes;
  /** This text changes with the peak, which must then be read again. */
  readonly peakText: string;
}

/** Each suspect costs two queries. The largest excesses come first. */
const maxSuspects = 100;

const excessBytesOf = ({ peakBytes = 0, requestBytes = 0 }: WorkloadSummary): number =>
  peakBytes - requestBytes;

/** Nearly every program has this share of its usage in page cache, so less is not worth a sentence. */
const minCacheShare = 0.1;

function explainsExcess(cacheBytes: number, summary: WorkloadSummary): boolean {
  return cacheBytes > excessBytesOf(summary) / 2 && cacheBytes >= (summary.peakBytes ?? 0) * minCacheShare;
}

export const pageCache: SnapshotExtra<Caches> = {
  name: 'page_cache',
  what: 'page cache',
  cost: 'Advice does not say if an excess is page cache.',
  keptMinutes: 360,
  isHeavy: true,
  needs: [sizing],
  interval: every(60, 'Page cache of workloads that peaked over their request'),
  isReady: ({ snapshot }) => isHistoryKnown(snapshot),
  run: (question, { snapshot, ledger }, { last }) =>
    readCaches(findSuspects(question, snapshot, ledger), question, last),
  apply: (snapshot, caches) =>
    caches.size === 0
      ? snapshot
      : mapWorkloads(snapshot, (summary) => {
          const { excess, family, workload } = summary;
          const cacheBytes = excess && caches.get(workloadText(family ?? workload))?.cacheBytes;
          return excess && cacheBytes && explainsExcess(cacheBytes, summary)
            ? { ...summary, excess: extend(excess, { isMostlyCache: true }) }
            : summary;
        }),
};

async function findSuspects(
  question: Question,
  snapshot: Snapshot,
  ledger: CoreFacts['ledger'],
): Promise<Suspect[]> {
  const over = allWorkloads(snapshot).filter((summary) => summary.excess && !isRunOfFamily(summary));
  if (over.length === 0) return [];
  const samples = await askLargestCaches(question, [
    ...new Set(over.map(({ workload }) => workload.namespace)),
  ]);
  const cacheOf = new Map(
    samples.map((sample) => [podKey(sample, question.scope.labels.cadvisor), sample.value]),
  );
  const running = groupPods(cacheOf.size === 0 ? [] : snapshot.nodes);
  const likely = over
    .map((summary) => ({
      summary,
      pods: running.get(workloadText(summary.workload))?.map(({ pod }) => pod) ?? [],
    }))
    // The cache may be smaller now than at the peak, and a workload without pods shows none.
    .filter(
      ({ summary, pods }) =>
        summary.replicas === 0 ||
        pods.some((pod) => (cacheOf.get(keyOfPod(pod)) ?? 0) > excessBytesOf(summary) / 4),
    );
  if (likely.length === 0) return [];
  const chosen = sortBy(likely, ({ summary }) => -excessBytesOf(summary)).slice(0, maxSuspects);
  return ledger.read(question.timeMs, (history) => {
    const findPrefixes = prefixLookup(history.owners(), history.familyOf);
    return chosen.flatMap(({ summary: { workload, peakBytes }, pods }) => {
      const prefixes = findPrefixes(
        workload,
        pods.map(({ name }) => name),
      );
      const { hours } = history.ofWorkload(workload, pods);
      if (prefixes === undefined || hours === undefined) return [];
      const hour = hourAt(question.timeMs) - hours.length + 1 + hours.lastIndexOf(highest(hours));
      const peakText = joinKey(String(hour), String(peakBytes));
      return { ...workload, key: workloadText(workload), prefixes, podPrefix: prefixes.own, hour, peakText };
    });
  });
}

/** Reading can take minutes, so this function gets nothing that holds a snapshot. */
async function readCaches(
  suspects: Promise<Suspect[]>,
  question: Question,
  last: Caches | undefined,
): Promise<Caches> {
  const caches = new Map<string, CacheAtPeak>();
  for (const suspect of await suspects) {
    const known = last?.get(suspect.key);
    caches.set(
      suspect.key,
      known?.peakText === suspect.peakText ? known : await readCache(suspect, question),
    );
  }
  return caches;
}

async function readCache(suspect: Suspect, question: Question): Promise<CacheAtPeak> {
  const pods = (await askCacheAtPeaks(question, suspect)).filter(({ podName }) =>
    isPodOf(suspect.prefixes, podName),
  );
  return {
    peakText: suspect.peakText,
    cacheBytes: sortBy(pods, ({ usageBytes }) => -usageBytes)[0]?.cacheBytes,
  };
}
