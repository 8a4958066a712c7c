import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { growthStep } from '../../../src/explain/sizing/growth-text.ts';
import type { WebServer } from '../../../src/show/service/listen.ts';
import { settleMs } from '../../../src/show/web/parts/fields.tsx';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { openPage, startBrowser } from './browser.ts';
import { servePage } from './page-server.ts';

const Gi = 2 ** 30;
const pods = Array.from({ length: 60 }, (_, i) =>
  podOf({ name: `checkout-${i}`, usageBytes: Gi / 16, requestBytes: Gi / 16 }),
);
const memory = { capacityBytes: 8 * Gi, allocatableBytes: 7 * Gi, workingSetBytes: 5 * Gi };
const snapshot = snapshotOf([
  nodeOf({ pods, ...memory }),
  nodeOf({ name: 'full', ...memory, conditions: ['DiskPressure'] }),
]);

let browser: Browser;
let server: WebServer;
beforeAll(async () => {
  [browser, server] = await Promise.all([startBrowser(), servePage(() => snapshot)]);
});
afterAll(async () => {
  await browser?.close();
  await server?.close();
});

async function open(hash: string): Promise<Page> {
  const options = { mayComplain: true, viewport: { width: 390, height: 600 } };
  const { page } = await openPage(browser, `${server.url}/#/${hash}`, options);
  page.setDefaultTimeout(10_000);
  return page;
}

