/** What the objects of Flux and Argo CD, a helmfile and kustomize's `helmCharts` tell their tools to deploy. */
import { posix } from 'node:path';
import { at, isMapping, listAt, type Mapping, type Path, textAt, textsAt, withValue } from './data.ts';
import { type Kustomization, kustomizationIn } from './kustomization.ts';
import type { ReleaseSource, Source, ValuesLayer } from './source.ts';
import { pathFrom, type WorkingTree } from './working-tree.ts';

interface Surroundings {
  readonly tree: WorkingTree;
  /** The objects of the same rendering. */
  readonly objects: readonly unknown[];
}

type Reader = (object: unknown, surroundings: Surroundings) => readonly Source[];

const readers: Readonly<Record<string, Reader>> = {
  'helm.toolkit.fluxcd.io/HelmRelease': helmRelease,
  'kustomize.toolkit.fluxcd.io/Kustomization': fluxKustomization,
  'argoproj.io/Application': application,
};

export function declaredSources(surroundings: Surroundings): Source[] {
  return surroundings.objects.flatMap((object) => {
    const group = textAt(object, 'apiVersion')?.split('/')[0];
    return readers[`${group}/${textAt(object, 'kind')}`]?.(object, surroundings) ?? [];
  });
}

function helmRelease(object: unknown, surroundings: Surroundings): Source[] {
  const spec = at(object, 'spec');
  const name = textAt(object, 'metadata', 'name');
  const chart = fluxChart(spec, surroundings);
  if (name === undefined || chart === undefined) return [];
  const target = textAt(spec, 'targetNamespace');
  const references = listAt(spec, 'valuesFrom').map((reference) => {
    const holder = referenced(reference, surroundings);
    const key = textAt(reference, 'valuesKey') ?? 'values.yaml';
    const text = at(reference, 'kind') === 'ConfigMap' ? textAt(holder, 'data', key) : undefined;
    return { holder, text, path: textAt(reference, 'targetPath'), isOptional: at(reference, 'optional') };
  });
  const files = chart.folder === undefined ? [] : textsAt(spec, 'chart', 'spec', 'valuesFiles');
  const isComplete = references.every(({ text, isOptional }) => text !== undefined || isOptional === true);
  return [
    release(surroundings.tree, {
      title: `HelmRelease ${name}`,
      name: textAt(spec, 'releaseName') ?? (target === undefined ? name : `${target}-${name}`),
      namespace: target ?? textAt(object, 'metadata', 'namespace'),
      chart,
      layers: [
        ...files.map((file) => ({ file: pathFrom('.', file) })),
        ...references.flatMap(({ text, path }) => (text === undefined || path ? [] : { text })),
        ...inline(at(spec, 'values')),
      ],
      parameters: references.flatMap(({ text, path }) => (text && path ? `${path}=${text}` : [])),
      valuesPath: ['spec', 'values'],
      declaredBy: [object, ...references.flatMap(({ holder }) => holder ?? [])],
      doubt: isComplete ? undefined : 'some of its values come from a Secret or from outside the repository',
    }),
  ];
}

function fluxChart(spec: unknown, surroundings: Surroundings): ReleaseSource['chart'] | undefined {
  const template = at(spec, 'chart', 'spec');
  const path = textAt(template, 'chart');
  if (path !== undefined) {
    const isOwn =
      textAt(template, 'sourceRef', 'kind') === 'GitRepository' &&
      isOwnSource(at(template, 'sourceRef'), surroundings);
    return chartOf(surroundings.tree, path, isOwn ? '.' : undefined, textAt(template, 'version'));
  }
  const origin = at(referenced(at(spec, 'chartRef'), surroundings), 'spec');
  const name = textAt(origin, 'chart') ?? textAt(origin, 'url') ?? textAt(spec, 'chartRef', 'name');
  const version = textAt(origin, 'ref', 'tag') ?? textAt(origin, 'version');
  return name === undefined ? undefined : { name: posix.basename(name), version };
}

function fluxKustomization(object: unknown, surroundings: Surroundings): Source[] {
  const spec = at(object, 'spec');
  const folder = pathFrom('.', textAt(spec, 'path') ?? '.');
  const reference = at(spec, 'sourceRef');
  if (reference === undefined || !isOwnSource(reference, surroundings)) return [];
  if (surroundings.tree.under(folder).length === 0) return [];
  const variables = at(spec, 'postBuild', 'substitute');
  return [
    {
      type: 'kustomize',
      title: folder,
      homes: [folder],
      folder,
      overlay: overlayOf(spec),
      targetNamespace: textAt(spec, 'targetNamespace'),
      variables: isMapping(variables) ? variables : undefined,
      declaredBy: [object],
    },
  ];
}

