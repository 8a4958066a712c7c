/** The pools of one cluster with their past, and what kind of pool each is. */
import { isAddedOnDemand } from '../cluster/node-supply.ts';
import { taintText } from '../cluster/pools.ts';
import { hourMs } from '../inputs/queries/hours.ts';
import type { PoolWeek } from '../ledger/pool-week.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { isReserved, type KnownTraits, type NodePool, nodePools } from './node-pools.ts';
import { isUnbroken, type Moment, momentsOf, sumMoments } from './pool-moments.ts';
import { presentOf } from './pool-sums.ts';

export interface Pool extends NodePool {
  readonly now: Moment;
  readonly past: readonly Moment[];
  /** The moments of the pools that it replaced. */
  readonly inherited: readonly Moment[];
  readonly isTainted: boolean;
  readonly isAutoscaled: boolean;
  /** True if it had more pods at some time. */
  readonly wasBusier: boolean;
  /** Tainted, and without ordinary pods throughout the window. */
  readonly isReserved: boolean;
  /** True if its history is shorter than its cluster's. */
  readonly isYoung: boolean;
}

export interface ClusterPools {
  readonly pools: readonly Pool[];
  /** The moments of each pool that has no nodes now. */
  readonly gone: readonly (readonly Moment[])[];
}

const taintsOf = ({ node }: RankedNode): string => taintText(node.restrictions?.taints);

export function clusterPools(
  all: readonly RankedNode[],
  traits: KnownTraits | undefined,
  week: PoolWeek | undefined,
  nowMs: number,
): ClusterPools {
  const known = week?.pools.get(all[0]?.node.cluster ?? '');
  const current = nodePools(all, traits).map((pool) => ({
    ...pool,
    past: momentsOf(known?.get(pool.name), pool.nodes),
  }));
  const gone = [...(known ?? [])]
    .filter(([name]) => !current.some((pool) => pool.name === name))
    .map(([, pool]) => ({ taints: pool.taints, past: momentsOf(pool, all) }));
  const clusterSinceMs = Math.min(...[...current, ...gone].map(({ past }) => past[0]?.atMs ?? nowMs));
  const pools = current.map((pool): Pool => {
    const { nodes, past } = pool;
    const [now, sinceMs = nowMs] = [presentOf(nodes, nowMs), past[0]?.atMs];
    const isAutoscaled = pool.isOfKarpenter || nodes.some(({ node }) => isAddedOnDemand(node));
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
      isTainted: nodes.every(taintsOf),
      isAutoscaled,
      isReserved: nodes.every(isReserved) && (nodes.every(isForSystem) || !wasBusier),
      isYoung,
    };
  });
  return { pools, gone: gone.map(({ past }) => past) };
}

function isForSystem(node: RankedNode): boolean {
  return /node-role\.kubernetes\.io\/(?:control-plane|master)|CriticalAddonsOnly/.test(taintsOf(node));
}

/** Whether an idle pool had more pods at some time. The usage of DaemonSets varies, so it must have been far higher. */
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
