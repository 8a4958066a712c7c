/** The decisions about a raise that has no patch until its owner agrees: a large one, and one that only earlier revisions needed. */

import { formatAmount, formatMebibytes } from '../../base/foundation/byte-text.ts';
import { capitalized, sentences } from '../../base/foundation/words.ts';
import type { EarlierNeed, OtherDays } from '../../rank/cluster/workloads/workload-figures.ts';
import { dayOf } from '../sizing/day-row.ts';
import { fitsNodes, wasKilled } from '../sizing/gate.ts';
import { type LargeRaise, largeRaiseFlag } from '../sizing/large-raise.ts';
import { roundUp } from '../sizing/memory-amount.ts';
import { fewPodsText } from '../sizing/pod-peaks.ts';
import { limitAfterKill } from '../sizing/recommendation.ts';
import {
  alertsEnd,
  evictedEarly,
  exception,
  mayBeCut,
  patchCommand,
  requesting,
  withoutRoom,
} from './answers.ts';
import { comesBackQuestion, dayText } from './dates.ts';
import type { Asked, DecisionContext, DecisionFacts } from './decision.ts';
import { evictionText, otherDaysText, rareFacts } from './rare-peak.ts';

function agreeing(
  raise: LargeRaise,
  risk: string,
  facts: DecisionFacts,
  context: DecisionContext,
): Asked['yes'] {
  const { requestBytes, needsHigherLimit } = raise;
  if (requestBytes === undefined) return withoutRoom;
  const flags = ['--patch', largeRaiseFlag, ...(needsHigherLimit ? ['--raise-limits'] : [])];
  return {
    ...requesting(
      requestBytes,
      facts,
      needsHigherLimit && facts.earlierNeed ? ', and raise the limit with it' : '',
    ),
    risk,
    copy: patchCommand(flags, facts, context) ?? exception({ floorBytes: requestBytes }, facts, context),
  };
}

export function aboutEarlierRevisions(
  raise: LargeRaise,
  { days, lastHour, isRolledBack, laterPeakBytes, requestBytes }: EarlierNeed,
  facts: DecisionFacts,
  context: DecisionContext,
): Asked {
  const isKilled = wasKilled(facts) && !facts.areKillsFixed;
  const [end, endDay] = [isRolledBack ? 'rollback' : 'rollout', dayText(dayOf(lastHour))];
  return {
    kind: 'earlier_revisions',
    question: comesBackQuestion(days),
    facts: [
      `Before its ${end} of ${endDay}, it peaked at ${formatAmount(raise.peakBytes)}${isKilled ? ', and was OOM-killed' : ''}.`,
      `Since then, it has peaked at ${formatAmount(laterPeakBytes)}${isKilled ? ', without a kill' : ''}.`,
    ],
    yes: agreeing(raise, 'If a release has fixed it, that memory stays unused.', facts, context),
    no: {
      ...requesting(requestBytes, facts),
      risk: sentences(
        isKilled ? 'If the peak does return, it is killed again.' : `${evictedEarly} ${mayBeCut}`,
        days.includes(dayOf(lastHour)) && `The entry also skips what it used on ${endDay} after the ${end}.`,
      ).join(' '),
      copy: exception({ skip: days }, facts, context),
    },
  };
}

/** Other days are about as high if they reach this share of the highest peak. */
const similarRatio = 0.9;
const minHoursForMostDays = 72;
/** If a typical day stays below this share of the other days' peak, that is a second runaway, or the slope of the first. */
const minTypicalRatio = 0.5;

