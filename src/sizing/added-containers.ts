/** Earlier revisions didn't have the containers that were added since, so their peaks are too low for today's pods. */
import { highest } from './revisions.ts';

/** All hours: oldest first; NaN = no data. */
export interface AddedContainers<Hours> {
  /** The highest peak of the pods that lacked containers, by the names of these, joined with commas. */
  readonly podsWithout: ReadonlyMap<string, Hours>;
  /** The peaks of these containers in the pods that had them. */
  readonly containers: ReadonlyMap<string, Hours>;
}

export function addedNames({ podsWithout }: Pick<AddedContainers<unknown>, 'podsWithout'>): Set<string> {
  return new Set([...podsWithout.keys()].flatMap((names) => names.split(',')));
}

/**
 * The hourly peaks of a workload as if its pods had always had the added containers, at their peaks. An hour that is left out stays so.
 * @param read gives the hours that count, in line with `hours`.
 */
export function withAddedContainers<Hours>(
  hours: readonly number[],
  { podsWithout, containers }: AddedContainers<Hours>,
  read: (hours: Hours) => readonly number[],
): readonly number[] {
  const peaks = new Map([...containers].map(([name, own]) => [name, highest(read(own))]));
  return [...podsWithout].reduce((most, [names, own]) => {
    const addedBytes = names.split(',').reduce((sum, name) => sum + (peaks.get(name) ?? 0), 0);
    const without = read(own);
    return most.map((bytes, i) => Math.max(bytes, (without[i] ?? Number.NaN) + addedBytes || 0));
  }, hours);
}
