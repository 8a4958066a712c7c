/** A seed has two weeks: one of history, and one in which the service runs. */
import { hourMs, minuteMs, weekMs } from '../../../demo/cluster/units.ts';
import type { Random } from '../simulation/random.ts';

export interface Calendar {
  /** The first sample. */
  readonly firstMs: number;
  /** The first refresh. */
  readonly startMs: number;
  /** The last refresh. */
  readonly endMs: number;
  /** Divides a day, so that a pause within the hold of an alert stays within it. */
  readonly refreshMs: number;
}

/** What the parts of a week are drawn from. */
export interface Draw extends Calendar {
  readonly random: Random;
}

const mondayMs = Date.parse('2026-03-09T00:00:00Z');

/** Refreshes take most of the time, so only some seeds have many. */
function refreshHours(seed: number): number {
  if (seed % 25 === 0) return 3;
  return seed % 5 === 0 ? 12 : 24;
}

export function calendarOf(seed: number, random: Random): Calendar {
  const startMs = mondayMs + random.between(0, 167) * hourMs + random.pick([10, 20, 30, 50]) * minuteMs;
  return {
    firstMs: startMs - weekMs - 2 * hourMs,
    startMs,
    endMs: startMs + weekMs,
    refreshMs: refreshHours(seed) * hourMs,
  };
}

/**
 * Shortly after a refresh between two days of the service's week. A deadline in whole days then has a refresh that is just
 * early enough for a rule's wait, so that rare refreshes don't make an alert late.
 */
export function afterRefresh(
  { random, startMs, refreshMs }: Draw,
  firstDay: number,
  lastDay: number,
): number {
  const perDay = (24 * hourMs) / refreshMs;
  return startMs + random.between(firstDay * perDay, lastDay * perDay) * refreshMs + 40 * minuteMs;
}

const reviewIntervalMs = 6 * hourMs;

/** The times at which a review may take place. */
export function reviewTimes({ startMs }: Calendar): number[] {
  return Array.from({ length: weekMs / reviewIntervalMs }, (_, i) => startMs + i * reviewIntervalMs);
}

/** The start of some work on nodes, which is over before the next review. */
export function maintenanceTime(draw: Draw): number {
  return draw.random.pick(reviewTimes(draw)) + 40 * minuteMs;
}
