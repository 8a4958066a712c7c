import { largeRaiseOf } from '../../explain/sizing/large-raise.ts';
import { advisedTotalBytes, isOnlyQuestion, type PlanEntry } from '../../explain/sizing/plan-entry.ts';
import { dueRaiseBytes } from '../../explain/sizing/worth-restart.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';

/**
 * Returns the request that alerts advise. It is undefined if the workload leaks, or if its change is a large raise, is unsafe or
 * must be made elsewhere.
 */
export function advisedRequest(summary: WorkloadSummary, entry: PlanEntry | undefined): number | undefined {
  if (entry?.needsOtherRaise || largeRaiseOf(summary)) return undefined;
  const isOpen = entry?.status === 'ready' || entry?.status === 'needs_decision';
  if (entry === undefined || isOnlyQuestion(entry) || (isOpen && entry.isRefused)) {
    // Advise only a raise here. A lower request needs a plan that finds it safe, and that the API server would admit.
    return summary.leak === undefined ? dueRaiseBytes(summary) : undefined;
  }
  return isOpen ? (advisedTotalBytes(entry) ?? summary.recommendedRequestBytes) : undefined;
}
