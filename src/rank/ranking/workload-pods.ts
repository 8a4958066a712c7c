import { ownerKeyText } from '../cluster/workloads/workload.ts';
import type { RankedNode, RankedPod } from './ranked-node.ts';

/** Groups the pods of these nodes by workload. The key is from `workloadKeyText`. */
export function groupPods(nodes: readonly RankedNode[]): ReadonlyMap<string, readonly RankedPod[]> {
  return Map.groupBy(
    nodes.flatMap(({ pods }) => pods),
    ({ pod }) => ownerKeyText(pod),
  );
}
