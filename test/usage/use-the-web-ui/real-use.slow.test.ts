/** The page while Prometheus fails, its downloads, and its views at every width. They share one service, which has a plan. */
import { readFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { readableBytes } from '../../../src/base/foundation/byte-text.ts';
import type { Status } from '../../../src/show/answers/status.ts';
import type { WorkloadRatios } from '../../../src/show/answers/workloads/workload-ratios.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { type HoldingProxy, startHoldingProxy } from '../../support/holding-proxy.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';
import { expectReadableAtEveryWidth } from './widths.ts';

const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
const seedNode = `#/nodes/${caseNodes.seed}`;

let prometheus: TestPrometheus;
let proxy: HoldingProxy;
let service: TestService;
let browser: Browser;

beforeAll(async () => {
  const { nowMs, priorityClasses } = cluster;
  // A little over a day is the minimum for all recommendations.
  const range = { startMs: nowMs - 27 * hourMs, endMs: nowMs + 20 * minuteMs, usageStepMs: 4 * minuteMs };
  prometheus = await startPrometheusWith(seriesOf(cluster, range)).then(remembering);
  proxy = await startHoldingProxy(prometheus.url);
  const classes = Object.entries(priorityClasses).map(([name, value]) => `${name}=${value}`);
  const flags = [`--priority-classes=${classes}`, '--team-label=team', '--window.duration=26h'];
  // It refreshes only while it starts, so a failing Prometheus later affects only the queries of views.
  [browser, service] = await Promise.all([
    startBrowser(),
    startServiceAt(nowMs, proxy.url, [...flags, '--refresh.interval=30m']),
  ]);
  await service.statusWhen((status) => {
    const { data } = status as unknown as Status;
    return data?.windowCoverageRatio === 1 && data.extras.every(({ ageSeconds }) => ageSeconds !== null);
  });
});
afterEach(() => proxy.release());
afterAll(async () => {
  await browser?.close();
  await service?.stop();
  await proxy?.stop();
  await prometheus?.stop();
});

async function open(hash: string, text: string, options: Parameters<typeof openPage>[2] = {}): Promise<Page> {
  const viewport = { width: 1280, height: 6000 };
  const { page } = await openPage(browser, `${service.url}/${hash}`, { viewport, ...options });
  await expect.poll(() => page.locator('main').textContent()).toContain(text);
  return page;
}

async function download(page: Page, label: string): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByText(label).click()]);
  return readFile(await file.path(), 'utf8');
}

// These come first, because the service keeps the answers that it has read.
describe('while only the queries about the past fail', () => {
  test.each([
    '#/',
    '#/evictions',
    '#/evictions/media/thumbnailer',
    '#/workloads/media/transcoder',
    '#/pods?search=gone',
    '#/pods/media/gone',
    '#/pods/ingress/ingress-nginx?at=-1h',
    seedNode,
    `${seedNode}?at=-1h`,
    `${seedNode}/simulate?at=-1h`,
  ])('%s says the cause', async (hash) => {
    proxy.refuse(422);
    const page = await open(hash, 'refused by the test', { mayComplain: true });
    await expect.poll(() => page.getByText(/^Loading .*…$/).count()).toBe(0);
    expect(await page.locator('main').textContent()).not.toMatch(/None found|0 (evictions|OOM kills)/);
  });

  test.each([
    ['Download patches', 'name: fraud-scorer'],
    ['Download report', 'payments/fraud-scorer'],
  ])('"%s" is an error, and works again at once afterwards', async (label, text) => {
    const page = await open('#/workloads?namespace=payments', 'fraud-scorer', { mayComplain: true });
    proxy.refuse(500);
    await page.getByText(label).click();
    await page.getByText(/^No download: .*refused by the test/).waitFor({ timeout: 20_000 });
    proxy.release();
    expect((await download(page, label)).replaceAll('/Deployment/', '/')).toContain(text);
    expect(await page.getByText('No download').count()).toBe(0);
  });

  test('a download that gets no answer ends with an error', async () => {
    const page = await open('#/workloads?namespace=search', 'indexer', { mayComplain: true });
    await page.clock.install();
    const held = proxy.hold(() => true);
    await page.getByText('Download patches').click();
    await held;
    await page.clock.fastForward(minuteMs);
    await page.getByText(/^No download: there was no answer/).waitFor({ timeout: 10_000 });
    await page.context().close();
  });
});

