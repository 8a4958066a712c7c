/**
 * A value that two environments share at the start of a run must not be edited, even after one of them got an override.
 * Otherwise, reverting that override or adding an environment would bring in the other's amount.
 */
import { at, bytesOf, keyOf, textAt } from '../files/data.ts';
import type { Literal } from '../files/literals.ts';
import { objectIn, type Target } from '../finding/place.ts';
import { byId, type Difference } from '../rendering/compare.ts';
import { renderAgain, type State } from '../rendering/environments.ts';
import type { Renderer } from '../rendering/render.ts';
import { inputsOf } from '../rendering/source.ts';
import type { Offer, Refusal } from './proof.ts';

/** An amount that has its new value. */
export interface Reached extends Target {
  /** The files that were edited for it. */
  readonly files: readonly string[];
  /** The literals that determined the amount before the edit. */
  readonly literals: readonly Literal[];
}

export interface Run {
  /** The state before the first edit. */
  readonly first: State;
  readonly reached: readonly Reached[];
}

/**
 * Finds edits that would change another workload if it didn't have its new override, by rendering each edited file alone.
 * @param edited the state with the offers and all edits in `reached` applied.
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
  for (const [file, fileEdits] of Map.groupBy(edits, (one) => one.file)) {
    const editors = fileEdits.map(({ offer }) => offer);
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

/**
 * Whether a workload may have got its old amount from this file. Only such workloads are rendered again. If a workload had no
 * amount, any file of its rendering could add one.
 */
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
