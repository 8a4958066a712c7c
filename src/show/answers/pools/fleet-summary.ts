import { count, sentences, size } from '../../../base/foundation/words.ts';
import {
  type ClusterCapacity,
  knownRemoval,
  type Removal,
} from '../../../rank/cluster/pools/pool-figures.ts';
import { offerProviso, type PriceText } from './pool-summary.ts';

/** Adds up the nodes that several clusters can give up. */
export function fleetSummary(capacity: readonly ClusterCapacity[], priceText?: PriceText): string {
  const pools = capacity.flatMap((cluster) => cluster.pools);
  const sumOf = (amountOf: (removal: Removal) => number): number =>
    pools.reduce((sum, { removal }) => sum + (removal ? amountOf(removal) : 0), 0);
  const [now, later] = [sumOf(({ nodes }) => nodes.length), sumOf(({ afterPlan }) => afterPlan.length)];
  const nodes = count(
    pools.reduce((sum, pool) => sum + pool.nodes, 0),
    'node',
  );
  const start = `The ${capacity.length} clusters have ${nodes}.`;
  const isKnown = pools.every(knownRemoval);
  if (later === 0) return isKnown ? `${start} None can be removed.` : start;
  const bytes = sumOf(({ afterPlanBytes }) => afterPlanBytes);
  const cost = priceText ? `, or ${priceText(bytes)}` : '';
  return sentences(
    start,
    now === 0
      ? `You can remove up to ${later} after the changes${offerProviso(pools)}, but none before.`
      : `You can remove ${now} now${later > now ? `, and up to ${later} after the changes` : ''}${offerProviso(pools)}.`,
    `That saves ${size(bytes)}${cost}.`,
  ).join(' ');
}
