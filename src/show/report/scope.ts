import { enumerate } from '../../base/foundation/words.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { entryOf } from '../../plan/review/plan.ts';
import { type PlanTotals, planTotalsOf } from '../../plan/review/plan-totals.ts';
import { type SavingRow, savingRowsOf } from '../../plan/review/saving-table.ts';
import { type Gains, gainsOf } from '../../plan/review/savings.ts';
import { type Totals, totalsOf, withPlan } from '../../plan/review/totals.ts';
import { amountsOf } from '../../plan/review/workload-amounts.ts';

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
  })
    .filter(([, names]) => names.length > 0)
    .map(([noun, names]) => `${noun}${names.length > 1 ? 's' : ''} ${enumerate(names, names.length)}`)
    .join(', ');
}

/** Undefined for a snapshot, which has no plan. */
export function plannedTotals(
  review: ScopedReview,
  workloads = review.matching ?? review.workloads,
): PlanTotals | undefined {
  if (review.source === 'snapshot') return undefined;
  const gains = gainsOf(review);
  return planTotalsOf(workloads.map((one) => ({ ...gains.get(one), entry: entryOf(one, review) })));
}

/** Where the unused memory is. A snapshot has no plan, and so no rows. */
export function savingRowsIn(review: ScopedReview, given?: Gains): readonly SavingRow[] {
  if (review.source === 'snapshot') return [];
  const gains = given ?? gainsOf(review);
  return savingRowsOf((review.matching ?? review.workloads).flatMap((one) => gains.get(one)?.saving ?? []));
}

/** Returns the totals that views show. If there is a plan, the freed and added memory are those of its patches. */
export function shownTotals(review: ScopedReview, workloads = review.matching ?? review.workloads): Totals {
  const totals = totalsOf(workloads.map(amountsOf));
  return withPlan(totals, plannedTotals(review, workloads));
}

export function reviewTotals({ workloads, matching = workloads }: ScopedReview): Totals {
  return totalsOf(matching.map(amountsOf));
}
