import { readFileSync } from 'node:fs';
import type { Browser, Locator } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { diskNode } from '../../demo/cluster/disk-incident.ts';
import { dayMs } from '../../demo/cluster/units.ts';
import { findFreePort } from '../../demo/loopback.ts';
import type { PoolList } from '../../src/show/answers/pools/pools.ts';
import type { WorkloadRatios } from '../../src/show/answers/workloads/workload-ratios.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import type { Store } from '../dashboards/store.ts';
import { startBrowser } from '../show/web/browser.ts';
import { type RunningDemo, startRunningDemo } from './running-demo.ts';
import { type Grafana, startGrafana } from './server.ts';
import { fleet, startFleet, startLongNames } from './stores.ts';
import { laptop, openTab, type Tab } from './tab.ts';

const ports = { demo: await findFreePort(), long: await findFreePort(), fleet: await findFreePort() };
let grafana: Grafana;
let browser: Browser;
let tab: Tab;

beforeAll(async () => {
  const stores = Object.entries(ports).map(([uid, port]) => [uid, `http://127.0.0.1:${port}`]);
  grafana = await startGrafana(Object.fromEntries(stores));
  browser = await startBrowser();
});
afterAll(async () => {
  await browser?.close();
  await grafana?.stop();
});

const ratios = /^Workloads by memory peak/;
const yesterday = 'from=now-1d%2Fd&to=now-1d%2Fd';

/** Opens each dashboard with all its rows, at two widths. @param workload the variables that choose one. */
function opensEveryDashboard(store: keyof typeof ports, workload: string): void {
  test.each(['workloads', 'workload', 'cluster', 'node', 'capacity', 'itself'])(
    '%s has no error, and nothing is cut off',
    async (board) => {
      await tab.open(`/d/evictrank-${board}?var-datasource=${store}&${board === 'workload' ? workload : ''}`);
      expect.soft(await tab.faults()).toEqual([]);
      const table = tab.page.getByRole('grid').first();
      // The other dashboards answer with tiles or a graph.
      if (['workloads', 'capacity'].includes(board) && (await table.count()))
        expect.soft((await table.boundingBox())?.y, 'the top of the first table').toBeLessThan(350);
      for (const width of [laptop.width, 1920]) {
        await tab.showAll(width);
        expect.soft(await tab.faults(), `at ${width} pixels`).toEqual([]);
      }
    },
  );
}

/** Clicks a link, and returns the dashboard with its time range and the chosen variables. */
async function follow(link: Locator, menuItem?: RegExp): Promise<Record<string, string | undefined>> {
  await tab.click(link);
  if (menuItem) await tab.click(tab.page.getByRole('link', { name: menuItem }));
  expect(await tab.faults()).toEqual([]);
  const { pathname, searchParams } = new URL(tab.page.url());
  const [range] = (await tab.page.getByTestId('data-testid TimePicker Open Button').innerText()).split('\n');
  const chosen = [...searchParams].map(([name, value]) => [name.replace('var-', ''), value]);
  return { ...Object.fromEntries(chosen), board: pathname.split('/')[2]?.replace('evictrank-', ''), range };
}

const nameIn = (title: string | RegExp, name: string): Locator =>
  tab.panel(title).getByRole('gridcell').getByText(name, { exact: true }).first();

async function followMenu(title: string): ReturnType<typeof follow> {
  await tab.click(tab.page.getByTestId('data-testid Dashboard link dropdown'));
  return follow(tab.page.getByRole('menu').getByText(`evictrank / ${title}`));
}

