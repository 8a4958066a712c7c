/** The sentences that open a capacity review: whether a cluster has enough memory, and how many nodes it can give up. */

import { count, enumerate, sentences, size } from '../../../base/foundation/words.ts';
import {
  type ClusterCapacity,
  type FullNode,
  isEvidenceMissing,
  type PoolCapacity,
  type UnscheduledPod,
} from '../../../rank/cluster/pools/pool-figures.ts';
import { isUnchecked, type Unchecked } from '../../../rank/inputs/facts/catalogue.ts';
import { dayAndTime, isNearlyUsedUp, listedAsDrained, seemsRoomy, wholePercent } from './pool-wording.ts';

/** Returns the price of an amount of memory, such as `508 EUR a month`. */
export type PriceText = (bytes: number) => string;

export interface SummaryFacts {
  readonly priceText?: PriceText | undefined;
  readonly unchecked?: readonly Unchecked[] | undefined;
}

export const maxNames = 3;

const namesOf = (pools: readonly PoolCapacity[]): string =>
  enumerate(
    pools.map(({ pool }) => pool),
    maxNames,
  );

/** A clause may contain commas, so three or more clauses are separated by semicolons. */
const joinClauses = (clauses: readonly string[]): string =>
  clauses
    .map((clause, i) => (i > 0 && i === clauses.length - 1 ? `and ${clause}` : clause))
    .join(clauses.length > 2 ? '; ' : ', ');

export const supplies = ['short', 'unknown', 'enough'] as const;

export interface SummaryParts {
  readonly supply: (typeof supplies)[number];
  readonly verdict: string;
  /** How many nodes can be removed, or why that is unknown. */
  readonly removal: readonly string[];
  readonly problems: string | undefined;
}

export function capacitySummary(
  cluster: ClusterCapacity,
  windowSeconds: number,
  facts: SummaryFacts,
): readonly string[] {
  const { verdict, removal, problems } = summaryParts(cluster, windowSeconds, facts);
  return sentences(verdict, ...removal, problems);
}

export function summaryParts(
  cluster: ClusterCapacity,
  windowSeconds: number,
  { priceText, unchecked }: SummaryFacts,
): SummaryParts {
  const { fullNodes = [], waitingPods = [], pools, evictions } = cluster;
  const filledByPods = fullNodes.filter(({ isFilledBySystem }) => !isFilledBySystem);
  const short = pools.filter((pool) => needsMoreNodes(pool, filledByPods));
  const shortNodes = new Set(short.flatMap(({ nodeNames = [] }) => nodeNames));
  const signs = sentences(
    waitingText(waitingPods, 'memory'),
    fullNodesText(filledByPods.filter(({ name }) => shortNodes.has(name))),
  );
  const otherNodes = fullNodes.filter(
    ({ name, isFilledBySystem }) => isFilledBySystem || !shortNodes.has(name),
  );
  const problems = otherProblems(cluster, otherNodes);
  const evicted = evictions
    ? ` ${count(evictions, 'pod')} ${evictions > 1 ? 'were' : 'was'} evicted for memory.`
    : '';
  const start =
    cluster.sinceMs === undefined || cluster.busiest === undefined
      ? ''
      : ` The history only begins on ${dayAndTime(cluster.sinceMs, windowSeconds)}.`;
  const unexplained = waitingText(waitingPods, 'unknown');
  const waiting = unexplained ? ` ${unexplained}, and kubectl describe pod says why.` : '';
  const lacksKills = isUnchecked(unchecked, 'oom_kills', cluster.cluster);
  const [supply, verdict] = judgeSupply(cluster, short, joinClauses(signs), lacksKills);
  return {
    supply,
    verdict: verdict + evicted + start + waiting,
    removal: sentences(...removalLines(cluster, offerText(cluster, short.length > 0, priceText))),
    problems: problems.length > 0 ? problems.join(' ') : undefined,
  };
}

/** Describes the problems other than a shortage of memory in a whole pool. */
function otherProblems(
  { pools, waitingPods = [] }: ClusterCapacity,
  nodes: readonly FullNode[],
): readonly string[] {
  const filledBySystem = nodes.filter(({ isFilledBySystem }) => isFilledBySystem).map(({ name }) => name);
  const uneven = fullNodesText(nodes.filter(({ isFilledBySystem }) => !isFilledBySystem));
  const problems = sentences(
    filledBySystem.length > 0 && `System services fill ${enumerate(filledBySystem.sort(), maxNames)}`,
    uneven && `While other nodes had room, ${uneven}`,
    waitingText(waitingPods, 'larger_node'),
  );
  const crowded = new Set(pools.filter(mayNeedNodes).flatMap(({ nodeNames = [] }) => nodeNames));
  const hasOtherCause = problems.length > 0 && !nodes.some(({ name }) => crowded.has(name));
  return sentences(
    ...problems.map((problem) => `${problem}.`),
    hasOtherCause && `More nodes would not fix ${problems.length > 1 ? 'these' : 'this'}.`,
  );
}

