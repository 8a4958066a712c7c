/** The capacity of each pool and cluster. Every view shows this result. */
import { joinKey } from '../cluster/keys.ts';
import { isMadeForPod } from '../cluster/node-supply.ts';
import type { Capacity, ClusterCapacity, PoolCapacity, PoolVerdict } from '../cluster/pool-figures.ts';
import { ownerTextLookup } from '../cluster/workload.ts';
import { groupBy } from '../foundation/maps.ts';
import { extend } from '../foundation/objects.ts';
import { sortBy } from '../foundation/sort.ts';
import { mapInSteps, type Steps } from '../foundation/steps.ts';
import type { RankedNode, Snapshot } from '../ranking/snapshot.ts';
import { isReserved, type KnownTraits, type NodePool, nodePools } from './node-pools.ts';
import { type MeasuredPool, type PoolMoments, peakOf, podsUsage } from './pool-peak.ts';
import { areRestrictionsRead, spareCounter } from './spare-nodes.ts';

export interface PoolWeek {
  /** By cluster ('' without one), then by pool. */
  readonly moments: ReadonlyMap<string, ReadonlyMap<string, PoolMoments>>;
  /** The pool of each node of the window, by cluster and name. */
  readonly poolOfNode: ReadonlyMap<string, string>;
  /** The clusters with at least a day of history, and few gaps in it. */
  readonly wholeClusters: ReadonlySet<string>;
}

export interface NodeEvictions {
  readonly cluster: string | undefined;
  readonly node: string | undefined;
  readonly atMs: number;
  readonly count: number;
}

/** Undefined = unknown. */
export interface PoolFacts {
  readonly traits?: KnownTraits | undefined;
  readonly week?: PoolWeek | undefined;
  readonly evictions?: readonly NodeEvictions[] | undefined;
}

interface Pool extends NodePool, MeasuredPool {
  readonly isAutoscaled: boolean;
}

/** Nodes per step, about 10 ms. */
const nodesAtOnce = 250;

export function* capacityInSteps(
  { nodes, plan, inputs }: Pick<Snapshot, 'nodes'> & Partial<Pick<Snapshot, 'plan' | 'inputs'>>,
  facts: PoolFacts,
): Steps<readonly ClusterCapacity[]> {
  const clusters: ClusterCapacity[] = [];
  // Virtual nodes report a size that no machine has.
  const machines = nodes.filter(({ node }) => node.platform !== 'virtual');
  for (const own of groupBy(machines, ({ node }) => node.cluster ?? '').values())
    clusters.push(yield* clusterCapacity(own, plan, facts, areRestrictionsRead(inputs)));
  return clusters;
}

function* clusterCapacity(
  all: readonly RankedNode[],
  plan: Snapshot['plan'],
  { traits, week, evictions }: PoolFacts,
  knowsRestrictions: boolean,
): Steps<ClusterCapacity> {
  const cluster = all[0]?.node.cluster;
  const past = week?.moments.get(cluster ?? '');
  const pools = nodePools(all, traits).map((pool) => withPast(pool, past?.get(pool.name)));
  const planned = plan && new Map(yield* withPlannedRequests(all, plan));
  const [countNow, countPlanned] = [spareCounter(all), spareCounter([...(planned?.values() ?? [])])];
  const after = (some: readonly RankedNode[]): RankedNode[] => some.map((one) => planned?.get(one) ?? one);
  const evicted = evictions?.filter((one) => one.cluster === cluster);

  function* measure(some: readonly Pool[], ownEvictions: typeof evicted): Steps<Capacity> {
    yield;
    const nodes = some.flatMap((pool) => pool.nodes);
    const fixed = some.flatMap((pool) => (pool.isAutoscaled ? [] : pool.nodes));
    const amounts = amountsOf(nodes);
    const nowRatio = (amounts.usageBytes ?? 0) / (amounts.allocatableBytes || Infinity);
    const figures = {
      ...amounts,
      plannedBytes: planned && requestsOf(after(nodes)),
      ...peakOf(some, nowRatio, week?.wholeClusters.has(cluster ?? '') === true),
      spareNodes: knowsRestrictions ? yield* countNow(fixed) : undefined,
      plannedSpareNodes: knowsRestrictions && planned ? yield* countPlanned(after(fixed)) : undefined,
      evictions: ownEvictions && total(ownEvictions, ({ count }) => count),
      fillsFirst: firstToFill(nodes, amounts),
      isAutoscaled: fixed.length === 0,
    };
    // The pool may be reserved or full.
    if (!knowsRestrictions) return { ...figures, verdict: undefined };
    return { ...figures, verdict: nodes.every(isReserved) ? 'reserved' : verdictOn(figures) };
  }

  const rows: PoolCapacity[] = [];
  for (const pool of pools) {
    const own =
      week && evicted?.filter(({ node }) => week.poolOfNode.get(joinKey(cluster, node)) === pool.name);
    rows.push({ pool: pool.name, ...(yield* measure([pool], own)) });
  }
  const open = pools.filter(({ nodes }) => !nodes.every(isReserved));
  const gone = [...(past ?? [])].flatMap(([name, moments]) =>
    pools.some((pool) => pool.name === name)
      ? []
      : { name, moments, nodes: [], isOfKarpenter: false, isAutoscaled: true },
  );
  return {
    ...(cluster !== undefined && { cluster }),
    ...(yield* measure([...(open.length > 0 ? open : pools), ...gone], evicted)),
    pools: sortBy(rows, ({ allocatableBytes = 0, verdict }) =>
      verdict === 'reserved' ? 1 : -allocatableBytes,
    ),
  };
}

