/**
 * Every view has the same totals, and the same table of unused memory: the pages, their downloads, the metrics and the command.
 * `same-answer.slow.test.ts` asks them the other questions. Amounts are in MiB.
 */
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import type { PodSpec } from '../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import type { PoolList } from '../../src/show/answers/pools/pools.ts';
import { folderWith, repositoryWith } from '../plan/repository/sample-repository.ts';
import { openPage, startBrowser } from '../show/web/browser.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { remembering } from '../support/remembering-proxy.ts';
import { commandOutput } from '../support/review.ts';
import { startServiceAt, type TestService } from '../support/service.ts';
import { missingProgram, obtainProgram } from '../support/test-programs.ts';
import { nowMs, release, storeOf } from '../usage/review-capacity/month.ts';
import { manifestOf } from '../usage/review-capacity/unused-memory.ts';
import * as read from './answers/total-readers.ts';

const limit = 6144;
type Deployments = Readonly<Record<string, readonly [request: number, usage: number]>>;

/** The amounts of `shop/gateway` show that staging has its own manifest for it. The others may be shared. */
const fleet = {
  prod: {
    'shop/catalog': [4096, 2000],
    'shop/checkout': [1024, 1400],
    'shop/ingress': [256, 900],
    'shop/search': [2048, 1800],
    'shop/gateway': [4096, 1200],
  },
  staging: {
    'shop/catalog': [4096, 500],
    'shop/checkout': [1024, 200],
    'shop/ingress': [256, 400],
    'shop/search': [2048, 300],
    'shop/gateway': [2048, 300],
  },
} as const satisfies Record<string, Deployments>;
const desk: Deployments = { 'desk/portal': [2560, 600], 'desk/mailer': [256, 700], 'desk/wiki': [4096, 900] };

const podsOf = (deployments: Deployments, hash = '7f6c5b8d94'): PodSpec[] =>
  Object.entries(deployments).flatMap(([id, [request, usage]]) =>
    ['n1', 'n2'].map((node) =>
      release(id, 0, {
        node,
        hash,
        containers: [{ request: mi(request), limit: mi(limit), usage: mi(usage) }],
      }),
    ),
  );

const manifestsOf = (deployments: Deployments): Record<string, string> =>
  Object.fromEntries(
    Object.entries(deployments).map(([id, [request]]) => [
      `${id}.yaml`,
      manifestOf(id, { request: mi(request), limit: mi(limit) }),
    ]),
  );

/** An operator runs it. It started in the window, so that a review can try a lower limit, which the service can't. */
function database(): PodSpec {
  const owner = { kind: 'Cluster', name: 'tickets-pg' };
  const containers = [{ request: mi(limit), limit: mi(limit), cpuRequest: 1, cpuLimit: 1, usage: mi(900) }];
  return { ...release('desk/db', 0, { containers, from: 4 }), name: 'tickets-pg-1', owner, workload: owner };
}

const demo = buildDemoCluster({ nowMs, nodes: 16, pods: 1 });
const classes = Object.entries(demo.priorityClasses).map(([name, value]) => `${name}=${value}`);

function* allSeries(): Generator<WrittenSeries> {
  const common = { nodes: ['n1', 'n2', 'n4'], nodeGi: 32, from: 8 };
  yield* storeOf({ ...common, labels: { store: 'desk' }, pods: [...podsOf(desk), database()] });
  // With the same pods, they would be one cluster whose label changed.
  for (const [cluster, hash] of [
    ['prod', '7f6c5b8d94'],
    ['staging', '5d8b7c6f49'],
  ] as const)
    yield* storeOf({ ...common, labels: { store: 'fleet', cluster }, pods: podsOf(fleet[cluster], hash) });
  const day = { startMs: nowMs - 27 * hourMs, endMs: nowMs + 10 * minuteMs, usageStepMs: 4 * minuteMs };
  yield* seriesOf(demo, { ...day, externalLabels: { store: 'demo' } });
}