describe('the demo', () => {
  let demo: RunningDemo;
  beforeAll(async () => {
    demo = await startRunningDemo(ports.demo);
    tab = await openTab(browser, grafana.url);
  });
  afterAll(async () => {
    await tab?.page.close();
    await demo?.stop();
  });

  /** The dashboards have the default port, on which another service may run. */
  async function openInPage(link: Locator): Promise<void> {
    const { hash } = new URL(`${await link.getAttribute('href')}`);
    await tab.page.goto(`${demo.service.url}/${hash}`);
  }

  const transcoder = 'var-namespace=media&var-workload=transcoder';
  opensEveryDashboard('demo', transcoder);

  test('has the ratios of the API, on the screen and in an export', async () => {
    await tab.open('/d/evictrank-workloads');
    const answer = await fetch(`${demo.service.url}/api/v1/workload-ratios?exclude=protected`);
    const { workloads } = (await answer.json()) as WorkloadRatios;
    const first = workloads
      .slice(0, 3)
      .map(({ workload, ratio }) => [workload, `${Math.round(100 * Number(ratio))}%`]);
    expect(
      (await tab.rowsOf(ratios)).slice(0, 3).map((row) => [row.Workload, row['Peak / request']]),
    ).toEqual(first);

    await tab.panel(ratios).getByRole('heading').hover();
    await tab.page.keyboard.press('i');
    const download = tab.page.waitForEvent('download');
    await tab.page.getByRole('button', { name: 'Download CSV' }).click();
    const csv = readFileSync(await (await download).path(), 'utf8');
    for (const [name, ratio] of first) expect(csv).toMatch(new RegExp(`,${name},.*${ratio}`));
    expect(csv).toMatch(/,thumbnailer,.*No request/);
  });

  test('offers only filters that filter, and puts the unranked last', async () => {
    await tab.open('/d/evictrank-workloads');
    await nameIn(ratios, 'monitoring').hover();
    expect(await tab.page.getByLabel('Filter for value').count()).toBe(0);
    await tab.click(tab.panel(ratios).getByText(/rank$/i));
    expect(Object.values((await tab.rowsOf(ratios))[0] ?? {})).toContain('1');
  });

  test('says why a table is empty', async () => {
    await tab.open('/d/evictrank-workloads?var-qos=Guaranteed&var-group=exceeds_request');
    expect(await tab.panel(ratios).innerText()).toContain('No workload matches');
  });

  test.each([
    { range: yesterday, daysAgo: 1 },
    { range: 'from=now-3d%2Fd&to=now-3d%2Fd', daysAgo: 3 },
  ])('counts the evictions and kills of the day $daysAgo days ago', async ({ range, daysAgo }) => {
    const isThatDay = (atMs: number): boolean =>
      Math.floor(atMs / dayMs) === Math.floor(Date.now() / dayMs) - daysAgo;
    const { nodes, pods } = demo.cluster;
    const restarts = pods.flatMap(({ containers }) => containers.flatMap((one) => one.restarts));
    await tab.open(`/d/evictrank-cluster?${range}`);
    const legend = await tab.panel('Evictions and OOM kills').innerText();
    const totalOf = (name: string): number =>
      Number(new RegExp(`${name}\\s+Total: (\\d+)`).exec(legend)?.[1] ?? 0);
    expect([totalOf('Evictions'), totalOf('OOM kills')]).toEqual([
      nodes.flatMap(({ evictedMs }) => evictedMs).filter(isThatDay).length,
      restarts.filter(({ atMs, reason }) => reason === 'OOMKilled' && isThatDay(atMs)).length,
    ]);
    expect(await tab.rowsOf('First in line on each node')).not.toEqual([]);
  });

  /** The demo's past has a sample every four minutes, and tables leave out seconds. */
  const datedWithinMinutes = 5;
  const timeOf = (atMs: number): string => new Date(atMs).toISOString().slice(11, 16);
  const minutesApart = (cell: string, atMs: number): number =>
    Math.abs(Date.parse(`${cell.replace(',', ` ${new Date(atMs).getUTCFullYear()}`)} UTC`) - atMs) / 60_000;

  test.each([0, 1, 3, 5])(
    'has the evictions and last kills of the day %i days ago in its tables',
    async (days) => {
      const { nodes, pods, nowMs } = demo.cluster;
      // The service records an end within five minutes.
      const toMs = Math.min(nowMs, (Math.floor(nowMs / dayMs) - days + 1) * dayMs);
      const fromMs = toMs - dayMs;
      const isSure = (atMs: number): boolean => atMs > fromMs && atMs < toMs - 5 * 60_000;
      await tab.open(`/d/evictrank-cluster?from=${fromMs}&to=${toMs}`);
      await tab.showAll(laptop.width);
      const evictedMs = nodes.flatMap(({ evictedMs }) => evictedMs).filter(isSure);
      const evicted = await tab.allRowsOf('Evicted pods');
      expect(evicted.length).toBeGreaterThanOrEqual(evictedMs.length);
      for (const atMs of evictedMs)
        expect
          .soft(
            evicted.some(({ Ended = '' }) => minutesApart(Ended, atMs) <= datedWithinMinutes),
            timeOf(atMs),
          )
          .toBe(true);
      const killed = await tab.allRowsOf('Last OOM kill of each container');
      for (const { name, containers } of pods) {
        const kills = containers
          .flatMap(({ restarts }) => restarts)
          .filter(({ reason }) => reason === 'OOMKilled');
        const lastMs = Math.max(...kills.map(({ atMs }) => atMs).filter((atMs) => atMs <= toMs));
        if (!isSure(lastMs)) continue;
        const { Ended = '' } = killed.find(({ Pod }) => Pod === name) ?? {};
        expect
          .soft(minutesApart(Ended, lastMs), `${name} at ${timeOf(lastMs)}`)
          .toBeLessThanOrEqual(datedWithinMinutes);
      }
      expect(killed).not.toEqual([]);
    },
  );

  describe('a node that evicted pods over six hours ago', () => {
    const name = 'ip-10-0-2-77';

    test('has a headroom of 0 or less in the week of Cluster', async () => {
      await tab.open('/d/evictrank-cluster');
      await tab.showAll(laptop.width);
      const legend = await tab.panel('Headroom over time').getByRole('row', { name }).innerText();
      expect(Number.parseFloat(legend.trim().split(/\s+/).at(-1) ?? '')).toBeLessThanOrEqual(0);
    });

    test('shows them after the link from an eviction', async () => {
      await tab.open('/d/evictrank-cluster');
      await tab.showAll(laptop.width);
      await tab.allRowsOf('Evicted pods');
      const link = nameIn('Evicted pods', name);
      await link.scrollIntoViewIfNeeded();
      expect(await follow(link, /^Node: /)).toMatchObject({
        board: 'node',
        node: name,
        range: 'Last 7 days',
      });
      expect(await tab.panel('Evictions in time range').innerText()).toMatch(/\b3$/);
      await tab.showAll(laptop.width);
      expect(await tab.rowsOf('Evicted pods')).toHaveLength(3);
      const legend = await tab.panel('Headroom over time').getByRole('row', { name: 'Memory' }).innerText();
      expect(Number.parseFloat(legend.trim().split(/\s+/).at(-1) ?? '')).toBeLessThanOrEqual(0);
    });
  });

  test('keeps six hours that were chosen after the menu of Node', async () => {
    await tab.open('/d/evictrank-node?from=now-24h&to=now');
    await followMenu('Workloads');
    await tab.click(tab.page.getByTestId('data-testid TimePicker Open Button'));
    await tab.click(tab.page.getByText('Last 6 hours'));
    expect(await follow(nameIn(ratios, 'ingress'))).toMatchObject({
      board: 'workload',
      range: 'Last 6 hours',
    });
  });

  test('begins Capacity with the verdict of the API, and leads to each answer', async () => {
    const { capacity, plan } = (await (await fetch(`${demo.service.url}/api/v1/pools`)).json()) as PoolList;
    await tab.open('/d/evictrank-capacity');
    expect(await tab.panel('Is there enough memory?').innerText()).toContain(capacity?.[0]?.summary[0]);
    expect(await tab.panel('Open decisions').innerText()).toContain(plan?.decisions);
    await tab.showAll(laptop.width);
    const link = tab
      .panel(/^Questions for owners/)
      .getByRole('link', { name: /\?$/ })
      .first();
    const question = await link.innerText();
    await openInPage(link);
    expect(await tab.page.getByRole('region', { name: 'Decision' }).innerText()).toContain(question);
  });

  test('links from a kill to its history, and from a team to its workloads', async () => {
    await tab.open('/d/evictrank-cluster');
    await tab.showAll(laptop.width);
    const link = tab
      .panel(/^Last OOM kill/)
      .getByRole('gridcell')
      .getByRole('link')
      .first();
    await openInPage(link);
    await expect.poll(() => tab.page.getByRole('main').innerText()).toMatch(/\d+ OOM kills?/);
    await tab.open('/d/evictrank-capacity');
    await tab.showAll(laptop.width);
    const [{ Team: team = '' } = {}] = await tab.rowsOf(/by team/);
    expect(await follow(nameIn(/by team/, team))).toMatchObject({ board: 'workloads', team });
    expect(await tab.rowsOf(ratios)).not.toEqual([]);
  });

  test.each([
    ['var-namespace=media', 'namespace=media'],
    ['var-namespace=media&var-namespace=shop', 'namespace=$'],
  ])('passes %s on to the page', async (chosen, filter) => {
    await tab.open(`/d/evictrank-workloads?${chosen}`);
    const link = tab.page.getByRole('link', { name: 'Open in evictrank' }).first();
    expect(await link.getAttribute('href')).toMatch(new RegExp(`#/workloads\\?cluster=&team=&${filter}`));
  });

  describe.each([
    { range: '', week: 'Last 7 days' },
    { range: yesterday, week: 'Yesterday' },
  ])('keeps the range "$week"', ({ range, week }) => {
    test('from a workload, a tile and an hour', async () => {
      await tab.open(`/d/evictrank-workloads?${range}`);
      const workload = { board: 'workload', range: week, cluster: '$__all' };
      expect(await follow(nameIn(ratios, 'ingress'))).toMatchObject({ ...workload, workload: 'ingress' });
      await tab.page.goBack();
      expect(await follow(tab.panel('Nodes evicting').getByRole('link'))).toMatchObject({
        board: 'cluster',
        range: week,
      });
      await tab.page.goBack();
      await tab.settle();
      await tab.showAll(laptop.width);
      const cells = tab.panel(/by hour/).locator('.u-over');
      const { width = 0 } = (await cells.boundingBox()) ?? {};
      const position = { x: 0.9 * width, y: 12 };
      await cells.hover({ position });
      await cells.click({ position });
      expect(await follow(tab.page.getByRole('link', { name: 'One workload' }))).toMatchObject(workload);
    });

    test('from a node', async () => {
      await tab.open(`/d/evictrank-cluster?${range}`);
      const title = 'First in line on each node';
      const [{ Node: node = '' } = {}] = await tab.rowsOf(title);
      expect(await follow(nameIn(title, node), /^Node: /)).toMatchObject({
        board: 'node',
        node,
        range: week,
      });
      await followMenu('Workloads');
      expect(await follow(nameIn(ratios, 'ingress'))).toMatchObject({ board: 'workload', range: week });
    });

    test('from a pool and a namespace', async () => {
      await tab.open(`/d/evictrank-capacity?${range}`);
      expect(await follow(nameIn('Pools', 'general'), /Only this pool/)).toMatchObject({
        pool: 'general',
        range: week,
      });
      await tab.showAll(laptop.width);
      expect(await follow(nameIn(/by namespace/, 'analytics'))).toMatchObject({
        board: 'workloads',
        namespace: 'analytics',
        range: week,
      });
    });
  });

  test('has all nodes on Cluster after One workload', async () => {
    await tab.open('/d/evictrank-workload?var-namespace=batch&var-workload=nightly-report');
    expect(await tab.panel('QoS class').innerText()).toContain('Burstable');
    await tab.open('/d/evictrank-workload?var-namespace=ingress&var-workload=ingress');
    await followMenu('Cluster');
    const rows = await tab.rowsOf('First in line on each node');
    expect(rows.map(({ Node }) => Node)).toContain(diskNode);
  });

  test('opens Node on an evicting node, with its step', async () => {
    await tab.open('/d/evictrank-node');
    expect(await tab.panel('State').innerText()).toContain('Evicting');
    expect(await tab.panel('Step to take').innerText()).toContain('kubectl ');
  });

  test.each([
    { path: `node?var-node=${diskNode}`, heading: diskNode },
    { path: 'capacity', heading: 'Capacity' },
    { path: `workload?${transcoder}`, heading: 'transcoder' },
    { path: 'workloads', heading: 'Workloads' },
    { path: 'cluster', cell: 'report-scratch', heading: 'report-scratch' },
  ])('links from $path to the page of $heading', async ({ path, cell, heading }) => {
    await tab.open(`/d/evictrank-${path}`);
    await openInPage(tab.page.getByRole('link', { name: cell ?? 'Open in evictrank' }).first());
    await expect.poll(() => tab.page.getByRole('heading', { level: 1 }).innerText()).toContain(heading);
  });

  describe('after evictrank stopped', () => {
    beforeAll(async () => {
      await demo.service.stop();
      const isGone = async () =>
        (await demo.prometheus.query(metrics.clusterUp.name, Date.now())).length === 0;
      await vi.waitUntil(isGone, { timeout: 120_000, interval: 1000 });
    });

    opensEveryDashboard('demo', transcoder);

    test('no panel says that all is well', async () => {
      await tab.open('/d/evictrank-workloads');
      expect(await tab.panel('Nodes evicting').innerText()).toContain('Unknown');
      expect(await tab.panel(ratios).innerText()).toContain('evictrank has no data');
      await tab.showAll(laptop.width);
      expect(await tab.panel(/by hour/).innerText()).toContain('No peak is known');
    });
  });
});

