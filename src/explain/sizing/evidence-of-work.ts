/** Whether samples show what a workload needs. Not every sample does: a container may die, or end, before it gets that far. */

import type { HourRange } from '../../base/foundation/time.ts';
import type { ColumnName } from '../../rank/inputs/ledger/ledger-columns.ts';
import { listHours } from '../../rank/ledger/hour-rows.ts';
import { isService, minAgeHours, type Template } from '../../rank/ledger/ledger.ts';
import type { CountedTemplate } from '../../rank/ledger/todays-containers.ts';
import type { Evidence } from './cut-proof.ts';
import { hasEnoughSuccesses } from './failed-hours.ts';

/** A short run needs this many samples, so that its last sample is from the last third of the run. */
const minSamples = 3;
/** Several hours are needed, because one may be an exception, such as the first hour of a crash loop. */
const minHoursAtWork = 3;
/** A slow crash loop only shows after its first hours. Those are no work if this share of all hours is in the loop. */
const crashingShare = 0.75;

type Work = Pick<
  Evidence,
  'hasSuccesses' | 'staysUp' | 'hasSampledRuns' | 'hasLastingPods' | 'hasSeenEachContainer'
>;

/** @param neededHours the hourly peaks that count for the workload's peak. */
export function evidenceOfWork(
  counted: readonly CountedTemplate[],
  current: readonly Template[],
  { neededHours, window }: { readonly neededHours: readonly number[]; readonly window: HourRange },
): Work {
  const runs = counted.map(({ template }) => template).filter((template) => !isService(template));
  const [atWork, crashing] = [new Set<number>(), new Set<number>()];
  for (const { template } of counted) {
    const column = (name: ColumnName): number[] => listHours(template.columns.get(name), window);
    const [ages, samples, restarts] = [column('age'), column('samples'), column('restarts')];
    for (let i = 0; i < neededHours.length; i++) {
      if (Number.isNaN(neededHours[i])) continue;
      // Only the hours within the window count, because a newly started process has not read earlier ones.
      const ageHours = Math.min(ages[i] ?? 0, i);
      if ((restarts[i] ?? 0) > 0) crashing.add(i);
      else if (ageHours >= minAgeHours || (samples[i] ?? 0) >= minSamples) atWork.add(i);
    }
  }
  const hasWorked = atWork.size >= minHoursAtWork;
  const isOfService = current.some(isService);
  return {
    hasSuccesses: hasEnoughSuccesses(runs, neededHours, window),
    staysUp:
      crashing.size < minHoursAtWork ||
      (hasWorked && crashing.size < crashingShare * (crashing.size + atWork.size)),
    hasSampledRuns: hasWorked || isOfService,
    hasLastingPods: hasWorked || !isOfService,
    hasSeenEachContainer: !hasUnseenContainer(counted, current),
  };
}

/**
 * Returns whether one of today's containers has no samples. If none has any, the store lacks the usage of containers, which
 * proves nothing.
 */
function hasUnseenContainer(counted: readonly CountedTemplate[], current: readonly Template[]): boolean {
  const seen = new Set(
    counted.flatMap(({ template, changes }) => [...template.containerPeaks.keys()].map(changes.todaysName)),
  );
  const lasting = current.flatMap(({ spec }) => spec.containers).filter(({ kind }) => kind !== 'init');
  return seen.size > 0 && lasting.some(({ name }) => !seen.has(name));
}
