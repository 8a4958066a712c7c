/** Finds every kind of decision on the page, and copies and follows its answers. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { decisionKinds } from '../../../src/explain/decisions/decision.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';
import { seriesOfDecisions } from '../review-capacity/decisions.ts';
import { nowMs, releases, storeOf } from '../review-capacity/month.ts';
import { expectReadableAtEveryWidth } from './widths.ts';

const axeSource = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-decisions-'));
const names = decisionKinds.map((kind) => kind.replace('_', '-'));
const labels = ['Yes', 'No'] as const;
const longName = 'customer-notifications/transactional-email-template-renderer-worker';

let prometheus: TestPrometheus;
let browser: Browser;
let service: TestService;
let review: ReviewJson;

const selector = (store: string): string => `--prometheus.selector=store="${store}"`;

async function serve(store: string, ...flags: string[]): Promise<TestService> {
  const started = await startServiceAt(nowMs, prometheus.url, [
    selector(store),
    '--refresh.interval=5s',
    ...flags,
  ]);
  const isPlanned = async (): Promise<boolean> => {
    const { plan, workloads } = await started.json<WorkloadList>('/api/v1/workloads');
    return !!plan && workloads.every((row) => !row.isPlanPending && row.savingReason !== 'little_evidence');
  };
  await vi.waitUntil(isPlanned, { timeout: 60_000, interval: 500 });
  return started;
}

async function open(hash: string, { url } = service): Promise<Page> {
  const permissions = ['clipboard-read', 'clipboard-write'];
  const { page } = await openPage(browser, `${url}/${hash}`, { permissions });
  return page;
}

async function copied(page: Page, label: string): Promise<string> {
  const answer = page.getByRole('region', { name: label, exact: true });
  await answer.getByRole('button', { name: /^Copy / }).click();
  await answer.getByRole('button', { name: 'Copied' }).waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

async function download(page: Page, name: string): Promise<string> {
  const [file] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name }).click(),
  ]);
  return readFileSync(await file.path(), 'utf8');
}

const listed = (page: Page): Promise<string[]> => page.locator('tbody th a').allTextContents();
const namesIn = (text: string): string[] => names.filter((name) => new RegExp(`[,/]${name}\\b`).test(text));
const withoutSource = (command = ''): string => command.replace(/ '?--prometheus\.\S+/g, '');

function* allSeries() {
  yield* seriesOfDecisions();
  const pods = [
    ...releases(longName, {}, [20, 1600], [15, 3400], [13, 1600]),
    ...releases('shop/oversized', {}, [20, 1000]),
  ];
  yield* storeOf({ labels: { store: 'short' }, pods, hasOwners: true, from: 20 });
}

beforeAll(async () => {
  [prometheus, browser] = await Promise.all([
    startPrometheusWith(allSeries(), { blockDays: 80 }),
    startBrowser(),
  ]);
  const command = ['review', '-o', 'json', `--prometheus.url=${prometheus.url}`, selector('asked')];
  [service, review] = await Promise.all([serve('asked'), commandOutput(nowMs, command).then(JSON.parse)]);
});
afterAll(async () => {
  folder.remove();
  await browser?.close();
  await service?.stop();
  await prometheus?.stop();
});

test.each(names)('the page of %s asks once, and copies the answers of the terminal', async (name) => {
  const { question = '', answers = [] } =
    review.workloads.find(({ workload }) => workload === name)?.decision ?? {};
  const page = await open(`#/workloads/shop/${name}`);
  await page.getByRole('heading', { name: `Open decision ${question}` }).waitFor();
  expect(answers).toHaveLength(2);
  for (const { label, copy } of answers)
    expect(withoutSource(await copied(page, label))).toBe(withoutSource(copy?.text));
  const text = await page.locator('main').innerText();
  expect(text.split(question)).toHaveLength(2);
  for (const { risk, copy } of answers) {
    expect(text).toContain(risk);
    expect(text.split(copy?.place ?? '')).toHaveLength(2);
  }
  await page.getByRole('table', { name: 'Pods' }).locator('tbody th a').first().click();
  await page.getByRole('link', { name: question }).click();
  await page.getByRole('region', { name: 'Decision' }).waitFor();
});

test.each(labels)('each decision is gone once the service has the entry of the answer %s', async (label) => {
  const page = await open('#/');
  const entries = new Map<string, string>();
  for (const name of names) {
    await page.goto(`${service.url}/#/workloads/shop/${name}`);
    await page.getByRole('heading', { level: 1, name }).waitFor();
    await page.getByText(`workload: shop/${name},`).first().waitFor();
    const text = await copied(page, label);
    if (text.startsWith('- {')) entries.set(name, text.replace('""', '"<b>load test</b>"'));
  }
  expect(entries.size).toBeGreaterThanOrEqual(3);
  const settings = join(folder.path, `${label}.yaml`);
  writeFileSync(settings, ['review.exception:', ...entries.values()].join('\n  '));
  // In this store, the commands of the other answers were followed.
  const restarted = await serve(label === 'Yes' ? 'patched' : 'asked', `--config.file=${settings}`);
  onTestFinished(() => restarted.stop());
  await page.goto(`${restarted.url}/#/workloads?only=decisions`);
  await page.getByText('No workloads match.').waitFor();
  await page.getByRole('combobox', { name: 'State' }).selectOption('All states');
  await expect.poll(() => listed(page)).toHaveLength(6);
  if (label === 'No') {
    await page.goto(`${restarted.url}/#/workloads/shop/earlier-peak`);
    await page.getByRole('img', { name: /^Daily peaks: up to 1600Mi\. Gray bars are skipped/ }).waitFor();
    await page.getByText(/It used 3400Mi on the skipped days, .*: <b>load test<\/b>\./).waitFor();
    expect(await page.locator('main').innerText()).not.toMatch(/monthly peak|Open decision/);
  }
  await page.close();
});

test.each(['#/', '#/capacity'])(
  '%s counts the decisions, and lists the largest effect first',
  async (hash) => {
    const page = await open(hash);
    await page.getByRole('link', { name: '6 open decisions' }).click();
    await expect.poll(() => page.locator('tbody').getByText('Open decision').count()).toBe(6);
    const effects = (await listed(page)).map(
      (name) =>
        review.workloads.find(({ workload }) => `shop/${workload}` === name)?.decision?.effectBytes ??
        Number.NaN,
    );
    expect(effects).toHaveLength(6);
    expect(effects).toEqual(effects.toSorted((a, b) => b - a));
  },
);

test('a row of unused memory leads to its workloads, and the downloads hold only those', async () => {
  const page = await open('#/capacity');
  await page
    .getByRole('row', { name: /an earlier peak/ })
    .getByRole('link', { name: '1 workload' })
    .click();
  await expect.poll(() => listed(page)).toEqual(['shop/earlier-peak']);
  expect(namesIn(await download(page, 'Download CSV'))).toEqual(['earlier-peak']);
  expect(namesIn(await download(page, 'Download patches'))).toEqual(['earlier-peak']);
  expect(await download(page, 'Download report')).toContain('with unused memory: an earlier peak');
  await page.getByRole('combobox', { name: 'State' }).selectOption('All states');
  await expect.poll(() => listed(page)).toHaveLength(6);
});

test('with 20 days, each page that offers a cut warns once, and "ready" leads to its patch', async () => {
  const short = await serve('short');
  onTestFinished(() => short.stop());
  const page = await open('#/', short);
  const pages = {
    '#/workloads/shop/oversized': 'days without data',
    '#/workloads': 'come back?',
    [`#/workloads/${longName}`]: 'without that peak 1',
    '#/capacity': 'By namespace',
  };
  for (const [hash, text] of Object.entries(pages)) {
    await page.goto(`${short.url}/${hash}`);
    await page.getByText(text).first().waitFor();
    expect(
      (await page.locator('main').innerText()).match(/a monthly peak may be missing/g),
      hash,
    ).toHaveLength(1);
  }
  await page
    .getByRole('row', { name: /choose Download patches/ })
    .getByRole('link')
    .click();
  await expect.poll(() => listed(page)).toEqual(['shop/oversized']);
  const patches = await download(page, 'Download patches');
  expect(patches).toContain('name: oversized');
  expect(patches).not.toContain('renderer');

  await page.goto(`${short.url}/#/workloads/${longName}`);
  await page.getByRole('img', { name: /^Daily peaks: up to 3400Mi/ }).waitFor();
  await page.evaluate(axeSource);
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    expect(await page.evaluate('axe.run().then(({ violations }) => violations.map(({ id }) => id))')).toEqual(
      [],
    );
  }
  await expectReadableAtEveryWidth(page);
});
