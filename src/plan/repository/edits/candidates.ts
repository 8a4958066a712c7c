/**
 * The edits that may give an amount its new value, the least intrusive first. None is trusted before it is rendered.
 *
 * Without `reconcileStrategy: Revision`, Flux deploys a local chart only if its version changes. So the HelmRelease is
 * edited instead of the chart or its `valuesFiles`.
 */
import { posix } from 'node:path';
import { stringify } from 'yaml';
import { memoryList, podSpecPath } from '../../../explain/sizing/workload-patch.ts';
import {
  at,
  bytesOf,
  descendants,
  isMapping,
  keyOf,
  listAt,
  type Mapping,
  type Path,
  textAt,
  withValue,
} from '../files/data.ts';
import { RenderError } from '../files/limits.ts';
import { type Literal, withAmount } from '../files/literals.ts';
import { hasPart } from '../files/words.ts';
import { type Edits, isUnder, pathFrom, readableText } from '../files/working-tree.ts';
import { editableDocuments, lineEndOf, withoutAliasesOf, type YamlDocument } from '../files/yaml-edit.ts';
import { isOperated } from '../finding/matching-values.ts';
import { isReached, type Target } from '../finding/place.ts';
import { amountPath, containerLists, ownerPath } from '../finding/workload.ts';
import type { State } from '../rendering/environments.ts';
import { kustomizationNames } from '../rendering/kustomization.ts';
import { filesIn } from '../rendering/releases.ts';
import type { Renderer } from '../rendering/render.ts';
import { inputsOf, type ReleaseSource, valuesKind } from '../rendering/source.ts';
import { variableAt } from '../rendering/variables.ts';
import { whyLocked } from './locked-files.ts';
import { markerBytes } from './markers.ts';
import { possibleSharer } from './sharing.ts';

interface Search extends Target {
  readonly renderer: Renderer;
  readonly state: State;
  readonly scope: string;
  /** The literals in files that determine the amount. */
  readonly literals: readonly Literal[];
  /** Called with the reason if a suitable file can't be edited. */
  readonly onRefused: (reason: string) => void;
}

/** A value, and where to set it. */
interface Setting {
  readonly path: Path;
  readonly value: unknown;
}

interface WrittenDocument {
  readonly file: string;
  readonly document: YamlDocument;
  /** The object's name as the file has it, before a rendering adds a prefix or suffix. */
  readonly written: string;
}

export async function* candidatesFor(search: Search): AsyncGenerator<Edits> {
  const { source } = search.place.chain[0];
  for await (const edits of source.type === 'release' ? releaseEdits(search, source) : objectEdits(search)) {
    const refusal = [...edits].map(([file, text]) => refusalOf(search, file, text)).find(Boolean);
    if (refusal === undefined) yield edits;
    else search.onRefused(refusal);
  }
}

function refusalOf({ state, place, goal, scope }: Search, file: string, text: string): string | undefined {
  if (!isUnder(file, place.editable)) return `${file} is outside ${place.editable}`;
  const inherited = place.whyInherited?.(file, goal.change);
  if (inherited !== undefined) return inherited;
  if (!state.tree.has(file)) return undefined;
  const locked = whyLocked(state.tree, file);
  const releases = place.chain.flatMap(({ source }) => (source.type === 'release' ? source : []));
  return (
    locked ??
    releases
      .map((source) => {
        const { chart, layers, needsNewVersion } = source;
        if (needsNewVersion && (isUnder(file, chart.folder ?? '') || filesIn(layers).includes(file)))
          return `Flux deploys ${file} only with a new version of the chart`;
        const sharer = possibleSharer({ source, file, text }, state, place.isPlaced ? file : scope);
        return (
          sharer &&
          `${sharer} may share ${file}: pass the values file of this cluster to --write, or set review.release`
        );
      })
      .find(Boolean)
  );
}

function* objectEdits(search: Search): Generator<Edits> {
  const { place, goal, literals } = search;
  yield* variableEdits(search);
  yield* replacements(search, literals);
  yield* documentEdits(search, place.object, (document) => {
    const owner = ownerPath(document, goal.change.container);
    const path = isOperated(place.object) ? goal.path : owner && amountPath(owner, goal.change.field);
    return path && { path, value: amountOf(search) };
  });
  yield* aliasEdits(search, literals);
  yield* patchExtensions(search);
  yield* patches(search, place.object, patchBody(search));
}

