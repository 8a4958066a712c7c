import type { EarlierTemplate } from './earlier-templates.ts';
import type { NamedPeaks } from './named-peaks.ts';
import type { PoolDay } from './pool-days.ts';

/** The earlier hours of the pods with one workload's names. */
export interface EarlierHours {
  readonly lastHour: number;
  readonly templates: readonly EarlierTemplate[];
}

export interface WorkloadPasts {
  readonly peaks: Map<string, NamedPeaks>;
  /** Only for the peaks that matter, by the same keys. */
  readonly hours: Map<string, EarlierHours>;
}

/** All that has been read of the weeks before the window. */
export interface LookedBack {
  readonly workloads: WorkloadPasts;
  /** Only days that are over, by `dayAt`. */
  readonly pools: Map<number, readonly PoolDay[]>;
}

export const noWorkloadPasts = (): WorkloadPasts => ({ peaks: new Map(), hours: new Map() });
