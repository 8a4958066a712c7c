import { workloadText } from '../cluster/workload.ts';
import type { RestingWorkload, Snapshot } from './snapshot.ts';

/** Lists the workloads that have no pod now. A family with a current run is left out, because that run counts in its place. */
export function idleWorkloads({
  workloads = [],
  resting = [],
}: Partial<Pick<Snapshot, 'workloads' | 'resting'>>): readonly RestingWorkload[] {
  const running = new Set(workloads.flatMap(({ family }) => (family ? workloadText(family) : [])));
  return resting.filter(({ workload }) => !running.has(workloadText(workload)));
}
