import { type Headroom, leastFreed, type MemoryCandidate, mostFreed, nearestThreshold } from './headroom.ts';
import { isRankOpen, type Rank } from './place.ts';
import type { RankedCandidate } from './rank.ts';
import { mayOvertake } from './unknown-priority.ts';

/**
 * How much more memory a node's pods can use before the kubelet evicts each pod: the headroom plus what earlier
 * evictions free, at least 0. Tied pods have the same distance. The results are in the order of `ranked`; undefined =
 * unknown or protected.
 * @param ranked the result of `rankPods` for memory.
 * @param unplacedBytes usage of pods with an unknown rank: they may be evicted, and free it, at any time.
 * @param minimumReclaimBytes evictions continue until this much is back, so later pods may be nearer.
 */
export function evictionDistances(
  ranked: readonly RankedCandidate<MemoryCandidate>[],
  headroom: Headroom,
  unplacedBytes = 0,
  minimumReclaimBytes = 0,
) {
  const nearest = nearestThreshold(headroom);
  if (nearest === undefined) {
    const unknown = ranked.map(() => undefined);
    return { atLeastBytes: unknown, atMostBytes: unknown };
  }
  const open = ranked.filter(({ standing }) => isRankOpen(standing));
  const latest = (reclaimBytes: number): (number | undefined)[] =>
    distancesFrom(ranked, nearest.bytes + unplacedBytes, mostFreed, reclaimBytes, open);
  // The upper bound ignores the minimum reclaim: if usage grows slowly, the kubelet finishes each round of evictions and starts
  // the next only at the threshold. The exception is a pod that the current round will evict, whose distance is 0.
  const inOneGo = minimumReclaimBytes > 0 ? latest(minimumReclaimBytes) : [];
  const atMostBytes = latest(0).map((bytes, i) => (inOneGo[i] === 0 ? 0 : bytes));
  return {
    // If memory.available is unknown, its threshold may already be met, so only a distance of 0 is certain.
    atLeastBytes: nearest.isUpperBound
      ? atMostBytes.map((bytes) => (bytes === 0 ? 0 : undefined))
      : distancesFrom(ranked, nearest.bytes, leastFreed, minimumReclaimBytes),
    atMostBytes: atMostBytes.map((bytes) => (bytes === Number.POSITIVE_INFINITY ? undefined : bytes)),
  };
}

/** @param early pods without a rank that are assumed to be evicted first in their group, instead of last. */
function distancesFrom(
  ranked: readonly RankedCandidate<MemoryCandidate>[],
  headroomBytes: number,
  freedBy: (candidate: MemoryCandidate) => number,
  minimumReclaimBytes: number,
  early: readonly RankedCandidate<MemoryCandidate>[] = [],
): (number | undefined)[] {
  /** Headroom after the evictions of all earlier ranks. */
  let reachBytes = headroomBytes;
  /** The memory that the pods of the current rank free. It counts only for later ranks. */
  let rankBytes = 0;
  let rank: Rank | undefined;
  return ranked.map(({ candidate, standing }) => {
    if (standing.rank === undefined) {
      if (!candidate.isProtected) rankBytes += freedBy(candidate);
      return undefined;
    }
    if (standing.rank !== rank) {
      reachBytes += rankBytes;
      rankBytes = 0;
      rank = standing.rank;
    }
    rankBytes += freedBy(candidate);
    let earlyBytes = 0;
    for (const other of early)
      if (mayOvertake(other.standing, standing)) earlyBytes += freedBy(other.candidate);
    return Math.max(0, headroomBytes, reachBytes + earlyBytes - minimumReclaimBytes);
  });
}

export interface Eviction<T extends MemoryCandidate> extends RankedCandidate<T> {
  readonly headroomBeforeBytes: number;
  readonly headroomAfterBytes: number;
  /** False: the eviction is unnecessary if earlier ones also free their page cache, or if a pod of unknown priority is evicted first. */
  readonly isCertain: boolean;
}

/**
 * Evicts pods until no memory threshold is met. Like the kubelet, it evicts the first pod in the order, then checks
 * again (`synchronize` in pkg/kubelet/eviction/eviction_manager.go). One headroom is enough for both memory signals:
 * they have the same threshold and minimum reclaim, and an eviction frees the same amount for both. Only memory that is
 * certain to be freed counts.
 * @param headroomBytes of the nearest signal; negative = its threshold is met.
 * @param minimumReclaimBytes once the threshold is met, evictions continue until the headroom reaches this value.
 */
export function evictUntilRelieved<T extends MemoryCandidate>(
  ranked: readonly RankedCandidate<T>[],
  headroomBytes: number,
  minimumReclaimBytes = 0,
) {
  const evictions: Eviction<T>[] = [];
  /** In eviction order, protected pods last. */
  const survivors: RankedCandidate<T>[] = [];
  let leastBytes = headroomBytes;
  let mostBytes = headroomBytes;
  /** Evictions continue below this headroom: 0 at first, then the minimum reclaim. */
  let wantedBytes = 0;
  /** The pods without a rank that have not been evicted yet. */
  const open = new Set(ranked.filter(({ standing }) => isRankOpen(standing)));
  for (const one of ranked) {
    if (leastBytes >= wantedBytes || one.candidate.isProtected) {
      survivors.push(one);
      continue;
    }
    const headroomBeforeBytes = leastBytes;
    const rivals = [...open].filter((other) => mayOvertake(other.standing, one.standing));
    const isCertain =
      rivals.reduce((sum, other) => sum + mostFreed(other.candidate), mostBytes) < wantedBytes;
    open.delete(one);
    leastBytes += leastFreed(one.candidate);
    mostBytes += mostFreed(one.candidate);
    wantedBytes = minimumReclaimBytes;
    evictions.push({ ...one, headroomBeforeBytes, headroomAfterBytes: leastBytes, isCertain });
  }
  return {
    evictions,
    survivors,
    headroomBytes: leastBytes,
    /** True: all evictable pods were evicted, and the threshold is still met. */
    underPressure: leastBytes < wantedBytes,
  };
}
