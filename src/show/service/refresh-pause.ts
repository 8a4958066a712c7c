/** The time between two refreshes, in which the history is read and the extras are computed. */

import { setTimeout as delay } from 'node:timers/promises';
import { isHeavyWorkRunning } from '../../base/foundation/heavy-work.ts';

interface RefreshTimes {
  /** Of the refresh interval; negative if the refresh took longer. */
  readonly leftMs: number;
  /** For how long the refresh has computed. */
  readonly busyMs: number;
  /** For how long the refresh has deferred heavy work, up to one interval. Only a large cluster has it. */
  readonly deferredMs?: number;
}

interface Pause {
  readonly usualMs: number;
  /** If a first result arrives meanwhile. */
  readonly shortestMs: number;
}

/** A refresh that computes for less than this holds nothing up. */
const negligibleMs = 3_000;

/** Even a slow machine keeps up to a third of its time for the history, and an early refresh leaves it more. */
export function pauseOf({ leftMs, busyMs }: RefreshTimes): Pause {
  const owedMs = Math.max(0, busyMs - negligibleMs);
  const usualMs = Math.max(leftMs, owedMs / 2);
  return { usualMs, shortestMs: Math.min(usualMs, 3 * owedMs) };
}

/** First results that the last refresh lacked. Each resolves when it is there. */
interface AwaitedResults {
  readonly peaks?: Promise<void> | undefined;
  /** The peaks, the history or a late extra. */
  readonly any?: Promise<void> | undefined;
}

/** The shortest pause is time for the extras, so the first ratios don't wait for its end. */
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

/** If refreshes fill their interval, heavy work would get only one piece done after each, and the week would take hours. */
async function whileHeavyWorkRuns(mostMs: number): Promise<void> {
  const endMs = performance.now() + mostMs;
  for (let idleMs = 0; idleMs < longestGapMs && performance.now() < endMs; ) {
    await delay(pollMs);
    idleMs = isHeavyWorkRunning() ? 0 : idleMs + pollMs;
  }
}