/** Returns true if the pool's advice, or the note on a raised request that lacks room, may say to add nodes. */
function mayNeedNodes({ hasHeldRaises, failureRemedy }: PoolCapacity): boolean {
  return hasHeldRaises === true || ['add_node', 'add_nodes', 'uncordon'].includes(failureRemedy?.kind ?? '');
}

/** A full node next to one with room needs higher requests, not another node. */
function needsMoreNodes(pool: PoolCapacity, filledByPods: readonly FullNode[]): boolean {
  const full = new Set(filledByPods.map(({ name }) => name));
  const lacksRoom = pool.removal?.limit.kind === 'held_raises' && pool.failureRemedy?.kind === 'add_nodes';
  return isNearlyUsedUp(pool) || lacksRoom || pool.nodeNames?.every((name) => full.has(name)) === true;
}

function judgeSupply(
  cluster: ClusterCapacity,
  short: readonly PoolCapacity[],
  signs: string,
  lacksKills: boolean,
): readonly [SummaryParts['supply'], string] {
  const { pools, peakAccuracy, sinceMs, waitingPods, historyFailure, nodesWithUnknownPods } = cluster;
  const used = usedText(cluster);
  const figures = used && `${used}, and requested ${wholePercent(cluster.peakRequestedRatio ?? 0)}.`;
  const shortage = `Memory is short${short.length > 0 ? ` in ${namesOf(short)}` : ''}`;
  const unknown = 'Whether there is enough memory is unknown';
  const overall = figures ? `Overall, ${figures}` : historyFailure;
  if (signs) return ['short', sentences(`${shortage}: ${signs}.`, overall).join(' ')];
  if (figures === undefined && historyFailure) return ['unknown', `${unknown}. ${historyFailure}`];
  if (figures === undefined) return ['unknown', `${unknown}, because evictrank has no history of the nodes.`];
  if (short.length > 0)
    return ['short', `${shortage}${pools.length > 1 ? '. In the whole cluster,' : ':'} ${figures}`];
  if (nodesWithUnknownPods) {
    const cause = `Prometheus seems to lack pods of ${count(nodesWithUnknownPods, 'node')}`;
    return ['unknown', `${unknown}, because ${cause}. As far as is known, ${figures}`];
  }
  const isPartial = peakAccuracy === 'at_least' || sinceMs !== undefined || waitingPods === undefined;
  const scope = waitingPods?.some(({ lacks }) => lacks === 'unknown') ? ' for the pods that run' : '';
  const verdict = `Enough memory${scope}${isPartial ? ' as far as is known' : ''}`;
  // A kill may be the only trace of a node that ran out between two scrapes. The caveat takes the room of the requests.
  return ['enough', lacksKills ? `${verdict} (OOM kills unknown): ${used}.` : `${verdict}: ${figures}`];
}

/** Describes the cluster's peak usage. The table shows it for each pool, next to the peak of its requests. */
function usedText(cluster: ClusterCapacity): string | undefined {
  const { busiest, peakAccuracy, peakRatio = 0, sinceMs, nodes } = cluster;
  if (busiest === undefined || peakAccuracy === undefined) return undefined;
  const bounds = {
    measured: 'at most',
    estimated: 'up to about',
    at_least: sinceMs === undefined ? 'at least' : 'up to',
  };
  const isSameSize = busiest.nodes === nodes && !cluster.pools.some(({ isAutoscaled }) => isAutoscaled);
  const whole = isSameSize ? size(busiest.allocatableBytes) : "the nodes' memory";
  return `pods used ${bounds[peakAccuracy]} ${wholePercent(peakRatio)} of ${whole}`;
}

const awaited = { memory: 'memory', larger_node: 'a larger node', unknown: 'a node' } as const;

function waitingText(all: readonly UnscheduledPod[], lacks: UnscheduledPod['lacks']): string | undefined {
  const pods = all.filter((pod) => pod.lacks === lacks);
  const [first] = pods;
  if (first === undefined) return undefined;
  const names = enumerate(
    pods.map(({ name }) => name),
    maxNames,
  );
  if (pods.length > 1) return `${names} wait for ${awaited[lacks]}`;
  return `${names} waits for ${lacks === 'unknown' ? awaited[lacks] : size(first.requestBytes)}`;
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
  // The lowest sample is only a bound, because a node can run out between two scrapes.
  return `node ${name} ${headroomBytes <= 0 ? 'was full' : `had at most ${size(headroomBytes)} left`}`;
}

