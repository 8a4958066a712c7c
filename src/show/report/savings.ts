/** Freed memory saves money only while memory, and not CPU or a device, decides the number of nodes. */

import { enumerate } from '../../base/foundation/words.ts';
import { comesInRuns } from '../../explain/sizing/time-over.ts';
import { percent } from '../../plan/review/findings.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { knownRemoval, type PoolCapacity } from '../../rank/cluster/pools/pool-figures.ts';
import { monthlyText, type Price } from './price.ts';
import type { Report } from './report.ts';
import { plannedTotals, shownTotals } from './scope.ts';
import { totalText } from './text.ts';

const freedByPlans = new WeakMap<Report, number>();

const devicePools = ({ capacity = [] }: Report): readonly PoolCapacity[] =>
  capacity.flatMap(({ pools }) => pools.filter(({ fillsFirst }) => fillsFirst === 'devices'));

/** A fixed pool costs the same until one of its nodes can be removed. */
const hasFixedCost = (pool: PoolCapacity): boolean =>
  !pool.isAutoscaled && !knownRemoval(pool)?.afterPlan.length;

const unpricedNodes = new WeakMap<Report, ReadonlySet<string>>();

/**
 * Leaves out jobs, which hold their memory only for a part of the month. It also leaves out the workloads whose memory requests
 * don't change the number of nodes, because their pools have a fixed cost, or run out of devices such as GPUs first.
 */
export function pricedWorkloads(
  report: Report,
  workloads = report.matching ?? report.workloads,
): readonly WorkloadReview[] {
  const nodes = unpricedNodes.getOrInsertComputed(report, () => {
    const keys = (report.capacity ?? []).flatMap(({ cluster, pools }) =>
      pools.flatMap((pool) =>
        pool.fillsFirst === 'devices' || hasFixedCost(pool)
          ? (pool.nodeNames ?? []).map((name) => joinKey(cluster, name))
          : [],
      ),
    );
    return new Set(keys);
  });
  return workloads.filter(
    (one) => !comesInRuns(one) && one.pods.some(({ pod }) => !nodes.has(joinKey(pod.cluster, pod.node))),
  );
}

/** What the plan frees in the whole cluster, where memory has a price. Without a plan, what all recommendations free. */
export function freedByPlan(report: Report): number {
  return freedByPlans.getOrInsertComputed(report, () => {
    const totals = plannedTotals(report, pricedWorkloads(report, report.all ?? report.workloads));
    return (totals ?? report.cluster).freedBytes;
  });
}

/**
 * Returns the part of a freed amount that can empty nodes. That share is the same for all workloads. If CPU requests are
 * unknown, the result is an upper bound.
 * @param clusterBytes what the same kind of changes frees in the whole cluster.
 */
export function savedBytes(
  bytes: number,
  clusterBytes: number,
  { cluster: { nodesNeeded } }: Report,
): number {
  if (nodesNeeded === undefined || bytes === 0) return bytes;
  return bytes * Math.min(1, nodesNeeded.bindingMemoryBytes / Math.max(bytes, clusterBytes));
}

/** Returns undefined if the review starts with the nodes to remove, because in fixed pools, only removing nodes saves money. */
export function priceOfRequests({ filters, capacity = [], price }: Report): Price | undefined {
  const pools = capacity.flatMap((cluster) => cluster.pools);
  return filters === undefined && pools.length > 0 && pools.every(knownRemoval) ? undefined : price;
}

/** ` ($122 a month)`, to follow the amount that these workloads free. Empty without a price or a saving. */
export function savingAside(report: Report, workloads?: readonly WorkloadReview[]): string {
  const price = priceOfRequests(report);
  if (price === undefined) return '';
  const { freedBytes } = shownTotals(report, pricedWorkloads(report, workloads));
  const saved = savedBytes(freedBytes ?? 0, freedByPlan(report), report);
  if (saved === 0) return '';
  // The shares of memory and CPU include the pools that devices fill, so they don't show which resource fills the other pools.
  const bound = report.cluster.nodesNeeded === undefined || devicePools(report).length > 0 ? 'at most ' : '';
  return ` (${bound}${monthlyText(saved, price)})`;
}

/** How much of each resource is requested, and which one binds. Undefined if CPU is unknown. */
export function bindingText(report: Report): string | undefined {
  const { nodesNeeded } = report.cluster;
  const filled = devicePools(report).map(({ pool }) => pool);
  if (filled.length > 0 && nodesNeeded?.bindingMemoryBytes !== 0)
    return `Devices fill ${enumerate(filled, 3)} before memory does, so the changes there have no price.`;
  if (nodesNeeded === undefined) return undefined;
  const { requestedRatios, bindingMemoryBytes } = nodesNeeded;
  const shares = `Pods request ${percent(requestedRatios.memory)} of the memory and ${percent(requestedRatios.cpu)} of the CPU`;
  if (bindingMemoryBytes === 0) return `${shares}: CPU fills the nodes, so freed memory saves none.`;
  const until =
    freedByPlan(report) > bindingMemoryBytes
      ? ` until ${totalText(bindingMemoryBytes)} is freed, then CPU does`
      : '';
  const pools = report.capacity?.flatMap((cluster) => cluster.pools) ?? [];
  const bill =
    pools.length > 0 && pools.every(hasFixedCost) ? ', but the bill changes only if one is removed' : '';
  return `${shares}: memory fills the nodes${until}${bill}.`;
}
