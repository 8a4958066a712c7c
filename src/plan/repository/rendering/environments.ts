/** Finds everything that a repository can deploy, and renders it with all that it deploys in turn. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { StatedRelease } from '../../../base/config/release-settings.ts';
import { RenderError, repositoryLimits } from '../files/limits.ts';
import { type Edits, isUnder, type OpenedTree, pathFrom, type WorkingTree } from '../files/working-tree.ts';
import { declaredSources, isDeclaration, statedSources } from './declarations.ts';
import { whyGenerated } from './generated-files.ts';
import { guessedReleases } from './guesses.ts';
import { hasLogic } from './helmfile-templates.ts';
import { closureOf, isComponent, kustomizationIn, kustomizationNames } from './kustomization.ts';
import type { Renderer } from './render.ts';
import { chainsOf, type Rendering, type Source } from './source.ts';

/** A working tree and all its renderings. */
export interface State {
  readonly tree: WorkingTree;
  readonly roots: readonly Rendering[];
  /** Files that deploy something in a way that can't be followed, such as Terraform or the logic of a helmfile. */
  readonly unread: readonly string[];
}

interface Pass {
  readonly renderer: Renderer;
  readonly tree: WorkingTree;
  /** Files that differ from those of the earlier renderings. */
  readonly changed: ReadonlySet<string>;
}

/** What deploys a source. */
interface Ancestry {
  readonly parents: readonly Source[];
  /** The identities of all that the parents declare. */
  readonly declared: ReadonlySet<string>;
}

const top: Ancestry = { parents: [], declared: new Set() };

/** Folders of retired manifests. Their content counts only if a declaration names it, or nothing else has the workload. */
const retired = /(^|\/)[._]?(archived?|deprecated|disabled|retired)\//;
const deploysPods =
  /\bkind"?:\s*["']?(Deployment|StatefulSet|DaemonSet|ReplicaSet|CronJob|HelmRelease|Application(Set)?|Kustomization)\b|^releases:/m;
