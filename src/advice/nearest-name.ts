import { closest, distance } from 'fastest-levenshtein';

/** The name that was probably meant; undefined if none is similar. */
export function nearestName(wanted: string, names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  const lower = wanted.toLowerCase();
  const nearest = closest(lower, names);
  return distance(lower, nearest) <= Math.max(lower.length, nearest.length) / 2
    ? nearest
    : names.find((name) => name.includes(lower));
}
