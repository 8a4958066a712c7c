import { setTimeout as delay } from 'node:timers/promises';
import type { PodEnd } from '../history/pod-end.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { readRecentEnds } from '../sources/history/recent-ends.ts';

/** Searching the history can take long, and new ranks matter most while pods are being evicted. */
const longestWaitMs = 3_000;

/** Resolves to the ends of the last search that has finished. Undefined if there is none, or if it failed. */
export type RecentEndsKeeper = (nowMs: number) => Promise<readonly PodEnd[] | undefined>;

export function createRecentEndsKeeper(
  backend: Backend,
  onError: (error: unknown) => void,
): RecentEndsKeeper {
  let ends: readonly PodEnd[] | undefined;
  let searching: Promise<void> | undefined;
  async function search(nowMs: number): Promise<void> {
    ends = await readRecentEnds(backend, nowMs).catch((error: unknown) => void onError(error));
    searching = undefined;
  }
  return async (nowMs) => {
    searching ??= search(nowMs);
    await Promise.race([searching, delay(longestWaitMs, undefined, { ref: false })]);
    return ends;
  };
}
