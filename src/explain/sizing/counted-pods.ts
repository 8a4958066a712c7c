/** The pods that count in the memory that a change frees or adds. The amount must not depend on the hour of the review. */
import { count } from '../../base/foundation/words.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';

type Counted = Pick<WorkloadSummary, 'workload' | 'replicas' | 'podCounts'>;

/** The running hour, and the 24 before it. */
const hoursOfDay = 25;

function podsOfLastDay({ replicas, podCounts }: Counted): number {
  return Math.max(replicas, ...(podCounts?.hours.subarray(-hoursOfDay) ?? [1]));
}

/** Whether the workload has had no pod for a day. */
export function isIdleAllDay(summary: Counted): boolean {
  return podsOfLastDay(summary) === 0;
}

/** Returns the most pods that it had at once in the last day, or in the window if it was idle all day. */
export function countedPods(summary: Counted): number {
  return podsOfLastDay(summary) || Math.max(1, ...(summary.podCounts?.hours ?? []));
}

/** Returns the part of a change that counts in totals. A workload that was idle all day holds no memory, so its cut frees none. */
export function totaledBytes(change: {
  readonly changeBytes: number;
  readonly isIdleAllDay?: boolean;
}): number {
  return change.isIdleAllDay ? Math.max(0, change.changeBytes) : change.changeBytes;
}

/** Completes "frees 2 GiB in". */
export function countedPodsText(summary: Counted): string {
  const [pods, { workload, replicas }] = [countedPods(summary), summary];
  const text =
    pods === 1 && (workload.kind === 'CronJob' || replicas === 0) ? 'each pod' : count(pods, 'pod');
  return isIdleAllDay(summary) ? `${text} when it runs again` : text;
}
