import { workloadKeyText } from '../cluster/workloads/workload.ts';
import type { Snapshot } from './snapshot.ts';
import type { ScaledToZeroWorkload, WorkloadSummary } from './workload-size.ts';

/** Lists the workloads that have no pod now. A family with a current run is left out, because that run counts in its place. */
export function idleWorkloads({
  workloads = [],
  scaledToZero = [],
}: Partial<Pick<Snapshot, 'workloads' | 'scaledToZero'>>): readonly ScaledToZeroWorkload[] {
  const running = new Set(workloads.flatMap(({ family }) => (family ? workloadKeyText(family) : [])));
  return scaledToZero.filter(({ workload }) => !running.has(workloadKeyText(workload)));
}

/** Lists each workload once, with or without pods. The plan and its totals cover these. */
export function reviewedWorkloads(
  snapshot: Pick<Snapshot, 'workloads' | 'scaledToZero'>,
): readonly WorkloadSummary[] {
  return snapshot.workloads.concat(idleWorkloads(snapshot));
}
