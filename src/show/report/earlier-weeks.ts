/** Says how far back the lower requests of a review hold. */

import { count } from '../../base/foundation/words.ts';
import { countGaps } from '../../explain/sizing/day-row.ts';
import { exceptSkippedDays } from '../../explain/sizing/exceptions.ts';
import { coveredDays, monthlyCaveat } from '../../explain/sizing/look-back-text.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { entryOf } from '../../plan/review/plan.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';

export function earlierWeeksRemark(scoped: ScopedReview): string | undefined {
  const workloads = scoped.matching ?? scoped.workloads;
  return coveredText(workloads.filter((one) => (entryOf(one, scoped)?.changeBytes ?? 0) < 0));
}

export function coveredText(lowered: readonly WorkloadReview[]): string | undefined {
  const days = lowered.map(coveredDays);
  if (days.length === 0) return undefined;
  const mostDays = days.reduce((a, b) => Math.max(a, b));
  const areTheLast =
    days.every((one) => one === mostDays) && !lowered.some(({ lookBack }) => countGaps(lookBack?.row) > 0);
  return `Lower requests cover ${areTheLast ? 'the last' : 'up to'} ${count(mostDays, 'day')}${lowered.map(exceptSkippedDays).find(Boolean) ?? ''}${monthlyCaveat(Math.min(...new Set(days)))}.`;
}
