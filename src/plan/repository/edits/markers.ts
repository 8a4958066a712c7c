/**
 * Finds which of several equal literals determines an amount: each is replaced with a distinct marker amount, and one rendering
 * shows which marker comes out.
 */
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { at, bytesOf } from '../files/data.ts';
import { type Literal, literalsIn, withAmount } from '../files/literals.ts';
import { readableText } from '../files/working-tree.ts';
import { objectIn, type Target } from '../finding/place.ts';
import { byId } from '../rendering/compare.ts';
import { renderAgain, type State } from '../rendering/environments.ts';
import type { Renderer } from '../rendering/render.ts';
import { inputsOf } from '../rendering/source.ts';

export function markerBytes(index: number): number {
  return (1_000_001 + 2 * index) * mebibyte;
}

function amountOf({ place, goal }: Target, object = place.object): number | undefined {
  return bytesOf(at(object, ...goal.path));
}

/**
 * For each target, the literal whose marker appears in the rendering, or all literals with its amount if that is inconclusive.
 * @param needsProof return only literals whose marker was seen. That takes a rendering even if there is just one.
 */
export async function decidingLiterals(
  renderer: Renderer,
  state: State,
  targets: readonly Target[],
  { needsProof } = { needsProof: false },
): Promise<ReadonlyMap<Target, readonly Literal[]>> {
  const { tree } = state;
  const files = new Set(targets.flatMap(({ place }) => inputsOf(place.chain)));
  const literals = [...files]
    .filter((file) => !/\.(tgz|md)$/.test(file))
    .flatMap((file) => literalsIn(file, readableText(tree, file)));
  const byAmount = Map.groupBy(literals, ({ bytes }) => String(bytes));
  const suspects = targets.map((target) => {
    const inputs = new Set(inputsOf(target.place.chain));
    return {
      target,
      all: (byAmount.get(String(amountOf(target))) ?? []).filter(({ file }) => inputs.has(file)),
    };
  });
  const isUnclear = (all: readonly Literal[]): boolean => all.length > (needsProof ? 0 : 1);
  const unclear = suspects.filter(({ all }) => isUnclear(all));
  const marked = [...new Set(unclear.flatMap(({ all }) => all))].sort((a, b) => b.start - a.start);
  const texts = new Map<string, string>();
  for (const [index, literal] of marked.entries())
    texts.set(
      literal.file,
      withAmount(texts.get(literal.file) ?? tree.text(literal.file), literal, markerBytes(index)),
    );
  const unclearState = {
    ...state,
    roots: [...new Set(unclear.flatMap(({ target }) => target.place.chain.slice(-1)))],
  };
  const chains = byId((await renderAgain(renderer, unclearState, texts)).roots);
  const byMarker = new Map(marked.map((literal, index) => [markerBytes(index), literal]));
  return new Map(
    suspects.map(({ target, all }) => {
      const arrived = isUnclear(all) ? amountOf(target, objectIn(chains, target.place) ?? {}) : undefined;
      if (arrived === undefined) return [target, needsProof ? [] : all];
      return [target, all.filter((one) => one === byMarker.get(arrived))];
    }),
  );
}
