/**
 * Keeps work that needs much memory apart from the refreshes of a large cluster. A refresh has two snapshots in memory, so
 * reading history or making the plan at the same time could fill the heap.
 *
 * Such work is cut into pieces, each wrapped in `asHeavyWork`. A piece that is submitted during a refresh starts when that
 * refresh ends, and a refresh first waits for the pieces that are running. Several pieces can run at once. Heavy work thus
 * advances only between refreshes, and the service extends a short pause while `isHeavyWorkRunning` (show/service/refresh-pause.ts).
 * Commands and small clusters never call `withoutHeavyWork`, so their pieces start at once.
 *
 * If a piece fails, only its caller gets the error. If it is slow or hangs, the refresh starts after five seconds anyway and
 * overlaps with it, because fresh ranks matter more than spare memory. No later refresh waits for that piece again.
 */
import { setTimeout as delay } from 'node:timers/promises';

const longestWaitMs = 5_000;

let endOfRefresh: Promise<void> | undefined;
const runningPieces = new Set<Promise<unknown>>();

/** Runs a refresh once the running pieces have ended, and defers new ones until it is over. `refresh` must not reject. */
export function withoutHeavyWork(refresh: () => Promise<void>, waitMs = longestWaitMs): Promise<void> {
  endOfRefresh = Promise.race([Promise.allSettled(runningPieces), delay(waitMs, undefined, { ref: false })])
    .then(() => runningPieces.clear())
    .then(refresh)
    .finally(() => {
      endOfRefresh = undefined;
    });
  return endOfRefresh;
}

export const isHeavyWorkDeferred = (): boolean => endOfRefresh !== undefined;

export const isHeavyWorkRunning = (): boolean => runningPieces.size > 0;

/** Runs a piece of heavy work. No reference to `task` is kept after its start, so what it refers to can be freed. */
export async function asHeavyWork<Result>(task: () => Promise<Result>): Promise<Result> {
  await endOfRefresh;
  const piece: Promise<Result> = task().finally(() => runningPieces.delete(piece));
  runningPieces.add(piece);
  return piece;
}
