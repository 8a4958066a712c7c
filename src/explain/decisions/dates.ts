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

/** Such as `Will the peak of Dec 20 to 22 come back?`. */
export function comesBackQuestion(days: readonly number[]): string {
  const ranges = rangesOf(new Set(days)).toReversed();
  const texts = ranges.map(({ first, last }) => rangeText(first, last));
  const when = ranges.length > 2 ? rangeText(Math.min(...days), Math.max(...days)) : texts.join(' and ');
  return `Will the ${ranges.length > 1 ? 'peaks' : 'peak'} of ${when} come back?`;
}
