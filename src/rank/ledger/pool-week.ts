/**
 * Sums the week of nodes by pool.
 *
 * A node belongs to the pool that it had last, but a taint from its last two hours doesn't count.
 */

import type { Steps } from '../../base/foundation/steps.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { joinKey } from '../cluster/names/keys.ts';
import { pastNodesLookup, poolsOfLives } from '../cluster/pools/node-supply.ts';
import { type NodeTraits, taintText } from '../cluster/pools/pools.ts';
import { livesOf, type NodeHour, type NodeWeek } from './node-week.ts';

/** The column names of the part `moments`. `requests` is a prefix that the resource follows, as in `requests:memory`. */
export const momentColumns = {
  allocatable: 'allocatable',
  podsUsage: 'pods',
  nodeUsage: 'node',
  requests: 'requests:',
} as const;

/** Sums over the nodes that a pool had at one time. */
export interface PoolMoment {
  nodes: number;
  allocatableBytes: number;
  /** The allocatable memory of the nodes whose usage is known. */
  measuredBytes: number;
  usedBytes: number;
  /** Nodes whose usage includes system services. */
  wholeNodes: number;
  /** By resource, with CPU in millicores. Undefined = not sampled at this time. */
  requests: Record<string, number> | undefined;
}

export interface PastPool {
  readonly taints: string;
  /** True if the pool adds nodes on demand. That also holds for its nodes that are too new to be in the week. */
  readonly scales: boolean;
  /** By time, oldest first. */
  readonly moments: Map<number, PoolMoment>;
}

/** How the requests of nodes were read. */
export interface WeekSampling {
  /** The shortest step of any hour. */
  readonly requestsMs: number;
  /** The time of the last read of each hour. */
  readonly readTimesMs: ReadonlyMap<number, number>;
}

/** What today's memory requests add to those of the past, by cluster and pool, and then by time. A cut is negative. */
export type AddedRequests = ReadonlyMap<string, ReadonlyMap<number, number>>;

export interface PoolWeek {
  readonly startMs: number;
  readonly endMs: number;
  /** The pools are keyed by cluster ('' without one), and then by name. */
  readonly pools: ReadonlyMap<string, ReadonlyMap<string, PastPool>>;
  /** The pool of each node of the window, by cluster and name. */
  readonly poolOfNode: ReadonlyMap<string, string>;
  readonly sampling: WeekSampling;
  readonly addedBytes?: AddedRequests | undefined;
  /** True if requests have changed, and none of their earlier pods have been read. */
  readonly lacksChanges?: boolean;
  /** True if a request has been raised, and `addedBytes` doesn't have that raise. */
  readonly lacksRaises?: boolean;
}

interface Member {
  readonly cluster: string;
  readonly pool: PastPool;
  readonly capacityBytes: number;
}

export function emptyMoment(): PoolMoment {
  return {
    nodes: 0,
    allocatableBytes: 0,
    measuredBytes: 0,
    usedBytes: 0,
    wholeNodes: 0,
    requests: undefined,
  };
}

