/** Without a plan, this is the only check that a higher request fits on nodes. */

import { largestLike } from '../../../rank/cluster/pools/node-supply.ts';
import { ownerKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';

/** Whether a node is known to lack room for the new request of the replicas that it runs now. */
function mustMove({ ranked }: FoundPod, { nodes }: Snapshot, requestBytes: number): boolean {
  const key = ownerKeyText(ranked.pod);
  return nodes.some(({ node, pods, requestsBytes = -Infinity }) => {
    const addedBytes = pods
      .filter(({ pod }) => pod.workload.name === ranked.pod.workload.name && ownerKeyText(pod) === key)
      .reduce((sum, { pod }) => sum + requestBytes - (pod.requestBytes ?? 0), 0);
    return addedBytes > 0 && requestsBytes + addedBytes > (node.allocatableBytes ?? Infinity);
  });
}

/** A node selector may keep a pod off larger nodes, so only nodes like its current one count. The pods of a DaemonSet can't move at all. */
export function outgrowsNode(found: FoundPod, snapshot: Snapshot, requestBytes: number): boolean {
  return found.ranked.pod.workload.kind === 'DaemonSet'
    ? mustMove(found, snapshot, requestBytes)
    : requestBytes > (largestLike(found.node.node) ?? Infinity);
}
