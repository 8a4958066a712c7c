/** The pools of one cluster with their past, and what kind of pool each is. */

import { hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { isAddedOnDemand } from '../../rank/cluster/pools/node-supply.ts';
import { taintText } from '../../rank/cluster/pools/pools.ts';
import type { PastPool } from '../../rank/ledger/pool-week.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { type EarlierUsage, earlierUsageOf } from './earlier-usage.ts';
import { isCordoned, isReserved, type NodePool, nodePools } from './node-pools.ts';
import { isUnbroken, type Moment, momentsOf, sumMoments, withAddedRequests } from './pool-moments.ts';
import { presentOf, total } from './pool-sums.ts';

interface PoolPast {
  readonly measured: readonly Moment[];
  /** The measured moments, with today's amount for each request that was lowered since. No sum is higher than it was measured. */
  readonly past: readonly Moment[];
  /**
   * Like `past`, but raised requests also count with today's amount. This is a forecast, so it may reduce the nodes that are
   * offered for removal, but it is never reported as history.
   */
  readonly withRaises: readonly Moment[];
}

export interface Pool extends NodePool, PoolPast, EarlierUsage {
  readonly now: Moment;
  /** The moments of the pools that it replaced. */
  readonly inherited: readonly Moment[];
  readonly isTainted: boolean;
  readonly isAutoscaled: boolean;
  /** True if the pool had more pods at some time. */
  readonly wasBusier: boolean;
  /** True if the pool is tainted, and had no ordinary pods in the window. */
  readonly isReserved: boolean;
  /** True if the pool's history is shorter than its cluster's. */
  readonly isYoung: boolean;
  /** True if another pool with the same taints has lost nodes that its pods needed in the window. */
  readonly tookOver: boolean;
}

interface ClusterPools {
  readonly pools: readonly Pool[];
  /** The moments of each pool that has no nodes now. */
  readonly gone: readonly PoolPast[];
}

export const taintsOf = ({ node }: RankedNode): string => taintText(node.restrictions?.taints);

/** Virtual nodes are left out, because they report a size that no machine has. */
export function machinesByCluster(nodes: readonly RankedNode[]): readonly (readonly RankedNode[])[] {
  const machines = nodes.filter(({ node }) => node.platform !== 'virtual');
  return [...Map.groupBy(machines, ({ node }) => node.cluster ?? '').values()];
}

type PoolFacts = Partial<Pick<Snapshot, 'poolTraits' | 'poolWeek' | 'poolDays' | 'evaluatedAtMs'>>;

export function clusterPools(all: readonly RankedNode[], facts: PoolFacts): ClusterPools {
  const { poolTraits, poolDays, poolWeek: week, evaluatedAtMs: nowMs = week?.endMs ?? 0 } = facts;
  const known = week?.pools.get(all[0]?.node.cluster ?? '');
  function pastOf(pool: string, nodes: readonly RankedNode[]): PoolPast {
    const measured = momentsOf(known?.get(pool), nodes);
    const addedBytes = week?.addedBytes?.get(joinKey(all[0]?.node.cluster, pool));
    const past = withAddedRequests(measured, addedBytes, 0);
    return { measured, past, withRaises: withAddedRequests(measured, addedBytes, Infinity) };
  }
  const current = nodePools(all, poolTraits).map((pool) => {
    const isAutoscaled =
      pool.isOfKarpenter ||
      known?.get(pool.name)?.scales === true ||
      pool.nodes.some(({ node }) => isAddedOnDemand(node));
    return { ...pool, ...pastOf(pool.name, pool.nodes), isAutoscaled };
  });
  const gone = [...(known ?? [])]
    .filter(([name]) => !current.some((pool) => pool.name === name))
    .map(([name, pool]) => ({ taints: pool.taints, ...pastOf(name, all) }));
  const clusterSinceMs = Math.min(...[...current, ...gone].map(({ past }) => past[0]?.atMs ?? nowMs));
  const emptied = [...(known ?? [])].filter(([name, past]) =>
    wasEmptied(
      past,
      current.find((pool) => pool.name === name),
      nowMs,
    ),
  );
  const pools = current.map((pool): Pool => {
    const { nodes, past, isAutoscaled } = pool;
    const [now, sinceMs = nowMs] = [presentOf(nodes, nowMs), past[0]?.atMs];
    const scalesToZero = isAutoscaled && !isUnbroken(past, nowMs, 0);
    const isYoung = sinceMs > clusterSinceMs + hourMs && !scalesToZero;
    const replaced = gone.filter(
      (other) =>
        isYoung &&
        nodes.some((node) => taintsOf(node) === other.taints) &&
        (other.past.at(-1)?.atMs ?? 0) >= sinceMs - hourMs,
    );
    const wasBusier = hadWork(past, now);
    return {
      ...pool,
      now,
      wasBusier,
      inherited: sumMoments(replaced.map((other) => other.past.filter(({ atMs }) => atMs < sinceMs))),
      ...(typeof poolDays === 'object' &&
        !isAutoscaled &&
        earlierUsageOf({ ...pool, now }, poolDays, {
          taints: nodes.map(taintsOf),
          pools: current.map(({ name }) => name),
          clusters: [...(week?.pools ?? [])].flatMap(([name, ofCluster]) =>
            isLiving(ofCluster, nowMs) ? name : [],
          ),
        })),
      isTainted: nodes.every(taintsOf),
      isReserved: nodes.every(isReserved) && (nodes.every(isForSystem) || !wasBusier),
      isYoung,
      tookOver: emptied.some(
        ([name, { taints }]) => name !== pool.name && nodes.some((node) => taintsOf(node) === taints),
      ),
    };
  });
  return { pools, gone };
}

/**
 * Whether a pool's schedulable nodes can no longer hold what it once ran. A pool that scales gets nodes again, unless it was
 * deleted.
 */
function wasEmptied(
  { moments, scales }: PastPool,
  today: Pick<Pool, 'nodes' | 'past'> | undefined,
  nowMs: number,
): boolean {
  const { nodes = [], past = [...moments.values()] } = today ?? {};
  if (scales && (nodes.length > 0 || [...moments.keys()].some((atMs) => nowMs - atMs < 24 * hourMs)))
    return false;
  const openBytes = total(nodes, (ranked) => (isCordoned(ranked) ? 0 : ranked.node.allocatableBytes));
  return past.some(
    ({ requests, allocatableBytes }) => Math.min(requests?.memory ?? 0, 0.99 * allocatableBytes) > openBytes,
  );
}

/** Whether a cluster had nodes in the last two hours. */
function isLiving(pools: ReadonlyMap<string, PastPool>, nowMs: number): boolean {
  return [...pools.values()].some(({ moments }) =>
    [...moments.keys()].some((atMs) => nowMs - atMs < 2 * hourMs),
  );
}

function isForSystem(node: RankedNode): boolean {
  return /node-role\.kubernetes\.io\/(?:control-plane|master)|CriticalAddonsOnly/.test(taintsOf(node));
}

/**
 * Whether an idle pool had more pods at some time, judged by its requests and usage per node. The usage of DaemonSets varies,
 * so only a far higher usage counts.
 */
function hadWork(past: readonly Moment[], now: Moment): boolean {
  const hadMore = (share: number, amountOf: (moment: Moment) => number): boolean =>
    past.some(
      (moment) =>
        amountOf(moment) / moment.nodes > (amountOf(now) + share * now.allocatableBytes) / now.nodes,
    );
  return (
    hadMore(0.01, ({ requests }) => requests?.memory ?? 0) || hadMore(0.25, ({ usedBytes }) => usedBytes)
  );
}
