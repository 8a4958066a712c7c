/** The time between two refreshes, in which the history is read and the extras are computed. */

import { setTimeout as delay } from 'node:timers/promises';
import { isHeavyWorkRunning } from '../../base/foundation/heavy-work.ts';

interface RefreshTimes {
  /** The time left of the refresh interval. It is negative if the refresh took longer. */
  readonly leftMs: number;
  /** For how long the refresh has computed. */
  readonly busyMs: number;
  /** For how long the refresh has deferred heavy work, up to one interval. Only large clusters defer it. */
  readonly deferredMs?: number;
}

interface Pause {
  readonly usualMs: number;
  /** The pause can shrink to this if a first result arrives during it. */
  readonly shortestMs: number;
}

/** A refresh that computes for less than this holds nothing up. */
const negligibleMs = 3_000;

/**
 * The usual pause is at least half of the refresh's computing time beyond `negligibleMs`, so that even a slow machine keeps up to
 * a third of its time for the history. A pause may end early only once it has lasted three times that computing time.
 */
export function pauseOf({ leftMs, busyMs }: RefreshTimes): Pause {
  const owedMs = Math.max(0, busyMs - negligibleMs);
  const usualMs = Math.max(leftMs, owedMs / 2);
  return { usualMs, shortestMs: Math.min(usualMs, 3 * owedMs) };
}

/** Results that the last refresh still lacked. Each promise resolves when its result first arrives. */
interface AwaitedResults {
  readonly peaks?: Promise<void> | undefined;
  /** The peaks, the history or a late extra. */
  readonly any?: Promise<void> | undefined;
}

/**
 * Waits until the next refresh is due. The first peaks end the pause at once, so that the first ratios appear sooner. Any other
 * first result waits for the shortest pause, which leaves time for the extras.
 */
export async function pauseAfterRefresh(times: RefreshTimes, { peaks, any }: AwaitedResults): Promise<void> {
  const { usualMs, shortestMs } = pauseOf(times);
  const { deferredMs = 0 } = times;
  const usual = Promise.all([delay(usualMs), deferredMs > usualMs && whileHeavyWorkRuns(deferredMs)]);
  const early = Promise.all([delay(shortestMs), any ?? usual]);
  await Promise.race([usual, early, peaks ?? usual]);
}

const pollMs = 100;
/** Light steps run between two pieces of heavy work, so it counts as finished only after this time. */
const longestGapMs = 1_000;

/**
 * Waits while heavy work runs, for at most `mostMs`. If refreshes fill their interval, only one piece of heavy work would
 * otherwise run after each, and reading a week of history would take hours.
 */
async function whileHeavyWorkRuns(mostMs: number): Promise<void> {
  const endMs = performance.now() + mostMs;
  for (let idleMs = 0; idleMs < longestGapMs && performance.now() < endMs;) {
    await delay(pollMs);
    idleMs = isHeavyWorkRunning() ? 0 : idleMs + pollMs;
  }
}