/** The text of each row's cells by their heading, with the workload's name. */
function rowsOf(page: Page): Promise<Record<string, string>[]> {
  return page.locator('tbody tr[aria-rowindex]').evaluateAll((rows) =>
    rows.map((row) => ({
      name: row.querySelector('a')?.textContent ?? '',
      ...Object.fromEntries(
        [...row.querySelectorAll('td')].map((cell) => [cell.dataset.label, cell.textContent]),
      ),
    })),
  );
}

const namesOf = (rows: readonly Record<string, string>[]): string[] =>
  rows.map(({ name = '' }) => name).sort();

describe('Workloads', () => {
  test.each([
    '',
    'search=checkout',
    'search=deploy/transcoder',
    'namespace=batch',
    'namespace=media',
    'team=data',
    'kind=DaemonSet',
    'namespace=payments&kind=Deployment&search=er',
  ])('has downloads and totals of exactly its rows, with the filter "%s"', async (filter) => {
    const page = await open(`#/workloads?${filter}`, 'New request');
    const total = Number.parseInt((await page.locator('.toolbar [role=status]').textContent()) ?? '', 10);
    await expect.poll(async () => (await rowsOf(page)).length).toBe(total);
    const rows = await rowsOf(page);

    const [, ...lines] = (await download(page, 'Download CSV')).trim().split('\n');
    expect(lines.map((line) => line.replace(/^([^,]*),[^,]*,([^,]*),.*/, '$1/$2')).sort()).toEqual(
      namesOf(rows),
    );

    const report = /class="workloads".*?<\/table>/s.exec(await download(page, 'Download report'))?.[0] ?? '';
    const reported = [...report.matchAll(/scope="row"[^>]*>([^/<]+)\/\w+\/([^< ]+)/g)];
    expect(namesOf(reported.map(([, namespace, name]) => ({ name: `${namespace}/${name}` })))).toEqual(
      namesOf(rows),
    );

    const patches = await download(page, 'Download patches');
    const patched = rows.filter((row) => row['New request']?.endsWith('Mi'));
    const documents = parseAllDocuments(patches).flatMap((one) => one.toJS()?.metadata ?? []);
    expect(documents.map(({ namespace, name }) => `${namespace}/${name}`).sort()).toEqual(namesOf(patched));

    const { workloads, plan } = await service.json<WorkloadList>(`/api/v1/workloads?include=idle&${filter}`);
    const changes = workloads.map(({ plannedChangeBytes }) => plannedChangeBytes ?? 0);
    const added = changes.reduce((sum, bytes) => sum + Math.max(0, bytes), 0);
    expect(plan?.addedBytes).toBe(added);
    expect(await page.locator('.figure').last().textContent()).toContain(readableBytes(added));
  });

  test('shows what the patch sets, and names the amount that needs a flag in the note', async () => {
    const page = await open('#/workloads?search=transcoder', 'New request');
    expect(await download(page, 'Download patches')).toContain('memory: 512Mi');
    expect(await rowsOf(page)).toMatchObject([
      {
        'New request': '512Mi',
        'Total change': '+256Mi',
        Status: expect.stringMatching(/\d+Mi.*--raise-limits/),
      },
    ]);
  });

  test('shows no amount for a workload that stays', async () => {
    const page = await open('#/workloads?search=authorizer', 'New request');
    expect(await rowsOf(page)).toMatchObject([{ 'New request': '–no patch', 'Total change': '–no change' }]);
    expect(await page.locator('main').innerText()).not.toContain('raise the limit');
  });

  test('has the class, group and rank of the overview', async () => {
    const { workloads } = await service.json<WorkloadRatios>('/api/v1/workload-ratios?list=overview');
    const overview = await rowsOf(await open('#/', 'Earliest rank'));
    expect(overview).toHaveLength(workloads.length);
    const page = await open('#/workloads', 'New request');
    const standing = (row: Record<string, string>) => [
      row.name,
      row['QoS class'],
      row['Group now'],
      row['Earliest rank'],
    ];
    await expect
      .poll(async () => (await rowsOf(page)).map(standing))
      .toEqual(expect.arrayContaining(overview.map(standing)));
  });

  test('can be sorted on a phone', async () => {
    const viewport = { width: 390, height: 800 };
    const page = await open('#/workloads?namespace=media', 'New request', { viewport });
    await page.getByRole('button', { name: 'Workload', exact: true }).click({ timeout: 5000 });
    const names = namesOf(await rowsOf(page));
    await expect.poll(async () => (await rowsOf(page)).map(({ name }) => name)).toEqual(names);
  });
});

