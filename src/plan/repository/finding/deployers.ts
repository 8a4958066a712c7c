/**
 * Finds out which clusters deploy which rendering of a workload.
 *
 * A rendering belongs to the cluster that its declaration or its path names. A path that has a part of several names, such as
 * `overlays/prod`, belongs to all those clusters. Clusters without a rendering of their own divide the rest among them: if it has
 * fewer renderings with their amounts than there are such clusters, they share them.
 */
import { groupBy, valueAt } from '../../../base/foundation/maps.ts';
import { hasPart } from '../files/words.ts';
import { isUnder } from '../files/working-tree.ts';
import type { State } from '../rendering/environments.ts';
import { type Chain, chainsOf, inputsOf, type Source } from '../rendering/source.ts';
import { areaOf } from './area.ts';
import { destinationNames, isNameOf, pathNames, sharedWords } from './cluster-names.ts';
import { hasAmounts, isIndirect } from './manifests.ts';
import { type Deployers, filesKeyOf, type Match } from './place.ts';
import type { RunningWorkload } from './workload.ts';

/** How strongly a rendering points to a cluster. A part of the name counts one for each word. */
const [byDeclaration, byPath] = [2000, 1000];

/** A workload of one cluster, with the renderings that may be its source. */
interface Claim {
  readonly running: RunningWorkload;
  readonly cluster: string;
  readonly matches: readonly Match[];
  /** The matches that point to this cluster most strongly. */
  readonly own: readonly Match[];
  readonly strength: number;
}

/** What a rendering says about its cluster. */
interface Naming {
  readonly declared: readonly string[];
  /** The clusters that the paths of each link name, innermost first. */
  readonly inPaths: readonly (readonly string[])[];
  /** All names in its destination and paths. */
  readonly names: readonly string[];
}

interface Surroundings {
  /** Whether other kustomizations include the rendering. It is then rendered alone only because it is the chosen folder. */
  readonly isPart: (match: Match) => boolean;
  readonly scope: string;
}

/** Has no entry for a workload whose cluster has no name, or whose namesakes all stay as they are. */
export function findDeployers(
  running: readonly RunningWorkload[],
  state: State,
  scope: string,
): ReadonlyMap<RunningWorkload, Deployers> {
  const named = running.filter(({ workload }) => workload.cluster !== undefined);
  const clusters = [...new Set(named.map(({ workload }) => workload.cluster ?? ''))];
  const chains = chainsOf(state.roots);
  const { matchesOf } = areaOf(chains);
  const [namings, parts] = [new Map<Chain, Naming>(), new Map<Chain, boolean>()];
  const namingOf = ({ chain }: Match): Naming => valueAt(namings, chain, () => namingIn(chain, clusters));
  const isPart = (match: Match): boolean =>
    valueAt(
      parts,
      match.chain,
      () => match.chain.at(-1)?.source.type === 'kustomize' && chains.some((outer) => includes(outer, match)),
    );
  const namesakes = [...groupBy(named, ({ workload }) => `${workload.kind}/${workload.name}`).values()];
  return new Map(
    namesakes
      .filter((all) => all.some(({ changes, isCompared }) => changes.length > 0 && !isCompared))
      .flatMap((all) =>
        deployersAmong(
          all.map((one) => claimOf(one, matchesOf(one), namingOf)),
          { isPart, scope },
        ),
      ),
  );
}

function namingIn(chain: Chain, clusters: readonly string[]): Naming {
  const [destination, paths] = [destinationNames(chain), pathNames(chain)];
  const namedBy = (names: readonly string[]): string[] => clusters.filter((one) => isNameOf(one, names));
  return {
    declared: namedBy(destination),
    inPaths: paths.map(namedBy),
    names: [...destination, ...paths.flat()],
  };
}

/** The clusters whose whole name the declaration has, or else the innermost path that has any. */
function ownersOf({ declared, inPaths }: Naming, workloadName: string): readonly string[] {
  // The folder of an application says nothing about a cluster that happens to have its name.
  const owners = inPaths.map((all) => all.filter((one) => !hasPart(workloadName, one)));
  return [declared, ...owners].find(({ length }) => length > 0) ?? [];
}

function claimOf(
  running: RunningWorkload,
  matches: readonly Match[],
  namingOf: (match: Match) => Naming,
): Claim {
  const { cluster = '', name, namespace } = running.workload;
  const namings = matches.map(namingOf);
  const isTelling = (word: string): boolean =>
    !hasPart(name, word) && word !== namespace && !namings.every(({ names }) => names.includes(word));
  const strengths = namings.map((naming) => {
    const owners = ownersOf(naming, name);
    const strength = naming.declared.length > 0 ? byDeclaration : byPath;
    if (owners.includes(cluster)) return strength;
    // The overlay `prod` may also serve `prod-us`, even if one cluster is called `prod`.
    const isTaken = owners.some((one) => strength === byDeclaration || !hasPart(cluster, one));
    if (isTaken) return -1;
    return owners.length > 0 ? 1 : sharedWords(cluster, naming.names.filter(isTelling));
  });
  const strength = Math.max(0, ...strengths);
  return {
    running,
    cluster,
    matches: matches.filter((_, index) => strengths[index] !== -1),
    own: matches.filter((_, index) => strength > 0 && strengths[index] === strength),
    strength,
  };
}

