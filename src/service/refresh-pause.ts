/** The time between two refreshes, in which the history is read and the extras are computed. */
import { setTimeout as delay } from 'node:timers/promises';

export interface RefreshTimes {
  /** Of the refresh interval; negative if the refresh took longer. */
  readonly leftMs: number;
  /** For how long the refresh has computed. */
  readonly busyMs: number;
}

export interface Pause {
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
export interface AwaitedResults {
  readonly peaks?: Promise<void> | undefined;
  /** The peaks, the history or a late extra. */
  readonly any?: Promise<void> | undefined;
}

/** The shortest pause is time for the extras, so the first ratios don't wait for its end. */
export async function pauseAfterRefresh(times: RefreshTimes, { peaks, any }: AwaitedResults): Promise<void> {
  const { usualMs, shortestMs } = pauseOf(times);
  const usual = delay(usualMs);
  const early = Promise.all([delay(shortestMs), any ?? usual]);
  await Promise.race([usual, early, peaks ?? usual]);
}
