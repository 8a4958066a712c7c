import type { HourlyGrowth, RowSignal } from './signal-row.ts';

/** How much is left of a signal, and where that is heading. */
export interface Trend {
  /** What is left until the first threshold, hard or soft. */
  readonly headroom: number;
  readonly capacity: number;
  readonly growth?: HourlyGrowth | undefined;
  /** True for disks. Garbage collection keeps a healthy disk just above its threshold, so little headroom alone means nothing. */
  readonly isCollected?: boolean;
}

export interface TimedTrend extends Trend {
  readonly atMs: number;
}

/** What the store shows of the last hour, oldest first. */
export type PastTrends = Readonly<Partial<Record<RowSignal, readonly TimedTrend[]>>>;