/**
 * Says how many nodes can be removed, and how much memory they have.
 * @param namesPools is true if the summary also reports a shortage, which an offer without pool names would seem to contradict.
 */
function offerText(
  { pools, nodes }: ClusterCapacity,
  namesPools: boolean,
  priceText?: PriceText,
): string | undefined {
  const offer = totalOffer(pools);
  const { now, later, bytes } = offer;
  if (later === 0) return undefined;
  const cost = priceText ? `, which costs ${priceText(bytes)}` : '';
  const shrinking = pools.filter(({ removal }) => removal?.afterPlan.length);
  const days = shrinking.flatMap(({ removal }) => removal?.knownDays ?? []);
  const covered = days.length > 0 ? ` The offer covers ${count(Math.min(...days), 'day')}.` : '';
  const saving = `${later > 1 ? `The ${later} nodes have` : 'That node has'} ${size(bytes)}${cost}.${covered}`;
  const openNodes = nodes - pools.flatMap(({ drainedNodes = [] }) => drainedNodes).length;
  const amount = namesPools
    ? `${count(now || later, 'node')} from ${namesOf(shrinking)}`
    : `${now || later} of ${openNodes} nodes`;
  return `${offerSentence(offer, amount)} ${saving}`;
}

interface TotalOffer {
  /** How many nodes can be removed now, and how many after the changes. */
  readonly now: number;
  readonly later: number;
  /** The memory of the nodes that can be removed after the changes. */
  readonly bytes: number;
  readonly proviso: string;
  readonly changes: string;
}

export function totalOffer(pools: readonly PoolCapacity[]): TotalOffer {
  return {
    now: sumOver(pools, ({ removal }) => removal?.nodes.length ?? 0),
    later: sumOver(pools, ({ removal }) => removal?.afterPlan.length ?? 0),
    bytes: sumOver(pools, ({ removal }) => removal?.afterPlanBytes ?? 0),
    proviso: offerProviso(pools),
    changes: changesText(
      pools.filter(({ removal }) => removal && removal.afterPlan.length > removal.nodes.length),
    ),
  };
}

/** @param amount names the first nodes that can be removed, such as `2 of 9 nodes`. */
export function offerSentence({ now, later, proviso, changes }: TotalOffer, amount: string): string {
  if (now === 0) return `You can remove up to ${amount} after ${changes}${proviso}, but none before.`;
  return `You can remove ${amount} now${later > now ? `, and up to ${later} after ${changes}` : ''}${proviso}.`;
}

const needOwnManifests = (pools: readonly PoolCapacity[]): boolean =>
  pools.some(({ needsOwnManifests }) => needsOwnManifests);

/** Pools count each workload's own amount, which a manifest that clusters share may not get. */
function changesText(pools: readonly PoolCapacity[]): string {
  return needOwnManifests(pools) ? 'changes that need separate manifests for each cluster' : 'the changes';
}

/** The end of a sentence that offers the nodes of these pools. It is empty if the offer rests on no unchecked fact. */
function offerProviso(pools: readonly PoolCapacity[]): string {
  const open = new Set(
    pools.flatMap(({ removal }) => (removal?.afterPlan.length ? (removal.conditions ?? []) : [])),
  );
  const conditions = sentences(
    open.has('pools') && 'equal nodes are one pool',
    open.has('budgets') && 'no disruption budget refuses',
  );
  return conditions.length > 0 ? `, if ${enumerate(conditions)}` : '';
}

const drainedCount = (pools: readonly PoolCapacity[]): number => pools.flatMap(listedAsDrained).length;

/** The offer to remove nodes is last on its line, because views follow it with the command that names those nodes. */
function removalLines({ pools, nodes }: ClusterCapacity, offer: string | undefined): readonly string[] {
  if (nodes === 1) return [];
  const full = pools.filter(
    ({ spareNodes, failureRemedy, removal }) =>
      spareNodes === 0 && failureRemedy?.kind !== 'other_pools' && !removal?.afterPlan.length,
  );
  const warning = full.length > 0 && `There is no room for a node failure in ${namesOf(full)}.`;
  const drained = drainedCount(pools);
  const done = drained > 0 && `${drained} of ${nodes} nodes ${drained > 1 ? 'are' : 'is'} drained.`;
  const scaling = mostNodesScale(pools) && autoscalerText(pools);
  if (offer !== undefined) return sentences(sentences(scaling, done, offer).join(' '), warning);
  const parts = sentences(scaling, done, noOfferText(pools, full.length > 0), warning);
  return parts.length > 0 ? [parts.join(' ')] : [];
}

