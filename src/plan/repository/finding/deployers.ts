/**
 * Finds out which clusters deploy which rendering of a workload.
 *
 * A cluster is placed by the first of these that applies: a declaration, the user's setting, a path with its whole name, the only
 * path that fits its first words, and the path that the user passed for it. A cluster that isn't placed gets no edit of its own,
 * and may deploy any file that has its amounts.
 */
import type { StatedEnvironment } from '../../../base/config/environment-settings.ts';
import { connectedGroups } from '../../../base/foundation/connected-groups.ts';
import { likelyOwnerOf } from '../../../rank/cluster/workloads/workload.ts';
import { hasPart, resemblance } from '../files/words.ts';
import { isUnder } from '../files/working-tree.ts';
import type { State } from '../rendering/environments.ts';
import { type Chain, chainsOf, inputsOf, isDefaults } from '../rendering/source.ts';
import { areaOf } from './area.ts';
import { destinationNames, isNameOf, pathNames, startsName } from './cluster-names.ts';
import { hasAmounts, isIndirect } from './manifests.ts';
import { type Deployers, filesKeyOf, type Match } from './place.ts';
import type { RunningWorkload } from './workload.ts';

/** A rendering that may be a workload's source, and what it says about its cluster. */
interface Option {
  readonly match: Match;
  /** All names in its destination and paths. */
  readonly names: readonly string[];
  /** The clusters whose whole name the declaration has, or else the innermost path that has any. */
  readonly owners: readonly string[];
  readonly isDeclared: boolean;
  /** True if it has the running amounts, or already the new ones. */
  readonly fits: boolean;
}

interface Claim {
  readonly running: RunningWorkload;
  readonly cluster: string;
  readonly options: readonly Option[];
  /** The renderings that it is known to deploy. */
  readonly own: readonly Match[];
  readonly isStated: boolean;
  /** The renderings that it may deploy in addition. */
  readonly doubted: readonly Match[];
}

/** Has no entry for a workload whose cluster has no name, or whose namesakes all stay as they are. */
export function findDeployers(
  running: readonly RunningWorkload[],
  state: State,
  scope: string,
  environments: readonly StatedEnvironment[],
): ReadonlyMap<RunningWorkload, Deployers> {
  const named = running.filter(({ workload }) => workload.cluster !== undefined);
  const clustersOf = (some: readonly RunningWorkload[]): string[] => [
    ...new Set(some.map(({ workload }) => workload.cluster ?? '')),
  ];
  const [clusters, chosen] = [clustersOf(named), clustersOf(named.filter((one) => !one.isCompared))];
  const chains = chainsOf(state.roots);
  const { matchesOf } = areaOf(chains);
  const parts = new Map<Chain, boolean>();
  // A kustomization that others include is rendered alone only because it is the chosen folder.
  const isPart = (match: Match): boolean =>
    parts.getOrInsertComputed(
      match.chain,
      () => match.chain.at(-1)?.source.type === 'kustomize' && chains.some((outer) => includes(outer, match)),
    );
  const claimOf = (one: RunningWorkload): Claim => {
    const { cluster = '' } = one.workload;
    const sought = { ...one, workload: likelyOwnerOf(one.workload) };
    const options = matchesOf(sought).map((match) => optionOf(match, sought, clusters));
    const whole = options.filter(({ match }) => !isPart(match));
    const stated = environments.flatMap((entry) => (entry.clusters.includes(cluster) ? entry.name : []));
    const passed = scope !== '.' && chosen.length === 1 && chosen[0] === cluster ? scope : undefined;
    return { running: one, cluster, options, ...placed(one, whole, stated, passed) };
  };
  const namesakes = Map.groupBy(named, ({ workload }) => {
    const { kind, name } = likelyOwnerOf(workload);
    return `${kind}/${name}`;
  });
  return new Map(
    [...namesakes.values()]
      .filter((all) => all.some(({ changes, isCompared }) => changes.length > 0 && !isCompared))
      .flatMap((all) => deployersAmong(all.map(claimOf), isPart)),
  );
}

