/** What the usage of an earlier template means for the containers that a workload has today. */

import type { HourRange } from '../../base/foundation/time.ts';
import { type HourRow, higherHours, highest, listHours } from './hour-rows.ts';
import type { Template } from './ledger.ts';
import { type ContainerSizes, findSuccessors } from './successors.ts';

/** How the containers of one template compare with today's. */
interface ContainerChanges {
  /** Today's name of a container; undefined if it was removed. */
  todaysName(container: string): string | undefined;
  /** The containers that all of today's pods have, and this template has under no name. */
  readonly added: readonly string[];
  readonly hasRemoved: boolean;
}

/** The containers that keep running, with their requests. If the spec doesn't list them all, their usage shows the others. */
function lastingContainers({ spec, containerPeaks }: Template): ContainerSizes {
  const unlisted = spec.containers.some(({ image }) => image !== undefined) ? [] : [...containerPeaks.keys()];
  const sizes = new Map<string, number | undefined>(unlisted.map((name) => [name, undefined]));
  for (const { name, kind, requestBytes } of spec.containers) {
    if (kind === 'init') sizes.delete(name);
    else sizes.set(name, requestBytes);
  }
  return sizes;
}

const unchanged: ContainerChanges = { todaysName: (name) => name, added: [], hasRemoved: false };

/**
 * Compares the containers of a template with today's.
 * @param current today's templates. A rollout has several, and a container that only some of them have may be getting added or
 * removed.
 */
export function compareContainers(template: Template, current: readonly Template[]): ContainerChanges {
  if (current.includes(template)) return unchanged;
  const earlier = lastingContainers(template);
  const today = new Map(current.flatMap((one) => [...lastingContainers(one)]));
  const specified = current.map(({ spec }) => spec.containers.map(({ name }) => name));
  if (earlier.size === 0 || specified.flat().length === 0) return unchanged;
  const successors = findSuccessors(earlier, today);
  const todaysName = (name: string): string | undefined =>
    earlier.has(name) && !today.has(name) && !specified.flat().includes(name) ? successors.get(name) : name;
  const kept = [...earlier.keys()].map(todaysName);
  const added = [...today.keys()].filter(
    (name) => !kept.includes(name) && specified.every((names) => names.includes(name)),
  );
  return { todaysName, added, hasRemoved: kept.includes(undefined) };
}

/** A template whose usage counts. */
export interface CountedTemplate {
  readonly template: Template;
  readonly changes: ContainerChanges;
  /** The hours that don't. */
  readonly leftOut?: readonly HourRange[];
}

/** Compares each template with today's. The peaks of a window file of format 1 have no containers, and are left out. */
export function withTodaysContainers(
  all: readonly Template[],
  current: readonly Template[],
): CountedTemplate[] {
  return all
    .filter(({ spec }) => !spec.isSummary)
    .map((template) => ({ template, changes: compareContainers(template, current) }));
}

export function countsAt({ leftOut = [] }: CountedTemplate, hour: number): boolean {
  return !leftOut.some(({ first, last }) => first <= hour && hour <= last);
}

/** Lists one of the template's rows, with NaN in the hours that don't count. */
export function countedHours(
  { leftOut = [] }: CountedTemplate,
  row: HourRow | undefined,
  window: HourRange,
): number[] {
  return withoutRanges(listHours(row, window), leftOut, window);
}

/** Sets these ranges of a window's hours to NaN, and returns the same list. */
export function withoutRanges(hours: number[], ranges: readonly HourRange[], window: HourRange): number[] {
  const placeOf = (hour: number): number => Math.max(0, hour - window.first);
  for (const { first, last } of ranges) hours.fill(Number.NaN, placeOf(first), placeOf(last + 1));
  return hours;
}

/** Returns today's containers, unless one container has always used all of the pod's memory. */
export function splitInto(
  counted: readonly CountedTemplate[],
  current: readonly Template[],
): readonly string[] | undefined {
  const names = [...new Set(current.flatMap((template) => [...lastingContainers(template).keys()]))];
  return names.length > 1 || counted.some(({ changes }) => changes.hasRemoved) ? names : undefined;
}

/** The hours of each container, by today's name. Containers that were merged into one add up. */
function hoursOfContainers(counted: readonly CountedTemplate[], window: HourRange): Map<string, number[]> {
  const all = new Map<string, number[]>();
  for (const one of counted) {
    for (const [name, hours] of keptContainers(one, window))
      all.set(name, higherHours(hours, all.get(name) ?? hours));
  }
  return all;
}

function keptContainers(counted: CountedTemplate, window: HourRange): Map<string, number[]> {
  const { template, changes } = counted;
  const kept = new Map<string, number[]>();
  for (const [container, row] of template.containerPeaks) {
    const name = changes.todaysName(container);
    if (name !== undefined) kept.set(name, addHours(countedHours(counted, row, window), kept.get(name)));
  }
  return kept;
}

/** Adds two lists hour by hour. An hour is NaN only if neither list has a value for it. */
function addHours(a: number[], b: readonly number[] | undefined): number[] {
  return b === undefined ? a : a.map((bytes, i) => (Number.isNaN(bytes) ? 0 : bytes) + (b[i] || 0) || bytes);
}

/** Returns the hourly peaks of the template's pods, without the containers that were removed since. */
export function hoursWithoutRemoved(counted: CountedTemplate, window: HourRange): number[] {
  const { template, changes } = counted;
  const hours = countedHours(counted, template.podPeaks, window);
  // Until kube-state-metrics lists a pod, its usage goes to its predecessor of the same name. `addedBytes` would count it again.
  const early = changes.added
    .filter((name) => template.containerPeaks.has(name))
    .map((name) => listHours(template.containerPeaks.get(name), window));
  if (!changes.hasRemoved && early.length === 0) return hours;
  const lasting = lastingContainers(template);
  const kept = keptContainers(counted, window);
  // Init containers don't run next to the others.
  for (const name of template.containerPeaks.keys()) if (!lasting.has(name)) kept.delete(name);
  const sums = [...kept.values()].reduce<number[] | undefined>(
    (sum, ofContainer) => addHours(ofContainer, sum),
    undefined,
  );
  return hours.map((bytes, i) =>
    changes.hasRemoved || early.some((ofContainer) => ofContainer[i])
      ? Math.min(bytes, sums?.[i] || bytes)
      : bytes,
  );
}

/** What the containers that were added since would have needed: their peaks in the pods that have them. */
function addedBytes(
  { changes }: CountedTemplate,
  containers: () => ReadonlyMap<string, readonly number[]>,
): number {
  return changes.added.reduce((sum, name) => sum + highest(containers().get(name) ?? []), 0);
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
