/** The one rule for "near eviction", for any signal. A node's state, its metric, the alert and the backtest all follow from it. */

import { mebibyte } from '../foundation/byte-units.ts';
import { conditionOf } from '../kubelet/conditions.ts';
import { subtract } from '../kubelet/headroom.ts';
import type { Growth, SignalAmounts } from './signal-row.ts';
import { tightAmount } from './signal-state.ts';

/** With more headroom than this share of its capacity, a node is never near an eviction. */
export const nearShare = 0.25;

/** With less, a node is near an eviction even without growth. It must not exceed `tightRatio`. */
const lowShare = 0.03;

/** How far ahead growth counts on a tight disk. */
const collectedHours = 6;

/** Growth is measured over both, and the slower one counts: it must have lasted, and must not have stopped. */
export const spanMinutes = [10, 30] as const;
const horizonMinutes = 60;
const negligibleShare = 0.1;

/** A pod whose files grow by less in an hour is not named for its growth. */
export const notableDiskGrowthBytes = 128 * mebibyte;

/** Growth over each of `spanMinutes`; undefined = no data at its start. */
export type Grown = readonly (number | undefined)[];

export interface GrowingContainer {
  readonly grownBytes: Grown;
  /** Left until its own memory limit. */
  readonly roomBytes: number;
}

/** How much is left of a signal, and where that is heading. */
export interface Trend {
  /** Until the first threshold, hard or soft. */
  readonly headroom: number;
  readonly capacity: number;
  readonly growth?: Growth | undefined;
  /** Garbage collection keeps a healthy disk just above its threshold, so little headroom alone means nothing. */
  readonly isCollected?: boolean;
}

/** @param usedBefore at the start of each span. A container without a known limit can grow without end. */
export function growingContainer(
  usedBytes: number | undefined,
  usedBefore: Grown,
  limitBytes: number | undefined,
): GrowingContainer {
  return {
    grownBytes: usedBefore.map((bytes) => subtract(usedBytes, bytes)),
    roomBytes: Math.max(0, subtract(limitBytes, usedBytes) ?? Number.POSITIVE_INFINITY),
  };
}

/** @param fallen by how much the headroom fell. Returns undefined if that is unknown. */
export function projectGrowth(
  fallen: Grown,
  containers: readonly GrowingContainer[] = [],
): Growth | undefined {
  const projections = spanMinutes.flatMap((minutes, span): Growth[] => {
    if (fallen[span] === undefined) return [];
    const hourly = (grown: Grown): number => Math.round(((grown[span] ?? 0) * horizonMinutes) / minutes);
    const ending = containers.filter((container) => hourly(container.grownBytes) > container.roomBytes);
    const endingBytes = ending.reduce((sum, container) => sum + hourly(container.grownBytes), 0);
    const roomBytes = ending.reduce((sum, container) => sum + container.roomBytes, 0);
    const otherBytes = hourly(fallen) - endingBytes;
    // Growth that is almost all theirs ends when they are killed at their limits, which frees their memory.
    const isTheirs = otherBytes > 0 && otherBytes < negligibleShare * endingBytes;
    const shareOfHour = isTheirs ? roomBytes / endingBytes : 1;
    const expected = Math.round(roomBytes + shareOfHour * otherBytes);
    return [{ hourly: hourly(fallen), expected, ending: endingBytes }];
  });
  if (projections.length === 0) return undefined;
  const least = (field: keyof Growth): number => Math.min(...projections.map((one) => one[field]));
  return { hourly: least('hourly'), expected: least('expected'), ending: least('ending') };
}

/** Whether growth can decide anything, and so is worth querying. */
export function isWithinReach({ headroom, capacity }: Trend): boolean {
  return headroom < nearShare * capacity;
}

/** Growth uses up the headroom within an hour, or within `hours`. */
export function isRunningOut(trend: Trend, hours = 1): boolean {
  return isWithinReach(trend) && trend.headroom < hours * Math.max(0, trend.growth?.expected ?? 0);
}

export function isNearEviction(trend: Trend): boolean {
  return isRunningOut(trend) || isLow(trend);
}

/** Little headroom doesn't count if it is due to growing containers that reach their own limits before the threshold. */
function isLow(trend: Trend): boolean {
  const { headroom, capacity, growth, isCollected } = trend;
  if (isCollected) return headroom < tightAmount(capacity) && isRunningOut(trend, collectedHours);
  const passing = Math.max(0, Math.min(growth?.ending ?? 0, growth?.hourly ?? 0));
  return headroom + passing < lowShare * capacity;
}

/** Limits can only clear a node that grows and is near an eviction without them. */
export function dependsOnLimits(trend: Trend): boolean {
  return trend.headroom >= 0 && (trend.growth?.hourly ?? 0) > 0 && isNearEviction(trend);
}

/** Undefined if the headroom is unknown. */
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

/** Undefined if the headroom is unknown. */
export function isSignalNearEviction(row: SignalAmounts): boolean | undefined {
  const trend = trendOf(row);
  return trend && isNearEviction(trend);
}

/** Growth could bring the signal near an eviction, but is unknown. */
export function lacksGrowth(row: SignalAmounts): boolean {
  const trend = trendOf(row);
  return trend !== undefined && trend.growth === undefined && isWithinReach(trend);
}
