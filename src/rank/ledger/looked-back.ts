import type { NamedPeaks } from './named-peaks.ts';
import type { PoolDay } from './pool-days.ts';

/** All that has been read of the weeks before the window. */
export interface LookedBack {
  readonly workloads: Map<string, NamedPeaks>;
  /** Only days that are over, by `dayAt`. */
  readonly pools: Map<number, readonly PoolDay[]>;
}
