/** What views say about the weeks before the window. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { peakText } from '../../base/foundation/peak.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { count, enumerate } from '../../base/foundation/words.ts';
import type { LookBack, SizingFacts } from '../../rank/cluster/workloads/workload-figures.ts';
import { countGaps, dailyPeaksOf } from './day-row.ts';
import type { ExceptedFacts } from './gate.ts';
import { type Recommendation, recommendRequest } from './recommendation.ts';

type Looked = Pick<SizingFacts, 'lookBack' | 'hourly'> & Pick<ExceptedFacts, 'exception'>;

/** Such as `3400Mi on 2026-12-18`. */
export function earlierPeakText({ peakBytes = 0, atMs = 0, cluster, isOfKill, killBytes }: LookBack): string {
  const place = cluster === undefined ? '' : cluster === '' ? ', without a cluster label' : ` in ${cluster}`;
  const format = (bytes: number): string =>
    isOfKill ? `up to ${formatMebibytes(bytes)} in an OOM kill` : formatMebibytes(bytes);
  const other = killBytes && !isOfKill ? ` (and up to ${formatMebibytes(killBytes)} in an OOM kill)` : '';
  return `${peakText({ bytes: peakBytes, atMs }, format)}${place}${other}`;
}

/** Such as `4700Mi on 2026-12-30, over its request of 2048Mi`, for a job that had no run in the window. */
export function lastRunText({
  lookBack,
  hourly,
  requestBytes,
}: Looked & Pick<SizingFacts, 'requestBytes'>): string | undefined {
  if (hourly !== undefined || lookBack?.runs === undefined) return undefined;
  const { lastPeakBytes, lastHour } = lookBack.runs;
  const over =
    requestBytes && lastPeakBytes > requestBytes
      ? `, over its request of ${formatMebibytes(requestBytes)}`
      : '';
  return `${peakText({ bytes: lastPeakBytes, atMs: (lastHour - 1) * hourMs }, formatMebibytes)}${over}`;
}

/** Names the earlier peak if it decides the recommended amount. */
export function decidingPeakText({ lookBack }: Looked, recommendation: Recommendation): string | undefined {
  const decides = recommendation.abstention === undefined && recommendation.setBy === 'earlier_peak';
  return decides && lookBack ? earlierPeakText(lookBack) : undefined;
}

/** The same for a summary, which keeps only the amount. */
export function decidingPeakOf(
  facts: Omit<SizingFacts, 'margin'>,
  margin: SizingFacts['margin'],
): string | undefined {
  if (facts.lookBack?.peakBytes === undefined) return undefined;
  return decidingPeakText(facts, recommendRequest({ ...facts, margin }));
}

/** A source without earlier weeks has only the days of its window. */
export function coveredDays({ lookBack, hourly }: Looked): number {
  return lookBack?.days ?? Math.max(1, Math.round((hourly?.spanHours ?? 0) / 24));
}

export function coveredDaysText(facts: Looked): string {
  const hasGaps = countGaps(facts.lookBack?.row) > 0;
  return `${count(coveredDays(facts), 'day')}${hasGaps ? ' with data' : ''}${facts.exception?.skippedDays ? ' without the skipped ones' : ''}`;
}

/** A month and a weekend can lie between two month ends. */
const daysForMonth = 35;

/** Ends a sentence about the days that lower requests cover. */
export function monthlyCaveat(days: number): string {
  return days < daysForMonth ? ', so a monthly peak may be missing' : '';
}

/** Returns a sentence about the highest peak that the workload's exception skips, if its days were read. */
export function skippedPeakText(facts: Pick<Looked, 'lookBack' | 'exception'>): string | undefined {
  const peaks = dailyPeaksOf(facts).flatMap(({ isSkipped, peakBytes }) => (isSkipped && peakBytes) || []);
  if (peaks.length === 0) return undefined;
  const { skippedDays = [], reason = '' } = facts.exception ?? {};
  return `It used ${formatMebibytes(Math.max(...peaks))} on the skipped days, ${enumerate(skippedDays)}: ${reason.replace(/\.$/, '')}.`;
}

/** The sentence next to a lower request that can be copied. */
export function coverageText(sized: Looked & { readonly recommendation: Recommendation }): string {
  const peak = decidingPeakText(sized, sized.recommendation);
  return `The amount covers ${coveredDaysText(sized)}${peak ? `, with a peak of ${peak}` : ''}.`;
}