/** Adds the container to a patch that the overlay already has for the workload. */
function* patchExtensions(search: Search): Generator<Edits> {
  const { object } = search.place;
  const pod = podSpecPath(textAt(object, 'kind') ?? '');
  if (pod === undefined) return;
  const list = search.goal.path.slice(0, pod.length + 1);
  const wanted = listAt(patchBody(search), ...list);
  yield* documentEdits(search, object, (document) => {
    const written = listAt(document, ...list);
    if (written.length === 0) return wanted.length > 0 ? { path: list, value: wanted } : undefined;
    const entry = wanted.find((one) => at(one, 'name') === search.goal.change.container);
    const isListed = written.some((one) => at(one, 'name') === search.goal.change.container);
    return entry === undefined || isListed ? undefined : { path: [...list, written.length], value: entry };
  });
}

async function* releaseEdits(search: Search, source: ReleaseSource): AsyncGenerator<Edits> {
  const { literals } = search;
  const { folder } = source.chart;
  // Edit a chart's own values.yaml late, even if a release lists it: it may have users that the repository doesn't show.
  const defaults = folder === undefined ? [] : [pathFrom(folder, 'values.yaml')];
  const files = filesIn(source.layers)
    .filter((file) => !defaults.includes(file))
    .reverse();
  const inChart = literals.filter(
    ({ file }) => folder !== undefined && isUnder(file, folder) && !files.includes(file),
  );
  yield* variableEdits(search);
  yield* replacements(
    search,
    literals.filter((one) => !inChart.includes(one)),
  );
  if (files.length === 0) yield* replacements(search, inChart);
  const settings = (await valuePaths(search, source)).flatMap((path) => settingsAt(search, path));
  for (const setting of settings) yield* valuesEdits(search, files, setting);
  yield* replacements(search, inChart);
  const [declaration] = source.declaredBy ?? [];
  const { valuesPath } = source;
  const declared =
    valuesPath === undefined
      ? []
      : settings.map(({ path, value }) => ({ path: [...valuesPath, ...path], value }));
  for (const setting of declared) yield* documentEdits(search, declaration, () => setting);
  for (const setting of settings) yield* valuesEdits(search, defaults, setting);
  yield* aliasEdits(search, literals);
  for (const { path, value } of declared.filter((one) => one.path[1] === 'values' && hasOnlyKeys(one.path)))
    yield* patches(search, declaration, withValue({}, path, value));
}

/** Whether a path has no list index. A patch of a custom resource would replace a list as a whole. */
function hasOnlyKeys(path: Path): boolean {
  return path.every((key) => typeof key === 'string');
}

function amountOf({ goal }: Pick<Search, 'goal'>): string {
  return memoryList(goal.change.toBytes).memory;
}

/** Two ways to set the amount: alone, or with all rendered resources, because some charts drop a preset once any is set. */
function settingsAt(search: Search, path: Path): Setting[] {
  const { place, goal } = search;
  const alone = { path, value: amountOf(search) };
  const pathEnd = goal.path.slice(-2);
  if (at(place.object, 'kind') === valuesKind || path.slice(-2).join() !== pathEnd.join()) return [alone];
  const all = withValue(at(place.object, ...goal.path.slice(0, -2)), pathEnd, alone.value);
  return [alone, { path: path.slice(0, -2), value: all }];
}

/** The files of the rendering: those in the chosen folder first, and patches before the bases that they change. */
function filesOf({ place, scope }: Search): string[] {
  const files = inputsOf(place.chain).reverse();
  return [...files.filter((file) => isUnder(file, scope)), ...files.filter((file) => !isUnder(file, scope))];
}

function* replacements({ state, goal }: Search, literals: readonly Literal[]): Generator<Edits> {
  for (const literal of literals)
    yield new Map([[literal.file, withAmount(state.tree.text(literal.file), literal, goal.change.toBytes)]]);
}

/** Overrides a Flux variable that uses its default, in the Kustomization of this environment. */
function* variableEdits(search: Search): Generator<Edits> {
  const { source } = search.place.chain.find((one) => one.source.type === 'kustomize') ?? {};
  if (source?.type !== 'kustomize' || !source.variables?.isOn) return;
  for (const { file, start, isBare } of search.literals) {
    const name = isBare ? undefined : variableAt(search.state.tree.text(file), start);
    const setting = name && { path: ['spec', 'postBuild', 'substitute', name], value: amountOf(search) };
    if (setting) yield* documentEdits(search, source.declaredBy?.[0], () => setting);
  }
}

