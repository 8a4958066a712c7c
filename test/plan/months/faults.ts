/** What no advice may do while an event ages. */

import { withMargin } from '../../../src/explain/sizing/margin.ts';
import { mi } from '../review/sample-review.ts';
import { firstRequest, type Story } from './events.ts';
import { adviceByDay } from './month-advice.ts';

/** The margin follows the swing of the window, so the depth of a cut may change by this factor. */
const marginDrift = 1.1;

export function changesIn(amounts: readonly number[]): string {
  return amounts.flatMap((amount, i) => (amount === amounts[i - 1] ? [] : `[${i + 1}] ${amount}`)).join('  ');
}

/** @returns what is wrong with the advice. */
export async function faultsOf(story: Story, followed: readonly number[]): Promise<string[]> {
  const { kind, hours, high, storeDays } = story;
  const ignored = await adviceByDay(story, false);
  const hasStart = (day: number) =>
    24 * day + 6 + hours + 3 <= 24 * storeDays || (hours > 1000 && storeDays > 42);
  const peakHours = kind.isKilled || kind.name.includes('before a leak') ? hours : 1;
  const hasPeak = (day: number) => 24 * day + 6 + peakHours <= 24 * Math.min(35, storeDays);
  const rises = (amounts: readonly number[], day: number, by = 1) =>
    (amounts[day - 1] ?? 0) > by * (amounts[day - 2] ?? Infinity);
  const isSteady = !kind.name.startsWith('growth');
  return followed.flatMap((amount, i) => {
    const day = i + 1;
    const needed = high - story.swing * story.usual;
    // The owner decides on a raise for a rare peak, and earlier weeks raise nothing, so only a cut can be too low.
    const isTooLow =
      amount < Math.min(needed, followed[i - 1] ?? firstRequest) ||
      (ignored[i] ?? 0) < Math.min(needed, firstRequest);
    return [
      isSteady && rises(followed, day) && `day ${day} raises: ${changesIn(followed)}`,
      isSteady &&
        hasStart(day) &&
        rises(ignored, day, marginDrift) &&
        // While the event is in the window, its peak may get any margin.
        (day > 7 || mi(ignored[i] ?? 0) > withMargin(mi(high), 'auto')) &&
        `day ${day} takes a cut away: ${changesIn(ignored)}`,
      hasPeak(day) && isTooLow && `day ${day} advises ${amount} or ${ignored[i]}`,
    ].filter((fault) => fault !== false);
  });
}
