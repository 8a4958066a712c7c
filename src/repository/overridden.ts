/**
 * What two environments read at the start of a run stays, even after one of them got its own value. Otherwise a revert
 * of that value, or a new environment, would run with the amount of the other.
 */
import { groupBy } from '../foundation/maps.ts';
import { byId, type Difference } from './compare.ts';
import { at, bytesOf, keyOf, textAt } from './data.ts';
import { renderAgain, type State } from './environments.ts';
import type { Literal } from './literals.ts';
import { objectIn, type Target } from './place.ts';
import type { Offer, Refusal } from './proof.ts';
import type { Renderer } from './render.ts';
import { inputsOf } from './source.ts';

/** An amount that has its new value. */
export interface Reached extends Target {
  /** Those that were edited for it. */
  readonly files: readonly string[];
  /** Those that decided it before. */
  readonly literals: readonly Literal[];
}

export interface Run {
  /** Before the first edit. */
  readonly first: State;
  readonly reached: readonly Reached[];
}

/**
 * Renders each edited file without the overrides that hide it from other workloads.
 * @param edited with the offers and everything in `reached`.
 */
export async function hiddenEffect(
  renderer: Renderer,
  { first, reached }: Run,
  edited: State,
  offers: readonly Offer[],
): Promise<Refusal | undefined> {
  const original = byId(first.roots);
  const created = [...edited.tree.edits].filter(([file]) => first.tree.isNew(file));
  const edits = offers.flatMap((offer) => offer.edits.map(({ file }) => ({ file, offer })));
  for (const [file, own] of groupBy(edits, (one) => one.file)) {
    const editors = own.map(({ offer }) => offer);
    const readers = reached.filter((one) => mayHaveRead(one, file, editors));
    if (readers.length === 0) continue;
    const ids = new Set(readers.map(({ place }) => place.chain.at(-1)?.id));
    const roots = first.roots.filter(({ id }) => ids.has(id));
    const alone = new Map([...created, [file, edited.tree.text(file)]]);
    const chains = byId((await renderAgain(renderer, { ...first, roots }, alone)).roots);
    for (const { place, goal } of readers) {
      const [before, value] = [original, chains].map((all) => at(objectIn(all, place), ...goal.path));
      if (bytesOf(before) === bytesOf(value)) continue;
      const effect: Difference = { chain: place.chain, object: keyOf(place.object), path: goal.path, value };
      const causes = editors.filter((offer) => offer.goal.change.toBytes === bytesOf(value));
      return {
        blamed: new Map(causes.length === 1 ? causes.map((one) => [one, effect]) : []),
        first: effect,
      };
    }
  }
  return undefined;
}

/** Keeps the number of renderings low. An amount that was missing could have been added to any file of its rendering. */
function mayHaveRead({ place, files, literals }: Reached, file: string, editors: readonly Offer[]): boolean {
  if (files.includes(file)) return false;
  if (literals.length > 0) return literals.some((one) => one.file === file);
  const environmentOf = ({ chain, object }: Target['place']): string =>
    `${chain[0].id}\n${textAt(object, 'metadata', 'namespace')}`;
  return (
    editors.some((offer) => environmentOf(offer.place) !== environmentOf(place)) &&
    inputsOf(place.chain).includes(file)
  );
}
