/** Accepts an edit only if the whole repository then renders as before, except for the intended amounts. */
import { isDeepStrictEqual } from 'node:util';
import { byId, type Difference, differences } from './compare.ts';
import { bytesOf, keyOf } from './data.ts';
import { renderAgain, type State } from './environments.ts';
import { type Goal, type Place, titleOf } from './find.ts';
import type { Renderer } from './render.ts';
import type { Chain } from './source.ts';
import type { Edits } from './working-tree.ts';
import { effectiveBytes } from './workload.ts';

export type Verdict =
  | { readonly state: State; readonly place: Place }
  /** Undefined if the edit misses the amount. */
  | { readonly sideEffect: string | undefined };

export function isReached({ object }: Place, { path, change }: Goal): boolean {
  return effectiveBytes(object, path) === change.toBytes;
}

export async function tryEdits(
  renderer: Renderer,
  before: State,
  { place, goal, edits }: { readonly place: Place; readonly goal: Goal; readonly edits: Edits },
): Promise<Verdict> {
  const changed = new Set(edits.keys());
  const state = await renderAgain(renderer, before, before.tree.with(edits), changed);
  const chains = byId(state.roots);
  const chain = chains.get(place.chain[0].id);
  const object = chain?.[0].objects.find((one) => keyOf(one) === keyOf(place.object));
  if (chain === undefined || !isReached({ ...place, object }, goal)) return { sideEffect: undefined };
  const twin = place.twin && chains.get(place.twin[0].id);
  const own = [place.chain, chain, place.twin, twin].filter((one) => one !== undefined);
  let others = differences(before.roots, state.roots).filter((one) => !isIntended(one, place, own));
  if (others.some((one) => one.chain[0].source.type === 'release' && one.chain[0].failure === undefined)) {
    // Charts can generate passwords and certificates, which differ in every rendering.
    const repeated = await renderAgain(renderer.fresh(), state, before.tree, changed);
    const random = new Set(
      differences(before.roots, repeated.roots)
        .filter(({ object }) => object !== '')
        .map(addressOf),
    );
    others = others.filter((one) => !random.has(addressOf(one)));
  }
  const [first] = others;
  return first === undefined
    ? { state, place: { ...place, chain, object, twin } }
    : { sideEffect: describe(first, place) };
}

function isIntended(
  { chain, object, path, value }: Difference,
  place: Place,
  own: readonly Chain[],
): boolean {
  const [{ id, source }] = chain;
  if (own.some(([first]) => first.id === id)) {
    const isAmount = (goal: Goal): boolean =>
      isDeepStrictEqual(goal.path, path) && bytesOf(value) === goal.change.toBytes;
    return `/${object}`.endsWith(`/${keyOf(place.object)}`) && place.goals.some(isAmount);
  }
  // The defaults of a chart are no environment, if it is installed with other values.
  if (source.type === 'release' && source.name === undefined && source.layers.length === 0) return true;
  // Values pass through the objects that declare a release. Their effect shows in its rendering.
  return own.some((links) =>
    links.some(
      (link, index) => links[index + 1]?.id === id && link.source.declaredBy?.map(keyOf).includes(object),
    ),
  );
}

function addressOf({ chain, object, path }: Difference): string {
  return JSON.stringify([chain[0].id, object, path]);
}

function describe({ chain, object, path }: Difference, place: Place): string {
  const { id, failure } = chain[0];
  if (id === place.chain[0].id) return `${path.join('.')} of ${object}`;
  return failure === undefined ? titleOf(chain) : `${titleOf(chain)}, where ${failure}`;
}
