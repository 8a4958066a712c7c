/** Where the unused memory is. Workloads whose request can't be lowered have no series. */

import { savingReasonIds } from '../../../plan/review/saving-table.ts';
import type { Saving } from '../../../rank/cluster/workloads/savings.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { gaugesOf } from './gauge.ts';

interface SavingWorkload {
  readonly summary: WorkloadSummary;
  readonly saving: Saving;
}

export function savingWorkloads({ workloads, gains }: Snapshot): readonly SavingWorkload[] {
  return workloads.flatMap((summary) => {
    const saving = gains?.get(workloadKeyText(summary.workload))?.saving;
    return saving === undefined || isRunOfFamily(summary) ? [] : { summary, saving };
  });
}

const workload = gaugesOf<SavingWorkload>('namespace', 'workload_kind', 'workload');

export const savingGauges = {
  workloadSaving: workload({
    name: 'evictrank_workload_saving_bytes',
    labels: ['reason'],
    help: `Memory that a lower request would free in all pods of the workload, if nothing were in its way. The reason says what is: ${savingReasonIds.join(', ')}. The sums equal the table of the review.`,
    samples: ({ saving }, add) => add(saving.bytes, saving.reason),
  }),
  workloadEarlierPeak: workload({
    name: 'evictrank_workload_earlier_peak_bytes',
    help: 'Highest working set of a pod before the window. Only if it holds back a lower request that would be worth a restart.',
    samples: ({ summary, saving }, add) =>
      saving.reason === 'earlier_peak' && add(summary.lookBack?.peakBytes),
  }),
} as const;
