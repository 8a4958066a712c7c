/** Accepts edits only if the whole repository then renders as before, except for the intended amounts. */
import { isDeepStrictEqual } from 'node:util';
import { bytesOf, keyOf } from '../files/data.ts';
import { combined, type LineEdit } from '../files/line-edits.ts';
import { wordsOf } from '../files/words.ts';
import { isReached, type Match, objectIn, type Target, titleOf } from '../finding/place.ts';
import { effectiveBytes } from '../finding/workload.ts';
import { byId, type Difference, differences } from '../rendering/compare.ts';
import { renderAgain, type State } from '../rendering/environments.ts';
import type { Renderer } from '../rendering/render.ts';
import { type Chain, inputsOf, isDefaults, valuesKind } from '../rendering/source.ts';

/** A candidate edit for one amount, which a rendering has yet to prove. */
export interface Offer extends Target {
  readonly edits: readonly LineEdit[];
}

export interface Refusal {
  /** The offers that are to blame, as far as the rendering shows it. */
  readonly blamed: ReadonlyMap<Offer, Difference | undefined>;
  /** The first unintended difference. Undefined if an intended amount was not reached. */
  readonly first: Difference | undefined;
}

/** Tries all offers in one rendering. */
export async function tryOffers(
  renderer: Renderer,
  before: State,
  offers: readonly Offer[],
): Promise<State | Refusal> {
  const edits = combined(
    before.tree,
    offers.flatMap((offer) => offer.edits),
  );
  const state = await renderAgain(renderer, before, edits);
  const chains = byId(state.roots);
  const missed = offers.filter(
    (offer) => !matchesOf(offer).every((one) => isReached(objectIn(chains, one), offer.goal)),
  );
  const isIntended = intentionOf(offers, chains);
  let others = differences(before.roots, state.roots).filter((one) => !isIntended(one));
  // Charts can generate passwords and certificates, which differ in every rendering. An amount that was just written is none.
  const mayBeRandom = (one: Difference): boolean =>
    one.chain[0].source.type === 'release' && one.object !== valuesKind && causesOf(one, offers).length === 0;
  if (others.some(mayBeRandom)) {
    const repeated = await renderAgain(renderer.fresh(), state, edits, before.tree);
    const random = new Set(
      differences(before.roots, repeated.roots)
        .filter(({ object }) => object !== '')
        .map(addressOf),
    );
    others = others.filter((one) => !random.has(addressOf(one)));
  }
  if (missed.length + others.length === 0) return state;
  const blamed = new Map<Offer, Difference | undefined>();
  for (const difference of others.toReversed())
    for (const offer of causesOf(difference, offers)) blamed.set(offer, difference);
  for (const offer of missed.filter((one) => hasNoEffect(one, chains))) blamed.set(offer, undefined);
  return { blamed, first: missed.length > 0 ? undefined : others[0] };
}

function matchesOf({ place }: Target): readonly Match[] {
  return [place, ...place.twins];
}

/** Whether an offer left its amount unchanged. If the amount changed to a wrong value, another offer may be to blame. */
function hasNoEffect(offer: Offer, chains: ReadonlyMap<string, Chain>): boolean {
  const { path } = offer.goal;
  return matchesOf(offer).some((match) => {
    const object = objectIn(chains, match);
    return object !== undefined && effectiveBytes(object, path) === effectiveBytes(match.object, path);
  });
}

function intentionOf(
  offers: readonly Offer[],
  chains: ReadonlyMap<string, Chain>,
): (one: Difference) => boolean {
  const offerMatches = offers.flatMap((offer) =>
    matchesOf(offer).map((match) => ({ ...match, goals: offer.place.goals })),
  );
  const byObject = Map.groupBy(offerMatches, ({ chain, object }) => `${chain[0].id}\n${keyOf(object)}`);
  // Objects that declare a release may change, because its values pass through them. The effect is checked in its own rendering.
  const declarations = new Set(
    offerMatches
      .flatMap(({ chain }) => [chain, chains.get(chain[0].id) ?? chain])
      .flatMap((links) =>
        links.flatMap(({ source }, index) =>
          (source.declaredBy ?? []).map((one) => `${links[index + 1]?.id}\n${keyOf(one)}`),
        ),
      ),
  );
  const rendered = new Set(offerMatches.map(({ chain }) => chain[0].id));
  return ({ chain: [{ id, source }], object, path, value }) => {
    const address = `${id}\n${object}`;
    const goals = byObject.get(address)?.flatMap((one) => one.goals) ?? [];
    if (goals.some((goal) => isDeepStrictEqual(goal.path, path) && bytesOf(value) === goal.change.toBytes))
      return true;
    // A chart with only its defaults may change, unless it is the target.
    return declarations.has(address) || (isDefaults(source) && !rendered.has(id));
  };
}

/** The offers that may have caused a difference: they write its amount into one of its files. The most similar name wins. */
function causesOf({ chain, object, value }: Difference, offers: readonly Offer[]): readonly Offer[] {
  const [bytes, inputs, words] = [bytesOf(value), new Set(inputsOf(chain)), wordsOf(object)];
  const possible = offers.filter(
    ({ goal, edits }) => goal.change.toBytes === bytes && edits.some(({ file }) => inputs.has(file)),
  );
  const scores = possible.map(
    ({ place }) => wordsOf(keyOf(place.object)).filter((word) => words.includes(word)).length,
  );
  const best = Math.max(...scores);
  return possible.filter((_, index) => scores[index] === best);
}

function addressOf({ chain, object, path }: Difference): string {
  return JSON.stringify([chain[0].id, object, path]);
}

export function describe({ chain, object, path }: Difference, { place }: Target): string {
  const { id, failure, objects } = chain[0];
  if (id === place.chain[0].id && object !== '') return `${path.join('.')} of ${object}`;
  return failure === undefined || objects.length > 0 ? titleOf(chain) : `${titleOf(chain)}, where ${failure}`;
}
