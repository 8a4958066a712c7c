/** The sentences that open a capacity review: whether a cluster has enough memory, and how many nodes it can give up. */
import { count, enumerate, sentences, size } from '../advice/words/wording.ts';
import {
  type ClusterCapacity,
  type FullNode,
  isEvidenceMissing,
  type PodWithoutRoom,
  type PoolCapacity,
  type Removal,
} from '../cluster/pool-figures.ts';
import { dayAndTime, isNearlyUsedUp, seemsRoomy, wholePercent } from './pool-wording.ts';

/** Returns the price of so much memory, such as `508 EUR a month`. */
export type PriceText = (bytes: number) => string;

const mostNames = 3;

const namesOf = (pools: readonly PoolCapacity[]): string =>
  enumerate(
    pools.map(({ pool }) => pool),
    mostNames,
  );

/** Clauses have lists of their own, so semicolons separate more than two. */
const joinClauses = (clauses: readonly string[]): string =>
  clauses
    .map((clause, i) => (i > 0 && i === clauses.length - 1 ? `and ${clause}` : clause))
    .join(clauses.length > 2 ? '; ' : ', ');

export function capacitySummary(
  cluster: ClusterCapacity,
  windowSeconds: number,
  priceText?: PriceText,
): readonly string[] {
  const { fullNodes = [], waitingPods = [], pools } = cluster;
  const filledByPods = fullNodes.filter(({ isFilledBySystem }) => !isFilledBySystem);
  const short = pools.filter((pool) => needsMoreNodes(pool, filledByPods));
  const shortNodes = new Set(short.flatMap(({ nodeNames = [] }) => nodeNames));
  const signs = sentences(
    waitingText(waitingPods.filter(({ isTooLarge }) => !isTooLarge)),
    fullNodesText(filledByPods.filter(({ name }) => shortNodes.has(name))),
  );
  const filledBySystem = fullNodes.filter(({ isFilledBySystem }) => isFilledBySystem).map(({ name }) => name);
  const uneven = fullNodesText(filledByPods.filter(({ name }) => !shortNodes.has(name)));
  const others = sentences(
    filledBySystem.length > 0 && `system services fill ${enumerate(filledBySystem.sort(), mostNames)}`,
    uneven && `${uneven} while other nodes had room`,
    waitingText(waitingPods.filter(({ isTooLarge }) => isTooLarge)),
  );
  const start =
    cluster.sinceMs === undefined || cluster.busiest === undefined
      ? ''
      : ` The history only begins on ${dayAndTime(cluster.sinceMs, windowSeconds)}.`;
  return sentences(
    verdictText(cluster, short, joinClauses(signs)) + start,
    removalText(cluster, offerText(cluster, short.length > 0, priceText)),
    others.length > 0 &&
      `More nodes would not fix ${others.length > 1 ? 'these' : 'this'}: ${joinClauses(others)}.`,
  );
}

/** A full node next to one with room needs higher requests, not another node. */
function needsMoreNodes(pool: PoolCapacity, filledByPods: readonly FullNode[]): boolean {
  const full = new Set(filledByPods.map(({ name }) => name));
  const lacksRoom = pool.removal?.limit.kind === 'held_raises' && pool.failureRemedy?.kind === 'add_node';
  return isNearlyUsedUp(pool) || lacksRoom || pool.nodeNames?.every((name) => full.has(name)) === true;
}

function verdictText(cluster: ClusterCapacity, short: readonly PoolCapacity[], signs: string): string {
  const { pools, peakAccuracy, sinceMs, waitingPods } = cluster;
  const figures = figuresText(cluster);
  const shortage = `Memory is short${short.length > 0 ? ` in ${namesOf(short)}` : ''}`;
  if (signs) return `${shortage}: ${signs}.${figures ? ` Overall, ${figures}` : ''}`;
  if (figures === undefined)
    return 'Whether there is enough memory is unknown, because the history of the nodes is missing.';
  if (short.length > 0) return `${shortage}${pools.length > 1 ? '. In the whole cluster,' : ':'} ${figures}`;
  const isPartial = peakAccuracy === 'at_least' || sinceMs !== undefined || waitingPods === undefined;
  return `Enough memory${isPartial ? ' as far as is known' : ''}: ${figures}`;
}

