/** What `--raise-limits` would add to the plan. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { needsHigherLimit } from '../../plan/review/plan-notes.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import type { Report } from './report.ts';
import { plannedTotals } from './scope.ts';

/**
 * `--raise-limits` is advised only if some workload is not ready without it. The text then also counts the workloads that
 * already have a patch, because the flag raises their limits too.
 */
export function raiseLimitsText(report: Report): string | undefined {
  const raised = (report.matching ?? report.workloads).filter((review) => getsHigherLimit(review, report));
  if (raised.every((review) => entryOf(review, report)?.status === 'ready')) return undefined;
  const addedBytes = raised.reduce((sum, review) => sum + addedByHigherLimit(review, report), 0);
  return sentences(
    `Add --raise-limits for ${count(raised.length, 'workload')} that ${raised.length === 1 ? 'needs' : 'need'} a higher limit.`,
    addedBytes > 0 &&
      `That adds ${plannedTotals(report)?.addedBytes ? 'another ' : ''}${readableBytes(addedBytes)}.`,
    raised.some((review) => entryOf(review, report)?.killFix) &&
      'Without the flag, the limit stays, so the patch stops no OOM kills.',
  ).join(' ');
}

function addedByHigherLimit(review: WorkloadReview, report: Report): number {
  const { killFix, changeBytes = 0 } = entryOf(review, report) ?? {};
  return Math.max(0, (killFix?.changeBytes ?? review.effect?.changeBytes ?? 0) - changeBytes);
}

function getsHigherLimit(review: WorkloadReview, report: Report): boolean {
  const entry = entryOf(review, report);
  if (entry?.killFix) return true;
  if (entry?.status !== 'ready' && entry?.status !== 'needs_decision') return false;
  if (entry.isRefused || entry.heldRaiseNote || review.largeRaise) return false;
  return needsHigherLimit(review);
}