/** @param current the traits of today's nodes, by cluster and name. */
export function* poolWeekOf(
  week: NodeWeek,
  current: ReadonlyMap<string, NodeTraits>,
  { startMs, endMs }: Pick<PoolWeek, 'startMs' | 'endMs'>,
): Steps<PoolWeek> {
  const lives = livesOf(week).map((life) => ({
    ...life,
    traits: current.get(joinKey(life.cluster, life.name)) ?? life.traits,
  }));
  const pastNodesOf = pastNodesLookup(lives);
  const pools = new Map<string, Map<string, PastPool>>();
  const poolOfNode = new Map<string, string>();
  const members = new Map<number | undefined, Member>();
  for (const [{ cluster = '', name, traits }, poolName] of poolsOfLives(lives)) {
    const key = joinKey(cluster, name);
    const ofCluster = pools.getOrInsertComputed(cluster, () => new Map<string, PastPool>());
    const pool = ofCluster.getOrInsertComputed(poolName, () => ({
      taints: taintText(traits?.taints),
      scales: pastNodesOf({ cluster, name })?.comeAndGo === true,
      moments: new Map(),
    }));
    poolOfNode.set(key, poolName);
    members.set(week.nodes.get(key)?.id, { cluster, pool, capacityBytes: traits?.capacityBytes ?? Infinity });
  }
  for (const [hour, values] of [...week.hours.moments].sort(([a], [b]) => a - b)) {
    yield;
    const steps = (values.columns.get(momentColumns.allocatable)?.length ?? 0) / values.ids.length;
    const hourMembers = Array.from(values.ids, (id) => members.get(id));
    for (let step = 1; step <= steps; step++) {
      const timeMs = (hour - 1) * hourMs + (step * hourMs) / steps;
      if (timeMs > startMs && timeMs <= endMs) addMoment(values, hourMembers, timeMs);
    }
  }
  return { startMs, endMs, pools, poolOfNode, sampling: samplingOf(week.hours.moments) };
}

function samplingOf(hours: ReadonlyMap<number, NodeHour>): WeekSampling {
  let maxSteps = 1;
  for (const { ids, columns } of hours.values()) {
    const slots = columns.get(`${momentColumns.requests}memory`);
    if (slots?.length) maxSteps = Math.max(maxSteps, slots.length / ids.length);
  }
  const readTimesMs = new Map(Array.from(hours, ([hour, { readAtMs }]) => [hour, readAtMs]));
  return { requestsMs: hourMs / maxSteps, readTimesMs };
}

/** A column's value at one time, by the place of the node. NaN if the column has no step that ends then. */
function columnAt({ ids, columns }: NodeHour, name: string, timeMs: number): (place: number) => number {
  const slots = columns.get(name);
  const steps = (slots?.length ?? 0) / ids.length;
  const step = ((timeMs % hourMs || hourMs) * steps) / hourMs - 1;
  return slots && Number.isInteger(step)
    ? (place) => slots[place * steps + step] as number
    : () => Number.NaN;
}

function addMoment(values: NodeHour, members: readonly (Member | undefined)[], timeMs: number): void {
  const allocatableOf = columnAt(values, momentColumns.allocatable, timeMs);
  const podsUsageOf = columnAt(values, momentColumns.podsUsage, timeMs);
  const nodeUsageOf = columnAt(values, momentColumns.nodeUsage, timeMs);
  const requests = [...values.columns.keys()]
    .filter((name) => name.startsWith(momentColumns.requests))
    .map((name) => ({
      resource: name.slice(momentColumns.requests.length),
      amountOf: columnAt(values, name, timeMs),
    }));
  // A node without a series requests nothing, unless its whole cluster has none.
  const withRequests = new Set<string | undefined>();
  for (const { amountOf } of requests.filter(({ resource }) => resource !== 'pods'))
    for (let place = 0; place < members.length; place++)
      if (amountOf(place) >= 0) withRequests.add(members[place]?.cluster);
  for (let place = 0; place < members.length; place++) {
    const member = members[place];
    const bytes = allocatableOf(place);
    if (member === undefined || !(bytes > 0)) continue;
    const sum = member.pool.moments.getOrInsertComputed(timeMs, emptyMoment);
    sum.nodes++;
    sum.allocatableBytes += bytes;
    if (withRequests.has(member.cluster)) {
      sum.requests ??= {};
      for (const { resource, amountOf } of requests)
        sum.requests[resource] = (sum.requests[resource] ?? 0) + (amountOf(place) || 0);
    }
    const isWholeNode = Number.isNaN(podsUsageOf(place));
    const usedBytes = isWholeNode ? nodeUsageOf(place) : podsUsageOf(place);
    if (!(usedBytes <= member.capacityBytes)) continue;
    sum.measuredBytes += bytes;
    sum.usedBytes += usedBytes;
    sum.wholeNodes += Number(isWholeNode);
  }
}
