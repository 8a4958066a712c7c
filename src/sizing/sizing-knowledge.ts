import type { EarlierRequests } from '../cluster/hourly-specs.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import type { InputProblem } from '../cluster/problem.ts';
import { noSizingFacts, type SizingFacts } from '../cluster/workload.ts';
import type { RequestRatios } from './hourly-peaks.ts';
import type { LeakTrend } from './leaks.ts';
import type { RevisionNotes } from './rollbacks.ts';

/** What a recommended request depends on in addition to peaks. */
export interface SizingKnowledge extends SizingFacts {
  /** The worst leak of its pods; undefined if none was found. */
  leakOf(workload: WorkloadKey): LeakTrend | undefined;
  /** The hourly peaks of a workload in the window of this refresh, with added containers, and without removed ones, fixed leaks and rolled-back releases. */
  neededHours(workload: WorkloadKey, hours: readonly number[]): readonly number[];
  /** The same for one of its containers, to which nothing is added. */
  neededContainerHours(workload: WorkloadKey, hours: readonly number[]): readonly number[];
  /** For a window of so many hours. Undefined if all its pods had today's request. */
  requestRatios(workload: WorkloadKey, length: number): RequestRatios | undefined;
  /** Undefined if it was not resized in the window. */
  earlierRequests(pod: Pod): EarlierRequests | undefined;
  /** Undefined if no earlier revision is known to matter. */
  revisionNotes(workload: WorkloadKey): RevisionNotes | undefined;
  /** True if all its OOM kills were due to a leak that is fixed, a release that was rolled back, a container that was removed, or an init container. */
  areKillsFixed(workload: WorkloadKey): boolean;
  /** True if a current pod has a peak above every limit that it had. */
  isPeakAboveLimit(workload: WorkloadKey): boolean;
  readonly problems: readonly InputProblem[];
}

export const noSizingKnowledge: SizingKnowledge = {
  ...noSizingFacts,
  leakOf: () => undefined,
  isPeakAboveLimit: () => false,
  areKillsFixed: () => false,
  revisionNotes: () => undefined,
  neededHours: (_workload, hours) => hours,
  neededContainerHours: (_workload, hours) => hours,
  requestRatios: () => undefined,
  earlierRequests: () => undefined,
  problems: [],
};
