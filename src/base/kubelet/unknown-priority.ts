/**
 * Ranks pods although the values of some PriorityClasses are unknown. Prometheus often has only the name of a class.
 *
 * A pod of such a class is listed as late as it can be evicted, so each other pod gets the earliest rank that it can have.
 * The pod itself keeps its group, but has a rank only if every value gives it the same one.
 */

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
    const earliest = { ...latest, priority: Number.NEGATIVE_INFINITY };
    // Pods of one class keep their order at any value.
    return order.some(
      ({ candidate: other }) =>
        !other.isProtected &&
        (hasPriority(other.pod) || other.priorityClass !== latest.priorityClass) &&
        compareByPolicy(earliest, other, policy) < 0 &&
        compareByPolicy({ ...latest, priority: Number.POSITIVE_INFINITY }, other, policy) > 0,
    );
  });
  const standings = order.map(({ standing }, i): Standing => {
    if (isOpen[i]) return { ...withoutRank, group: standing.group };
    const isGuessed = isOpen[i + 1] && standing.decidedBy === 'priority';
    return isGuessed ? { ...standing, decidedBy: undefined } : standing;
  });
  const withBound = boundMarker(standings);
  return order.map(({ candidate: { pod } }, i) => ({
    candidate: pod,
    standing: withBound(standings[i] as Standing),
  }));
}

/** Returns a function that marks a place of this order if its rank is only the earliest possible. */
export function boundMarker(order: readonly Place[]): <T extends Place>(place: T) => T {
  const openGroups = new Set(order.filter(isRankOpen).map(({ group }) => group));
  return (place) =>
    place.rank && openGroups.has(place.group) ? { ...place, rankIsLowerBound: true } : place;
}

const withoutRank: Omit<Standing, 'group'> = { rank: undefined, tied: false, decidedBy: undefined };

/** A standing as a snapshot or an answer has it. */
export interface Place {
  readonly group?: Standing['group'] | null | undefined;
  readonly rank?: number | null | undefined;
  readonly rankIsLowerBound?: true | undefined;
}

/** Whether the pod can be evicted, and has no rank because its priority is unknown. */
export function isRankOpen({ group, rank }: Place): boolean {
  return !rank && !!group && group !== 'protected';
}

/** Whether the pod at `other` may be evicted before the one at `place`, although it is listed later. */
export function mayOvertake(other: Place, place: Place): boolean {
  return other !== place && isRankOpen(other) && other.group === place.group;
}
