import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { EvictionHistory, UnattributedEvictions } from './evictions.ts';
import {
  isEviction,
  isScrapedEviction,
  mayBeSamePod,
  newestFirst,
  type PodEnd,
  type ScrapedEviction,
} from './pod-end.ts';

/** Its `evictions` are those of `ends` that were scraped. */
export interface EndHistory extends EvictionHistory {
  /** Each end once, newest first. */
  readonly ends: readonly PodEnd[];
}

/** Two records of one end can be this far apart, because the event precedes the pod's grace period and the next scrape. */
const toleranceMs = 10 * 60_000;

/**
 * Joins the scraped evictions with another record of ends: pods and events, or the last samples of pods.
 * If that record proves that a pod ended for another cause, the eviction that its kubelet counted becomes unattributed.
 */
export function mergeEnds(history: EvictionHistory, others: readonly PodEnd[]): EndHistory {
  const partners = pairUp(history.evictions, others);
  const paired = new Set(partners.values());
  const ends = [
    ...history.evictions.map((eviction) => mergePair(eviction, partners.get(eviction))),
    ...others.filter((one) => !paired.has(one)),
  ].sort(newestFirst);
  const refuted = [...partners].flatMap(([eviction, other]) =>
    rulesOutEviction(other) ? countOf(eviction) : [],
  );
  return {
    ends,
    evictions: ends.filter(isScrapedEviction),
    unattributed: [...history.unattributed, ...refuted].sort((a, b) => b.beforeMs - a.beforeMs),
    unchecked: history.unchecked,
  };
}

/** Each end has at most one partner. Nearer pairs come first, because without a uid several may fit. */
function pairUp(
  evictions: readonly ScrapedEviction[],
  others: readonly PodEnd[],
): ReadonlyMap<ScrapedEviction, PodEnd> {
  const nameOf = ({ namespace, name }: PodEnd): string => joinKey(namespace, name);
  const byName = Map.groupBy(others, nameOf);
  const candidates = evictions.flatMap((eviction) =>
    (byName.get(nameOf(eviction)) ?? [])
      // An evicted pod can also have an OOM-killed container.
      .filter((other) => other.cause !== 'oom_killed' && mayBeOfOnePod(eviction, other))
      .map((other) => ({ eviction, other, gapMs: gapMs(eviction, other) })),
  );
  const partners = new Map<ScrapedEviction, PodEnd>();
  const taken = new Set<PodEnd>();
  for (const { eviction, other } of candidates.sort((a, b) => a.gapMs - b.gapMs)) {
    if (partners.has(eviction) || taken.has(other)) continue;
    partners.set(eviction, other);
    taken.add(other);
  }
  return partners;
}

/** Returns whether two ends may be of the same pod. If both have a uid, it decides. Otherwise, node and time must also agree. */
export function mayBeOfOnePod(a: PodEnd, b: PodEnd): boolean {
  if (!mayBeSamePod(a, b)) return false;
  if (a.uid && b.uid) return true;
  return (a.node ?? b.node) === (b.node ?? a.node) && gapMs(a, b) <= toleranceMs;
}

/** An end without a time fits any other, but worse than one with a time. */
function gapMs(a: PodEnd, b: PodEnd): number {
  if (a.beforeMs === undefined || b.beforeMs === undefined) return toleranceMs;
  return Math.max(0, (a.afterMs ?? 0) - b.beforeMs, (b.afterMs ?? 0) - a.beforeMs);
}

function mergePair(eviction: ScrapedEviction, other: PodEnd | undefined): PodEnd {
  if (other === undefined) return eviction;
  const { cluster, workload, node, uid = other.uid } = eviction;
  if (rulesOutEviction(other)) return { ...other, cluster, workload, node, uid };
  if (!isEviction(other)) return eviction;
  const evidence = eviction.evidence === 'probable' ? other.evidence : eviction.evidence;
  return { ...eviction, uid, evidence, report: other.report };
}

/** `kubelet` is an unknown cause, which may be an eviction. */
function rulesOutEviction({ cause, evidence }: PodEnd): boolean {
  return evidence !== 'probable' && cause !== 'evicted' && cause !== 'kubelet';
}

function countOf({ cluster, node, signal, afterMs, beforeMs }: ScrapedEviction): UnattributedEvictions[] {
  return signal === undefined ? [] : [{ cluster, node, signal, count: 1, afterMs, beforeMs }];
}
