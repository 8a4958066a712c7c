/** Finds everything that a repository can deploy, and renders it with all that it deploys in turn. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { at, documentsIn, isMapping } from './data.ts';
import { declaredSources } from './declarations.ts';
import { isGenerated } from './generated-files.ts';
import { closureOf, isComponent, kustomizationIn, kustomizationNames } from './kustomization.ts';
import { RenderError, repositoryLimits } from './limits.ts';
import type { Renderer } from './render.ts';
import { chainsOf, type Rendering, type Source } from './source.ts';
import { isUnder, pathFrom, type WorkingTree } from './working-tree.ts';

/** A working tree and all its renderings. */
export interface State {
  readonly tree: WorkingTree;
  readonly roots: readonly Rendering[];
}

interface Pass {
  readonly renderer: Renderer;
  readonly tree: WorkingTree;
  /** Files that differ from those of the earlier renderings. */
  readonly changed: ReadonlySet<string>;
}

const deploysPods =
  /\bkind"?:\s*["']?(Deployment|StatefulSet|DaemonSet|ReplicaSet|CronJob|HelmRelease|Application|Kustomization)\b|^releases:/m;

/** @param scope is rendered by itself, even if another kustomization includes it. */
export async function renderRepository(renderer: Renderer, tree: WorkingTree, scope: string): Promise<State> {
  const pass = { renderer, tree, changed: new Set<string>() };
  const renderAll = (sources: readonly Source[]): Promise<Rendering[]> =>
    Promise.all(sources.map((source) => renderSource(source, source.title, [], undefined, pass)));
  const files = tree.under('.').filter((file) => !tree.isForeign(file));
  const charts = files
    .filter((file) => posix.basename(file) === 'Chart.yaml')
    .map(posix.dirname)
    .filter((folder, _, all) => !all.some((outer) => isUnder(folder, pathFrom(outer, 'charts'))));
  const outsideCharts = files.filter((file) => !charts.some((chart) => isUnder(file, chart)));
  const declared = withoutDeployed(await renderAll(plainSources(tree, outsideCharts)), tree);
  const guessed = await renderAll(chartSources(tree, charts, files, declared));
  const roots = [...declared, ...withoutDeployed(guessed, tree)];
  const isRendered = chainsOf(roots).some(([{ source }]) => source.homes.includes(scope));
  const own = isRendered || kustomizationIn(tree, scope) === undefined ? [] : [kustomizeSource(scope)];
  return { tree, roots: [...roots, ...(await renderAll(own))] };
}

/** Renders again only what depends on a changed file. */
export async function renderAgain(
  renderer: Renderer,
  before: State,
  tree: WorkingTree,
  changed: ReadonlySet<string>,
): Promise<State> {
  const pass = { renderer, tree, changed };
  const roots = before.roots.map((root) => renderSource(root.source, root.id, [], root, pass));
  return { tree, roots: await Promise.all(roots) };
}

async function renderSource(
  source: Source,
  id: string,
  parents: readonly Source[],
  earlier: Rendering | undefined,
  pass: Pass,
): Promise<Rendering> {
  const { renderer, tree, changed } = pass;
  const isUntouched =
    earlier !== undefined &&
    !earlier.inputs.some((file) => changed.has(file)) &&
    isDeepStrictEqual(earlier.source, source);
  const output = isUntouched ? earlier : await renderer.render(source, tree);
  const chain = [source, ...parents];
  const declared = isUntouched
    ? earlier.children.map((child) => child.source)
    : [...declaredSources({ tree, objects: output.objects }), ...(output.sources ?? [])]
        // The folder that Flux or Argo CD starts with often has its own declaration.
        .filter((child) => child.type === 'release' || !chain.some(({ title }) => title === child.title))
        .map((child) => ({ ...child, namespace: child.namespace ?? source.namespace }));
  const children = (chain.length > repositoryLimits.nesting ? [] : declared).map((child, index) => {
    const childId = `${id}\0${index}`;
    return renderSource(child, childId, chain, earlier?.children[index], pass);
  });
  return { ...output, id, source, children: await Promise.all(children) };
}

function kustomizeSource(folder: string): Source {
  return { type: 'kustomize', title: folder, homes: [folder], folder };
}

