/** Turns one source into objects. Equal inputs are rendered once. */
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import pLimit from 'p-limit';
import { at, documentsIn, keyOf, listAt, merged, textAt, textsAt, withValue } from '../files/data.ts';
import { RenderError } from '../files/limits.ts';
import { type Contents, type Programs, withCopies } from '../files/programs.ts';
import { pathFrom, readableText, type WorkingTree } from '../files/working-tree.ts';
import { type DownloadedChart, type PackedChart, packChart } from './charts.ts';
import { declaredSources, inflatedCharts } from './declarations.ts';
import { helmfileReleases } from './helmfile.ts';
import { helmfileDocuments, isHelmfile } from './helmfile-templates.ts';
import { closureOf, hasPatches, kustomizationIn } from './kustomization.ts';
import { filesIn } from './releases.ts';
import {
  type KustomizeSource,
  type ManifestsSource,
  type Output,
  type ReleaseSource,
  type Source,
  unknownRelease,
  type ValuesLayer,
  valuesKind,
} from './source.ts';
import { memoryVariables, openVariable, substituted } from './variables.ts';

/** The folder for the kustomization that Flux or Argo CD would generate. It exists only in temporary copies. */
const overlayFolder = '.evictrank';

export class Renderer {
  readonly #programs: Programs;
  readonly #downloaded: readonly DownloadedChart[];
  readonly #outputs = new Map<string, Promise<readonly unknown[]>>();
  readonly #documents = new Map<string, readonly unknown[] | undefined>();
  readonly #limit = pLimit(4);

  constructor(programs: Programs, downloaded: readonly DownloadedChart[]) {
    this.#programs = programs;
    this.#downloaded = downloaded;
  }

