import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { createPodChooser } from '../../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../src/show/service/metrics/render.ts';
import { createServiceMetrics } from '../../src/show/service/metrics/service-metrics.ts';
import { openApiDocument } from '../../src/show/service/openapi.ts';
import { nodeOf, podOf, snapshotOf } from '../rank/ranking/sample-snapshot.ts';
import { dropped, isWithin } from './dropped.ts';
import { missing, openapi, surface } from './releases.ts';

interface Schema {
  $ref?: string;
  properties?: Record<string, Schema>;
  items?: Schema;
  enum?: unknown[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  allOf?: Schema[];
}
type Body = { content?: Record<string, { schema?: Schema }> };
interface Operation {
  parameters?: { name: string; schema?: Schema }[];
  requestBody?: Body;
  responses: Record<string, Body>;
}

interface Panel {
  id: number;
  panels?: Panel[];
}

const alwaysPacked = ['LICENSE', 'README.md'];

const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

/** The paths of all fields of a JSON schema. */
function fieldsOf(schema: Schema | undefined, root: object, path: string): string[] {
  if (schema === undefined) return [];
  const { $ref, properties = {}, items, anyOf = [], oneOf = [], allOf = [] } = schema;
  const referred = $ref
    ?.split('/')
    .slice(1)
    .reduce((part, key) => Reflect.get(part, key), root);
  return [
    path,
    ...[referred, ...anyOf, ...oneOf, ...allOf].flatMap((one) => fieldsOf(one, root, path)),
    ...Object.entries(properties).flatMap(([key, one]) => fieldsOf(one, root, `${path}.${key}`)),
    ...fieldsOf(items, root, `${path}[]`),
  ];
}

/** Every route with its parameters, their choices, and the fields of request and answer. */
function namesOf(api: { paths: Record<string, Record<string, Operation>> }) {
  const ofBody = (body: Body | undefined, path: string) =>
    Object.entries(body?.content ?? {}).flatMap(([type, { schema = {} }]) =>
      fieldsOf(schema, api, `${path} ${type} `),
    );
  const names = Object.entries(api.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, { parameters = [], requestBody, responses }]) => [
      ...parameters.flatMap(({ name, schema }) =>
        ['', ...(schema?.enum ?? [])].map((choice) => `${method} ${path}?${name}=${choice}`),
      ),
      ...ofBody(requestBody, `${method} ${path} request`),
      ...ofBody(responses[200], `${method} ${path}`),
    ]),
  );
  return [...new Set(names)];
}

function ruleNamesIn(file: string): string[] {
  const content = parse(readFileSync(file, 'utf8'));
  const groups: { rules: { alert?: string; record?: string }[] }[] = (content.spec ?? content).groups;
  return groups.flatMap(({ rules }) => rules.map(({ alert, record }) => alert ?? record ?? ''));
}

const filesIn = (folder: string, ending: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith(ending))
    .map((file) => `${folder}/${file}`);

