/** Says how far back the lower requests of a review hold, and which workloads an earlier peak protects. */

import { sortBy } from '../../base/foundation/sort.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { coveredDays, decidingPeakText } from '../../explain/sizing/look-back-text.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { entryOf } from '../../plan/review/plan.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { shortNameOf } from './text.ts';

function keptBytes({ lookBack, hourly, replicas }: WorkloadReview): number {
  return ((lookBack?.peakBytes ?? 0) - (hourly?.peakBytes ?? 0)) * Math.max(1, replicas);
}

/** @param mostNames how many of the protected workloads are named, the largest first. */
export function earlierWeeksRemark(scoped: ScopedReview, mostNames: number): string | undefined {
  const workloads = scoped.matching ?? scoped.workloads;
  const days = workloads.filter((one) => (entryOf(one, scoped)?.changeBytes ?? 0) < 0).map(coveredDays);
  const mostDays = days.reduce((a, b) => Math.max(a, b), 0);
  const kept = sortBy(workloads, keptBytes, { isDescending: true }).flatMap((one) => {
    const peak = decidingPeakText(one, one.recommendation);
    return peak === undefined ? [] : `${shortNameOf(one)} (${peak})`;
  });
  const remarks = sentences(
    mostDays > 0 &&
      `Lower requests cover ${days.every((one) => one === mostDays) ? 'the last' : 'up to'} ${count(mostDays, 'day')}.`,
    kept.length > 0 && `An earlier peak decides the request of ${enumerate(kept, mostNames)}.`,
  );
  return remarks.join(' ') || undefined;
}
