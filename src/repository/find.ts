/** Finds the rendered object that a running workload was made from. If two could be, none is chosen. */
import { isDeepStrictEqual } from 'node:util';
import { enumerate } from '../advice/wording.ts';
import { formatMebibytes } from '../foundation/byte-text.ts';
import { at, keyOf, type Path, textAt } from './data.ts';
import { readableText, type State } from './environments.ts';
import { matchValues, releaseNameLength } from './matching-values.ts';
import { type Chain, chainsOf, inputsOf, type Source, unknownRelease, valuesKind } from './source.ts';
import { isUnder } from './working-tree.ts';
import {
  type AmountChange,
  amountPath,
  effectiveBytes,
  ownerPath,
  type RunningWorkload,
} from './workload.ts';

/** One amount of a rendered object, and what it should become. */
export interface Goal {
  readonly change: AmountChange;
  readonly path: Path;
}

export interface Place {
  readonly chain: Chain;
  readonly object: unknown;
  readonly goals: readonly Goal[];
  /** The same deployment, seen through a kustomization that includes the chosen one. */
  readonly twin?: Chain | undefined;
  /** Only files in this folder may change. */
  readonly editable: string;
}

export interface Unplaced {
  readonly reason: string;
  /** Nothing in the folder resembles the workload. */
  readonly isAbsent?: true;
}

interface Match {
  readonly chain: Chain;
  readonly object: unknown;
}

export function findPlace(
  wanted: RunningWorkload,
  running: readonly RunningWorkload[],
  state: State,
  scope: string,
): Place | Unplaced {
  const all = chainsOf(state.roots);
  const chosen = all.filter((chain) =>
    chain.some(({ source }) => source.homes.some((home) => isUnder(home, scope))),
  );
  const found = findAmong(chosen, wanted, running, state);
  if ('chain' in found) return { ...found, editable: '.', twin: twinOf(found, wanted, all) };
  if (!found.isAbsent) return found;
  // The folder may be a part of something larger, such as one application of a cluster.
  const around = all.filter((chain) => inputsOf(chain).some((file) => isUnder(file, scope)));
  const outer = findAmong(around, wanted, running, state);
  return 'chain' in outer ? { ...outer, editable: scope } : outer;
}

export function titleOf([first, ...parents]: Chain): string {
  const outer = first.source.type === 'release' ? parents[0] : parents.at(-1);
  return outer === undefined ? first.source.title : `${first.source.title} (${outer.source.title})`;
}

function findAmong(
  chains: readonly Chain[],
  wanted: RunningWorkload,
  running: readonly RunningWorkload[],
  state: State,
): Omit<Place, 'editable'> | Unplaced {
  const matches = matchesIn(chains, wanted);
  const certain = matches.filter(({ chain }) => !chain.some(({ source }) => source.isGuess));
  const candidates = certain.length > 0 ? certain : matches;
  const blocked = chains.find((chain) => mayDeploy(chain, wanted, state));
  if (blocked !== undefined)
    return {
      reason: `${titleOf(blocked)} may deploy it, but can't be rendered, because ${blocked[0].failure}`,
    };
  if (candidates.length === 0) return { reason: 'not found', isAbsent: true };
  const fitting = candidates.filter(
    (one) => isValues(one) || hasAmounts(one, wanted, candidates.length === 1),
  );
  const [match, second] = fitting;
  if (match === undefined) return { reason: driftText(candidates, wanted) };
  if (second !== undefined) {
    const titles = enumerate(fitting.map(({ chain }) => titleOf(chain)));
    return { reason: `${titles} all deploy it: pass the folder or values file of this cluster to --write` };
  }
  if (isValues(match)) {
    const siblings = running.filter((other) =>
      matchesIn(chains, other).some(({ object }) => object === match.object),
    );
    const goals = matchValues(match.object, wanted, siblings);
    return typeof goals === 'string'
      ? { reason: `${titleOf(match.chain)} ${goals}, and ${match.chain[0].failure}` }
      : { ...match, goals };
  }
  const rival = running.find(
    (one) => one !== wanted && isManifestOf(match, one) && hasAmounts(match, one, true),
  );
  if (rival !== undefined) {
    const { namespace, name } = rival.workload;
    return { reason: `${titleOf(match.chain)} may also deploy ${namespace}/${name}` };
  }
  return { ...match, goals: goalsOf(match, wanted) };
}

/** Manifests of the workload, and the releases with an unavailable chart whose name fits it best. */
function matchesIn(chains: readonly Chain[], wanted: RunningWorkload): Match[] {
  const all = chains.flatMap((chain) => chain[0].objects.map((object) => ({ chain, object })));
  const manifests = all.filter((one) => isManifestOf(one, wanted));
  if (manifests.some(({ chain }) => chain[0].source.type !== 'release' && !chain[0].source.isGuess))
    return manifests;
  const lengthOf = ({ chain: [{ source }], object }: Match): number =>
    source.type === 'release' ? releaseNameLength(source, object, wanted.workload.name) : 0;
  const releases = all.filter((one) => isValues(one) && isInNamespace(one, wanted) && lengthOf(one) > 0);
  const longest = Math.max(...[...releases, ...manifests].map(lengthOf));
  return [...manifests, ...releases.filter((one) => lengthOf(one) === longest)];
}

function isValues({ object }: Match): boolean {
  return at(object, 'kind') === valuesKind;
}

