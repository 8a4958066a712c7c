/** The few sums that the Capacity dashboard reads. */

import { sentences } from '../../../base/foundation/words.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import {
  type ClusterCapacity,
  isRemovalKnown,
  type PoolCapacity,
  type Removal,
} from '../../../rank/cluster/pools/pool-figures.ts';
import { freedByPatch } from '../../../rank/cluster/workloads/plan-row.ts';
import { teamOf } from '../../../rank/cluster/workloads/teams.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isRunOfFamily } from '../../../rank/ranking/workload-size.ts';
import { type SummaryParts, summaryParts, supplies } from '../../answers/pools/pool-summary.ts';
import { rowIn } from '../../answers/workloads/plan.ts';
import { type Gauge, gaugesOf, shortened } from './gauge.ts';

interface SummarizedCapacity extends ClusterCapacity {
  readonly summary: SummaryParts;
}

export function summarizedCapacity({ capacity = [], ...snapshot }: Snapshot): readonly SummarizedCapacity[] {
  return capacity.map((one) => ({ ...one, summary: summaryParts(one, snapshot.windowSeconds, snapshot) }));
}

const cluster = gaugesOf<SummarizedCapacity>();

function ofPools(
  name: string,
  help: string,
  amountOf: (pool: PoolCapacity) => number | undefined,
): Gauge<SummarizedCapacity> {
  return cluster({
    name,
    help,
    labels: ['pool'],
    samples({ pools }, add) {
      for (const pool of pools) add(amountOf(pool), pool.pool);
    },
  });
}

function removalOf(
  { removal, isAutoscaled }: PoolCapacity,
  spareNodes: number | undefined,
): Removal | undefined {
  return removal && !isAutoscaled && isRemovalKnown(removal.limit, spareNodes) ? removal : undefined;
}

export const capacityGauges = {
  capacityVerdict: cluster({
    name: 'evictrank_capacity_verdict',
    labels: ['text'],
    help: "1 = memory is short, 2 = unknown, 3 = enough. The label has the review's sentences about that, whose wording can change.",
    samples: ({ summary: { supply, verdict, problems } }, add) =>
      add(supplies.indexOf(supply) + 1, sentences(verdict, problems).join(' ')),
  }),
  spareNodes: cluster({
    name: 'evictrank_spare_nodes',
    help: 'Nodes that the cluster can lose at once, the fullest first, before a pod is evicted or fits on no node. Pods with a negative priority are ignored. At most 10, and never more than in its tightest fixed pool. Node selectors and affinity are not checked. Absent if all nodes are added on demand.',
    samples: ({ spareNodesNow }, add) => add(spareNodesNow),
  }),
  busiestSpareNodes: cluster({
    name: 'evictrank_busiest_spare_nodes',
    help: 'Spare nodes of the tightest fixed pool, now and at the busiest time of the window.',
    samples: ({ busiest, spareNodes }, add) => add(busiest && spareNodes),
  }),
  clusterPeakRequests: cluster({
    name: 'evictrank_cluster_memory_peak_requests_ratio',
    help: "Highest share of the cluster's allocatable memory that pods requested in the window, for two samples in a row. A lowered request counts with today's amount, and the share is never higher than it was measured. Pools with the verdict reserved are left out.",
    samples: ({ peakRequestedRatio }, add) => add(shortened(peakRequestedRatio)),
  }),
  clusterPeak: cluster({
    name: 'evictrank_cluster_memory_peak_ratio',
    help: "Highest share of the cluster's allocatable memory that pods used at one time in the window. Pools with the verdict reserved are left out.",
    samples: ({ peakRatio }, add) => add(shortened(peakRatio)),
  }),
  poolInfo: cluster({
    name: 'evictrank_pool_info',
    labels: ['pool', 'verdict', 'fills_first', 'autoscaled'],
    help: 'Always 1. The labels have the verdict on the node pool, the resource that runs out first, and whether nodes are added on demand. A label is empty if its value is unknown.',
    samples({ pools }, add) {
      for (const { pool, verdict = '', fillsFirst = '', isAutoscaled } of pools)
        add(1, pool, verdict, fillsFirst, String(isAutoscaled));
    },
  }),
  poolNodes: ofPools('evictrank_pool_nodes', 'Nodes of the pool.', (pool) => pool.nodes),
  poolAllocatable: ofPools(
    'evictrank_pool_memory_allocatable_bytes',
    'Allocatable memory of the pool.',
    (pool) => pool.allocatableBytes,
  ),
  poolRequests: ofPools(
    'evictrank_pool_memory_requests_bytes',
    'Sum of the known memory requests of the pods in the pool.',
    (pool) => (pool.unknownRequests > 0 ? pool.requestedBytes || undefined : pool.requestedBytes),
  ),
  poolPlannedRequests: ofPools(
    'evictrank_pool_plan_requests_bytes',
    "Sum of the known memory requests in the pool, if the review's patches were applied.",
    (pool) => pool.plannedBytes,
  ),
  poolUsage: ofPools(
    'evictrank_pool_memory_usage_bytes',
    'Sum of the known working sets of the pods in the pool.',
    (pool) => pool.usageBytes,
  ),
  poolPeak: ofPools(
    'evictrank_pool_memory_peak_ratio',
    "Highest known share of the pool's allocatable memory that pods used at one time in the window.",
    (pool) => shortened(pool.peakRatio),
  ),
  poolSpareNodes: ofPools(
    'evictrank_pool_spare_nodes',
    'Nodes of this pool that can be lost at once, the fullest first, before a pod is evicted or fits on no node.',
    (pool) => pool.spareNodesNow,
  ),
  poolBusiestSpareNodes: ofPools(
    'evictrank_pool_busiest_spare_nodes',
    'Nodes of the pool that are spare now and at the busiest time of the window.',
    (pool) => pool.busiest && pool.spareNodes,
  ),
  poolRemovableNodes: ofPools(
    'evictrank_pool_removable_nodes',
    'Nodes that can be removed from the pool at the current requests, so that it still survives a failure at its busiest time. Absent if the pool scales by itself, or if it has a spare node and evidence is missing.',
    (pool) => removalOf(pool, pool.spareNodes)?.nodes.length,
  ),
  poolRemovableNodesAfterPlan: ofPools(
    'evictrank_pool_removable_nodes_after_plan',
    'Up to this many nodes can be removed from the pool once the plan is rolled out, including those that can be removed now. Absent if the pool scales by itself, or if it has a spare node and evidence is missing.',
    (pool) => removalOf(pool, pool.plannedSpareNodes)?.afterPlan.length,
  ),
  poolPeakRequests: ofPools(
    'evictrank_pool_memory_peak_requests_ratio',
    "Highest share of the pool's allocatable memory that pods requested in the window, for two samples in a row. A lowered request counts with today's amount, and the share is never higher than it was measured.",
    (pool) => shortened(pool.peakRequestedRatio),
  ),
  poolSpareInfo: cluster({
    name: 'evictrank_pool_spare_info',
    labels: ['pool', 'limit', 'guessed'],
    help: 'Always 1. What limits the spare nodes at the busiest time, and whether the pool was guessed because no label names it.',
    samples({ pools }, add) {
      for (const { pool, spareLimit, isGuessed = false } of pools)
        add(1, pool, spareLimit?.kind ?? 'unknown', String(isGuessed));
    },
  }),
  nodePool: cluster({
    name: 'evictrank_node_pool_info',
    labels: ['node', 'pool'],
    help: 'Always 1. The pool of each node.',
    samples({ pools }, add) {
      for (const { pool, nodeNames = [] } of pools) for (const node of nodeNames) add(1, node, pool);
    },
  }),
  poolPlannedSpareNodes: ofPools(
    'evictrank_pool_plan_spare_nodes',
    "Spare nodes of the pool, if the review's patches were applied.",
    (pool) => pool.plannedSpareNodesNow,
  ),
  poolEvictions: ofPools(
    'evictrank_pool_evictions',
    'Pods known to have been evicted for memory from nodes of the pool in the window. Updated hourly.',
    (pool) => pool.evictions,
  ),
} as const;