/** Matches a custom resource that mentions memory, such as that of an operator. */
const hasRequests = /^apiVersion: *["']?[\w-]+\.[\w.-]+\/.*\bmemory:/ms;

/**
 * Renders everything that the repository deploys. If nothing deploys the chosen folder directly, it is also rendered alone, even
 * if another kustomization includes it.
 * @throws RepositoryError
 */
export async function renderRepository(
  renderer: Renderer,
  { tree, scope }: OpenedTree,
  stated: readonly StatedRelease[],
): Promise<State> {
  const pass = { renderer, tree, changed: new Set<string>() };
  let count = 0;
  const renderAll = (sources: readonly Source[]): Promise<Rendering[]> =>
    Promise.all(sources.map((source) => renderSource(source, String(count++), top, undefined, pass)));
  const files = tree.under('.').filter((file) => !tree.isForeign(file));
  const charts = files
    .filter((file) => posix.basename(file) === 'Chart.yaml')
    .map(posix.dirname)
    .filter((folder, _, all) => !all.some((outer) => isUnder(folder, pathFrom(outer, 'charts'))));
  const outsideCharts = files.filter((file) => !charts.some((chart) => isUnder(file, chart)));
  const declared = withoutDeployed(
    await renderAll([...statedSources(tree, stated), ...plainSources(tree, outsideCharts)]),
    tree,
  );
  const guessed = await renderAll(guessedReleases(tree, { charts, files, declared, scope }));
  // If a chart contains its own Application, use that instead of the guess: it says how the chart is rendered.
  const ownApplications = guessed.map(selfDeclaration);
  const selfManaged = new Map(ownApplications.flatMap((one) => (one ? [[identityOf(one), one]] : [])));
  const undeclared = [
    ...guessed.filter((_, index) => ownApplications[index] === undefined),
    ...(await renderAll([...selfManaged.values()])),
  ];
  const roots = [...declared, ...withoutDeployed(undeclared, tree)];
  const isRendered = chainsOf(roots).some(([{ source }]) => source.homes.includes(scope));
  const scopeSources =
    isRendered || kustomizationIn(tree, scope) === undefined ? [] : [kustomizeSource(scope)];
  return {
    tree,
    roots: [...roots, ...(await renderAll(scopeSources))],
    unread: unreadFiles(tree, files, roots),
  };
}

function selfDeclaration({ source, children }: Rendering): Source | undefined {
  const folderOf = (one: Source): string | undefined =>
    one.type === 'release' ? one.chart.folder : undefined;
  const inSameFolder = children.filter(
    (child) => folderOf(source) && folderOf(child.source) === folderOf(source),
  );
  const [only] = inSameFolder;
  // A chart can also install itself with other values, as a part of what it deploys.
  const declaresItself = only !== undefined && inSameFolder.length === 1 && only.redeclares === true;
  return declaresItself ? only.source : undefined;
}

/** Returns a key that is equal for two declarations that deploy the same thing to the same cluster, wherever they are written. */
function identityOf(source: Source): string {
  return JSON.stringify({ ...source, declaredBy: undefined });
}

function unreadFiles(tree: WorkingTree, files: readonly string[], roots: readonly Rendering[]): string[] {
  const renderings = chainsOf(roots).map(([one]) => one);
  const read = new Set(renderings.flatMap(({ failure, inputs }) => (failure === undefined ? inputs : [])));
  const installs = /^releases:|^resource "(helm_release|kubernetes_(deployment|stateful_set|daemon_?set))/m;
  const programs = files.filter(
    (file) =>
      /helmfile.*\.(ya?ml|gotmpl)$|\.tf$/.test(file) && (!read.has(file) || hasLogic(tree.glance(file))),
  );
  const invalid = renderings.flatMap(({ source, failure, inputs }) =>
    source.type === 'manifests' && failure ? inputs : [],
  );
  return [
    ...programs.filter((file) => installs.test(tree.glance(file))),
    ...invalid.filter((file) => /^kind: *(Application|HelmRelease|Kustomization)/m.test(tree.glance(file))),
  ];
}

/**
 * Renders again only what depends on an edited file.
 * @param tree defaults to the edited tree. Pass the original one to render those parts without the edits.
 */
export async function renderAgain(
  renderer: Renderer,
  before: State,
  edits: Edits,
  tree = before.tree.with(edits),
): Promise<State> {
  const pass = { renderer, tree, changed: new Set(edits.keys()) };
  const roots = before.roots.map((root) => renderSource(root.source, root.id, top, root, pass));
  return { ...before, tree, roots: await Promise.all(roots) };
}

async function renderSource(
  source: Source,
  id: string,
  { parents, declared: above }: Ancestry,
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
  const hasSameChildren =
    isUntouched &&
    !earlier.children.some((child) =>
      child.source.settingsFiles?.some((file) => changed.has(tree.real(file))),
    );
  const all = hasSameChildren
    ? earlier.children.map((child) => child.source)
    : [...declaredSources({ tree, objects: output.objects }), ...(output.sources ?? [])]
        // Avoid a cycle: the folder that Flux or Argo CD starts with often declares itself.
        .filter((child) => child.type === 'release' || !chain.some(({ title }) => title === child.title))
        .map((child) => ({
          ...child,
          namespace: child.namespace === undefined ? source.namespace : unlessTemplated(child.namespace),
          cluster: child.cluster ?? source.cluster,
        }));
  const identities = all.map(identityOf);
  const identity = identityOf(source);
  const declared = all.filter(
    (_, index) => identities[index] !== identity && !above.has(identities[index] ?? ''),
  );
  const ancestry = { parents: chain, declared: new Set([...above, identity, ...identities]) };
  const children = (chain.length > repositoryLimits.nesting ? [] : declared).map((child, index) =>
    renderSource(child, `${id}\0${index}`, ancestry, earlier?.children[index], pass),
  );
  const redeclares = hasSameChildren ? earlier.redeclares : identities.includes(identity);
  return { ...output, id, source, redeclares, children: await Promise.all(children) };
}

function unlessTemplated(name: string): string | undefined {
  return /\{\{|\$\{/.test(name) ? undefined : name;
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
    ({ files: [firstFile = ''], kustomizations: [first] }) =>
      !isUsed(firstFile) && !(first && isComponent(first)),
  );
  const manifests = files.filter(
    (file) =>
      /\.(ya?ml|json)$|helmfile[^/]*\.gotmpl$/.test(file) &&
      !isKustomization(file) &&
      !isUsed(file) &&
      mayDeployPods(tree, file),
  );
  return [
    ...outermost.map(({ folder }) => ({ ...kustomizeSource(folder), isGuess: retired.test(`${folder}/`) })),
    ...manifests.map((file): Source => {
      const isGuess =
        retired.test(file) ||
        kustomizationIn(tree, posix.dirname(file)) !== undefined ||
        whyGenerated(tree, file) !== undefined;
      return { type: 'manifests', title: file, homes: [file], files: [file], isGuess };
    }),
  ];
}

/** Also true for YAML that can't be read, so that it is reported. */
function mayDeployPods(tree: WorkingTree, file: string): boolean {
  try {
    const text = tree.text(file);
    return deploysPods.test(text) || (text.includes('memory:') && hasRequests.test(text));
  } catch (error) {
    if (error instanceof RenderError) return !file.endsWith('.json');
    throw error;
  }
}

/** Drops what another root deploys, because only that root knows the namespace and the patches. */
function withoutDeployed(roots: readonly Rendering[], tree: WorkingTree): Rendering[] {
  const deployed = new Map(
    roots.map((root) => [root, new Set(chainsOf(root.children).flatMap(([{ inputs }]) => inputs))]),
  );
  for (const root of roots) {
    const { source, inputs } = root;
    if (source.type === 'release' && source.isStated) continue;
    const isDefaults = source.type === 'release' && source.layers.length === 0;
    const mainFile = isDefaults ? tree.real(pathFrom(source.homes[0] ?? '.', 'Chart.yaml')) : inputs[0];
    if ([...deployed].some(([other, files]) => other !== root && files.has(mainFile ?? '')))
      deployed.delete(root);
  }
  return withoutBootstraps([...deployed.keys()]);
}

/** Drops a copy of an Application that is applied once by hand, if an Application manages the same one afterwards. */
function withoutBootstraps(roots: readonly Rendering[]): Rendering[] {
  const managers = Map.groupBy(
    chainsOf(roots).filter((chain) => chain.length > 2 && !chain.some(({ source }) => source.isGuess)),
    ([{ source }]) => identityOf(source),
  );
  const kept = new Set(roots);
  for (const root of roots) {
    const isManaged = ({ source }: Rendering): boolean =>
      (managers.get(identityOf(source)) ?? []).some((chain) => {
        const other = chain.at(-1) ?? root;
        return other !== root && kept.has(other);
      });
    const isCopy = root.source.type === 'manifests' && root.objects.every(isDeclaration);
    if (isCopy && root.children.length > 0 && root.children.every(isManaged)) kept.delete(root);
  }
  return [...kept];
}
