/** What the Applications of an ApplicationSet deploy. */

import { at, documentsIn, listAt, merged, textAt, textsAt } from '../files/data.ts';
import { pathFrom, type WorkingTree } from '../files/working-tree.ts';
import { application, sourcePaths } from './application.ts';
import { type Generated, generate } from './generators.ts';
import { filledIn, type Parameters } from './parameters.ts';
import type { Source, Surroundings } from './source.ts';

const unknownParameter = /\{\{([^{}]+)\}\}/;

export function applicationSet(set: unknown, surroundings: Surroundings): Source[] {
  const title = `ApplicationSet ${textAt(set, 'metadata', 'name')}`;
  const generated = listAt(set, 'spec', 'generators').flatMap((one) => generate(one, surroundings.tree));
  const sources = generated.flatMap((one) => {
    const { object, isComplete } = applicationOf(set, one);
    const sourcesOf = (app: unknown, notes: Pick<Source, 'doubt' | 'obstacle' | 'openFiles'>): Source[] =>
      application(app, surroundings).map((source) =>
        ownedBy(set, one, { ...source, ...notes, doubt: notes.doubt ?? source.doubt }),
      );
    const doubt = `${title} has parameters that are not in the repository, or logic in its template`;
    if (isComplete && !one.isOpen) return sourcesOf(object, {});
    const common = filledIn(object, emptyPrefixes(object, surroundings.tree));
    const obstacle = `${title} may deploy it to several clusters`;
    return [
      ...bindingsOf(common, surroundings.tree).flatMap((binding) => {
        const bound = filledIn(common, binding);
        return sourcesOf(bound, { doubt, openFiles: openPaths(bound).filter(mayBeShared).map(patternOf) });
      }),
      // Block edits of what an open-ended generator deploys: they would reach clusters that the repository doesn't list.
      ...sourcesOf(common, one.isOpen ? { doubt, obstacle } : { doubt }),
    ];
  });
  const key = (source: Source, index: number): string =>
    source.doubt === undefined
      ? String(index)
      : JSON.stringify({ ...source, declaredBy: undefined, openFiles: undefined });
  return [...new Map(sources.map((source, index) => [key(source, index), source])).values()];
}

interface FilledTemplate {
  readonly object: unknown;
  readonly isComplete: boolean;
}

function applicationOf(set: unknown, { parameters, template, isOpen }: Generated): FilledTemplate {
  const filled = filledIn(merged(at(set, 'spec', 'template'), template), parameters, !isOpen);
  const patchText = String(filledIn(textAt(set, 'spec', 'templatePatch') ?? '', parameters, !isOpen));
  const patch = patchText.includes('{{') ? undefined : documentsIn(patchText);
  const object = merged(filled, patch?.[0]);
  const deciding = sourcePaths(object).map((path) => at(object, ...path));
  return { object, isComplete: patch !== undefined && !JSON.stringify(deciding).includes('{{') };
}

/**
 * Marks a source as declared by the ApplicationSet. Its template is shared by all Applications, so values and patches for one of
 * them must not be written there.
 */
function ownedBy(set: unknown, { files }: Generated, source: Source): Source {
  const owned = {
    declaredBy: [set],
    homes: [...source.homes, ...files],
    settingsFiles: [...(source.settingsFiles ?? []), ...files],
  };
  if (source.type === 'manifests') return { ...source, ...owned };
  if (source.type === 'kustomize') return { ...source, ...owned, patchesPath: undefined };
  return {
    ...source,
    ...owned,
    valuesPath: undefined,
    name: source.name?.includes('{{') ? undefined : source.name,
  };
}

/** The paths of folders and values files that contain an unknown parameter, relative to the root of the repository. */
function openPaths(object: unknown): string[] {
  return sourcePaths(object)
    .flatMap((path) => {
      const folder = textAt(object, ...path, 'path') ?? '.';
      const files = textsAt(object, ...path, 'helm', 'valueFiles').map((file) =>
        /^[$/]/.test(file) ? file.slice(file.indexOf('/') + 1) : pathFrom(folder, file),
      );
      return [folder, ...files].map((one) => pathFrom('.', one));
    })
    .filter((path) => unknownParameter.test(path));
}

/** A path with the name of a cluster belongs to that cluster alone. */
function mayBeShared(path: string): boolean {
  return !/\{\{name(Normalized)?\}\}/.test(path);
}

/** Each parameter is a group of the pattern. */
function patternOf(path: string): string {
  const parts = path.split(unknownParameter);
  return `^${parts.map((part, index) => (index % 2 === 1 ? '([^/]+)' : part.replaceAll(/\W/g, '\\$&'))).join('')}$`;
}

/** Sets a leading parameter to '' if the rest of the path exists. It is then the location of this repository in a larger one. */
function emptyPrefixes(object: unknown, tree: WorkingTree): Parameters {
  return new Map(
    openPaths(object).flatMap((path) => {
      const [before, name = '', rest = ''] = path.split(unknownParameter);
      const [top = '', inner] = rest.split('/');
      return before === '' && inner !== undefined && tree.folders().includes(top) ? [[name, '']] : [];
    }),
  );
}

/** Infers the values of unknown parameters from file names, such as `prod` for `envs/{{env}}/values.yaml`. */
function bindingsOf(object: unknown, tree: WorkingTree): Parameters[] {
  const paths = [...tree.under('.'), ...tree.folders()];
  return openPaths(object).flatMap((path) => {
    const names = path.split(unknownParameter).filter((_, index) => index % 2 === 1);
    const pattern = new RegExp(patternOf(path));
    // A path that is only a parameter would fit every name.
    const fitting =
      path === `{{${names[0]}}}`
        ? []
        : paths.map((one) => pattern.exec(one)).filter((found) => found !== null);
    return fitting.map((found) => new Map(names.map((name, index) => [name, found[index + 1] ?? ''])));
  });
}
