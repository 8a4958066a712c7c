/** A pool keeps room for its highest usage before the window. The requests of that time don't count, because they may be changed since. */

import type { Removal } from '../../rank/cluster/pools/pool-figures.ts';
import { dayAt, type PoolDay } from '../../rank/ledger/pool-days.ts';
import { emptyMoment } from '../../rank/ledger/pool-week.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { ModelNode } from '../rehearsal/model.ts';
import { type Moment, medianSystemBytes } from './pool-moments.ts';
import { total, withoutGoneDaemons } from './pool-sums.ts';

interface PoolToday {
  readonly name: string;
  readonly nodes: readonly RankedNode[];
  readonly measured: readonly Moment[];
  readonly now: Moment;
}

/** A pool or a cluster that is gone may have been replaced by this one. */
interface Names {
  readonly taints: readonly string[];
  readonly pools: readonly string[];
  readonly clusters: readonly string[];
}

export interface EarlierUsage {
  /** The pool's highest usage before the window, if that is higher than any in it. */
  readonly earlierPeak?: Moment | undefined;
  /** On how many days its usage is known, the window included. It is set if the earlier weeks were read. */
  readonly knownDays?: number | undefined;
}

export function earlierUsageOf(pool: PoolToday, all: readonly PoolDay[], today: Names): EarlierUsage {
  const cluster = pool.nodes[0]?.node.cluster ?? '';
  const ofCluster = withPredecessors(all, 'cluster', cluster, (one) => !today.clusters.includes(one.cluster));
  const days = withPredecessors(
    ofCluster,
    'pool',
    pool.name,
    (one) => !today.pools.includes(one.pool) && today.taints.includes(one.taints),
  );
  const systemBytes = medianSystemBytes(pool.nodes);
  const earlier = days.map(
    ({ atMs, nodes, usedBytes, wholeNodes }): Moment => ({
      ...emptyMoment(),
      atMs,
      nodes,
      usedBytes: usedBytes - wholeNodes * systemBytes,
    }),
  );
  const highest = (moments: readonly Moment[]): Moment =>
    withoutGoneDaemons(moments, pool.now, pool.nodes)
      .map((one) => ({ ...one, nodes: Math.min(one.nodes, pool.now.nodes) }))
      .reduce((most, one) => (one.usedBytes > most.usedBytes ? one : most), pool.now);
  const peak = highest(earlier);
  const dates = new Set([...days, ...pool.measured].map(({ atMs }) => dayAt(atMs)));
  return {
    earlierPeak: peak.usedBytes > highest(pool.measured).usedBytes ? peak : undefined,
    // The first date and the last make up one day.
    knownDays: Math.max(1, dates.size - 1),
  };
}

/** The days of a cluster or pool, and all days of those that it may have replaced, unless it ran alongside them all along. */
function withPredecessors(
  all: readonly PoolDay[],
  field: 'cluster' | 'pool',
  name: string,
  mayBeReplaced: (day: PoolDay) => boolean,
): PoolDay[] {
  const own = all.filter((one) => one[field] === name);
  const ownDays = new Set(own.map(({ atMs }) => dayAt(atMs)));
  const others = all.filter((one) => one[field] !== name && mayBeReplaced(one));
  return own.concat(
    [...Map.groupBy(others, (one) => one[field]).values()]
      .filter((days) => days.some(({ atMs }) => !ownDays.has(dayAt(atMs))))
      .flat(),
  );
}

/**
 * Shortens an offer until the nodes that stay hold the earlier peak, also if the largest of them fails.
 * @param nodes all that the offer was rehearsed with.
 */
export function withRoomForEarlierPeak(
  removal: Removal,
  pool: PoolToday & EarlierUsage,
  nodes: readonly ModelNode[],
): Removal {
  const { earlierPeak: peak, now } = pool;
  if (peak === undefined) return removal;
  function holdsWithout(gone: readonly string[]): boolean {
    const sizes = nodes.flatMap(({ name, usableBytes }) => (gone.includes(name) ? [] : usableBytes));
    const [needed] = withoutGoneDaemons([peak as Moment], { ...now, nodes: sizes.length - 1 }, pool.nodes);
    return total(sizes, (bytes) => bytes) - Math.max(...sizes) >= (needed?.usedBytes ?? 0);
  }
  let count = removal.afterPlan.length;
  while (count > 0 && !holdsWithout(removal.afterPlan.slice(0, count))) count--;
  if (count === removal.afterPlan.length) return removal;
  const afterPlan = removal.afterPlan.slice(0, count);
  const earlierPeak = {
    usedBytes: peak.usedBytes,
    atMs: peak.atMs,
    keptNodes: removal.afterPlan.length - count,
  };
  return {
    ...removal,
    nodes: removal.nodes.slice(0, count),
    afterPlan,
    afterPlanBytes: total(nodes, ({ name, allocatable: [bytes] }) => (afterPlan.includes(name) ? bytes : 0)),
    limit: count <= removal.nodes.length ? { kind: 'earlier_usage' } : removal.limit,
    earlierPeak,
  };
}
