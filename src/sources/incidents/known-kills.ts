/** The part of a search for OOM kills that the service's ledger answers without a query. */

import { hourAt, hourMs } from '../../base/foundation/time.ts';
import type { ScrapedKill } from '../../explain/incidents/kills.ts';
import type { SearchRange } from '../../rank/inputs/incidents/last-samples.ts';
import type { FailedRun } from '../../rank/ledger/ledger.ts';
import type { LedgerReader } from '../ledger/reader.ts';

export interface KnownKills {
  /** `kills` has the kills after this time. Earlier ones are outside the search or the ledger's window. */
  readonly afterMs: number;
  /** Newest first. */
  readonly kills: readonly ScrapedKill[];
  /** Undefined until they have been read. */
  readonly failedRuns?: readonly FailedRun[] | undefined;
}

/** A ledger that is further behind would hide new kills. */
const maxLagMs = 3 * 60_000;

/** Returns undefined unless the ledger is current, and has read the part of the range that is in its window. */
export function knownKillsOf(
  ledger: Pick<LedgerReader, 'killsSince' | 'killsKnownUntilMs' | 'failedRuns'>,
  windowMs: number,
  { sinceMs, nowMs }: SearchRange,
): KnownKills | undefined {
  if ((ledger.killsKnownUntilMs() ?? 0) < nowMs - maxLagMs) return undefined;
  const afterMs = Math.max(sinceMs, hourAt(nowMs - windowMs) * hourMs);
  const kills = ledger.killsSince(afterMs);
  return kills && { afterMs, kills, failedRuns: ledger.failedRuns() };
}
