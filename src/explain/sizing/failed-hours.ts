/** A run that failed may not have reached its real work, so its hours don't show that a job needs less than it requests. */

import type { HourRange } from '../../base/foundation/time.ts';
import { type ColumnName, successOutcome } from '../../rank/inputs/ledger/ledger-columns.ts';
import { higherHours, listHours } from '../../rank/ledger/hour-rows.ts';
import { minAgeHours, type Template } from '../../rank/ledger/ledger.ts';
import { countRunDays, isEnoughForCut } from './hourly-peaks.ts';

/** A pod without a Job that ends in an error after this many hours has done its work. An operator may just have stopped it. */
const longRunHours = 12;

/**
 * Whether enough hours are left for a lower request without those of failed runs. An hour in which another pod succeeded counts.
 * If failed Jobs would not be seen, a run must have been seen to succeed.
 * @param peaks the hourly peaks that count for the workload's peak.
 */
export function hasEnoughSuccesses(
  templates: readonly Template[],
  peaks: readonly number[],
  window: HourRange,
): boolean {
  if (templates.length === 0) return true;
  const column = (name: ColumnName): number[] =>
    templates.map(({ columns }) => listHours(columns.get(name), window)).reduce(higherHours);
  const isOfJobs = templates.some(({ spec }) => ['Job', 'CronJob'].includes(spec.creator.kind));
  const [ages, outcomes] = [column('age'), column('outcomes')];
  if (isOfJobs && outcomes.every(Number.isNaN)) return false;
  const others = peaks.slice();
  for (const [hour, failure] of column('failures').entries()) {
    if (Number.isNaN(failure)) continue;
    // A failure just before the full hour is reported in the next one.
    const last = Number.isNaN(peaks[hour]) ? hour - 1 : hour;
    const first = firstHourOfRun(ages, last);
    if (!isOfJobs && last - first >= longRunHours) continue;
    for (let i = first; i <= last; i++) if (outcomes[i] !== successOutcome) others[i] = Number.NaN;
  }
  const observedHours = others.filter((bytes) => bytes >= 0).length;
  const hasFailures = observedHours < peaks.filter((bytes) => bytes >= 0).length;
  return !hasFailures || isEnoughForCut({ observedHours, runDays: countRunDays(others) });
}

/** Ages are exact only up to `minAgeHours`, so a longer run is followed back to an hour in which it was younger. */
function firstHourOfRun(ages: readonly number[], lastHour: number): number {
  let hour = lastHour;
  while (hour > 0 && (ages[hour] ?? 0) >= minAgeHours) hour--;
  return Math.max(0, hour - (ages[hour] || 0));
}