it.each(['pods', 'workloads', 'nodes'])(
  'the filter of %s keeps each letter, whatever the pauses',
  async (view) => {
    const page = await open(view);
    const field = page.locator('main').getByRole('searchbox');
    // The page types, because the delay of a remote keyboard is longer than the moments that matter.
    const pauses = [-20, -4, 0, 1, 2, 3, 4, 6, 8, 12, 16, 24, 40, 100].map((ms) => settleMs + ms);
    await field.evaluate(async (input: HTMLInputElement, all) => {
      for (const pauseMs of all) {
        input.value += 'c';
        input.dispatchEvent(new Event('input'));
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    }, pauses);
    const text = 'c'.repeat(pauses.length);
    expect(await field.inputValue()).toBe(text);
    await expect.poll(() => new URL(page.url()).hash).toBe(`#/${view}?search=${text}`);
    await page.goto(`${server.url}/#/${view}`);
    await expect.poll(() => field.inputValue()).toBe('');
  },
);

describe('the form of Simulate', () => {
  const morePodUsage = 'More memory used by pods';

  async function openForm(): Promise<Page> {
    const page = await open('nodes/n1/simulate');
    await page.getByText('The kubelet evicts nothing').waitFor();
    await page.getByLabel('Pod with other values').selectOption('default/checkout-1');
    return page;
  }

  it.each([
    ['Request', '1,5Gi', 'Did you mean 1.5Gi?'],
    ['Request', '1024m', 'Did you mean 1024Mi?'],
    ['Request', '500Gi', 'cannot run on n1, which has 7 GiB for pods'],
    ['Priority', '1.000', 'whole number'],
    [morePodUsage, '-100Gi', 'can use at most 3.8 GiB less'],
    ['Eviction threshold', '100m', 'Did you mean 100Mi?'],
  ])('refuses at %s the text %s, and shows no result', async (label, text, message) => {
    const page = await openForm();
    const field = page.getByLabel(label).first();
    await field.fill(text);
    await page.getByRole('button', { name: 'Simulate' }).click();
    const alert = page.getByRole('alert');
    expect(await alert.textContent()).toContain(message);
    expect(await field.getAttribute('aria-describedby')).toBe(await alert.getAttribute('id'));
    expect(await field.inputValue()).toBe(text);
    await expect.poll(() => field.evaluate((input) => input === document.activeElement)).toBe(true);
    const { y = -1, height = 0 } = (await alert.boundingBox()) ?? {};
    expect([y >= 0, y + height <= 600]).toEqual([true, true]);
    expect(await page.getByRole('region', { name: 'Result' }).count()).toBe(0);
  });

  it('asks for the pod of a value', async () => {
    const page = await openForm();
    await page.getByLabel('Pod with other values').selectOption('');
    await page.getByLabel('Request').fill('1Gi');
    await page.keyboard.press('Enter');
    expect(await page.locator('select:invalid:focus').count()).toBe(1);
    expect(await page.getByLabel('Request').inputValue()).toBe('1Gi');
  });

  it('keeps unsent values while the slider moves, and forgets them on Reset', async () => {
    const page = await openForm();
    await page.getByLabel('Request').fill('1Gi');
    await page.getByLabel(morePodUsage).fill('1Mi');
    await page.getByRole('slider').fill('512');
    await expect.poll(() => page.getByLabel(morePodUsage).inputValue()).toBe('512Mi');
    expect(await page.getByLabel('Request').inputValue()).toBe('1Gi');
    for (const text of ['with an address to reset', 'without one']) {
      await page.getByLabel('Request').fill(text);
      await page.getByRole('link', { name: 'Reset' }).click();
      await expect.poll(() => page.getByLabel('Request').inputValue()).toBe('');
    }
  });

  it('keeps the focus after Enter', async () => {
    const page = await openForm();
    await page.getByLabel(morePodUsage).fill('3100Mi');
    await page.keyboard.press('Enter');
    await page.getByText('The kubelet evicts 1 pod').waitFor();
    expect(await page.locator('input:focus').inputValue()).toBe('3100Mi');
  });

  it('says that it covers only memory', async () => {
    const page = await open('nodes/full/simulate');
    const text = await page.getByRole('region', { name: 'Result' }).textContent();
    expect(text).toMatch(/evicts nothing for memory\..*The node is short of disk/);
  });
});

it('Message names an amount that it cannot read', async () => {
  const page = await open('message');
  await page
    .getByRole('textbox')
    .fill(
      'The node was low on resource: memory. Container app was using 1408MiB, request is 1Gi, has larger consumption of memory.',
    );
  await page.getByRole('button', { name: 'Explain' }).click();
  expect(await page.getByRole('alert').textContent()).toMatch(
    /^"1408MiB" is not an amount that the kubelet writes/,
  );
});

it('the back button returns to the same place in a view', async () => {
  const page = await open('nodes/n1');
  const link = page.getByRole('link', { name: 'checkout-40' }).last();
  await link.scrollIntoViewIfNeeded();
  const scrolled = () => page.evaluate(() => Math.round(scrollY));
  const top = await scrolled();
  expect(top).toBeGreaterThan(1000);
  await link.click();
  await page.getByRole('region', { name: 'Verdict' }).waitFor();
  await page.goBack();
  await expect.poll(scrolled).toBe(top);
});

it('the link from a workload back to the list keeps the filter and the order', async () => {
  const page = await open('workloads?search=checkout-17&sort=-Workload');
  await page.getByRole('table', { name: 'Workloads' }).getByRole('link').first().click();
  await page.getByRole('heading', { level: 1, name: 'default/checkout-17' }).waitFor();
  await page.locator('main').getByRole('link', { name: 'Workloads' }).click();
  await page.getByRole('heading', { level: 1, name: 'Workloads' }).waitFor();
  expect(new URL(page.url()).hash).toBe('#/workloads?search=checkout-17&sort=-Workload');
});

it.each([
  ['status', 'It had 1 eviction'],
  ['probable', 'It probably had 1 eviction'],
])("with the evidence %s, a workload's page says: %s", async (evidence, wantText) => {
  const page = await open('nodes');
  const eviction = {
    namespace: 'default',
    pod: 'checkout-1-x7k2p',
    workload: { kind: 'Deployment', name: 'checkout-1' },
    after: '2023-11-14T20:00:00Z',
    before: '2023-11-14T20:01:00Z',
    evidence,
  };
  await page.route('**/api/v1/evictions?*', (route) => route.fulfill({ json: { evictions: [eviction] } }));
  await page.goto(`${server.url}/#/workloads/default/checkout-1`);
  expect(await page.getByText(/had 1 eviction/).textContent()).toContain(wantText);
});

it.each(['oom_killed', 'fine'])('the page of a growing pod gives its step once: %s', async (state) => {
  const page = await open('nodes');
  const note = `It keeps growing by 1Mi an hour: ${growthStep}.`;
  const pod = await (await fetch(`${server.url}/api/v1/pods/default/checkout-1`)).json();
  const explanation = { ...pod.explanation, whyNoRequest: note, cautions: ['a class is unknown (map it)'] };
  const answers = {
    'pods/default/checkout-1': { ...pod, verdict: { ...pod.verdict, state }, explanation },
    'kills?*': { kills: [], caveats: [], lead: { reason: 'once.', cause: 'Its limit.', fix: note } },
    'workloads?*': {
      workloads: [],
      advice: { step: 'Keeps growing', note, answers: null, requestBytes: null },
    },
  };
  for (const [path, json] of Object.entries(answers))
    await page.route(`**/api/v1/${path}`, (route) => route.fulfill({ json }));
  await page.goto(`${server.url}/#/pods/default/checkout-1`);
  await page.getByRole('link', { name: 'Keeps growing' }).waitFor();
  if (state === 'oom_killed') await page.getByRole('link', { name: 'All kills' }).waitFor();
  expect(await page.getByText(growthStep).count()).toBe(1);
  expect(await page.locator('main').textContent()).toContain('A class is unknown (map it).');
  await page.close();
});
