/**
 * Finds the workloads whose excess, or whose peak near the limit, is page cache. Reading the cache of the whole week would double the cost of the
 * history. So one query finds the pods that have much cache now, and only the hour of their workload's peak is read.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { hourAt } from '../../base/foundation/time.ts';
import { joinKey, podKey } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { isPodOf, type PodPrefixes, prefixLookup } from '../../rank/cluster/workloads/pod-prefixes.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { askCacheAtPeaks, askLargestCaches, type PeakHour } from '../../rank/inputs/workloads/page-cache.ts';
import { highest } from '../../rank/ledger/hour-rows.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { mapWorkloads, type Snapshot } from '../../rank/ranking/snapshot.ts';
import { isHistoryKnown } from '../../rank/ranking/window-coverage.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { sizing } from './sizing.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

interface Peak {
  /** The hour and the size of the peak. If they change, the cache at the peak is read again. */
  readonly peakText: string;
  /** True if the peak is checked because it is near the limit. */
  readonly isNearLimit: boolean;
  /** True if a pod has much memory now that is not anonymous. */
  readonly mayBeCache: boolean;
}

interface CacheAtPeak extends Peak {
  readonly cacheBytes: number | undefined;
}

/** The keys come from `workloadKeyText`. */
type Caches = ReadonlyMap<string, CacheAtPeak>;

interface Suspect extends Peak, PeakHour {
  readonly key: string;
  readonly prefixes: PodPrefixes;
  /** False if the kubelets are known not to export the cache. */
  readonly hasSeries: boolean;
}

/** Each suspect costs two queries. The largest excesses come first. */
const maxSuspects = 100;
/** A command reads this many at once. The service reads one, because no user waits for it. */
const suspectsOfCommand = 16;

const excessBytesOf = ({ peakBytes = 0, requestBytes = 0 }: WorkloadSummary): number =>
  peakBytes - requestBytes;

/**
 * Nearly every program has this share of its usage in page cache, so the advice doesn't mention a smaller
 * share.
 */
const minCacheShare = 0.1;

function explainsExcess(cacheBytes: number, summary: WorkloadSummary): boolean {
  return cacheBytes > excessBytesOf(summary) / 2 && cacheBytes >= (summary.peakBytes ?? 0) * minCacheShare;
}

/** Only the service and a workload's screen say that a peak is near its limit, so other commands don't check those peaks. */
export const pageCache = cacheExtra(false);
export const pageCacheWithLimits = cacheExtra(true);

function cacheExtra(checksLimits: boolean): SnapshotExtra<Caches> {
  return {
    name: 'page_cache',
    what: 'page cache',
    cost: 'Advice does not say if an excess is page cache, or if a peak is near its limit.',
    keptMinutes: 360,
    isHeavy: true,
    needs: [sizing],
    interval: every(60, 'Page cache of workloads that peaked over their request or near their limit'),
    isReady: ({ snapshot }) => isHistoryKnown(snapshot),
    run: (question, { snapshot, ledger, phase }, { last }) =>
      readCaches(
        findSuspects(question, { snapshot, ledger }, checksLimits),
        question,
        last,
        phase ? 1 : suspectsOfCommand,
      ),
    apply: (snapshot, caches) =>
      caches.size === 0 ? snapshot : mapWorkloads(snapshot, (summary) => withCache(summary, caches)),
  };
}

function withCache<Summary extends WorkloadSummary>(summary: Summary, caches: Caches): Summary {
  const { excess, limitPeak, family, workload } = summary;
  const known = (excess ?? limitPeak) && caches.get(workloadKeyText(family ?? workload));
  if (known === undefined) return summary;
  const { cacheBytes, mayBeCache } = known;
  if (excess && cacheBytes && explainsExcess(cacheBytes, summary))
    return { ...summary, excess: { ...excess, isMostlyCache: true } };
  if (limitPeak === undefined || !known.isNearLimit) return summary;
  const isCache = cacheBytes === undefined ? mayBeCache : cacheBytes >= limitPeak.peakBytes * minCacheShare;
  return isCache ? summary : { ...summary, isNearLimit: true };
}

