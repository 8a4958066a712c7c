import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { hourMs } from '../../../demo/cluster/units.ts';
import { formatMebibytes } from '../../../src/base/foundation/byte-text.ts';
import type { WorkloadRow } from '../../../src/show/answers/workloads/workloads.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { commandOutput, type ReviewJson, reviewOutput } from '../../support/review.ts';
import { startTestService, type TestService } from '../../support/service.ts';

// All cases, with few ordinary pods, and a little over a day, the minimum for all recommendations.
const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);

let prometheus: TestPrometheus;
let service: TestService;
let browser: Browser;
let folder: string;
let fromPrometheus: ReviewJson;
let fromSnapshot: ReviewJson;
let snapshotFile: string;
let exported: ReadonlyMap<string, number>;

const ofSnapshot = (...flags: readonly string[]): Promise<string> =>
  commandOutput(cluster.nowMs, ['review', '--snapshot', snapshotFile, ...flags]);

beforeAll(async () => {
  const { nowMs } = cluster;
  folder = await mkdtemp(join(tmpdir(), 'evictrank-review-'));
  snapshotFile = join(folder, 'snapshot.json');
  prometheus = await startPrometheusWith(
    seriesOf(cluster, { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * 60_000 }),
  ).then(remembering);
  // The margin shrinks with each hour of data, so the service must be in the same hour as the commands.
  const clock = join(folder, 'clock');
  await writeFile(clock, String(nowMs - Date.now()));
  const preload = new URL('../../support/shifted-clock.mjs', import.meta.url);
  [browser, service] = await Promise.all([
    startBrowser(),
    startTestService(prometheus.url, {
      flags: [`--priority-classes=${classes.join(',')}`, '--refresh.interval=5s', '--team-label=team'],
      environment: { NODE_OPTIONS: `--import=${preload}`, EVICTRANK_TEST_CLOCK: clock },
    }),
  ]);
  await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
  exported = recommendedSeries((await service.get('/metrics')).body);
  fromPrometheus = JSON.parse(await reviewOutput(cluster, prometheus.url, ['--output=json'])) as ReviewJson;
  await writeFile(snapshotFile, await reviewOutput(cluster, prometheus.url, [], 'snapshot'));
  fromSnapshot = JSON.parse(await ofSnapshot('--output=json')) as ReviewJson;
});
afterAll(async () => {
  await browser?.close();
  await service?.stop();
  await prometheus?.stop();
  await rm(folder, { recursive: true, force: true });
});

/** By namespace/kind/name. */
function recommendedSeries(metricsText: string): ReadonlyMap<string, number> {
  const lines = metricsText.matchAll(/^evictrank_workload_memory_recommended_request_bytes\{(.*)\} (\S+)$/gm);
  return new Map(
    [...lines].map(([, labels = '', value]) => {
      const of = (name: string): string => new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
      return [`${of('namespace')}/${of('workload_kind')}/${of('workload')}`, Number(value)];
    }),
  );
}

type Recommended = Pick<WorkloadRow, 'recommendedRequestBytes' | 'noRecommendation'>;

/** Recommendations of any output, by namespace/kind/name. Only workloads with living pods, as in a snapshot. */
function recommendations(
  rows: readonly (Recommended & Pick<WorkloadRow, 'namespace' | 'workloadKind' | 'workload' | 'replicas'>)[],
): Readonly<Record<string, Recommended>> {
  return Object.fromEntries(
    rows
      .filter(({ replicas }) => replicas > 0)
      .map(({ namespace, workloadKind, workload, recommendedRequestBytes, noRecommendation }) => [
        `${namespace}/${workloadKind}/${workload}`,
        { recommendedRequestBytes, noRecommendation },
      ]),
  );
}

/** Parses a CSV in which only reasons contain commas or quotes. */
function csvRows(text: string): Record<string, string>[] {
  const [head = '', ...lines] = text.trim().split('\n');
  return lines.map((line) => {
    const cells = [...line.matchAll(/("(?:[^"]|"")*"|[^,]*)(?:,|$)/g)].map(([, cell = '']) =>
      cell.replaceAll('"', ''),
    );
    return Object.fromEntries(head.split(',').map((name, i) => [name, cells[i] ?? '']));
  });
}

const csvRecommendations = (text: string) =>
  recommendations(
    csvRows(text).map((row) => ({
      namespace: row.namespace ?? '',
      workloadKind: row.workloadKind ?? '',
      workload: row.workload ?? '',
      replicas: Number(row.replicas),
      recommendedRequestBytes:
        row.recommendedRequestBytes === '' ? null : Number(row.recommendedRequestBytes),
      noRecommendation: row.noRecommendation === '' ? null : (row.noRecommendation ?? null),
    })),
  );

const cases = [
  ['OOM-killed', 'media', 'Deployment', 'transcoder'],
  ['with an init container that needs more', 'payments', 'Deployment', 'ledger'],
  ['of two containers', 'shop', 'Deployment', 'cart'],
  ['leaking', 'search', 'Deployment', 'indexer'],
  ['scaled on memory', 'shop', 'Deployment', 'recommendations'],
  ['short-lived', 'ci', 'Deployment', 'preview-412'],
  ['without stats', 'platform', 'Deployment', 'ghost'],
] as const;

