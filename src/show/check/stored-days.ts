/** How many days of the look-back the store has, and what that means for lower requests. */
import { dayMs } from '../../base/foundation/time.ts';
import { count } from '../../base/foundation/words.ts';
import { slotAt, slotsPerDay } from '../../rank/inputs/queries/slots.ts';
import { askStoredSlots } from '../../rank/inputs/queries/stored-slots.ts';
import type { Finding, Probing } from './findings.ts';

/** @throws PrometheusError */
export async function countStoredDays(probing: Probing, lookBackMs: number): Promise<number> {
  const { evaluatedAtMs: timeMs } = probing;
  const slots = { first: slotAt(timeMs - lookBackMs), last: slotAt(timeMs) - 1 };
  return Math.round((await askStoredSlots('check', [slots], probing)).length / slotsPerDay);
}

export function shortLookBack(storedDays: number, lookBackMs: number): Finding[] {
  const days = Math.round(lookBackMs / dayMs);
  if (storedDays >= days) return [];
  const stored = storedDays === 0 ? 'less than a day' : count(storedDays, 'day');
  return [
    {
      severity: 'note',
      subject: 'look_back',
      message: `the store has ${stored} of data. Lower requests and offers of nodes can cover no more than that, so they may miss a rarer peak, as at the end of a month.`,
      remedy: `raise the store's retention to keep ${count(days, 'day')} of data`,
    },
  ];
}
