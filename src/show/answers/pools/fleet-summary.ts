import { count, size } from '../../../base/foundation/words.ts';
import { type ClusterCapacity, knownRemoval } from '../../../rank/cluster/pools/pool-figures.ts';
import { offerSentence, type PriceText, totalOffer } from './pool-summary.ts';

/** Adds up the nodes that several clusters can give up. */
export function fleetSummary(capacity: readonly ClusterCapacity[], priceText?: PriceText): string {
  const pools = capacity.flatMap((cluster) => cluster.pools);
  const offer = totalOffer(pools);
  const { now, later, bytes } = offer;
  const nodes = count(
    pools.reduce((sum, pool) => sum + pool.nodes, 0),
    'node',
  );
  const start = `The ${capacity.length} clusters have ${nodes}.`;
  const isKnown = pools.every(knownRemoval);
  if (later === 0) return isKnown ? `${start} None can be removed.` : start;
  const cost = priceText ? `, or ${priceText(bytes)}` : '';
  return `${start} ${offerSentence(offer, String(now || later))} That saves ${size(bytes)}${cost}.`;
}
