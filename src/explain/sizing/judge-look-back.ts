/** Judges a workload's window together with its earlier weeks. */

import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { type EarlierTemplate, type HourlyKill, joinTemplates } from '../../rank/ledger/earlier-templates.ts';
import { type Template, templateKey } from '../../rank/ledger/ledger.ts';
import {
  compareContainers,
  splitInto,
  todaysNeeds,
  withTodaysContainers,
} from '../../rank/ledger/todays-containers.ts';
import { withoutOtherRoles } from '../../rank/ledger/workloads.ts';
import { type CountedWindow, countPast, type Past, withoutHours } from './counted-hours.ts';
import { daysOf } from './day-row.ts';
import { earlierPeaksOf, judgeRuns, type PeakSearch } from './earlier-weeks.ts';
import type { EarlierPast } from './history.ts';

/** Returns what a lower request must cover in addition to the window. */
export function judgeLookBack(own: CountedWindow, { read, unowned, firstHour }: EarlierPast): LookBack {
  const { workload, past, counted, hours, containerHours } = own;
  const { current, skipped, period: window } = past;
  // Without other hours, the verdict on the window stands.
  const whole = read.length === 0 ? past : joinedPast(past, [...read, ...detachedTemplates(own)], firstHour);
  const owned = whole === past ? counted : countPast(whole);
  const named = unowned.map((template) => ({ template, changes: compareContainers(template, current) }));
  const period = { first: firstHour, last: window.last };
  const search: PeakSearch = {
    covered: [...owned, ...withoutHours(named, skipped)],
    period,
    killsOf: whole.killsOf,
    cluster: workload.cluster,
    hasContainers: splitInto(counted, current) !== undefined,
    isInWindow: (hour, bytes) =>
      hour > window.first + leavingHours && bytes <= (hours[hour - window.first] ?? 0),
  };
  return {
    ...daysOf(todaysNeeds([...withTodaysContainers(whole.all, current), ...named], period).hours, {
      ...whole,
      period,
    }),
    ...earlierPeaksOf(search, { hours, containerHours }),
    ...(past.isInRuns && whole !== past && { runs: judgeRuns(owned, whole.current, period) }),
  };
}

/** The window's templates, with what they need outside the ledger. */
export function detachedTemplates({ workload, past }: CountedWindow): EarlierTemplate[] {
  return past.all.map((one) => ({ ...one, owner: workload, kills: past.killsOf(one) }));
}

/** A look-back is used for a while, so it includes the hours that leave the window meanwhile. */
const leavingHours = 2;

/** Joins the window's templates with those of earlier hours. */
function joinedPast(past: Past, templates: readonly EarlierTemplate[], firstHour: number): Past {
  const period = { first: firstHour, last: past.period.last };
  const joined = joinTemplates(templates, period);
  const currentKeys = past.current.map(({ spec }) => templateKey(spec));
  const current = joined.filter(({ spec }) => currentKeys.includes(templateKey(spec)));
  const kills = new Map<Template, readonly HourlyKill[]>(joined.map((one) => [one, one.kills]));
  const all = withoutOtherRoles(joined, current, period);
  return { ...past, all, current, period, killsOf: (template) => kills.get(template) ?? [] };
}
