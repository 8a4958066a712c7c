/** Where a repository renders a running workload. */
import { at, descendants, keyOf, listAt, type Path, textAt } from '../files/data.ts';
import { filesIn } from '../rendering/releases.ts';
import type { Chain } from '../rendering/source.ts';
import { type AmountChange, effectiveBytes, type RunningWorkload } from './workload.ts';

/** One amount of a rendered object, and what it should become. */
export interface WantedAmount {
  readonly change: AmountChange;
  readonly path: Path;
}

export interface Match {
  readonly chain: Chain;
  readonly object: unknown;
}

export interface RenderedWorkload extends Match {
  readonly goals: readonly WantedAmount[];
  /** The same deployment, seen through a kustomization that includes the chosen one, or declared for another cluster. */
  readonly twins: readonly Match[];
  /** True if its cluster is known to deploy it. */
  readonly isPlaced: boolean;
  /** In a fleet, says why a file is a base that must not get this change. */
  readonly whyInherited?: ((file: string, change: AmountChange) => string | undefined) | undefined;
  /** The folder to which edits are confined. */
  readonly editable: string;
  /** Why an edit can't be proven. */
  readonly doubt: string | undefined;
}

/** A workload has several places only if the user's setting names them. */
export interface Places {
  readonly found: readonly RenderedWorkload[];
}

/** Who deploys the files of a workload, in a fleet. */
export interface Deployers {
  /** The workload, and its namesakes in the other clusters that deploy the same files. */
  readonly sharers: readonly RunningWorkload[];
  /** Its namesakes in the clusters that may deploy those files too. */
  readonly bystanders: readonly RunningWorkload[];
  /** The renderings that may be its source. */
  readonly matches: readonly Match[];
  /** If the setting fits several renderings with different files: the copies of each. All of them are edited. */
  readonly stated: readonly (readonly Match[])[];
  /** True if its cluster is known to deploy those renderings. */
  readonly isPlaced: boolean;
  /** If it gets no edit because its cluster isn't placed: the renderings that the user can choose from. */
  readonly choices: readonly Match[];
}

export interface Target {
  readonly place: RenderedWorkload;
  readonly goal: WantedAmount;
}

export interface Unplaced {
  /** Undefined if nothing that was rendered resembles the workload. */
  readonly reason: string | undefined;
  /** Set if a new limit is too low for a declared heap: the sentence that says so. */
  readonly heap?: string | undefined;
  /** True if the lines that have its amount may be those of another cluster, so that none must be named. */
  readonly isForeign?: boolean;
  /** The renderings that may deploy it. */
  readonly related: readonly Chain[];
}

/** The object of a match in another rendering of the repository. */
export function objectIn(chains: ReadonlyMap<string, Chain>, { chain, object }: Match): unknown {
  const key = keyOf(object);
  return chains.get(chain[0].id)?.[0].objects.find((one) => keyOf(one) === key);
}

const filesKeys = new WeakMap<Match, string>();

/** Returns a key that is equal for renderings that take a workload's amounts from the same files. */
export function filesKeyOf(match: Match): string {
  return filesKeys.getOrInsertComputed(match, () => {
    const amounts = descendants(match.object).filter(({ path }) => path.at(-1) === 'memory');
    return JSON.stringify([keyOf(match.object), amounts, filesOf(match.chain, [match.object])]);
  });
}

/**
 * A declaration counts as one of the files only if it has amounts for these objects, or is the only place for them.
 * @param objects the workload, or the objects that declare its source.
 */
function filesOf(
  [{ source, withVariables }, parent, ...rest]: Chain,
  objects: readonly unknown[],
): unknown[] {
  const { homes, declaredBy = [], settingsFiles = [] } = source;
  const isForObjects = (patch: unknown): boolean =>
    (at(patch, 'target') !== undefined && !/^[\w-]+$/.test(textAt(patch, 'target', 'name') ?? '')) ||
    objects.some((one) => JSON.stringify(patch).includes(textAt(one, 'metadata', 'name') ?? ''));
  const inline =
    source.type === 'release'
      ? [source.layers.filter((one) => 'text' in one), source.parameters, source.patches]
      : source.type === 'kustomize' && {
          ...source.overlay,
          patches: listAt(source.overlay, 'patches').filter(isForObjects),
        };
  const hasFiles = source.type !== 'release' || filesIn(source.layers).length > 0;
  const isDeclaredHere =
    !hasFiles ||
    /memory|\d[MG]i?\b/i.test(JSON.stringify(inline)) ||
    objects.some((one) => withVariables?.has(keyOf(one)));
  if (!isDeclaredHere) return [homes.filter((home) => !settingsFiles.includes(home))];
  return [homes, parent ? [declaredBy.map(keyOf), filesOf([parent, ...rest], declaredBy)] : source.title];
}

export function isReached(object: unknown, { path, change }: WantedAmount): boolean {
  return effectiveBytes(object, path) === change.toBytes;
}

export function titleOf([first, ...parents]: Chain): string {
  const outer = first.source.type === 'release' ? parents[0] : parents.at(-1);
  return outer === undefined ? first.source.title : `${first.source.title} (${outer.source.title})`;
}
