/**
 * The question about a cut that an earlier peak holds back. Only the workload's owner knows whether that peak returns. Every view takes
 * its words from here.
 */

import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { formatDate, hourMs } from '../../base/foundation/time.ts';
import { capitalized, count, sentences } from '../../base/foundation/words.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { HeldCut, RarePeak } from '../../rank/cluster/workloads/workload-figures.ts';
import { earlierPeakText } from './look-back-text.ts';

/** A clause, such as `it used 3400Mi on 2026-12-20 for 2 hours, which counts until 2027-01-24`. */
function heldPeakText({ lookBack, endsAtMs }: HeldCut): string {
  const { peakHours: hours } = lookBack;
  const length = hours && `for ${hours < 48 ? count(hours, 'hour') : count(Math.round(hours / 24), 'day')}`;
  const peak = sentences(earlierPeakText(lookBack), length || undefined).join(' ');
  return `it used ${peak}, which counts until ${formatDate(endsAtMs)}`;
}

/** A clause with both amounts. */
function heldChoiceText({ provenBytes, requestBytes, freedBytes }: HeldCut): string {
  const saving = `${formatMebibytes(requestBytes)} without earlier peaks, which frees ${readableBytes(freedBytes)}`;
  return `it needs ${formatMebibytes(provenBytes)} with that peak, and ${saving}`;
}

/** A clause for a row that shows today's request. */
export function briefHeldText(cut: HeldCut): string {
  return `${formatMebibytes(cut.requestBytes)} would do, but ${heldPeakText(cut)}`;
}

/** A clause with the exception that answers the question. */
function skipStep({ cluster, namespace, name }: WorkloadKey, days: string): string {
  const place = cluster ? `, cluster: ${JSON.stringify(cluster)}` : '';
  return `if it won't return, add to review.exception: {workload: ${namespace}/${name}${place}, skip: [${days}], reason: one-off}`;
}

/** The same for the days of a rare peak. */
export function rarePeakSkipStep(workload: WorkloadKey, { peakHours }: RarePeak): string {
  const days = peakHours.toSorted((a, b) => a - b).map((hour) => formatDate((hour - 1) * hourMs));
  return skipStep(workload, [...new Set(days)].join(', '));
}

function heldStepText({
  workload,
  lookBack: { atMs = 0, peakStartMs = atMs, peakHours = 0 },
}: HeldCut): string {
  const lastMs = Math.max(atMs, peakStartMs + (peakHours - 0.5) * hourMs);
  return skipStep(workload, [...new Set([peakStartMs, lastMs].map(formatDate))].join('/'));
}

/** The whole question, as clauses. */
export function heldCutClauses(cut: HeldCut): readonly string[] {
  return [heldPeakText(cut), heldChoiceText(cut), heldStepText(cut)];
}

/** The same as sentences. There are none without a held cut. */
export function heldCutSentences(holder: { readonly heldCut?: HeldCut } | undefined): readonly string[] {
  return holder?.heldCut ? heldCutClauses(holder.heldCut).map((clause) => `${capitalized(clause)}.`) : [];
}