const flagsOf = (store: string): string[] => [
  `--prometheus.selector=store="${store}"`,
  ...(store === 'fleet' ? ['--labels.cluster=cluster'] : []),
  ...(store === 'demo' ? [`--priority-classes=${classes}`, '--window.duration=26h'] : []),
];

let prometheus: TestPrometheus;
let browser: Browser;
const services = new Map<string, Promise<TestService>>();

beforeAll(async () => {
  prometheus = await startPrometheusWith(allSeries(), { blockDays: 80 }).then(remembering);
  browser = await startBrowser();
});
afterAll(async () => {
  await browser?.close();
  for (const service of services.values()) await (await service).stop();
  await prometheus?.stop();
});

function serviceOf(store: string): Promise<TestService> {
  return services.getOrInsertComputed(store, async () => {
    const service = await startServiceAt(nowMs, prometheus.url, [...flagsOf(store), '--refresh.interval=1h']);
    const isComplete = async (): Promise<boolean> => {
      const { plan, capacity } = await service.json<PoolList>('/api/v1/pools');
      const { body } = await service.get('/metrics');
      return Boolean(plan?.freedBytes && capacity && body.includes('\nevictrank_workload_saving_bytes'));
    };
    await vi.waitUntil(isComplete, { timeout: 120_000, interval: 300 });
    return service;
  });
}

const review = (store: string, ...flags: string[]): Promise<string> =>
  commandOutput(nowMs, ['review', `--prometheus.url=${prometheus.url}`, ...flagsOf(store), ...flags], {
    PATH: process.env.PATH ?? '',
  });

async function open(store: string, view: string, cluster: string | undefined): Promise<Page> {
  const { url } = await serviceOf(store);
  const { page } = await openPage(browser, `${url}/#/${view}${cluster ? `?cluster=${cluster}` : ''}`);
  await page
    .getByText(view === 'capacity' ? /Change \d+ of/ : 'Total change')
    .first()
    .waitFor();
  return page;
}

const textOf = async (page: Page): Promise<string> => read.wordsOf(await page.locator('main').innerHTML());

async function download(page: Page, name: string): Promise<string> {
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name }).click(),
  ]);
  return readFile(await file.path(), 'utf8');
}

const inText = (text: string): read.Totals => ({
  ...read.inHeadline(read.wordsOf(text)),
  table: read.tableIn(read.wordsOf(text)),
});

async function onCapacity(store: string, cluster?: string): Promise<read.Totals> {
  return inText(await textOf(await open(store, 'capacity', cluster)));
}

const views = [
  { store: 'demo', cluster: undefined },
  { store: 'desk', cluster: undefined },
  { store: 'fleet', cluster: undefined },
  { store: 'fleet', cluster: 'prod' },
  { store: 'fleet', cluster: 'staging' },
] as const;

test.each(views)('$store, cluster $cluster: pages and downloads agree', async ({ store, cluster }) => {
  const totals = await onCapacity(store, cluster);
  const { table, ...amounts } = totals;
  expect(Object.values(amounts)).not.toContain('0');
  expect(table.ready?.split(' ')[0] ?? amounts.freed).toBe(amounts.freed);

  const page = await open(store, 'workloads', cluster);
  expect(read.inFigures(await textOf(page))).toEqual(amounts);
  const report = await download(page, 'Download report');
  expect(inText(report)).toEqual(totals);
  expect(read.inFigures(read.wordsOf(report))).toEqual(amounts);
  expect(read.inPatchFile(await download(page, 'Download patches'))).toEqual(amounts);
  expect(read.inCsv(await download(page, 'Download CSV'))).toEqual(totals);
});

test.each(['demo', 'desk', 'fleet'])(
  '%s: the API, the metrics and the command agree with the page',
  async (store) => {
    const totals = await onCapacity(store);
    const { table: _, ...amounts } = totals;
    const service = await serviceOf(store);
    const { plan } = await service.json<PoolList>('/api/v1/pools');
    expect(read.inJson({ plan, savings: plan?.savings ?? [] })).toEqual(totals);
    expect(read.inMetrics((await service.get('/metrics')).body)).toEqual({
      ...totals,
      freedInNamespaces: totals.freed,
    });
    expect(inText(await review(store))).toEqual(totals);
    expect(inText(await review(store, '--output=markdown'))).toEqual(totals);
    expect(read.inJson(JSON.parse(await review(store, '--output=json')))).toEqual(totals);
    expect(read.inCsv(await review(store, '--output=csv'))).toEqual(totals);
    expect(read.inPatchFile(await review(store, '--patch'))).toEqual(amounts);
  },
);

