/**
 * Counts how many nodes may fail at once, in each pool and in their cluster. Which nodes an operator can remove is another
 * question, which `removable-nodes.ts` answers.
 *
 * There are two counts. The count for now loses the fullest nodes and places their pods, as `lose-node` does; the alert uses
 * it. The count for the window is at most that, and also requires that the sums of every past moment fit without the largest
 * nodes, because the history has no individual pods. In the count for now, fixed pools without taints can take each other's
 * pods. A pool that scales has no count. Its current nodes may soon be gone, so they can only raise another pool's count from
 * zero to one. Without a history, both counts equal the count for now. Without data about the nodes, they are undefined with a
 * reason, never zero.
 *
 * Cordoned nodes take no pods from other nodes. New, empty nodes do, unless both their taints and their pool's label are
 * unknown. The sums must fit the pool itself. A guessed pool, or a pool of one node, is the exception: it has one spare node
 * if the other pools have room for that node's pods. For example, the only 32Gi node of a cluster is spare if its 16Gi nodes
 * can take its pods. A young pool must also fit the earlier sums of the pool that it replaced: one with the same taints that
 * has no nodes left.
 */

import type { Steps } from '../../base/foundation/steps.ts';
import type { SpareLimit } from '../../rank/cluster/pools/pool-figures.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Pool } from './cluster-pools.ts';
import { movingPods } from './node-loss.ts';
import { isSteady, sumMoments } from './pool-moments.ts';
import { type Demand, requestsOf, spareBySums, total } from './pool-sums.ts';
import { fewest, type Spare, spareCounter } from './spare-nodes.ts';

export interface Spares {
  readonly now: Spare;
  /** This count holds now, and at each moment of the window. */
  readonly always: Spare;
  /**
   * True if the pods leave no spare node, regardless of the time at which it is checked. A cluster is full if one of its pools
   * is.
   */
  readonly isFull: boolean;
}

export interface ClusterSpares extends Spares {
  readonly ofPools: ReadonlyMap<Pool, Spares>;
}

export function uncounted(kind: SpareLimit['kind']): Spares {
  const none = { count: undefined, limit: { kind } };
  return { now: none, always: none, isFull: false };
}

/**
 * If taints are unknown, an empty node is usually assumed to be reserved. But if its pool has a label and runs ordinary pods,
 * the node is treated as untainted.
 */
function hostsOf({ nodes, isGuessed }: Pool, planned?: ReadonlyMap<RankedNode, RankedNode>): RankedNode[] {
  const isOpen = !isGuessed && nodes.some((ranked) => movingPods(ranked).length > 0);
  return nodes.map((present) => {
    const ranked = planned?.get(present) ?? present;
    const { maxPods, isCordoned, taints } = ranked.node.restrictions ?? {};
    if (taints !== undefined || !isOpen) return ranked;
    return { ...ranked, node: { ...ranked.node, restrictions: { maxPods, isCordoned, taints: [] } } };
  });
}

/** @param planned maps each node to a copy with the plan's requests. If it is set, the count uses those copies. */
export function* countSpares(
  pools: readonly Pool[],
  planned?: ReadonlyMap<RankedNode, RankedNode>,
): Steps<ClusterSpares> {
  const hosts = new Map(pools.map((pool) => [pool, hostsOf(pool, planned)]));
  const nodesOf = (group: readonly Pool[]): RankedNode[] => group.flatMap((pool) => hosts.get(pool) ?? []);
  const untainted = pools.filter(
    ({ isTainted, nodes }) => !isTainted && nodes.some(({ node }) => !node.platform),
  );
  const shared = untainted.filter(({ isAutoscaled }) => !isAutoscaled);
  const countOnFixed = spareCounter(nodesOf(shared));
  function* countShared(nodes: readonly RankedNode[]): Steps<Spare> {
    const spare = yield* countOnFixed(nodes);
    if (spare.count !== 0 || untainted.length === shared.length) return spare;
    const withScaling = yield* spareCounter(nodesOf(untainted))(nodes);
    return withScaling.count ? { ...spare, count: 1 } : spare;
  }
  const demandOf = (group: readonly Pool[]): Demand => ({
    past: sumMoments(group.map(({ inherited, past }) => [...inherited, ...past])),
    now: sumMoments(group.map(({ now }) => [now]))[0] as Demand['now'],
    addedBytes: planned && requestsOf(nodesOf(group)) - total(group, ({ now }) => now.requests?.memory),
  });

  function bySums(pool: Pool): Spare {
    const alone = spareBySums(pool.nodes, demandOf([pool]));
    // Nodes that differ only in size can take each other's pods. One spare node is enough to show that the pool isn't full.
    const mayBorrow = !pool.isTainted && (pool.isGuessed || pool.nodes.length === 1);
    if (alone.count !== 0 || !mayBorrow) return alone;
    const others = nodesOf(shared.filter((other) => other !== pool));
    return spareBySums(pool.nodes, demandOf(shared), others).count ? { ...alone, count: 1 } : alone;
  }

  function* ofPool(pool: Pool): Steps<Spares> {
    const nodes = nodesOf([pool]);
    if (pool.isAutoscaled) return uncounted('scales');
    if (pool.isReserved) return uncounted('nothing_moves');
    if (pool.isTainted && nodes.length === 1 && pools.length > 1) return uncounted('dedicated_node');
    const now = yield* (pool.isTainted ? spareCounter(nodes) : countShared)(nodes);
    // A pool that never ran pods that could move, such as a control plane without taints, gets no count.
    if (now.limit.kind === 'nothing_moves' && !pool.wasBusier) return uncounted('nothing_moves');
    // The only node of a cluster is never spare, however empty it is.
    if (pools.length === 1 && nodes.length === 1) return { now, always: now, isFull: false };
    if (now.limit.kind === 'unknown' || pool.past.length + pool.inherited.length === 0)
      return { now, always: now, isFull: now.count === 0 };
    const summed = bySums(pool);
    const isFull = summed.count === 0 || (now.count === 0 && isSteady(pool.past));
    const earlier = pool.earlierPeak && spareBySums(pool.nodes, { past: [pool.earlierPeak], now: pool.now });
    // An earlier week shows that a pool is not oversized, but only the window shows that it lacks a spare node.
    const cap = earlier ? [{ ...earlier, count: Math.max(1, earlier.count ?? Infinity) }] : [];
    return { now, always: fewest([now, summed, ...cap]), isFull };
  }

  const ofPools = new Map<Pool, Spares>();
  for (const pool of pools) ofPools.set(pool, yield* ofPool(pool));
  const all = [...ofPools.values()];
  // Nodes of several pools may be lost together.
  const mixed = shared.length > 1 ? [yield* countShared(nodesOf(shared))] : [];
  return {
    ofPools,
    now: fewest([...all.map(({ now }) => now), ...mixed]),
    always: fewest([...all.map(({ always }) => always), ...mixed]),
    isFull: all.some(({ isFull }) => isFull),
  };
}
