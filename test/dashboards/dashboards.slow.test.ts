import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { generateFiles } from '../../dashboards/source/generation.ts';
import { colors } from '../../dashboards/source/look.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { diskNode } from '../../demo/cluster/disk-incident.ts';
import { nodeDanger } from '../../src/advice/nearest-danger.ts';
import { compareText } from '../../src/foundation/text.ts';
import { isCriticalPod } from '../../src/kubelet/critical.ts';
import { countQosInversions } from '../../src/ranking/qos-classes.ts';
import { isDanger } from '../../src/ranking/worst-signal.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { testFirstRelease } from '../alerts/first-release.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { compactAnswers } from './compact-answers.ts';
import { scrapedSeries } from './exported-history.ts';
import { framesFor } from './frames.ts';
import { answersOf, ask, choices, type Panel, readBoards, type Store, startStore } from './store.ts';

// Grafana reads the language of the browser; Node 20 has no `navigator`.
if (!('navigator' in globalThis)) {
  Object.defineProperty(globalThis, 'navigator', { value: { languages: ['en'], language: 'en' } });
}
// The CommonJS build, because the other one imports names that Node doesn't find in its dependencies.
const grafana = createRequire(import.meta.url)('@grafana/data') as typeof import('@grafana/data');

const boards = readBoards();
const panelsOf = (file: string) => (boards.get(file)?.panels ?? []).filter(({ type }) => type !== 'row');

function panelOf(file: string, title: string): Panel {
  const panel = panelsOf(file).find((one) => one.title === title);
  if (panel === undefined) throw new Error(`${file} has no panel "${title}"`);
  return panel;
}

