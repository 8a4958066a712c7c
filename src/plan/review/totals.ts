import { count } from '../../base/foundation/words.ts';
import type { PlanAmounts } from './plan-totals.ts';

/** What a workload adds to the totals, for all its pods. */
export interface WorkloadAmounts {
  readonly replicas: number;
  readonly requestedBytes?: number | null | undefined;
  /** What the most pods that it had at once in the last day request. */
  readonly dailyRequestedBytes?: number | null | undefined;
  /** What the recommendation adds. The amount is negative if it frees memory. */
  readonly changeBytes?: number | null | undefined;
}

/** A sum is null if none of its parts is known. */
export interface Totals {
  /** The number of workloads with pods. The others request nothing now. */
  readonly workloads: number;
  readonly pods: number;
  readonly requestedBytes: number | null;
  /** Workloads that `requestedBytes` leaves out, because a request is unknown. */
  readonly unknownRequests: number;
  /** The requests of the pods that the freed and added memory count. */
  readonly dailyRequestedBytes: number | null;
  readonly freedBytes: number | null;
  readonly addedBytes: number | null;
}

/** The totals of reports, API and page. */
export function totalsOf(workloads: readonly WorkloadAmounts[]): Totals {
  const running = workloads.filter(({ replicas }) => replicas > 0);
  const requests = running.flatMap(({ requestedBytes }) => requestedBytes ?? []);
  const changes = workloads.flatMap(({ changeBytes }) => changeBytes ?? []);
  const sum = (parts: readonly number[]): number | null =>
    parts.length === 0 && running.length > 0 ? null : parts.reduce((total, part) => total + part, 0);
  return {
    workloads: running.length,
    pods: running.reduce((total, { replicas }) => total + replicas, 0),
    requestedBytes: sum(requests),
    unknownRequests: running.length - requests.length,
    dailyRequestedBytes: sum(workloads.flatMap(({ dailyRequestedBytes }) => dailyRequestedBytes ?? [])),
    freedBytes: sum(changes.map((bytes) => Math.max(0, -bytes))),
    addedBytes: sum(changes.map((bytes) => Math.max(0, bytes))),
  };
}

/** Replaces what all recommendations would free and add with what the patches do. Unknown amounts stay unknown. */
export function withPlan(totals: Totals, plan: PlanAmounts | undefined): Totals {
  if (plan === undefined || totals.freedBytes === null) return totals;
  return { ...totals, freedBytes: plan.freedBytes, addedBytes: plan.addedBytes };
}

export function aboveLimitText(workloads: number): string {
  return `The recommended request is above the memory limit in ${count(workloads, 'workload')}: raise the limit too.`;
}
