/** Sentences about where the memory of a node is heading, and how its last days went. */
import { readableBytes } from '../foundation/byte-text.ts';
import { isNearEviction, isRunningOut, marginOf } from '../ranking/near-eviction.ts';
import type { NodeDays } from '../ranking/node-days.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { verbsFor } from './tense.ts';
import { count } from './wording.ts';

/** Undefined unless growth is known, and the node is near an eviction or would be without the limits of its pods. */
export function describeGrowth(ranked: RankedNode, isPast = false): string | undefined {
  const margin = marginOf(ranked);
  if (margin?.growth === undefined || margin.headroomBytes < 0) return undefined;
  const { hourlyBytes } = margin.growth;
  const grows = `Memory use ${verbsFor(isPast).is} growing by ${readableBytes(hourlyBytes)} an hour`;
  if (isPast) return isRunningOut(margin) ? `${grows}.` : undefined;
  if (isRunningOut(margin)) return `${grows}, which uses up the headroom within an hour.`;
  if (isNearEviction(margin)) return 'Even without steady growth, a small spike can use up the headroom.';
  const unlimited = { ...margin, growth: { hourlyBytes, expectedBytes: hourlyBytes, endingBytes: 0 } };
  return isNearEviction(unlimited)
    ? `${grows}, but the pods that grow reach their own memory limits first.`
    : undefined;
}

/** `2 of 7 days`, or `2 of 5 days (2 unknown)`. */
export function daysText({ days, daysWithData, daysAtThreshold }: NodeDays): string {
  const unknown = days === daysWithData ? '' : ` (${days - daysWithData} unknown)`;
  return `${daysAtThreshold} of ${count(daysWithData, 'day')}${unknown}`;
}

export function describeDays(days: NodeDays): string {
  const { lowestHeadroomBytes: bytes, isUpperBound } = days;
  const lowest = `${readableBytes(bytes)}${isUpperBound ? ' or less' : ''}`;
  return `Reached its memory threshold on ${daysText(days)}. Lowest measured headroom: ${lowest}.`;
}
