import { missing } from './releases.ts';

export function* fieldsOf(value: unknown, path = ''): Generator<[path: string, isKnown: boolean]> {
  yield [path, value !== null];
  if (typeof value !== 'object' || value === null) return;
  for (const [key, one] of Object.entries(value)) {
    yield* fieldsOf(one, Array.isArray(value) ? `${path}[]` : `${path}.${key}`);
  }
}

const isBelow = (path: string, parent: string) =>
  path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);

/** null means unknown, so what it would contain is not missing. */
export function missingFields(fields: readonly string[], answer: unknown): string[] {
  const found = [...fieldsOf(answer)];
  const paths = [...new Set(found.map(([path]) => path))];
  const known = new Set(found.filter(([, isKnown]) => isKnown).map(([path]) => path));
  return missing(fields, paths).filter(
    (field) => !paths.some((one) => !known.has(one) && isBelow(field, one)),
  );
}