/** People are told to keep the request of a leak, if there is a plan. */
function expectedOf(id: string, isPlanShown = true) {
  const row = fromPrometheus.workloads.find(
    (one) => `${one.namespace}/${one.workloadKind}/${one.workload}` === id,
  );
  if (isPlanShown && row?.status === 'fix_the_code')
    return { isNone: false, text: `keep ${formatMebibytes(row.requestBytes ?? 0)}` };
  const { recommendedRequestBytes: bytes, noRecommendation } =
    recommendations(fromPrometheus.workloads)[id] ?? {};
  return { isNone: bytes == null, text: bytes == null ? String(noRecommendation) : formatMebibytes(bytes) };
}

describe('one recommendation for each workload', () => {
  test('exists, or has a reason why not', () => {
    const all = Object.values(recommendations(fromPrometheus.workloads));
    expect(
      all.filter(({ recommendedRequestBytes }) => recommendedRequestBytes !== null).length,
    ).toBeGreaterThan(20);
    for (const { recommendedRequestBytes, noRecommendation } of all) {
      expect(recommendedRequestBytes === null).toBe(noRecommendation !== null);
    }
  });

  test('is in the metrics, without series for workloads that have none', () => {
    const expected = fromPrometheus.workloads.flatMap(
      ({ namespace, workloadKind, workload, recommendedRequestBytes: bytes }) =>
        bytes === null ? [] : [[`${namespace}/${workloadKind}/${workload}`, bytes]],
    );
    expect(Object.fromEntries(exported)).toEqual(Object.fromEntries(expected));
  });

  test('is the same in the API, as JSON and as CSV', async () => {
    const { workloads, totals } = await service.json<{ workloads: WorkloadRow[]; totals: object }>(
      '/api/v1/workloads?include=idle',
    );
    expect(fromPrometheus).toHaveProperty('totals', totals);
    expect(recommendations(workloads)).toEqual(recommendations(fromPrometheus.workloads));
    const { body } = await service.get('/api/v1/workloads?format=csv');
    expect(csvRecommendations(body)).toEqual(recommendations(fromPrometheus.workloads));
  });

  test('is the same in the review of a snapshot, as JSON and as CSV', async () => {
    expect(recommendations(fromSnapshot.workloads)).toEqual(recommendations(fromPrometheus.workloads));
    expect(csvRecommendations(await ofSnapshot('--output=csv'))).toEqual(
      recommendations(fromPrometheus.workloads),
    );
  });

  test.each(cases)('is on the page if it is advised: a workload %s', async (_what, namespace, kind, name) => {
    const { page } = await openPage(
      browser,
      `${service.url}/#/workloads?search=${namespace}/${name}&kind=${kind}`,
    );
    const { isNone, text } = expectedOf(`${namespace}/${kind}/${name}`);
    const { status } =
      fromPrometheus.workloads.find((one) => one.namespace === namespace && one.workload === name) ?? {};
    const staysAsItIs = !isNone && (status === null || status === 'fix_the_code');
    expect((await rowOf(page, name)).toLowerCase()).toContain(staysAsItIs ? 'no patch' : text.toLowerCase());
  });
});

async function rowOf(page: Page, name: string): Promise<string> {
  const row = page.getByRole('row').filter({ hasText: name });
  await expect.poll(() => row.count()).toBe(1);
  return (await row.textContent()) ?? '';
}

/** Findings that need data about containers, CPU or pending pods. */
const unknownToSnapshots: ReadonlySet<string> = new Set([
  'injected_class',
  'limit_range_class',
  'request_above_any_node',
]);

describe('the report', () => {
  test('has the spare nodes of the metrics', async () => {
    const [, spare] =
      /^evictrank_busiest_spare_nodes (\d+)$/m.exec((await service.get('/metrics')).body) ?? [];
    expect(fromPrometheus.capacity).toMatchObject([{ nodes: 16, spareNodes: Number(spare) }]);
  });

  test('and the patches can be downloaded from the page', async () => {
    const { page } = await openPage(browser, `${service.url}/#/workloads?namespace=payments`);
    const download = async (name: string): Promise<string> => {
      const [file] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name }).click(),
      ]);
      return readFile(await file.path(), 'utf8');
    };
    const withoutComments = (text: string): string => text.replaceAll(/^#.*\n/gm, '');
    const patches = await reviewOutput(cluster, prometheus.url, ['--namespace=payments', '--patch']);
    expect(patches).toContain('name: fraud-scorer');
    expect(withoutComments(await download('Download patches'))).toBe(withoutComments(patches));
    expect(await download('Download report')).toMatch(
      /review of a cluster with \d+ nodes: namespace payments.*Who is evicted in a shortage/s,
    );
  });

  test('and the Capacity tab list the same teams, each with a link to its workloads', async () => {
    const { page } = await openPage(browser, `${service.url}/#/capacity`);
    const table = page.getByRole('table', { name: 'By team' });
    await table.waitFor();
    const teams = await table.getByRole('rowheader').allTextContents();
    expect(teams[0]).toBe('data');
    const { body } = await service.get('/api/v1/workloads?format=html');
    const written = /<h2>By team<.*?<\/table>/s.exec(body)?.[0].match(/(?<=scope="row"[^>]*>)[^<]+/g);
    expect(written).toEqual(teams);
    await table.getByRole('link', { name: 'data' }).click();
    expect(page.url()).toContain('#/workloads?team=data');
  });

  test('is refused for an unknown namespace, with the reason', async () => {
    const { page } = await openPage(browser, `${service.url}/#/workloads?namespace=nowhere`, {
      mayComplain: true,
    });
    await page.getByRole('button', { name: 'Download report' }).click();
    await page.getByText('No download: namespace nowhere has no workloads').waitFor();
  });
});

