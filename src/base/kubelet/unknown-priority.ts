/**
 * Ranks pods although the values of some PriorityClasses are unknown. Prometheus often has only the name of a class.
 *
 * A pod of such a class is listed as late as it can be evicted, so each other pod gets the earliest rank that it can have.
 * The pod itself keeps its group, but has a rank only if every value gives it the same one.
 */

import { earliest, isRankOpen, type Place, rankOrLater } from './place.ts';
import {
  compareByPolicy,
  type EvictionCandidate,
  type Policy,
  type RankedCandidate,
  rankCandidates,
  type Standing,
} from './rank.ts';

export interface PodToRank extends Omit<EvictionCandidate, 'priority'> {
  /** Undefined if the value of its class is unknown. */
  readonly priority: number | undefined;
  readonly priorityClass?: string | undefined;
}

/** `HighestUserDefinablePriority` in pkg/apis/scheduling/types.go. Only the two built-in classes are higher. */
export const highestUserPriority = 1_000_000_000;

export function atLatest<T extends PodToRank>(pod: T): T & EvictionCandidate {
  return { ...pod, priority: pod.priority ?? highestUserPriority + 1 };
}

const hasPriority = <T extends PodToRank>(pod: T): pod is T & EvictionCandidate => pod.priority !== undefined;

export function rankPods<T extends PodToRank>(
  pods: readonly T[],
  policy: Policy,
): readonly RankedCandidate<T>[] {
  if (pods.every(hasPriority)) return rankCandidates(pods as readonly (T & EvictionCandidate)[], policy);
  const order = rankCandidates(
    pods.map((pod) => ({ ...atLatest(pod), pod })),
    policy,
  );
  const isOpen = order.map(({ candidate: latest }) => {
    if (hasPriority(latest.pod) || latest.isProtected) return false;
    const atEarliest = { ...latest, priority: Number.NEGATIVE_INFINITY };
    // Pods of one class keep their order at any value.
    return order.some(
      ({ candidate: other }) =>
        !other.isProtected &&
        (hasPriority(other.pod) || other.priorityClass !== latest.priorityClass) &&
        compareByPolicy(atEarliest, other, policy) < 0 &&
        compareByPolicy({ ...latest, priority: Number.POSITIVE_INFINITY }, other, policy) > 0,
    );
  });
  const standings = order.map(({ standing }, i): Standing => {
    if (isOpen[i]) return { ...withoutRank, group: standing.group };
    const isGuessed = isOpen[i + 1] && standing.decidedBy === 'priority';
    return isGuessed ? { ...standing, decidedBy: undefined } : standing;
  });
  const bounded = withBounds(standings);
  return order.map(({ candidate: { pod } }, i) => ({ candidate: pod, standing: bounded[i] as Standing }));
}

/** Makes a bound of each rank whose group has a pod without a rank. */
export function withBounds<T extends Place & Pick<Standing, 'rank'>>(order: readonly T[]): readonly T[] {
  const openGroups = new Set(order.filter(isRankOpen).map(({ group }) => group));
  return order.map((place) =>
    place.rank && openGroups.has(place.group) ? { ...place, rank: rankOrLater(earliest(place.rank)) } : place,
  );
}

const withoutRank: Omit<Standing, 'group'> = { rank: undefined, tied: false, decidedBy: undefined };

/** Whether the pod at `other` may be evicted before the one at `place`, although it is listed later. */
export function mayOvertake(other: Place, place: Place): boolean {
  return other !== place && isRankOpen(other) && other.group === place.group;
}
