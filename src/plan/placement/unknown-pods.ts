/** Finds the nodes that seem to run more pods than are listed. The requests of such pods are missing from every sum. */

import { gibibyte } from '../../base/foundation/byte-units.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';

/** System services may use this much more than is reserved for them. On a small node, k3s alone takes a large share. */
const maxSystemRatio = 1 / 3;
const minSystemBytes = 2 * gibibyte;

export function hasUnknownPods(ranked: RankedNode): boolean {
  const { orderDoubts = [] } = ranked.node;
  return (
    orderDoubts.includes('pods_unlisted') ||
    orderDoubts.includes('memory_unexplained') ||
    isMostlyUnexplained(ranked)
  );
}

/**
 * A team's Prometheus may have no series at all of other pods, nor the cgroup of all pods. Only the node's own working set shows
 * them then. If that cgroup is measured, the rest belongs to system services.
 */
function isMostlyUnexplained({ node }: RankedNode): boolean {
  const { workingSetBytes = 0, capacityBytes = Infinity, withheldBytes = 0, activeCacheBytes = 0 } = node;
  if (node.platform || !node.lacksPodsCgroup || node.podsWorkingSetBytes === undefined) return false;
  const restBytes = workingSetBytes - node.podsWorkingSetBytes - withheldBytes - activeCacheBytes;
  return restBytes > Math.max(minSystemBytes, maxSystemRatio * capacityBytes);
}