function use(start: () => Promise<Store>): void {
  let store: Store;
  beforeAll(async () => {
    store = await start();
    tab = await openTab(browser, grafana.url, store.endSeconds);
  });
  afterAll(async () => {
    await tab?.page.close();
    await store?.prometheus.stop();
  });
}

describe('long names, with compact metrics', () => {
  use(() => startLongNames(ports.long));
  opensEveryDashboard('long', 'var-namespace=payments-production&var-workload=invoice-pdf-renderer');

  test('a shortened name of a node links to the whole one', async () => {
    await tab.open('/d/evictrank-cluster?var-datasource=long');
    const name = tab.panel('First in line on each node').getByText(/^…/).first();
    expect(await follow(name, /^Node: /)).toMatchObject({
      datasource: 'long',
      node: expect.stringMatching(/^gke-/),
    });
    expect(await tab.rowsOf('Next in line')).not.toEqual([]);
  });
});

describe('a fleet', () => {
  use(() => startFleet(ports.fleet));
  opensEveryDashboard('fleet', 'var-namespace=media&var-workload=transcoder');

  test('a link chooses the cluster of its row', async () => {
    await tab.open('/d/evictrank-workloads?var-datasource=fleet');
    const rows = await tab.rowsOf(ratios);
    const [{ Cluster: cluster, Workload: workload = '' } = {}] = rows;
    expect(new Set(rows.map((row) => row.Cluster))).toEqual(new Set(fleet));
    expect(await follow(nameIn(ratios, workload))).toMatchObject({ cluster, workload });
  });

  test('a rank that is a bound has its sign', async () => {
    await tab.open('/d/evictrank-workloads?var-datasource=fleet');
    await tab.click(tab.panel(ratios).getByText(/rank$/i));
    const bound = tab.panel(ratios).getByText(/^≥\d+$/);
    await vi.waitUntil(
      async () => {
        await tab
          .panel(ratios)
          .getByRole('grid')
          .evaluate((grid) => grid.scrollBy(0, 200));
        return bound.count();
      },
      { timeout: 30_000, interval: 200 },
    );
    expect(await bound.first().innerText()).toMatch(/^≥/);
  });
});
