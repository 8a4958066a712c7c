/** Decides whether the history of a running pod or workload is read. */

import { podOrWorkloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';

export function nodesOf(named: string, { nodes }: Snapshot): readonly RankedNode[] {
  const isNamed = podOrWorkloadMatcher(named);
  return nodes.filter(({ pods }) => pods.some(({ pod }) => isNamed(pod)));
}

/** The history is skipped while a node of the pod or workload evicts for memory, because the current state then matters more. */
export function needsWeek(named: string, present: Snapshot): boolean {
  const nodes = nodesOf(named, present);
  return nodes.length > 0 && nodes.every(({ signals }) => signals['memory.available'].state !== 'evicting');
}