function isInNamespace({ chain, object }: Match, { workload }: RunningWorkload): boolean {
  const namespace = textAt(object, 'metadata', 'namespace') ?? chain[0].source.namespace;
  return [undefined, unknownRelease.namespace, workload.namespace].includes(namespace);
}

function isManifestOf(match: Match, wanted: RunningWorkload): boolean {
  const { object, chain } = match;
  const { workload, containers } = wanted;
  if (at(object, 'kind') !== workload.kind || !isInNamespace(match, wanted)) return false;
  const written = textAt(object, 'metadata', 'name') ?? '';
  const { source } = chain[0];
  if (!isNamedIn(source)(written, workload.name)) return false;
  const owners = containers.map(({ name }) => ownerPath(object, name, isNamedIn(source)));
  // A patch that no kustomization uses has no image.
  const present = owners.filter(
    (path) => path && (source.type !== 'manifests' || at(object, ...path, 'image')),
  );
  if (written === workload.name) return present.length > 0 || containers.length === 0;
  // The name of the release is a guess, so something else must point to this chart.
  if (source.type !== 'release' || owners.length === 0 || present.length < owners.length) return false;
  const hasRequest = present.some((path) => path && effectiveBytes(object, amountPath(path, 'requests')));
  const hasOwnWords =
    written !== unknownRelease.name || containers.some(({ name }) => name === source.chart.name);
  return workload.name.includes(source.chart.name) || (hasRequest && hasOwnWords);
}

/** Without a known release, its name is a wildcard. Charts leave out their own name if that of the release contains it. */
function isNamedIn(source: Source): (written: string, name: string) => boolean {
  return (written, name) => {
    if (source.type !== 'release' || source.name !== undefined) return written === name;
    const [before = '', after] = written.split(unknownRelease.name);
    if (after === undefined || !name.startsWith(before)) return written === name;
    const own = `-${source.chart.name}`;
    const isShortened = after.startsWith(own) && name.includes(source.chart.name);
    return name.endsWith(isShortened ? after.slice(own.length) : after);
  };
}

function goalsOf({ object, chain }: Match, { changes }: RunningWorkload): Goal[] {
  return changes.flatMap((change) => {
    const owner = ownerPath(object, change.container, isNamedIn(chain[0].source));
    return owner === undefined ? [] : { change, path: amountPath(owner, change.field) };
  });
}

/**
 * True if the manifest has the running amounts, or already the new ones.
 * @param mayBeDefaulted a missing amount fits any, because a LimitRange can set it.
 */
function hasAmounts(match: Match, wanted: RunningWorkload, mayBeDefaulted: boolean): boolean {
  return goalsOf(match, wanted).length === wanted.changes.length && !driftOf(match, wanted, mayBeDefaulted);
}

function driftOf(match: Match, wanted: RunningWorkload, mayBeDefaulted: boolean): string | undefined {
  const { object, chain } = match;
  const amounts = wanted.containers.flatMap(({ name, requestBytes, limitBytes }) => [
    { container: name, field: 'requests' as const, fromBytes: requestBytes },
    { container: name, field: 'limits' as const, fromBytes: limitBytes },
  ]);
  for (const { container, field, fromBytes } of [...wanted.changes, ...amounts]) {
    const change = wanted.changes.find((one) => one.container === container && one.field === field);
    const owner = ownerPath(object, container, isNamedIn(chain[0].source));
    if (owner === undefined && change !== undefined) return `no container ${container}`;
    if (owner === undefined) continue;
    const path = amountPath(owner, field);
    const bytes = effectiveBytes(object, path);
    const isWritten = bytes !== undefined || (at(object, ...path) ?? undefined) !== undefined;
    if (
      isWritten
        ? bytes !== undefined && [fromBytes ?? 0, change?.toBytes].includes(bytes)
        : mayBeDefaulted || !fromBytes
    )
      continue;
    const written = bytes === undefined ? (isWritten ? 'a variable' : 'none') : formatMebibytes(bytes);
    const now = fromBytes === undefined ? 'none' : formatMebibytes(fromBytes);
    return `${written} as the ${field.slice(0, -1)} of ${container ?? 'the pod'}, but the cluster has ${now}`;
  }
  return undefined;
}

function driftText(candidates: readonly Match[], wanted: RunningWorkload): string {
  const texts = candidates.map((one) => `${titleOf(one.chain)} has ${driftOf(one, wanted, false)}`);
  return texts.slice(0, 3).join('; ');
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
      ? [...text.matchAll(/^(?: {1,4}|metadata: *\{ *)name: *(?:&\S+ )?["']?([\w.-]+)/gm)]
      : [];
    return names.some(([, name]) => `-${workload.name}-`.includes(`-${name}-`));
  });
}

function twinOf({ chain, object }: Match, wanted: RunningWorkload, all: readonly Chain[]): Chain | undefined {
  const root = chain.at(-1);
  if (root?.source.type !== 'kustomize') return undefined;
  const including = all.filter(
    (other) => other.at(-1) !== root && inputsOf(other).includes(root.inputs[0] ?? ''),
  );
  const [twin, second] = matchesIn(including, wanted);
  const isSame = twin !== undefined && isDeepStrictEqual(at(twin.object, 'spec'), at(object, 'spec'));
  return isSame && second === undefined && keyOf(twin.object).endsWith(keyOf(object))
    ? twin.chain
    : undefined;
}
