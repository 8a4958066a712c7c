/** Groups nodes in two ways: by node pool, and by the pods that they accept. */

import { isCriticalPod } from '../../base/kubelet/critical.ts';
import type { Taint } from '../../base/kubernetes/scheduling-rules.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { isMadeForPod, type NodeTraits, poolNameOf, poolTaints } from '../../rank/cluster/pools/pools.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { nodeObstacle, withTolerations } from './node-filters.ts';

/** By cluster and name. */
export type KnownTraits = ReadonlyMap<string, NodeTraits>;

export interface NodePool {
  readonly name: string;
  readonly nodes: readonly RankedNode[];
  readonly isOfKarpenter: boolean;
  readonly isGuessed: boolean;
}

/** If a node's traits are unknown, the name of its pool is derived from its platform, taints and capacity in the snapshot. */
export function nodePools(all: readonly RankedNode[], known?: KnownTraits): readonly NodePool[] {
  const traitsOf = ({
    node: { cluster, name, platform, restrictions, capacityBytes },
  }: RankedNode): NodeTraits =>
    known?.get(joinKey(cluster, name)) ?? {
      name,
      isWindows: platform === 'windows',
      roles: [],
      taints: restrictions?.taints ?? [],
      capacityBytes,
    };
  return [...Map.groupBy(all, (one) => poolNameOf(traitsOf(one)))].map(([name, nodes]) => ({
    name,
    nodes,
    isOfKarpenter: nodes.every((one) => traitsOf(one).isOfKarpenter),
    isGuessed: !nodes.some((ranked) => traitsOf(ranked).label || isMadeForPod(ranked.node)),
  }));
}

/** DaemonSet and static pods can't move to another node. */
export function isOfNode({ workload, isStatic }: Pod): boolean {
  return isStatic || workload.kind === 'DaemonSet';
}

/**
 * Whether a node is tainted and runs no ordinary pod, like a control plane node. The pods of other nodes can't use its memory.
 */
export function isReserved(ranked: RankedNode): boolean {
  return (
    lastingTaints(ranked).length > 0 && ranked.pods.every(({ pod }) => isOfNode(pod) || isCriticalPod(pod))
  );
}

export function isCordoned({ node: { restrictions } }: RankedNode): boolean {
  return restrictions?.isCordoned === true;
}

export function isDrained(ranked: RankedNode): boolean {
  return isCordoned(ranked) && ranked.pods.every(({ pod }) => isOfNode(pod));
}

function lastingTaints({ node }: RankedNode): readonly Taint[] {
  return poolTaints(node.restrictions?.taints);
}

/** Nodes that accept the same pods, for estimates that can't check each pod against each node. */
interface TaintGroup {
  readonly nodes: readonly RankedNode[];
  /** The indexes of the groups that its pods may move to. */
  readonly reaches: ReadonlySet<number>;
}

/** A pod keeps its platform, and is assumed to tolerate the taints of its node. */
export function taintGroups(all: readonly RankedNode[]): readonly TaintGroup[] {
  const groups = Map.groupBy(all, (ranked) => JSON.stringify([ranked.node.platform, lastingTaints(ranked)]));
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
