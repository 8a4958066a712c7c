/** The one rule for "near eviction". A node's state, its metric, the alert and the backtest all follow from it. */
import { nearestThreshold, subtract } from '../kubelet/headroom.ts';
import type { RankedNode } from './snapshot.ts';

/** With more headroom than this share of its capacity, a node is never near an eviction. */
export const nearShare = 0.25;

/** With less, a node is near an eviction even without growth. It must not exceed `tightRatio`. */
const lowShare = 0.03;

/** Growth is measured over both, and the slower one counts: it must have lasted, and must not have stopped. */
export const spanMinutes = [10, 30] as const;
const horizonMinutes = 60;
const negligibleShare = 0.1;

/** Growth over each of `spanMinutes`; undefined = no data at its start. */
export type Grown = readonly (number | undefined)[];

export interface GrowingContainer {
  readonly grownBytes: Grown;
  /** Left until its own memory limit. */
  readonly roomBytes: number;
}

/** How much more memory a node uses in an hour, if the recent growth continues. */
export interface Growth {
  /** Without regard to limits. */
  readonly hourlyBytes: number;
  /** With every container stopping at its own limit. */
  readonly expectedBytes: number;
  /** The part of `hourlyBytes` from containers that reach their own limit within the hour. */
  readonly endingBytes: number;
}

export interface MemoryMargin {
  /** Until the first threshold, hard or soft. */
  readonly headroomBytes: number;
  readonly capacityBytes: number;
  readonly growth?: Growth | undefined;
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

/** @param grownBytes by how much the headroom fell. Returns undefined if that is unknown. */
export function projectGrowth(
  grownBytes: Grown,
  containers: readonly GrowingContainer[] = [],
): Growth | undefined {
  const projections = spanMinutes.flatMap((minutes, span): Growth[] => {
    if (grownBytes[span] === undefined) return [];
    const hourly = (grown: Grown): number => Math.round(((grown[span] ?? 0) * horizonMinutes) / minutes);
    const ending = containers.filter((container) => hourly(container.grownBytes) > container.roomBytes);
    const endingBytes = ending.reduce((sum, container) => sum + hourly(container.grownBytes), 0);
    const roomBytes = ending.reduce((sum, container) => sum + container.roomBytes, 0);
    const hourlyBytes = hourly(grownBytes);
    const otherBytes = hourlyBytes - endingBytes;
    // Growth that is almost all theirs ends when they are killed at their limits, which frees their memory.
    const isTheirs = otherBytes > 0 && otherBytes < negligibleShare * endingBytes;
    const shareOfHour = isTheirs ? roomBytes / endingBytes : 1;
    return [{ hourlyBytes, expectedBytes: Math.round(roomBytes + shareOfHour * otherBytes), endingBytes }];
  });
  if (projections.length === 0) return undefined;
  const least = (field: keyof Growth): number => Math.min(...projections.map((one) => one[field]));
  return {
    hourlyBytes: least('hourlyBytes'),
    expectedBytes: least('expectedBytes'),
    endingBytes: least('endingBytes'),
  };
}

/** Whether growth can decide anything, and so is worth querying. */
export function isWithinReach({ headroomBytes, capacityBytes }: MemoryMargin): boolean {
  return headroomBytes < nearShare * capacityBytes;
}

/** Growth uses up the headroom within an hour. */
export function isRunningOut(margin: MemoryMargin): boolean {
  return isWithinReach(margin) && margin.headroomBytes < Math.max(0, margin.growth?.expectedBytes ?? 0);
}

/** Little headroom doesn't count if it is due to growing containers that reach their own limits before the threshold. */
export function isNearEviction(margin: MemoryMargin): boolean {
  const { headroomBytes, capacityBytes, growth } = margin;
  const passingBytes = Math.max(0, Math.min(growth?.endingBytes ?? 0, growth?.hourlyBytes ?? 0));
  return isRunningOut(margin) || headroomBytes + passingBytes < lowShare * capacityBytes;
}

/** Limits can only clear a node that grows and is near an eviction without them. */
export function dependsOnLimits(margin: MemoryMargin): boolean {
  return margin.headroomBytes >= 0 && (margin.growth?.hourlyBytes ?? 0) > 0 && isNearEviction(margin);
}

/** Undefined if the headroom is unknown. */
export function marginOf(
  ranked: Pick<RankedNode, 'node' | 'headroom' | 'softThreshold' | 'growth'>,
): MemoryMargin | undefined {
  const { node, headroom, softThreshold, growth } = ranked;
  const headroomBytes = softThreshold?.headroomBytes ?? nearestThreshold(headroom)?.bytes;
  const capacityBytes = node.capacityBytes ?? node.allocatableBytes ?? 0;
  return headroomBytes === undefined ? undefined : { headroomBytes, capacityBytes, growth };
}

/** Undefined if the headroom is unknown. */
export function isNodeNearEviction(ranked: Parameters<typeof marginOf>[0]): boolean | undefined {
  const margin = marginOf(ranked);
  return margin && isNearEviction(margin);
}

/** Growth could bring the node near an eviction, but is unknown. */
export function lacksGrowth(ranked: Parameters<typeof marginOf>[0]): boolean {
  const margin = marginOf(ranked);
  return margin !== undefined && margin.growth === undefined && isWithinReach(margin);
}
