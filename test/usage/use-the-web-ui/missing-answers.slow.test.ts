/** No view looks final while one of its requests is late, or has failed. */
import type { Page, Route } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { startDemoPage } from './demo-page.ts';

let demo: Awaited<ReturnType<typeof startDemoPage>>;
beforeAll(async () => {
  demo = await startDemoPage();
});
afterAll(() => demo?.stop());

const seedNode = `#/nodes/${caseNodes.seed}`;
const cause = 'refused by the test';
const isRequest = (url: URL): boolean => url.pathname.includes('/api/') && !url.pathname.endsWith('/status');
const loadingIn = (page: Page) => page.getByText(/^Loading .*…$/);
const settled = (page: Page): Promise<void> => expect.poll(() => loadingIn(page).count()).toBe(0);

async function blankPage(): Promise<Page> {
  const page = await demo.open('#/none', 'Page not found', { mayComplain: true });
  onTestFinished(() => page.close());
  await page.getByText(/^Data .* old/).waitFor();
  return page;
}

/** Shows a view anew, without loading the page's script again. */
async function show(page: Page, hash: string): Promise<void> {
  await page.goto(`${demo.service.url}/#/none`);
  await page.getByText('Page not found').waitFor();
  await page.goto(`${demo.service.url}/${hash}`);
  await page.getByText('Page not found').waitFor({ state: 'detached' });
}

/** Holds the requests for an address back, and returns the function that fails them. */
async function hold(
  page: Page,
  isHeld: (url: URL) => boolean,
): Promise<{ asked: Promise<void>; fail(): void }> {
  const [asked, failure] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const json = { status: 502, title: 'Bad Gateway', detail: cause };
  await page.route(isHeld, async (route: Route) => {
    asked.resolve();
    await failure.promise;
    await route.fulfill({ status: 502, contentType: 'application/problem+json', json });
  });
  return { asked: asked.promise, fail: failure.resolve };
}

async function explainMessage(page: Page): Promise<void> {
  await page
    .getByRole('textbox', { name: /^Message/ })
    .fill(
      'Warning Evicted pod/thumbnailer The node was low on resource: memory. Container app was using 1408Mi, request is 1Gi, has larger consumption of memory.',
    );
  await page.getByRole('button', { name: 'Explain' }).click();
}

test.each([
  '#/',
  '#/nodes',
  `${seedNode}?basis=peak`,
  `#/nodes/${caseNodes.underPressure}`,
  `${seedNode}/simulate?extra-pod-usage=1Gi`,
  '#/pods',
  '#/pods?search=gone',
  '#/pods/ingress/ingress-nginx',
  '#/pods/media/gone',
  '#/workloads',
  '#/workloads/shop/checkout',
  '#/workloads/media/transcoder',
  '#/capacity',
  '#/evictions',
  '#/evictions/media/thumbnailer',
  '#/message',
])('%s says that each of its requests is late, and then that it failed', async (hash) => {
  const page = await blankPage();
  const visit = async (): Promise<void> => {
    await show(page, hash);
    if (hash === '#/message') await explainMessage(page);
  };
  const addresses = new Set<string>();
  page.on('request', (request) => isRequest(new URL(request.url())) && addresses.add(request.url()));
  await visit();
  await expect.poll(() => addresses.size).toBeGreaterThan(0);
  await settled(page);
  expect(await page.getByRole('alert').count()).toBe(0);

  for (const address of [...addresses]) {
    const { asked, fail } = await hold(page, (url) => url.href === address);
    await visit();
    await asked;
    expect(await loadingIn(page).isVisible(), address).toBe(true);
    fail();
    await page.getByRole('alert').getByText(cause).waitFor();
    await settled(page);
    expect(await page.getByRole('alert').count(), address).toBe(1);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  }
});

test('a message about a pod gets no remedy if its eviction could not be looked up', async () => {
  const page = await blankPage();
  (await hold(page, (url) => url.pathname.endsWith('/evictions'))).fail();
  await show(page, '#/message');
  await explainMessage(page);
  await page.getByText('Why this pod').waitFor();
  expect(await page.getByRole('alert').textContent()).toContain('Loading evictions failed');
  expect(await page.getByText('What would have helped').count()).toBe(0);
});

test('a simulation marks its old result while the next one loads', async () => {
  const page = await blankPage();
  await show(page, `${seedNode}/simulate`);
  const result = page.getByRole('region', { name: 'Result' });
  await result.waitFor();
  const { asked } = await hold(page, (url) => url.pathname.endsWith('/simulations'));
  await page.goto(`${demo.service.url}/${seedNode}/simulate?extra-pod-usage=3Gi`);
  await asked;
  expect(await result.getAttribute('aria-busy')).toBe('true');
  expect(await loadingIn(page).textContent()).toBe('Loading the simulation…');
});

test("a workload's amount does not wait for its kills", async () => {
  const page = await blankPage();
  await hold(page, (url) => url.pathname.endsWith('/kills'));
  await show(page, '#/workloads/media/transcoder');
  expect(await page.getByRole('region', { name: 'Step' }).textContent()).toMatch(/\d+Mi/);
});
