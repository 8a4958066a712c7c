/** The edits that may give an amount its new value, the least intrusive first. None is trusted before it is rendered. */
import { posix } from 'node:path';
import { stringify } from 'yaml';
import { mebibyte } from '../foundation/byte-units.ts';
import { memoryList, podSpecPath } from '../sizing/workload-patch.ts';
import { at, bytesOf, descendants, keyOf, listAt, type Path, textAt, withValue } from './data.ts';
import { readableText, renderAgain, type State } from './environments.ts';
import type { Goal, Place } from './find.ts';
import { isGenerated } from './generated-files.ts';
import { kustomizationNames } from './kustomization.ts';
import { RenderError } from './limits.ts';
import { type Literal, literalsIn, withAmount } from './literals.ts';
import type { Renderer } from './render.ts';
import { chainsOf, inputsOf, type ReleaseSource, valuesKind } from './source.ts';
import { type Edits, isUnder, pathFrom } from './working-tree.ts';
import { amountPath, containerLists, ownerPath } from './workload.ts';
import { editableDocuments, lineEndOf, withoutAliasesOf } from './yaml-edit.ts';

export interface Search {
  readonly renderer: Renderer;
  readonly state: State;
  readonly scope: string;
  /** As rendered in `state`. */
  readonly place: Place;
  readonly goal: Goal;
  /** Hears of a generated file that has the amount. */
  readonly onGenerated: (file: string) => void;
}

/** A different, unusual amount for each suspect. One rendering then shows which of them arrives. */
const markerBytes = (index: number): number => (1_000_001 + 2 * index) * mebibyte;

export async function* candidatesFor(search: Search): AsyncGenerator<Edits> {
  const { place, state } = search;
  const { source } = place.chain[0];
  const deciding = await decidingLiterals(search);
  for (const { file } of deciding) if (isGenerated(state.tree, file)) search.onGenerated(file);
  const literals = deciding.filter(({ file }) => mayEdit(search, file));
  if (source.type !== 'release') {
    yield* replacements(search, literals);
    yield* manifestEdits(search);
    yield* aliasEdits(search, literals);
    yield* workloadPatches(search);
    return;
  }
  // The defaults of a chart may have users that the repository doesn't show.
  const defaults = source.chart.folder === undefined ? [] : [pathFrom(source.chart.folder, 'values.yaml')];
  const files = source.layers.flatMap((layer) => ('file' in layer ? layer.file : [])).reverse();
  const isInChart = ({ file }: Literal): boolean =>
    source.chart.folder !== undefined && isUnder(file, source.chart.folder) && !files.includes(file);
  const own = literals.filter((one) => !isInChart(one));
  yield* replacements(search, own);
  if (files.length === 0) yield* replacements(search, literals.filter(isInChart));
  const paths = await valuePaths(search, source);
  for (const path of paths) yield* valuesEdits(search, files, path);
  if (files.length > 0) yield* replacements(search, literals.filter(isInChart));
  const [declaration] = source.declaredBy ?? [];
  const declared =
    source.valuesPath === undefined ? [] : paths.map((path) => [...(source.valuesPath ?? []), ...path]);
  for (const path of declared) yield* documentEdits(search, declaration, () => path);
  for (const path of paths) yield* valuesEdits(search, defaults, path);
  yield* aliasEdits(search, literals);
  // A patch would replace a list or a text as a whole.
  for (const path of declared.filter(
    (keys) => keys[1] === 'values' && keys.every((key) => typeof key === 'string'),
  ))
    yield* overlayPatches(search, declaration, withValue({}, path, amountOf(search)));
}

function amountOf({ goal }: Search): string {
  return memoryList(goal.change.toBytes).memory;
}

function mayEdit({ state, place }: Search, file: string): boolean {
  const { tree } = state;
  return isUnder(file, place.editable) && tree.has(file) && !isGenerated(tree, file);
}

/** Those in the chosen folder first, and then patches before the bases that they change. */
function filesOf({ place, scope }: Search): string[] {
  const files = inputsOf(place.chain).reverse();
  return [...files.filter((file) => isUnder(file, scope)), ...files.filter((file) => !isUnder(file, scope))];
}

function amountIn(objects: readonly unknown[] | undefined, { place, goal }: Search): number | undefined {
  const key = keyOf(place.object);
  return bytesOf(
    at(
      objects?.find((one) => keyOf(one) === key),
      ...goal.path,
    ),
  );
}

/** The literal that arrives in the rendering, or all with the amount if the markers don't show it. */
async function decidingLiterals(search: Search): Promise<readonly Literal[]> {
  const { renderer, state, place, goal } = search;
  const bytes = bytesOf(at(place.object, ...goal.path));
  if (bytes === undefined) return [];
  const all = filesOf(search)
    .filter((file) => !/\.(tgz|md)$/.test(file))
    .flatMap((file) => literalsIn(file, readableText(state.tree, file), bytes));
  if (all.length < 2) return all;
  const marked = new Map<string, string>();
  for (const [index, literal] of [...all.entries()].reverse()) {
    const text = marked.get(literal.file) ?? state.tree.text(literal.file);
    marked.set(literal.file, withAmount(text, literal, markerBytes(index)));
  }
  const own = { ...state, roots: place.chain.slice(-1) };
  const { roots } = await renderAgain(renderer, own, state.tree.with(marked), new Set(marked.keys()));
  const arrived = amountIn(chainsOf(roots).find(([{ id }]) => id === place.chain[0].id)?.[0].objects, search);
  return arrived === bytes
    ? []
    : all.filter((_, index) => arrived === undefined || arrived === markerBytes(index));
}