interface NamespaceFit {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly team: string;
  unusedBytes: number;
  missingBytes: number;
  /** The amount is undefined without a plan. */
  freedBytes?: number;
}

/** Returns a sum for each team in each namespace. */
export function namespaceFits(snapshot: Snapshot): readonly NamespaceFit[] {
  const fits = new Map<string, NamespaceFit>();
  for (const summary of snapshot.workloads) {
    const { workload, requestBytes, peakBytes, replicas, isStatic } = summary;
    if (isStatic || requestBytes === undefined || peakBytes === undefined) continue;
    const [{ cluster, namespace }, team = ''] = [workload, teamOf(snapshot, workload)];
    const fit: NamespaceFit = fits.getOrInsertComputed(joinKey(cluster, namespace, team), () => ({
      cluster,
      namespace,
      team,
      unusedBytes: 0,
      missingBytes: 0,
    }));
    fit[requestBytes > peakBytes ? 'unusedBytes' : 'missingBytes'] +=
      replicas * Math.abs(requestBytes - peakBytes);
    if (snapshot.plan === undefined || isRunOfFamily(summary)) continue;
    fit.freedBytes = (fit.freedBytes ?? 0) + freedByPatch(rowIn(snapshot, workload));
  }
  return [...fits.values()];
}

const ofNamespace = gaugesOf<NamespaceFit>('namespace');

export const namespaceGauges = {
  namespaceUnused: ofNamespace({
    name: 'evictrank_namespace_memory_unused_bytes',
    labels: ['team'],
    help: 'Sum of (request - peak) * replicas over the workloads that stay within their request.',
    samples: ({ unusedBytes, team }, add) => add(unusedBytes, team),
  }),
  namespaceFreed: ofNamespace({
    name: 'evictrank_namespace_plan_freed_bytes',
    labels: ['team'],
    help: 'Memory that the patches of the plan free. It is less than the unused memory, because requests keep a margin, and some cannot be lowered safely.',
    samples: ({ freedBytes, team }, add) => add(freedBytes, team),
  }),
  namespaceMissing: ofNamespace({
    name: 'evictrank_namespace_memory_missing_bytes',
    labels: ['team'],
    help: 'Sum of (peak - request) * replicas over the workloads that exceed their request.',
    samples: ({ missingBytes, team }, add) => add(missingBytes, team),
  }),
} as const;