function noOfferText(pools: readonly PoolCapacity[], hasFullPool: boolean): string | undefined {
  const unknown = pools.filter(isOfferUnknown);
  if (unknown.length > 0)
    return sentences(
      `Whether nodes can be removed from ${namesOf(unknown)} is unknown.`,
      spareText(unknown),
    ).join(' ');
  const idle = pools.filter(({ idleMinimum }) => idleMinimum);
  if (idle.length > 0) return `To run fewer nodes, check the minimum size of ${namesOf(idle)}.`;
  if (mostNodesScale(pools) || !(hasFullPool || pools.some(({ spareNodes }) => spareNodes))) return undefined;
  const undecided = [...new Set(pools.flatMap(({ removal }) => removal?.undecided ?? []))];
  const until = ` until you decide how much ${enumerate(undecided, maxNames)} should request`;
  const keptFor = [...new Set(pools.flatMap(({ removal }) => removal?.keptFor ?? []))];
  const because = `, because each pod of ${enumerate(keptFor, maxNames)} may reach its workload's peak`;
  return `Keep ${keptNodesText(pools)}${undecided.length > 0 ? until : keptFor.length > 0 ? because : ''}.`;
}

/** The table of pools shows "?" for these. */
function isOfferUnknown(pool: PoolCapacity): boolean {
  const { removal, spareNodes = 0, plannedSpareNodes = 0 } = pool;
  if (removal === undefined) return seemsRoomy(pool);
  return isEvidenceMissing(removal.limit) && (seemsRoomy(pool) || spareNodes + plannedSpareNodes > 0);
}

function spareText(pools: readonly PoolCapacity[]): string | undefined {
  const now = sumOver(pools, ({ spareNodes = 0 }) => spareNodes);
  const later = sumOver(pools, ({ spareNodes = 0, plannedSpareNodes = spareNodes }) => plannedSpareNodes);
  if (now + later === 0) return undefined;
  return `Spare nodes: ${now}${later === now ? '' : ` now, and ${later} after ${changesText(pools)}`}.`;
}

function keptNodesText(pools: readonly PoolCapacity[]): string {
  if (drainedCount(pools) > 0) return 'the others';
  return pools.some(({ isAutoscaled }) => isAutoscaled) ? 'the nodes of the fixed pools' : 'all nodes';
}

function sumOver(pools: readonly PoolCapacity[], amountOf: (pool: PoolCapacity) => number): number {
  return pools.reduce((sum, pool) => sum + amountOf(pool), 0);
}

/** Reserved and dedicated nodes are never removed. They have no count of spare nodes, and are left out here. */
function mostNodesScale(pools: readonly PoolCapacity[]): boolean {
  const scaling = sumOver(pools, ({ isAutoscaled, nodes }) => (isAutoscaled ? nodes : 0));
  const fixed = sumOver(pools, ({ spareNodes, nodes }) => (spareNodes === undefined ? 0 : nodes));
  return scaling > 0 && scaling >= fixed;
}

/** Expresses the net change of the requests as a number of today's average nodes. It doesn't predict what the autoscaler does. */
function autoscalerText(pools: readonly PoolCapacity[]): string {
  const scaling = pools.filter(({ isAutoscaled }) => isAutoscaled);
  const nodes = sumOver(scaling, (pool) => pool.nodes);
  const allNodes = sumOver(pools, (pool) => pool.nodes);
  // Without its pool label, a Karpenter pool whose nodes didn't change looks like a fixed pool, so the count is a lower bound.
  const bound = pools.some(({ isAutoscaled, isGuessed }) => isGuessed && !isAutoscaled) ? 'at least ' : '';
  const share = `An autoscaler runs ${nodes === allNodes ? 'all' : `${bound}${nodes} of`} ${allNodes} nodes.`;
  const addedBytes = sumOver(scaling, (pool) => (pool.plannedBytes ?? Number.NaN) - pool.requestedBytes);
  const nodeBytes = sumOver(scaling, (pool) => pool.allocatableBytes ?? Number.NaN) / nodes;
  const inNodes = Math.abs(addedBytes) / nodeBytes;
  if (!inNodes) return share;
  const change = `${addedBytes > 0 ? 'add' : 'free'} a net ${size(Math.abs(addedBytes))} of requests there`;
  const amount =
    inNodes < 1.5
      ? `${inNodes < 0.75 ? 'less than' : 'about as much as'} one of those nodes holds`
      : `about as much as ${Math.round(inNodes)} of those nodes hold`;
  const subject = needOwnManifests(scaling)
    ? 'With separate manifests for each cluster, the changes'
    : 'The patches';
  return `${share} ${subject} ${change}, ${amount}.`;
}
