/**
 * A workload's peak is the highest usage of any of its pods in the window, including the pods that were replaced. Its 7-day
 * ratio is that peak divided by its request.
 *
 * Earlier pods are measured with today's containers: a sidecar that was removed is subtracted, and one that was added is added.
 * Nothing else changes the peak, so it includes a release that was rolled back, and the days that an owner skips.
 */

import type { HourRange } from '../../base/foundation/time.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import { higherHours, highest, listHours } from '../ledger/hour-rows.ts';
import type { Template } from '../ledger/ledger.ts';
import {
  type CountedTemplate,
  type TodaysNeeds,
  todaysNeeds,
  withTodaysContainers,
} from '../ledger/todays-containers.ts';
import type { WorkloadTemplates } from '../ledger/workloads.ts';

/** Each list has the highest usage of one pod for each hour of the window, oldest first; NaN = no data. */
export interface WorkloadUsage extends Omit<TodaysNeeds, 'ofTemplates'> {
  /** The highest of `hours`. Undefined if no pod was measured. */
  readonly peakBytes: number | undefined;
  readonly templates: readonly CountedTemplate[];
}

/** @param unread the running pods, if the ledger has not read their current usage yet. */
export function measureWorkload(
  { all, current }: Pick<WorkloadTemplates, 'all' | 'current'>,
  unread: readonly Pod[],
  window: HourRange,
): WorkloadUsage {
  const templates = withTodaysContainers(all, current);
  const { hours: ofTemplates, containerHours } = todaysNeeds(templates, window);
  const hours = withUsageNow(higherHours(ofTemplates, summaryHours(all, window)), unread);
  const peakBytes = hours.some((bytes) => bytes >= 0) ? highest(hours) : undefined;
  return { peakBytes, hours, containerHours, templates };
}

/** The peaks of the pods with the containers that they had at the time, as a chart shows them. */
export function podHours(templates: readonly Template[], window: HourRange): number[] {
  return templates.reduce(
    (hours, { podPeaks }) => higherHours(hours, listHours(podPeaks, window)),
    listHours(undefined, window),
  );
}

/** Current usage above the peak counts for the running hour. */
function withUsageNow(hours: number[], running: readonly Pod[]): number[] {
  const bytes = running.reduce((most, { usageBytes = 0 }) => Math.max(most, usageBytes), 0);
  return bytes > highest(hours) ? hours.with(-1, bytes) : hours;
}

/** A window file of format 1 has peaks without containers. They count in the hours in which Prometheus no longer shows as much. */
function summaryHours(all: readonly Template[], window: HourRange): number[] {
  const summaries = all.filter(({ spec }) => spec.isSummary);
  const hours = podHours(summaries, window);
  if (summaries.length === 0) return hours;
  const read = podHours(
    all.filter(({ spec }) => !spec.isSummary),
    window,
  );
  return hours.map((bytes, i) => ((read[i] ?? Number.NaN) >= bytes ? Number.NaN : bytes));
}
