/** Usage doesn't show how far a process may grow, but the repository can: a new limit must cover a declared heap. */
import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { declaredHeaps, heapAbove } from '../../../explain/sizing/declared-heap.ts';
import { at, descendants, isMapping, type Path, textAt } from '../files/data.ts';
import type { Match, WantedAmount } from './place.ts';

/** Why a limit must not be lowered or added. */
export function heapObstacle({ object, chain }: Match, goals: readonly WantedAmount[]): string | undefined {
  for (const { change, path } of goals) {
    const { field, fromBytes, toBytes, container = 'the pod' } = change;
    if (field !== 'limits' || (fromBytes && toBytes >= fromBytes)) continue;
    const text = settingsOf(at(object, ...ownerOf(path)), chain[0].objects).join(' ');
    const heap = heapAbove(toBytes, declaredHeaps(text));
    if (heap !== undefined)
      return `a limit of ${formatMebibytes(toBytes)} for ${container} is too low for the heap that ${heap.setting} allows: lower that first`;
  }
  return undefined;
}

/** The container, or the component in the values of a release. */
function ownerOf(path: Path): Path {
  const index = path.findLastIndex((key) => /resources$/i.test(String(key)));
  return path.slice(0, index < 0 ? -1 : index);
}

/** A container's settings as text: arguments unchanged, and all else as `NAME=value`, including values from ConfigMaps. */
function settingsOf(owner: unknown, objects: readonly unknown[]): string[] {
  const dataOf = (reference: unknown): unknown => {
    const name = textAt(reference, 'name');
    const isNamed = (one: unknown): boolean =>
      at(one, 'kind') === 'ConfigMap' && textAt(one, 'metadata', 'name') === name;
    return name === undefined ? undefined : at(objects.find(isNamed), 'data');
  };
  return descendants(owner).flatMap(({ path, value }) => {
    const key = path.at(-1);
    if (key === 'configMapRef') return settingsOf(dataOf(value), []);
    if (typeof value !== 'object') return typeof key === 'number' ? String(value) : `${key}=${value}`;
    if (!isMapping(value)) return [];
    const reference = at(value, 'valueFrom', 'configMapKeyRef');
    const text = textAt(value, 'value') ?? textAt(dataOf(reference), textAt(reference, 'key') ?? '');
    return text === undefined ? [] : `${textAt(value, 'name')}=${text}`;
  });
}
