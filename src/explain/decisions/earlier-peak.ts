/** The decision about a cut that an earlier peak holds back. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { dayMs } from '../../base/foundation/time.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import type { HeldCut } from '../../rank/cluster/workloads/workload-figures.ts';
import { earlierPeakText } from '../sizing/look-back-text.ts';
import { evictedEarly, exception, floorStays, requesting } from './answers.ts';
import { comesBackQuestion, daysText, dayText } from './dates.ts';
import type { Asked, DecisionContext, DecisionFacts } from './decision.ts';

export function aboutEarlierPeak(cut: HeldCut, facts: DecisionFacts, context: DecisionContext): Asked {
  const { lookBack, provenBytes, requestBytes, endsAtMs } = cut;
  const { highDays = [], peakHours = Infinity, otherPeakBytes = 0, endedWith } = lookBack;
  const length = peakHours <= 24 ? ` for ${count(peakHours, 'hour')}` : '';
  const otherBytes = Math.max(otherPeakBytes, facts.hourly?.peakBytes ?? 0);
  return {
    kind: 'earlier_peak',
    question: comesBackQuestion(highDays),
    facts: sentences(
      `It used ${earlierPeakText(lookBack)}${length}, and at most ${formatMebibytes(otherBytes)} ${highDays.length > 1 ? `outside ${daysText(highDays)}` : 'on all other days'}.`,
      endedWith && `That usage ended with a ${endedWith} on ${dayText(highDays.at(-1) ?? 0)}.`,
    ),
    yes: {
      ...requesting(provenBytes, facts),
      risk: `That peak counts until ${dayText(Math.floor(endsAtMs / dayMs))}. ${floorStays}`,
      copy: exception({ floorBytes: provenBytes }, facts, context),
    },
    no: {
      ...requesting(requestBytes, facts),
      risk: evictedEarly,
      copy: exception({ skip: highDays }, facts, context),
    },
  };
}
