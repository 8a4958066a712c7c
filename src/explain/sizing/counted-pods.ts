import { count } from '../../base/foundation/words.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';

/**
 * Returns how many pods count in the memory that a workload's change frees or adds. A CronJob counts with one pod, so that its
 * amount is the same during a run and between runs. So does a workload that is scaled to zero.
 */
export function countedPods({ workload, replicas }: Pick<WorkloadSummary, 'workload' | 'replicas'>): number {
  return workload.kind === 'CronJob' ? 1 : Math.max(1, replicas);
}

/** Completes "frees 2 GiB in". */
export function countedPodsText({
  workload,
  replicas,
}: Pick<WorkloadSummary, 'workload' | 'replicas'>): string {
  return workload.kind === 'CronJob' || replicas === 0 ? 'each pod' : count(replicas, 'pod');
}
