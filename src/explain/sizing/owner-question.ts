/**
 * The question for a workload's owner, after a rare peak or before a large raise. Every view takes its facts and amounts from here.
 *
 * The first amount of a step is always the recommended request, which metrics and dashboards show.
 */

import { formatAmount, formatMebibytes } from '../../base/foundation/byte-text.ts';
import { sentences } from '../../base/foundation/words.ts';
import type { RarePeak } from '../../rank/cluster/workloads/workload-figures.ts';
import { NEAR_LIMIT_RATIO } from './gate.ts';
import { type LargeRaise, largeRaiseOf, type RaiseFacts } from './large-raise.ts';
import type { Margin } from './margin.ts';
import { roundUp } from './memory-amount.ts';
import { noteSentence } from './plan-entry.ts';
import { limitAfterKill } from './recommendation.ts';

/** Other days are about as high if they reach this share of the highest peak. */
const similarRatio = 0.9;

/** Each text is a clause, in lowercase and without a period. */
export interface OwnerQuestion {
  /** Set if the recommended request itself waits for the answer. Otherwise, the plan sizes the ordinary days. */
  readonly largeRaise: LargeRaise | undefined;
  readonly isUnlimited: boolean;
  /** The hour of the last such peak, if it is known. */
  readonly peakHour: number | undefined;
  /** What was measured, without a subject: "grew to 20.8Gi once". */
  readonly peak: string;
  /** Undefined if no other day was measured. */
  readonly otherDays: string | undefined;
  /** The amount for each answer. */
  readonly step: string;
  /** The step for a view that also shows the plan's change for the ordinary days. */
  readonly stepAfterChange: string;
}

interface Wording {
  /** Such as "2 days ago". A metric's label has no age, because it would change every hour. */
  readonly ageOf?: (peakHour: number) => string;
  /** With the margin, a killed container's new limit is named too. */
  readonly margin?: Margin | undefined;
}

/** Returns undefined unless the workload had a rare peak, or its recommendation is a large raise. */
export function ownerQuestion(
  facts: RaiseFacts | undefined,
  wording: Wording = {},
): OwnerQuestion | undefined {
  if (facts === undefined) return undefined;
  const { rarePeak, otherDays, usualPeakBytes = 0 } = facts;
  const largeRaise = largeRaiseOf(facts);
  const peakHour = rarePeak ? Math.max(...rarePeak.peakHours) : otherDays?.peakHour;
  const age = peakHour === undefined ? undefined : wording.ageOf?.(peakHour);
  const ofRarePeak = rarePeak && {
    peak: rareEventText(facts, age),
    otherDays: otherDaysText(usualPeakBytes),
  };
  if (largeRaise !== undefined) {
    const step = sentences(largeStep(largeRaise, facts), killedStep(largeRaise, wording)).join('; ');
    const measured = ofRarePeak ?? largePeakFacts(largeRaise, facts, age);
    return { largeRaise, isUnlimited: true, peakHour, ...measured, step, stepAfterChange: step };
  }
  if (rarePeak === undefined || ofRarePeak === undefined) return undefined;
  return {
    largeRaise,
    isUnlimited: rarePeak.isUnlimited,
    peakHour,
    ...ofRarePeak,
    ...rareSteps(rarePeak, facts),
  };
}

/** Returns the measurements as clauses. */
export function questionFacts({ peak, otherDays }: OwnerQuestion): readonly string[] {
  return sentences(`it ${peak}`, otherDays);
}

/** Returns the facts and the step as sentences, for a view that has only one paragraph. */
export function questionText(question: OwnerQuestion, step = question.step): string {
  return [...questionFacts(question), step].map(noteSentence).join(' ');
}

