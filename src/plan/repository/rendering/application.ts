/** What an Application of Argo CD deploys. */
import { posix } from 'node:path';
import { at, documentsIn, listAt, merged, type Path, textAt, textsAt } from '../files/data.ts';
import { globPattern } from '../files/glob.ts';
import { pathFrom, readableText, type WorkingTree } from '../files/working-tree.ts';
import { kustomizationIn, overlayOf } from './kustomization.ts';
import { isOwnAddress, revisionDoubt } from './origin.ts';
import { chartOf, inline, parametersOf, release } from './releases.ts';
import type { ReleaseSource, Source, Surroundings } from './source.ts';

export function sourcePaths(object: unknown): readonly Path[] {
  const several = listAt(object, 'spec', 'sources').map((_, index) => ['spec', 'sources', index]);
  return several.length > 0 ? several : [['spec', 'source']];
}

export function application(object: unknown, { tree }: Surroundings): Source[] {
  const name = textAt(object, 'metadata', 'name');
  const localSources = sourcePaths(object)
    .map((path) => at(object, ...path))
    .filter((source) => at(source, 'chart') === undefined && isOwnAddress(textAt(source, 'repoURL'), tree));
  const references = localSources.map((source) => `$${textAt(source, 'ref')}`);
  const pinned = localSources
    .map((source) => revisionDoubt(textAt(source, 'targetRevision'), tree))
    .find(Boolean);
  return sourcePaths(object).flatMap((path): Source[] => {
    const written = at(object, ...path);
    const given = textAt(written, 'path');
    const folder = given !== undefined && localSources.includes(written) ? pathFrom('.', given) : undefined;
    const settingsFiles = ['.argocd-source.yaml', `.argocd-source-${name}.yaml`]
      .flatMap((file) => (folder === undefined ? [] : pathFrom(folder, file)))
      .filter((file) => tree.has(file));
    const overrides = settingsFiles.map((file) => documentsIn(readableText(tree, file)));
    const source = overrides.flat().reduce(merged, written);
    const common = {
      namespace: textAt(object, 'spec', 'destination', 'namespace'),
      cluster: clusterOf(object),
      declaredBy: [object],
      settingsFiles,
      doubt: overrides.includes(undefined)
        ? `${settingsFiles.join(' or ')} is not valid YAML`
        : (unreadPart(source) ?? pinned),
    };
    const helm = at(source, 'helm');
    const chartName = textAt(source, 'chart') ?? given ?? textAt(source, 'repoURL') ?? '';
    const version = at(source, 'chart') === undefined ? undefined : textAt(source, 'targetRevision');
    const chart = chartOf(tree, chartName, folder && '.', version);
    if (chart.folder !== undefined || at(source, 'chart') !== undefined || helm !== undefined) {
      // Argo CD ignores `values` if there is a `valuesObject`.
      const key =
        at(helm, 'valuesObject') === undefined && textAt(helm, 'values') ? 'values' : 'valuesObject';
      const files = textsAt(helm, 'valueFiles')
        .flatMap((file) => expanded(valuesPath(file, chart, references), tree))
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
    if (folder === undefined) return [];
    const plain = { ...common, title: folder, homes: [folder] };
    if (at(source, 'directory') !== undefined || kustomizationIn(tree, folder) === undefined)
      return [{ ...plain, type: 'manifests', files: directoryFiles(tree, folder, at(source, 'directory')) }];
    const options = at(source, 'kustomize');
    return [
      {
        ...plain,
        type: 'kustomize',
        folder,
        overlay: overlayOf(options),
        patchesPath: [...path, 'kustomize', 'patches'],
        targetNamespace: textAt(options, 'namespace'),
      },
    ];
  });
}

function clusterOf(object: unknown): string | undefined {
  const cluster = ['name', 'server'].map((key) => textAt(object, 'spec', 'destination', key)).find(Boolean);
  return /^in-cluster$|\/\/kubernetes\.default\b/.test(cluster ?? '') ? undefined : cluster;
}

function unreadPart(source: unknown): string | undefined {
  if (at(source, 'plugin') !== undefined) return 'a plugin of Argo CD renders it';
  return listAt(source, 'helm', 'fileParameters').length > 0 ? 'its fileParameters are not read' : undefined;
}

/** @param references the names of the sources that are this repository, such as `$values`. */
function valuesPath(file: string, chart: ReleaseSource['chart'], references: readonly string[]): string {
  const [first = '', ...rest] = file.split('/');
  if (first === '' || references.includes(first)) return pathFrom('.', rest.join('/'));
  return chart.folder === undefined ? `${chart.name}:${file}` : pathFrom(chart.folder, file);
}

function expanded(file: string, tree: WorkingTree): string[] {
  if (!/[*?]/.test(file)) return [file];
  const pattern = globPattern(file, { isFlat: true });
  const found = tree.under('.').filter((one) => pattern.test(one));
  return found.length > 0 ? found.sort() : [file];
}

function directoryFiles(tree: WorkingTree, folder: string, options: unknown): string[] {
  const include = globPattern(textAt(options, 'include') ?? '*', { isFlat: false });
  const exclude = globPattern(textAt(options, 'exclude') ?? '', { isFlat: false });
  return tree.under(folder).filter((file) => {
    const name = posix.relative(folder, file);
    if (!/\.(ya?ml|json)$/.test(name) || (name.includes('/') && at(options, 'recurse') !== true))
      return false;
    return include.test(name) && !exclude.test(name);
  });
}
