/** The one rule for "near eviction", for any signal. A node's state, its metric, the alert and the backtest all follow from it. */

import { mebibyte } from '../../base/foundation/byte-units.ts';
import { conditionOf } from '../../base/kubelet/conditions.ts';
import { subtract } from '../../base/kubelet/headroom.ts';
import type { HourlyGrowth, SignalAmounts } from './signal-row.ts';
import { tightAmount } from './signal-state.ts';
import type { Trend } from './trend.ts';

/** With more headroom than this share of its capacity, a node is never near an eviction. */
export const nearShare = 0.25;

/** With less headroom than this share, a node is near an eviction even without growth. It must not exceed `tightRatio`. */
const lowShare = 0.03;

/** How many hours ahead growth is projected on a disk with little headroom. */
const collectedHours = 6;

/**
 * Growth is measured over both spans. The slower rate decides on a warning, so that only growth that has
 * lasted and still continues raises one.
 */
export const spanMinutes = [10, 30] as const;
/** Memory that a pod takes in its first minutes is its normal startup, not growth. */
export const startMinutes = 2;
/**
 * These times, in minutes ago, divide the recent past into two periods. A new container counts as growing
 * only if it grew in both, because the growth in one may be its startup.
 */
export const recentMinutes = [startMinutes, 2 * startMinutes] as const;
/** The shorter span is divided this many minutes ago. A single step of usage is in only one of its two parts. */
export const lastMinutes = 3;
const horizonMinutes = 60;
const negligibleShare = 0.1;

/** A pod whose files grow by less in an hour is not named for its growth. */
export const notableDiskGrowthBytes = 128 * mebibyte;

/** Growth over each of `spanMinutes`; undefined = no data at its start. */
export type GrowthBySpan = readonly (number | undefined)[];

export interface GrowingContainer {
  readonly grownBytes: GrowthBySpan;
  /** The memory that the container took during startup, which doesn't count as growth. */
  readonly startedBytes: GrowthBySpan;
  /** The memory left until the container's own limit. */
  readonly roomBytes: number;
}

/** A container's usage so many minutes ago; undefined = no sample. */
export type UsageAgo = (minutes: number) => number | undefined;

/** A container without a known limit can grow without end. */
export function growingContainer(usedAgo: UsageAgo, limitBytes: number | undefined): GrowingContainer {
  const usedBytes = usedAgo(0);
  const roomBytes = Math.max(0, subtract(limitBytes, usedBytes) ?? Number.POSITIVE_INFINITY);
  if (usedBytes === undefined || !isNewContainer(usedAgo)) {
    const grownBytes = spanMinutes.map((minutes) => subtract(usedBytes, usedAgo(minutes)));
    return { grownBytes, startedBytes: [], roomBytes };
  }
  const rate = recentRate(usedAgo);
  const gained = spanMinutes.map((minutes) => usedBytes - (usedAgo(minutes) ?? 0));
  const grownBytes = spanMinutes.map((minutes, span) =>
    rate === undefined ? undefined : Math.min(gained[span] ?? 0, rate * minutes),
  );
  return {
    grownBytes,
    startedBytes: gained.map((bytes, span) => bytes - (grownBytes[span] ?? 0)),
    roomBytes,
  };
}

export function isNewContainer(usedAgo: UsageAgo): boolean {
  return spanMinutes.some((minutes) => usedAgo(minutes) === undefined);
}

/** Returns the growth in bytes per minute, or undefined if the container is too new. */
function recentRate(usedAgo: UsageAgo): number | undefined {
  const [now, last, first] = [0, ...recentMinutes].map(usedAgo);
  if (now === undefined || last === undefined || first === undefined) return undefined;
  return Math.max(0, Math.min(now - last, last - first)) / startMinutes;
}

/**
 * The fall of the headroom without container startups, but no less than the containers' own growth. A new pod may have replaced
 * one that left, so subtracting its startup alone could hide that growth.
 */
function withoutStarts(fallenBytes: number, containers: readonly GrowingContainer[], span: number): number {
  const sum = (field: 'grownBytes' | 'startedBytes'): number =>
    containers.reduce((total, container) => total + (container[field][span] ?? 0), 0);
  return Math.max(fallenBytes - sum('startedBytes'), Math.min(fallenBytes, sum('grownBytes')));
}

/**
 * Projects the growth of the next hour; undefined if it is unknown.
 * @param fallen by how much the headroom fell in each span.
 */
