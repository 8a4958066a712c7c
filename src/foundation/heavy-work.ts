/** Keeps work that needs much memory apart from the refreshes of a large cluster, which have two snapshots in memory. */
import { setTimeout as delay } from 'node:timers/promises';

/** Work that is slow or hangs delays a refresh only by this much. */
const longestWaitMs = 5_000;

let endOfRefresh: Promise<void> | undefined;
const underWay = new Set<Promise<unknown>>();

/** Begins when the heavy work that is under way has ended. No other starts until the refresh is over. */
export function withoutHeavyWork(refresh: () => Promise<void>, waitMs = longestWaitMs): Promise<void> {
  endOfRefresh = Promise.race([Promise.allSettled(underWay), delay(waitMs, undefined, { ref: false })])
    .then(refresh)
    .finally(() => {
      endOfRefresh = undefined;
    });
  return endOfRefresh;
}

export const isHeavyWorkPaused = (): boolean => endOfRefresh !== undefined;

/** It doesn't hold the task once that has started, nor what the task refers to. */
export async function asHeavyWork<Result>(task: () => Promise<Result>): Promise<Result> {
  await endOfRefresh;
  const work: Promise<Result> = task().finally(() => underWay.delete(work));
  underWay.add(work);
  return work;
}
