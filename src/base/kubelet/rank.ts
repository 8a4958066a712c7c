import { compareText } from '../foundation/text.ts';
import type { ComparatorGroup } from './place.ts';
import { exactRank, type Rank } from './place.ts';

/** A pod as the kubelet's comparators see it. `usage` and `request` are in bytes, inodes or processes. */
export interface EvictionCandidate {
  readonly namespace: string;
  readonly name: string;
  /** spec.priority, 0 if unset. */
  readonly priority: number;
  /** undefined = the kubelet has no stats for the pod, so it evicts the pod first. */
  readonly usage: number | undefined;
  readonly request: number;
  /** Static, mirror or critical. The kubelet ranks such pods, but never evicts them. */
  readonly isProtected: boolean;
}

/** The comparator that puts a pod before the next one; `tie` = none. */
export type DecidedBy = 'no_stats' | 'exceeds_request' | 'priority' | 'over_request' | 'tie';

/** Rank 1 is evicted first. Tied pods share a rank (1, 2, 2, 4). Protected pods have none. */
export interface Standing {
  readonly group: ComparatorGroup;
  readonly rank: Rank | undefined;
  /** True: another pod has the same rank. */
  readonly tied: boolean;
  /** undefined for the last evictable pod and for protected ones. */
  readonly decidedBy: DecidedBy | undefined;
}

/** One comparator of pkg/kubelet/eviction/helpers.go. */
interface Criterion {
  readonly decides: Exclude<DecidedBy, 'tie'>;
  /** Negative: `a` is evicted before `b`. 0: this criterion sees no difference. */
  readonly compare: (a: EvictionCandidate, b: EvictionCandidate) => number;
  /** Only a `GroupCriterion` has this test. Pods that pass it are evicted first. */
  readonly holds?: undefined;
}

interface GroupCriterion extends Omit<Criterion, 'decides' | 'holds'> {
  readonly decides: Extract<DecidedBy, ComparatorGroup>;
  readonly holds: (candidate: EvictionCandidate) => boolean;
}

function group(decides: GroupCriterion['decides'], holds: GroupCriterion['holds']): GroupCriterion {
  return { decides, holds, compare: (a, b) => Number(holds(b)) - Number(holds(a)) };
}

/**
 * The kubelet has no stats for the pod. Upstream repeats this check in every comparator that needs usage. Here it comes
 * first, so later criteria compare two pods with stats, or two without.
 */
const noStats = group('no_stats', ({ usage }) => usage === undefined);

/** `exceedMemoryRequests`, `exceedDiskRequests`: usage is greater than the request, not equal. */
const exceedsRequest = group('exceeds_request', ({ usage = 0, request }) => usage > request);

/** Pods can't request inodes, so `exceedDiskRequests` compares usage with 0, regardless of other requests. */
const exceedsZero = group('exceeds_request', ({ usage = 0 }) => usage > 0);

/** `priority`: the lower one is evicted first. */
const priority: Criterion = { decides: 'priority', compare: (a, b) => a.priority - b.priority };

/** `memory`, `disk`, `process`: the larger usage − request is evicted first, as an absolute amount, not a ratio. */
const overRequest: Criterion = {
  decides: 'over_request',
  compare(a, b) {
    if (a.usage === undefined || b.usage === undefined) return 0;
    const aOver = a.usage - a.request;
    const bOver = b.usage - b.request;
    // Not a subtraction: an unknown request can be infinite, and the difference NaN.
    if (aOver === bOver) return 0;
    return aOver > bOver ? -1 : 1;
  },
};

/** Criteria in order of precedence (`rank…Pressure` in pkg/kubelet/eviction/helpers.go). */
export type Policy = readonly (Criterion | GroupCriterion)[];

/** This policy also ranks for disk space, with the usage of one filesystem and the ephemeral-storage request. */
export const memoryPolicy: Policy = [noStats, exceedsRequest, priority, overRequest];

/**
 * `usage` is in inodes, but `request` is the ephemeral-storage request in bytes. Upstream subtracts one from the other,
 * so pods that request storage are evicted late.
 */
export const inodesPolicy: Policy = [noStats, exceedsZero, priority, overRequest];

/** `usage` is in processes. Pods can't request them, so `request` is 0, and every pod is `within_request`. */
export const pidPolicy: Policy = [priority, noStats, overRequest];

export interface RankedCandidate<T> {
  readonly candidate: T;
  readonly standing: Standing;
}

/**
 * Sorts pods in the order in which the kubelet evicts them.
 *
 * Protected pods come last, in the kubelet's order: it ranks them, but skips them when it evicts (`evictPod` in
 * pkg/kubelet/eviction/eviction_manager.go). Its order of tied pods is random. Here they share a rank and are sorted by
 * namespace and name.
 */
export function rankCandidates<T extends EvictionCandidate>(
  candidates: readonly T[],
  policy: Policy,
): readonly RankedCandidate<T>[] {
  const ordered = candidates.toSorted(
    (a, b) =>
      Number(a.isProtected) - Number(b.isProtected) || compareByPolicy(a, b, policy) || compareNames(a, b),
  );
  const ranked: RankedCandidate<T>[] = [];
  let rank = exactRank(1);
  let decidedBefore: DecidedBy | undefined;
  for (const candidate of ordered) {
    const index = ranked.length;
    if (candidate.isProtected) {
      ranked.push({ candidate, standing: PROTECTED });
      continue;
    }
    if (decidedBefore !== 'tie') rank = exactRank(index + 1);
    const next = ordered[index + 1];
    const decidedBy =
      next === undefined || next.isProtected ? undefined : decidingCriterion(candidate, next, policy);
    const tied = decidedBefore === 'tie' || decidedBy === 'tie';
    ranked.push({ candidate, standing: { group: groupOf(candidate, policy), rank, tied, decidedBy } });
    decidedBefore = decidedBy;
  }
  return ranked;
}

const PROTECTED: Standing = { group: 'protected', rank: undefined, tied: false, decidedBy: undefined };

function groupOf(candidate: EvictionCandidate, policy: Policy): ComparatorGroup {
  for (const criterion of policy) {
    if (criterion.holds?.(candidate)) return criterion.decides;
  }
  return 'within_request';
}

/** The first criterion that distinguishes two pods, or `tie`. */
export function decidingCriterion(a: EvictionCandidate, b: EvictionCandidate, policy: Policy): DecidedBy {
  for (const criterion of policy) {
    if (criterion.compare(a, b) !== 0) return criterion.decides;
  }
  return 'tie';
}

/** Negative: the kubelet evicts `a` before `b`; 0: tie. Ignores names and protection. */
export function compareByPolicy(a: EvictionCandidate, b: EvictionCandidate, policy: Policy): number {
  for (const criterion of policy) {
    const difference = criterion.compare(a, b);
    if (difference !== 0) return difference;
  }
  return 0;
}

function compareNames(a: EvictionCandidate, b: EvictionCandidate): number {
  return compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}
