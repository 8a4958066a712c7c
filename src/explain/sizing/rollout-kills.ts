/** Finds OOM kills that began after a rollout. That is a measurement of times, and not a cause. */

import { type HourRange, hourAt } from '../../base/foundation/time.ts';
import type { KillStep } from '../../rank/inputs/incidents/kill-series.ts';
import { higherHours, highest, listHours } from '../../rank/ledger/hour-rows.ts';
import { isService, type Template } from '../../rank/ledger/ledger.ts';
import type { WorkloadTemplates } from '../../rank/ledger/workloads.ts';
import type { RolloutKills } from '../../rank/ranking/workload-size.ts';

const minKills = 3;
const minCalmHours = 24;

/** Returns undefined unless the workload ran a day without a kill until its last rollout, and has had several since. */
export function findRolloutKills(
  { all, current }: WorkloadTemplates,
  killsOf: (template: Template) => readonly KillStep[],
  window: HourRange,
): RolloutKills | undefined {
  const [newest] = all.toSorted((a, b) => b.firstHour - a.firstHour);
  // After a rollback, the time of the last rollout is unknown.
  if (newest === undefined || !current.includes(newest) || !isService(newest)) return undefined;
  // A resize in place starts a template too, but keeps the ReplicaSet.
  const { kind, name } = newest.spec.creator;
  const isRollout = kind === 'ReplicaSet';
  const released = isRollout ? all.filter(({ spec }) => spec.creator.name === name) : [newest];
  const earlier = all.filter((template) => !released.includes(template));
  const kills = released.flatMap(killsOf);
  const killCount = kills.reduce((sum, { count }) => sum + count, 0);
  if (killCount < minKills) return undefined;
  const peaksOf = (templates: readonly Template[]): number[] =>
    templates
      .map(({ podPeaks }) => listHours(podPeaks, window))
      .reduce(higherHours, listHours(undefined, window));
  const rolloutHour = window.first + peaksOf(released).findIndex((bytes) => bytes >= 0);
  const earlierKillHour = earlier
    .flatMap(killsOf)
    .reduce((last, { atMs }) => Math.max(last, hourAt(atMs)), 0);
  const calmPeaks = peaksOf(earlier).filter(
    (bytes, i) => bytes >= 0 && window.first + i > earlierKillHour && window.first + i < rolloutHour,
  );
  if (calmPeaks.length < minCalmHours) return undefined;
  const firstKillMs = kills.reduce((first, { atMs }) => Math.min(first, atMs), Infinity);
  return { rolloutHour, isRollout, kills: killCount, firstKillMs, calmPeakBytes: highest(calmPeaks) };
}