function optionOf(match: Match, running: RunningWorkload, clusters: readonly string[]): Option {
  const [destination, paths] = [destinationNames(match.chain), pathNames(match.chain)];
  const namedBy = (names: readonly string[]): string[] => clusters.filter((one) => isNameOf(one, names));
  const declared = namedBy(destination);
  // The folder of an application says nothing about a cluster that happens to have its name.
  const inPaths = paths.map((names) => namedBy(names).filter((one) => !hasPart(running.workload.name, one)));
  return {
    match,
    names: [...paths.flat(), ...destination],
    owners: [declared, ...inPaths].find(({ length }) => length > 0) ?? [],
    isDeclared: declared.length > 0,
    fits: isIndirect(match, running) || hasAmounts(match, running, true),
  };
}

/** @param passed the path that the user passed for this cluster alone. */
function placed(
  { workload }: RunningWorkload,
  options: readonly Option[],
  statedNames: readonly string[],
  passed: string | undefined,
): Pick<Claim, 'own' | 'isStated' | 'doubted'> {
  const { cluster = '' } = workload;
  const named = options.filter(({ owners }) => owners.includes(cluster));
  const declared = named.filter(({ isDeclared }) => isDeclared);
  const scoreOf = ({ names }: Option): number => statedNames.filter((name) => isNameOf(name, names)).length;
  const best = Math.max(1, ...options.map(scoreOf));
  const stated = preferring(
    options.filter((one) => scoreOf(one) === best),
    [(one) => named.includes(one), (one) => one.owners.length === 0, (one) => one.fits],
  );
  const chosen = options.filter(
    ({ match }) => passed !== undefined && inputsOf(match.chain).some((file) => isUnder(file, passed)),
  );
  const own = [
    declared,
    stated,
    named,
    byFirstWords(workload, options),
    ifSameFiles(preferring(chosen, [(one) => one.fits])),
  ].find(({ length }) => length > 0);
  // If the setting contradicts a declaration, its files keep what the cluster needs too.
  const further = stated.length > 0 ? stated : withOpenFilesOf(own ?? [], options);
  const doubted = own === undefined ? options : further.filter((one) => !own.includes(one));
  return {
    own: (own ?? []).map(({ match }) => match),
    isStated: own === stated,
    doubted: doubted.map(({ match }) => match),
  };
}

/** A cluster that has a values file of its own still reads that of its environment, which may be any that no cluster declares. */
function withOpenFilesOf(own: readonly Option[], options: readonly Option[]): readonly Option[] {
  const patterns = own
    .flatMap(({ match }) => match.chain[0].source.openFiles ?? [])
    .map((one) => RegExp(one));
  const declared = new Set(options.flatMap(({ match, isDeclared }) => (isDeclared ? filesKeyOf(match) : [])));
  return options.filter(
    ({ match }) =>
      match.chain[0].source.homes.some((home) => patterns.some((one) => one.test(home))) &&
      !declared.has(filesKeyOf(match)),
  );
}

function byFirstWords(
  { cluster = '', name, namespace }: RunningWorkload['workload'],
  options: readonly Option[],
): readonly Option[] {
  const isTelling = (one: string): boolean => !hasPart(name, one) && one !== namespace;
  // The overlay `prod` may also serve `prod-us`, even if one cluster is called `prod`.
  const fitting = options.filter(
    ({ names, owners, isDeclared }) =>
      names.some((one) => isTelling(one) && startsName(one, cluster)) &&
      owners.every((owner) => !isDeclared && startsName(owner, cluster)),
  );
  const isRival = (other: string): boolean =>
    isTelling(other) &&
    resemblance(other, cluster) > 0 &&
    !fitting.some(({ names }) => names.includes(other));
  return options.some(({ names }) => names.some(isRival)) ? [] : ifSameFiles(fitting);
}

