import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { hourMs } from '../../../demo/cluster/units.ts';
import { readableBytes } from '../../../src/base/foundation/byte-text.ts';
import { planStatuses } from '../../../src/explain/sizing/plan-entry.ts';
import { isEvidenceMissing } from '../../../src/rank/cluster/pools/pool-figures.ts';
import type { DangerList } from '../../../src/show/answers/incidents/dangers.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import type { EvictionList, PastEviction } from '../../../src/show/answers/incidents/past.ts';
import { poolTable } from '../../../src/show/answers/pools/pool-table.ts';
import type { PoolList } from '../../../src/show/answers/pools/pools.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { repositoryWith } from '../../plan/repository/sample-repository.ts';
import { type SessionResult, startSession } from '../../show/cli/session.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { dueFlags, type ReviewJson, reviewOutput } from '../../support/review.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';

const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);

let prometheus: TestPrometheus;
let service: TestService;
let review: ReviewJson;
let browser: Browser;

beforeAll(async () => {
  const { nowMs } = cluster;
  prometheus = await startPrometheusWith(
    seriesOf(cluster, { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * 60_000 }),
  ).then(remembering);
  review = JSON.parse(await output('--output=json'));
  service = await startServiceAt(nowMs, prometheus.url, [
    `--priority-classes=${classes.join(',')}`,
    ...dueFlags,
    '--refresh.interval=1h',
  ]);
  await service.statusWhen(({ data }) => (data?.windowCoverageRatio ?? 0) > 0);
  await vi.waitUntil(async () => (await service.json<WorkloadList>('/api/v1/workloads')).plan, {
    timeout: 120_000,
    interval: 200,
  });
  browser = await startBrowser();
});
afterAll(async () => {
  await browser?.close();
  await service?.stop();
  await prometheus?.stop();
});

type Row = Pick<WorkloadList['workloads'][number], 'namespace' | 'workload' | 'replicas' | 'status'>;

function statusesOf(rows: readonly Row[]): Record<string, string> {
  const listed = rows.filter(({ replicas, status }) => replicas > 0 && status !== null);
  return Object.fromEntries(listed.map((row) => [`${row.namespace}/${row.workload}`, String(row.status)]));
}

const output = (...flags: string[]): Promise<string> =>
  reviewOutput(cluster, prometheus.url, [...flags, ...dueFlags]);
const freed = (): string => readableBytes(review.plan?.freedBytes ?? Number.NaN);
const added = (): string => readableBytes(review.plan?.addedBytes ?? Number.NaN);

async function run(
  words: readonly string[],
  { isTerminal = false, nowMs = cluster.nowMs, columns = 200 } = {},
): Promise<SessionResult> {
  const environment = { NO_COLOR: '1', PATH: process.env.PATH ?? '' };
  const session = startSession({ nowMs, environment, isTerminal, ...(isTerminal && { columns }) });
  const result = await session.run(
    ...words,
    `--prometheus.url=${prometheus.url}`,
    `--priority-classes=${classes.join(',')}`,
    ...dueFlags,
  );
  session.end();
  return result;
}

const screen = async (...words: string[]): Promise<string> => (await run(words, { isTerminal: true })).stdout;
const shortUnits = (text: string): string => text.replaceAll(/(?<=\d)\s([MG]i)B/g, '$1');

async function pageWith(hash: string, text: string): Promise<Page> {
  const { page } = await openPage(browser, `${service.url}/${hash}`, {
    viewport: { width: 1280, height: 5000 },
  });
  await expect.poll(() => page.locator('main').textContent()).toContain(text);
  return page;
}

