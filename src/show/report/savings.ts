/** Freed memory saves money only while memory, and not CPU, decides the number of nodes. */

import { percent } from '../../plan/review/findings.ts';
import { knownRemoval } from '../../rank/cluster/pools/pool-figures.ts';
import { monthlyText, type Price } from './price.ts';
import type { Report } from './report.ts';
import { plannedTotals } from './scope.ts';
import { totalText } from './text.ts';

const freedByPlans = new WeakMap<Report, number>();

/** What the plan frees in the whole cluster. Without a plan, what all recommendations free. */
export function freedByPlan(report: Report): number {
  const bytes =
    freedByPlans.get(report) ??
    (plannedTotals(report, report.all ?? report.workloads) ?? report.cluster).freedBytes;
  freedByPlans.set(report, bytes);
  return bytes;
}

/**
 * The part of a freed amount that can empty nodes. All workloads share it equally. Without CPU, it is an upper bound.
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

/** Undefined if the review opens with the nodes to remove. In fixed pools, only those save money. */
export function priceOfRequests({ filters, capacity = [], price }: Report): Price | undefined {
  const pools = capacity.flatMap((cluster) => cluster.pools);
  return filters === undefined && pools.length > 0 && pools.every(knownRemoval) ? undefined : price;
}

/** ` ($122 a month)`, to follow a freed amount. Empty without a price or a saving. */
export function savingAside(bytes: number, report: Report): string {
  const price = priceOfRequests(report);
  if (price === undefined) return '';
  const saved = savedBytes(bytes, freedByPlan(report), report);
  if (saved === 0) return '';
  const bound = report.cluster.nodesNeeded === undefined ? 'at most ' : '';
  return ` (${bound}${monthlyText(saved, price)})`;
}

/** How much of each resource is requested, and which one binds. Undefined if CPU is unknown. */
export function bindingText(report: Report): string | undefined {
  const { nodesNeeded } = report.cluster;
  if (nodesNeeded === undefined) return undefined;
  const { requestedRatios, bindingMemoryBytes } = nodesNeeded;
  const shares = `Pods request ${percent(requestedRatios.memory)} of the memory and ${percent(requestedRatios.cpu)} of the CPU`;
  if (bindingMemoryBytes === 0) return `${shares}: CPU fills the nodes, so freed memory saves none.`;
  const until =
    freedByPlan(report) > bindingMemoryBytes
      ? ` until ${totalText(bindingMemoryBytes)} is freed, then CPU does`
      : '';
  return `${shares}: memory fills the nodes${until}.`;
}
