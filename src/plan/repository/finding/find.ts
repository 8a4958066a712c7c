/** Finds the rendered object that a running workload was made from. If two could be, none is chosen. */
import { isDeepStrictEqual } from 'node:util';
import { enumerate } from '../../../base/foundation/words.ts';
import { at, keyOf } from '../files/data.ts';
import { hasPart } from '../files/words.ts';
import { isUnder, readableText } from '../files/working-tree.ts';
import type { State } from '../rendering/environments.ts';
import { type Chain, chainsOf, inputsOf } from '../rendering/source.ts';
import { type Area, areaOf } from './area.ts';
import { inheritanceCheck } from './bases.ts';
import { doubtOf, undeclaredDoubt, unexplainedAmount } from './doubts.ts';
import { heapObstacle } from './heaps.ts';
import { driftText, goalsOf, hasAmounts, isIndirect, isManifestOf, isValues } from './manifests.ts';
import { matchValues, releaseNameLength } from './matching-values.ts';
import { copiesOf, foreignPlace, ownMatches } from './own-renderings.ts';
import {
  type Deployers,
  type Match,
  type Places,
  type RenderedWorkload,
  titleOf,
  type Unplaced,
  type WantedAmount,
} from './place.ts';
import type { RunningWorkload } from './workload.ts';

/** What a search for one workload knows about the others. */
interface Context {
  /** The workloads of its own cluster. */
  readonly running: readonly RunningWorkload[];
  readonly deployers: Deployers | undefined;
  readonly state: State;
}

interface Found extends Match {
  readonly goals: readonly WantedAmount[];
}

/** Finds the rendered objects of each workload that has changes, or the reason why there is none. */
export function findPlaces(
  running: readonly RunningWorkload[],
  state: State,
  scope: string,
  deployersOf: (wanted: RunningWorkload) => Deployers | undefined,
): ReadonlyMap<RunningWorkload, Places | Unplaced> {
  const all = chainsOf(state.roots);
  const chosen = areaOf(
    all.filter((chain) => chain.some(({ source }) => source.homes.some((home) => isUnder(home, scope)))),
  );
  // Fall back to renderings that include the chosen folder, which may be only one application of a cluster.
  const around = areaOf(all.filter((chain) => inputsOf(chain).some((file) => isUnder(file, scope))));
  const including = new Map<string, Area>();
  const includingArea = (file: string): Area =>
    including.getOrInsertComputed(file, () =>
      areaOf(all.filter((chain) => chain.at(-1)?.inputs[0] !== file && inputsOf(chain).includes(file))),
    );
  const byCluster = Map.groupBy(running, ({ workload }) => workload.cluster ?? '');

  const placeOf = (
    wanted: RunningWorkload,
    deployers: Deployers | undefined,
  ): RenderedWorkload | Unplaced => {
    const { cluster = '' } = wanted.workload;
    const context = { running: byCluster.get(cluster) ?? [], deployers, state };
    const inner = findAmong(chosen, wanted, context);
    const isOuter = 'reason' in inner && inner.reason === undefined;
    const found = isOuter ? findAmong(around, wanted, context) : inner;
    if ('reason' in found)
      return found.reason === undefined
        ? (foreignPlace(chosen.matchesOf(wanted), wanted, deployers) ?? found)
        : found;
    const root = found.chain.at(-1) ?? found.chain[0];
    const outer =
      root.source.type === 'kustomize'
        ? ownMatches(includingArea(root.inputs[0] ?? '').matchesOf(wanted), deployers)
        : [];
    const twin = twinAmong(outer, found);
    const rival = outer.find(
      (one) => one !== twin && (isIndirect(one, wanted) || hasAmounts(one, wanted, false)),
    );
    const copies = copiesOf(twin ?? found, deployers);
    const doubt =
      [found, ...copies].map(doubtOf).find(Boolean) ??
      (rival && `the cluster may be rendered from ${titleOf(rival.chain)}`) ??
      undeclaredDoubt(found, state, scope);
    const unexplained = unexplainedAmount(found, found.goals, wanted);
    const heap = heapObstacle(found, found.goals);
    const obstacle =
      [found, ...copies].map((one) => obstacleOf(one, state)).find(Boolean) ??
      heap ??
      (doubt && unexplained && `${unexplained}, and ${doubt}`);
    if (obstacle !== undefined) return { reason: obstacle, heap, related: [found.chain] };
    const twins = [...(twin ? [twin] : []), ...copies];
    return {
      ...found,
      editable: isOuter ? scope : '.',
      twins,
      isPlaced: deployers?.isPlaced === true,
      whyInherited: deployers && inheritanceCheck([found, ...twins], all, deployers),
      doubt: doubt ?? unexplained,
    };
  };
  const placesOf = (wanted: RunningWorkload): Places | Unplaced => {
    const deployers = deployersOf(wanted);
    const places =
      deployers !== undefined && deployers.stated.length > 1
        ? deployers.stated.map((matches) => placeOf(wanted, { ...deployers, matches }))
        : [placeOf(wanted, deployers)];
    // A rendering outside the chosen folder has no reason, or is foreign.
    const found = places.filter((one) => 'chain' in one);
    const missed = places.filter((one) => 'reason' in one);
    const failure = missed.find(({ reason, isForeign }) => found.length === 0 || (reason && !isForeign));
    return failure ?? { found };
  };
  return new Map(
    running.filter(({ changes }) => changes.length > 0).map((wanted) => [wanted, placesOf(wanted)]),
  );
}