/** The status of each workload in the rows of a table, whose first cell is its name. */
function statusesIn(rows: readonly (readonly string[])[]): Record<string, string> {
  return Object.fromEntries(
    rows.flatMap(([name = '', ...cells]) => {
      const [id] =
        [...Object.entries(planStatuses), ['ready', 'Raise'] as const, ['ready', 'Lower'] as const].find(
          ([, title]) => cells.some((cell) => cell.trim().startsWith(title)),
        ) ?? [];
      return id === undefined ? [] : [[name.trim().replace(/\/[A-Z]\w+\//, '/'), id]];
    }),
  );
}

const markdownRows = (text: string): string[][] =>
  (text.match(/^\| .*/gm) ?? []).map((line) => line.split('|').slice(1));

/** A repository with the manifest of every workload that the plan patches, and of leaks. */
function repositoryOfPlan(): string {
  const amounts = (bytes: number | undefined) => (bytes ? { memory: `${bytes / 2 ** 20}Mi` } : undefined);
  const files = review.workloads
    .filter(({ plannedRequestBytes, status }) => plannedRequestBytes !== null || status === 'fix_the_code')
    .map(({ namespace, workloadKind: kind, workload: name, containers }) => {
      const specs = (isSidecar: boolean) =>
        containers
          .filter((one) => one.isSidecar === isSidecar)
          .map((one) => ({
            name: one.name,
            image: name,
            ...(isSidecar && { restartPolicy: 'Always' }),
            resources: { requests: amounts(one.requestBytes), limits: amounts(one.limitBytes) },
          }));
      const spec = { template: { spec: { initContainers: specs(true), containers: specs(false) } } };
      const own =
        kind === 'CronJob'
          ? { apiVersion: 'batch/v1', spec: { jobTemplate: { spec } } }
          : { apiVersion: 'apps/v1', spec };
      return [`${namespace}-${name}.yaml`, stringify({ kind, metadata: { namespace, name }, ...own })];
    });
  return repositoryWith(Object.fromEntries(files));
}

describe('the pools of the demo cluster', () => {
  test('have three verdicts', () => {
    expect(new Set(review.capacity?.[0]?.pools.flatMap(({ verdict }) => verdict ?? [])).size).toBe(3);
  });

  test('are the same in the API and in the metrics', async () => {
    await expect
      .poll(async () => (await service.json<PoolList>('/api/v1/pools')).capacity)
      .toEqual(review.capacity);
    const { body } = await service.get('/metrics');
    for (const one of review.capacity?.[0]?.pools ?? []) {
      const isKnown = (spareNodes: number | null | undefined): boolean =>
        (!one.isAutoscaled && spareNodes === 0) || !isEvidenceMissing({ kind: one.removalLimit.kind });
      const series = body.matchAll(new RegExp(`^evictrank_pool_(\\w+)\\{pool="${one.pool}"\\} (.*)`, 'gm'));
      expect(Object.fromEntries([...series].map(([, name, value]) => [name, Number(value)]))).toEqual({
        nodes: one.nodes,
        memory_allocatable_bytes: one.allocatableBytes,
        memory_requests_bytes: one.requestedBytes,
        memory_usage_bytes: one.usageBytes,
        memory_peak_ratio: expect.closeTo(one.peakRatio ?? 0, 3),
        plan_requests_bytes: one.plannedBytes,
        spare_nodes: one.spareNodesNow ?? undefined,
        busiest_spare_nodes: one.spareNodes ?? undefined,
        memory_peak_requests_ratio: expect.closeTo(one.peakRequestedRatio ?? 0, 3),
        plan_spare_nodes: one.plannedSpareNodesNow ?? undefined,
        removable_nodes: isKnown(one.spareNodes) ? one.removableNodes.length : undefined,
        removable_nodes_after_plan: isKnown(one.plannedSpareNodes)
          ? one.removableNodesAfterPlan.length
          : undefined,
        evictions: one.evictions,
      });
    }
  });

  test('open the terminal, Markdown, the report and the page with the same figures', async () => {
    const { columns, rows } = poolTable(review.capacity ?? []);
    const bare = (text: string): string => shortUnits(text).replaceAll(/<[^>]*>|[\s|\\]/g, '');
    const page = await pageWith('#/capacity', 'Can remove');
    const views = [
      await screen('review'),
      // The rest of the page for a manager comes between the summary and the pools.
      (await output('--output=markdown')).replace(
        /- Evictions: .*?\n(?=- System|\n##)|## Open decisions.*## Pools/gs,
        '',
      ),
      (await output('--output=html'))
        .split('<body>')[1]
        ?.replace(/<li>Evictions: .*?<\/li>(?=<li>System|<\/ul>)|Open decisions.*?<hr/gs, '<'),
      await page.locator('main').textContent(),
    ];
    const words = [...(review.capacity?.[0]?.summary ?? []), ...rows.flatMap(({ advice }) => advice ?? [])];
    expect(words.length).toBeGreaterThan(3);
    for (const view of views)
      for (const part of [...words, ...rows.map((row) => columns.map(({ text }) => text(row)).join(' '))])
        expect(bare(view ?? '').slice(0, 1600)).toContain(bare(part));
    expect(await screen('review', '-n', 'media')).not.toContain('POOL');
  });

  test('have the same nodes in the CLI and behind their link in the web UI', async () => {
    const { stdout } = await run(['nodes', '--output=csv']);
    const names = stdout.match(/^[^,\n]+(?=,.*,system$)/gm) ?? [];
    expect(names).toHaveLength(3);
    const page = await pageWith('#/capacity', 'Can remove');
    await page.getByRole('link', { name: 'Nodes of system' }).click();
    await expect
      .poll(async () => new Set(await page.locator('tbody th a').allTextContents()))
      .toEqual(new Set(names));
  });
});

describe('the plan for the demo cluster', () => {
  test('raises the request of a leak only if asked', async () => {
    expect(await output('-n', 'search', '--patch')).not.toContain('name: indexer');
    expect(await output('-n', 'search', '--patch', '--include-leaks')).toContain('name: indexer');
  });

  test('tells ready changes from the others', () => {
    expect(statusesOf(review.workloads)).toMatchObject({
      'analytics/report-builder': 'ready',
      'media/transcoder': 'needs_decision',
      'search/indexer': 'fix_the_code',
      'media/captions': 'unsafe',
    });
  });

  test('is the same in the API', async () => {
    const list = await service.json<WorkloadList>('/api/v1/workloads?include=idle');
    expect(statusesOf(list.workloads)).toEqual(statusesOf(review.workloads));
    expect({ ...list.plan, costs: null }).toEqual(review.plan);
  });

  test('is the same in the metrics', async () => {
    const { body } = await service.get('/metrics');
    const series = body.matchAll(
      /^evictrank_workload_plan_status\{namespace="(.*?)".*workload="(.*?)",status="(.*?)"/gm,
    );
    const statuses = [...series].map(([, namespace, name, status]) => [`${namespace}/${name}`, status]);
    expect(Object.fromEntries(statuses)).toEqual(statusesOf(review.workloads));
    const changes = [...body.matchAll(/^evictrank_workload_plan_change_bytes\{.*\} (.*)/gm)].map(
      ([, bytes]) => Number(bytes),
    );
    const sum = (sign: number): number => changes.reduce((all, bytes) => all + Math.max(0, sign * bytes), 0);
    expect(review.plan).toMatchObject({ patched: changes.length, freedBytes: sum(-1), addedBytes: sum(1) });
  });

  test.each(['--output=table', '--output=markdown', '--output=html', '--patch', '--price-per-gib=4'])(
    'has the same totals with %s',
    async (flag) => {
      const text = (await output(flag)).replaceAll(/[\s#]+/g, ' ');
      expect(shortUnits(text)).toMatch(new RegExp(shortUnits(`frees ${freed()}.{0,40} and adds ${added()}`)));
    },
  );

  test('is one screen, to which options only append', async () => {
    const short = (await screen('review')).replace(/\nAdd --verbose .*\n$/, '');
    expect(short).toContain(shortUnits(`That frees ${freed()} and adds ${added()}`));
    const { stdout: narrow } = await run(['review'], { isTerminal: true, columns: 100 });
    // Two more lines give the limits of the data: what was not checked, and how many days a lower request covers.
    const withAllFacts = narrow
      .replace(/^Not checked: .*\n/m, '')
      .replace(/^note +Lower requests cover .*\n/m, '');
    expect(withAllFacts.trimEnd().split('\n').length, narrow).toBeLessThanOrEqual(40);
    const wordsOf = (text: string): string => text.split(/\s+/).join(' ');
    expect(wordsOf(await screen('review', '--sort=name')).slice(0, wordsOf(short).length)).toBe(
      wordsOf(short),
    );
    // With --verbose, the list of changes grows in place.
    const verbose = await screen('review', '--verbose');
    expect(verbose).toContain(short.slice(0, short.indexOf('\nWORKLOAD')));
    expect(verbose).not.toContain('Not shown');
    const priced = await screen('review', '--price-per-gib=4EUR');
    expect(
      wordsOf(
        priced.replaceAll(
          /,\s[\d.,]+\sEUR\sa\smonth| \([\d.,]+\sEUR\sa\smonth\)|^Pods request [^:]*:[\s\S]*?\.$/gm,
          '',
        ),
      ),
    ).toContain(wordsOf(short));
  });

  test('lists ready changes and the end of OOM kills on the screen, and counts the others', async () => {
    const text = await screen('review');
    const statuses = statusesOf(review.workloads.map((row) => ({ ...row, replicas: 1 })));
    const names = text.match(/(?<=^ {2})\S+(?= .*→)/gm) ?? [];
    expect(names.filter((name) => statuses[name] !== 'ready')).toEqual(['media/transcoder']);
    const rest = /^Not shown: [^.]*/m.exec(text)?.[0].replace(/\S+, which keeps growing/, '1') ?? '';
    const hidden = (rest.match(/\d+/g) ?? []).reduce((sum, number) => sum + Number(number), 0);
    expect(text.match(/^ {2}\S+\//gm)).toHaveLength(Object.keys(statuses).length - hidden);
  });

  test('has a flag below its apply line that sets the amount that the screen and the page show', async () => {
    const text = await screen('review', '-n', 'media', 'transcoder');
    const [, amount] = /→ (\d+Mi)/.exec(text) ?? [];
    const [, words = '', flag = ''] =
      /^apply +kubectl evictrank review (.*) --write.*\n +Add (\S+)/m.exec(text) ?? [];
    expect(words).toBe('-n media transcoder');
    const patch = await output(...words.split(' '), flag, '--patch');
    expect(patch).toContain(`request 384Mi → ${amount}, limit 512Mi → ${amount}`);
    await pageWith('#/workloads?search=transcoder', `it needs ${amount} per pod`);
  });

  test('has the same table of namespaces in Markdown and on the Capacity tab', async () => {
    const page = await pageWith('#/capacity', 'By namespace');
    const rows = await page
      .getByRole('table', { name: 'By namespace' })
      .getByRole('row')
      .evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent ?? '')));
    const section = (await output('--output=markdown')).split('\n## ').find((part) => part.startsWith('By '));
    const figures = (cells: readonly string[]): string[] => cells.slice(0, 5).map((cell) => cell.trim());
    const written = markdownRows(section ?? '')
      .map(figures)
      .filter(([name]) => name !== '---');
    expect(rows.map(figures)).toEqual(written);
    expect(rows[1]?.[0]).toBe('analytics');
  });

  test('has the same totals in Capacity, Workloads, the report and the patches, with a job between its runs', async () => {
    const job = review.workloads.find(({ workload }) => workload === 'hourly-etl');
    expect(job).toMatchObject({ replicas: 0, status: 'ready' });
    const amount = readableBytes(Number(job?.plannedChangeBytes));
    const plain = (text: string | null): string => shortUnits(text ?? '').replaceAll(/<[^>]*>|[\s#]/g, '');
    const textOf = async (hash: string, text: string): Promise<string> =>
      plain(await (await pageWith(hash, text)).locator('main').textContent());
    const capacity = await pageWith('#/capacity', 'By namespace');
    const row = capacity.getByRole('table', { name: 'By namespace' }).getByRole('row', { name: /^batch/ });
    const inBatch = review.workloads.filter(({ namespace }) => namespace === 'batch');
    const addedInBatch = readableBytes(
      inBatch.reduce((sum, one) => sum + Math.max(0, Number(one.plannedChangeBytes)), 0),
    );
    expect(plain(await row.textContent()), `with ${amount} of the job`).toContain(plain(addedInBatch));
    expect(await textOf('#/workloads?namespace=batch', 'added by')).toContain(
      plain(`${addedInBatch} added by`),
    );
    const figures = plain(`${freed()} freed by the patches ${added()} added by the patches`);
    expect(await textOf('#/workloads', 'added by')).toContain(figures);
    expect(plain((await service.get('/api/v1/workloads?format=html')).body)).toContain(figures);
    expect(plain((await service.get('/api/v1/workloads?format=patch')).body)).toContain(
      plain(`frees ${freed()} of requests and adds ${added()}`),
    );
  });

  test('has a report that does not scroll sideways at 1,280 pixels', async () => {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    await page.setContent(await output('--output=html'));
    const excess = await page
      .locator('html, .workloads')
      .evaluateAll((all) => all.map((box) => box.scrollWidth - box.clientWidth));
    expect(excess).toEqual([0, 0]);
  });

  test.each([60, 80, 100])('keeps its reasons on a terminal of %i columns', async (columns) => {
    const terminal = { isTerminal: true, columns };
    const stdout =
      (await run(['review'], terminal)).stdout +
      (await run(['review', 'indexer', 'captions'], terminal)).stdout;
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /search\/indexer .{0,30}OOM kills; it keeps growing by \d+Mi an hour.*media\/captions .{0,30}a lower request would /,
    );
    expect(stdout.split('\n').filter((line) => line.length > columns && !line.includes('kubectl'))).toEqual(
      [],
    );
  });

  test('has the same statuses in a pipe, in Markdown and in the HTML report', async () => {
    const html = (await output('--output=html')).split('<tr').map((row) =>
      row
        .split(/<t[dh]\b[^>]*>/)
        .slice(1)
        .map((cell) => cell.replaceAll(/<[^>]*>/g, '')),
    );
    const piped = ((await output('--output=wide')).match(/^\w+\S*\/.*/gm) ?? []).map((line) =>
      // A pipe keeps the released title.
      line.replace('Fix the code', planStatuses.fix_the_code).split(/ {2,}/),
    );
    const all = statusesOf(review.workloads.map((row) => ({ ...row, replicas: 1 })));
    for (const rows of [piped, markdownRows(await output('--output=markdown')), html])
      expect(statusesIn(rows)).toEqual(all);
  });

  test('is the same on the page, which advises no cut that is unsafe', async () => {
    const page = await pageWith('#/workloads', 'freed by the patches');
    await page.locator('tbody tr[aria-rowindex]').first().waitFor();
    const rows = await page
      .locator('tbody tr[aria-rowindex]')
      .evaluateAll((all) =>
        all.map((row) =>
          ['a', '[data-label="New request"]', '[data-label=Status]'].map(
            (part) => row.querySelector(part)?.textContent ?? '',
          ),
        ),
      );
    expect(statusesIn(rows)).toEqual(statusesOf(review.workloads.map((row) => ({ ...row, replicas: 1 }))));
    const figures = (await page.locator('.figures').textContent())?.replaceAll(/\s/g, ' ');
    expect(figures).toContain(`${freed()} freed by the patches${added()} added by the patches`);
    expect(rows.find(([name]) => name === 'media/captions')?.join()).toMatch(
      /no patch,UnsafeA lower request would /,
    );
    expect(rows.filter(([, amount]) => amount?.endsWith('Mi'))).toHaveLength(review.plan?.patched ?? 0);
    const widths = await page
      .getByRole('table', { name: 'Workloads' })
      .getByRole('columnheader')
      .evaluateAll((all) => all.map((one) => one.clientWidth));
    expect(widths.at(-1), 'the reasons have room').toBeGreaterThan(250);
  });

  test('is the same in the pull request, which claims no peak that a leak or a limit cuts off', async () => {
    const { stdout, stderr } = await run(['review', '--write', repositoryOfPlan()]);
    const patched = review.workloads.filter(({ plannedRequestBytes }) => plannedRequestBytes !== null);
    expect(statusesIn(markdownRows(stdout)), stderr).toEqual({
      ...statusesOf(patched),
      'batch/hourly-etl': 'ready',
    });
    expect(stdout.split('\n')[0]).toBe(
      `# Change the memory of ${patched.length} workloads: add ${added()}, free ${freed()}`,
    );
    const covered = patched.filter(
      ({ workload, requestBytes, peakBytes, plannedRequestBytes }) =>
        !['indexer', 'transcoder'].includes(workload) &&
        Number(requestBytes) < Number(peakBytes) &&
        Number(peakBytes) <= Number(plannedRequestBytes),
    );
    expect(stdout).toContain(`cover the peak of ${covered.length} workloads`);
    expect(stdout.match(/^.*search\/Deployment\/indexer/gm)).toEqual(['- search/Deployment/indexer']);
    expect(stdout).toContain('## Not in this pull request\n\n- search/Deployment/indexer: it keeps growing');
    expect(stdout).toMatch(/^\| media\/Deployment\/transcoder .* Needs a decision \| killed at .*512Mi/m);
    expect(stdout).not.toContain('media/Deployment/captions');
    expect(stderr).toMatch(/^Unsafe:\n {2}- media\/Deployment\/captions: a lower request would /m);
  });

  test.each(['indexer', 'transcoder'])(
    'gives the pull request for %s alone no title that promises a cure',
    async (name) => {
      const { stdout } = await run(['review', name, '--include-leaks', '--write', repositoryOfPlan()]);
      expect(stdout.split('\n')[0]).toMatch(/^# Raise the memory of 1 workload: add /);
      expect(stdout).not.toContain('cover the peak');
      expect(stdout).not.toContain('Confidence: high');
    },
  );

  test('has one line about data gaps, and none about other namespaces', async () => {
    const { stderr } = await run(['review', '-n', 'search']);
    expect(stderr).toMatch(
      /^(evictrank: \d+ data gaps?: kubectl evictrank check --prometheus.url=.* --priority-classes=\S+\n)?$/,
    );
  });

  test('keeps its statuses in a review of one namespace', async () => {
    const media: ReviewJson = JSON.parse(await output('--namespace=media', '--output=json'));
    expect(statusesOf(media.workloads)).toEqual(
      statusesOf(review.workloads.filter(({ namespace }) => namespace === 'media')),
    );
  });
});

describe('the command and the page agree', () => {
  test('on the cause of a kill', async () => {
    const { kills } = await service.json<KillList>('/api/v1/kills?namespace=media&name=transcoder');
    const listed: KillList = JSON.parse(
      (await run(['evictions', '--kills', 'media/transcoder', '-ojson'])).stdout,
    );
    expect(listed.kills.map(({ cause }) => cause)).toEqual(kills.map(({ cause }) => cause));
    expect(kills[0]?.cause).toBe('limit');
    const page = await pageWith('#/workloads/media/transcoder', 'OOM-KILLED');
    const texts = [
      await screen('media/transcoder'),
      await screen('evictions', 'media/transcoder'),
      await screen(),
      String(await page.locator('main').textContent()),
    ];
    for (const text of texts)
      expect(shortUnits(text).replaceAll(/\s+/g, ' ')).toContain('It reached its memory limit of 512Mi');
  });

  test('that growth needs its owner, not a higher limit', async () => {
    const page = await pageWith('#/workloads/search/indexer', 'OOM-KILLED');
    const killed = await screen('evictions', 'search/indexer');
    expect(killed).toMatch(/^OOM-KILLED: search\/indexer/);
    for (const text of [
      killed,
      await screen('search/indexer'),
      String(await page.locator('main').textContent()),
    ]) {
      expect(text).toMatch(/keeps growing.*(whether it is a leak|Is its growth a leak\?)/s);
      // Only the answer that it is no leak needs a higher limit.
      expect(text.replace(/a\s+bound\.\s+Raise/, '')).not.toMatch(/raise|--limits=/i);
    }
  });

  test('that a pod before its OOM kill is in more danger than a steady one', async () => {
    const { dangers } = await service.json<DangerList>('/api/v1/dangers');
    expect(dangers.map(({ subject, when }) => `${subject} ${when}`)).toEqual(
      expect.arrayContaining(['search/indexer soon', 'data/redis-cache steady']),
    );
    const page = await pageWith('#/pods', 'redis-cache');
    for (const text of [
      (await run(['pods', '-o', 'wide'])).stdout,
      (await page.locator('tbody tr > :first-child').allTextContents()).join('\n'),
    ]) {
      const names = text.match(/^\w+\/\S+/gm) ?? [];
      const placeOf = (start: string): number => names.findIndex((name) => name.startsWith(start));
      expect(placeOf('media/thumbnailer')).toBe(0);
      expect(placeOf('search/indexer')).toBe(1);
      expect(placeOf('data/redis-cache')).toBeGreaterThan(placeOf('media/captions'));
    }
  });

  test('on what would have prevented an eviction, whenever it is asked', async () => {
    const { evictions } = await service.json<EvictionList>('/api/v1/evictions?namespace=media');
    const earlierMs = cluster.nowMs - 50 * 60_000;
    const { pod } = evictions.find((one) => Date.parse(one.before) < earlierMs) ?? {};
    const { remedies } = await service.json<PastEviction>(`/api/v1/evictions/media/${pod}`);
    expect(remedies[0]).toMatch(/^Find and limit the system service /);
    for (const nowMs of [earlierMs, cluster.nowMs]) {
      const { stdout, stderr } = await run(['evictions', `media/${pod}`], { nowMs });
      expect(stdout).toMatch(/^EVICTED: /);
      expect(stdout).toContain(`prevent  ${shortUnits(remedies[0] ?? '')}\n`);
      expect(stderr).not.toContain('PriorityClass values');
    }
  });

  test('on the recent evictions from a node', async () => {
    const [, pods] = /^evicted +(\d+ pods?)/m.exec(await screen('ip-10-0-1-61')) ?? [];
    await pageWith('#/nodes/ip-10-0-1-61', `${pods} evicted in the last hour`);
  });
});

test('--at has the same screen, in the past tense and without a step', async () => {
  const node = await screen('ip-10-0-1-61', '--at=-1m');
  expect(node).toMatch(/^EVICTING: ip-10-0-1-61 at .* UTC, out of memory\.\ncause +system services/);
  expect(node).toMatch(/^ ?# +EVICTION ORDER /m);
  const overview = await screen('--at=-1m');
  expect(overview).toMatch(/^\d+ dangers at .* UTC\. \d+ of 16 nodes (was|were) evicting pods\./);
  const pod = await screen('search/indexer', '--at=-1m');
  expect(pod).toMatch(/^OOM KILL IN .* at .* UTC/);
  for (const text of [node, overview, pod]) expect(text).not.toMatch(/kubectl|\bnow\b/);
});

test('pods --peaks fits a terminal of 80 columns', async () => {
  const { stdout } = await run(['pods', '--peaks'], { isTerminal: true, columns: 80 });
  expect(stdout).toMatch(/^POD .*PEAK\/REQUEST +(WORKLOAD +)?QOS +GROUP +RANK +PEAK\b/m);
  expect(stdout.split('\n').filter((line) => line.length > 80 && !line.startsWith('kubectl '))).toEqual([]);
});
