import { enumerate } from '../advice/wording.ts';
import type { ScopedReview } from '../review/choice.ts';
import { type Totals, totalsOf } from '../review/totals.ts';
import { amountsOf } from '../review/workload-amounts.ts';

/** Such as `namespace shop, kind Job`; undefined for the whole cluster. */
export function scopeText({ filters }: ScopedReview): string | undefined {
  if (filters === undefined) return undefined;
  return Object.entries({
    namespace: filters.namespaces,
    team: filters.teams ?? [],
    kind: filters.kinds,
    workload: filters.workloads ?? [],
    finding: filters.findings,
  })
    .filter(([, names]) => names.length > 0)
    .map(([noun, names]) => `${noun}${names.length > 1 ? 's' : ''} ${enumerate(names, names.length)}`)
    .join(', ');
}

export function reviewTitle(review: ScopedReview): string {
  const scope = scopeText(review);
  return scope === undefined ? 'Capacity review' : `Capacity review: ${scope}`;
}

export function reviewTotals({ workloads, matching = workloads }: ScopedReview): Totals {
  return totalsOf(matching.map(amountsOf));
}
