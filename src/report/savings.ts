/** Freed memory saves money only while memory, and not CPU, decides the number of nodes. */
import { percent } from '../review/findings.ts';
import type { ClusterReview } from '../review/review.ts';
import { costOf, moneyText } from './price.ts';
import type { Report } from './report.ts';
import { totalText } from './text.ts';

/** The part of a freed amount that can empty nodes. All workloads share it equally. Without CPU, it is an upper bound. */
export function savedBytes(bytes: number, { nodesNeeded, freedBytes }: ClusterReview): number {
  if (nodesNeeded === undefined || freedBytes === 0) return bytes;
  return bytes * Math.min(1, nodesNeeded.bindingMemoryBytes / freedBytes);
}

/** ` ($122 a month)`, to follow a freed amount. Empty without a price or a saving. */
export function savingAside(bytes: number, { cluster, price }: Report): string {
  const saved = savedBytes(bytes, cluster);
  if (price === undefined || saved === 0) return '';
  const bound = cluster.nodesNeeded === undefined ? 'at most ' : '';
  return ` (${bound}${moneyText(costOf(saved, price), price)} a month)`;
}

/** How much of each resource is requested, and which one binds. Undefined if CPU is unknown. */
export function bindingText({ nodesNeeded, freedBytes }: ClusterReview): string | undefined {
  if (nodesNeeded === undefined) return undefined;
  const { requestedRatios, bindingMemoryBytes } = nodesNeeded;
  const shares = `Pods request ${percent(requestedRatios.memory)} of the memory and ${percent(requestedRatios.cpu)} of the CPU`;
  if (bindingMemoryBytes === 0) return `${shares}: CPU fills the nodes, so freed memory saves none.`;
  const until =
    freedBytes > bindingMemoryBytes ? ` until ${totalText(bindingMemoryBytes)} is freed, then CPU does` : '';
  return `${shares}: memory fills the nodes${until}.`;
}
