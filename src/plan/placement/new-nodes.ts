/** Whether a cluster that adds nodes on demand would add one for a pod that fits on none of today's. */

import { sortBy } from '../../base/foundation/sort.ts';
import { statePrefix } from '../../base/kubernetes/scheduling-rules.ts';
import type { NodeScheduling, SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import {
  isAddedOnDemand,
  largestLike,
  largestNodeForPodBytes,
} from '../../rank/cluster/pools/node-supply.ts';
import { isMadeForPod } from '../../rank/cluster/pools/pools.ts';
import { karpenterLabel } from '../../rank/inputs/pools/pool-labels.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { isOfNode } from './node-pools.ts';
import { canHost, type NewPod, placePods, requestedBytes, seemsReserved } from './place-pods.ts';

const hostnameLabel = 'kubernetes.io/hostname';

/** Whether the cluster adds nodes like this one. */
export function isOfGrowingPool({ node }: RankedNode, facts: SchedulingFacts): boolean {
  return isAddedOnDemand(node) || facts.ofNode(node).labels?.[karpenterLabel] !== undefined;
}

/** Returns whether a pod would fit on a new node. Only node types that the cluster has, or had in the window, count. */
export function newNodeCheck(nodes: readonly RankedNode[], facts: SchedulingFacts): (one: NewPod) => boolean {
  const growing = nodes.filter((ranked) => isOfGrowingPool(ranked, facts));
  // Fargate chooses its pods by namespace.
  const withOwnNodes = new Set(
    growing.flatMap(({ node, pods }) => (isMadeForPod(node) ? pods.map(({ pod }) => pod.namespace) : [])),
  );
  const kinds = new Map(
    growing
      .filter((ranked) => !isMadeForPod(ranked.node) && !seemsReserved(ranked, facts.ofNode(ranked.node)))
      .map((ranked) => emptyCopy(ranked, facts.ofNode(ranked.node)))
      .concat(nodesOfEmptyPools(nodes, facts))
      .map((copy) => [kindOf(copy), copy]),
  );
  const schedulingOf = new Map(
    [...kinds.values()].map(({ ranked, scheduling }) => [ranked.node, scheduling]),
  );
  const copies = [...kinds.values()].map(({ ranked }) => ranked);
  const copyFacts: SchedulingFacts = { ofPod: facts.ofPod, ofNode: (node) => schedulingOf.get(node) ?? {} };
  return ({ pod, scheduling, nodeName }) => {
    // A new node doesn't help a pod that is bound to a specific node, or whose anti-affinity is wider than one node, such as a
    // zone.
    const isBound = scheduling.rules?.antiAffinity.some(({ topologyKey }) => topologyKey !== hostnameLabel);
    if (nodeName !== undefined || isBound) return false;
    // A pod that uses more than the empty node has would be evicted there.
    const bytes = Math.max(requestedBytes(pod, scheduling), pod.usageBytes ?? 0);
    if (withOwnNodes.has(pod.namespace) && bytes <= largestNodeForPodBytes) return true;
    const requests = new Map([...(scheduling.requests ?? []), ['memory', bytes]]);
    return (
      placePods(copies, [{ pod, scheduling: { ...scheduling, requests } }], copyFacts).pending.length === 0
    );
  };
}

interface EmptyNode {
  readonly ranked: RankedNode;
  readonly scheduling: NodeScheduling;
}

/** The node as it joins: healthy, with another name, and with only its DaemonSets and static pods. */
function emptyCopy(
  ranked: RankedNode,
  scheduling: NodeScheduling,
  allocatableBytes = ranked.node.pastNodes?.largestOfPoolBytes ?? largestLike(ranked.node),
): EmptyNode {
  const { node, pods } = ranked;
  const { labels, taints = [], allocatable } = scheduling;
  return {
    ranked: {
      ...ranked,
      node: { ...node, name: '', allocatableBytes, conditions: [], notReady: undefined },
      pods: pods.filter(({ pod }) => isOfNode(pod)),
    },
    scheduling: {
      ...scheduling,
      allocatable: allocatable && new Map([...allocatable, ['memory', allocatableBytes ?? 0]]),
      isCordoned: false,
      taints: taints.filter(({ key }) => !key.startsWith(statePrefix)),
      labels: labels && { ...labels, [hostnameLabel]: '' },
    },
  };
}

/** Only the memory and taints of a pool without nodes are known. In all else, it is taken to be like the largest node. */
function nodesOfEmptyPools(nodes: readonly RankedNode[], facts: SchedulingFacts): readonly EmptyNode[] {
  const hosts = nodes.filter(
    (ranked) => canHost(ranked) && !ranked.node.platform && !isMadeForPod(ranked.node),
  );
  const [largest] = sortBy(hosts, ({ node }) => -(node.allocatableBytes ?? 0));
  return (
    largest?.node.pastNodes?.emptyPools?.map(({ allocatableBytes, taints }) =>
      emptyCopy(largest, { ...facts.ofNode(largest.node), taints }, allocatableBytes),
    ) ?? []
  );
}

/** Returns a key that is equal for nodes that accept the same pods, so that a large pool is checked only once. */
function kindOf({ ranked, scheduling }: EmptyNode): string {
  const { allocatableBytes, platform } = ranked.node;
  const { allocatable = [], taints, labels } = scheduling;
  return JSON.stringify([canHost(ranked), allocatableBytes, platform, [...allocatable], taints, labels]);
}