test("the operator's database is set elsewhere, also in the pull request", async () => {
  const { table, ...amounts } = await onCapacity('desk');
  expect(table).toEqual({
    ready: `${amounts.freed} in 2`,
    set_elsewhere: expect.stringMatching(/^5Gi in 1$/),
  });
  const request = await review('desk', '--write', repositoryWith(manifestsOf(desk)));
  expect(read.inPullRequest(request)).toEqual(amounts);
  expect(request).toContain('A further saving of up to 5 GiB is held back.');
});

describe.each(['prod', 'staging'] as const)('the cluster %s of the fleet', (cluster) => {
  const selector = `--cluster=${cluster}`;

  // Only in staging does that differ from its page, whose file is not for prod.
  test('has its part of the file for all clusters in the metrics', async () => {
    const service = await serviceOf('fleet');
    const part = read.inCsv((await service.get('/api/v1/workloads?format=csv&include=idle')).body, cluster);
    const metrics = read.inMetrics((await service.get('/metrics')).body, cluster);
    expect(metrics).toEqual({ ...part, freedInNamespaces: part.freed });
    expect((await onCapacity('fleet', cluster)).freed === part.freed).toBe(cluster === 'prod');
  });

  test('has the same totals in a review of its own, which says what needs separate manifests', async () => {
    const page = await textOf(await open('fleet', 'capacity', cluster));
    expect(read.inPatchFile(await review('fleet', selector, '--patch'))).toEqual(read.inHeadline(page));
    const screen = read.wordsOf(await review('fleet', selector));
    const isShared = cluster === 'staging';
    expect(read.inHeadline(screen)).toEqual((isShared ? read.withSeparateManifests : read.inHeadline)(page));
    expect(screen.includes('This needs separate manifests')).toBe(isShared);
  });
});

test.skipIf(missingProgram('kustomize')).each([
  { store: 'desk', cluster: undefined, deployments: desk },
  { store: 'fleet', cluster: 'prod', deployments: fleet.prod },
  { store: 'fleet', cluster: 'staging', deployments: fleet.staging },
])('$store, cluster $cluster: the patch file changes requests as the page says', async (view) => {
  const deployments: Deployments = view.deployments;
  const page = await open(view.store, 'workloads', view.cluster);
  const manifests = manifestsOf(deployments);
  const root = folderWith({
    ...manifests,
    'memory.yaml': await download(page, 'Download patches'),
    'kustomization.yaml': JSON.stringify({
      resources: Object.keys(manifests),
      patches: [{ path: 'memory.yaml' }],
    }),
  });
  const built = execFileSync(await obtainProgram('kustomize'), ['build', root], { encoding: 'utf8' });
  const titles = await page.locator('thead th').allTextContents();
  const column = titles.findIndex((title) => title.includes('New request'));
  const changes: number[] = [];
  for (const { metadata, spec } of parseAllDocuments(built).map((one) => one.toJS())) {
    const id = `${metadata.namespace}/${metadata.name}`;
    const request = Number.parseInt(spec.template.spec.containers[0].resources.requests.memory, 10);
    const change = request - (deployments[id]?.[0] ?? Number.NaN);
    const cell = page.locator('tbody tr', { hasText: id }).locator('th, td').nth(column);
    expect(await cell.textContent(), id).toContain(change === 0 ? 'no patch' : `${request}Mi`);
    changes.push(2 * mi(change));
  }
  expect(changes).toHaveLength(Object.keys(deployments).length);
  expect(read.inFigures(await textOf(page))).toEqual(read.ofChanges(changes));
});