/** Narrows the options by each wish that any of them meets. */
function preferring(
  all: readonly Option[],
  wishes: readonly ((one: Option) => boolean)[],
): readonly Option[] {
  return wishes.reduce((left, wish) => (left.some(wish) ? left.filter(wish) : left), all);
}

function ifSameFiles(options: readonly Option[]): readonly Option[] {
  return new Set(options.map(({ match }) => filesKeyOf(match))).size === 1 ? options : [];
}

function deployersAmong(
  claims: readonly Claim[],
  isPart: (match: Match) => boolean,
): (readonly [RunningWorkload, Deployers])[] {
  const isAlone = claims.every(({ cluster }) => cluster === claims[0]?.cluster);
  const isFree = ({ match, owners }: Option): boolean =>
    owners.length === 0 && !claims.some(({ own }) => own.includes(match));
  // Nothing needs to place a cluster if no other runs the workload, or if the repository has only one source for it.
  const sourcesOf = ({ own, options }: Claim): readonly Match[] => {
    if (own.length > 0) return own;
    const real = preferring(options, [({ match }) => !isPart(match) && !isDefaults(match.chain[0].source)]);
    return isAlone || ifSameFiles(real).length > 0 ? options.filter(isFree).map(({ match }) => match) : [];
  };
  const sources = new Map(claims.map((claim) => [claim, sourcesOf(claim)]));
  const overlap = (a: readonly Match[] = [], b: readonly Match[] = []): boolean =>
    a.some((one) => b.some((other) => filesKeyOf(one) === filesKeyOf(other)));
  const fitting = ({ options }: Claim): Match[] => options.flatMap(({ match, fits }) => (fits ? match : []));
  const mayDeploy = (other: Claim, files: readonly Match[], claim: Claim): boolean =>
    other.cluster !== claim.cluster &&
    overlap(other.doubted, files) &&
    (overlap(fitting(other), files) || haveSameRequests(other.running, claim.running));
  const shares = (a: Claim, b: Claim): boolean =>
    overlap(sources.get(a), sources.get(b)) && (a.own.length > 0 || mayDeploy(a, sources.get(b) ?? [], b));
  const groups = connectedGroups(claims, (a, b) => a.cluster !== b.cluster && shares(a, b) && shares(b, a));
  return groups.flatMap((group) => {
    const all = group.flatMap((claim) => sources.get(claim) ?? []);
    const bystanders = claims.filter(
      (other) => !group.includes(other) && group.some((claim) => mayDeploy(other, all, claim)),
    );
    return group.map((claim) => {
      const own = sources.get(claim) ?? [];
      // A part belongs to the clusters of the kustomizations that include it.
      const parts = claim.options.filter(
        ({ match }) => isPart(match) && own.some((outer) => includes(outer.chain, match)),
      );
      const copies = all.filter((match) => overlap([match], own));
      const deployers: Deployers = {
        sharers: group.map((one) => one.running),
        bystanders: bystanders.map((one) => one.running),
        matches: [...new Set([...own, ...parts.map(({ match }) => match), ...copies])],
        stated: claim.isStated ? [...Map.groupBy(new Set(copies), filesKeyOf).values()] : [],
        isPlaced: claim.own.length > 0,
        choices: own.length > 0 ? [] : preferring(claim.options, [(one) => one.fits]).map((one) => one.match),
      };
      return [claim.running, deployers] as const;
    });
  });
}

function includes(outer: Chain, { chain }: Match): boolean {
  const file = chain.at(-1)?.inputs[0] ?? '';
  return outer.at(-1)?.inputs[0] !== file && inputsOf(outer).includes(file);
}

/** Unknown containers may have any amounts. */
function haveSameRequests(a: RunningWorkload, b: RunningWorkload): boolean {
  return a.containers.every(({ name, requestBytes }) =>
    b.containers.every((other) => other.name !== name || other.requestBytes === requestBytes),
  );
}