/** `--metrics.compact` gives some metrics labels that the catalog doesn't list. Each is returned as `name{label}`. */
function compactLabels(): string[] {
  const snapshot = snapshotOf([nodeOf({ pods: [podOf({ name: 'web' })] })]);
  const text = [...renderSnapshot(snapshot, 0, [], createPodChooser())].join('');
  return [...text.matchAll(/^(\w+)\{(.*)\}/gm)].flatMap(([, name, labels = '']) =>
    (labels.match(/\w+(?==")/g) ?? []).map((label) => `${name}{${label}}`),
  );
}

const withoutDropped = <Value>(byFile: Record<string, Value>): Record<string, Value> =>
  Object.fromEntries(Object.entries(byFile).filter(([file]) => !isWithin(file, dropped.folders)));

describe('the service of the last release', () => {
  const [ruleFiles, dashboards] = [withoutDropped(surface.rules), withoutDropped(surface.dashboards)];

  it('keeps its routes, parameters and fields', () => {
    const released = namesOf(openapi).filter(
      (name) => !isWithin(name.split(' ').at(-1) ?? '', dropped.fields),
    );
    expect(released.length).toBeGreaterThan(200);
    expect(missing(released, namesOf(JSON.parse(JSON.stringify(openApiDocument('0')))))).toEqual([]);
  });

  it('keeps its metrics and their labels', () => {
    const withLabels = (name: string, labels: readonly string[]) => [
      name,
      ...labels.map((one) => `${name}{${one}}`),
    ];
    const released = Object.entries(surface.metrics)
      .filter(([name]) => name.startsWith('evictrank_'))
      .flatMap(([name, labels]) => withLabels(name, missing(labels, ['le'])));
    const current = Object.values(metrics).flatMap(({ name, labels }) => withLabels(name, labels));
    expect(missing(released, [...current, ...compactLabels()])).toEqual([]);
  });

  it.runIf(process.platform === 'linux')('keeps the metrics of its process (needs Linux)', async () => {
    const text = await createServiceMetrics({ version: '0' }).text();
    const released = Object.keys(surface.metrics).filter((name) => !name.startsWith('evictrank_'));
    expect(missing(released, text.match(/(?<=^# TYPE )\w+/gm) ?? [])).toEqual([]);
  });

  it('keeps its histograms with compact metrics', async () => {
    const histogramsWith = async (isCompact: boolean) =>
      (await createServiceMetrics({ version: '0', isCompact }).text()).match(/^# TYPE \w+ histogram$/gm);
    const compact = await histogramsWith(true);
    expect(compact).toContain('# TYPE evictrank_query_duration_seconds histogram');
    expect(compact).toEqual(await histogramsWith(false));
  });

  it('keeps its rule files and the names of their rules', () => {
    expect(Object.keys(ruleFiles).filter((file) => !existsSync(file))).toEqual([]);
    const released = Object.values(ruleFiles).flatMap((rules) => rules.map(({ name }) => name));
    expect(missing(released, filesIn('alerts', '.yaml').flatMap(ruleNamesIn))).toEqual([]);
  });

  it('keeps the uids and variables of its dashboards', () => {
    const released = Object.values(dashboards).flatMap(({ uid, variables }) =>
      variables.map((name) => `${uid} $${name}`),
    );
    const current = filesIn('dashboards', '.json')
      .map(readJson)
      .flatMap(({ uid, templating }) =>
        templating.list.map(({ name }: { name: string }) => `${uid} $${name}`),
      );
    expect(missing(released, current)).toEqual([]);
  });

  const withPanels = Object.entries(dashboards).filter(([, { panels }]) => panels !== undefined);
  it.each(withPanels)('keeps the ids of the panels in %s, which links name', (file, { panels = {} }) => {
    const current = readJson(file).panels.flatMap((panel: Panel) => [panel, ...(panel.panels ?? [])]);
    const ids = current.map(({ id }: Panel) => String(id));
    const titles = missing(Object.keys(panels), ids).map((id) => panels[id] ?? '');
    expect(missing(titles, dropped.panels)).toEqual([]);
  });

  it('keeps its chart values', () => {
    const schema = readJson('deploy/helm/evictrank/values.schema.json');
    const current = fieldsOf(schema, schema, '').map((path) => path.slice(1));
    const released = surface.helmSchemaKeys.filter((key) => !isWithin(key, dropped.chartValues));
    expect(missing(released, current)).toEqual([]);
  });

  it('keeps the commands and folders of its package', () => {
    const { bin, files } = readJson('package.json');
    expect(bin).toMatchObject(surface.package.bin);
    const folders = (entries: string[]) => entries.map((entry) => entry.split('/')[0] ?? '');
    expect(missing(folders(surface.package.files), [...folders(files), ...alwaysPacked])).toEqual([]);
  });
});
