/** The plan of changes. Workloads that can stay as they are have no series. */
import { workloadText } from '../../cluster/workload.ts';
import type { Snapshot, WorkloadSummary } from '../../ranking/snapshot.ts';
import type { PlanEntry } from '../../sizing/plan-entry.ts';
import { gaugesOf } from './gauge.ts';

export interface PlannedWorkload {
  readonly summary: WorkloadSummary;
  /** Undefined if the snapshot has no plan for it. */
  readonly entry: PlanEntry | undefined;
  /** It changed after the plan was made. */
  readonly isPending: boolean;
}

export function plannedWorkloads({ workloads, plan, unplanned }: Snapshot): readonly PlannedWorkload[] {
  return workloads.flatMap((summary) => {
    const key = workloadText(summary.workload);
    const entry = plan?.get(key);
    const isPending = unplanned?.has(key) ?? false;
    return plan !== undefined && entry === undefined && !isPending ? [] : { summary, entry, isPending };
  });
}

/** The request that alerts advise. Undefined if the workload leaks, or its change is unsafe or must be made elsewhere. */
function advisedRequest({ summary, entry }: PlannedWorkload): number | undefined {
  const isOpen = entry?.status === 'ready' || entry?.status === 'needs_decision';
  if (entry === undefined || (isOpen && entry.isRefused)) {
    // A cut needs a plan that finds it safe and admitted.
    const { leak, recommendedRequestBytes = 0, requestBytes = 0 } = summary;
    return leak === undefined && recommendedRequestBytes > requestBytes ? recommendedRequestBytes : undefined;
  }
  return isOpen ? (entry.requestBytes ?? summary.recommendedRequestBytes) : undefined;
}

const workload = gaugesOf<PlannedWorkload>('namespace', 'workload_kind', 'workload');

export const planGauges = {
  workloadPlanStatus: workload({
    name: 'evictrank_workload_plan_status',
    labels: ['status', 'note'],
    help: 'Present if the workload needs a change. The status is ready, needs_decision, set_elsewhere, fix_the_code or unsafe. Unless it is ready, the note says why in words, which can change while the status stays.',
    samples: ({ entry }, add) =>
      entry && add(1, entry.status, entry.status === 'ready' ? '' : (entry.note ?? '')),
  }),
  workloadPlanPending: workload({
    name: 'evictrank_workload_plan_pending',
    help: 'Present if the workload changed after the last plan.',
    samples: ({ isPending }, add) => add(isPending ? 1 : undefined),
  }),
  workloadPlanRequest: workload({
    name: 'evictrank_workload_plan_request_bytes',
    help: 'Request per pod after the patch, if it differs from the recommended one.',
    samples: ({ entry, summary }, add) =>
      add(entry?.requestBytes === summary.recommendedRequestBytes ? undefined : entry?.requestBytes),
  }),
  workloadPlanChange: workload({
    name: 'evictrank_workload_plan_change_bytes',
    help: 'What the patch adds to the requests of all pods; negative if it frees memory. Absent without a patch. The sums are the totals of the review.',
    samples: ({ entry }, add) => add(entry?.requestBytes === undefined ? undefined : entry.changeBytes),
  }),
  workloadAdvisedRequest: workload({
    name: 'evictrank_workload_advised_request_bytes',
    help: 'The new request per pod that alerts advise: that of the plan, if its status is ready or needs_decision. While there is no plan, the recommended request if it is a raise and the workload does not leak.',
    samples(one, add) {
      const bytes = advisedRequest(one);
      if (bytes !== one.summary.requestBytes) add(bytes);
    },
  }),
} as const;