function deployersAmong(
  claims: readonly Claim[],
  surroundings: Surroundings,
): (readonly [RunningWorkload, Deployers])[] {
  const homeless = claims.filter(({ own }) => own.length === 0);
  const owned = new Set(claims.flatMap(({ own }) => own));
  const sources = new Map(
    claims.map((claim) => [
      claim,
      claim.own.length > 0
        ? { possible: claim.own, shared: claim.own, isLost: false }
        : unnamedSources(claim, homeless, owned, surroundings),
    ]),
  );
  const keysOf = (claim: Claim): string[] => sources.get(claim)?.shared.map(filesKeyOf) ?? [];
  const groups = connected(
    claims,
    (a, b) => a.cluster !== b.cluster && keysOf(a).some((key) => keysOf(b).includes(key)),
  );
  return groups.flatMap((group) =>
    group.map((claim) => {
      const possible = sources.get(claim)?.possible ?? [];
      const strangers = homeless.filter(
        (other) =>
          sources.get(other)?.isLost &&
          other.cluster !== claim.cluster &&
          !group.includes(other) &&
          haveSameAmounts(other.running, claim.running),
      );
      // A part belongs to the clusters of the kustomizations that include it.
      const parts = claim.matches.filter(
        (part) => surroundings.isPart(part) && possible.some((outer) => includes(outer.chain, part)),
      );
      const keys = new Set(possible.map(filesKeyOf));
      const copies = group
        .flatMap((one) => sources.get(one)?.possible ?? [])
        .filter((match) => keys.has(filesKeyOf(match)));
      const deployers: Deployers = {
        sharers: group.map((one) => one.running),
        matches: [...new Set([...possible, ...parts, ...copies])],
        isNamed: claim.own.length > 0,
        strangers: claim.strength < byPath ? [] : [...new Set(strangers.map(({ cluster }) => cluster))],
      };
      return [claim.running, deployers] as const;
    }),
  );
}

interface Sources {
  /** The renderings that may be edited for the workload. */
  readonly possible: readonly Match[];
  /** Those that must be sized for it, whichever cluster they are edited for. */
  readonly shared: readonly Match[];
  /** True if the repository doesn't show what its cluster deploys. */
  readonly isLost: boolean;
}

/** The sources of a workload that no rendering points to. */
function unnamedSources(
  claim: Claim,
  homeless: readonly Claim[],
  owned: ReadonlySet<Match>,
  { isPart, scope }: Surroundings,
): Sources {
  const alike = homeless.filter(
    ({ running, matches }) =>
      haveSameAmounts(running, claim.running) && matches.some((one) => claim.matches.includes(one)),
  );
  const fits = (match: Match, running: RunningWorkload): boolean =>
    isIndirect(match, running) || hasAmounts(match, running, true);
  const isUnchanged = (match: Match): boolean => fits(match, { ...claim.running, changes: [] });
  const fitting = claim.matches.filter(
    (match) => !isPart(match) && (isUnchanged(match) || alike.some((one) => fits(match, one.running))),
  );
  const free = fitting.filter((match) => !owned.has(match) && !isDefaults(match.chain[0].source));
  const possible = claim.matches.filter((match) => !owned.has(match));
  if (free.length === 0)
    return { possible: [...new Set([...possible, ...fitting])], shared: fitting, isLost: true };
  // A cluster whose new amounts are already written needs no rendering with the running ones.
  const waiting = alike.filter(({ running }) => !free.some((one) => !isUnchanged(one) && fits(one, running)));
  const isShared =
    new Set(free.filter(isUnchanged).map(filesKeyOf)).size <
      new Set(waiting.map(({ cluster }) => cluster)).size ||
    new Set(free.map(filesKeyOf)).size < new Set(alike.map(({ cluster }) => cluster)).size;
  if (isShared) return { possible, shared: free, isLost: false };
  // Each cluster has a rendering, and the user names that of the chosen clusters by its folder.
  const chosen = free.filter(({ chain }) => inputsOf(chain).some((file) => isUnder(file, scope)));
  const isNamed = !claim.running.isCompared && new Set(chosen.map(filesKeyOf)).size === 1;
  return { possible, shared: isNamed ? chosen : [], isLost: false };
}

/** A chart that is rendered without values is no environment. */
function isDefaults(source: Source): boolean {
  return source.type === 'release' && source.isGuess === true && source.layers.length === 0;
}

function includes(outer: Chain, { chain }: Match): boolean {
  const file = chain.at(-1)?.inputs[0] ?? '';
  return outer.at(-1)?.inputs[0] !== file && inputsOf(outer).includes(file);
}

/** Unknown containers may have any amounts. */
function haveSameAmounts(a: RunningWorkload, b: RunningWorkload): boolean {
  return a.containers.every(({ name, requestBytes, limitBytes }) => {
    const other = b.containers.find((one) => one.name === name);
    return other === undefined || (other.requestBytes === requestBytes && other.limitBytes === limitBytes);
  });
}

function connected<Item>(items: readonly Item[], isLinked: (a: Item, b: Item) => boolean): Item[][] {
  let groups: Item[][] = [];
  for (const item of items) {
    const linked = groups.filter((group) => group.some((other) => isLinked(item, other)));
    groups = [...groups.filter((group) => !linked.includes(group)), [...linked.flat(), item]];
  }
  return groups;
}
