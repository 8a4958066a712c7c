import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { generateFiles } from '../../dashboards/source/generation.ts';
import { screenPixels } from '../../dashboards/source/layout.ts';
import { colors, fillOf } from '../../dashboards/source/look.ts';
import { podTableTitle } from '../../dashboards/source/pod-tables.ts';
import { changeTableTitle, workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { diskNode } from '../../demo/cluster/disk-incident.ts';
import { compareText } from '../../src/base/foundation/text.ts';
import { earliest, isBound, leadsOrder } from '../../src/base/kubelet/place.ts';
import { earliestRank } from '../../src/rank/ranking/workload-standings.ts';
import { isDanger } from '../../src/rank/ranking/worst-signal.ts';
import { nearestDangerOf } from '../../src/show/answers/signals/nearest-threat.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { stateNumbers } from '../../src/show/service/metrics/overview-gauges.ts';
import { renderSnapshot } from '../../src/show/service/metrics/render.ts';
import { workloadsWithPods } from '../../src/show/service/metrics/sum-gauges.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { dueExceptions } from '../support/review.ts';
import { compactAnswers } from './compact-answers.ts';
import { scrapedSeries } from './exported-history.ts';
import { guideRows } from './guide-rows.ts';
import { historyAnswers } from './history-answers.ts';
import { ownQueries } from './own-queries.ts';
import { pickerAnswers } from './picker-answers.ts';
import { planAnswers } from './plan-answers.ts';
import {
  boards,
  grafana,
  openPanelsOf,
  panelOf,
  panelsOf,
  rowsAt,
  textsOf,
  valuesAt,
  variablesOf,
} from './shown.ts';
import {
  answersOf,
  ask,
  choices,
  isReal,
  type Panel,
  type Store,
  startStore,
  variableQueries,
} from './store.ts';

const killsTitle = 'Last OOM kill of each container';
const clustersTitle = 'Request and step in each cluster';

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

  // At 1920 × 1080, Grafana's header and the variables leave 24 grid rows.
  test.each([
    {
      file: 'cluster.json',
      titles: ['First 4 dangers', 'Nodes by state', 'First in line on each node', 'Evictions and OOM kills'],
    },
    { file: 'node.json', titles: ['State', 'Cause', 'Next pod', 'Memory by pod'] },
    { file: 'workload.json', titles: ['Step to take', 'Usage of each pod', 'Pods'] },
  ])('$file has its answer on one screen, and all else in collapsed rows', ({ file, titles }) => {
    // Only a fleet needs the table of clusters, and its first tile points there.
    const open = openPanelsOf(file).filter(({ title }) => title !== clustersTitle);
    expect(open.map(({ title }) => title)).toEqual(expect.arrayContaining([...titles, 'Data age']));
    expect(Math.max(...open.map(({ gridPos: { y, h } }) => y + h))).toBeLessThanOrEqual(24);
  });

  test('show the chosen time range in every panel', () => {
    const fixed = [...boards.keys()].flatMap(panelsOf).filter((panel) => 'timeFrom' in panel);
    expect(fixed.map(({ title }) => title)).toEqual([]);
  });

  test('give a column the same unit everywhere, and put the namespace after the name', () => {
    const units = new Map<string, unknown>();
    for (const panel of [...boards.keys()].flatMap(panelsOf).filter(({ type }) => type === 'table')) {
      for (const { properties } of panel.fieldConfig.overrides) {
        const { displayName, unit } = Object.fromEntries(properties.map(({ id, value }) => [id, value]));
        if (typeof displayName !== 'string') continue;
        expect(units.get(displayName) ?? unit, `${displayName} in ${panel.title}`).toBe(unit);
        units.set(displayName, unit);
      }
      const { renameByName = {} } = panel.transformations?.find(({ id }) => id === 'organize')?.options ?? {};
      const titles = Object.values(renameByName);
      const name = titles.findIndex((title) => title === 'Pod' || title === 'Workload');
      if (name >= 0) expect(titles[name + 1], panel.title).toBe('Namespace');
    }
  });

  test('open Workloads with the table of workloads, directly above that of pods', () => {
    const [first, second] = openPanelsOf('workloads.json').filter(({ type }) => type !== 'stat');
    expect([first?.title, second?.title]).toEqual([workloadTableTitle, podTableTitle]);
  });

  test('list the options of fixed pickers, which Grafana 10 may not derive', () => {
    const picker = boards.get('workloads.json')?.templating.list.find(({ name }) => name === 'group');
    expect(picker).toMatchObject({
      options: [
        { value: '$__all' },
        { value: 'no_stats' },
        { text: 'Over request', value: 'exceeds_request' },
        { value: 'within_request' },
        { text: 'Never evicted' },
        { text: 'No pod now' },
      ],
    });
  });

  test('link every name of a workload to its dashboard', () => {
    const columns = [...boards.keys()]
      .flatMap(panelsOf)
      .flatMap(({ fieldConfig }) => fieldConfig.overrides)
      .map((override) => JSON.stringify(override))
      .filter((text) => text.includes('"options":"Workload"'));
    expect(columns).toHaveLength(5);
    for (const column of columns) expect(column).toContain('/d/evictrank-workload?');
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
    const all = [...boards.values()];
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

  test.each([...boards])('%s opens on the default data source, with its links in sight', (_, board) => {
    expect(board.templating.list.find(({ name }) => name === 'datasource')).toHaveProperty(
      'current.value',
      'default',
    );
    expect(JSON.stringify(board)).not.toContain('inControlsMenu');
  });

  test('have texts for empty stats that fit on one line', () => {
    for (const { type, title, fieldConfig } of [...boards.keys()].flatMap(panelsOf)) {
      if (type === 'stat' || type === 'bargauge')
        expect(`${fieldConfig.defaults.noValue}`.length, title).toBeLessThanOrEqual(25);
    }
  });

  // These two estimate. `npm run test:grafana` measures in a browser.
  const pixelsOf = ({ w }: Panel['gridPos']): number => ((screenPixels - 24) * w) / 24 - 10;

  test("have titles that fit their panels next to Grafana's menu", () => {
    const [letterPixels, menuPixels, iconPixels] = [6.5, 56, 32];
    const cut = [...boards.keys()]
      .flatMap(panelsOf)
      .filter(
        ({ title, description, gridPos }) =>
          title.length * letterPixels + menuPixels + (description ? iconPixels : 0) > pixelsOf(gridPos),
      );
    expect(cut.map(({ title }) => title)).toEqual([]);
  });

  test('say in the title of a table if it is cut off', () => {
    const tables = [...boards.keys()].flatMap(panelsOf).filter(({ type }) => type === 'table');
    const limits = tables.flatMap(({ title, targets }) => {
      const [, most] = /(?:top|bottom)k\((\d{2,}),/.exec(JSON.stringify(targets)) ?? [];
      return most === undefined ? [] : { title, most };
    });
    expect(limits.length).toBeGreaterThan(1);
    for (const { title, most } of limits) expect(title.replace(',', '')).toContain(most);
  });

  test("have tables that fit next to Grafana's menu with a scroll bar, also with the column Cluster", () => {
    for (const { type, title, gridPos, fieldConfig, transformations } of [...boards.keys()].flatMap(
      panelsOf,
    )) {
      if (type !== 'table') continue;
      const { renameByName = {} } = transformations?.find(({ id }) => id === 'organize')?.options ?? {};
      const pixelsBy = (property: string): number[] =>
        fieldConfig.overrides.flatMap(({ properties }) =>
          properties.filter(({ id }) => id === property).map(({ value }) => Number(value)),
        );
      const fixed = pixelsBy('custom.width').slice(/by team|by QoS class|can be lowered/.test(title) ? 1 : 0);
      const others = Object.keys(renameByName).length - pixelsBy('custom.width').length;
      const least = fixed.reduce(
        (sum, pixels) => sum + pixels,
        others * Math.max(...pixelsBy('custom.minWidth')),
      );
      expect.soft(least, title).toBeLessThanOrEqual(pixelsOf(gridPos) - 41);
    }
  });

  test('use the colors of the page', () => {
    const css = readFileSync('src/show/web/styles/colors.css', 'utf8');
    expect(
      Object.values(colors)
        .flatMap((color) => [color, fillOf(color)])
        .filter((color) => !css.includes(color)),
    ).toEqual([]);
  });

  test('show every exported metric that no alert reads, except those that are for your own queries', () => {
    const forOwnQueries = [
      metrics.podMemoryPeak,
      metrics.podMemoryOverRequest,
      metrics.podTimeOverRequest,
      metrics.podDanger,
      metrics.nodeDanger,
      metrics.nodeDangerDistance,
      metrics.nodeMemoryAvailable,
      metrics.nodeMemoryPeak,
      metrics.nodeEvictionThreshold,
      metrics.nodeQosOrderInversions,
      metrics.workloadMemoryUnused,
      metrics.oomKills,
      metrics.busiestSpareNodes,
      metrics.clusterPeakRequests,
      metrics.clusterPeak,
      metrics.namespaceUnused,
      metrics.namespaceMissing,
      metrics.workloadTotalExcess,
      metrics.qosInversions,
      metrics.priorityPods,
      // The service reads this one back after a restart.
      metrics.endsKnown,
      metrics.nodeTotalUsage,
      metrics.compact,
    ];
    const text = JSON.stringify([...boards.values()]);
    // The template has the lines that only some settings add.
    const rules = ['evictrank.rules.yaml', 'chart-template.json']
      .map((name) => readFileSync(`alerts/${name}`, 'utf8'))
      .join()
      // The format in `$q` adds the prefix to these names.
      .replaceAll('printf $q "', 'evictrank_workload_');
    expect(
      Object.values(metrics).filter(({ name }) => !text.includes(name) && !rules.includes(name)),
    ).toEqual(forOwnQueries);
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
      // A group of pods has a plus in its name.
      expect(query).not.toMatch(/var-workload=\$\{__[^:}]*\}/);
    }
  });
});

