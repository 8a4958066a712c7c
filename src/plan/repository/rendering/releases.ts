/** The parts that all declarations of a Helm release have. */
import { posix } from 'node:path';
import { at, isMapping, textAt } from '../files/data.ts';
import { pathFrom, type WorkingTree } from '../files/working-tree.ts';
import type { ReleaseSource, ValuesLayer } from './source.ts';

export function release(tree: WorkingTree, given: Omit<ReleaseSource, 'type' | 'homes'>): ReleaseSource {
  const layers = given.layers.filter((layer) => 'text' in layer || tree.has(layer.file));
  const files = filesIn(layers);
  return {
    ...given,
    type: 'release',
    homes: given.chart.folder === undefined ? files : [given.chart.folder, ...files],
    layers,
    doubt: layers.length < given.layers.length ? 'a values file is not in the repository' : given.doubt,
  };
}

export function filesIn(layers: readonly ValuesLayer[]): string[] {
  return layers.flatMap((layer) => ('file' in layer ? layer.file : []));
}

/** @param from the folder that a local path starts at; undefined if the chart is from elsewhere. */
export function chartOf(
  tree: WorkingTree,
  path: string,
  from: string | undefined,
  version: string | undefined,
): ReleaseSource['chart'] {
  const folder = from === undefined ? undefined : pathFrom(from, path);
  const isLocal = folder !== undefined && tree.has(pathFrom(folder, 'Chart.yaml'));
  return { name: posix.basename(path), version, ...(isLocal && { folder }) };
}

export function inline(values: unknown): ValuesLayer[] {
  if (typeof values === 'string') return [{ text: values }];
  return isMapping(values) ? [{ text: JSON.stringify(values) }] : [];
}

export function parametersOf(entries: readonly unknown[]): string[] {
  return entries.map((entry) => {
    const value = String(at(entry, 'value') ?? '').replaceAll(/(?<!\\),/g, '\\,');
    return `${textAt(entry, 'name')}=${value}`;
  });
}
