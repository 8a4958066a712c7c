/** Groups nodes that accept the same pods, for estimates that can't check each pod against each node. */
import { restrictionScheduling } from '../cluster/scheduling.ts';
import { groupBy } from '../foundation/maps.ts';
import { statePrefix, type Taint } from '../kubernetes/scheduling-rules.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { nodeObstacle, withTolerations } from './node-filters.ts';

export interface NodePool {
  readonly nodes: readonly RankedNode[];
  /** The indexes of the pools that its pods may move to. */
  readonly reaches: ReadonlySet<number>;
}

/** A pod keeps its platform, and is assumed to tolerate the taints of its node. */
export function nodePools(all: readonly RankedNode[]): readonly NodePool[] {
  const groups = groupBy(all, (ranked) => JSON.stringify([ranked.node.platform, lastingTaints(ranked)]));
  const pools = [...groups.values()].map((nodes) => ({
    nodes,
    platform: nodes[0]?.node.platform,
    taints: nodes.slice(0, 1).flatMap(lastingTaints),
  }));
  return pools.map(({ nodes, platform, taints }) => {
    const pod = withTolerations({}, taints);
    const reached = pools.flatMap((other, index) =>
      other.platform === platform && nodeObstacle('', other, pod) === undefined ? index : [],
    );
    return { nodes, reaches: new Set(reached) };
  });
}

/** Cordons and pressure pass, so they don't change how many nodes are needed. */
function lastingTaints({ node }: RankedNode): readonly Taint[] {
  const { taints = [] } = restrictionScheduling.ofNode(node);
  return taints.filter(({ key, effect }) => !key.startsWith(statePrefix) && effect !== 'PreferNoSchedule');
}
