import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { generateFiles } from '../../dashboards/source/generation.ts';
import { colors, fillOf } from '../../dashboards/source/look.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { diskNode } from '../../demo/cluster/disk-incident.ts';
import { nodeDanger } from '../../src/answers/nearest-threat.ts';
import { compareText } from '../../src/foundation/text.ts';
import { countQosInversions } from '../../src/ranking/qos-classes.ts';
import { isDanger } from '../../src/ranking/worst-signal.ts';
import { metrics } from '../../src/service/metrics/catalogue.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { testFirstRelease } from '../alerts/first-release.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { compactAnswers } from './compact-answers.ts';
import { scrapedSeries } from './exported-history.ts';
import { framesFor } from './frames.ts';
import { ownQueries } from './own-queries.ts';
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
    expect(charts).toHaveLength(2);
    for (const chart of charts) {
      expect(chart).toMatchObject({
        options: { legend: { calcs: ['lastNotNull', 'min'], sortDesc: false } },
        fieldConfig: { defaults: { custom: { axisSoftMin: 0 } } },
      });
    }
  });

  test.each([
    ['cluster.json', ['Critical now', 'Dangers', 'Nodes, worst first (up to 20)', 'Data age']],
    ['node.json', ['State', 'Cause', 'Next pod', 'Disk by pod', 'Memory by pod', 'Data age']],
    ['workloads.json', ['Requested', 'Requests and usage', 'Requests to raise', 'Data age']],
  ])('%s has its answer within the first 20 grid rows', (file, titles) => {
    const first = panelsOf(file).filter(({ gridPos: { y, h } }) => y + h <= 20);
    expect(first.map(({ title }) => title)).toEqual(expect.arrayContaining(titles));
  });

  test('give neither red nor green to a line or a missing number', () => {
    for (const { type, title, fieldConfig } of [...boards.keys()].flatMap(panelsOf)) {
      if (type === 'timeseries') expect(fieldConfig.defaults.color, title).toMatchObject({ mode: 'shades' });
      if (type === 'stat')
        expect(fieldConfig.defaults, title).toHaveProperty(
          'thresholds.steps.0.color',
          expect.toBeOneOf(['text', fillOf('text')]),
        );
    }
  });

  test('show a negative headroom in red', () => {
    const { thresholds } = panelOf('node.json', 'Left until evictions').fieldConfig.defaults;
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

  test('have no query longer than a few lines', () => {
    const panels = [...boards.keys()].flatMap(panelsOf);
    const long = panels.filter(({ targets }) => targets.some(({ expr }) => expr.length > 650));
    expect(long.map(({ title }) => title)).toEqual([]);
  });

  test.each([...boards, ...readBoards('classic')])(
    '%s opens on the default data source, with its links in sight',
    (_, board) => {
      expect(board.templating.list.find(({ name }) => name === 'datasource')).toHaveProperty(
        'current.value',
        'default',
      );
      expect(JSON.stringify(board)).not.toContain('inControlsMenu');
    },
  );

  test('have texts for empty stats that fit on one line', () => {
    for (const { type, title, fieldConfig } of [...boards.keys()].flatMap(panelsOf)) {
      if (type === 'stat' || type === 'bargauge')
        expect(`${fieldConfig.defaults.noValue}`.length, title).toBeLessThanOrEqual(25);
    }
  });

  test('have tables that fit on a screen of 1366 pixels, for one cluster', () => {
    for (const { type, title, gridPos, fieldConfig } of [...boards.keys()].flatMap(panelsOf)) {
      if (type !== 'table') continue;
      const [_cluster, ...columns] = fieldConfig.overrides;
      const widths = columns.map(({ properties }) =>
        Number(properties.find(({ id }) => /width$/i.test(id))?.value),
      );
      expect(
        widths.reduce((sum, one) => sum + one),
        title,
      ).toBeLessThanOrEqual((1330 * gridPos.w) / 24);
    }
  });

  test('use the colors of the page', () => {
    const css = readFileSync('src/web/styles/colors.css', 'utf8');
    expect(
      Object.values(colors)
        .flatMap((color) => [color, fillOf(color)])
        .filter((color) => !css.includes(color)),
    ).toEqual([]);
  });

  test('show every exported metric that no alert reads, except released ones whose panels were replaced', () => {
    const replaced = [
      metrics.podDanger,
      metrics.nodeDanger,
      metrics.nodeDangerDistance,
      metrics.nodeTotalUsage,
      metrics.compact,
    ];
    const text = JSON.stringify([...boards.values(), ...readBoards('classic').values()]);
    const rules = readFileSync('alerts/evictrank.rules.yaml', 'utf8');
    expect(
      Object.values(metrics).filter(({ name }) => !text.includes(name) && !rules.includes(name)),
    ).toEqual(replaced);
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
  'cluster.json, Headroom over time, E': 'four nodes come close',
  'node.json, Disk by pod, B': 'tied with A',
  'node.json, Disk by pod, C': 'tied with A',
  'node.json, Disk by pod, E': 'tied with D',
  'node.json, OOM kills, A': 'this node evicts in time; the test of kills chooses another',
  'node.json, Order for memory, G': 'every node has a memory threshold',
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

  test('the table of pods has every ranked pod with a peak, with both ranks', async () => {
    const rows = await rowsOf('workloads.json', 'Pods');
    const pods = store.snapshot.nodes
      .flatMap((node) => node.pods)
      .filter(({ peak }) => peak.rank !== undefined && peak.usageBytes !== undefined);
    expect(rows.map((row) => `${row.Pod} ${row.Rank} ${row['Rank at peak']}`).sort(compareText)).toEqual(
      pods
        .map(({ pod, now, peak }) => `${pod.name} ${now.rank ?? '–'} ${peak.rank ?? '–'}`)
        .sort(compareText),
    );
    expect(rows.find(({ Pod }) => Pod === 'log-shipper')).toMatchObject({
      Request: 'None',
      'Time over': '100.0%',
      'QoS class': 'BestEffort',
      Group: 'Over request',
    });
  });

  test('workloads that are never evicted have their own list', async () => {
    const names = async (title: string) => (await rowsOf('workloads.json', title)).map((row) => row.Workload);
    expect(await names('Never evicted')).toContain('kube-proxy');
    for (const title of ['Requests to raise', 'Requests to lower'])
      expect(await names(title)).not.toContain('kube-proxy');
  });

  /** The name and the values of a stat. */
  async function statOf(file: string, title: string, node = diskNode) {
    return Object.entries((await shown(panelOf(file, title), { ...choices, node })).columns).at(-1);
  }

  test('counts the pods by QoS class and group, and those whose class misleads', async () => {
    const { nodes } = store.snapshot;
    const grouped = nodes.flatMap(({ pods }) => pods).filter(({ now }) => now.group !== undefined);
    const rows = await rowsOf('workloads.json', 'QoS class against group');
    expect(rows.reduce((sum, row) => sum + Number(row.Pods), 0)).toBe(grouped.length);
    const over = grouped.filter(
      ({ pod, now }) => pod.qosClass === 'Burstable' && now.group === 'exceeds_request',
    );
    expect(rows).toContainEqual({ Group: 'Over request', 'QoS class': 'Burstable', Pods: `${over.length}` });
    const misled = nodes.reduce((sum, node) => sum + (countQosInversions(node) ?? 0), 0);
    expect(misled).toBeGreaterThan(0);
    expect((await statOf('workloads.json', 'Pods ahead of a lower class, cluster-wide'))?.[1]).toEqual([
      `${misled}`,
    ]);
  });

  test('the requests to add and to free are those of the recommendations', async () => {
    const changes = store.snapshot.workloads.map(
      (one) => (Number(one.recommendedRequestBytes) - Number(one.requestBytes)) * one.replicas,
    );
    for (const [title, sign] of [
      ['To add', 1],
      ['To free', -1],
    ] as const) {
      const [answer] = await answersOf(store, panelOf('workloads.json', title));
      expect(answer?.series[0]?.samples[0]?.[1]).toBe(
        changes.reduce((sum, bytes) => sum + Math.max(0, sign * bytes || 0), 0),
      );
    }
  });

  test.each(['Cause', 'Next pod'])('the name in "%s" is not blank without data', async (title) => {
    expect((await statOf('node.json', title, 'gone'))?.[0]).toBe('None known');
  });

  test("has bars for evictions before evictrank's first scrape, the first of a counter and those after a gap", async () => {
    const { endSeconds } = store;
    const every = (labels: Record<string, string>, valueAt: (minutesAgo: number) => number | undefined) => {
      const minutes = Array.from({ length: 130 }, (_, i) => 129 - i).filter(
        (ago) => valueAt(ago) !== undefined,
      );
      return {
        labels,
        timesMs: minutes.map((ago) => 1000 * (endSeconds - 60 * ago)),
        values: minutes.map(valueAt).map(Number),
      };
    };
    const kubelet = { job: 'kubelet', instance: 'a:10250' };
    const isGap = (ago: number): boolean => ago > 30 && ago < 44;
    const prometheus = await startPrometheusWith([
      every({ __name__: 'up', ...kubelet }, (ago) => Number(!isGap(ago))),
      every({ __name__: 'kubelet_evictions', ...kubelet }, (ago) =>
        ago > 80 || isGap(ago) ? undefined : ago > 60 ? 1 : ago > 30 ? 3 : 7,
      ),
      every({ __name__: metrics.nodeComplete.name, node: 'a' }, (ago) => (ago < 2 ? 1 : undefined)),
    ]);
    onTestFinished(() => prometheus.stop());
    const [answer] = await answersOf({ ...store, prometheus }, panelOf('cluster.json', 'Evictions'));
    expect(answer?.series[0]?.samples.map(([, value]) => value).filter(Boolean)).toEqual([1, 2, 4]);
  });

  test('draws tied pods once each, in the place that they share', async () => {
    const prometheus = await startPrometheusWith(
      [9, 5, 5, 5, 1].map((bytes, i) => ({
        labels: { __name__: metrics.nodeDiskPodUsage.name, node: choices.node, pod: `p${i}` },
        timesMs: [1000 * (store.endSeconds - 630)],
        values: [bytes],
      })),
    );
    onTestFinished(() => prometheus.stop());
    const answers = await answersOf({ ...store, prometheus }, panelOf('node.json', 'Disk by pod'));
    expect(answers.map(({ series }) => series.map(({ metric }) => metric.pod).join())).toEqual([
      'p0',
      'p1,p2,p3',
      '',
      '',
      'p4',
    ]);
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
    // 12 minutes ago, seen up to a scrape later.
    expect(minutesAgo).toBeLessThanOrEqual(12);
    expect(minutesAgo).toBeGreaterThanOrEqual(8);
    const kills = await rowsOf('cluster.json', 'OOM kills');
    const killed = kills.find(({ Pod }) => Pod?.startsWith('transcoder'));
    const [placed] = await ask(store, { expr: `kube_pod_info{pod="${killed?.Pod}"}`, instant: true });
    expect(await rowsOf('node.json', 'OOM kills', store, placed?.metric.node ?? '')).toContainEqual(killed);
  });

  test('Node leads with the disk during a disk incident', async () => {
    const stat = (title: string) => statOf('node.json', title);
    const pods = await rowsOf('node.json', 'Next in line', store, diskNode);
    expect(await stat('State')).toEqual([diskNode, ['Evicting']]);
    expect(await stat('Left until evictions')).toEqual(['Disk', ['-572.0 MiB']]);
    expect((await stat('Cause'))?.[0]).toBe(
      `accounts/audit-spool, #${pods.find(({ Pod }) => Pod === 'audit-spool')?.['#']}\u00a0in\u00a0line`,
    );
    expect((await stat('Next pod'))?.[0]).toBe('batch/report-scratch');
    expect(pods.find((row) => row['#'] === '1')).toMatchObject({
      Pod: 'report-scratch',
      'Left until evicted': 'now',
    });
  });

  test('the age of the data keeps growing after the last scrape', async () => {
    const panel = panelOf('cluster.json', 'Data age');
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
      expect(row?.['Pods over']).toBe(complete ? String(podCounts.groups.exceeds_request ?? 0) : '–');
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
      ['cluster.json', 'All dangers'],
      ['node.json', 'Next in line'],
      ['node.json', 'Order for memory'],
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

  describe('the queries of the guide', () => ownQueries(() => store));

  test('the eviction order of a node matches the kubelet', async () => {
    const order = panelOf('node.json', 'Order for memory');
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
