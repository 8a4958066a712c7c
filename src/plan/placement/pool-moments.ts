/** What pools used and requested through the window, against the nodes that they had at each moment. */

import { hourMs } from '../../base/foundation/time.ts';
import type { BusiestTime, Capacity, CapacityWeek } from '../../rank/cluster/pools/pool-figures.ts';
import { emptyMoment, type PastPool, type PoolMoment, type PoolWeek } from '../../rank/ledger/pool-week.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { enoughRatio } from '../../rank/ranking/window-coverage.ts';

/** The sums over a pool's nodes at one time. The usage is that of pods alone, without system services. */
export interface Moment extends PoolMoment {
  readonly atMs: number;
}

export function podsUsage({ node, pods }: RankedNode): number | undefined {
  if (!node.hasUsageData) return undefined;
  return node.podsWorkingSetBytes ?? pods.reduce((sum, { pod }) => sum + (pod.usageBytes ?? 0), 0);
}

/** What a node uses outside of pods. */
function systemBytesOf(ranked: RankedNode): number | undefined {
  const bytes = (ranked.node.workingSetBytes ?? Number.NaN) - (podsUsage(ranked) ?? Number.NaN);
  return bytes >= 0 ? bytes : undefined;
}

export function medianSystemBytes(nodes: readonly RankedNode[]): number {
  const amounts = nodes.flatMap((node) => systemBytesOf(node) ?? []).sort((a, b) => a - b);
  return amounts[Math.floor((amounts.length - 1) / 2)] ?? 0;
}

/**
 * Some past nodes were measured as a whole, including system services. For each of those, this subtracts the median system
 * usage of `nodes`.
 */
export function momentsOf(past: PastPool | undefined, nodes: readonly RankedNode[]): readonly Moment[] {
  const systemBytes = medianSystemBytes(nodes);
  return Array.from(past?.moments ?? [], ([atMs, moment]) => ({
    atMs,
    ...moment,
    usedBytes: Math.max(0, moment.usedBytes - moment.wholeNodes * systemBytes),
  }));
}

/** @param addedBytes the change of the memory requests at each time. */
export function withAddedRequests(
  moments: readonly Moment[],
  addedBytes: ReadonlyMap<number, number> | undefined,
  maxAddedBytes: number,
): readonly Moment[] {
  if (addedBytes === undefined) return moments;
  return moments.map((moment) => {
    const bytes = Math.min(maxAddedBytes, addedBytes.get(moment.atMs) ?? 0);
    if (!bytes || !moment.requests) return moment;
    const requests = { ...moment.requests, memory: Math.max(0, requestedOf(moment) + bytes) };
    return { ...moment, requests };
  });
}

/** Returns the sums, oldest first. */
export function sumMoments(pools: readonly (readonly Moment[])[]): readonly Moment[] {
  if (pools.length <= 1) return pools[0] ?? [];
  const sums = new Map<number, Moment>();
  for (const moment of pools.flat()) {
    const sum = sums.getOrInsertComputed(
      moment.atMs,
      (): Moment => ({ atMs: moment.atMs, ...emptyMoment() }),
    );
    for (const field of ['nodes', 'allocatableBytes', 'measuredBytes', 'usedBytes', 'wholeNodes'] as const)
      sum[field] += moment[field];
    for (const resource in moment.requests) {
      sum.requests ??= {};
      sum.requests[resource] = (sum.requests[resource] ?? 0) + (moment.requests[resource] ?? 0);
    }
  }
  return [...sums.values()].sort((a, b) => a.atMs - b.atMs);
}

/**
 * During a rollout, old and new pods both hold their requests for a moment. So this lowers the requests of each sample to what
 * the sample before or after it confirms.
 */
export function lastingMoments(moments: readonly Moment[]): readonly Moment[] {
  const sampled = moments.filter(({ requests }) => requests);
  if (sampled.length < 2) return moments;
  let place = -1;
  return moments.map((moment) => {
    let { requests } = moment;
    if (requests === undefined) return moment;
    place++;
    for (const resource in moment.requests) {
      const confirmed = Math.max(
        sampled[place - 1]?.requests?.[resource] ?? 0,
        sampled[place + 1]?.requests?.[resource] ?? 0,
      );
      if (confirmed < (requests[resource] ?? 0)) requests = { ...requests, [resource]: confirmed };
    }
    return requests === moment.requests ? moment : { ...moment, requests };
  });
}

const hourOf = (timeMs: number): number => Math.ceil(timeMs / hourMs);
export const podsAt = ({ requests }: Moment): number => requests?.pods ?? 0;
export const requestedOf = (moment: Moment | undefined): number => moment?.requests?.memory ?? 0;
const isPaired = ({ requests, measuredBytes }: Moment): boolean =>
  requests !== undefined && measuredBytes > 0;
const loadOf = (moment: Moment): number => requestedOf(moment) + moment.usedBytes;

/** Whether moments cover at least a day, with few gaps since the first. */
export function isUnbroken(moments: readonly Moment[], endMs: number, minHours = 24): boolean {
  const hours = new Set(moments.map(({ atMs }) => hourOf(atMs)));
  return hours.size >= enoughRatio * Math.max(minHours, (endMs - (moments[0]?.atMs ?? endMs)) / hourMs);
}

