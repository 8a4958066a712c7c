/** Compares a workload with those of the same name in other clusters, because they may deploy the same manifest. */

import { sortBy } from '../../base/foundation/sort.ts';
import type { ContainerSizing } from '../../explain/sizing/container-sizing.ts';
import { advisedTotalBytes } from '../../explain/sizing/plan-entry.ts';
import { likelyOwnerOf, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Namesake } from '../../rank/cluster/workloads/workload-figures.ts';
import type { Decision } from './decision.ts';
import { type ReviewPatch, sizedParts } from './patch-plan.ts';
import { isRaise } from './plan-room.ts';
import { nameOf, type Review, type WorkloadReview } from './review.ts';

/** Equal for the same workload in each cluster, even if one lacks the owners of ReplicaSets. */
export function namesakeKey({ workload }: WorkloadReview): string {
  return nameOf({ workload: { ...likelyOwnerOf(workload), cluster: undefined } });
}

/** The change that a workload needs. A raise counts even if it is held back, but a cut only if it is safe. */
export function needOf(decision: Decision | undefined): ReviewPatch | undefined {
  const { change, obstacle } = decision ?? {};
  return change && (isRaise(change) || (obstacle?.kind ?? 'small') === 'small') ? change : undefined;
}

export function ownParts(workload: WorkloadReview): readonly ContainerSizing[] {
  return sizedParts(workload).filter(({ name }) => !workload.reach.injected.includes(name));
}

/** A container that only one of them has may come from an overlay, and unknown containers may have any amounts. */
export function runSameAmounts(a: WorkloadReview, b: WorkloadReview): boolean {
  return ownParts(a).every(({ name, requestBytes, limitBytes }) => {
    const other = ownParts(b).find((part) => part.name === name);
    return other === undefined || (other.requestBytes === requestBytes && other.limitBytes === limitBytes);
  });
}

export function namesakeOf(
  { workload, hourly, requestBytes = 0 }: WorkloadReview,
  need: ReviewPatch | undefined,
): Namesake {
  return {
    cluster: workload.cluster ?? '',
    peakBytes: hourly?.peakBytes,
    neededBytes: need?.newRequestBytes ?? requestBytes,
    isKept: need === undefined,
  };
}

/** Of the namesakes with the same amounts, returns the one with the highest need, if that is above `cutBytes`. */
export function busierNamesake(
  workload: WorkloadReview,
  cutBytes: number,
  namesakes: readonly WorkloadReview[],
  decide: (namesake: WorkloadReview) => Decision | undefined,
  outside: readonly Namesake[] = [],
): Namesake | undefined {
  const isAlike = (other: WorkloadReview): boolean =>
    ownParts(other).length > 0
      ? runSameAmounts(workload, other)
      : (other.requestBytes ?? workload.requestBytes) === workload.requestBytes;
  const reviewed = namesakes
    .filter((other) => other.workload.cluster !== workload.workload.cluster && isAlike(other))
    .map((other) => namesakeOf(other, advisedNeed(decide(other))));
  const coveredBytes = Math.max(workload.hourly?.peakBytes ?? 0, workload.lookBack?.peakBytes ?? 0);
  const busier = [...reviewed, ...outside].filter(({ neededBytes, peakBytes = 0 }) =>
    neededBytes === undefined ? peakBytes > coveredBytes : neededBytes > cutBytes,
  );
  return sortBy(busier, ({ neededBytes, peakBytes }) => neededBytes ?? peakBytes, { isDescending: true })[0];
}

/** A cut that waits for a flag counts too, because the flag applies to every cluster. */
function advisedNeed(decision: Decision | undefined): ReviewPatch | undefined {
  return decision?.offer?.change ?? needOf(decision);
}

/** Adds `busierCluster` to the entries that advise a cut. */
export function withBusierClusters(
  plan: ReadonlyMap<WorkloadReview, Decision>,
  { namesakes: outside }: Review,
): ReadonlyMap<WorkloadReview, Decision> {
  if (!outside?.size && new Set(plan.keys().map(({ workload }) => workload.cluster)).size < 2) return plan;
  const byName = Map.groupBy([...plan.keys()], namesakeKey);
  return new Map(
    plan.entries().map(([one, decision]): [WorkloadReview, Decision] => {
      const { entry } = decision;
      const advisedBytes = entry && advisedTotalBytes(entry);
      if (!entry || advisedBytes === undefined || advisedBytes >= (one.requestBytes ?? 0))
        return [one, decision];
      const busierCluster = busierNamesake(
        one,
        Math.max(advisedBytes, advisedNeed(decision)?.newRequestBytes ?? 0),
        byName.get(namesakeKey(one)) ?? [],
        (other) => plan.get(other),
        outside?.get(workloadKeyText(one.workload)),
      );
      return [one, busierCluster ? { ...decision, entry: { ...entry, busierCluster } } : decision];
    }),
  );
}
