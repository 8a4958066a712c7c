/**
 * A patch is made without the repository, so it can't know which clusters share a manifest. It assumes that those with the same
 * amounts do.
 */

import { connectedGroups } from '../../base/foundation/connected-groups.ts';
import { enumerate } from '../../base/foundation/words.ts';
import {
  allWorkloads,
  clusterNames,
  decisionIn,
  type Fleet,
  neededParts,
  type Sharers,
} from './fleet-plan.ts';
import { namesakeKey, needOf, runSameAmounts } from './namesakes.ts';
import type { WorkloadReview } from './review.ts';

type Members = readonly WorkloadReview[];

/** The workloads of each name, in all clusters. */
export function namesakesIn(fleet: Fleet): ReadonlyMap<string, Members> {
  return Map.groupBy(allWorkloads(fleet), namesakeKey);
}

/**
 * A file can have only one patch for a workload. If it is for several clusters, it gets the patch that covers all of them, so
 * that it is safe wherever it is applied.
 */
export function patchSharers(
  fleet: Fleet,
  { isForSeveral } = { isForSeveral: clusterNames(fleet.chosen.workloads, fleet).length > 1 },
): readonly Sharers[] {
  return [...namesakesIn(fleet).values()]
    .filter(({ length }) => length > 1)
    .flatMap((namesakes) => {
      const classes = connectedGroups(namesakes, runSameAmounts);
      const kept = classes.find((members) => covers(members, namesakes, fleet));
      return classes.flatMap((members): Sharers[] => {
        if (!isForSeveral || members === kept) return members.length > 1 ? [{ members }] : [];
        const others = clusterNames(
          namesakes.filter((one) => !members.includes(one)),
          fleet,
        );
        const [first] = clusterNames(members, fleet);
        return [
          {
            members,
            refusal: `that would not fit ${enumerate(others)}; for a patch of its own, add --cluster ${first}`,
          },
        ];
      });
    });
}

/** Whether the highest needs of the members are enough for all namesakes. */
function covers(members: Members, namesakes: Members, fleet: Fleet): boolean {
  const needsOf = (some: Members) => some.flatMap((one) => neededParts(one, needOf(decisionIn(fleet, one))));
  const own = Map.groupBy(needsOf(members), ({ name }) => name);
  return needsOf(namesakes).every(({ name, recommendedRequestBytes = 0, recommendedLimitBytes = 0 }) => {
    const parts = own.get(name) ?? [];
    const changesLimit = parts.some((part) => part.recommendedLimitBytes !== part.limitBytes);
    return (
      parts.length === 0 ||
      (parts.some((part) => (part.recommendedRequestBytes ?? 0) >= recommendedRequestBytes) &&
        (!changesLimit || parts.some((part) => (part.recommendedLimitBytes ?? 0) >= recommendedLimitBytes)))
    );
  });
}