// These are slow, so they follow the tests of the service, whose series become stale after five minutes.
describe('a recommendation', () => {
  const reports: { report: string; isPlanShown: boolean }[] = [];
  beforeAll(async () => {
    // It would keep refreshing.
    await service.stop();
    const namespaces = new Set(cases.map(([, namespace]) => `--namespace=${namespace}`));
    for (const format of ['wide', 'markdown', 'html']) {
      const flags = [...namespaces, `--output=${format}`];
      reports.push(
        { report: await reviewOutput(cluster, prometheus.url, flags), isPlanShown: true },
        { report: await ofSnapshot(...flags), isPlanShown: false },
      );
    }
  });

  test.each(cases)('is the same in the reports: a workload %s', (_what, namespace, kind, name) => {
    const id = `${namespace}/${kind}/${name}`;
    for (const { report, isPlanShown } of reports) {
      const { isNone, text } = expectedOf(id, isPlanShown);
      const line = report
        .split(/\n|<tr/)
        .find((part) => new RegExp(`^(\\| | .*<th [^>]*>)?${id}[ <]`).test(part));
      expect(line).toMatch(isNone ? /none: / : new RegExp(`\\b${text}\\b`));
    }
  });
});

describe('the review of a snapshot', () => {
  test.each([
    ['table', (text: string) => text.split('\n\n')[0] ?? ''],
    ['markdown', (text: string) => text.split('## Change first')[0] ?? ''],
    ['html', (text: string) => text.split('<h2>')[0] ?? ''],
    ['json', (text: string) => text.split('"cluster"')[0] ?? ''],
  ])('names missing data at the top: %s', async (format, headOf) => {
    const sentence = /A snapshot has no containers, CPU/;
    expect(headOf(await ofSnapshot(`--output=${format}`))).toMatch(sentence);
    expect(await reviewOutput(cluster, prometheus.url, [`--output=${format}`])).not.toMatch(sentence);
  });

  test('names its source in every line of CSV, and missing data at the top of patches', async () => {
    const rows = csvRows(await ofSnapshot('--output=csv'));
    expect(new Set(rows.map(({ source }) => source))).toEqual(new Set(['snapshot']));
    expect(await ofSnapshot('--patch')).toMatch(/^(# .*\n)+# Incomplete: A snapshot has no/);
  });

  test('has only numbers that the review of its Prometheus has, too', () => {
    const whole = new Map(
      fromPrometheus.workloads.map((one) => [`${one.namespace}/${one.workloadKind}/${one.workload}`, one]),
    );
    // A snapshot has no revisions.
    for (const { findings, containers, peakRevisions: _revisions, ...row } of fromSnapshot.workloads) {
      const fuller = whole.get(`${row.namespace}/${row.workloadKind}/${row.workload}`);
      const known = Object.entries(row).filter(([, value]) => value !== null);
      expect(fuller).toMatchObject(Object.fromEntries(known));
      expect(containers).toEqual([]);
      const ids = fuller?.findings.map(({ id }) => id).filter((id) => !unknownToSnapshots.has(id));
      expect(findings.map(({ id }) => id)).toEqual(ids);
    }
    const { nodesNeeded, findings, ...sums } = fromSnapshot.cluster;
    expect(nodesNeeded).toBeNull();
    expect(fromPrometheus.cluster.nodesNeeded).not.toBeNull();
    // A snapshot has no workloads without pods.
    const restingBytes = (sign: number): number =>
      fromPrometheus.workloads
        .filter(({ replicas }) => replicas === 0)
        .reduce((sum, { changeBytes }) => sum + Math.max(0, sign * (changeBytes ?? 0)), 0);
    expect(fromPrometheus.cluster).toMatchObject({
      ...sums,
      freedBytes: sums.freedBytes + restingBytes(-1),
      addedBytes: sums.addedBytes + restingBytes(1),
    });
    expect(fromPrometheus.cluster.findings).toEqual(expect.arrayContaining([...findings]));
    expect(fromSnapshot.nodes).toEqual(fromPrometheus.nodes);
  });
});
