import type { WorkloadKey } from '../cluster/pod.ts';
import type { InputProblem } from '../cluster/problem.ts';
import { noSizingFacts, type SizingFacts } from '../cluster/workload.ts';
import type { LeakTrend } from './leaks.ts';

/** What a recommended request depends on in addition to peaks. */
export interface SizingKnowledge extends SizingFacts {
  /** The worst leak of its pods; undefined if none was found. */
  leakOf(workload: WorkloadKey): LeakTrend | undefined;
  readonly problems: readonly InputProblem[];
}

export const noSizingKnowledge: SizingKnowledge = { ...noSizingFacts, leakOf: () => undefined, problems: [] };
