/** Gauges for unused memory, open decisions, and the effect of patches that several clusters share. */

import { decisionIn } from '../../../explain/decisions/decide.ts';
import { type Decision, decisionKinds } from '../../../explain/decisions/decision.ts';
import { coveredDays } from '../../../explain/sizing/look-back-text.ts';
import { savingReasonIds } from '../../../plan/review/saving-table.ts';
import { isSizedForOthers, type PlanRow, savingsOf } from '../../../rank/cluster/workloads/plan-row.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { rowIn } from '../../answers/workloads/plan.ts';
import { gaugesOf } from './gauge.ts';

interface SavingWorkload {
  readonly summary: WorkloadSummary;
  readonly row: PlanRow;
  readonly decision: Decision | undefined;
}

export function savingWorkloads(snapshot: Snapshot): readonly SavingWorkload[] {
  if (snapshot.plan === undefined) return [];
  return snapshot.workloads
    .filter((summary) => !isRunOfFamily(summary))
    .map((summary) => ({
      summary,
      row: rowIn(snapshot, summary.workload),
      decision: decisionIn(snapshot, summary),
    }));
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
  workloadCoveredDays: workload({
    name: 'evictrank_workload_covered_days',
    help: 'Days of usage that a lower request covers, including any that its owner skips. Only if evictrank_workload_saving_bytes has the workload.',
    samples: ({ summary, row }, add) => savingsOf(row).length > 0 && add(coveredDays(summary)),
  }),
  workloadDecision: workload({
    name: 'evictrank_workload_decision_bytes',
    labels: ['decision', 'question'],
    help: `Difference between the two answers to a question for the workload's owner, for all its pods. The decision is one of ${decisionKinds.join(', ')}. The wording of the question can change.`,
    samples: ({ decision }, add) => decision && add(decision.effectBytes, decision.kind, decision.question),
  }),
} as const;
