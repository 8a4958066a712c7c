import { enumerate } from '../../base/foundation/words.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { rowsOf } from '../../plan/review/plan-rows.ts';
import { type PlanTotals, planTotalsOf } from '../../plan/review/plan-totals.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { type SavingRow, savingRowsOf } from '../../plan/review/saving-table.ts';
import { type Totals, totalsOf, withPlan } from '../../plan/review/totals.ts';
import { amountsOf } from '../../plan/review/workload-amounts.ts';
import type { PlanRow } from '../../rank/cluster/workloads/plan-row.ts';

/** Such as `namespace shop, kind Job`; undefined for the whole cluster. */
export function scopeText({ filters }: ScopedReview): string | undefined {
  if (filters === undefined) return undefined;
  return Object.entries({
    namespace: filters.namespaces,
    team: filters.teams ?? [],
    kind: filters.kinds,
    workload: filters.workloads ?? [],
    finding: filters.findings,
    search: filters.search ? [`"${filters.search}"`] : [],
    with: filters.subset ? [filters.subset.name] : [],
  })
    .filter(([, names]) => names.length > 0)
    .map(([noun, names]) => `${noun}${names.length > 1 ? 's' : ''} ${enumerate(names, names.length)}`)
    .join(', ');
}

/** The row is empty for a snapshot, which has no plan. */
export function shownRow(workload: WorkloadReview, review: ScopedReview): PlanRow {
  if (review.source === 'snapshot') return {};
  return review.shownRowOf?.(workload.workload) ?? rowsOf(review).get(workload) ?? {};
}

/** Undefined for a snapshot, which has no plan. */
export function plannedTotals(
  review: ScopedReview,
  workloads = review.matching ?? review.workloads,
): PlanTotals | undefined {
  if (review.source === 'snapshot') return undefined;
  return planTotalsOf(workloads.map((one) => shownRow(one, review)));
}

/** The table of unused memory. */
export function savingRowsIn(review: ScopedReview): readonly SavingRow[] {
  return savingRowsOf((review.matching ?? review.workloads).map((one) => shownRow(one, review)));
}

/** Returns the totals that views show. If there is a plan, the freed and added memory are those of its patches. */
export function shownTotals(review: ScopedReview, workloads = review.matching ?? review.workloads): Totals {
  const totals = totalsOf(workloads.map(amountsOf));
  return withPlan(totals, plannedTotals(review, workloads));
}

export function reviewTotals({ workloads, matching = workloads }: ScopedReview): Totals {
  return totalsOf(matching.map(amountsOf));
}
