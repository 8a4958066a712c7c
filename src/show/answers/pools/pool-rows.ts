/** Builds the capacity rows that all views share: the figures of each cluster and pool, with their summary and advice. */

import { joinKey } from '../../../rank/cluster/names/keys.ts';
import type { Capacity, ClusterCapacity, RemovalLimit } from '../../../rank/cluster/pools/pool-figures.ts';
import { clusterField, type Unwritten } from '../schema.ts';
import { poolAdvice } from './pool-advice.ts';
import { keepReason } from './pool-removal.ts';
import { capacitySummary, type SummaryFacts } from './pool-summary.ts';
import type { CapacityFields, Clusters } from './pools.ts';
import { checkCommandOf, removalSteps } from './removal-steps.ts';

export function capacityRows(
  clusters: readonly ClusterCapacity[],
  windowSeconds: number,
  facts: SummaryFacts = {},
): Clusters {
  return clusters.map((cluster) => ({
    ...clusterField(cluster.cluster),
    summary: capacitySummary(cluster, windowSeconds, facts),
    ...removalSteps(cluster, clusters.length > 1),
    tightestPool: cluster.tightestPool,
    podsWaitingForMemory: cluster.waitingPods?.filter(({ lacks }) => lacks !== 'unknown').length,
    waitingPods: cluster.waitingPods?.map(({ name }) => name),
    ...fieldsOf(cluster),
    pools: cluster.pools.map((pool) => ({
      pool: pool.pool,
      advice: poolAdvice(pool, windowSeconds, cluster),
      isGuessed: pool.isGuessed === true,
      ...fieldsOf(pool),
      removableNodes: pool.removal?.nodes ?? [],
      removableNodesAfterPlan: pool.removal?.afterPlan ?? [],
      drainedNodes: pool.drainedNodes ?? [],
      keptNodes: pool.removal?.kept ?? [],
      removalLimit: limitFields(pool.removal?.limit),
      checkCommand: checkCommandOf(pool),
      week: pool.week && {
        startsAt: timeText(pool.week.startMs),
        stepSeconds: pool.week.stepMs / 1000,
        allocatableBytes: pool.week.allocatableBytes,
        requestedBytes: pool.week.requestedBytes,
        usageBytes: pool.week.usageBytes,
      },
    })),
  }));
}

function limitFields(
  limit: RemovalLimit = { kind: 'missing_data' },
): Clusters[number]['pools'][number]['removalLimit'] {
  return { kind: limit.kind, reason: keepReason(limit) };
}

const timeText = (timeMs: number): string => new Date(timeMs).toISOString();

function fieldsOf({ busiest, spareLimit, sinceMs, ...figures }: Capacity): Unwritten<CapacityFields> {
  return {
    nodes: figures.nodes,
    cordonedNodes: figures.cordonedNodes,
    allocatableBytes: figures.allocatableBytes,
    requestedBytes: figures.requestedBytes,
    unknownRequests: figures.unknownRequests,
    usageBytes: figures.usageBytes,
    plannedBytes: figures.plannedBytes,
    peakRatio: figures.peakRatio,
    peakAccuracy: figures.peakAccuracy,
    peakRequestedRatio: figures.peakRequestedRatio,
    busiest: busiest && {
      at: timeText(busiest.atMs),
      nodes: busiest.nodes,
      allocatableBytes: busiest.allocatableBytes,
      requestedBytes: busiest.requestedBytes,
      usageBytes: busiest.usageBytes,
    },
    since: sinceMs === undefined ? undefined : timeText(sinceMs),
    spareNodes: figures.spareNodes,
    plannedSpareNodes: figures.plannedSpareNodes,
    spareNodesNow: figures.spareNodesNow,
    plannedSpareNodesNow: figures.plannedSpareNodesNow,
    spareLimit: spareLimit && { kind: spareLimit.kind, resource: spareLimit.resource, node: spareLimit.node },
    evictions: figures.evictions,
    fillsFirst: figures.fillsFirst,
    isAutoscaled: figures.isAutoscaled,
    verdict: figures.verdict,
  };
}

/** The name of each node's pool. The key is `joinKey(cluster, node)`. */
export type PoolNames = ReadonlyMap<string, string>;

export function poolNamesOf(clusters: readonly ClusterCapacity[] = []): PoolNames {
  return new Map(
    clusters.flatMap(({ cluster, pools }) =>
      pools.flatMap(({ pool, nodeNames = [] }) =>
        nodeNames.map((node) => [joinKey(cluster, node), pool] as const),
      ),
    ),
  );
}
