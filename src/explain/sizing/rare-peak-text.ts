/** What every view says about a rare peak or a large raise. Both are questions for the owner. */

import { formatAmount, formatMebibytes } from '../../base/foundation/byte-text.ts';
import type { SizingFacts } from '../../rank/cluster/workload-figures.ts';
import { NEAR_LIMIT_RATIO } from './gate.ts';
import type { LargeRaise } from './large-raise.ts';
import { noteSentence } from './plan-entry.ts';

const findCause = 'find out why it grew';

type RareFacts = Pick<SizingFacts, 'rarePeak' | 'usualPeakBytes' | 'hourly' | 'requestBytes'>;

/** Says what happened, without a subject: "grew to 20.8Gi once". */
export function rareEventText({ rarePeak, hourly, usualPeakBytes = 0 }: RareFacts, when?: string): string {
  const peakBytes = hourly?.peakBytes ?? 0;
  const isTwice = rarePeak?.peakHours.length === 2;
  const time = when === undefined ? '' : `, ${isTwice ? 'last ' : ''}${when}`;
  const grew = `grew to ${formatAmount(peakBytes)} ${isTwice ? 'twice' : 'once'}${time}`;
  if (!rarePeak?.hitLimit) return grew;
  // A spike between two samples shows only as its kill.
  return peakBytes * NEAR_LIMIT_RATIO >= usualPeakBytes
    ? `${grew}, and was OOM-killed`
    : `was OOM-killed on ${isTwice ? 'two occasions' : 'one occasion'}${time}`;
}

/** Returns the plan's note, or undefined without a rare peak. It has no time, because it is also the label of a metric. */
export function rarePeakNote(facts: RareFacts): string | undefined {
  return facts.rarePeak && `it ${rareEventText(facts)}: find out why`;
}

export function ordinaryDaysText({ usualPeakBytes = 0, requestBytes = 0 }: RareFacts): string {
  const covered =
    usualPeakBytes <= requestBytes ? `, which its request of ${formatMebibytes(requestBytes)} covers` : '';
  return `On other days, it peaks at ${formatAmount(usualPeakBytes)}${covered}.`;
}

/** Returns the owner's choices, each in lowercase and without a period. */
function choicesOf({ rarePeak }: RareFacts): readonly string[] {
  if (rarePeak === undefined) return [findCause];
  const { isUnlimited, coveringRequestBytes } = rarePeak;
  return [
    findCause,
    ...(isUnlimited ? ['a memory limit would stop it before it fills a node'] : []),
    `if it really needs that much, request ${formatMebibytes(coveringRequestBytes)} per pod${isUnlimited ? '' : ', with a limit that allows it'}`,
  ];
}

export function rarePeakRemedy(facts: RareFacts): string {
  return choicesOf(facts).join('; ');
}

export function rarePeakStep(facts: RareFacts): string {
  return choicesOf(facts).map(noteSentence).join(' ');
}

/** Returns the whole advice for a view that has only one paragraph, or undefined without a rare peak. */
export function rarePeakAdvice(facts: RareFacts): string | undefined {
  return facts.rarePeak && `It ${rareEventText(facts)}. ${ordinaryDaysText(facts)} ${rarePeakStep(facts)}`;
}

/** Says what was measured, without a subject: "peaked at 10Gi". */
export function largePeakText({ peakBytes, hasRarePeak }: LargeRaise): string {
  return `peaked at ${formatAmount(peakBytes)}${hasRarePeak ? ' on ordinary days' : ''}`;
}

export function largeRaiseChoices({ requestBytes, killed }: LargeRaise): readonly string[] {
  const step = requestBytes ? `request ${formatMebibytes(requestBytes)} per pod` : 'its nodes are too small';
  const limit = killed ? [`in either case, raise the limit of ${killed.name}, which was OOM-killed`] : [];
  return [findCause, `if it really needs that much, ${step}`, ...limit];
}

export function largeRaiseStep(raise: LargeRaise): string {
  return largeRaiseChoices(raise).map(noteSentence).join(' ');
}

export function largeRaiseNote(raise: LargeRaise): string {
  return `it ${largePeakText(raise)} and has no known limit: ${largeRaiseChoices(raise).join('; ')}`;
}