/** Queries without data on the demo cluster, with the reason. */
const emptyByDesign: Readonly<Record<string, string>> = {
  'workloads.json, variable team': 'plan-answers.ts has teams',
  'workloads.json, Ratio alerts, A': 'no rule is evaluated; first-screens.slow.test.ts has alerts',
  'capacity.json, Can remove, A':
    'a node of the largest pool lacks data; first-screens.slow.test.ts has offers',
  'capacity.json, Can remove after changes, A': 'a node of the largest pool lacks data',
  'cluster.json, Headroom over time, E': 'four nodes come close',
  'cluster.json, Evictions and OOM kills, C': 'every killed container restarts; history-answers.ts has a Job',
  'cluster.json, Dangers of nodes, B': 'no node is on its way to a threshold',
  'workload.json, Evictions': 'history-answers.ts chooses a workload that was evicted',
  ...Object.fromEntries(
    ['B', 'C', 'D', 'F', 'G', 'H', 'I', 'J'].map((id) => [
      `workload.json, Step to take, ${id}`,
      'it has one status; plan-answers.ts has others',
    ]),
  ),
  'workload.json, Limit to raise, A': 'its leak gets no recommendation',
  'workload.json, Request per pod, B': 'its leak gets no patch',
  'workload.json, Request and step in each cluster, D': 'its leak gets no patch',
  'workload.json, Usage of each pod, D': 'its leak gets no patch',
  'workload.json, Usage of each pod, E': 'no earlier peak holds its request',
  'workload.json, Usage of each pod, G': 'its containers restart',
  'workload.json, Pods in each group, A': 'its pods have stats',
  'workload.json, Request per pod, C': 'its request is not lowered',
  'workload.json, Pods in each group, D': 'its pods can be evicted',
  'node.json, Disk by pod, B': 'tied with A',
  'node.json, Disk by pod, C': 'tied with A',
  'node.json, Disk by pod, E': 'tied with D',
  [`node.json, ${killsTitle}, A`]: 'this node evicts in time; the test of kills chooses another',
  'node.json, Order for memory, E': 'every node has a memory threshold',
};