export function aboutLargeRaise(raise: LargeRaise, facts: DecisionFacts, context: DecisionContext): Asked {
  const { rarePeak, requestBytes = 0 } = facts;
  const capBytes = (rarePeak ? undefined : requestOfOtherDays(raise, facts)) ?? requestBytes;
  // A cap doesn't apply after a kill, and can't be 0.
  const isCapped = capBytes > 0 && !wasKilled(facts);
  return {
    kind: 'large_raise',
    question: `Does it need ${formatAmount(raise.peakBytes)} per pod?`,
    facts: sentences(
      ...(rarePeak ? rareFacts(rarePeak, facts, context) : peakFacts(raise, facts, context)),
      killedText(raise, context),
    ),
    yes: agreeing(
      raise,
      'It has no known limit, so a leak or a runaway would outgrow that too.',
      facts,
      context,
    ),
    no: {
      ...requesting(
        isCapped ? capBytes : requestBytes,
        facts,
        `, and set a limit against a leak or a runaway${isCapped || requestBytes > 0 ? '' : '. That limit also becomes its request'}`,
      ),
      risk: `Only a limit keeps it from filling its node.${isCapped ? '' : ` ${alertsEnd}`}`,
      copy: exception(isCapped ? { capBytes } : { isIgnored: true }, facts, context),
    },
  };
}

function peakFacts(raise: LargeRaise, facts: DecisionFacts, context: DecisionContext): string[] {
  const { fewPods, otherDays } = facts;
  const amount = formatAmount(raise.peakBytes);
  const isDaily = (facts.hourly?.typicalPeakBytes ?? 0) >= raise.peakBytes * similarRatio;
  const date = otherDays && !isDaily ? ` on ${dayText(dayOf(otherDays.peakHour))}` : '';
  // The pods of `fewPods` are still running, so no eviction ended their peak. The week's peak may be that of an earlier pod.
  const evicted = otherDays && !fewPods ? evictionText(otherDays.peakHour, context) : '';
  const isOfFew = fewPods !== undefined && formatAmount(fewPods.peakBytes) === amount;
  return sentences(
    !isOfFew && `it peaked at ${amount}${date}${evicted}`,
    fewPods && fewPodsText(fewPods),
    otherDaysOf(raise, facts),
  ).map((clause) => `${capitalized(clause)}.`);
}

function typicalOtherDays({ otherDays }: DecisionFacts): OtherDays | undefined {
  const { peakBytes = 0, typicalPeakBytes = peakBytes } = otherDays ?? {};
  return typicalPeakBytes >= peakBytes * minTypicalRatio ? otherDays : undefined;
}

function otherDaysOf({ peakBytes }: LargeRaise, facts: DecisionFacts): string | undefined {
  const { typicalPeakBytes = 0, spanHours = 0 } = facts.hourly ?? {};
  const otherDays = typicalOtherDays(facts);
  const hasDays = spanHours >= minHoursForMostDays;
  // One stuck pod keeps every day high, which would sound like a need of all pods.
  if (hasDays && typicalPeakBytes >= peakBytes * similarRatio)
    return facts.fewPods ? undefined : 'on most days, it peaks about as high';
  if (otherDays) return otherDaysText(otherDays.peakBytes);
  const usualBytes = facts.otherDays?.typicalPeakBytes ?? typicalPeakBytes;
  return hasDays ? `on a typical day, it peaks at ${formatAmount(usualBytes)}` : undefined;
}

/** The highest peak may be a need, so the other days never lower the request. Returns undefined if their amount is no real choice. */
function requestOfOtherDays(raise: LargeRaise, facts: DecisionFacts): number | undefined {
  const { requestBytes = 0, initNeedBytes = 0, exception } = facts;
  const otherDays = typicalOtherDays(facts);
  if (otherDays === undefined || otherDays.peakBytes >= raise.peakBytes * similarRatio) return undefined;
  const bytes = Math.max(
    otherDays.requestBytes,
    requestBytes,
    roundUp(initNeedBytes),
    exception?.floorBytes ?? 0,
  );
  return bytes < (raise.requestBytes ?? Infinity) && fitsNodes(facts, bytes) ? bytes : undefined;
}

function killedText({ killed }: LargeRaise, { margin }: DecisionContext): string | undefined {
  if (killed?.limitBytes === undefined) return undefined;
  const amount =
    margin === undefined ? '' : ` of ${formatMebibytes(limitAfterKill(killed.limitBytes, margin))}`;
  return `Its container ${killed.name} was OOM-killed, and needs a higher limit${amount} in either case.`;
}
