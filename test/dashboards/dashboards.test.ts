import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { generateFiles } from '../../dashboards/source/generation.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { compareText } from '../../src/foundation/text.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { framesFor } from './frames.ts';
import { answersOf, ask, type Panel, readBoards, type Store, startStore } from './store.ts';

// Grafana reads the language of the browser; Node 20 has no `navigator`.
if (!('navigator' in globalThis)) {
  Object.defineProperty(globalThis, 'navigator', { value: { languages: ['en'], language: 'en' } });
}
// The CommonJS build, because the other one imports names that Node doesn't find in its dependencies.
const grafana = createRequire(import.meta.url)('@grafana/data') as typeof import('@grafana/data');

const boards = readBoards();
const panelsOf = (file: string) => (boards.get(file)?.panels ?? []).filter(({ type }) => type !== 'row');

describe('the committed dashboards', () => {
  test('match dashboards/source (npm run build:dashboards)', () => {
    const generated = generateFiles();
    expect(new Set(boards.keys())).toEqual(new Set(generated.keys()));
    for (const [file, text] of generated) {
      expect(readFileSync(`dashboards/${file}`, 'utf8') === text, file).toBe(true);
    }
  });

  test('show every exported metric', () => {
    const text = JSON.stringify([...boards.values(), ...readBoards('classic').values()]);
    expect(Object.values(metrics).filter(({ name }) => !text.includes(name))).toEqual([]);
  });

  test.each([...boards.keys()])(
    '%s has rows that fill the width, and panels with different titles',
    (file) => {
      const panels = boards.get(file)?.panels ?? [];
      const widths = new Map<number, number>();
      for (const { gridPos } of panels) widths.set(gridPos.y, (widths.get(gridPos.y) ?? 0) + gridPos.w);
      expect([...widths].filter(([, width]) => width !== 24)).toEqual([]);
      expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
    },
  );

  test.each([...boards])('%s links to existing dashboards, with variables that they have', (_, board) => {
    for (const [, uid, query = ''] of JSON.stringify(board).matchAll(/"\/d\/([\w-]+)\?((?:[^"\\]|\\.)+)"/g)) {
      const target = [...boards.values()].find((candidate) => candidate.uid === uid);
      const known = target?.templating.list.map(({ name }) => name);
      for (const [, name] of query.matchAll(/var-(\w+)=/g)) expect(known).toContain(name);
    }
  });
});

/** Queries without data on the demo cluster, with the reason. */
const emptyByDesign: Readonly<Record<string, string>> = {
  'cluster.json, variable cluster': 'the store holds one cluster and no label says which',
};

describe('on a real Prometheus with the demo cluster', () => {
  let store: Store;
  beforeAll(async () => {
    store = await startStore();
  });
  afterAll(() => store?.prometheus.stop());

  test.each([...boards])('every query of %s has data', async (file, board) => {
    const variables = board.templating.list.flatMap(({ name, query }) => {
      const selector =
        typeof query === 'string' ? undefined : /^label_values\((.+), \w+\)$/.exec(query.query)?.[1];
      return selector === undefined ? [] : [{ place: `variable ${name}`, expr: selector, instant: true }];
    });
    const marks = (board.annotations.list ?? []).map(({ name, expr }) => ({ place: name, expr }));
    const targets = panelsOf(file).flatMap(({ title, targets }) =>
      targets.map((target) => ({ ...target, place: `${title}, ${target.refId}` })),
    );
    const empty: string[] = [];
    for (const query of [...variables, ...marks, ...targets]) {
      const place = `${file}, ${query.place}`;
      if ((await ask(store, query)).length === 0 && !(place in emptyByDesign)) empty.push(place);
    }
    expect(empty).toEqual([]);
  });

  /** The text of each cell by column, formatted by Grafana's own code. */
  async function shown(panel: Panel | undefined, chosen?: Record<string, string>) {
    if (panel === undefined) throw new Error('no such panel');
    const answers = await answersOf(store, panel, chosen);
    const [frame, ...others] = await framesFor(grafana, panel, { answers, theme: grafana.createTheme() });
    expect(others).toEqual([]);
    const columns = (frame?.fields ?? []).map((field): [string, string[]] => [
      grafana.getFieldDisplayName(field, frame),
      field.values.map((value) =>
        grafana.formattedValueToString(field.display?.(value) ?? { text: String(value) }),
      ),
    ]);
    return {
      columns: Object.fromEntries(columns),
      rows: Math.max(...answers.map(({ series }) => series.length)),
    };
  }

  const tables = [...boards.keys()].flatMap((file) =>
    panelsOf(file).flatMap((panel) => (panel.type === 'table' ? [[file, panel.title, panel] as const] : [])),
  );
  test.each(tables)(
    '%s: the table "%s" has one row per subject, and its columns in order',
    async (_, _title, panel) => {
      const { columns, rows } = await shown(panel);
      const { indexByName = {}, renameByName = {} } = panel.transformations?.at(-1)?.options ?? {};
      const wanted = Object.keys(indexByName).map((field) => (renameByName as Record<string, string>)[field]);
      expect(Object.keys(columns)).toEqual([...new Set(wanted)].filter((title) => title !== 'Cluster'));
      for (const [title, cells] of Object.entries(columns)) expect(cells, title).toHaveLength(rows);
    },
  );

  test('the eviction order of a node matches the kubelet', async () => {
    const order = panelsOf('node.json').find(({ title }) => title === 'Eviction order');
    const { columns } = await shown(order, { cluster: '.*', node: caseNodes.seed });
    const lines = (columns.Rank ?? []).map((_, row) =>
      ['Rank', 'Pod', 'Group', 'Priority', 'Over request', 'Distance']
        .map((title) => columns[title]?.[row])
        .join(' | '),
    );
    expect(lines.toSorted(compareText)).toEqual([
      '1 | log-shipper | Over request | 0 | 300.0 MiB | 822.0 MiB',
      '2 | ingress-nginx | Over request | 1000 | 524.0 MiB | 1.1 GiB',
      '3 | batch-import | Within request | -100 | -448.0 MiB | 1.9 GiB',
      '4 | api-7d9f | Within request | 0 | -124.0 MiB | 3.4 GiB',
      '5 | metrics-agent | Within request | 500 | -84.0 MiB | 4.3 GiB',
      '6 | redis-cache | Within request | 1000 | -94.0 MiB | 4.6 GiB',
    ]);
  });
});