/** These are the peaks that the table has for each pool. */
function figuresText(cluster: ClusterCapacity): string | undefined {
  const { busiest, peakAccuracy, peakRatio = 0, peakRequestedRatio = 0, sinceMs, nodes } = cluster;
  if (busiest === undefined || peakAccuracy === undefined) return undefined;
  const bounds = {
    measured: 'at most',
    estimated: 'up to about',
    at_least: sinceMs === undefined ? 'at least' : 'up to',
  };
  const isSameSize = busiest.nodes === nodes && !cluster.pools.some(({ isAutoscaled }) => isAutoscaled);
  const whole = isSameSize ? size(busiest.allocatableBytes) : "the nodes' memory";
  return `pods used ${bounds[peakAccuracy]} ${wholePercent(peakRatio)} of ${whole}, and requested ${wholePercent(peakRequestedRatio)}.`;
}

function waitingText([first, ...others]: readonly PodWithoutRoom[]): string | undefined {
  if (first === undefined) return undefined;
  if (others.length === 0) return `${first.name} waits for ${size(first.requestBytes)}`;
  return `${first.name} and ${count(others.length, 'other pod')} wait for ${first.isTooLarge ? 'a larger node' : 'memory'}`;
}

function fullNodesText(nodes: readonly FullNode[]): string | undefined {
  const [first, ...others] = nodes;
  if (first === undefined) return undefined;
  if (others.length > 0)
    return `${enumerate(
      nodes.map(({ name }) => name),
      2,
    )} ran low`;
  const { name, headroomBytes } = first;
  return `node ${name} ${headroomBytes > 0 ? `came within ${size(headroomBytes)} of an eviction` : 'was full'}`;
}

/** @param namesPools true next to a shortage, which the offer would otherwise seem to contradict. */
function offerText(
  { pools, nodes }: ClusterCapacity,
  namesPools: boolean,
  priceText?: PriceText,
): string | undefined {
  const sumOf = (amountOf: (removal: Removal) => number): number =>
    pools.reduce((sum, { removal }) => sum + (removal ? amountOf(removal) : 0), 0);
  const now = sumOf((removal) => removal.nodes.length);
  const later = sumOf(({ afterPlan }) => afterPlan.length);
  if (later === 0) return undefined;
  const bytes = sumOf(({ afterPlanBytes }) => afterPlanBytes);
  const saving = `(${sentences(size(bytes), priceText?.(bytes)).join(', ')})`;
  const shrinking = pools.filter(({ removal }) => removal?.afterPlan.length);
  const offer = namesPools
    ? `You can remove ${count(now || later, 'node')} from ${namesOf(shrinking)}`
    : `You can remove ${now || later} of ${nodes} nodes`;
  if (now === 0) return `${offer} after the recommended changes ${saving}, but none before.`;
  return `${offer} now${later > now ? `, and ${later} after the recommended changes` : ''} ${saving}.`;
}

function removalText({ pools, nodes }: ClusterCapacity, offer: string | undefined): string | undefined {
  if (nodes === 1) return undefined;
  const full = pools.filter(
    ({ spareNodes, failureRemedy, removal }) =>
      spareNodes === 0 && failureRemedy?.kind !== 'other_pools' && !removal?.afterPlan.length,
  );
  const warning = full.length === 0 ? '' : ` There is no room for a node failure in ${namesOf(full)}.`;
  if (offer !== undefined) return offer + warning;
  const unknown = pools.filter(
    (pool) => seemsRoomy(pool) && (!pool.removal || isEvidenceMissing(pool.removal.limit)),
  );
  if (unknown.length > 0)
    return `Whether nodes can be removed from ${namesOf(unknown)} is unknown.${warning}`;
  const idle = pools.filter(({ idleMinimum }) => idleMinimum);
  if (idle.length > 0) return `To run fewer nodes, check the minimum size of ${namesOf(idle)}.${warning}`;
  if (pools.some(({ spareNodes }) => spareNodes) || full.length > 0) return `Keep all nodes.${warning}`;
  return pools.some(({ isAutoscaled }) => isAutoscaled)
    ? 'There are no nodes to remove by hand: the autoscaler removes them when pods request less.'
    : undefined;
}