/** Changes an amount that has a YAML anchor, after replacing its aliases with copies of the old value. */
function* aliasEdits({ state, goal }: Search, literals: readonly Literal[]): Generator<Edits> {
  for (const literal of literals) {
    const text = withoutAliasesOf(state.tree.text(literal.file), literal.start);
    if (text !== undefined) yield new Map([[literal.file, withAmount(text, literal, goal.change.toBytes)]]);
  }
}

/** Sets a value in each document that a rendered object may come from: its manifest, or a patch of it. */
function* documentEdits(
  search: Search,
  object: unknown,
  settingIn: (document: unknown) => Setting | undefined,
): Generator<Edits> {
  for (const { file, document } of documentsOf(search, object)) {
    const setting = settingIn(document.value);
    const text = setting && document.set(setting.path, setting.value);
    if (text !== undefined) yield new Map([[file, text]]);
  }
}

/** The documents that a rendered object may come from. Its name may have gained a prefix or suffix, usually with a hyphen. */
function documentsOf(search: Search, object: unknown): WrittenDocument[] {
  const [kind = '', name = ''] = [textAt(object, 'kind'), textAt(object, 'metadata', 'name')];
  const all = filesOf(search).flatMap((file) => {
    const text = readableText(search.state.tree, file);
    const names = text.includes(kind) ? text.matchAll(/\bname"?: *(?:&\S+ )?["']?([\w.-]+)/g) : [];
    if (![...names].some(([, written = '']) => name.includes(written))) return [];
    return editableDocuments(text).flatMap((document) => {
      const written = textAt(document.value, 'metadata', 'name');
      return at(document.value, 'kind') === kind && written && name.includes(written)
        ? { file, document, written }
        : [];
    });
  });
  const whole = all.filter(({ written }) => hasPart(name, written));
  return whole.length > 0 ? whole : all;
}

function* valuesEdits(
  { state: { tree } }: Search,
  files: readonly string[],
  { path, value }: Setting,
): Generator<Edits> {
  for (const file of files.filter((one) => tree.has(one)).map((one) => tree.real(one))) {
    const text = editableDocuments(tree.text(file)).at(-1)?.set(path, value);
    if (text !== undefined) yield new Map([[file, text]]);
  }
}

/** Finds the key in a chart's values that sets the amount, by rendering with a distinct marker amount in each likely key. */
async function valuePaths(search: Search, source: ReleaseSource): Promise<readonly Path[]> {
  const { renderer, state, place, goal } = search;
  if (at(place.object, 'kind') === valuesKind) return [goal.path.slice(1)];
  const bytes = bytesOf(at(place.object, ...goal.path));
  const values = await renderer.allValues(source, state.tree).catch((error: unknown) => {
    if (!(error instanceof RenderError)) throw error;
  });
  const all = descendants(values);
  // Templates also read keys that the values don't have.
  const read = place.chain[0].inputs
    .filter((file) => file.includes('templates/'))
    .flatMap((file) => [...readableText(state.tree, file).matchAll(/\.Values\.([\w.]+)/g)])
    .map(([, keys = '']) => ({ path: keys.split('.'), value: at(values, ...keys.split('.')) }));
  const isNamed = (pattern: RegExp, path: Path): boolean => pattern.test(String(path.at(-1)));
  const groups = [
    all.filter(({ value }) => bytes !== undefined && bytesOf(value) === bytes).map(({ path }) => path),
    [...all, ...read]
      .filter(({ path }) => isNamed(/resources$/i, path))
      .map(({ path }) => [...path, goal.change.field, 'memory']),
    [...all, ...read].filter(({ path, value }) => isNamed(/mem/i, path) && !value).map(({ path }) => path),
  ];
  for (const paths of groups.filter(({ length }) => length > 0)) {
    const marked = paths.reduce(
      (base, path, index) => withValue(base, path, memoryList(markerBytes(index)).memory),
      values,
    );
    const probe = { ...source, layers: [...source.layers, { text: JSON.stringify(marked) }] };
    const { objects } = await renderer.render(probe, state.tree);
    const arrived = bytesOf(
      at(
        objects.find((one) => keyOf(one) === keyOf(place.object)),
        ...goal.path,
      ),
    );
    const found = paths.filter((_, index) => arrived === markerBytes(index));
    if (found.length > 0) return found;
  }
  return [];
}

/**
 * The body of a patch with all amounts that the workload still needs. It lists every container, because kustomize moves patched
 * containers to the front.
 */
function patchBody({ place: { object, goals } }: Search): unknown {
  const pod = podSpecPath(textAt(object, 'kind') ?? '');
  const open = goals.filter((goal) => !isReached(object, goal));
  if (pod === undefined && !open.every(({ path }) => hasOnlyKeys(path))) return undefined;
  const lists =
    pod === undefined
      ? []
      : containerLists
          .filter((key) => open.some(({ path }) => path[pod.length] === key))
          .map((key) => [...pod, key]);
  const frame = lists.reduce<unknown>(
    (body, path) =>
      withValue(
        body,
        path,
        listAt(object, ...path).map((one) => ({ name: at(one, 'name') })),
      ),
    {},
  );
  return open.reduce((body, goal) => withValue(body, goal.path, amountOf({ goal })), frame);
}

/**
 * Offers a new patch in three places: a kustomization of the chosen folder, the object that deploys it, or another kustomization.
 */
function* patches(search: Search, object: unknown, body: unknown): Generator<Edits> {
  const owner = search.place.chain.find(({ source }) => source.type === 'kustomize');
  if (owner?.source.type !== 'kustomize' || !isMapping(body)) return;
  const all = patchEntries(search, object, body);
  const files = owner.inputs.filter((file) => kustomizationNames.includes(posix.basename(file)));
  const chosen = files.filter((file) => isUnder(file, search.scope));
  const { patchesPath, declaredBy } = owner.source;
  yield* patchFiles(search, chosen, all);
  for (const value of patchesPath === undefined ? [] : all.filter(({ target }) => target !== undefined))
    yield* documentEdits(
      search,
      declaredBy?.[0],
      (document) =>
        patchesPath && {
          path: [...patchesPath, listAt(document, ...patchesPath).length],
          value,
        },
    );
  if (chosen.length === 0) yield* patchFiles(search, files, all);
}

interface PatchEntry {
  readonly target?: { readonly kind: string; readonly name: string };
  readonly patch: string;
}

/**
 * The ways to list a patch. The form without a target is first, because kustomize applies it ten times faster, but it needs the
 * manifest's name and namespace.
 */
function patchEntries(search: Search, object: unknown, body: Mapping): PatchEntry[] {
  const [kind = '', name = ''] = [textAt(object, 'kind'), textAt(object, 'metadata', 'name')];
  const patchOf = (metadata: object): string =>
    stringify({ apiVersion: at(object, 'apiVersion'), kind, metadata, ...body }, { compat: 'yaml-1.1' });
  const documents = documentsOf(search, object).reverse();
  const manifest = documents.find(({ written }) => written === name) ?? documents[0];
  const namespace = textAt(manifest?.document.value, 'metadata', 'namespace');
  const names = new Set([name, ...documents.map(({ written }) => written)]);
  return [
    ...(manifest === undefined ? [] : [{ patch: patchOf({ name: manifest.written, namespace }) }]),
    ...[...names].map((one) => ({ target: { kind, name: one }, patch: patchOf({ name: one }) })),
  ];
}

/** @param kustomizations outermost first. */
function* patchFiles(
  search: Search,
  kustomizations: readonly string[],
  entries: readonly PatchEntry[],
): Generator<Edits> {
  for (const file of kustomizations.slice(0, 3)) {
    const text = search.state.tree.text(file);
    const [document] = editableDocuments(text);
    const stem = `memory-${entries.find(({ target }) => target)?.target?.name.replaceAll(/[^\w.-]/g, '-')}`;
    const path = freeName(search, posix.dirname(file), stem);
    for (const { target, patch } of entries) {
      const listed = document?.set(['patches', listAt(document.value, 'patches').length], { path, target });
      if (listed === undefined) continue;
      yield new Map([
        [pathFrom(posix.dirname(file), path), patch.replaceAll('\n', lineEndOf(text))],
        [file, listed],
      ]);
    }
  }
}

function freeName({ state }: Search, folder: string, stem: string): string {
  let name = `${stem}.yaml`;
  for (let number = 2; state.tree.has(pathFrom(folder, name)); number++) name = `${stem}-${number}.yaml`;
  return name;
}
