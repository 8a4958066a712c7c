/** What the dashboards show as they open, five minutes after an install with compact metrics. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { podTableTitle, unrankedTableTitle } from '../../dashboards/source/pod-tables.ts';
import { changeTableTitle, workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import type { DemoCluster } from '../../demo/cluster/description.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { buildShownCluster } from '../../demo/shown-cluster.ts';
import { halfUnrequestedCluster, healthyCluster } from './clusters.ts';
import { boards, openPanelsOf, rowsAt, valuesAt, variablesOf } from './shown.ts';
import { answersOf, isReal, recordRatioAlerts, type Store, startStore } from './store.ts';

/** No whole hour lies between the install and this moment. */
const nowMs = Date.parse('2025-10-14T11:50:00Z');
let store: Store;

function installOn(clusterAt: (nowMs: number) => DemoCluster, windowMs = 25 * hourMs): void {
  beforeAll(async () => {
    const settings = { 'team-label': 'team' };
    store = await startStore({
      nowMs,
      clusterAt,
      windowMs,
      settings,
      isCompact: true,
      installedMs: 5 * minuteMs,
    });
    await recordRatioAlerts(store);
  });
  afterAll(() => store?.prometheus.stop());
}

/** Each row of a table, with the cells of these columns. */
async function linesOf(board: string, title: string, ...columns: readonly string[]): Promise<string[]> {
  const rows = await rowsAt(store, { file: `${board}.json`, title });
  return rows.map((row) => columns.map((column) => row[column]).join(' | '));
}

async function tilesOf(board: string): Promise<Record<string, string>> {
  const file = `${board}.json`;
  const tiles: Record<string, string> = {};
  for (const { title, type } of openPanelsOf(file)) {
    if (type === 'stat') tiles[title] = Object.values(await valuesAt(store, { file, title })).join();
  }
  return tiles;
}

const teamTable = 'Memory requests by team, all pools';
const classTable = ['Pods by QoS class and group, now', 'QoS class', 'Group', 'Pods'] as const;

describe('the demo', () => {
  installOn((timeMs) => buildShownCluster({ nowMs: timeMs }));

  test('The table of pods starts with the evictable pod that is furthest over its request, and says how urgent that is', async () => {
    const rows = await rowsAt(store, { file: 'workloads.json', title: podTableTitle });
    expect(rows[0]).toEqual({
      Pod: 'ingress-nginx',
      'Peak / request': '305%',
      Namespace: 'ingress',
      'QoS class': 'Burstable',
      Group: 'Over request',
      'Memory rank': '2',
      Node: 'ip-10-0-1-8',
      'Node state': 'Fine',
    });
    expect(rows.find(({ Pod }) => Pod === 'report-scratch')?.['Node state']).toBe('Evicting (disk)');
    expect(rows.find(({ Pod }) => Pod?.startsWith('thumbnailer'))).toMatchObject({
      'Peak / request': 'No request',
      'Memory rank': '1',
      'Node state': 'Evicting',
    });
    expect((await linesOf('workloads', unrankedTableTitle, 'Pod'))[0]).toMatch(/^etcd/);
  });

  test('Workloads has the highest ratios and the largest changes first, and counts the alerts', async () => {
    const columns = ['Workload', 'Peak / request', 'QoS class', 'Group now', 'Earliest rank', 'Status'];
    expect((await linesOf('workloads', workloadTableTitle, ...columns)).slice(0, 2)).toEqual([
      'profiler | 594% | Burstable | Within request | 1 | Raise',
      'ingress | 305% | Burstable | Over request | 2 | Raise',
    ]);
    const [lowered] = await linesOf('workloads', changeTableTitle, 'Workload', 'Total change');
    expect(lowered).toBe('report-builder | -22272 Mi');
    expect(await tilesOf('workloads')).toMatchObject({
      'Nodes evicting': '2 nodes',
      'Ratio alerts': expect.stringMatching(/^\d+ workloads$/),
    });
  });

  test('Cluster starts with the pods that are evicted now', async () => {
    const lines = await linesOf('cluster', 'First in line on each node', 'Namespace', 'Evicted after');
    expect(new Set(lines.slice(0, 2))).toEqual(new Set(['batch | now', 'media | now']));
  });

  test('Capacity names the pool that can shrink, and the team that can free the most', async () => {
    const tiles = await tilesOf('capacity');
    for (const [tile, column] of [
      ['Can remove', 'Can remove'],
      ['Can remove after changes', 'After changes'],
    ] as const) {
      const counts = (await linesOf('capacity', 'Pools', column)).map(
        (cell) => Number.parseInt(cell, 10) || 0,
      );
      expect(tiles[tile]).toBe(`${counts.reduce((sum, count) => sum + count)} nodes`);
    }
    expect(await linesOf('capacity', 'Pools', 'Pool', 'Can remove')).toEqual(
      expect.arrayContaining(['frontend | 3 nodes', 'system | None']),
    );
    expect((await linesOf('capacity', teamTable, 'Team'))[0]).toBe('data');
  });
});