function obstacleOf({ chain }: Match, { tree }: State): string | undefined {
  const [{ source, failure }] = chain;
  const patches = source.type === 'release' && failure !== undefined ? (source.patches ?? []) : [];
  if (patches.some((one) => /memory|resources/.test('file' in one ? readableText(tree, one.file) : one.text)))
    return `patches may override the values of ${titleOf(chain)}, and ${failure}`;
  return chain.map((link) => link.source.obstacle).find(Boolean);
}

function findAmong(
  { chains, matchesOf }: Area,
  wanted: RunningWorkload,
  { running, deployers, state }: Context,
): Found | Unplaced {
  const matches = ownMatches(matchesOf(wanted), deployers);
  const certain = matches.filter(({ chain }) => !chain.some(({ source }) => source.isGuess));
  const candidates = certain.length > 0 ? certain : matches;
  const left = (reason: string | undefined, related = candidates.map(({ chain }) => chain)): Unplaced => ({
    reason,
    related,
  });
  const blocked = chains.find((chain) => mayDeploy(chain, wanted, state));
  if (blocked !== undefined)
    return left(`${titleOf(blocked)} may deploy it, but can't be rendered, because ${blocked[0].failure}`, [
      blocked,
    ]);
  if (candidates.length === 0) return left(undefined);
  const fitting = candidates.filter(
    (one) => isIndirect(one, wanted) || hasAmounts(one, wanted, candidates.length === 1),
  );
  const [match, second] = fitting;
  if (
    match === undefined &&
    certain.length === 0 &&
    candidates.every(({ chain }) => chain[0].source.type === 'release')
  )
    return left('no single values file gives it the running amounts: list its files in review.release', []);
  if (match === undefined) return left(driftText(candidates, wanted));
  if (second !== undefined) {
    const titles = enumerate(fitting.map(({ chain }) => titleOf(chain)));
    const cluster =
      wanted.workload.cluster === undefined ? '' : `, with --cluster ${wanted.workload.cluster}`;
    return left(
      `${titles} all deploy it: pass the folder or values file of this cluster to --write${cluster}`,
    );
  }
  const siblings = running.filter((other) => matchesOf(other).some(({ object }) => object === match.object));
  if (isIndirect(match, wanted)) {
    const goals = matchValues(match, wanted, siblings);
    if (typeof goals !== 'string') return { ...match, goals };
    const subject = isValues(match) ? titleOf(match.chain) : keyOf(match.object);
    const [{ source, failure }] = match.chain;
    const gaps = isValues(match) ? [source.doubt, failure].filter(Boolean) : [];
    return left([`${subject} ${goals}`, ...gaps].join(', and '), [match.chain]);
  }
  const rival = siblings.find(
    (one) => one !== wanted && isManifestOf(match, one) && hasAmounts(match, one, true),
  );
  if (rival === undefined) return { ...match, goals: goalsOf(match, wanted) };
  return left(`${titleOf(match.chain)} may also deploy ${rival.workload.namespace}/${rival.workload.name}`);
}

/** True for a folder that can't be rendered and whose files have an object with the name of the workload, or a part of it. */
function mayDeploy(
  [{ failure, objects, inputs, source }]: Chain,
  { workload }: RunningWorkload,
  { tree }: State,
): boolean {
  if (failure === undefined || objects.length > 0 || source.isGuess) return false;
  if (source.type === 'release') return releaseNameLength(source, undefined, workload.name) > 0;
  const kind = new RegExp(`\\bkind"?: *["']?(${workload.kind}|HelmRelease)\\b`);
  return inputs.some((file) => {
    const text = readableText(tree, file);
    const names = kind.test(text)
      ? [...text.matchAll(/^(?:[ \t]{1,4}|metadata: *\{ *)name: *(?:&\S+ )?["']?([\w.-]+)/gm)]
      : [];
    return names.some(([, name = '']) => hasPart(workload.name, name));
  });
}

/**
 * The same workload as rendered by an outer kustomization, if there is exactly one and it leaves the spec unchanged.
 * @param outer the workload in the kustomizations that include the one that was found.
 */
function twinAmong([twin, second]: readonly Match[], { object }: Match): Match | undefined {
  const isSame = twin !== undefined && isDeepStrictEqual(at(twin.object, 'spec'), at(object, 'spec'));
  return isSame && second === undefined && keyOf(twin.object).endsWith(keyOf(object)) ? twin : undefined;
}
