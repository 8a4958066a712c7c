/** A run that failed or hung may not have reached its real work, so its hours don't show that a job needs less than it requests. */

import type { HourRange } from '../../base/foundation/time.ts';
import { type ColumnName, successOutcome } from '../../rank/inputs/ledger/ledger-columns.ts';
import { higherHours, listHours } from '../../rank/ledger/hour-rows.ts';
import { minAgeHours, type Template } from '../../rank/ledger/ledger.ts';
import { countRunDays, isEnoughForCut } from './hourly-peaks.ts';

/** A pod without a Job that ends in an error after this many hours has done its work. An operator may just have stopped it. */
const longRunHours = 12;

/**
 * Whether the hours of successful runs are enough for a lower request. A Job must have been seen to succeed, because one that
 * hangs may be deleted without ever failing. Other pods, such as Spark's executors, never succeed, so they only must not fail.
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
  const worked = isOfJobs ? peaks.map(() => Number.NaN) : peaks.slice();
  const lastHours = peaks.map(() => Number.NaN);
  for (const [hour, end] of (isOfJobs ? outcomes : column('failures')).entries()) {
    if (!(end > 0)) continue;
    // An end just before the full hour is reported in the next one.
    const last = Number.isNaN(peaks[hour]) ? hour - 1 : hour;
    const first = firstHourOfRun(ages, last);
    if (last >= 0) lastHours[last] = peaks[last] ?? Number.NaN;
    for (let i = first; i <= last; i++) {
      if (isOfJobs) worked[i] = peaks[i] ?? Number.NaN;
      else if (last - first < longRunHours && outcomes[i] !== successOutcome) worked[i] = Number.NaN;
    }
  }
  // The hours before a success may be those of a hung run that it replaced, so they count only if most hours led to one.
  const proven = isOfJobs && 2 * countHours(worked) < countHours(peaks) ? lastHours : worked;
  // If all runs together are too few, `cut-proof.ts` says that it is too early.
  return isEnough(proven) || (countHours(proven) > 0 && !isEnough(peaks));
}

const countHours = (peaks: readonly number[]): number => peaks.filter((bytes) => bytes >= 0).length;

function isEnough(peaks: readonly number[]): boolean {
  return isEnoughForCut({ observedHours: countHours(peaks), runDays: countRunDays(peaks) });
}

/** Ages are exact only up to `minAgeHours`, so a longer run is followed back to an hour in which it was younger. */
function firstHourOfRun(ages: readonly number[], lastHour: number): number {
  let hour = lastHour;
  while (hour > 0 && (ages[hour] ?? 0) >= minAgeHours) hour--;
  return Math.max(0, hour - (ages[hour] || 0));
}
