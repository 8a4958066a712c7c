/** The new requests that a report shows. */

import { advisedChange } from '../../explain/sizing/plan-entry.ts';
import { flaggedCutOf } from '../../plan/review/flagged-cut.ts';
import { entryOf } from '../../plan/review/plan.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import type { Report } from './report.ts';

export function advisedRequestOf(workload: WorkloadReview, report: Report): number | undefined {
  const entry = entryOf(workload, report);
  const advised = report.source === 'snapshot' ? workload.recommendation : entry && advisedChange(entry);
  return advised?.requestBytes ?? flaggedCutOf(workload, report)?.requestBytes;
}

export function isLowered(workload: WorkloadReview, report: Report): boolean {
  return (advisedRequestOf(workload, report) ?? Infinity) < (workload.requestBytes ?? 0);
}

/** Returns the lower request, if the workload has one, and the days to draw next to it. */
export function drawnCutOf(workload: WorkloadReview, report: Report): number | undefined {
  return workload.lookBack?.row && isLowered(workload, report)
    ? advisedRequestOf(workload, report)
    : undefined;
}