  /** A renderer with an empty cache, which runs every program again. */
  fresh(): Renderer {
    return new Renderer(this.#programs, this.#downloaded);
  }

  render(source: Source, tree: WorkingTree): Promise<Output> {
    return this.#limit(async () => {
      this.#programs.requireTime();
      const inputs: string[] = [];
      const output = await this.#output(source, tree, inputs).catch((error: unknown) => {
        if (!(error instanceof RenderError)) throw error;
        return {
          objects: source.type === 'release' ? valuesObject(source, tree) : [],
          failure: error.message,
          sources: source.type === 'kustomize' ? foldersDeployedBy(inputs, tree) : [],
        };
      });
      inputs.push(...(source.settingsFiles ?? []));
      return { ...output, inputs: inputs.filter((file) => tree.has(file)).map((file) => tree.real(file)) };
    });
  }

  /**
   * The defaults of a chart and its subcharts, overridden by the release's values.
   * @throws RenderError
   */
  async allValues(source: ReleaseSource, tree: WorkingTree): Promise<unknown> {
    const { path, contents, subcharts } = packChart(tree, source, this.#downloaded);
    const show = async (chart: string): Promise<unknown> =>
      (await this.#run('helm', ['show', 'values', `./${chart}`], contents))[0];
    let values: unknown = {};
    for (const [key, chart] of subcharts) values = withValue(values, [key], await show(chart));
    return merged(merged(values, await show(path)), valuesOf(source, tree));
  }

  /** Renders a source. Appends its files to `inputs` first, so that they are known even if rendering fails. */
  #output(source: Source, tree: WorkingTree, inputs: string[]): Promise<Omit<Output, 'inputs'>> {
    if (source.type === 'kustomize') return this.#kustomize(source, tree, inputs);
    if (source.type === 'release') return this.#helm(source, tree, inputs);
    return this.#manifests(source, tree, inputs);
  }

  async #manifests({ files }: ManifestsSource, tree: WorkingTree, inputs: string[]) {
    inputs.push(...files);
    const parsed = files.map((file) => {
      const text = tree.text(file);
      const masked = isHelmfile(text) ? helmfileDocuments(text) : undefined;
      return { file, objects: masked ?? this.#parse(text, file) };
    });
    return {
      objects: parsed.flatMap(({ objects }) => objects),
      sources: parsed.flatMap(({ file, objects }) => helmfileReleases(tree, file, objects)),
    };
  }

  async #kustomize(source: KustomizeSource, given: WorkingTree, inputs: string[]) {
    const overlay = generatedOverlay(source, given);
    const tree = overlay ? given.with(new Map([[`${overlayFolder}/kustomization.yaml`, overlay]])) : given;
    const folder = overlay ? overlayFolder : source.folder;
    const { files, kustomizations, obstacle } = closureOf(tree, folder);
    inputs.push(...files);
    if (obstacle !== undefined) throw new RenderError(obstacle);
    const contents = new Map(files.map((file) => [file, tree.content(file)]));
    const inflating = kustomizations.filter(({ content }) => at(content, 'helmCharts') !== undefined);
    for (const { file, content } of inflating)
      contents.set(file, JSON.stringify({ resources: [], ...content, helmCharts: undefined }));
    const built = await this.#build(folder, contents);
    const { targetNamespace, variables } = source;
    const outer = {
      namespace:
        targetNamespace ?? kustomizations.map(({ content }) => textAt(content, 'namespace')).find(Boolean),
      doubt: kustomizations.some(hasPatches)
        ? 'patches were not applied to the output of its chart'
        : undefined,
    };
    const placed = built.map((one) =>
      targetNamespace ? withValue(one, ['metadata', 'namespace'], targetNamespace) : one,
    );
    const objects = placed.map((one) => (variables ? substituted(one, variables) : one));
    const doubts = placed.flatMap((one, index) => {
      const name = variables && openVariable(one, variables);
      return name === undefined
        ? []
        : [[keyOf(objects[index]), `the cluster may set the variable ${name}`] as const];
    });
    return {
      objects,
      doubts: new Map(doubts),
      withVariables: new Set(
        objects.filter((_, index) => variables?.isOn && memoryVariables(placed[index]).length > 0).map(keyOf),
      ),
      sources: inflating.flatMap((one) => inflatedCharts(tree, one, outer)),
    };
  }

  #build(folder: string, contents: Contents): Promise<readonly unknown[]> {
    // As in Flux, files may be outside the folder. `closureOf` has checked that they are in the repository.
    const args = ['--load-restrictor=LoadRestrictionsNone', `./${folder}`];
    const hasOnlyKubectl = !this.#programs.find('kustomize') && this.#programs.find('kubectl');
    return hasOnlyKubectl
      ? this.#run('kubectl', ['kustomize', ...args], contents)
      : this.#run('kustomize', ['build', ...args], contents);
  }

  async #helm(source: ReleaseSource, tree: WorkingTree, inputs: string[]) {
    const { chart, layers, patches = [] } = source;
    inputs.push(...filesIn([...layers, ...patches]).reverse());
    if (chart.folder !== undefined) inputs.push(pathFrom(chart.folder, 'values.yaml'));
    const packed = packChart(tree, source, this.#downloaded);
    inputs.push(...packed.inputs);
    const [first] = packed.missing;
    if (first === undefined) return { objects: await this.#template(source, packed, tree) };
    // A missing dependency is represented by its values alone, but the chart's own templates can still be rendered.
    if (!packed.inputs.some((file) => /(^|\/)templates\//.test(file))) throw new RenderError(first.reason);
    const rendered = await this.#template(source, packed, tree).catch((error: unknown) => {
      throw error instanceof RenderError ? new RenderError(first.reason) : error;
    });
    const all = valuesOf(source, tree);
    const spec = [['global'], ...packed.missing.map(({ keys }) => keys)].reduce(
      (base: unknown, keys) => withValue(base, keys, at(all, ...keys)),
      {},
    );
    return { objects: [{ kind: valuesKind, spec }, ...rendered], failure: first.reason };
  }

  async #template(
    source: ReleaseSource,
    packed: PackedChart,
    tree: WorkingTree,
  ): Promise<readonly unknown[]> {
    const { layers, parameters = [], patches = [], name = unknownRelease.name, namespace } = source;
    const values = layers.map((layer, index) => [`${index}.yaml`, textOf(layer, tree)] as const);
    const args = [
      'template',
      // A schema can refer to addresses that helm would download.
      '--skip-schema-validation',
      `--namespace=${namespace ?? unknownRelease.namespace}`,
      ...values.map(([file]) => `--values=${file}`),
      ...parameters.map((parameter) => `--set=${parameter}`),
      ...['--', name, `./${packed.path}`],
    ];
    const objects = await this.#run('helm', args, new Map([...packed.contents, ...values]));
    if (patches.length === 0) return objects;
    const entries = patches.map((one) => ({ patch: textOf(one, tree), target: one.target }));
    const contents = new Map([
      [
        'all.yaml',
        objects
          .filter((one) => at(one, 'kind'))
          .map((one) => JSON.stringify(one))
          .join('\n---\n'),
      ],
      ['kustomization.yaml', JSON.stringify({ resources: ['all.yaml'], patches: entries })],
    ]);
    return await this.#build('.', contents);
  }

  #run(program: string, args: readonly string[], contents: Contents): Promise<readonly unknown[]> {
    const hash = createHash('sha256').update(JSON.stringify(args));
    for (const [path, content] of contents) hash.update(`\0${path}\0`).update(content);
    return this.#outputs.getOrInsertComputed(hash.digest('hex'), async () => {
      const text = await withCopies(contents, (folder) => this.#programs.run(program, args, { folder }));
      return this.#parse(text, `the output of ${program}`);
    });
  }

  /** Parses each document once, because most are the same after an edit. CustomResourceDefinitions are long, and stay text. */
  #parse(text: string, title: string): unknown[] {
    return text.split(/^(?=---(?:\s|$))/m).flatMap((part) => {
      const documents = this.#documents.getOrInsertComputed(part, () =>
        /^kind: CustomResourceDefinition\s*$/m.test(part) ? [{ definition: part }] : documentsIn(part),
      );
      if (documents === undefined) throw new RenderError(`${title} is not valid YAML`);
      return documents.flatMap((one) => (at(one, 'kind') === 'List' ? listAt(one, 'items') : [one]));
    });
  }
}

