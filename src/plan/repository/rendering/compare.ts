/** Lists every difference between two renderings of a repository. */
import { at, isMapping, keyOf, type Path } from '../files/data.ts';
import { type Chain, chainsOf, type Rendering } from './source.ts';

export interface Difference {
  readonly chain: Chain;
  /** The key of the object. Empty if the rendering as a whole appears, disappears or fails. */
  readonly object: string;
  readonly path: Path;
  readonly value: unknown;
}

export function differences(before: readonly Rendering[], after: readonly Rendering[]): Difference[] {
  const [old, now] = [byId(before), byId(after)];
  return [...new Map([...old, ...now])].flatMap(([id, chain]): Difference[] => {
    const [a, b] = [old.get(id)?.[0], now.get(id)?.[0]];
    if (a?.objects === b?.objects) return [];
    // What can't be rendered may change in any way with its files.
    const isUnknown = b?.failure !== undefined && b.objects.length === 0;
    if (a === undefined || b === undefined || a.failure !== b.failure || isUnknown)
      return [{ chain, object: '', path: [], value: undefined }];
    const [first, second] = [Map.groupBy(a.objects, keyOf), Map.groupBy(b.objects, keyOf)];
    return [...new Set([...first.keys(), ...second.keys()])].flatMap((object) =>
      changedPaths(first.get(object), second.get(object), []).map((path) => ({
        chain,
        object,
        path: path.slice(1),
        value: at(second.get(object), ...path),
      })),
    );
  });
}

export function byId(roots: readonly Rendering[]): ReadonlyMap<string, Chain> {
  return new Map(chainsOf(roots).map((chain) => [chain[0].id, chain]));
}

export function changedPaths(a: unknown, b: unknown, path: Path): Path[] {
  if (Object.is(a, b)) return [];
  if (Array.isArray(a) && Array.isArray(b) && a.length === b.length)
    return a.flatMap((item, index) => changedPaths(item, b[index], [...path, index]));
  // A first request also creates the mappings around it.
  const isFilled = (a === undefined || a === null) && isMapping(b) && Object.keys(b).length > 0;
  if (!isMapping(b) || !(isMapping(a) || isFilled)) return [path];
  const keys = Object.keys({ ...(isMapping(a) && a), ...b });
  return keys.flatMap((key) => changedPaths(at(a, key), at(b, key), [...path, key]));
}