/** Kustomizations and manifests that no kustomization includes. */
function plainSources(tree: WorkingTree, files: readonly string[]): Source[] {
  const isKustomization = (file: string): boolean => kustomizationNames.includes(posix.basename(file));
  const closures = [...new Set(files.filter(isKustomization).map(posix.dirname))].map((folder) => ({
    folder,
    ...closureOf(tree, folder),
  }));
  const included = new Set(closures.flatMap((closure) => closure.files.slice(1)));
  const linked = new Set(files.filter((file) => tree.real(file) !== file).map((file) => tree.real(file)));
  const isUsed = (file: string): boolean => included.has(file) || linked.has(file);
  const outermost = closures.filter(
    ({ files: [own = ''], kustomizations: [first] }) => !isUsed(own) && !(first && isComponent(first)),
  );
  const manifests = files.filter(
    (file) =>
      /\.(ya?ml|json)$/.test(file) &&
      !isKustomization(file) &&
      !isUsed(file) &&
      deploysPods.test(readableText(tree, file)),
  );
  return [
    ...outermost.map(({ folder }) => kustomizeSource(folder)),
    ...manifests.map((file): Source => {
      const isGuess = kustomizationIn(tree, posix.dirname(file)) !== undefined || isGenerated(tree, file);
      return { type: 'manifests', title: file, homes: [file], files: [file], isGuess };
    }),
  ];
}

/** Drops what another root deploys, because only that root knows the namespace and the patches. */
function withoutDeployed(roots: readonly Rendering[], tree: WorkingTree): Rendering[] {
  const deployed = new Map(
    roots.map((root) => [root, new Set(chainsOf(root.children).flatMap(([{ inputs }]) => inputs))]),
  );
  for (const root of roots) {
    const { source, inputs } = root;
    const isDefaults = source.type === 'release' && source.layers.length === 0;
    const own = isDefaults ? tree.real(pathFrom(source.homes[0] ?? '.', 'Chart.yaml')) : inputs[0];
    if ([...deployed].some(([other, files]) => other !== root && files.has(own ?? ''))) deployed.delete(root);
  }
  return [...deployed.keys()];
}

/** Each chart with each values file that no release names, and with its defaults if it has no release. */
function chartSources(
  tree: WorkingTree,
  charts: readonly string[],
  files: readonly string[],
  declared: readonly Rendering[],
): Source[] {
  const sources = chainsOf(declared).map(([{ source }]) => source);
  const named = new Set(sources.flatMap(({ homes }) => homes));
  const keysOf = (file: string): readonly string[] => {
    const [content] = documentsIn(readableText(tree, file)) ?? [];
    return isMapping(content) && at(content, 'apiVersion') === undefined ? Object.keys(content) : [];
  };
  const known = new Map(charts.map((chart) => [chart, keysOf(pathFrom(chart, 'values.yaml'))]));
  const chartOf = (file: string): string | undefined => {
    const outer = charts.find((chart) => isUnder(file, chart));
    const inner = outer && posix.relative(outer, file);
    if (inner && /^(values\.yaml|Chart\.yaml|(templates|charts|crds|ci|tests)\/.*)$/.test(inner))
      return undefined;
    const keys = keysOf(file);
    const knownKeys = (chart: string): number => keys.filter((key) => known.get(chart)?.includes(key)).length;
    if (outer !== undefined) return knownKeys(outer) > 0 || /values/.test(inner ?? '') ? outer : undefined;
    const fitting = charts.filter((chart) => knownKeys(chart) > keys.length / 2);
    const byName = fitting.filter((chart) => file.includes(posix.basename(chart)));
    return [fitting, byName].find(({ length }) => length === 1)?.[0];
  };
  const used = new Set(
    chainsOf(declared).flatMap(([one]) => (one.source.type === 'release' ? [] : one.inputs)),
  );
  const isFree = (file: string): boolean => /\.ya?ml$/.test(file) && !named.has(file) && !used.has(file);
  const pairs = [
    ...charts.filter((chart) => !named.has(chart)).map((chart) => ({ chart, file: undefined })),
    ...(charts.length === 0 ? [] : files.filter(isFree)).map((file) => ({ chart: chartOf(file), file })),
  ];
  return pairs.flatMap(({ chart, file }): Source[] => {
    if (chart === undefined) return [];
    const [description] = documentsIn(readableText(tree, pathFrom(chart, 'Chart.yaml'))) ?? [];
    if (at(description, 'type') === 'library') return [];
    return [
      {
        type: 'release',
        title: file ?? chart,
        homes: file === undefined ? [chart, pathFrom(chart, 'values.yaml')] : [chart, file],
        name: undefined,
        chart: { name: String(at(description, 'name')), folder: chart },
        layers: file === undefined ? [] : [{ file }],
        isGuess: true,
      },
    ];
  });
}

/** Empty for a file that is missing or too large. */
export function readableText(tree: WorkingTree, file: string): string {
  try {
    return tree.text(file);
  } catch (error) {
    if (error instanceof RenderError) return '';
    throw error;
  }
}