/**
 * Returns the kustomization that Flux or Argo CD would generate for a folder, or undefined if the folder can be built as it is.
 */
function generatedOverlay({ folder, overlay = {} }: KustomizeSource, tree: WorkingTree): string | undefined {
  const hasOwn = kustomizationIn(tree, folder) !== undefined;
  if (hasOwn && Object.keys(overlay).length === 0) return undefined;
  const resources = hasOwn ? [folder] : resourcesUnder(folder, tree);
  return JSON.stringify({
    ...overlay,
    resources: resources.map((path) => `../${path}`),
    components: textsAt(overlay, 'components').map((path) => `../${pathFrom(folder, path)}`),
  });
}

/** Lists what Flux deploys from a folder without a kustomization: all manifests, and the outermost kustomizations. */
function resourcesUnder(folder: string, tree: WorkingTree): string[] {
  const resources = tree.under(folder).flatMap((file) => {
    const parts = posix.relative(folder, file).split('/');
    const parents = parts.slice(1).map((_, index) => pathFrom(folder, parts.slice(0, index + 1).join('/')));
    const isManifest = (): boolean => /\.ya?ml$/.test(file) && /^kind:/m.test(tree.text(file));
    return parents.find((parent) => kustomizationIn(tree, parent)) ?? (isManifest() ? file : []);
  });
  return [...new Set(resources)];
}

/**
 * The sources that these files declare, for a kustomization that can't be built. They still show which environments share a
 * folder.
 */
function foldersDeployedBy(files: readonly string[], tree: WorkingTree): Source[] {
  const objects = files
    .map((file) => readableText(tree, file))
    .flatMap((text) =>
      /kustomize\.toolkit\.fluxcd\.io|argoproj\.io/.test(text) ? (documentsIn(text) ?? []) : [],
    );
  return declaredSources({ tree, objects: objects.filter((one) => at(one, 'kind') !== 'HelmRelease') });
}

function textOf(layer: ValuesLayer, tree: WorkingTree): string {
  return 'file' in layer ? tree.text(layer.file) : layer.text;
}

/**
 * Returns an object with the release's values, which stands in for its output. The list is empty if a values file can't be read.
 */
function valuesObject(source: ReleaseSource, tree: WorkingTree): unknown[] {
  try {
    return [{ kind: valuesKind, spec: valuesOf(source, tree) }];
  } catch (error) {
    if (error instanceof RenderError) return [];
    throw error;
  }
}

/** All values that the repository has for a release. @throws RenderError */
function valuesOf(
  { chart, layers, parameters = [], dropsDefaults }: ReleaseSource,
  tree: WorkingTree,
): unknown {
  const defaults =
    chart.folder === undefined || dropsDefaults ? undefined : pathFrom(chart.folder, 'values.yaml');
  const all = defaults !== undefined && tree.has(defaults) ? [{ file: defaults }, ...layers] : layers;
  const values = all.reduce<unknown>((base, layer) => {
    const documents = documentsIn(textOf(layer, tree));
    if (documents === undefined) throw new RenderError('its values are not valid YAML');
    return documents.reduce(merged, base);
  }, {});
  return parameters.reduce((base, parameter) => {
    const [name = '', ...value] = parameter.split('=');
    return withValue(base, name.split('.'), value.join('='));
  }, values);
}
