/** All that has been read of the weeks before the window, and how far it was asked for. The first is only added to. */

import { hourMs } from '../../base/foundation/time.ts';
import type { PastRow } from './past-rows.ts';
import type { PoolDay } from './pool-days.ts';

/** A name that another cluster has now, but that had this cluster's nodes before it got its own name. */
export interface LeftName {
  /** Undefined if the question doesn't tell clusters apart. */
  readonly cluster: string | undefined;
  readonly name: string;
  readonly untilMs: number;
}

/** The last complete slot that each kind of query has asked for. */
export type Cursors = Partial<Record<'pods' | 'containers' | 'kills' | 'hours', number>>;

interface Pasts {
  /** The store may have lost the series that showed these renames. */
  readonly leftNames: Map<string, LeftName>;
  /** When the service last began to ask for all weeks. */
  searchedAtMs?: number;
}

export interface WorkloadPasts extends Pasts {
  readonly rows: Map<string, PastRow>;
  readonly cursors: Map<string, Cursors>;
  /** The hour and the clusters for which the service last added the window to the rows. */
  keptWindow?: string;
}

export interface PoolPasts extends Pasts {
  /** By `dayAt`. */
  readonly days: Map<number, readonly PoolDay[]>;
  /** The complete days that were asked for. */
  readonly cursors: Set<number>;
}

export interface LookedBack {
  readonly workloads: WorkloadPasts;
  readonly pools: PoolPasts;
}

export const nothingLookedBack = (): LookedBack => ({
  workloads: { rows: new Map(), cursors: new Map(), leftNames: new Map() },
  pools: { days: new Map(), cursors: new Set(), leftNames: new Map() },
});

/** The service looks back once an hour, so the next search starts within a day. */
const searchEveryMs = 23 * hourMs;

/** A store may have lacked any day when it was asked, so the service asks for all of them again once a day. */
export function rewindDaily(known: WorkloadPasts | PoolPasts, timeMs: number): void {
  if (Math.abs(timeMs - (known.searchedAtMs ?? 0)) < searchEveryMs) return;
  known.cursors.clear();
  known.searchedAtMs = timeMs;
}