function application(object: unknown, { tree }: Surroundings): Source[] {
  const several = listAt(object, 'spec', 'sources').map((_, index) => ['spec', 'sources', index]);
  const paths: readonly Path[] = several.length > 0 ? several : [['spec', 'source']];
  const name = textAt(object, 'metadata', 'name');
  const common = { namespace: textAt(object, 'spec', 'destination', 'namespace'), declaredBy: [object] };
  const isOwn = (source: unknown): boolean => isOwnAddress(textAt(source, 'repoURL'), tree);
  const ownReferences = listAt(object, 'spec', 'sources')
    .filter(isOwn)
    .map((source) => `$${textAt(source, 'ref')}`);
  return paths.flatMap((path): Source[] => {
    const source = at(object, ...path);
    const given = textAt(source, 'path');
    const folder = given !== undefined && isOwn(source) ? pathFrom('.', given) : undefined;
    const helm = at(source, 'helm');
    const chartName = textAt(source, 'chart') ?? given ?? textAt(source, 'repoURL') ?? '';
    const version = at(source, 'chart') === undefined ? undefined : textAt(source, 'targetRevision');
    const chart = chartOf(tree, chartName, folder && '.', version);
    if (chart.folder !== undefined || at(source, 'chart') !== undefined || helm !== undefined) {
      const fileOf = (file: string): string => {
        const [first = '', ...rest] = file.split('/');
        if (first === '' || ownReferences.includes(first)) return pathFrom('.', rest.join('/'));
        return chart.folder === undefined ? `${chart.name}:${file}` : pathFrom(chart.folder, file);
      };
      // Argo CD ignores `values` if there is a `valuesObject`.
      const key =
        at(helm, 'valuesObject') === undefined && textAt(helm, 'values') ? 'values' : 'valuesObject';
      const files = textsAt(helm, 'valueFiles')
        .map(fileOf)
        .filter((file) => tree.has(file) || at(helm, 'ignoreMissingValueFiles') !== true);
      return [
        release(tree, {
          ...common,
          title: `Application ${name}`,
          name: textAt(helm, 'releaseName') ?? name,
          chart,
          layers: [...files.map((file) => ({ file })), ...inline(at(helm, key))],
          parameters: parametersOf(listAt(helm, 'parameters')),
          valuesPath: [...path, 'helm', key],
        }),
      ];
    }
    if (folder === undefined || at(source, 'plugin') !== undefined) return [];
    const own = { ...common, title: folder, homes: [folder] };
    if (at(source, 'directory') !== undefined || kustomizationIn(tree, folder) === undefined)
      return [{ ...own, type: 'manifests', files: directoryFiles(tree, folder, at(source, 'directory')) }];
    const options = at(source, 'kustomize');
    const targetNamespace = textAt(options, 'namespace');
    return [{ ...own, type: 'kustomize', folder, overlay: overlayOf(options), targetNamespace }];
  });
}

function directoryFiles(tree: WorkingTree, folder: string, options: unknown): string[] {
  const [include, exclude] = ['include', 'exclude'].map((key) => textAt(options, key));
  return tree.under(folder).filter((file) => {
    const name = posix.relative(folder, file);
    if (!/\.(ya?ml|json)$/.test(name) || (name.includes('/') && at(options, 'recurse') !== true))
      return false;
    return matchesGlob(name, include ?? '*') && !matchesGlob(name, exclude ?? '');
  });
}

/** As in Argo CD, `*` also matches `/`. */
function matchesGlob(name: string, glob: string): boolean {
  const pattern = glob
    .replaceAll(/[.+^$()|[\]\\]/g, '\\$&')
    .replaceAll(/\{([^{}]*)\}/g, (_, choices: string) => `(${choices.replaceAll(',', '|')})`)
    .replaceAll(/[{}]/g, '\\$&')
    .replaceAll('?', '.')
    .replaceAll(/\*+/g, '.*');
  return new RegExp(`^${pattern}$`).test(name);
}