/** Says what happened, without a subject. */
export function rareEventText({ rarePeak, hourly, usualPeakBytes = 0 }: RaiseFacts, age?: string): string {
  const peakBytes = hourly?.peakBytes ?? 0;
  const isTwice = rarePeak?.peakHours.length === 2;
  const time = age === undefined ? '' : `, ${isTwice ? 'last ' : ''}${age}`;
  const grew = `grew to ${formatAmount(peakBytes)} ${isTwice ? 'twice' : 'once'}${time}`;
  if (!rarePeak?.hitLimit) return grew;
  // A spike between two samples shows only as its kill.
  return peakBytes * NEAR_LIMIT_RATIO >= usualPeakBytes
    ? `${grew}, and was OOM-killed`
    : `was OOM-killed on ${isTwice ? 'two occasions' : 'one occasion'}${time}`;
}

export function otherDaysText(peakBytes: number): string {
  return `on other days, it peaks at ${formatAmount(peakBytes)}`;
}

const ifNeeded = 'if it needs its highest peak';

function rareSteps(
  { coveringRequestBytes, isUnlimited }: RarePeak,
  { requestBytes = 0, recommendedRequestBytes = requestBytes, usualPeakBytes = 0 }: RaiseFacts,
): Pick<OwnerQuestion, 'step' | 'stepAfterChange'> {
  const covering = `${formatMebibytes(coveringRequestBytes)}${isUnlimited ? '' : ' with a limit that allows it'}`;
  const alone = `request ${covering} only ${ifNeeded}`;
  if (recommendedRequestBytes > requestBytes)
    return {
      step: `request ${formatMebibytes(recommendedRequestBytes)}, or ${covering} ${ifNeeded}`,
      stepAfterChange: alone,
    };
  const isKept = recommendedRequestBytes === requestBytes && usualPeakBytes <= requestBytes;
  const step = isKept ? `keep ${formatMebibytes(requestBytes)}, or request ${covering} ${ifNeeded}` : alone;
  return { step, stepAfterChange: step };
}

const isSimilar = ({ peakBytes }: LargeRaise, { otherDays }: RaiseFacts): boolean =>
  (otherDays?.peakBytes ?? 0) >= peakBytes * similarRatio;

function largePeakFacts(
  raise: LargeRaise,
  facts: RaiseFacts,
  age: string | undefined,
): Pick<OwnerQuestion, 'peak' | 'otherDays'> {
  return {
    peak: sentences(`peaked at ${formatAmount(raise.peakBytes)}`, age).join(' '),
    otherDays: isSimilar(raise, facts)
      ? 'on another day, it peaked about as high'
      : facts.otherDays && otherDaysText(facts.otherDays.peakBytes),
  };
}

function largeStep(raise: LargeRaise, facts: RaiseFacts): string {
  const { requestBytes } = raise;
  const first = requestBytes ? `request ${formatMebibytes(requestBytes)}` : 'use larger nodes';
  if (facts.rarePeak !== undefined) {
    const covering =
      requestBytes && `, or ${formatMebibytes(facts.rarePeak.coveringRequestBytes)} ${ifNeeded}`;
    return `${first} if it needs what it uses on other days${covering || ''}`;
  }
  const lowerBytes = isSimilar(raise, facts) ? undefined : requestOfOtherDays(facts);
  if (lowerBytes === undefined || lowerBytes >= (requestBytes ?? Infinity))
    return `${first} if it needs that much, or else set a limit against a leak or a runaway`;
  const verb = lowerBytes === facts.requestBytes ? 'keep ' : requestBytes ? '' : 'request ';
  return `${first} ${ifNeeded}, or else ${verb}${formatMebibytes(lowerBytes)}`;
}

/** The highest peak may be a need, so the other days never lower the request. */
function requestOfOtherDays({
  otherDays,
  requestBytes = 0,
  initNeedBytes = 0,
  exception,
}: RaiseFacts): number | undefined {
  return (
    otherDays &&
    Math.max(otherDays.requestBytes, requestBytes, roundUp(initNeedBytes), exception?.floorBytes ?? 0)
  );
}

function killedStep({ killed }: LargeRaise, { margin }: Wording): string | undefined {
  if (killed?.limitBytes === undefined) return undefined;
  const amount =
    margin === undefined ? '' : ` to ${formatMebibytes(limitAfterKill(killed.limitBytes, margin))}`;
  return `in either case, raise the limit of ${killed.name}${amount}, because it was OOM-killed`;
}
