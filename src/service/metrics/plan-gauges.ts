/** The plan of changes. Workloads that can stay as they are have no series. */
import type { WorkloadKey } from '../../cluster/pod.ts';
import { workloadText } from '../../cluster/workload.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import type { PlanEntry } from '../../sizing/plan-entry.ts';
import { gaugesOf } from './gauge.ts';

export interface PlannedWorkload {
  readonly workload: WorkloadKey;
  readonly entry: PlanEntry;
}

export function plannedWorkloads({ workloads, plan }: Snapshot): readonly PlannedWorkload[] {
  if (plan === undefined) return [];
  return workloads.flatMap(({ workload }) => {
    const entry = plan.get(workloadText(workload));
    return entry === undefined ? [] : { workload, entry };
  });
}

const workload = gaugesOf<PlannedWorkload>('namespace', 'workload_kind', 'workload');

export const planGauges = {
  workloadPlanStatus: workload({
    name: 'evictrank_workload_plan_status',
    labels: ['status'],
    help: 'Present if the workload needs a change. The status is ready, needs_decision, set_elsewhere, fix_the_code or unsafe.',
    samples: ({ entry }, add) => add(1, entry.status),
  }),
  workloadPlanChange: workload({
    name: 'evictrank_workload_plan_change_bytes',
    help: 'What the patch of evictrank review adds to the requests of all pods of the workload; negative if it frees memory. Absent without a patch. The sums are the totals of the review.',
    samples: ({ entry }, add) => add(entry.requestBytes === undefined ? undefined : entry.changeBytes),
  }),
} as const;