function withPast(pool: NodePool, moments: PoolMoments | undefined): Pool {
  const sizes = new Set([...(moments?.values() ?? [])].map(({ allocatableBytes }) => allocatableBytes));
  const isAutoscaled =
    pool.isOfKarpenter ||
    pool.nodes.every(({ node }) => isMadeForPod(node) || (node.pastNodes?.comeAndGo && sizes.size !== 1));
  return { ...pool, moments, isAutoscaled };
}

/** Each node, and the same node with the requests of the plan. */
function withPlannedRequests(
  nodes: readonly RankedNode[],
  plan: NonNullable<Snapshot['plan']>,
): Steps<[RankedNode, RankedNode][]> {
  const keyOf = ownerTextLookup();
  return mapInSteps(nodes, nodesAtOnce, (node) => {
    const pods = node.pods.map((ranked) => {
      const { requestBytes, changeBytes } = plan.get(keyOf(ranked.pod)) ?? {};
      return changeBytes ? extend(ranked, { pod: extend(ranked.pod, { requestBytes }) }) : ranked;
    });
    return [node, extend(node, { pods, requestsBytes: requestsOf([{ pods }]) })];
  });
}

/** NaN if an amount is unknown. */
function total<Item>(items: readonly Item[], amountOf: (item: Item) => number | undefined): number {
  return items.reduce((sum, item) => sum + (amountOf(item) ?? Number.NaN), 0);
}

function requestsOf(nodes: readonly Pick<RankedNode, 'pods'>[]): number {
  return total(nodes, ({ pods }) => total(pods, ({ pod }) => pod.requestBytes ?? 0));
}

type Amounts = Pick<
  Capacity,
  'nodes' | 'allocatableBytes' | 'requestedBytes' | 'unknownRequests' | 'usageBytes'
>;

function amountsOf(nodes: readonly RankedNode[]): Amounts {
  const used = nodes.flatMap((one) => podsUsage(one) ?? []);
  return {
    nodes: nodes.length,
    allocatableBytes: total(nodes, ({ node }) => node.allocatableBytes) || undefined,
    requestedBytes: requestsOf(nodes),
    unknownRequests: total(nodes, ({ pods }) =>
      total(pods, ({ pod }) => Number(pod.requestBytes === undefined)),
    ),
    usageBytes: used.length === 0 ? undefined : total(used, Number),
  };
}

function firstToFill(
  nodes: readonly RankedNode[],
  { requestedBytes, allocatableBytes = Number.NaN }: Amounts,
): Capacity['fillsFirst'] {
  const memory = requestedBytes / allocatableBytes;
  const cpu =
    total(
      nodes,
      ({ scheduling }) => scheduling && total(scheduling.pods, ({ requests }) => requests?.cpu ?? 0),
    ) / total(nodes, ({ scheduling }) => scheduling?.allocatable?.cpu);
  const pods =
    total(nodes, (one) => one.pods.length) / total(nodes, ({ node }) => node.restrictions?.maxPods);
  if (Number.isNaN(memory + cpu)) return undefined;
  if (pods > Math.max(memory, cpu)) return 'pods';
  return cpu > memory ? 'cpu' : 'memory';
}

/** Requests and peak may differ by this share of the allocatable memory. */
const toleratedRatio = 0.05;
/** Recommended requests have a margin, and pods don't peak together, so a well-sized pool uses less than it requests. */
const leastUsedShare = 0.6;

function verdictOn(figures: Omit<Capacity, 'verdict'>): PoolVerdict | undefined {
  const { requestedBytes, allocatableBytes, unknownRequests, peakRatio, peakAccuracy, spareNodes } = figures;
  const full = spareNodes === 0 ? 'full' : undefined;
  if (allocatableBytes === undefined || peakRatio === undefined) return full;
  const requested = requestedBytes / allocatableBytes;
  if (peakRatio > requested + toleratedRatio) return unknownRequests > 0 ? full : 'under_requested';
  if (peakAccuracy === 'at_least') return full;
  if (peakRatio < Math.min(leastUsedShare * requested, requested - toleratedRatio)) return 'over_requested';
  return full ?? 'balanced';
}
