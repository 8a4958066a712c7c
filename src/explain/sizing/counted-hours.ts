/** Which hours of a workload's templates count for its amounts. The window and the earlier weeks are judged alike. */

import type { HourRange } from '../../base/foundation/time.ts';
import type { HourlyKill } from '../../rank/ledger/earlier-templates.ts';
import { higherHours, highest, listHours, placesWithData } from '../../rank/ledger/hour-rows.ts';
import { minAgeHours, type Template } from '../../rank/ledger/ledger.ts';
import { endedRatio, findEndedUsage, type Generation } from './ended-usage.ts';
import { type RevisionNotes, releasesOf } from './rollbacks.ts';
import {
  addedBytes,
  type CountedTemplate,
  compareContainers,
  hoursOfContainers,
  hoursWithoutRemoved,
} from './todays-containers.ts';

/** A workload's templates in a period. */
export interface Past {
  readonly all: readonly Template[];
  readonly current: readonly Template[];
  readonly period: HourRange;
  /** True for a job, all of whose runs count. */
  readonly isInRuns: boolean;
  /** The days that the workload's owner skips. */
  readonly skipped: readonly HourRange[];
  killsOf(template: Template): readonly HourlyKill[];
}

export interface CountedPast {
  /** What may raise an amount. */
  readonly counted: readonly CountedTemplate[];
  /** What a lower amount must cover. It is the same list, unless usage has ended that may return. */
  readonly covered: readonly CountedTemplate[];
  /** What the ratio counts, if that is more than `counted`. It leaves out no usage that may return, except a rollback's. */
  readonly shown: readonly CountedTemplate[] | undefined;
  readonly hadLeak: boolean;
  /** @param peakAt the index of the peak among the hours of the period. */
  notesFor(peakAt: number): RevisionNotes | undefined;
}

export function countPast(past: Past): CountedPast {
  const { current, period, skipped } = past;
  const whole = past.all
    .filter(({ spec }) => !spec.isSummary)
    .map((template): CountedTemplate => ({ template, changes: compareContainers(template, current) }));
  const { undone, notesFor } = releasesOf(past, period);
  const generations = past.isInRuns ? [] : generationsOf(whole, undone, past);
  const ended = findEndedUsage(generations);
  const isPlaced = (one: Generation): boolean => ended.has(one) && ended.get(one) !== 'unplaced';
  function without(isLeftOut: (one: Generation) => boolean): readonly CountedTemplate[] {
    return whole.flatMap((one) => {
      const own = generations.filter(({ templates }) => templates.includes(one.template));
      if (!own.some(isLeftOut)) return one;
      return own.every(isLeftOut) ? [] : { ...one, leftOut: own.filter(isLeftOut).map(({ range }) => range) };
    });
  }
  const usages = new Set(ended.values());
  const counted = withoutHours(ended.size === 0 ? whole : without((one) => ended.has(one)), skipped);
  return {
    counted,
    covered: usages.has('unplaced') ? withoutHours(without(isPlaced), skipped) : counted,
    shown: usages.has('unplaced')
      ? without((one) => isPlaced(one) || (one.isRolledBack && ended.has(one)))
      : undefined,
    hadLeak: usages.has('growth'),
    notesFor: (peakAt) => notesFor(peakAt, new Set(counted.map(({ template }) => template))),
  };
}

export function withoutHours(
  templates: readonly CountedTemplate[],
  ranges: readonly HourRange[],
): readonly CountedTemplate[] {
  if (ranges.length === 0) return templates;
  return templates.map((one) => ({ ...one, leftOut: [...(one.leftOut ?? []), ...ranges] }));
}

interface GenerationOfTemplates extends Generation {
  readonly templates: readonly Template[];
  /** The generations of a revision cover all hours between them, because a kill may show after the last peak. */
  readonly range: HourRange;
}

const hasRevisions = ({ spec }: Template): boolean =>
  ['ReplicaSet', 'ReplicationController'].includes(spec.creator.kind);

const revisionOf = ({ template }: CountedTemplate): string =>
  hasRevisions(template) ? template.spec.creator.name : JSON.stringify(template.spec.containers);