describe("a workload's page", () => {
  test('is opened by the search box, and by the link of its pod', async () => {
    const page = await open('#/pods/ingress/ingress-nginx', 'Deployment ingress');
    await page.getByRole('link', { name: 'Deployment ingress' }).click();
    await expect.poll(() => page.locator('h1:focus').textContent()).toBe('ingress/ingress');
    await page.getByRole('combobox', { name: /^Find/ }).fill('checkout');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { level: 1, name: 'shop/checkout' }).waitFor();
  });

  test('has a chart while the workload has no pod', async () => {
    const { workloads } = await service.json<WorkloadList>('/api/v1/workloads?include=idle');
    const job = workloads.find(({ replicas }) => replicas === 0);
    const page = await open(`#/workloads/${job?.namespace}/${job?.workload}`, 'Highest pod of each hour');
    await page.getByRole('img', { name: /^Peak with cache/ }).waitFor();
  });

  test('names the overhead, and the amount that its YAML sets', async () => {
    const page = await open('#/workloads/sandbox/untrusted-runner', 'memory:');
    const [, amount] = /memory: (\d+)Mi/.exec((await page.locator('pre').textContent()) ?? '') ?? [];
    expect(await page.locator('.headline').textContent()).toContain(
      `from 512Mi to ${amount}Mi. With the 160Mi of its overhead, the pod then requests ${Number(amount) + 160}Mi`,
    );
    const patches = await fetch(`${service.url}/api/v1/workloads?format=patch&namespace=sandbox`);
    expect((await patches.text()).replaceAll(/\s+(# )?/g, ' ')).toContain(
      `to ${Number(amount) + 160}Mi. That includes the pod's overhead of 160Mi.`,
    );
  });
});

test.each([
  ['#/', '−7d'],
  ['#/nodes', 'First in line'],
  [`#/nodes/${caseNodes.underPressure}`, 'evictions begin at'],
  [`${seedNode}?at=-1h`, 'Evicted after'],
  [`${seedNode}/simulate?extra-node-usage=2088Mi`, 'The kubelet evicts'],
  ['#/pods', 'QoS class'],
  ['#/pods?group=protected', 'never evicted'],
  ['#/pods?basis=peak', 'Rank at peak'],
  ['#/pods/ingress/ingress-nginx', 'Peak with cache'],
  ['#/workloads', 'New request'],
  ['#/workloads/media/transcoder', 'Kills of the last'],
  ['#/capacity', 'By team'],
  ['#/evictions', 'found'],
  ['#/evictions/media/thumbnailer', 'evictions start'],
  ['#/message', 'Message of an evicted pod'],
  ['#/data', 'History read'],
])('%s can be read at every width', async (hash, text) => {
  await expectReadableAtEveryWidth(await open(hash, text));
});
