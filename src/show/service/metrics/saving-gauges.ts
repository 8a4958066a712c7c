/** Gauges for unused memory, and for the effect of patches that several clusters share. */

import { savingReasonIds } from '../../../plan/review/saving-table.ts';
import { isSizedForOthers, type PlanRow, savingsOf } from '../../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { gaugesOf } from './gauge.ts';

interface SavingWorkload {
  readonly summary: WorkloadSummary;
  readonly row: PlanRow;
}

export function savingWorkloads({ workloads, planRows }: Snapshot): readonly SavingWorkload[] {
  return workloads.flatMap((summary) => {
    const row = planRows?.get(workloadKeyText(summary.workload));
    return row === undefined || isRunOfFamily(summary) ? [] : { summary, row };
  });
}

const workload = gaugesOf<SavingWorkload>('namespace', 'workload_kind', 'workload');

export const savingGauges = {
  workloadSaving: workload({
    name: 'evictrank_workload_saving_bytes',
    labels: ['reason'],
    help: `Memory that a lower request would free in all pods of the workload, by what is in its way: ${savingReasonIds.join(', ')}. The part that its patch frees is ready, and the rest has one other reason. The sums equal the table of the review.`,
    samples({ row }, add) {
      for (const { bytes, reason } of savingsOf(row)) add(bytes, reason);
    },
  }),
  workloadSharedChange: workload({
    name: 'evictrank_workload_shared_change_bytes',
    help: 'Replaces evictrank_workload_plan_change_bytes in the patch file of several clusters, which is sized for all that may share a manifest. Only if that differs.',
    samples: ({ row }, add) => isSizedForOthers(row) && add(row.patch?.changeBytes ?? 0),
  }),
  workloadEarlierPeak: workload({
    name: 'evictrank_workload_earlier_peak_bytes',
    help: 'Highest working set of a pod before the window. Only if it holds back a lower request that would be worth a restart.',
    samples: ({ summary, row }, add) =>
      row.held?.reason === 'earlier_peak' && add(summary.lookBack?.peakBytes),
  }),
} as const;