/** Returns none if no usage can have ended, which spares most workloads the work. Pods without a known spec always count. */
function generationsOf(
  whole: readonly CountedTemplate[],
  undone: ReadonlySet<Template>,
  past: Past,
): GenerationOfTemplates[] {
  const { period } = past;
  const known = whole.filter(
    ({ template: { spec } }) => spec.creator.name !== '' && spec.creator.kind !== 'Job',
  );
  const peaks = new Map(known.map((one) => [one, peaksWithKills(one, past)]));
  const highestOf = (some: readonly CountedTemplate[]): number[] =>
    some.map((one) => peaks.get(one) ?? []).reduce(higherHours, listHours(undefined, period));
  const all = highestOf(known);
  if (undone.size === 0 && highest(all) <= endedRatio * highest(all.slice(-24))) return [];
  const generations = [...Map.groupBy(known, revisionOf)].flatMap(([revision, members]) => {
    const templates = members.map(({ template }) => template);
    const own = highestOf(members);
    const sampled = members.map((one) => hoursWithoutRemoved(one, period)).reduce(higherHours);
    const parts = splitAtNewPods(placesWithData(own), templates, period);
    const startOf = (part: readonly number[] | undefined): number => period.first + (part?.[0] ?? Infinity);
    return parts.map((places, i) => ({
      revision,
      templates,
      images: templates[0]?.spec.containers.map(({ image }) => image).join() ?? '',
      hidesReleases: !templates.some(hasRevisions),
      isRolledBack: templates.every((template) => undone.has(template)),
      hours: places.map((place) => period.first + place),
      peaks: places.map((place) => own[place] as number),
      sampledBytes: highest(places.map((place) => sampled[place] as number)),
      range: { first: i === 0 ? -Infinity : startOf(places), last: startOf(parts[i + 1]) - 1 },
    }));
  });
  return generations.sort((a, b) => (a.hours[0] ?? 0) - (b.hours[0] ?? 0));
}

/** Splits the places before each hour in which all pods were new again. */
function splitAtNewPods(
  places: readonly number[],
  templates: readonly Template[],
  period: HourRange,
): number[][] {
  const ages = templates.map(({ columns }) => listHours(columns.get('age'), period)).reduce(higherHours);
  const parts: number[][] = [];
  let wereOld = false;
  for (const place of places) {
    const age = ages[place] ?? Number.NaN;
    if (parts.length === 0 || (wereOld && age < minAgeHours)) parts.push([]);
    parts.at(-1)?.push(place);
    wereOld = age >= minAgeHours;
  }
  return parts;
}

export function limitAtKill({ spec }: Template, { container }: HourlyKill): number | undefined {
  return spec.containers.find(({ name, kind }) => name === container && kind !== 'init')?.limitBytes;
}

/** Samples can miss a burst, so a kill counts as a peak at its limit. */
function peaksWithKills(one: CountedTemplate, { period, killsOf }: Past): number[] {
  const peaks = hoursWithoutRemoved(one, period);
  for (const kill of killsOf(one.template)) {
    const place = kill.hour - period.first;
    const bytes = limitAtKill(one.template, kill) ?? 0;
    if (bytes > (peaks[place] ?? Infinity)) peaks[place] = bytes;
  }
  return peaks;
}

export interface TodaysNeeds {
  /** One list of hours for each template. */
  readonly ofTemplates: readonly number[][];
  readonly hours: number[];
  /** Computed when it is first called, because few workloads need it. */
  containerHours(): ReadonlyMap<string, readonly number[]>;
}

/** What a pod with today's containers would have needed in each hour. */
export function todaysNeeds(counted: readonly CountedTemplate[], period: HourRange): TodaysNeeds {
  let containers: ReadonlyMap<string, readonly number[]> | undefined;
  const containerHours = (): ReadonlyMap<string, readonly number[]> => {
    containers ??= hoursOfContainers(counted, period);
    return containers;
  };
  const ofTemplates = counted.map((one) => {
    const added = addedBytes(one, containerHours);
    const peaks = hoursWithoutRemoved(one, period);
    return added === 0 ? peaks : peaks.map((bytes) => bytes + added);
  });
  return {
    ofTemplates,
    hours: ofTemplates.reduce(higherHours, listHours(undefined, period)),
    containerHours,
  };
}
