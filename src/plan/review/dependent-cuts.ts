import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { findCrowding } from './new-requests.ts';
import type { ReviewPatch } from './patch-plan.ts';

const nodeOf = ({ pod }: RankedPod): string => joinKey(pod.cluster, pod.node);

/**
 * Finds the cuts that are safe only because raises on their nodes take the freed memory. The plan keeps them, because such a
 * raise may need the room of that cut in turn.
 * @returns the names of the raised workloads for each such cut.
 */
export function findDependentCuts(
  changes: readonly ReviewPatch[],
  nodes: readonly RankedNode[],
): ReadonlyMap<ReviewPatch, readonly string[]> {
  const isRaised = ({ patchedBytes = 0, requestBytes }: ReviewPatch): boolean => patchedBytes > requestBytes;
  const raisedPods = Map.groupBy(
    changes.filter(isRaised).flatMap(({ pods }) => pods),
    nodeOf,
  );
  const cuts = changes.filter((change) => !isRaised(change));
  const sharedNodes = nodes.filter(({ node }) => raisedPods.has(joinKey(node.cluster, node.name)));
  const unsafeAlone = findCrowding(cuts, sharedNodes);
  return new Map(
    cuts
      .filter((cut) => unsafeAlone.has(cut))
      .map((cut) => {
        const neighbors = cut.pods.flatMap((ranked) => raisedPods.get(nodeOf(ranked)) ?? []);
        return [cut, [...new Set(neighbors.map(({ pod }) => `${pod.namespace}/${pod.workload.name}`))]];
      }),
  );
}