/** Only a helmfile that is plain YAML: its templates can run commands. */
export function helmfileReleases(tree: WorkingTree, file: string, content: unknown): Source[] {
  const folder = posix.dirname(file);
  return listAt(content, 'releases').flatMap((entry) => {
    const [name, chart] = [textAt(entry, 'name'), textAt(entry, 'chart')];
    if (name === undefined || chart === undefined || at(entry, 'installed') === false) return [];
    const layers = listAt(entry, 'values').flatMap((values) =>
      typeof values === 'string' ? { file: pathFrom(folder, values) } : inline(values),
    );
    const plain = layers.filter((layer) => !('file' in layer && layer.file.endsWith('.gotmpl')));
    return release(tree, {
      title: `release ${name}`,
      name,
      namespace: textAt(entry, 'namespace'),
      chart: chartOf(tree, chart, folder, textAt(entry, 'version')),
      layers: plain,
      parameters: parametersOf(listAt(entry, 'set')),
      doubt: plain.length < layers.length ? 'some of its values are templates' : undefined,
    });
  });
}

/** kustomize would download these charts, so they are rendered apart from their kustomization. */
export function inflatedCharts(
  tree: WorkingTree,
  { file, content }: Kustomization,
  outer: Pick<Source, 'namespace' | 'doubt'>,
): Source[] {
  const folder = posix.dirname(file);
  const home = pathFrom(folder, textAt(content, 'helmGlobals', 'chartHome') ?? 'charts');
  return listAt(content, 'helmCharts').map((entry) => {
    const name = textAt(entry, 'name') ?? '';
    const layer = (path: string): ValuesLayer => ({ file: pathFrom(folder, path) });
    const main = textAt(entry, 'valuesFile');
    return release(tree, {
      title: `chart ${name}`,
      name: textAt(entry, 'releaseName') ?? name,
      namespace: outer.namespace ?? textAt(entry, 'namespace'),
      chart: chartOf(tree, name, home, textAt(entry, 'version')),
      layers: [
        ...(main === undefined ? [] : [layer(main)]),
        ...inline(at(entry, 'valuesInline')),
        ...textsAt(entry, 'additionalValuesFiles').map(layer),
      ],
      doubt: outer.doubt,
    });
  });
}

function release(tree: WorkingTree, given: Omit<ReleaseSource, 'type' | 'homes'>): ReleaseSource {
  const layers = given.layers.filter((layer) => 'text' in layer || tree.has(layer.file));
  const files = layers.flatMap((layer) => ('file' in layer ? layer.file : []));
  return {
    ...given,
    type: 'release',
    homes: given.chart.folder === undefined ? files : [given.chart.folder, ...files],
    layers,
    doubt: layers.length < given.layers.length ? 'a values file is not in the repository' : given.doubt,
  };
}

/** @param from the folder that a local path starts at; undefined if the chart is from elsewhere. */
function chartOf(
  tree: WorkingTree,
  path: string,
  from: string | undefined,
  version: string | undefined,
): ReleaseSource['chart'] {
  const folder = from === undefined ? undefined : pathFrom(from, path);
  const isLocal = folder !== undefined && tree.has(pathFrom(folder, 'Chart.yaml'));
  return { name: posix.basename(path), version, ...(isLocal && { folder }) };
}

function inline(values: unknown): ValuesLayer[] {
  if (typeof values === 'string') return [{ text: values }];
  return isMapping(values) ? [{ text: JSON.stringify(values) }] : [];
}

function parametersOf(entries: readonly unknown[]): string[] {
  return entries.map((entry) => {
    const value = String(at(entry, 'value') ?? '').replaceAll(/(?<!\\),/g, '\\,');
    return `${textAt(entry, 'name')}=${value}`;
  });
}

/** The fields that can change a name or an amount. */
function overlayOf(options: unknown): Mapping {
  return ['namePrefix', 'nameSuffix', 'patches', 'components']
    .filter((key) => at(options, key))
    .reduce((overlay, key) => withValue(overlay, [key], at(options, key)) as Mapping, {});
}

function referenced(reference: unknown, { objects }: Surroundings): unknown {
  const [kind, name] = [textAt(reference, 'kind'), textAt(reference, 'name')];
  return objects.find((one) => at(one, 'kind') === kind && textAt(one, 'metadata', 'name') === name);
}

function isOwnSource(reference: unknown, surroundings: Surroundings): boolean {
  if (at(reference, 'kind') !== 'GitRepository') return true;
  return isOwnAddress(textAt(referenced(reference, surroundings), 'spec', 'url'), surroundings.tree);
}

/** Compares only the last part, which forks, mirrors and both protocols share. */
function isOwnAddress(address: string | undefined, { remotes }: WorkingTree): boolean {
  const nameOf = (url: string): string | undefined =>
    url
      .toLowerCase()
      .replace(/(\.git)?\/?$/, '')
      .split(/[/:]/)
      .at(-1);
  return address === undefined || remotes.length === 0 || remotes.map(nameOf).includes(nameOf(address));
}
