/**
 * Finds the lines that probably hold the amount of a workload that can't be edited. If in doubt it names none, because a line of
 * another component would mislead.
 */
import { textAt } from '../files/data.ts';
import { type Literal, literalsIn } from '../files/literals.ts';
import { hasPart, wordsOf } from '../files/words.ts';
import { isUnder, type WorkingTree } from '../files/working-tree.ts';
import type { State } from '../rendering/environments.ts';
import { type Chain, chainsOf, inputsOf } from '../rendering/source.ts';
import {
  belongsToAnother,
  type Component,
  componentOf,
  componentsOf,
  configuresPods,
  isContested,
  namedWords,
  namingScore,
  significantWords,
  spellingsOf,
  type Trail,
} from './components.ts';
import { releaseNames } from './matching-values.ts';
import {
  ancestorsOf,
  childOf,
  type Identity,
  type Line,
  namesIn,
  objectAround,
  openKeys,
  outlineOf,
  trailTo,
} from './outline.ts';
import type { AmountChange, RunningWorkload } from './workload.ts';

export interface Pointer {
  readonly file: string;
  readonly line: number;
  /** If false, the line only has the workload's key or declaration, and the amount must be added there. */
  readonly hasAmount: boolean;
}

interface Clues {
  /** The renderings that may deploy the workload. */
  readonly related: readonly Chain[];
  /** The literals that a rendering has shown to determine its amount. */
  readonly literals: readonly Literal[];
}

/** An amount of memory, with the names around it. */
interface Mention extends Pointer {
  readonly bytes: number;
  readonly isLimit: boolean;
  readonly trail: Trail;
  readonly object: Identity;
  /** The spellings of its path, its object and the lines that enclose it. */
  readonly owners: ReadonlySet<string>;
}

/** A workload, and what is known about its source in the repository. */
interface SoughtWorkload {
  readonly wanted: RunningWorkload;
  /** True if all related renderings succeeded, so their charts were available. */
  readonly isRendered: boolean;
  readonly releaseNames: readonly string[];
  /** The names of the objects that declare its release. */
  readonly declarationNames: readonly string[];
  /** The running containers of its namespace. */
  readonly neighbors: readonly Component[];
  /** The files of the related renderings, and of those that deploy them. */
  readonly inputs: ReadonlySet<string>;
  /** The files of `inputs` that are about this release alone. */
  readonly valuesFiles: ReadonlySet<string>;
}

const maxPointers = 3;
const neverSettings = /\.(md|mdx|rst|txt|html|svg|csv|log|lock|sum|snap)$|(^|\/)(node_modules|\.fixtures)\//;
const samples = /(^|\/)(test-?data|fixtures|tests?\/data|examples?|docs)\//;
const workloadKinds = /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|CronJob|Job|Pod|Rollout)$/;
const releaseKinds = /^(HelmRelease|Application)$/;

/** Returns a search for pointers. The repository is scanned once, on the first call that needs it. */
export function pointerSearch(
  { tree, roots, unread }: State,
  running: readonly RunningWorkload[],
  scope: string,
): (wanted: RunningWorkload, clues: Clues) => Pointer[] {
  const byNamespace = Map.groupBy(running, ({ workload }) => workload.namespace);
  const readers = Map.groupBy(
    chainsOf(roots).flatMap(([{ source, inputs }]) => inputs.map((file) => ({ file, source }))),
    ({ file }) => file,
  );
  const isForOtherNamespace = (file: string, { workload }: RunningWorkload): boolean =>
    readers
      .get(file)
      ?.every(
        ({ source }) =>
          source.type === 'release' && (source.namespace ?? workload.namespace) !== workload.namespace,
      ) === true;
  const outlines = new Map<string, readonly Line[]>();
  let byAmount: ReadonlyMap<string, readonly Mention[]> | undefined;
  return (wanted, { related, literals }) => {
    if (literals.length > 0)
      return literals.slice(0, maxPointers).map(({ file, start }) => ({
        file,
        line: tree.text(file).slice(0, start).split('\n').length,
        hasAmount: true,
      }));
    byAmount ??= Map.groupBy(allMentions(tree), ({ bytes }) => String(bytes));
    const subject = subjectOf(wanted, related, byNamespace.get(wanted.workload.namespace) ?? []);
    const scored = wanted.changes.flatMap((change) =>
      (byAmount?.get(String(change.fromBytes)) ?? []).flatMap((mention) => {
        if (related.length === 0 && isForOtherNamespace(mention.file, wanted)) return [];
        const score = scoreOf(mention, change, subject);
        return score === undefined
          ? []
          : { change, mention, score: score + (isUnder(mention.file, scope) ? 6 : 0) };
      }),
    );
    const best = wanted.changes.flatMap((change) => highest(scored.filter((one) => one.change === change)));
    // If equally good lines in one file have different keys, at least one belongs to another component, so name none.
    const isUnclear = best.some((one) =>
      best.some(
        (other) =>
          other.change === one.change &&
          String(other.mention.trail) !== String(one.mention.trail) &&
          other.mention.file === one.mention.file,
      ),
    );
    if (isUnclear) return [];
    if (best.length > 0)
      return [...new Set(best.map(({ mention }) => mention))]
        .slice(0, maxPointers)
        .map(({ file, line }) => ({ file, line, hasAmount: true }));
    // An amount that comes from a template must not be added to the declaration.
    const hasAmount = wanted.changes.some(({ fromBytes }) => fromBytes);
    if (hasAmount && related.some(templateInputsOf)) return [];
    const places = (related.length > 0 ? [...subject.inputs] : unread).flatMap((file) =>
      outlines
        .getOrInsertComputed(file, () => outlineOf(tree.glance(file)))
        .flatMap((line) => {
          const score = keyScore(line, file, subject) ?? declarationScore(line, subject);
          return score === undefined ? [] : { file, line, score: 2 * score + Number(isUnder(file, scope)) };
        }),
    );
    return highest(places)
      .slice(0, 1)
      .map(({ file, line }) => ({ file, line: line.number, hasAmount: false }));
  };
}

