/** The decision about a peak that is too rare to set the request. */

import { formatAmount } from '../../base/foundation/byte-text.ts';
import { capitalized, sentences } from '../../base/foundation/words.ts';
import type { RarePeak } from '../../rank/cluster/workloads/workload-figures.ts';
import { dayOf } from '../sizing/day-row.ts';
import { fitsNodes, NEAR_LIMIT_RATIO } from '../sizing/gate.ts';
import type { RaiseFacts } from '../sizing/large-raise.ts';
import { evictedEarly, exception, floorStays, mayBeCut, requesting, withoutRoom } from './answers.ts';
import { comesBackQuestion } from './dates.ts';
import type { Asked, DecisionContext, DecisionFacts } from './decision.ts';

/** Says what happened, without a subject. */
export function rareEventText({ rarePeak, hourly, usualPeakBytes = 0 }: RaiseFacts): string {
  const peakBytes = hourly?.peakBytes ?? 0;
  const isTwice = rarePeak?.peakHours.length === 2;
  const grew = `grew to ${formatAmount(peakBytes)} ${isTwice ? 'twice' : 'once'}`;
  if (!rarePeak?.hitLimit) return grew;
  // A spike between two samples shows only as its kill.
  return peakBytes * NEAR_LIMIT_RATIO >= usualPeakBytes
    ? `${grew}, and was OOM-killed`
    : `was OOM-killed on ${isTwice ? 'two occasions' : 'one occasion'}`;
}

export function otherDaysText(peakBytes: number): string {
  return `on other days, it peaks at ${formatAmount(peakBytes)}`;
}

/** Continues a sentence about a peak. The last sample can be from the hour before the eviction. */
export function evictionText(peakHour: number, { evictedHours = [] }: DecisionContext): string {
  return evictedHours.some((hour) => [0, 1].includes(hour - peakHour)) ? ', and was evicted' : '';
}

export function rareFacts(rarePeak: RarePeak, facts: RaiseFacts, context: DecisionContext): string[] {
  const evicted = rarePeak.hitLimit ? '' : evictionText(Math.max(...rarePeak.peakHours), context);
  return [
    `It ${rareEventText(facts)}${evicted}.`,
    `${capitalized(otherDaysText(facts.usualPeakBytes ?? 0))}.`,
  ];
}

export function aboutRarePeak(rarePeak: RarePeak, facts: DecisionFacts, context: DecisionContext): Asked {
  const {
    coveringRequestBytes: floorBytes,
    isUnlimited,
    fitsLimit,
    peakHours,
    days = peakHours.map(dayOf),
  } = rarePeak;
  const { requestBytes = 0, recommendedRequestBytes = 0 } = facts;
  const covering = {
    ...requesting(floorBytes, facts, isUnlimited || fitsLimit ? '' : ', with a limit that allows it'),
    risk: floorStays,
    copy: exception({ floorBytes }, facts, context),
  };
  return {
    kind: 'rare_peak',
    question: comesBackQuestion(days),
    facts: rareFacts(rarePeak, facts, context),
    yes: fitsNodes(facts, floorBytes) ? covering : withoutRoom,
    no: {
      ...requesting(
        Math.max(requestBytes, recommendedRequestBytes),
        facts,
        isUnlimited ? ', and set a memory limit' : '',
      ),
      risk: sentences(
        isUnlimited ? 'Without a limit, another runaway can fill its node.' : evictedEarly,
        recommendedRequestBytes <= requestBytes && mayBeCut,
      ).join(' '),
      copy: exception({ skip: days }, facts, context),
    },
  };
}