describe('the committed dashboards', () => {
  test('match dashboards/source (npm run build:dashboards)', () => {
    const generated = generateFiles();
    expect(new Set(boards.keys())).toEqual(new Set(generated.keys()));
    for (const [file, text] of generated) {
      expect(readFileSync(`dashboards/${file}`, 'utf8') === text, file).toBe(true);
    }
  });

  test('show the lowest headroom first, on an axis that includes 0', () => {
    const charts = [...boards.keys()]
      .flatMap(panelsOf)
      .filter(({ type, title }) => type === 'timeseries' && /headroom/i.test(title));
    expect(charts).toHaveLength(4);
    for (const chart of charts) {
      expect(chart).toMatchObject({
        options: { legend: { calcs: ['lastNotNull', 'min'], sortDesc: false } },
        fieldConfig: { defaults: { custom: { axisSoftMin: 0 } } },
      });
    }
  });

  test.each([
    ['cluster.json', ['Nodes in danger', 'Evicted pods', 'OOM kills', 'Age of the data']],
    ['node.json', ['State', 'Nearest danger', 'Next pod', 'Disk by pod', 'Memory by pod', 'Age of the data']],
    ['workloads.json', ['Requested', 'Requests to raise', 'Requests to lower', 'Age of the data']],
  ])('%s has its answer within the first 20 grid rows', (file, titles) => {
    const first = panelsOf(file).filter(({ gridPos: { y, h } }) => y + h <= 20);
    expect(first.map(({ title }) => title)).toEqual(expect.arrayContaining(titles));
  });

  test('give neither red nor green to a line or a missing number', () => {
    for (const { type, title, fieldConfig } of [...boards.keys()].flatMap(panelsOf)) {
      if (type === 'timeseries') expect(fieldConfig.defaults.color, title).toMatchObject({ mode: 'shades' });
      if (type === 'stat')
        expect(fieldConfig.defaults, title).toHaveProperty('thresholds.steps.0.color', 'text');
    }
  });

  test('show a negative headroom in red', () => {
    const { thresholds } = panelOf('node.json', 'Headroom').fieldConfig.defaults;
    const { steps } = thresholds as import('@grafana/data').ThresholdsConfig;
    const colorOf = (value: number) => grafana.getActiveThreshold(value, steps).color;
    expect([-6e8, 0, 6e8, Number.NEGATIVE_INFINITY].map(colorOf)).toEqual([
      colors.bad,
      colors.bad,
      'text',
      'text',
    ]);
  });

  test('have distinct titles and uids that name the project', () => {
    const all = [...boards.values(), ...readBoards('classic').values()];
    for (const names of [all.map(({ title }) => title), all.map(({ uid }) => uid)]) {
      expect(names.filter((name) => !name.startsWith('evictrank'))).toEqual([]);
      expect(new Set(names).size).toBe(all.length);
    }
  });

  test.each([...boards])('%s has the address of the page where old and new Grafana read it', (_, board) => {
    const url = 'http://127.0.0.1:9896';
    const page = board.templating.list.find(({ name }) => name === 'page');
    expect(page).toMatchObject({ query: url, current: { text: url, value: url } });
  });

  test('use the colors of the page', () => {
    const css = readFileSync('src/web/styles/colors.css', 'utf8');
    expect(Object.values(colors).filter((color) => !css.includes(color))).toEqual([]);
  });

  test('show every exported metric that no alert reads', () => {
    const text = JSON.stringify([...boards.values(), ...readBoards('classic').values()]);
    const rules = readFileSync('alerts/evictrank.rules.yaml', 'utf8');
    expect(
      Object.values(metrics).filter(({ name }) => !text.includes(name) && !rules.includes(name)),
    ).toEqual([]);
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
  ...Object.fromEntries([
    ...[...'DE'].map((id) => [`cluster.json, Memory headroom over time, ${id}`, 'three nodes come close']),
    ...[...'BCDE'].map((id) => [`cluster.json, Disk headroom over time, ${id}`, 'one node comes close']),
  ]),
  'node.json, OOM kills, A': 'this node evicts in time; the test of kills chooses another',
  'node.json, Eviction order, G': 'every node has a memory threshold',
  'workloads.json, Never evicted, G': 'none of them needs a higher limit',
};

describe('on a real Prometheus with the demo cluster', () => {
  let store: Store;
  beforeAll(async () => {
    // Trends and hourly figures depend on the time of day.
    store = await startStore({ nowMs: Date.parse('2025-10-14T11:50:00Z') });
  });
  afterAll(() => store?.prometheus.stop());

  describe('the released rules and dashboards', () => testFirstRelease(() => store));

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
  async function shown(panel: Panel, chosen?: Record<string, string>, from = store) {
    const answers = await answersOf(from, panel, chosen);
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
  test.each(tables.filter(([file, title]) => !(`${file}, ${title}, A` in emptyByDesign)))(
    '%s: the table "%s" has one row per subject, and its columns in order',
    async (_, _title, panel) => {
      const { columns, rows } = await shown(panel);
      const { indexByName = {}, renameByName = {} } = panel.transformations?.at(-1)?.options ?? {};
      const wanted = Object.keys(indexByName).map((field) => (renameByName as Record<string, string>)[field]);
      expect(Object.keys(columns)).toEqual([...new Set(wanted)].filter((title) => title !== 'Cluster'));
      for (const [title, cells] of Object.entries(columns)) expect(cells, title).toHaveLength(rows);
    },
  );

  async function rowsOf(file: string, title: string, from = store, node: string = choices.node) {
    const panel = panelOf(file, title);
    const columns = Object.entries((await shown(panel, { ...choices, node }, from)).columns);
    return (columns[0]?.[1] ?? []).map((_, row) =>
      Object.fromEntries(columns.map(([name, cells]) => [name, cells[row]])),
    );
  }

  test('the table of pods has every pod that can be evicted, with both ranks', async () => {
    const rows = await rowsOf('workloads.json', 'Pods');
    const pods = store.snapshot.nodes.flatMap((node) => node.pods).filter(({ pod }) => !isCriticalPod(pod));
    expect(rows.map((row) => `${row.Pod} ${row.Rank} ${row['Rank at peak']}`).sort(compareText)).toEqual(
      pods
        .map(({ pod, now, peak }) => `${pod.name} ${now.rank ?? '–'} ${peak.rank ?? '–'}`)
        .sort(compareText),
    );
    expect(rows.find(({ Pod }) => Pod === 'log-shipper')).toMatchObject({
      Request: '0.0 B',
      'Peak / request': 'No request',
      'Time over request': '100.0%',
      'QoS class': 'BestEffort',
      Group: 'Over request',
    });
  });

  test('workloads that are never evicted have their own list', async () => {
    const names = async (title: string) => (await rowsOf('workloads.json', title)).map((row) => row.Workload);
    expect(await names('Never evicted')).toContain('kube-proxy');
    for (const title of ['Requests to raise', 'Requests to lower', 'Peak against request'])
      expect(await names(title)).not.toContain('kube-proxy');
  });

  test('counts the pods whose QoS class misleads, and shows empty groups as 0', async () => {
    const rows = await rowsOf('workloads.json', 'QoS class against group');
    const misled = rows.reduce((sum, row) => sum + Number(row['Evicted before a lower class']), 0);
    expect(misled).toBeGreaterThan(0);
    expect(misled).toBe(store.snapshot.nodes.reduce((sum, node) => sum + (countQosInversions(node) ?? 0), 0));
    expect(rows.find((row) => row['QoS class'] === 'Guaranteed')?.['Over request']).toBe('0');
  });

  test('Cluster lists every node in danger with its signal and next pod', async () => {
    const rows = await rowsOf('cluster.json', 'Nodes in danger');
    const wanted = store.snapshot.nodes.flatMap((ranked) => {
      const { name } = ranked.node;
      const { state, cause, pod } = nodeDanger(ranked);
      return isDanger(state) ? [`${name} ${state} ${cause.replace('_', ' ')} ${pod?.name}`] : [];
    });
    const lines = rows.map(
      (row) => `${row.Node} ${row.State?.toLowerCase()} ${row.Signal} ${row['Next pod']}`,
    );
    expect(lines.sort(compareText)).toEqual(wanted.sort(compareText));
    expect(lines).toContain(`${diskNode} evicting imagefs.available report-scratch`);
    expect(rows.find(({ Node }) => Node === diskNode)?.Headroom).toBe('-572.0 MiB');
  });

  test('Cluster counts disk among the dangers of important pods', async () => {
    const rows = await rowsOf('cluster.json', 'Important pods by nearest danger');
    expect(rows.find(({ Pod }) => Pod === 'audit-spool')?.Signal).toBe('imagefs.available');
    expect(rows.find(({ Pod }) => Pod === 'ingress-nginx')).toMatchObject({
      Signal: 'memory.available',
      Distance: '1.1 GiB',
    });
  });

  test('Cluster has the time of an eviction, and the workloads that were killed', async () => {
    const panel = panelOf('cluster.json', 'Evicted pods');
    const [answer] = await answersOf(store, panel);
    const evicted = answer?.series.find(({ metric }) => metric.pod === 'preview-cache');
    expect(evicted?.metric.node).toBe(diskNode);
    const minutesAgo = (store.endSeconds - (evicted?.samples[0]?.[1] ?? 0) / 1000) / 60;
    // 12 minutes ago, seen up to a scrape and a step later.
    expect(minutesAgo).toBeLessThanOrEqual(12);
    expect(minutesAgo).toBeGreaterThanOrEqual(3);
    const kills = await rowsOf('cluster.json', 'OOM kills');
    const indexer = kills.find(({ Pod }) => Pod?.startsWith('indexer'));
    const [placed] = await ask(store, { expr: `kube_pod_info{pod="${indexer?.Pod}"}`, instant: true });
    expect(await rowsOf('node.json', 'OOM kills', store, placed?.metric.node ?? '')).toContainEqual(indexer);
  });

  test('Node leads with the disk during a disk incident', async () => {
    const stat = async (title: string) => {
      const panel = panelOf('node.json', title);
      return Object.entries((await shown(panel, { ...choices, node: diskNode })).columns).at(-1);
    };
    expect(await stat('State')).toEqual([diskNode, ['Evicting']]);
    expect((await stat('Nearest danger'))?.[0]).toBe('imagefs.available');
    expect((await stat('Headroom'))?.[1]).toEqual(['-572.0 MiB']);
    expect((await stat('Next pod'))?.[0]).toBe('batch/report-scratch');
    const pods = await rowsOf('node.json', 'Pods by nearest danger', store, diskNode);
    expect(pods.find(({ Rank }) => Rank === '1')).toMatchObject({ Pod: 'report-scratch', Distance: '0.0 B' });
  });

  test('the age of the data keeps growing after the last scrape', async () => {
    const panel = panelOf('cluster.json', 'Age of the data');
    const [answer] = await answersOf({ ...store, endSeconds: store.endSeconds + 1200 }, panel);
    expect(answer?.series.map(({ samples }) => samples[0]?.[1])).toEqual([1200]);
  });

  test('each other node names its next pod, and tells 0 from unknown', async () => {
    const rows = await rowsOf('cluster.json', 'Nodes');
    for (const ranked of store.snapshot.nodes) {
      if (isDanger(nodeDanger(ranked).state)) continue;
      const { node, complete, pods, podCounts } = ranked;
      const row = rows.find(({ Node }) => Node === node.name);
      const first = pods.filter(({ now }) => now.rank === 1).map(({ pod }) => pod.name);
      expect(first.length > 0 ? first : ['–']).toContain(row?.['Next pod']);
      expect(row?.['Pods over request']).toBe(complete ? String(podCounts.groups.exceeds_request ?? 0) : '–');
    }
  });

  describe('with --metrics.disable=classic, and two clusters with equal names', () => {
    let twins: Store;
    beforeAll(async () => {
      const texts = [...renderSnapshot(store.snapshot, 0, ['classic'])];
      const series = scrapedSeries([{ timeMs: store.endSeconds * 1000, texts }]).flatMap((one) =>
        ['east', 'west'].map((cluster) => ({ ...one, labels: { ...one.labels, cluster } })),
      );
      twins = { ...store, prometheus: await startPrometheusWith(series) };
    });
    afterAll(() => twins?.prometheus.stop());

    test.each([
      ['workloads.json', 'Pods'],
      ['workloads.json', 'Requests to raise'],
      ['workloads.json', 'Never evicted'],
      ['cluster.json', 'Nodes'],
      ['cluster.json', 'Nodes in danger'],
      ['node.json', 'Pods by nearest danger'],
      ['node.json', 'Eviction order'],
    ])('%s: "%s" has each row once per cluster', async (file, title) => {
      const lines = (rows: readonly object[]) => rows.map((row) => JSON.stringify(row)).sort(compareText);
      const single = await rowsOf(file, title);
      const expected = ['east', 'west'].flatMap((Cluster) => single.map((row) => ({ Cluster, ...row })));
      expect(lines(await rowsOf(file, title, twins))).toEqual(lines(expected));
    });

    test.each(['workloads.json', 'cluster.json', 'node.json'])(
      '%s names every series differently',
      async (file) => {
        for (const { title, targets } of panelsOf(file)) {
          for (const { expr, legendFormat } of targets) {
            const series = await ask(twins, { expr, instant: true });
            const names = series.map(
              ({ metric }) =>
                legendFormat?.replaceAll(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? '') ??
                JSON.stringify(metric),
            );
            expect(new Set(names).size, title).toBe(names.length);
          }
        }
      },
    );
  });

  describe('with --metrics.compact', () => compactAnswers(() => store));

  test('the eviction order of a node matches the kubelet', async () => {
    const order = panelOf('node.json', 'Eviction order');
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