function templateInputsOf([{ source }]: Chain): readonly string[] | undefined {
  return source.type === 'release' ? source.templateInputs : undefined;
}

function highest<Scored extends { readonly score: number }>(all: readonly Scored[]): Scored[] {
  const most = all.reduce((best, { score }) => Math.max(best, score), -Infinity);
  return all.filter(({ score }) => score === most);
}

function subjectOf(
  wanted: RunningWorkload,
  related: readonly Chain[],
  inNamespace: readonly RunningWorkload[],
): SoughtWorkload {
  const releases = related.flatMap(([one]) => (one.source.type === 'release' ? one : []));
  const names = releases.flatMap(({ source, objects }) => releaseNames(source, objects[0]));
  return {
    wanted,
    isRendered: related.every(([{ failure }]) => failure === undefined),
    releaseNames: names,
    declarationNames: releases.flatMap(({ source }) =>
      (source.declaredBy ?? []).flatMap((one) => textAt(one, 'metadata', 'name') ?? []),
    ),
    neighbors: componentsOf(inNamespace, names),
    inputs: new Set([...related.flatMap(inputsOf), ...related.flatMap((one) => templateInputsOf(one) ?? [])]),
    valuesFiles: new Set(
      releases.flatMap(({ inputs }) => inputs).filter((file) => !/(^|\/)templates\//.test(file)),
    ),
  };
}

function allMentions(tree: WorkingTree): Mention[] {
  return tree
    .under('.')
    .filter((file) => tree.real(file) === file && !neverSettings.test(file))
    .flatMap((file) => mentionsIn(file, tree.glance(file)));
}

function mentionsIn(file: string, text: string): Mention[] {
  const literals = /mem|request/i.test(text) ? literalsIn(file, text) : [];
  const lines = literals.length === 0 ? [] : outlineOf(text);
  let index = 0;
  return literals.flatMap(({ start, bytes }): Mention[] => {
    while ((lines[index + 1]?.offset ?? Infinity) <= start) index++;
    const line = lines[index];
    if (line?.parent === undefined) return [];
    const before = text.slice(Math.max(line.offset, start - 200), start);
    const key = `${line.parent.text} ${namesIn(line.parent).join(' ')} ${before}`;
    if (!/mem/i.test(key) && (!/request|limit/i.test(before) || /storage|cpu|size/i.test(before))) return [];
    const object = objectAround(line);
    const around = ancestorsOf(line.parent).flatMap((one) => [one.text, ...namesIn(one)]);
    return [
      {
        file,
        line: line.number,
        hasAmount: true,
        bytes,
        isLimit: /limit(?!.*request)/is.test(key),
        trail: [...trailTo(line), ...openKeys(before)],
        object,
        owners: spellingsOf([file, object.name ?? '', object.kind ?? '', before, ...around]),
      },
    ];
  });
}

/** Undefined if too little connects the amount with the workload, or if something connects it with another. */
function scoreOf(mention: Mention, change: AmountChange, subject: SoughtWorkload): number | undefined {
  const { file, trail, object, owners, isLimit } = mention;
  const { wanted, inputs, neighbors } = subject;
  const { requestBytes, limitBytes } = wanted.containers.find(({ name }) => name === change.container) ?? {};
  const isOtherField = isLimit !== (change.field === 'limits');
  if ((isOtherField && requestBytes !== limitBytes) || isOtherObject(object, subject)) return undefined;
  // A YAML or JSON file that the workload's renderings don't read belongs to another environment.
  if (inputs.size > 0 && !inputs.has(file) && /\.(ya?ml|json)$/.test(file)) return undefined;
  if (!inputs.has(file) && samples.test(file)) return undefined;
  const isOwn = isAboutRelease(file, object, subject);
  const known = knownWords(wanted, owners);
  if (!isOwn && (known === 0 || neighbors.some(({ workload }) => knownWords(workload, owners) > known)))
    return undefined;
  const component = componentOf(wanted, change.container ?? '', subject.releaseNames);
  // Outside the release's own files, the path or the object already names the workload, so the keys don't have to.
  const named = isOwn ? component : { ...component, ownWords: [] };
  if (belongsToAnother(trail, named, neighbors) || (isOwn && isContested(trail, named, neighbors)))
    return undefined;
  const inNamespace = significantWords(wanted.workload.namespace).filter((word) => owners.has(word)).length;
  const score = 2 * namingScore(trail, component) + inNamespace - (isOtherField ? 1 : 0);
  return score + (inputs.has(file) ? 10 : 0);
}

/**
 * Counts the words of the workload's name that are among the spellings. Returns 0 unless both the first and the last word are,
 * because those tell similar names apart.
 */
function knownWords({ workload }: RunningWorkload, spellings: ReadonlySet<string>): number {
  const all = significantWords(workload.name);
  const nameWords = all.filter((word) => spellings.has(word) || !hasPart(workload.namespace, word));
  const hasEnds = [nameWords[0], nameWords.at(-1)].every((word) => spellings.has(word ?? ''));
  return hasEnds ? nameWords.filter((word) => spellings.has(word)).length : 0;
}

function isAboutRelease(file: string, { kind, name = '' }: Identity, subject: SoughtWorkload): boolean {
  if (kind === undefined) return subject.valuesFiles.has(file);
  return subject.inputs.has(file) && subject.declarationNames.includes(name);
}

function isOtherObject({ kind = '', name, namespace }: Identity, subject: SoughtWorkload): boolean {
  const { workload } = subject.wanted;
  if (/^(LimitRange|ResourceQuota|VerticalPodAutoscaler)$/.test(kind)) return true;
  if (!workloadKinds.test(kind)) return false;
  // Compare namespaces only without a related rendering, because a kustomization may replace the namespace.
  const isElsewhere =
    subject.inputs.size === 0 && namespace !== undefined && namespace !== workload.namespace;
  return kind !== workload.kind || isElsewhere || (name !== undefined && !hasPart(workload.name, name));
}

const isSwitch = ({ children }: Line): boolean => children.length === 1 && children[0]?.key === 'enabled';

/** Scores a line as the key in the release's values that is named after the workload. It outranks any declaration. */
function keyScore(line: Line, file: string, subject: SoughtWorkload): number | undefined {
  const { wanted, neighbors } = subject;
  if (line.key === undefined || line.children.length === 0) return undefined;
  if (childOf(line, 'enabled')?.value === 'false' || !isAboutRelease(file, objectAround(line), subject))
    return undefined;
  const component = componentOf(wanted, wanted.changes[0]?.container ?? '', subject.releaseNames);
  const trail = trailTo(line);
  const twins = (line.parent?.children ?? []).filter(
    (one) => one !== line && wordsOf(one.key ?? '').join() === wordsOf(line.key ?? '').join(),
  );
  // Of `diskProbe` and `disk-probe`, one only turns a dependency on, and the other has its values.
  if (twins.length > 0 && isSwitch(line)) return undefined;
  if (
    !twins.some(isSwitch) &&
    !configuresPods(
      trail,
      line.children.flatMap(({ key }) => key ?? []),
    )
  )
    return undefined;
  const words = namedWords(trail, component).length;
  const addsWords = words > namedWords(trail.slice(0, -1), component).length;
  if (!addsWords || words < component.ownWords.length || belongsToAnother(trail, component, neighbors))
    return undefined;
  return 1000 - trail.length;
}

/** Scores a line as the declaration of the workload or its release. The name of a service account or a chart doesn't count. */
function declarationScore(line: Line, subject: SoughtWorkload): number | undefined {
  const { workload } = subject.wanted;
  if (line.key !== 'name' && !(line.key === 'metadata' && line.text.includes('name'))) return undefined;
  const [, block, ...inner] = ancestorsOf(line);
  const object = objectAround(line);
  const { kind = '', name = line.value } = object;
  const isRelease =
    block?.key === 'metadata'
      ? releaseKinds.test(kind)
      : /^releases:|^resource "(helm_release|kubernetes_(deployment|stateful_set|daemon))/.test(
          block?.text ?? '',
        ) && inner.length <= (block?.key === 'releases' || block?.text.includes('kubernetes_') ? 2 : 1);
  if (!isRelease)
    return block?.key === 'metadata' && kind === workload.kind && name === workload.name ? 500 : undefined;
  // A workload whose name only starts with the release's name may belong to another release.
  if (
    !subject.isRendered &&
    subject.inputs.size > 0 &&
    componentOf(subject.wanted, '', subject.releaseNames).ownWords.length > 0
  )
    return undefined;
  if (block?.key === 'metadata' && subject.declarationNames.length > 0)
    return subject.declarationNames.includes(name) ? name.length : undefined;
  return `${workload.name}-`.startsWith(`${name}-`) ? name.length : undefined;
}
