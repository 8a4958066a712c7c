/** Sentences about where a node is heading, and how its last days went. */
import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { count } from '../../../base/foundation/words.ts';
import { isNearEviction, isRunningOut, trendOf } from '../../../rank/ranking/near-eviction.ts';
import type { NodeDays } from '../../../rank/ranking/ranked-node.ts';
import type { SignalRow } from '../../../rank/ranking/signal-row.ts';
import { amountText } from '../words/signal-wording.ts';
import { verbsFor } from '../words/tense.ts';

/**
 * Describes a signal's growth. Returns undefined unless the growth is known, and the node is near an eviction or would be if its
 * pods had no limits.
 */
export function describeGrowth(row: SignalRow, isPast = false): string | undefined {
  const trend = trendOf(row);
  if (trend?.growth === undefined || trend.headroom < 0) return undefined;
  const { hourly, recent = hourly } = trend.growth;
  const rate = isRunningOut(trend) ? Math.max(hourly, recent) : hourly;
  const subject = row.signal === 'memory.available' ? 'Memory use' : 'Usage';
  const grows = `${subject} ${verbsFor(isPast).is} growing by ${amountText(rate, row.signal)} an hour`;
  if (isPast) return isRunningOut(trend) ? `${grows}.` : undefined;
  if (isRunningOut(trend)) return `${grows}, which uses up the headroom within an hour.`;
  if (isNearEviction(trend)) {
    return trend.isCollected
      ? `${grows}.`
      : 'Even without steady growth, a small spike can use up the headroom.';
  }
  const unlimited = { ...trend, growth: { hourly, expected: hourly, ending: 0 } };
  return isNearEviction(unlimited)
    ? `${grows}, but the pods that grow reach their own memory limits first.`
    : undefined;
}

/** `2 of 7 days`, or `2 of 5 days (2 unknown)`. */
export function daysText(history: NodeDays): string {
  const unknown = history.days - history.daysWithData;
  return `${knownDaysText(history)}${unknown === 0 ? '' : ` (${unknown} unknown)`}`;
}

/** Two days of data touch three dates, so "3 days" would contradict the period of the peaks. */
export function knownDaysText({ days, daysWithData, daysAtThreshold }: NodeDays): string {
  return `${daysAtThreshold} of ${count(daysWithData, days === daysWithData ? 'day' : 'date')}`;
}

export function describeDays(days: NodeDays, hasThreshold: boolean): string {
  const { lowestHeadroomBytes: bytes, isUpperBound } = days;
  const lowest = `${readableBytes(bytes)}${isUpperBound ? ' or less' : ''}`;
  const reached = hasThreshold ? `Reached its memory threshold on ${daysText(days)}. ` : '';
  return `${reached}Lowest measured headroom: ${lowest}.`;
}
