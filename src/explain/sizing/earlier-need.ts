/**
 * Finds usage and OOM kills that only earlier revisions had. They may have been a fault that is fixed, or load that returns. The
 * series can't tell which, so the amounts still cover them, and a raise waits for the workload's owner.
 */

import type { EarlierNeed } from '../../rank/cluster/workloads/workload-figures.ts';
import { higherHours, highest } from '../../rank/ledger/hour-rows.ts';
import { countsAt, todaysNeeds } from '../../rank/ledger/todays-containers.ts';
import type { CountedWindow } from './counted-hours.ts';
import { dayOf, withRise } from './day-row.ts';
import { findLeak } from './leaks.ts';
import { maxPeakShare } from './worth-restart.ts';

/** Later pods must have fit their request for this many hours. A leak would have shown again sooner. */
const calmHours = 72;
const calmHoursAfterLeak = 24;

export interface FoundNeed extends Omit<EarlierNeed, 'requestBytes'> {
  /** The window's hours without `days`. */
  readonly otherHours: readonly number[];
}

/** Returns undefined if a current revision needs more than the request, or if none did. */
export function findEarlierNeed(own: CountedWindow, requestBytes: number): FoundNeed | undefined {
  const { past, counted, hours } = own;
  const { period, current } = past;
  if (counted.length < 2) return undefined;
  // Usage near the request is raised too. If today's pods have that much, only an excess sets earlier ones apart.
  const nearBytes = maxPeakShare * requestBytes;
  const enoughBytes = highest(hours.slice(-calmHoursAfterLeak)) > nearBytes ? requestBytes : nearBytes;
  const { ofTemplates } = todaysNeeds(counted, period);
  const needing = counted.flatMap((one, i) => {
    const peaks = ofTemplates[i] ?? [];
    const needHours = [
      ...peaks.flatMap((bytes, place) => (bytes > enoughBytes ? period.first + place : [])),
      ...past.killsOf(one.template).flatMap(({ hour }) => (countsAt(one, hour) ? hour : [])),
    ];
    return needHours.length === 0 ? [] : { template: one.template, peaks, needHours };
  });
  if (needing.length === 0 || needing.some(({ template }) => current.includes(template))) return undefined;
  const needHours = needing.flatMap((one) => one.needHours);
  const theirs = needing.map(({ peaks }) => peaks).reduce(higherHours);
  const lastHour = Math.max(period.first + theirs.findLastIndex((bytes) => bytes >= 0), ...needHours);
  const later = hours.slice(lastHour - period.first + 1).filter((bytes) => bytes >= 0);
  const isCalm = later.length >= (findLeak(theirs) ? calmHoursAfterLeak : calmHours);
  if (!isCalm || highest(later) > requestBytes) return undefined;
  const days = withRise(needHours.map(dayOf), { hours: theirs, firstHour: period.first }, highest(later));
  const firstHour = Math.min(...needing.map(({ template }) => template.firstHour));
  return {
    days,
    lastHour,
    isRolledBack: current.every((template) => template.firstHour < firstHour),
    laterPeakBytes: highest(later),
    otherHours: hours.map((bytes, place) =>
      days.includes(dayOf(period.first + place)) ? Number.NaN : bytes,
    ),
  };
}
