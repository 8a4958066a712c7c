/** The releases of a helmfile. Of its templates, only the names of the environment and the release are filled in. */
import { posix } from 'node:path';
import { at, listAt, mapTexts, textAt, textsAt } from '../files/data.ts';
import { pathFrom, readableText, type WorkingTree } from '../files/working-tree.ts';
import { logicField } from './helmfile-templates.ts';
import { chartOf, filesIn, inline, parametersOf, release } from './releases.ts';
import type { OutputPatch, ReleaseSource, Source, ValuesLayer } from './source.ts';

/** Fields of a release that can override its values or patch its output. */
const unreadFields = [
  'secrets',
  'inherit',
  'valuesTemplate',
  'setTemplate',
  'setString',
  'transformers',
  'postRenderer',
];

/** @param documents the YAML documents of `file`. */
export function helmfileReleases(tree: WorkingTree, file: string, documents: readonly unknown[]): Source[] {
  const environments = documents.flatMap((one) => Object.keys(at(one, 'environments') ?? {}));
  const hasBases = documents.some((one) => at(one, 'bases') !== undefined);
  const entries = documents.flatMap((one) => listAt(one, 'releases'));
  const valuesOf = (environment = 'default'): string[] =>
    documents.flatMap((one) => textsAt(one, 'environments', environment, 'values'));
  return [...new Set(environments.length > 0 ? environments : [undefined])].flatMap((environment) =>
    entries.flatMap((written) => {
      const entry = withNames(written, environment);
      const source = releaseOf(entry, tree, posix.dirname(file), valuesOf(environment));
      if (source === undefined) return [];
      const paths = [at(entry, 'chart'), ...listAt(entry, 'values')].filter((one) => typeof one === 'string');
      const isOpen = hasBases || paths.some((path) => path.includes('{{'));
      const logic = at(entry, logicField) ? `templates in ${file} decide how it is installed` : undefined;
      return {
        ...source,
        environment,
        declaredBy: documents,
        title: environment === undefined ? source.title : `${source.title} in ${environment}`,
        obstacle: isOpen ? `the environments of ${file} are unknown, and may share its values` : logic,
      };
    }),
  );
}

function withNames(entry: unknown, environment: string | undefined): unknown {
  return mapTexts(entry, (text) =>
    text
      .replaceAll(/\{\{`([^`]*)`\}\}/g, '$1')
      .replaceAll(
        /\{\{ *\.(Environment|Release)\.Name *\}\}/g,
        (all, owner) => (owner === 'Release' ? textAt(entry, 'name') : environment) ?? all,
      ),
  );
}

function releaseOf(
  entry: unknown,
  tree: WorkingTree,
  folder: string,
  environmentFiles: readonly string[],
): ReleaseSource | undefined {
  const [name, chart] = [textAt(entry, 'name'), textAt(entry, 'chart')];
  if (name === undefined || chart === undefined || at(entry, 'installed') === false) return undefined;
  const layersIn = (field: string): ValuesLayer[] =>
    listAt(entry, field).flatMap((one) =>
      typeof one === 'string' ? { file: pathFrom(folder, one) } : inline(one),
    );
  const isTemplate = (layer: ValuesLayer): boolean =>
    'file' in layer && layer.file.endsWith('.gotmpl') && readableText(tree, layer.file).includes('{{');
  const [layers, merges] = [layersIn('values'), layersIn('strategicMergePatches')];
  const operations = listAt(entry, 'jsonPatches').map(
    (one): OutputPatch => ({ text: JSON.stringify(at(one, 'patch') ?? null), target: at(one, 'target') }),
  );
  const unread = unreadFields.find((field) => at(entry, field) !== undefined);
  const hasTemplates = [...layers, ...merges].some(isTemplate) || JSON.stringify(entry).includes('{{');
  return release(tree, {
    title: `release ${name}`,
    name,
    namespace: textAt(entry, 'namespace'),
    chart: chartOf(tree, chart, folder, textAt(entry, 'version')),
    layers: layers.filter((layer) => !isTemplate(layer)),
    parameters: parametersOf(listAt(entry, 'set')),
    patches: [...merges.filter((layer) => !isTemplate(layer)), ...operations],
    templateInputs: hasTemplates
      ? [...filesIn(layers.filter(isTemplate)), ...environmentFiles.map((file) => pathFrom(folder, file))]
      : undefined,
    doubt: hasTemplates ? 'some of its values are templates' : unread && `its field ${unread} is not read`,
  });
}