function* replacements({ state, goal }: Search, literals: readonly Literal[]): Generator<Edits> {
  for (const literal of literals)
    yield new Map([[literal.file, withAmount(state.tree.text(literal.file), literal, goal.change.toBytes)]]);
}

/** Changes an anchored amount, after its aliases got copies of the old one. */
function* aliasEdits({ state, goal }: Search, literals: readonly Literal[]): Generator<Edits> {
  for (const literal of literals) {
    const text = withoutAliasesOf(state.tree.text(literal.file), literal.start);
    if (text !== undefined) yield new Map([[literal.file, withAmount(text, literal, goal.change.toBytes)]]);
  }
}

function manifestEdits(search: Search): Generator<Edits> {
  const { container, field } = search.goal.change;
  return documentEdits(search, search.place.object, (document) => {
    const owner = ownerPath(document, container);
    return owner && amountPath(owner, field);
  });
}

/** Sets the amount in each document that a rendered object may come from: its manifest, or a patch of it. */
function* documentEdits(
  search: Search,
  object: unknown,
  pathIn: (document: unknown) => Path | undefined,
): Generator<Edits> {
  for (const { file, document } of documentsOf(search, object)) {
    const path = mayEdit(search, file) ? pathIn(document.value) : undefined;
    const text = path && document.set(path, amountOf(search));
    if (text !== undefined) yield new Map([[file, text]]);
  }
}

/** A prefix or suffix may have been added to the name. */
function* documentsOf(search: Search, object: unknown) {
  const [kind = '', name = ''] = [textAt(object, 'kind'), textAt(object, 'metadata', 'name')];
  for (const file of filesOf(search)) {
    const text = readableText(search.state.tree, file);
    const names = [...text.matchAll(/\bname"?: *(?:&\S+ )?["']?([\w.-]+)/g)];
    if (!text.includes(kind) || !names.some(([, written = '']) => name.includes(written))) continue;
    for (const document of editableDocuments(text)) {
      const written = textAt(document.value, 'metadata', 'name');
      if (at(document.value, 'kind') === kind && written && name.includes(written))
        yield { file, document, written };
    }
  }
}

function* valuesEdits(search: Search, files: readonly string[], path: Path): Generator<Edits> {
  const { tree } = search.state;
  for (const file of files.map((one) => tree.real(one)).filter((one) => mayEdit(search, one))) {
    const text = editableDocuments(tree.text(file)).at(-1)?.set(path, amountOf(search));
    if (text !== undefined) yield new Map([[file, text]]);
  }
}

/** The key of the values that sets the amount, found by giving each likely key a marker. */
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
    const arrived = amountIn((await renderer.render(probe, state.tree)).objects, search);
    const found = paths.filter((_, index) => arrived === markerBytes(index));
    if (found.length > 0) return found;
  }
  return [];
}

/** The patch lists every container, because kustomize moves those of a patch to the front. */
function workloadPatches(search: Search): Generator<Edits> {
  const { object } = search.place;
  const pod = podSpecPath(textAt(object, 'kind') ?? '') ?? [];
  const list = containerLists.find((key) => key === search.goal.path[pod.length]);
  const names = list && listAt(object, ...pod, list).map((one) => ({ name: at(one, 'name') }));
  const frame = list === undefined ? {} : withValue({}, [...pod, list], names);
  return overlayPatches(search, object, withValue(frame, search.goal.path, amountOf(search)));
}

/** A new patch file, listed in a kustomization: first the outermost one in the chosen folder. */
function* overlayPatches(search: Search, object: unknown, body: unknown): Generator<Edits> {
  const { tree } = search.state;
  const [kind = '', name = ''] = [textAt(object, 'kind'), textAt(object, 'metadata', 'name')];
  const owner = search.place.chain.find(({ source }) => source.type === 'kustomize');
  const all = (owner?.inputs ?? []).filter((file) => kustomizationNames.includes(posix.basename(file)));
  const chosen = all.filter((file) => isUnder(file, search.scope));
  const names = new Set(
    [
      ...[...documentsOf(search, object)].map(({ written }) => written).filter((one) => one !== name),
      name,
    ].reverse(),
  );
  for (const file of (chosen.length > 0 ? chosen : all).filter((one) => mayEdit(search, one)).slice(0, 3)) {
    const text = tree.text(file);
    const [document] = editableDocuments(text);
    const patchName = freeName(search, posix.dirname(file), `memory-${name.replaceAll(/[^\w.-]/g, '-')}`);
    for (const target of names) {
      const patch = {
        apiVersion: at(object, 'apiVersion'),
        kind,
        metadata: { name: target },
        ...(body as object),
      };
      const entry = { path: patchName, target: { kind, name: target } };
      const listed = document?.set(['patches', listAt(document.value, 'patches').length], entry);
      if (listed === undefined) continue;
      const patchText = stringify(patch, { compat: 'yaml-1.1' }).replaceAll('\n', lineEndOf(text));
      yield new Map([
        [pathFrom(posix.dirname(file), patchName), patchText],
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
