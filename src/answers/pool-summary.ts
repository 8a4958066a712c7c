/** The sentences that open a capacity review: whether a cluster has enough memory, and where nodes can be removed. */
import { count, enumerate, sentences, size } from '../advice/words/wording.ts';
import type { ClusterCapacity, PoolCapacity } from '../cluster/pool-figures.ts';
import { dayAndTime, isNearlyUsedUp, wholePercent } from './pool-wording.ts';

const mostNames = 3;

const namesOf = (pools: readonly PoolCapacity[]): string =>
  enumerate(
    pools.map(({ pool }) => pool),
    mostNames,
  );

export function capacitySummary(cluster: ClusterCapacity, windowSeconds: number): readonly string[] {
  return sentences(enoughText(cluster, windowSeconds), removalText(cluster));
}

function enoughText(cluster: ClusterCapacity, windowSeconds: number): string {
  const { busiest, pools, peakAccuracy, sinceMs } = cluster;
  if (busiest === undefined || peakAccuracy === undefined)
    return 'Whether there is enough memory is unknown, because the history of the nodes is missing.';
  const { atMs, allocatableBytes, usageBytes, requestedBytes } = busiest;
  const bound = { measured: '', estimated: 'about ', at_least: sinceMs === undefined ? 'at least ' : '' }[
    peakAccuracy
  ];
  const figures = `at the busiest time (${dayAndTime(atMs, windowSeconds)}), pods used ${bound}${wholePercent(usageBytes / allocatableBytes)} of ${size(allocatableBytes)} and requested ${wholePercent(requestedBytes / allocatableBytes)}.`;
  const start =
    sinceMs === undefined ? '' : ` The history only begins on ${dayAndTime(sinceMs, windowSeconds)}.`;
  const short = pools.filter(isNearlyUsedUp);
  if (short.length > 0)
    return `Memory is short in ${namesOf(short)}${pools.length > 1 ? '. In the whole cluster,' : ':'} ${figures}${start}`;
  const isPartial = peakAccuracy === 'at_least' || sinceMs !== undefined;
  return `Enough memory${isPartial ? ' as far as is known' : ''}: ${figures}${start}`;
}

function removalText({ pools }: ClusterCapacity): string | undefined {
  const withSpare = (least: number): PoolCapacity[] =>
    pools.filter(({ spareNodes = 0 }) => spareNodes >= least);
  // Without its last spare node, a pool would not survive a failure.
  const roomy = withSpare(2);
  const proven = roomy.filter(({ busiest, sinceMs }) => busiest !== undefined && sinceMs === undefined);
  const full = pools.filter(({ spareNodes }) => spareNodes === 0);
  const warning = full.length === 0 ? '' : ` There is no room for a node failure in ${namesOf(full)}.`;
  const choices = proven
    .slice(0, mostNames)
    .map(({ pool, spareNodes = 0 }) => `${count(spareNodes - 1, 'node')} from ${pool}`);
  if (choices.length > 0)
    return `You can remove ${choices.join(' or ')}, which leaves one spare for a failure.${warning}`;
  if (roomy.length > 0)
    return `The history of ${namesOf(roomy)} is too short to say whether nodes can be removed.${warning}`;
  if (pools.some(({ spareLimit }) => spareLimit?.kind === 'unknown'))
    return `Whether nodes can be removed is unknown.${warning}`;
  if (full.length > 0) return `Keep all nodes.${warning}`;
  if (withSpare(1).length > 0)
    return 'Keep all nodes: no pool has more than the one spare node that a failure needs.';
  return pools.some(({ isAutoscaled }) => isAutoscaled)
    ? 'There are no nodes to remove by hand: the autoscaler removes them when pods request less.'
    : undefined;
}