describe('on a real Prometheus with the demo cluster', () => {
  let store: Store;
  beforeAll(async () => {
    // Trends and hourly figures depend on the time of day.
    const settings = { 'review.exception': dueExceptions };
    store = await startStore({ nowMs: Date.parse('2025-10-14T11:50:00Z'), settings });
  });
  afterAll(() => store?.prometheus.stop());

  test('every recording rule has data', async () => {
    const { groups } = parse(readFileSync('alerts/recording.rules.yaml', 'utf8'));
    for (const { record, expr } of groups.flatMap(({ rules }: { rules: object[] }) => rules))
      expect(await ask(store, { expr, instant: true }), record).not.toEqual([]);
  });

  test.each([...boards])('every query of %s has data', async (file, board) => {
    const variables = [...variableQueries(board)].map(([name, expr]) => ({
      place: `variable ${name}`,
      expr,
      instant: true,
    }));
    const marks = (board.annotations.list ?? []).map(({ name, expr }) => ({ place: name, expr }));
    const targets = panelsOf(file).flatMap(({ title, targets }) =>
      targets.map((target) => ({ ...target, place: `${title}, ${target.refId}` })),
    );
    const empty: string[] = [];
    const chosen = await variablesOf(store, file);
    for (const query of [...variables, ...marks, ...targets]) {
      const place = `${file}, ${query.place}`;
      if ((await ask(store, query, chosen)).length === 0 && !(place in emptyByDesign)) empty.push(place);
    }
    expect(empty).toEqual([]);
  });

  /** The text of each cell by column. */
  async function shown(panel: Panel, chosen?: Record<string, string>) {
    const answers = await answersOf(store, panel, chosen);
    const [columns = [], ...others] = await textsOf(panel, answers);
    expect(others).toEqual([]);
    // No single query has every workload: one may lack pods, and another a peak.
    const all = answers.flatMap(({ series }) => series.filter(isReal).map(({ metric }) => metric));
    const shared = Object.keys(all[0] ?? {}).filter(
      (name) => name !== '__name__' && all.every((labels) => name in labels),
    );
    const subjects = new Set(all.map((labels) => shared.map((name) => labels[name]).join()));
    const filters = JSON.stringify((panel.transformations ?? []).filter(({ id }) => id === 'filterByValue'));
    const hidden = answers.find(({ target }) => filters.includes(`Value #${target.refId}`));
    const hiddenRows = hidden?.series.filter(isReal).length ?? 0;
    return {
      columns: Object.fromEntries(columns),
      rows: Math.max(subjects.size, ...answers.map(({ series }) => series.length)) - hiddenRows,
    };
  }

  const tables = [...boards.keys()].flatMap((file) =>
    panelsOf(file).flatMap((panel) => (panel.type === 'table' ? [[file, panel.title, panel] as const] : [])),
  );
  test.each(tables.filter(([file, title]) => !(`${file}, ${title}, A` in emptyByDesign)))(
    '%s: the table "%s" has one row per subject, and its columns in order',
    async (file, _title, panel) => {
      const { columns, rows } = await shown(panel, await variablesOf(store, file));
      const { indexByName = {}, renameByName = {} } =
        panel.transformations?.find(({ id }) => id === 'organize')?.options ?? {};
      const wanted = Object.keys(indexByName).map((field) => (renameByName as Record<string, string>)[field]);
      expect(Object.keys(columns)).toEqual([...new Set(wanted)].filter((title) => title !== 'Cluster'));
      for (const [title, cells] of Object.entries(columns)) expect(cells, title).toHaveLength(rows);
    },
  );

  const rowsOf = (file: string, title: string, from = store, node: string = choices.node) =>
    rowsAt(from, { file, title, choice: { node } });

  test('the table of pods has ranks before the history is read, and calls no ratio "No request"', async () => {
    const texts = [...renderSnapshot(store.snapshot)];
    const series = scrapedSeries([{ timeMs: store.endSeconds * 1000, texts }]).filter(
      ({ labels }) =>
        labels.basis !== 'peak' &&
        ![metrics.podMemoryPeak.name, metrics.podsByPeak.name].includes(labels.__name__ ?? ''),
    );
    const prometheus = await startPrometheusWith(series);
    onTestFinished(() => prometheus.stop());
    const rows = await rowsOf('workloads.json', podTableTitle, { ...store, prometheus });
    expect(rows.find(({ Pod }) => Pod === 'ingress-nginx')).toMatchObject({
      Group: 'Over request',
      'Memory rank': '2',
    });
    expect(new Set(rows.map((row) => row['Peak / request']))).toEqual(new Set(['–']));
  });

  test('the first table has each ratio, class, worst group and rank, and lists no node', async () => {
    const rows = await rowsOf('workloads.json', workloadTableTitle);
    const listed = workloadsWithPods(store.snapshot).filter(
      ({ summary }) => summary.replicas > 0 && summary.workload.kind !== 'Node',
    );
    expect(listed.length).toBeLessThan(store.snapshot.workloads.length);
    const resting = store.snapshot.workloads.flatMap(({ workload, replicas }) =>
      replicas === 0 ? workload.name : [],
    );
    expect(rows.map((row) => row.Workload)).toEqual(expect.arrayContaining(resting));
    expect(rows).toHaveLength(listed.length + resting.length);
    for (const { summary, pods } of listed) {
      const { workload, peakBytes, requestBytes } = summary;
      const row = rows.find((one) => one.Namespace === workload.namespace && one.Workload === workload.name);
      // Next to a pod of unknown priority, only rank 1 is known to be the earliest.
      const isOpen = pods.some(({ pod, now }) => pod.priority === undefined && now.rank === undefined);
      const ranks = pods.flatMap(({ now }) => (isOpen && !leadsOrder(now) ? [] : (earliest(now.rank) ?? [])));
      const ratio = requestBytes ? `${Math.round((100 * Number(peakBytes)) / requestBytes)}%` : 'No request';
      expect(row, workload.name).toMatchObject({
        'Peak / request': peakBytes === undefined || requestBytes === undefined ? '–' : ratio,
        'QoS class': pods[0]?.pod.qosClass ?? '–',
        'Earliest rank':
          ranks.length > 0
            ? `${isBound(earliestRank(pods)) ? '≥' : ''}${Math.min(...ranks)}`
            : isOpen
              ? '?'
              : '–',
      });
      expect(row?.['Group now'] === 'Over request').toBe(
        pods.some(({ now }) => now.group === 'exceeds_request'),
      );
    }
    expect(rows.map((row) => row['Earliest rank'])).toContainEqual(expect.stringMatching(/^≥/));
  });

  test('both first tables keep ratio, class, group and rank without any extra', async () => {
    const core = { ...store.snapshot, workloads: [], plan: undefined };
    const texts = [...renderSnapshot(core)];
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs: store.endSeconds * 1000, texts }]));
    onTestFinished(() => prometheus.stop());
    const figures = {
      'Peak / request': '305%',
      'QoS class': 'Burstable',
    };
    expect(await rowsOf('workloads.json', workloadTableTitle, { ...store, prometheus })).toContainEqual(
      expect.objectContaining({
        Workload: 'ingress',
        ...figures,
        'Group now': 'Over request',
        'Earliest rank': '2',
        Status: 'Running pods only',
      }),
    );
    expect(await rowsOf('workloads.json', podTableTitle, { ...store, prometheus })).toContainEqual(
      expect.objectContaining({
        Pod: 'ingress-nginx',
        ...figures,
        Group: 'Over request',
        'Memory rank': '2',
      }),
    );
  });

  test('the first table sorts equal ratios by namespace and name, and leaves out single runs', async () => {
    const seriesOf = (namespace: string, workload: string, peak: number, isRun = false) =>
      Object.entries({
        [metrics.workloadMemoryPeak.name]: peak,
        [metrics.workloadMemoryRequest.name]: 100,
        [isRun ? metrics.workloadReplicas.name : metrics.workloadEarliestRank.name]: 1,
      }).map(([__name__, value]) => ({
        labels: { __name__, namespace, workload_kind: 'Job', workload },
        timesMs: [1000 * store.endSeconds],
        values: [value],
      }));
    const prometheus = await startPrometheusWith([
      ...['b/a', 'a/c', 'c/a', 'a/b'].flatMap((name) => seriesOf(name.charAt(0), name.charAt(2), 150)),
      ...seriesOf('ci', 'runner', 200),
      ...seriesOf('ci', 'runner-x2kq9', 200, true),
    ]);
    onTestFinished(() => prometheus.stop());
    const rows = await rowsOf('workloads.json', workloadTableTitle, { ...store, prometheus });
    expect(rows.map((row) => `${row.Namespace}/${row.Workload}`)).toEqual([
      'ci/runner',
      'a/b',
      'a/c',
      'b/a',
      'c/a',
    ]);
  });

  test('Cluster has the first pod of each node, with its ratio and group', async () => {
    const rows = await rowsOf('cluster.json', 'First in line on each node');
    const ranked = store.snapshot.nodes.filter(({ podCounts }) => podCounts.firstToGo !== undefined);
    expect(new Set(rows.map(({ Node }) => Node))).toEqual(new Set(ranked.map(({ node }) => node.name)));
    expect(rows.find(({ Node }) => Node === caseNodes.seed)).toMatchObject({
      Pod: 'log-shipper',
      'Evicted after': '822 MiB',
      'Peak / request': 'No request',
      Group: 'Over request',
    });
    expect(rows.find(({ Node }) => Node === diskNode)).toMatchObject({
      Pod: 'report-scratch',
      'Evicted after': 'now',
      Signal: 'imagefs.available',
      'Peak / request': expect.stringMatching(/^7\d%$/),
    });
  });

  test('two replicas count an eviction once, and only the newer one names the dangers', async () => {
    const of = (instance: string, name: string, values: number[], labels = {}) => ({
      labels: { __name__: name, job: 'evictrank', instance, ...labels },
      timesMs: values.map((_, i) => 1000 * (store.endSeconds - 60 * (values.length - 1 - i))),
      values,
    });
    const prometheus = await startPrometheusWith(
      ['older', 'newer'].flatMap((instance, i) => [
        of(instance, metrics.clusterUp.name, [1]),
        of(instance, metrics.lastRefreshTimestamp.name, [store.endSeconds - 30 + i]),
        of(instance, metrics.dangerHeadline.name, [i === 0 ? 61 : 31], { text: instance }),
        of(instance, metrics.evictions.name, [...Array(60).fill(0), ...Array(60).fill(3)], { rank: '1' }),
      ]),
    );
    onTestFinished(() => prometheus.stop());
    const shownBy = (file: string, title: string) => valuesAt({ ...store, prometheus }, { file, title });
    expect(await shownBy('cluster.json', 'First 4 dangers')).toEqual({ newer: 'Last hour' });
    expect(await shownBy('evictrank-itself.json', 'Evictions by previous rank')).toEqual({ 'Rank 1': '3' });
  });

  const pageLinkOf = async (from: Store, cluster: string): Promise<string> => {
    const chosen = await variablesOf(from, 'workload.json', {
      cluster,
      page: '',
      namespace: 'shop',
      workload: 'checkout',
    });
    const { url = '' } = boards.get('workload.json')?.links.at(-1) ?? {};
    return url.replaceAll(/\$\{?(\w+)(?::\w+\})?/g, (_, name: string) => `${chosen[name]}`);
  };

  test('One workload has the class of a job between runs', async () => {
    const choice = { namespace: 'batch', workload: 'hourly-etl' };
    expect(await valuesAt(store, { file: 'workload.json', title: 'QoS class', choice })).toHaveProperty(
      'Burstable',
    );
  });

  test('One workload links to that workload in the web UI', async () => {
    expect(await pageLinkOf(store, '.*')).toBe('/#/workloads/shop/checkout?kind=Deployment&cluster=');
  });

  test('Workloads does not say that no node is evicting if a node lacks data', async () => {
    const prometheus = await startPrometheusWith(
      [stateNumbers.fine, stateNumbers.unknown].map((state) => ({
        labels: { __name__: metrics.nodeState.name, node: `n${state}` },
        timesMs: [1000 * store.endSeconds],
        values: [state],
      })),
    );
    onTestFinished(() => prometheus.stop());
    const tile = await valuesAt(
      { ...store, prometheus },
      { file: 'workloads.json', title: 'Nodes evicting' },
    );
    expect(Object.values(tile)).toEqual(['None known']);
  });

  test('Capacity says for each pool what happens if a node fails', async () => {
    const texts = Object.entries({ tight: 0, roomy: 2 }).flatMap(([pool, spare]) => [
      `${metrics.poolBusiestSpareNodes.name}{pool="${pool}"} ${spare}`,
      `${metrics.poolSpareInfo.name}{pool="${pool}",limit="cpu"} 1`,
      `${metrics.poolNodes.name}{pool="${pool}"} 5`,
    ]);
    const prometheus = await startPrometheusWith(scrapedSeries([{ timeMs: 1000 * store.endSeconds, texts }]));
    onTestFinished(() => prometheus.stop());
    const rows = await rowsOf('capacity.json', 'Pools', { ...store, prometheus });
    expect(Object.fromEntries(rows.map((row) => [row.Pool, row['If a node fails']]))).toEqual({
      tight: "CPU requests don't fit",
      roomy: 'Its pods fit elsewhere',
    });
  });

  describe('the plan of the review', () => planAnswers(() => store));

  describe('the pickers of Workloads', () => pickerAnswers(() => store));

  describe('the graphs of the week', () => historyAnswers(() => store));

  /** The name and the values of a stat. */
  async function statOf(file: string, title: string, node = diskNode) {
    return Object.entries((await shown(panelOf(file, title), { ...choices, node })).columns).at(-1);
  }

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
    const [answer] = await answersOf(
      { ...store, prometheus },
      panelOf('cluster.json', 'Evictions and OOM kills'),
      await variablesOf({ ...store, prometheus }, 'cluster.json'),
    );
    expect(answer?.series[0]?.samples.map(([, value]) => value).filter(Boolean)).toEqual([1, 2, 4]);
  });

  test.each([
    { containers: ['app'], wantLimits: [1024] },
    { containers: ['app', 'istio-proxy'], wantLimits: [] },
  ])('draws the limits $wantLimits for a pod with $containers', async ({ containers, wantLimits }) => {
    const prometheus = await startPrometheusWith(
      containers.flatMap((container) =>
        Object.entries({ kube_pod_container_info: 1, kube_pod_container_resource_limits: 1024 }).map(
          ([name, value]) => ({
            labels: { __name__: name, namespace: 'search', pod: 'indexer-0', container, resource: 'memory' },
            timesMs: [1000 * (store.endSeconds - 630)],
            values: [value],
          }),
        ),
      ),
    );
    onTestFinished(() => prometheus.stop());
    const chosen = { ...(await variablesOf(store, 'workload.json')), pods: 'indexer-0' };
    const [, limit] = await answersOf(
      { ...store, prometheus },
      panelOf('workload.json', 'Usage of each pod'),
      chosen,
    );
    expect(limit?.series.map(({ samples }) => samples[0]?.[1])).toEqual(wantLimits);
  });

  test('lists a cut that needs a decision, with the amount of its alert', async () => {
    const workload = { namespace: 'data', workload_kind: 'StatefulSet', workload: 'rabbitmq' };
    const prometheus = await startPrometheusWith(
      [
        { metric: metrics.workloadReplicas, value: 3 },
        { metric: metrics.workloadEarliestRank, value: 1 },
        { metric: metrics.workloadMemoryPeak, value: 2 ** 29 },
        { metric: metrics.workloadMemoryRequest, value: 2 ** 31 },
        { metric: metrics.workloadAdvisedRequest, value: 2 ** 30 },
        { metric: metrics.workloadPlanStatus, value: 1, labels: { status: 'needs_decision' } },
      ].map(({ metric, value, labels }) => ({
        labels: { __name__: metric.name, ...workload, ...labels },
        timesMs: [1000 * store.endSeconds],
        values: [value],
      })),
    );
    onTestFinished(() => prometheus.stop());
    const panel = panelOf('workloads.json', changeTableTitle);
    const answers = await answersOf(
      { ...store, prometheus },
      panel,
      await variablesOf(store, 'workloads.json'),
    );
    const [columns = []] = await textsOf(panel, answers);
    expect(Object.fromEntries(columns)).toMatchObject({
      'Total change': ['-3072 Mi'],
      Status: ['Needs a decision'],
    });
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
    const rows = await rowsOf(
      'cluster.json',
      'Important pods by nearest danger (the first 100; with compact metrics, only those at risk)',
    );
    expect(rows.find(({ Pod }) => Pod === 'audit-spool')?.Signal).toBe('imagefs.available');
    expect(rows.find(({ Pod }) => Pod === 'ingress-nginx')).toMatchObject({
      Signal: 'memory.available',
      'Evicted or killed after': '1.10 GiB',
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
    const kills = await rowsOf('cluster.json', killsTitle);
    const killed = kills.find(({ Pod }) => Pod?.startsWith('transcoder'));
    const [placed] = await ask(store, { expr: `kube_pod_info{pod="${killed?.Pod}"}`, instant: true });
    expect(await rowsOf('node.json', killsTitle, store, placed?.metric.node ?? '')).toContainEqual(killed);
  });

  test('Node leads with the disk during a disk incident', async () => {
    const stat = (title: string) => statOf('node.json', title);
    const pods = await rowsOf('node.json', 'Next in line', store, diskNode);
    expect(await stat('State')).toEqual([diskNode, ['Evicting']]);
    expect(await stat('Left until evictions')).toEqual(['Disk', ['-572 MiB']]);
    expect((await stat('Cause'))?.[0]).toBe(
      `accounts/audit-spool, #${pods.find(({ Pod }) => Pod === 'audit-spool')?.['#']}\u00a0in\u00a0line`,
    );
    expect((await stat('Step to take'))?.[0]).toMatch(/^kubectl /);
    expect((await stat('Next pod'))?.[0]).toBe('batch/report-scratch');
    expect(pods.find((row) => row['#'] === '1')).toMatchObject({
      Pod: 'report-scratch',
      'Evicted after': 'now',
    });
  });

  test('the age of the data keeps growing after the last scrape', async () => {
    const panel = panelOf('cluster.json', 'Data age');
    const [answer] = await answersOf({ ...store, endSeconds: store.endSeconds + 1200 }, panel);
    expect(answer?.series.map(({ samples }) => samples[0]?.[1])).toEqual([1200]);
  });

  test('each other node names its next pod, and tells 0 from unknown', async () => {
    const rows = await rowsOf('cluster.json', 'Nodes');
    const firstRows = await rowsOf('cluster.json', 'First in line on each node');
    for (const ranked of store.snapshot.nodes) {
      if (isDanger(nearestDangerOf(ranked).state)) continue;
      const { node, complete, pods, podCounts } = ranked;
      const row = rows.find(({ Node }) => Node === node.name);
      const first = pods.filter(({ now }) => leadsOrder(now)).map(({ pod }) => pod.name);
      expect(first.length > 0 ? first : ['–']).toContain(
        firstRows.find(({ Node }) => Node === node.name)?.Pod ?? '–',
      );
      expect(row?.['Pods over']).toBe(complete ? String(podCounts.groups.exceeds_request ?? 0) : '–');
    }
  });

  describe('with two clusters with equal names', () => {
    let twins: Store;
    beforeAll(async () => {
      const texts = [...renderSnapshot(store.snapshot)];
      const series = scrapedSeries([{ timeMs: store.endSeconds * 1000, texts }]).flatMap((one) =>
        ['east', 'west'].map((cluster) => ({ ...one, labels: { ...one.labels, cluster } })),
      );
      twins = { ...store, prometheus: await startPrometheusWith(series) };
    });
    afterAll(() => twins?.prometheus.stop());

    test('One workload has the tiles of one cluster, with its name in the command, and a row for each', async () => {
      const choice = { namespace: 'analytics', workload: 'report-builder' };
      const tiles = (title: string, more = {}) =>
        valuesAt(twins, { file: 'workload.json', title, choice: { ...choice, ...more } });
      expect(await tiles('Step to take', { cluster: 'west' })).toEqual({
        'west: kubectl evictrank review west/analytics/report-builder --write FOLDER': 'Lower',
      });
      expect(Object.keys(await tiles('Step to take'))).toEqual([
        expect.stringContaining('see below for the others'),
      ]);
      expect(Object.keys(await tiles('Request per pod'))).toHaveLength(3);
      const rows = await rowsAt(twins, { file: 'workload.json', title: clustersTitle, choice });
      const steps = rows.map(({ Cluster, Status }) => `${Cluster} ${Status}`);
      expect(new Set(steps)).toEqual(new Set(['east Lower', 'west Lower']));
    });

    test('One workload links to the workload of the chosen cluster', async () => {
      expect(await pageLinkOf(twins, 'west')).toBe('/#/workloads/shop/checkout?kind=Deployment&cluster=west');
    });

    test.each([
      { file: 'workloads.json', title: podTableTitle },
      { file: 'workloads.json', title: changeTableTitle },
      { file: 'workloads.json', title: workloadTableTitle },
      { file: 'workload.json', title: 'Pods' },
      { file: 'cluster.json', title: 'First in line on each node' },
      { file: 'cluster.json', title: 'Nodes' },
      { file: 'cluster.json', title: 'Dangers of nodes' },
      { file: 'cluster.json', title: 'Dangers of workloads' },
      { file: 'node.json', title: 'Next in line' },
      { file: 'node.json', title: 'Order for memory' },
    ])('$file: $title has each row once per cluster', async ({ file, title }) => {
      const lines = (rows: readonly object[]) => rows.map((row) => JSON.stringify(row)).sort(compareText);
      const single = await rowsOf(file, title);
      const expected = ['east', 'west'].flatMap((Cluster) => single.map((row) => ({ Cluster, ...row })));
      expect(lines(await rowsOf(file, title, twins))).toEqual(lines(expected));
    });

    test.each(['workloads.json', 'workload.json', 'cluster.json', 'node.json'])(
      '%s names every series differently',
      async (file) => {
        const chosen = await variablesOf(twins, file);
        for (const { title, targets } of panelsOf(file)) {
          for (const { expr, legendFormat } of targets) {
            const series = await ask(twins, { expr, instant: true }, chosen);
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

  describe('the rows of the guide', () => guideRows(() => store));

  describe('the queries of the guide', () => ownQueries(() => store));

  test('the eviction order of a node matches the kubelet', async () => {
    const order = panelOf('node.json', 'Order for memory');
    const { columns } = await shown(order, { cluster: '.*', node: caseNodes.seed });
    const lines = (columns['#'] ?? []).map((_, row) =>
      ['#', 'Pod', 'Group', 'Priority', 'Over request', 'Evicted after']
        .map((title) => columns[title]?.[row])
        .join(' | '),
    );
    expect(lines.toSorted(compareText)).toEqual([
      '1 | log-shipper | Over request | 0 | 300 Mi | 822 MiB',
      '2 | ingress-nginx | Over request | 1000 | 524 Mi | 1.10 GiB',
      '3 | batch-import | Within request | -100 | -448 Mi | 1.86 GiB',
      '4 | api-7d9f | Within request | 0 | -124 Mi | 3.42 GiB',
      '5 | metrics-agent | Within request | 500 | -84 Mi | 4.30 GiB',
      '6 | redis-cache | Within request | 1000 | -94 Mi | 4.59 GiB',
    ]);
  });
});
