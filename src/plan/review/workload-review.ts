import type { HeldCut } from '../../rank/cluster/workloads/workload-figures.ts';
import type { Finding } from './findings.ts';
import type { PatchReach } from './patch-reach.ts';
import type { workloadFindings } from './workload-findings.ts';
import type { Alternative, SizedWorkload } from './workload-sizing.ts';

export interface WorkloadReview extends SizedWorkload {
  readonly findings: readonly Finding<keyof typeof workloadFindings>[];
  readonly isInDanger: boolean;
  readonly smallestNodeBytes?: number;
  readonly alternatives?: readonly Alternative[];
  readonly withRaisedLimits?: SizedWorkload | undefined;
  readonly reach: PatchReach;
  /** True for a StatefulSet that is known to have no persistent volume, like the default Prometheus of kube-prometheus-stack. */
  readonly lacksClaim?: boolean;
  readonly heldCut?: HeldCut;
  /** What all its pods would free, if an earlier peak or a lack of evidence holds a cut back. */
  readonly unprovenBytes?: number;
}
