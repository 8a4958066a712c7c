/** What objects, kustomize's `helmCharts` and the user's settings say is deployed. */
import { posix } from 'node:path';
import type { StatedRelease } from '../../../base/config/release-settings.ts';
import { at, listAt, textAt, textsAt } from '../files/data.ts';
import { RepositoryError } from '../files/limits.ts';
import { pathFrom, type WorkingTree } from '../files/working-tree.ts';
import { application } from './application.ts';
import { applicationSet } from './application-set.ts';
import { fluxKustomization, helmRelease } from './flux.ts';
import type { Kustomization } from './kustomization.ts';
import { chartOf, inline, release } from './releases.ts';
import type { Source, Surroundings, ValuesLayer } from './source.ts';

type Reader = (object: unknown, surroundings: Surroundings) => readonly Source[];

const readers: Readonly<Record<string, Reader>> = {
  'helm.toolkit.fluxcd.io/HelmRelease': helmRelease,
  'kustomize.toolkit.fluxcd.io/Kustomization': fluxKustomization,
  'argoproj.io/Application': application,
  'argoproj.io/ApplicationSet': applicationSet,
};

function readerOf(object: unknown): Reader | undefined {
  return readers[`${textAt(object, 'apiVersion')?.split('/')[0]}/${textAt(object, 'kind')}`];
}

export function isDeclaration(object: unknown): boolean {
  return readerOf(object) !== undefined;
}

export function declaredSources(surroundings: Surroundings): Source[] {
  return surroundings.objects.flatMap((object) => readerOf(object)?.(object, surroundings) ?? []);
}

/** @throws RepositoryError if a path is wrong, because the rendering would not be that of the user. */
export function statedSources(tree: WorkingTree, stated: readonly StatedRelease[]): Source[] {
  return stated.map(({ name, namespace, environment, chart: path, version, values }, index) => {
    const files = values.map((file) => pathFrom('.', file));
    const chart = chartOf(tree, path, '.', version);
    const isChartMissing = chart.folder === undefined && path.startsWith('.');
    const missing = isChartMissing ? pathFrom(path, 'Chart.yaml') : files.find((file) => !tree.has(file));
    if (missing !== undefined)
      throw new RepositoryError(
        `entry ${index + 1} of review.release names ${missing}, which is not in the repository`,
        {
          remedy: 'write its path from the top of the repository',
        },
      );
    const title = `release ${name}${environment === undefined ? '' : ` in ${environment}`}`;
    return release(tree, {
      title,
      name,
      namespace,
      environment,
      chart,
      layers: files.map((file) => ({ file })),
      isStated: true,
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
    const chart = chartOf(tree, name, home, textAt(entry, 'version'));
    const layer = (path: string): ValuesLayer => ({ file: pathFrom(folder, path) });
    const main = [textAt(entry, 'valuesFile') ?? []].flat().map(layer);
    const inlineValues = inline(at(entry, 'valuesInline'));
    // Without a values file, kustomize merges with that of the chart.
    const defaults =
      main.length > 0 || chart.folder === undefined
        ? main
        : [{ file: pathFrom(chart.folder, 'values.yaml') }];
    const mode = inlineValues.length === 0 ? undefined : at(entry, 'valuesMerge');
    const first =
      mode === 'merge'
        ? [...inlineValues, ...defaults]
        : [...(mode === 'replace' ? [] : main), ...inlineValues];
    return release(tree, {
      title: `chart ${name}`,
      name: textAt(entry, 'releaseName') ?? name,
      namespace: outer.namespace ?? textAt(entry, 'namespace'),
      chart,
      layers: [...first, ...textsAt(entry, 'additionalValuesFiles').map(layer)],
      doubt: outer.doubt,
    });
  });
}
