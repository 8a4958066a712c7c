/** The plan of changes. Workloads that can stay as they are have no series. */

import { formatAmount } from '../../../base/foundation/byte-text.ts';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { sentences } from '../../../base/foundation/words.ts';
import { decide } from '../../../explain/decisions/decide.ts';
import { decisionText } from '../../../explain/decisions/decision-text.ts';
import { podTotalNote } from '../../../explain/sizing/container-text.ts';
import { countedPods, totaledBytes } from '../../../explain/sizing/counted-pods.ts';
import {
  advisedTotalBytes,
  busierSentence,
  noteSentence,
  type PlanEntry,
} from '../../../explain/sizing/plan-entry.ts';
import { startDoubt } from '../../../explain/sizing/start-check.ts';
import { advisedRequest } from '../../../plan/review/advised-request.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import { isRunOfFamily } from '../../../rank/ranking/workload-size.ts';
import { gaugesOf } from './gauge.ts';
import { minUnusedMib } from './workload-gauges.ts';

interface PlannedWorkload {
  readonly summary: WorkloadSummary;
  /** The workload's entry, or undefined if the snapshot has no plan for it. */
  readonly entry: PlanEntry | undefined;
  /** True if the workload changed after the plan was made. */
  readonly isPending: boolean;
}

export function plannedWorkloads(snapshot: Snapshot): readonly PlannedWorkload[] {
  const { plan, unplanned } = snapshot;
  return snapshot.workloads.flatMap((summary) => {
    const key = workloadKeyText(summary.workload);
    const entry = plan?.get(key);
    const isPending = unplanned?.has(key) ?? false;
    return plan !== undefined && entry === undefined && !isPending ? [] : { summary, entry, isPending };
  });
}

/** The note's amounts change only a few times a week, so they can be in a label. */
function cutNote(planned: PlannedWorkload): string | undefined {
  const { peakBytes, requestBytes = 0, confidence } = planned.summary;
  const advisedBytes = advisedRequest(planned.summary, planned.entry) ?? requestBytes;
  if (
    peakBytes === undefined ||
    (requestBytes - advisedBytes) * countedPods(planned.summary) < minUnusedMib * mebibyte
  )
    return undefined;
  const [peak, request] = [peakBytes, requestBytes].map(formatAmount);
  const advised = `${Math.round(advisedBytes / mebibyte)}Mi`;
  const usage = `It peaked at ${percentText(peakBytes / requestBytes)} of its request (${peak} of ${request}).`;
  const decision = planned.entry?.heldCut && decide(planned.summary, planned);
  const question = sentences(decision && decisionText(decision));
  if (planned.entry?.requestBytes === undefined) {
    const reason = planned.entry?.limitFlag
      ? `Its limit equals its request, and ${startDoubt}.`
      : 'The review has no patch for it.';
    return [usage, reason, ...question].join(' ');
  }
  const total = podTotalNote(planned.entry.containers);
  return sentences(
    usage,
    `Lower the request to ${advised}.`,
    total && noteSentence(total),
    busierSentence(planned.entry),
    ...question,
    confidence && `Confidence: ${confidence}.`,
  ).join(' ');
}

const noteLabel = ({ status, note = '', heldCut }: PlanEntry): string =>
  status === 'ready' && !heldCut ? '' : note;

const workload = gaugesOf<PlannedWorkload>('namespace', 'workload_kind', 'workload');

export const planGauges = {
  workloadPlanStatus: workload({
    name: 'evictrank_workload_plan_status',
    labels: ['status', 'note'],
    help: '1 if the review recommends a change for a workload that has pods. The status is ready, needs_decision, set_elsewhere, fix_the_code or unsafe. The label note says why a change is not ready, or asks about an earlier peak, and its wording can change.',
    samples: ({ entry, summary }, add) =>
      entry && summary.replicas > 0 && add(1, entry.status, noteLabel(entry)),
  }),
  workloadIdlePlanStatus: workload({
    name: 'evictrank_workload_idle_plan_status',
    labels: ['status', 'note'],
    help: 'The same as evictrank_workload_plan_status, for a workload that has no pod now, and for a family of runs.',
    samples: ({ entry, summary }, add) =>
      entry && summary.replicas === 0 && add(1, entry.status, noteLabel(entry)),
  }),
  workloadPlanPending: workload({
    name: 'evictrank_workload_plan_pending',
    help: '1 if the workload changed after the recommended changes were last computed, so that it has no status yet.',
    samples: ({ isPending }, add) => add(isPending ? 1 : undefined),
  }),
  workloadPlanRequest: workload({
    name: 'evictrank_workload_plan_request_bytes',
    help: "Request per pod that the review's patch sets, or that must be set elsewhere. Only if that differs from the recommended request, for example because the limit is lower.",
    samples({ entry, summary }, add) {
      const bytes = entry?.status === 'set_elsewhere' ? advisedTotalBytes(entry) : entry?.requestBytes;
      if (bytes !== summary.recommendedRequestBytes) add(bytes);
    },
  }),
  workloadPlanChange: workload({
    name: 'evictrank_workload_plan_change_bytes',
    help: "Memory that the review's patch adds to the requests of the most pods that the workload had at once in the last day; negative if it frees memory. A lower request counts as 0 if it had no pod in that day, or has stopped for good. Absent without a patch. The sums equal the totals of the review, except where evictrank_workload_shared_change_bytes replaces it.",
    samples: ({ entry, summary }, add) =>
      entry?.requestBytes !== undefined && !isRunOfFamily(summary) && add(totaledBytes(entry)),
  }),
  workloadCutNote: workload({
    name: 'evictrank_workload_cut_info',
    labels: ['note'],
    help: `Always 1. The note has the ratio, peak and requests for the alert, if the advised request frees at least ${minUnusedMib} MiB. It names the new request only if the review has a patch.`,
    samples(planned, add) {
      const note = cutNote(planned);
      if (note !== undefined) add(1, note);
    },
  }),
  workloadAdvisedRequest: workload({
    name: 'evictrank_workload_advised_request_bytes',
    help: "New request per pod that alerts advise. It is the review's amount, if the status is ready or needs_decision, except for a raise that waits for a decision. Until statuses are computed, alerts advise only higher requests, and none for a leak.",
    samples(planned, add) {
      const bytes = advisedRequest(planned.summary, planned.entry);
      if (bytes !== planned.summary.requestBytes) add(bytes);
    },
  }),
} as const;