export function projectGrowth(
  fallen: GrowthBySpan,
  containers: readonly GrowingContainer[] = [],
): HourlyGrowth | undefined {
  const projections = spanMinutes.flatMap((minutes, span): HourlyGrowth[] => {
    const fallenBytes = fallen[span];
    if (fallenBytes === undefined) return [];
    const perHour = (bytes = 0): number => Math.round((bytes * horizonMinutes) / minutes);
    const hourly = perHour(withoutStarts(fallenBytes, containers, span));
    const ending = containers.filter(({ grownBytes, roomBytes }) => perHour(grownBytes[span]) > roomBytes);
    const endingBytes = ending.reduce((sum, { grownBytes }) => sum + perHour(grownBytes[span]), 0);
    const roomBytes = ending.reduce((sum, container) => sum + container.roomBytes, 0);
    const otherBytes = hourly - endingBytes;
    // If almost all growth is from containers that will reach their limits, it ends when they are killed, which frees their
    // memory.
    const endsWithKills = otherBytes > 0 && otherBytes < negligibleShare * endingBytes;
    const shareOfHour = endsWithKills ? roomBytes / endingBytes : 1;
    const expected = Math.round(roomBytes + shareOfHour * otherBytes);
    return [{ hourly, expected, ending: endingBytes }];
  });
  if (projections.length === 0) return undefined;
  const least = (field: 'hourly' | 'expected' | 'ending'): number =>
    Math.min(...projections.map((projection) => projection[field]));
  return { hourly: least('hourly'), expected: least('expected'), ending: least('ending') };
}

/**
 * Adds `recent`, the rate of the shorter span, if it is above `expected`. The time until an eviction is
 * computed from it. `expected` understates fast growth that began within the longer span, and it counts on
 * limits that a container cannot reach before the node is full.
 * @param lastBytes by how much the headroom fell in the `lastMinutes`.
 */
export function withRecentRate(
  growth: HourlyGrowth,
  { headroom }: Pick<Trend, 'headroom'>,
  [fallenBytes = 0]: GrowthBySpan,
  lastBytes = 0,
  containers: readonly GrowingContainer[] = [],
): HourlyGrowth {
  if (Math.min(lastBytes, fallenBytes - lastBytes) <= negligibleShare * fallenBytes) return growth;
  const unstopped = containers.map((container) =>
    container.roomBytes < headroom ? container : { ...container, roomBytes: Number.POSITIVE_INFINITY },
  );
  const recent = projectGrowth([fallenBytes], unstopped)?.expected ?? 0;
  return recent > growth.expected ? { ...growth, recent } : growth;
}

/** Whether all growth was one step that has ended, as when a cache has loaded. A step has no rate. */
export function isPastStep([shorter = 0, longer]: GrowthBySpan, lastBytes: number | undefined): boolean {
  if (shorter <= 0 || longer === undefined || lastBytes === undefined) return false;
  return Math.max(lastBytes, longer - shorter) <= negligibleShare ** 2 * shorter;
}

/** Whether the headroom is small enough for growth to matter, so that growth is worth querying. */
export function isWithinReach({ headroom, capacity }: Trend): boolean {
  return headroom < nearShare * capacity;
}

/** Returns whether growth uses up the headroom within an hour, or within `hours`. */
export function isRunningOut(trend: Trend, hours = 1): boolean {
  return isWithinReach(trend) && trend.headroom < hours * Math.max(0, trend.growth?.expected ?? 0);
}

/** Returns whether growth would use up the headroom within an hour, but containers reach their own limits first. */
export function isStoppedByKill(trend: Trend): boolean {
  const { hourly = 0, ending = 0 } = trend.growth ?? {};
  return ending > 0 && trend.headroom >= 0 && trend.headroom < hourly && !isRunningOut(trend);
}

export function isNearEviction(trend: Trend): boolean {
  return isRunningOut(trend) || isLow(trend);
}

/** Little headroom doesn't count if it is due to growing containers that reach their own limits before the threshold. */
function isLow(trend: Trend): boolean {
  const { headroom, capacity, growth, isCollected } = trend;
  if (isCollected) return headroom < tightAmount(capacity) && isRunningOut(trend, collectedHours);
  const temporaryGrowth = Math.max(0, Math.min(growth?.ending ?? 0, growth?.hourly ?? 0));
  return headroom + temporaryGrowth < lowShare * capacity;
}

/**
 * Returns whether the containers of a node are worth querying. Their limits and startups can only lower the
 * projected growth, so they matter only if the node grows and is near an eviction.
 */
export function dependsOnContainers(trend: Trend): boolean {
  return trend.headroom >= 0 && (trend.growth?.hourly ?? 0) > 0 && isNearEviction(trend);
}

/** Returns undefined if the headroom is unknown. */
export function trendOf({
  signal,
  headroom,
  softHeadroom,
  size = 0,
  growth,
}: SignalAmounts): Trend | undefined {
  const first = softHeadroom ?? headroom;
  const isCollected = conditionOf(signal) === 'DiskPressure';
  return first === undefined ? undefined : { headroom: first, capacity: size, growth, isCollected };
}

/** Returns undefined if the headroom is unknown. */
export function isSignalNearEviction(row: SignalAmounts): boolean | undefined {
  const trend = trendOf(row);
  return trend && isNearEviction(trend);
}

/** Returns whether growth could bring the signal near an eviction, but is unknown. */
export function lacksGrowth(row: SignalAmounts): boolean {
  const trend = trendOf(row);
  return trend !== undefined && trend.growth === undefined && isWithinReach(trend);
}