/** Without a series for the cache, memory that is not anonymous is the only sign of it. */
function mayHoldCache({ usageBytes = 0, rssBytes }: Pod): boolean {
  return !!rssBytes && usageBytes - rssBytes >= usageBytes * minCacheShare;
}

async function findSuspects(
  question: Question,
  { snapshot, ledger }: Pick<CoreFacts, 'ledger'> & { readonly snapshot: Snapshot },
  checksLimits: boolean,
): Promise<Suspect[]> {
  const isNearLimit = ({ limitPeak }: WorkloadSummary): boolean => checksLimits && limitPeak !== undefined;
  const subjects = snapshot.workloads.filter(
    (summary) => (summary.excess || isNearLimit(summary)) && !isRunOfFamily(summary),
  );
  if (subjects.length === 0) return [];
  const samples = await askLargestCaches(question, [
    ...new Set(subjects.map(({ workload }) => workload.namespace)),
  ]);
  const cacheOf = new Map(
    samples.map((sample) => [podKey(sample, question.scope.labels.cadvisor), sample.value]),
  );
  const running = groupPods(cacheOf.size === 0 && !subjects.some(isNearLimit) ? [] : snapshot.nodes);
  const all = sortBy(subjects, (summary) => -excessBytesOf(summary)).map((summary) => ({
    summary,
    pods: running.get(workloadKeyText(summary.workload))?.map(({ pod }) => pod) ?? [],
  }));
  // The cache may be smaller now than at the peak, so a quarter of the excess is enough to check a workload.
  // One without pods has no cache now, so it is always a candidate.
  const likely = all.filter(
    ({ summary, pods }) =>
      summary.excess &&
      (summary.replicas === 0 ||
        pods.some((pod) => (cacheOf.get(keyOfPod(pod)) ?? 0) > excessBytesOf(summary) / 4)),
  );
  const near = all.filter(({ summary }) => isNearLimit(summary));
  const chosen = new Set([...likely.slice(0, maxSuspects), ...near.slice(0, maxSuspects)]);
  if (chosen.size === 0) return [];
  return ledger.read(question.timeMs, (history) => {
    const findPrefixes = prefixLookup(history.owners(), history.familyOf);
    return [...chosen].flatMap(({ summary, pods }) => {
      const { workload, peakBytes, replicas } = summary;
      const prefixes = findPrefixes(
        workload,
        pods.map(({ name }) => name),
      );
      const { hours } = history.ofWorkload(workload, pods);
      if (prefixes === undefined || hours === undefined) return [];
      const hour = hourAt(question.timeMs) - hours.length + 1 + hours.lastIndexOf(highest(hours));
      return {
        ...workload,
        key: workloadKeyText(workload),
        prefixes,
        podPrefix: prefixes.own,
        hour,
        peakText: joinKey(String(hour), String(peakBytes)),
        hasSeries: cacheOf.size > 0 || replicas === 0,
        isNearLimit: isNearLimit(summary),
        mayBeCache: pods.some(mayHoldCache),
      };
    });
  });
}

/**
 * Reading can take minutes, so no argument refers to a snapshot, which would stay in memory for that long.
 */
async function readCaches(
  suspects: Promise<Suspect[]>,
  question: Question,
  last: Caches | undefined,
  atOnce: number,
): Promise<Caches> {
  const caches = new Map<string, CacheAtPeak>();
  async function add(suspect: Suspect): Promise<void> {
    const known = last?.get(suspect.key);
    const { key, peakText, isNearLimit, mayBeCache } = suspect;
    const cacheBytes = known?.peakText === peakText ? known.cacheBytes : await readCache(suspect, question);
    caches.set(key, { peakText, cacheBytes, isNearLimit, mayBeCache });
  }
  const unread = await suspects;
  while (unread.length > 0) await Promise.all(unread.splice(0, atOnce).map(add));
  return caches;
}

async function readCache(suspect: Suspect, question: Question): Promise<number | undefined> {
  if (!suspect.hasSeries) return undefined;
  const pods = (await askCacheAtPeaks(question, suspect)).filter(({ podName }) =>
    isPodOf(suspect.prefixes, podName),
  );
  return sortBy(pods, ({ usageBytes }) => -usageBytes)[0]?.cacheBytes;
}
