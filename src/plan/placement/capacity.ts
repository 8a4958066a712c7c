/** The capacity of each pool and cluster. Every view shows this result. */

import { sortBy } from '../../base/foundation/sort.ts';
import { mapInSteps, type Steps } from '../../base/foundation/steps.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type {
  Capacity,
  ClusterCapacity,
  PoolCapacity,
  PoolVerdict,
} from '../../rank/cluster/pools/pool-figures.ts';
import { needsOwnManifest } from '../../rank/cluster/workloads/plan-row.ts';
import { ownerKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { clusterPools, machinesByCluster, type Pool } from './cluster-pools.ts';
import { failureRemedies, withPlannedRequests } from './failure-remedy.ts';
import { largestChanges } from './largest-changes.ts';
import { isCordoned, isDrained } from './node-pools.ts';
import { type PoolSnapshot, runsControlPlane } from './pool-model.ts';
import {
  hourlyWeek,
  isUnbroken,
  type Moment,
  mostOverRequests,
  sumMoments,
  toleratedRatio,
  weekFigures,
} from './pool-moments.ts';
import { countSpares, type Spares, uncounted } from './pool-spares.ts';
import { allocatableOf, firstToFill, requestsOf, total } from './pool-sums.ts';
import { fullNodes, hasHeldRaises, unscheduledPods } from './shortage.ts';
import { areRestrictionsRead } from './spare-nodes.ts';
import { nodesWithUnknownPods } from './unknown-pods.ts';

export interface NodeEvictions {
  readonly cluster: string | undefined;
  readonly node: string | undefined;
  readonly atMs: number;
  readonly count: number;
}

/** What one row of the table sums up. */
interface Row {
  readonly pools: readonly Pool[];
  readonly past: readonly Moment[];
  readonly withRaises: readonly Moment[];
  /** The moments with the requests that pods had at the time. The chart shows these instead of `past`. */
  readonly measured?: readonly Moment[];
  readonly isWhole: boolean;
  readonly spares: Spares | undefined;
  readonly plannedSpares: Spares | undefined;
  readonly evictions: readonly NodeEvictions[] | undefined;
}

/** @param evictions undefined if they are unknown. */
export function* capacityInSteps(
  snapshot: PoolSnapshot,
  evictions?: readonly NodeEvictions[],
): Steps<readonly ClusterCapacity[]> {
  const clusters: ClusterCapacity[] = [];
  for (const nodes of machinesByCluster(snapshot.nodes))
    clusters.push(yield* clusterCapacity({ ...snapshot, nodes }, evictions));
  return clusters;
}

const lacksPods = ({ nodes }: Pool): boolean => nodesWithUnknownPods(nodes).length > 0;

function* clusterCapacity(
  snapshot: PoolSnapshot,
  evictions: readonly NodeEvictions[] | undefined,
): Steps<ClusterCapacity> {
  const { nodes: all, plan, inputs, poolWeek: week, waitingPods } = snapshot;
  const cluster = all[0]?.node.cluster;
  const { pools, gone } = clusterPools(all, snapshot);
  const planned = plan && (yield* withPlannedRequests(all, plan));
  const spares = areRestrictionsRead(inputs) ? yield* countSpares(pools) : undefined;
  const plannedSpares = spares && planned && (yield* countSpares(pools, planned));
  const waiting = waitingPods && unscheduledPods(pools, waitingPods);
  const jobs = snapshot.workloads?.filter(({ replicas }) => replicas === 0) ?? [];
  const remedies =
    plannedSpares && (yield* failureRemedies(pools, { spares, plannedSpares, plan, waiting, jobs }));
  const evicted = evictions?.filter((eviction) => eviction.cluster === cluster);
  const open = pools.every(({ isReserved }) => isReserved)
    ? pools
    : pools.filter(({ isReserved }) => !isReserved);
  const ofCluster = sumMoments([...open, ...gone].map(({ past }) => past));
  const withRaises = sumMoments([...open, ...gone].map((pool) => pool.withRaises));
  const isWhole = week !== undefined && isUnbroken(ofCluster, week.endMs);

  function measure({ past, ...row }: Row): Capacity {
    const nodes = row.pools.flatMap((pool) => pool.nodes);
    const now = sumMoments(row.pools.map((pool) => [pool.now]))[0] as Moment;
    const sinceMs = past[0]?.atMs ?? now.atMs;
    const isPartial = row.pools.some(lacksPods);
    const counts = ifProven(row.spares, isPartial) ?? uncounted('unknown');
    const plannedCounts = ifProven(row.plannedSpares, isPartial);
    const figures = {
      ...amountsOf(nodes, now),
      plannedBytes: planned && requestsOf(nodes.map((node) => planned.get(node) ?? node)),
      ...weekFigures(past, now, row.isWhole),
      // A pool is no longer under-requested once its raises cover that usage.
      mostOverRequests: mostOverRequests(row.withRaises, now),
      week: week && past.length > 0 ? hourlyWeek(row.measured ?? past, ofCluster, week) : undefined,
      sinceMs: week && sinceMs > week.startMs + hourMs ? sinceMs : undefined,
      spareNodes: counts.always.count,
      plannedSpareNodes: plannedCounts?.always.count,
      spareLimit: counts.always.limit,
      spareNodesNow: counts.now.count,
      plannedSpareNodesNow: plannedCounts?.now.count,
      evictions: row.evictions && total(row.evictions, ({ count }) => count),
      fillsFirst: firstToFill(nodes, now),
      isAutoscaled: row.pools.every(({ isAutoscaled }) => isAutoscaled),
    };
    // There is no verdict if taints and cordons were not read, because the pool could be reserved or full.
    const verdict =
      row.spares &&
      (row.pools.every(({ isReserved }) => isReserved) ? 'reserved' : verdictOn(figures, counts, isPartial));
    const over = verdict === 'under_requested' ? figures.mostOverRequests : undefined;
    const capacity = { ...figures, mostOverRequests: over, verdict };
    return week?.lacksChanges ? withoutPastRequests(capacity, counts) : capacity;
  }

  const sharedWorkloads = new Set(
    snapshot.planRows?.entries().flatMap(([key, row]) => (needsOwnManifest(row) ? [key] : [])),
  );
  const isShared = ({ pod }: RankedPod): boolean => sharedWorkloads.has(ownerKeyText(pod));
  const mayShrink = (pool: Pool): boolean => !week?.lacksRaises && !lacksPods(pool);
  const rows = yield* mapInSteps(
    pools,
    1,
    (pool): PoolCapacity => ({
      pool: pool.name,
      isGuessed: pool.isGuessed,
      nodeNames: pool.nodes.map(({ node }) => node.name),
      drainedNodes: pool.isAutoscaled ? [] : pool.nodes.filter(isDrained).map(({ node }) => node.name),
      hasStaticControlPlane: pool.nodes.every(
        (node) => runsControlPlane(node, snapshot) && node.pods.some(({ pod }) => pod.isStatic),
      ),
      failureRemedy: week?.lacksChanges ? undefined : remedies?.get(pool),
      hasHeldRaises: hasHeldRaises(pool, plan),
      needsOwnManifests: sharedWorkloads.size > 0 && pool.nodes.some(({ pods }) => pods.some(isShared)),
      idleMinimum: mayShrink(pool) ? idleMinimumOf(pool) : undefined,
      isOversized: mayShrink(pool) && !waiting?.length && isOversized(pool),
      ...largestChanges(pool.nodes, plan),
      ...measure({
        pools: [pool],
        past: pool.past,
        withRaises: pool.withRaises,
        measured: pool.measured,
        isWhole: isWhole && !pool.isYoung,
        spares: spares?.ofPools.get(pool),
        plannedSpares: plannedSpares?.ofPools.get(pool),
        evictions:
          week && evicted?.filter(({ node }) => week.poolOfNode.get(joinKey(cluster, node)) === pool.name),
      }),
    }),
  );
  return {
    ...(cluster !== undefined && { cluster }),
    ...measure({
      pools: open,
      past: ofCluster,
      withRaises,
      isWhole,
      spares,
      plannedSpares,
      evictions: evicted,
    }),
    tightestPool: rows.find(
      ({ spareNodes }) => spareNodes !== undefined && spareNodes === spares?.always.count,
    )?.pool,
    fullNodes: fullNodes(all, snapshot.workloads),
    nodesWithUnknownPods: pools.flatMap(({ nodes }) => nodesWithUnknownPods(nodes)).length || undefined,
    waitingPods: waiting,
    pools: sortBy(rows, ({ allocatableBytes = 0, verdict }) =>
      verdict === 'reserved' ? 1 : -allocatableBytes,
    ),
  };
}

/** If the known pods leave no spare node, all pods leave none. Any other count needs all pods. */
function ifProven(spares: Spares | undefined, isPartial: boolean): Spares | undefined {
  if (spares === undefined || !isPartial) return spares;
  const { now: unknown } = uncounted('unknown');
  const { now, always } = spares;
  return { ...spares, now: now.count ? unknown : now, always: always.count ? unknown : always };
}

/** Removes the figures that depend on the requests of the past. A pool without a spare node now has none in the window either. */
function withoutPastRequests(capacity: Capacity, { now }: Spares): Capacity {
  const { count, limit } = now.count ? uncounted('unknown').now : now;
  return {
    ...capacity,
    peakRequestedRatio: undefined,
    busiest: undefined,
    spareNodes: count,
    plannedSpareNodes: undefined,
    spareLimit: limit,
    verdict: capacity.verdict === 'reserved' ? 'reserved' : undefined,
  };
}

type Amounts = Pick<
  Capacity,
  | 'nodes'
  | 'allocatableBytes'
  | 'requestedBytes'
  | 'unknownRequests'
  | 'usageBytes'
  | 'cordonedNodes'
  | 'cordonedBytes'
>;

function amountsOf(nodes: readonly RankedNode[], now: Moment): Amounts {
  const cordoned = nodes.filter(isCordoned);
  return {
    nodes: nodes.length,
    allocatableBytes: now.allocatableBytes || undefined,
    requestedBytes: now.requests?.memory ?? 0,
    unknownRequests: total(nodes, ({ pods }) =>
      total(pods, ({ pod }) => Number(pod.requestBytes === undefined)),
    ),
    usageBytes: nodes.some(({ node }) => node.hasUsageData) ? now.usedBytes : undefined,
    cordonedNodes: cordoned.length,
    cordonedBytes: total(cordoned, ({ node }) => node.allocatableBytes ?? 0),
  };
}

/** By default, Cluster Autoscaler removes a node whose requests stay below this share (`--scale-down-utilization-threshold`). */
const scaleDownRatio = 0.5;

/**
 * Returns the lowest node count of a pool that scales, if the pool spent most of the window at that count with nodes to spare.
 * Karpenter has no minimum.
 */
function idleMinimumOf({ isAutoscaled, isOfKarpenter, past, nodes }: Pool): number | undefined {
  if (!isAutoscaled || isOfKarpenter) return undefined;
  const sampled = past.filter(({ requests }) => requests);
  const minNodes = sampled.reduce((min, moment) => Math.min(min, moment.nodes), nodes.length);
  const sizes = new Map<string, number>();
  const sizeOf = (resource: string): number =>
    sizes.getOrInsertComputed(
      resource,
      () => total(nodes, (node) => allocatableOf(node, resource)) / nodes.length,
    );
  const idle = sampled.filter(
    ({ nodes: count, requests = {} }) =>
      count === minNodes &&
      Object.entries(requests).every(
        ([resource, amount]) => amount <= scaleDownRatio * minNodes * sizeOf(resource),
      ),
  );
  return minNodes > 2 && 2 * idle.length > sampled.length ? minNodes : undefined;
}

/** Below this share, a node of half the size would still be half empty. */
const oversizedRatio = 0.25;

/** Past moments have only the usage of pods, so the node's current working set is checked too, which includes the system. */
function isOversized({ nodes: [only, ...others], withRaises, now }: Pool): boolean {
  if (only === undefined || others.length > 0) return false;
  const maxBytes = oversizedRatio * now.allocatableBytes;
  const amounts = [...withRaises, now].flatMap(({ requests, usedBytes }) => [
    requests?.memory ?? 0,
    usedBytes,
  ]);
  return [...amounts, only.node.workingSetBytes ?? 0].every((bytes) => bytes < maxBytes);
}

/** Recommended requests have a margin, and pods don't peak together, so a well-sized pool uses less than it requests. */
const minUsedShare = 0.6;

function verdictOn(
  figures: Omit<Capacity, 'verdict'>,
  { isFull }: Spares,
  isPartial: boolean,
): PoolVerdict | undefined {
  const { unknownRequests, peakRatio, peakAccuracy, peakRequestedRatio: requested } = figures;
  const full = isFull ? 'full' : undefined;
  if (isPartial) return full;
  if (figures.mostOverRequests !== undefined) return unknownRequests > 0 ? full : 'under_requested';
  if (peakRatio === undefined || requested === undefined || peakAccuracy === 'at_least') return full;
  if (peakRatio < Math.min(minUsedShare * requested, requested - toleratedRatio)) return 'over_requested';
  return full ?? 'balanced';
}
