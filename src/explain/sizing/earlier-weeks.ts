/** The peaks that a lower request must cover in addition to those of the window. `counted-hours.ts` says which count. */

import { mebibyte } from '../../base/foundation/byte-units.ts';
import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import type { EarlierPeak, LookBack, Runs } from '../../rank/cluster/workloads/workload-figures.ts';
import { highest, listHours } from '../../rank/ledger/hour-rows.ts';
import { isService, type Template } from '../../rank/ledger/ledger.ts';
import {
  type CountedTemplate,
  countsAt,
  type TodaysNeeds,
  todaysNeeds,
} from '../../rank/ledger/todays-containers.ts';
import { limitAtKill, type Past, withoutHours } from './counted-hours.ts';
import { missingEvidence } from './cut-proof.ts';
import { dayOf, isAboveUsual, withRise } from './day-row.ts';
import { evidenceOfWork } from './evidence-of-work.ts';
import { countRunDays } from './hourly-peaks.ts';

export interface PeakSearch extends Pick<Past, 'period' | 'killsOf'> {
  readonly covered: readonly CountedTemplate[];
  /** The workload's own cluster. */
  readonly cluster: string | undefined;
  /** False if one container has always used all of the pod's memory. */
  readonly hasContainers: boolean;
  /** Whether the window's own figures have a pod's peak already. */
  isInWindow(hour: number, bytes: number): boolean;
}

interface Peak {
  readonly peakBytes: number;
  readonly isOfKill?: true;
  readonly hour: number;
  readonly from: CountedTemplate;
}

/** The hours of a peak are those above this share of it. */
const peakShare = 0.9;

/** Returns the highest peak of the pod, and of each container. */
function findEarlierPeaks(search: PeakSearch): Omit<LookBack, 'days'> {
  const { covered, period, isInWindow } = search;
  const { ofTemplates, hours, containerHours } = todaysNeeds(covered, period);
  const isEarlier = hours.map((bytes, i) => bytes >= 0 && !isInWindow(period.first + i, bytes));
  const earlierOf = (all: readonly number[]): number[] => all.map((bytes, i) => (isEarlier[i] ? bytes : 0));
  const sampled = covered.flatMap((from, i): Peak[] => {
    const own = earlierOf(ofTemplates[i] ?? []);
    const peakBytes = highest(own);
    return peakBytes > 0 ? [{ peakBytes, hour: period.first + own.lastIndexOf(peakBytes), from }] : [];
  });
  const kills = killsIn(search);
  const ofKilledPods = kills.map((kill): Peak => {
    const others = [...containerHours()].filter(([name]) => name !== kill.name);
    const bytes = others.reduce((sum, [, own]) => sum + (own[kill.hour - period.first] || 0), 0);
    return { ...kill, peakBytes: kill.peakBytes + bytes };
  });
  // Of equal peaks, the newest is named.
  const peak = [...sampled, ...ofKilledPods]
    .sort((a, b) => a.peakBytes - b.peakBytes || a.hour - b.hour)
    .at(-1);
  if (peak === undefined) return {};
  const containers = new Map<string, EarlierPeak>();
  for (const [name, own] of search.hasContainers ? containerHours() : []) {
    // A container that was added since needs what it has used in the window.
    const isAdded = covered.some(({ changes }) => changes.added.includes(name));
    const killBytes = highestOf(kills.filter((kill) => kill.name === name));
    const peakBytes = Math.max(highest(isAdded ? own : earlierOf(own)), killBytes ?? 0);
    if (peakBytes > 0) containers.set(name, { peakBytes, killBytes });
  }
  const { peakBytes, hour, isOfKill, from } = peak;
  const { cluster, creator } = from.template.spec;
  const isDated = creator.name !== '' && !isOfKill;
  return {
    peakBytes,
    atMs: (hour - 0.5) * hourMs,
    ...(isOfKill && { isOfKill }),
    ...(isDated && { peakHours: hoursAround(hours, hour - period.first) }),
    ...(cluster !== search.cluster && { cluster: cluster ?? '' }),
    ...(kills.length > 0 && { killBytes: highestOf(ofKilledPods) }),
    ...(containers.size > 0 && { containers }),
  };
}

const highestOf = (peaks: readonly Peak[]): number | undefined =>
  highest(peaks.map(({ peakBytes }) => peakBytes)) || undefined;

/** A kill counts as a peak at its limit. Without a limit, only the samples count. */
function killsIn({ covered, period, killsOf }: PeakSearch): (Peak & { readonly name: string })[] {
  return covered.flatMap((from) =>
    killsOf(from.template).flatMap((kill) => {
      const { hour } = kill;
      const [name, peakBytes] = [from.changes.todaysName(kill.container), limitAtKill(from.template, kill)];
      const counts = hour >= period.first && countsAt(from, hour);
      return name && peakBytes && counts ? { name, peakBytes, hour, from, isOfKill: true as const } : [];
    }),
  );
}

