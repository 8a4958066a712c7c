/**
 * The question about a cut that an earlier peak holds back. Only the workload's owner knows whether that peak returns. Every view takes
 * its words from here.
 */

import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { dayMs, formatDate } from '../../base/foundation/time.ts';
import { capitalized, count } from '../../base/foundation/words.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { HeldCut, RarePeak } from '../../rank/cluster/workloads/workload-figures.ts';
import { rangesOf } from '../../rank/ledger/hour-states.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { dayOf } from './day-row.ts';
import { earlierPeakText } from './look-back-text.ts';

/** A clause, such as `it used 3400Mi on 2026-12-20 for 2 hours, which counts until 2027-01-24`. */
function heldPeakText({ lookBack, endsAtMs }: HeldCut): string {
  const { peakHours: hours = Infinity, highDays = [] } = lookBack;
  const length = hours <= 24 ? ` for ${count(hours, 'hour')}` : '';
  const others =
    highDays.length > 1 ? `, and more than now on ${count(highDays.length - 1, 'other day')}` : '';
  return `it used ${earlierPeakText(lookBack)}${length}${others}, which counts until ${formatDate(endsAtMs)}`;
}

/** A clause with both amounts. */
function heldChoiceText({ provenBytes, requestBytes, freedBytes }: HeldCut): string {
  const saving = `${formatMebibytes(requestBytes)} would do, which frees ${readableBytes(freedBytes)}`;
  return `that holds its request at ${formatMebibytes(provenBytes)}. Otherwise ${saving}`;
}

/** A clause for a row that shows today's request. */
export function briefHeldText(cut: HeldCut): string {
  return `${formatMebibytes(cut.requestBytes)} would do, but ${heldPeakText(cut)}`;
}

/**
 * A clause with the exception that answers the question.
 * @param skipped the days of the workload's exception, if it has one. A second entry would be refused.
 */
export function skipStep(
  { cluster, namespace, name }: WorkloadKey,
  days: readonly number[],
  skipped: readonly string[] | undefined,
): string {
  const ranges = rangesOf(new Set(days))
    .toReversed()
    .map(({ first, last }) => [...new Set([first, last])].map((day) => formatDate(day * dayMs)).join('/'));
  const skip = `skip: [${[...(skipped ?? []), ...ranges].join(', ')}]`;
  if (skipped !== undefined) return `give its entry in review.exception ${skip}`;
  const place = cluster ? `, cluster: ${JSON.stringify(cluster)}` : '';
  return `add to review.exception: {workload: ${namespace}/${name}${place}, ${skip}, reason: one-off}`;
}

/** The same for the days of a rare peak. */
export function rarePeakSkipStep(
  { workload, exception }: Pick<WorkloadSummary, 'workload' | 'exception'>,
  { peakHours }: RarePeak,
): string {
  const days = peakHours.map(dayOf);
  return `if that won't return, ${skipStep(workload, days, exception && (exception.skippedDays ?? []))}`;
}

/** The whole question, as clauses. */
export function heldCutClauses(cut: HeldCut): readonly string[] {
  return [
    heldPeakText(cut),
    heldChoiceText(cut),
    `if that won't return, ${skipStep(cut.workload, cut.lookBack.highDays ?? [], cut.skippedDays)}`,
  ];
}

/** The same as sentences. There are none without a held cut. */
export function heldCutSentences(holder: { readonly heldCut?: HeldCut } | undefined): readonly string[] {
  return holder?.heldCut ? heldCutClauses(holder.heldCut).map((clause) => `${capitalized(clause)}.`) : [];
}
