import { workloadKeyText } from '../cluster/workloads/workload.ts';
import type { Snapshot } from './snapshot.ts';
import type { ScaledToZeroWorkload } from './workload-size.ts';

/** Lists the workloads that have no pod now. A family with a current run is left out, because that run counts in its place. */
export function idleWorkloads({
  workloads = [],
  scaledToZero = [],
}: Partial<Pick<Snapshot, 'workloads' | 'scaledToZero'>>): readonly ScaledToZeroWorkload[] {
  const running = new Set(workloads.flatMap(({ family }) => (family ? workloadKeyText(family) : [])));
  return scaledToZero.filter(({ workload }) => !running.has(workloadKeyText(workload)));
}
