/** Names the days of a peak in a question. Days are in UTC, and counted from 1970. */

import { dayMs } from '../../base/foundation/time.ts';
import { rangesOf } from '../../rank/ledger/hour-states.ts';

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');

/** Such as `Dec 20`. */
export function dayText(day: number): string {
  const date = new Date(day * dayMs);
  return `${months[date.getUTCMonth()]} ${date.getUTCDate()}`;
}

function rangeText(first: number, last: number): string {
  const [from, to] = [dayText(first), dayText(last)];
  if (first === last) return from;
  return `${from} to ${last - first < 28 && from.slice(0, 3) === to.slice(0, 3) ? to.slice(4) : to}`;
}

/** Such as `Dec 3 and Dec 20 to 22`. More ranges are named by their first and last day. */
export function daysText(days: readonly number[]): string {
  const ranges = rangesOf(new Set(days)).toReversed();
  if (ranges.length > 2) return rangeText(Math.min(...days), Math.max(...days));
  return ranges.map(({ first, last }) => rangeText(first, last)).join(' and ');
}

export function comesBackQuestion(days: readonly number[]): string {
  return `Will the ${rangesOf(new Set(days)).length > 1 ? 'peaks' : 'peak'} of ${daysText(days)} come back?`;
}