type AmountOf = (moment: Moment, i: number) => number;

/** Returns the last of the moments with the highest amount. */
function highestBy(moments: readonly Moment[], amountOf: AmountOf): Moment | undefined {
  let [best, most]: [Moment | undefined, number] = [undefined, 0];
  for (const [i, moment] of moments.entries()) {
    const amount = amountOf(moment, i);
    if (amount >= most) [best, most] = [moment, amount];
  }
  return best;
}

/** The present is chosen only if it is clearly the highest, so that the reported time doesn't move with each refresh. */
function worstBy(moments: readonly Moment[], now: Moment, amountOf: AmountOf): BusiestTime | undefined {
  const moment = highestBy(moments, (other, i) => amountOf(other, i) * (other === now ? 0.99 : 1));
  if (moment === undefined) return undefined;
  const { atMs, nodes, allocatableBytes, usedBytes } = moment;
  return { atMs, nodes, allocatableBytes, requestedBytes: requestedOf(moment), usageBytes: usedBytes };
}

/** Requests and usage may differ by this share of the allocatable memory. */
export const toleratedRatio = 0.05;

type WeekFigures = Pick<Capacity, 'peakRatio' | 'peakAccuracy' | 'peakRequestedRatio' | 'busiest'>;

/** @param isWhole false if the history is short or has gaps. */
export function weekFigures(past: readonly Moment[], now: Moment, isWhole: boolean): WeekFigures {
  const sumOf = (field: 'measuredBytes' | 'allocatableBytes' | 'wholeNodes'): number =>
    past.reduce((sum, moment) => sum + moment[field], 0);
  if (sumOf('measuredBytes') === 0) return { peakRatio: undefined, peakAccuracy: undefined };
  const all = now.allocatableBytes > 0 ? [...past, now] : past;
  const paired = all.filter(isPaired);
  const hasRequests = paired.some((moment) => moment !== now);
  const lasting = lastingMoments(paired).map((moment, i) => (paired[i] === now ? now : moment));
  const isMeasured = isWhole && sumOf('measuredBytes') >= enoughRatio * sumOf('allocatableBytes');
  const accuracy = sumOf('wholeNodes') > 0 ? 'estimated' : 'measured';
  return {
    peakRatio: all.reduce((most, moment) => Math.max(most, moment.usedBytes / moment.allocatableBytes), 0),
    peakAccuracy: isMeasured ? accuracy : 'at_least',
    peakRequestedRatio: hasRequests
      ? lasting.reduce((max, moment) => Math.max(max, requestedOf(moment) / moment.allocatableBytes), 0)
      : undefined,
    busiest: hasRequests ? worstBy(lasting, now, loadOf) : undefined,
  };
}

/** Returns the moment at which usage was furthest above the requests, if it was clearly above them. */
export function mostOverRequests(past: readonly Moment[], now: Moment): BusiestTime | undefined {
  if (!past.some(({ measuredBytes }) => measuredBytes > 0)) return undefined;
  const paired = [...past, now].filter(isPaired);
  return worstBy(paired, now, (moment, i) => {
    // Usage and requests are scraped separately, so a pod that starts or ends may appear in only one of them.
    const requested = Math.max(requestedOf(paired[i - 1]), requestedOf(moment), requestedOf(paired[i + 1]));
    return (moment.usedBytes - requested) / moment.allocatableBytes - toleratedRatio;
  });
}

/** Whether the requests hardly changed, so that today's placement stands for the whole window. */
export function isSteady(past: readonly Moment[]): boolean {
  const amounts = Float64Array.from(
    past.filter(({ requests }) => requests),
    requestedOf,
  ).sort();
  const outliers = Math.floor(amounts.length / 50);
  return (amounts[outliers] ?? 0) >= 0.9 * (amounts.at(-1 - outliers) ?? 0);
}

/** @param ofCluster the cluster's moments. In an hour that they cover, a pool without moments had no nodes, and gets zeros. */
export function hourlyWeek(
  past: readonly Moment[],
  ofCluster: readonly Moment[],
  { startMs, endMs }: PoolWeek,
): CapacityWeek {
  const byHour = Map.groupBy(past, ({ atMs }) => String(hourOf(atMs)));
  const known = new Set(ofCluster.map(({ atMs }) => hourOf(atMs)));
  const first = hourOf(startMs) + 1;
  const hours = Array.from({ length: hourOf(endMs) - first + 1 }, (_, i) => {
    const hourMoments = byHour.get(String(first + i)) ?? [];
    return (
      highestBy(
        hourMoments.filter(({ requests }) => requests),
        loadOf,
      ) ?? highestBy(hourMoments, loadOf)
    );
  });
  const column = (amountOf: (moment: Moment) => number | null): (number | null)[] =>
    hours.map((moment, i) => {
      if (moment !== undefined) return amountOf(moment);
      return known.has(first + i) ? 0 : null;
    });
  return {
    startMs: (first - 1) * hourMs,
    stepMs: hourMs,
    allocatableBytes: column((moment) => moment.allocatableBytes),
    requestedBytes: column((moment) => (moment.requests ? requestedOf(moment) : null)),
    usageBytes: column((moment) => (moment.measuredBytes > 0 ? moment.usedBytes : null)),
  };
}
