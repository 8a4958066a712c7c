/** The first comment of a patch, which says why it is worth a restart. */

import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { peakText } from '../../base/foundation/peak.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { countedPods, countedPodsText } from '../../explain/sizing/counted-pods.ts';
import { exceptSkippedDays } from '../../explain/sizing/exceptions.ts';
import { coverageText, skippedPeakText } from '../../explain/sizing/look-back-text.ts';
import { fewPodsNote } from '../../explain/sizing/pod-peaks.ts';
import { overheadOf } from '../../explain/sizing/request-change.ts';
import type { ReviewPatch } from '../../plan/review/patch-plan.ts';
import { type RolloutNeeds, rolloutNotes } from '../../plan/review/plan-room.ts';
import { nameOf } from '../../plan/review/review.ts';

export function patchReason(change: ReviewPatch, needs: RolloutNeeds | undefined): string {
  const { hourly, oomKills = 0, spec } = change.review;
  const overheadBytes = spec ? overheadOf(spec) : 0;
  const pods = countedPods(change.review);
  const isCut = change.patchedChangeBytes < 0;
  const hasRoom = needs?.isRehearsed === true && rolloutNotes(needs).length === 0;
  const fewPods = fewPodsNote(change.review, change.patchedBytes);
  return sentences(
    actionText(change),
    overheadBytes > 0 && `That includes the pod's overhead of ${formatMebibytes(overheadBytes)}.`,
    (!fewPods || oomKills > 0) &&
      hourly &&
      `It peaked at ${peakText({ bytes: hourly.peakBytes, dataHours: hourly.spanHours }, formatMebibytes)}${exceptSkippedDays(change.review)}${oomKills > 0 ? `, and had ${count(oomKills, 'OOM kill')}` : ''}.`,
    fewPods && `${fewPods}.`,
    isCut && coverageText(change.review),
    skippedPeakText(change.review),
    isCut &&
      `This frees ${readableBytes(Math.max(0, -change.patchedChangeBytes))} in ${countedPodsText(change.review)}.`,
    !isCut && hasRoom && `The pool has room for its ${pods === 1 ? 'pod' : `${pods} pods`}.`,
  ).join(' ');
}

function actionText({ review, requestBytes, patchedBytes = requestBytes }: ReviewPatch): string {
  const name = nameOf(review);
  const amount = formatMebibytes(patchedBytes);
  if (requestBytes === 0) return `Gives ${name} a request of ${amount}.`;
  if (requestBytes === patchedBytes)
    return `Changes the containers of ${name}, which still requests ${amount}.`;
  return `${patchedBytes > requestBytes ? 'Raises' : 'Lowers'} ${name} from ${formatMebibytes(requestBytes)} to ${amount}.`;
}
