/** How many days of the look-back the store has, and what that means for lower requests. */
import { dayMs } from '../../base/foundation/time.ts';
import { count } from '../../base/foundation/words.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import { slotAt, slotMs, slotsPerDay, weeksIn } from '../../rank/inputs/queries/slots.ts';
import type { Finding, Probing } from './findings.ts';

/** Counts the days on which the store has nodes, also in downsampled data. @throws PrometheusError */
export async function countStoredDays(
  { client, scope, evaluatedAtMs: timeMs }: Probing,
  lookBackMs: number,
): Promise<number> {
  const query = `group(${series(scope, 'kube_node_info')})`;
  const weeks = weeksIn({ first: slotAt(timeMs - lookBackMs), last: slotAt(timeMs) - 1 }).map(
    async ({ first, last }) => {
      const steps = { startMs: first * slotMs, endMs: last * slotMs, stepMs: slotMs };
      const { rows } = await client.range({ id: 'check', query, ...steps, allowsDownsampled: true });
      return rows[0]?.values ?? [];
    },
  );
  return Math.round((await Promise.all(weeks)).flat().length / slotsPerDay);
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
