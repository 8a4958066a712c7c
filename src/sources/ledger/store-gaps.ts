/** An hour in which a few pods have no samples may be a gap in the store, or only a time before those pods started. */

import type { HourRange } from '../../base/foundation/time.ts';
import { addUp, askTotal, type HourlyTotal } from '../../rank/inputs/incidents/hour-totals.ts';
import { askHours, type HourlyQuery } from '../../rank/inputs/queries/hours.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import type { UsageQuestion } from './read-usage.ts';

/**
 * Makes the total of some pods' peaks positive for each hour in which any pod has a sample. One sample of each pod settles most
 * hours, and the remaining hours have little to read.
 * @throws PrometheusError
 */
export async function addOtherPods(question: UsageQuestion, total: HourlyTotal): Promise<void> {
  const emptyRanges = (): HourRange[] => rangesOf(hoursIn(question.hours).filter((hour) => !total.get(hour)));
  const empty = emptyRanges();
  if (empty.length === 0) return;
  const span = {
    first: Math.min(...empty.map(({ first }) => first)),
    last: Math.max(...empty.map(({ last }) => last)),
  };
  const query: HourlyQuery = {
    id: 'history_check',
    exporter: 'cadvisor',
    text: (scope) => `count(${question.usage.selector(scope)})`,
  };
  addUp(total, await askHours(query, { ...question, hours: span }));
  for (const hours of emptyRanges()) {
    const peaks = await askTotal('podPeaks', { ...question, hours, parts: [() => []] });
    for (const [hour, bytes] of peaks) total.set(hour, bytes);
  }
}
