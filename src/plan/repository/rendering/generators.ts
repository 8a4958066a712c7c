/** The parameters that the generators of an ApplicationSet produce. */
import { posix } from 'node:path';
import { at, descendants, documentsIn, listAt, merged, textAt, textsAt } from '../files/data.ts';
import { globPattern } from '../files/glob.ts';
import { repositoryLimits } from '../files/limits.ts';
import { readableText, type WorkingTree } from '../files/working-tree.ts';
import { isOwnAddress } from './origin.ts';
import { filledIn, normalized, type Parameters } from './parameters.ts';

export interface Generated {
  readonly parameters: Parameters;
  /** True if it stands for an unknown number of Applications, such as one for each cluster that Argo CD knows. */
  readonly isOpen: boolean;
  /** The files that the parameters are from. */
  readonly files: readonly string[];
  /** The generator's own changes to the template. */
  readonly template?: unknown;
}

type Generator = (settings: unknown, tree: WorkingTree) => readonly Generated[];

const open: Generated = { parameters: new Map(), isOpen: true, files: [] };

const generators: Readonly<Record<string, Generator>> = {
  list: (settings) =>
    at(settings, 'elementsYaml') === undefined
      ? listAt(settings, 'elements').map((one) => ({ parameters: flattened(one), isOpen: false, files: [] }))
      : [open],
  git,
  matrix,
  merge,
};

export function generate(generator: unknown, tree: WorkingTree): readonly Generated[] {
  const kind = Object.keys(generator ?? {}).find((key) => key !== 'selector') ?? '';
  const settings = at(generator, kind);
  const all = Object.hasOwn(generators, kind) ? (generators[kind]?.(settings, tree) ?? []) : [open];
  return (all.length > repositoryLimits.applications ? [open] : all).map((one) => {
    const values = flattened({ values: filledIn(at(settings, 'values'), one.parameters) });
    const template = merged(one.template, at(settings, 'template'));
    return { ...one, parameters: new Map([...one.parameters, ...values]), template };
  });
}

function git(settings: unknown, tree: WorkingTree): readonly Generated[] {
  const isKnown = !JSON.stringify([at(settings, 'directories'), at(settings, 'files')]).includes('{{');
  if (!isKnown || !isOwnAddress(textAt(settings, 'repoURL'), tree)) return [open];
  const prefix = textAt(settings, 'pathParamPrefix');
  const directories = chosen(tree.folders(), listAt(settings, 'directories'), true)
    .filter((folder) => !/(^|\/)\./.test(folder))
    .map((folder) => ({ parameters: pathParameters(folder, '', prefix), isOpen: false, files: [] }));
  const files = chosen(tree.under('.'), listAt(settings, 'files'), false).flatMap((file) => {
    const ofPath = pathParameters(posix.dirname(file), posix.basename(file), prefix);
    const contents = documentsIn(readableText(tree, file));
    return [contents?.[0] ?? {}].flat().map((content) => ({
      parameters: new Map([...flattened(content), ...ofPath]),
      isOpen: contents === undefined,
      files: [file],
    }));
  });
  return [...directories, ...files];
}

function chosen(paths: readonly string[], entries: readonly unknown[], isFlat: boolean): string[] {
  const patterns = (excludes: boolean): RegExp[] =>
    entries
      .filter((one) => (at(one, 'exclude') === true) === excludes)
      .map((one) => globPattern(posix.normalize(textAt(one, 'path') ?? ''), { isFlat }));
  const [included, excluded] = [patterns(false), patterns(true)];
  return paths.filter(
    (path) => included.some((one) => one.test(path)) && !excluded.some((one) => one.test(path)),
  );
}

/** The `path` parameters of the Git generator, under their names in both template languages. */
function pathParameters(folder: string, filename: string, prefix: string | undefined): Parameters {
  const path = prefix === undefined ? 'path' : `${prefix}.path`;
  const [basename, segments] = [posix.basename(folder), folder.split('/')];
  const names = {
    basename,
    basenameNormalized: normalized(basename),
    filename,
    filenameNormalized: normalized(filename),
  };
  return new Map([
    ...flattened({ [path]: { path: folder, segments, ...names } }),
    ...segments.map((segment, index) => [`${path}[${index}]`, segment] as const),
    [path, folder],
  ]);
}

function matrix(settings: unknown, tree: WorkingTree): readonly Generated[] {
  const [first, second] = listAt(settings, 'generators');
  const all: Generated[] = [];
  for (const outer of generate(first, tree)) {
    if (all.length > repositoryLimits.applications) break;
    all.push(...generate(filledIn(second, outer.parameters), tree).map((inner) => joined(inner, outer)));
  }
  return all;
}

/** The merge generator. If a merge key is unknown, an entry may or may not apply, so both results are kept. */
function merge(settings: unknown, tree: WorkingTree): readonly Generated[] {
  const keys = textsAt(settings, 'mergeKeys');
  const [base = [], ...others] = listAt(settings, 'generators').map((one) => generate(one, tree));
  const keyOf = ({ parameters }: Generated): string | undefined =>
    keys.every((key) => parameters.has(key)) ? keys.map((key) => parameters.get(key)).join('\0') : undefined;
  return base.flatMap((one) => {
    const key = keyOf(one);
    const certain = others.flat().filter((other) => key !== undefined && keyOf(other) === key);
    const possible = others.flat().filter((other) => key === undefined || keyOf(other) === undefined);
    const result = certain.reduce(joined, one);
    return [result, ...possible.map((other) => joined(result, other))];
  });
}

function joined(base: Generated, over: Generated): Generated {
  return {
    parameters: new Map([...base.parameters, ...over.parameters]),
    isOpen: base.isOpen || over.isOpen,
    files: [...base.files, ...over.files],
  };
}

function flattened(value: unknown): Parameters {
  const leaves = descendants(value).filter(
    (leaf) => typeof leaf.value !== 'object' && leaf.value !== undefined,
  );
  return new Map(leaves.map((leaf) => [leaf.path.join('.'), String(leaf.value)]));
}
