import { setTimeout as delay } from 'node:timers/promises';
import { recentMs } from '../dangers/danger.ts';
import type { PodEnd } from '../history/pod-end.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { findEndHistory } from '../sources/history/series-ends.ts';
import type { LedgerReader } from '../sources/ledger/reader.ts';

/** Searching the history can take long, and new ranks matter most while pods are being evicted. */
const longestWaitMs = 3_000;

/** Resolves to the evictions of the last search that has finished, and the kills of the ledger. Undefined if either is unknown. */
export type RecentEndsReader = (nowMs: number) => Promise<readonly PodEnd[] | undefined>;

export function createRecentEndsReader(
  backend: Backend,
  ledger: Pick<LedgerReader, 'killsSince'>,
  onError: (error: unknown) => void,
): RecentEndsReader {
  let evictions: readonly PodEnd[] | undefined;
  let searching: Promise<void> | undefined;
  async function search(nowMs: number): Promise<void> {
    evictions = await findEndHistory(backend, { sinceMs: nowMs - recentMs, nowMs }).then(
      (history) => history.evictions,
      (error: unknown) => void onError(error),
    );
    searching = undefined;
  }
  return async (nowMs) => {
    searching ??= search(nowMs);
    await Promise.race([searching, delay(longestWaitMs, undefined, { ref: false })]);
    const kills = ledger.killsSince(nowMs - recentMs);
    return evictions && kills && [...evictions, ...kills];
  };
}