function hoursAround(hours: readonly number[], place: number): number {
  const isHigh = (at: number): boolean => (hours[at] ?? 0) >= peakShare * (hours[place] ?? 0);
  let [first, last] = [place, place];
  while (isHigh(first - 1)) first--;
  while (isHigh(last + 1)) last++;
  return last - first + 1;
}

/** Within this factor of the window's peak, earlier usage takes too little of a cut to be worth more queries, or a question. */
const closeRatio = 1.25;
/** A small container may differ by this much more. */
const closeBytes = 16 * mebibyte;

const highBytesOver = (hours: readonly number[]): number => closeRatio * highest(hours) + closeBytes;

/** Also returns the days that stand out from the window, and the peaks of all others, so that an owner can skip them with one answer. */
export function earlierPeaksOf(
  search: PeakSearch,
  window: Omit<TodaysNeeds, 'ofTemplates'>,
): Omit<LookBack, 'days'> {
  const { covered, period, hasContainers } = search;
  const peaks = findEarlierPeaks(search);
  const limitOf = (name: string): number => highBytesOver(window.containerHours().get(name) ?? []);
  const hasHighContainer = [...(peaks.containers ?? [])].some(
    ([name, { peakBytes }]) => peakBytes > limitOf(name),
  );
  const podBytes = highBytesOver(window.hours);
  if ((peaks.peakBytes ?? 0) <= podBytes && !peaks.killBytes && !hasHighContainer) return peaks;
  const { ofTemplates, hours, containerHours } = todaysNeeds(covered, period);
  const daysAbove = (all: readonly number[], limitBytes: number): number[] =>
    all.flatMap((bytes, i) => (bytes > limitBytes ? dayOf(period.first + i) : []));
  const days = [
    ...daysAbove(hours, podBytes),
    ...[...(hasContainers ? containerHours() : [])].flatMap(([name, own]) => daysAbove(own, limitOf(name))),
    ...killsIn(search).map(({ hour }) => dayOf(hour)),
  ];
  const highDays = withRise(days, { hours, firstHour: period.first }, highest(window.hours));
  // The window may begin on the last high day. While it includes a part of the peak, the answer's amount would be too high.
  const windowFirst = period.last - window.hours.length + 1;
  const otherHours = window.hours.filter((_, i) => !highDays.includes(dayOf(windowFirst + i)));
  if (isAboveUsual(highest(window.hours), highest(otherHours))) return peaks;
  const ranges = highDays.map((day) => ({ first: 24 * day + 1, last: 24 * (day + 1) }));
  const other = findEarlierPeaks({ ...search, covered: withoutHours(covered, ranges) });
  const lives = covered.map(
    ({ template }, i): Life => ({
      template,
      isHigh: highest(ofTemplates[i] ?? []) > podBytes,
      // A revision also ran on skipped days.
      lastHour: period.first + listHours(template.podPeaks, period).findLastIndex((bytes) => bytes >= 0),
    }),
  );
  const endedWith = endOf(lives, highDays.at(-1));
  return {
    ...peaks,
    highDays,
    endedWith,
    otherPeakBytes: other.peakBytes,
    otherContainers: other.containers,
  };
}

interface Life {
  readonly template: Template;
  readonly isHigh: boolean;
  readonly lastHour: number;
}

/** Says what replaced the revisions with high usage, if that was on the last high day. It is only shown. */
function endOf(lives: readonly Life[], lastDay: number | undefined): LookBack['endedWith'] {
  const high = lives.filter(({ isHigh }) => isHigh);
  const lastHour = Math.max(...high.map((life) => life.lastHour));
  if (dayOf(lastHour) !== lastDay || !high.every(({ template }) => isService(template))) return undefined;
  const firstHour = Math.min(...high.map(({ template }) => template.firstHour));
  const next = lives.filter((life) => isService(life.template) && life.lastHour > lastHour);
  if (next.length === 0) return undefined;
  return next.some(({ template }) => template.firstHour < firstHour) ? 'rollback' : 'rollout';
}

/** Returns undefined if the job had no run in the period. */
export function judgeRuns(
  counted: readonly CountedTemplate[],
  current: readonly Template[],
  period: HourRange,
): Runs | undefined {
  const { hours } = todaysNeeds(counted, period);
  const last = hours.findLastIndex((bytes) => bytes >= 0);
  if (last < 0) return undefined;
  const first = hours.slice(0, last).findLastIndex(Number.isNaN) + 1;
  return {
    days: countRunDays(hours),
    lastHour: period.first + last,
    lastPeakBytes: highest(hours.slice(first)),
    missingEvidence: missingEvidence(
      evidenceOfWork(counted, current, { neededHours: hours, window: period }),
    ),
  };
}