describe('three healthy nodes', () => {
  installOn(healthyCluster);

  test('each open panel has data, or says that there is nothing to show', async () => {
    const empty: Record<string, unknown> = {};
    for (const [file, board] of boards) {
      const subject = file === 'workload.json' ? { namespace: 'shop', workload: 'catalog' } : {};
      const chosen = await variablesOf(store, file, { ...subject, node: 'ip-10-0-1-100' });
      const range =
        board.time.from === 'now-7d'
          ? { rangeSeconds: 7 * 86_400, stepSeconds: 3600 }
          : { rangeSeconds: 6 * 3600, stepSeconds: 120 };
      for (const panel of openPanelsOf(file)) {
        const answers = await answersOf(store, panel, chosen, range);
        if (!answers.some(({ series }) => series.some(isReal)))
          empty[panel.title] = panel.fieldConfig.defaults.noValue;
      }
    }
    expect(empty).toEqual({
      [changeTableTitle]: expect.stringMatching(/^No chosen workload needs a change/),
      'Evictions in time range': 'None recorded',
      'Questions for owners, all pools': expect.stringMatching(/^No decision is open/),
      'Evictions and OOM kills': 'None recorded by the kubelets or kube-state-metrics',
      'Where requests can be lowered, all pools': expect.stringMatching(/^No request can be lowered/),
      'Ratio alerts': 'None seen',
      'Input problems': expect.stringMatching(/^No problem was found/),
    });
  });

  test("no open graph of evictrank's own series is so long that an hour would be a dot", () => {
    const long = [...boards].flatMap(([file, { time }]) =>
      openPanelsOf(file).filter(({ type }) => type === 'timeseries' && time.from !== 'now-6h'),
    );
    // These read the cluster's series, which are older than the install.
    expect(long.map(({ title }) => title)).toEqual(['Evictions and OOM kills', 'Usage of each pod']);
  });

  test('the tiles read "None", and the first rows are within their requests', async () => {
    expect(await tilesOf('workloads')).toMatchObject({
      'Nodes evicting': 'None',
      'Over request': 'None',
      'Patches add / free': 'None,None',
    });
    expect((await linesOf('workloads', podTableTitle, 'Peak / request', 'Group', 'Node state'))[0]).toBe(
      '80% | Within request | Fine',
    );
    expect(await linesOf('cluster', 'First in line on each node', 'Group')).toEqual(
      Array(3).fill('Within request'),
    );
  });

  test('Capacity says that the pool survives a failure', async () => {
    const [pool] = await rowsAt(store, { file: 'capacity.json', title: 'Pools' });
    expect(pool).toMatchObject({ Pool: 'general', Nodes: '3', 'Can remove': 'None' });
    expect(pool).toHaveProperty('If a node fails', 'Its pods fit elsewhere');
  });

  test('no tile has a count before the install', async () => {
    const before = { ...store, endSeconds: store.endSeconds - 600 };
    for (const file of ['workloads.json', 'cluster.json', 'capacity.json']) {
      for (const { title } of openPanelsOf(file).filter(({ type }) => type === 'stat'))
        expect(await valuesAt(before, { file, title }), title).toEqual({});
    }
  });
});

describe('2,500 pods, half of them without a request', () => {
  installOn(halfUnrequestedCluster, 2 * hourMs);

  test('the table has the highest ratios, and then the pods without a request', async () => {
    const lines = await linesOf(
      'workloads',
      podTableTitle,
      'Namespace',
      'Peak / request',
      'QoS class',
      'Node state',
    );
    expect(lines).toHaveLength(2000);
    expect(lines.slice(0, 3).join()).toMatch(/^(shop \| (29\d|300)%[^,]+,){2}search \| 14\d%/);
    expect(
      lines.slice(0, 1000).filter((line) => !/^\w+ \| \d+% \| (Burstable|Guaranteed) \| Fine$/.test(line)),
    ).toEqual([]);
    expect(lines.slice(1000).map((line) => line.replace(/^\w+ \| /, ''))).toEqual(
      Array(1000).fill('No request | BestEffort | Fine'),
    );
  });

  test('the counts include the pods that the tables cut off', async () => {
    expect(await tilesOf('workloads')).toMatchObject({
      'Over request': '1300 pods',
    });
    expect(await linesOf('workloads', ...classTable)).toEqual([
      'BestEffort | Over request | 1250',
      'Burstable | Within request | 900',
      'Guaranteed | Within request | 300',
      'Burstable | Over request | 50',
    ]);
    expect(
      await valuesAt(store, {
        file: 'workloads.json',
        title: 'Pods by memory peak / request in up to 7 days',
      }),
    ).toMatchObject({
      '0–25%': '100',
      '100–200%': '48',
      'No request': '1250',
      '> 200%': '2',
    });
  });

  test('Cluster has one pod for each node, and Capacity has the pool', async () => {
    expect(await linesOf('cluster', 'First in line on each node', 'Group')).toEqual(
      Array(50).fill('Over request'),
    );
    expect(await linesOf('capacity', 'Pools', 'Pool', 'Nodes')).toEqual(['general | 50']);
  });
});
