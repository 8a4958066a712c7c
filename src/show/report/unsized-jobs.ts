/** Names the jobs that get no change, although their last runs suggest one. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { isEnoughForCut, minRunDays } from '../../explain/sizing/hourly-peaks.ts';
import { lastRunText } from '../../explain/sizing/look-back-text.ts';
import { abstentions } from '../../explain/sizing/recommendation.ts';
import { comesInRuns } from '../../explain/sizing/time-over.ts';
import { belowRequestThresholds } from '../../plan/review/excess.ts';
import type { Review, WorkloadReview } from '../../plan/review/review.ts';
import { shortNameOf } from './text.ts';

const maxNamedJobs = 2;

export function unsizedJobRemarks({ workloads }: Pick<Review, 'workloads'>): readonly string[] {
  const isChanged = ({ recommendation }: WorkloadReview): boolean =>
    recommendation.abstention === 'template_changed';
  const changed = workloads.filter(isChanged).map(shortNameOf);
  return sentences(
    changed.length > 0 &&
      `The template of ${enumerate(changed)} already has other amounts or containers than the last run had. Review again after the next run.`,
    ...overRequestRemarks(workloads),
    ...oversizedRemarks(workloads.filter((one) => !isChanged(one))),
  );
}

/** The window has no run of these jobs, so no table shows that their next one will be over its request. */
function overRequestRemarks(workloads: readonly WorkloadReview[]): readonly string[] {
  const over = workloads.flatMap((job) => {
    const run = lastRunText(job);
    const isOver = (job.lookBack?.runs?.lastPeakBytes ?? 0) > (job.requestBytes || Infinity);
    return run && isOver ? `${shortNameOf(job)} (${run})` : [];
  });
  return sentences(
    over.length > 0 && `A run before the window exceeded the request of ${enumerate(over, maxNamedJobs)}.`,
  );
}

function oversizedRemarks(workloads: readonly WorkloadReview[]): readonly string[] {
  const jobs = sortBy(workloads.filter(isFarOversized), unusedBytes, {
    isDescending: true,
  });
  const remarks = jobs.flatMap((job) => {
    const reason = missingRunsText(job);
    if (reason === undefined) return [];
    const [peak, request] = [peakOfRuns(job), job.requestBytes ?? 0].map((bytes) => readableBytes(bytes));
    return `${shortNameOf(job)} peaked at ${peak} of its ${request}, but ${reason}.`;
  });
  const rest = remarks.length - maxNamedJobs;
  return sentences(
    ...remarks.slice(0, maxNamedJobs),
    rest > 0 && `Too few runs or samples also keep the request of ${count(rest, 'other job')}.`,
  );
}

/** The last run may have hung, so earlier ones count too. */
function peakOfRuns({ hourly, lookBack }: WorkloadReview): number {
  return Math.max(hourly?.peakBytes ?? 0, lookBack?.peakBytes ?? 0);
}

function unusedBytes(job: WorkloadReview): number {
  return job.hourly === undefined ? 0 : (job.requestBytes ?? 0) - peakOfRuns(job);
}

function isFarOversized(review: WorkloadReview): boolean {
  const { requestBytes = 0, oomKills, exception } = review;
  const { ratio, unused } = belowRequestThresholds;
  if (!comesInRuns(review) || oomKills || exception?.isIgnored) return false;
  return unusedBytes(review) > Math.max(unused, requestBytes * (1 - ratio));
}

function missingRunsText({ hourly, missingEvidence }: WorkloadReview): string | undefined {
  if (missingEvidence === 'few_successes') return abstentions.few_successes;
  if (hourly?.runDays !== undefined && !isEnoughForCut(hourly))
    return `it ran on only ${count(hourly.runDays, 'day')}, and a lower request needs ${minRunDays}`;
  return missingEvidence === 'few_samples' ? abstentions.few_samples : undefined;
}
