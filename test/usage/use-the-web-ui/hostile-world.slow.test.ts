import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { problem } from '../../../src/rank/cluster/problems/problem.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { servePage } from '../../show/web/page-server.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

const markup = '<img src=x onerror="document.title=1">';

/** Labels in Prometheus can contain anything. */
function hostileSnapshot(): Snapshot {
  const pods = [
    podOf({ name: markup, namespace: markup, node: markup, priorityClass: markup }),
    podOf({ name: 'b', node: markup }),
  ];
  return {
    ...snapshotOf([nodeOf({ name: markup, pods })]),
    problems: [problem('node_without_usage', { subject: markup, message: markup, remedy: markup })],
  };
}

describe('names with markup', () => {
  it.each(['#/nodes', `#/nodes/${encodeURIComponent(markup)}`, '#/pods', '#/workloads', '#/data'])(
    'are shown as text at %s',
    async (hash) => {
      const server = await servePage(hostileSnapshot);
      onTestFinished(() => server.close());
      // A node's last hour and the week's evictions need a Prometheus, which this service doesn't have.
      const readsPast = hash.includes('nodes/') || hash === '#/workloads';
      const { page, complaints } = await openPage(browser, `${server.url}/${hash}`, {
        mayComplain: readsPast,
      });
      await expect.poll(() => page.locator('main').textContent()).toContain(markup);
      const expected = readsPast ? [expect.stringContaining('status of 404')] : [];
      await page.waitForLoadState('networkidle');
      await expect.poll(() => [...new Set(complaints)]).toEqual(expected);
      expect(await page.locator('img').count()).toBe(0);
    },
  );
});

describe('the overview', () => {
  // The week needs a Prometheus, which this service doesn't have.
  async function overviewOf(snapshot: Snapshot) {
    const server = await servePage(() => snapshot);
    onTestFinished(() => server.close());
    return (await openPage(browser, server.url, { mayComplain: true })).page;
  }

  it('shows names with markup as text', async () => {
    const [ranked] = hostileSnapshot().nodes;
    const pods = ranked?.pods.map(({ pod }) => pod) ?? [];
    const full = nodeOf({ name: markup, pods, capacityBytes: 2 ** 33, workingSetBytes: 2 ** 33 });
    const page = await overviewOf(snapshotOf([full]));
    const [ofNode, ofWorkload] = [markup, `${markup}/${markup}`];
    for (const name of [ofNode, ofWorkload]) await page.getByRole('link', { name, exact: true }).waitFor();
    await page.getByRole('button', { name: /Fix|Why/ }).click();
    expect(await page.locator('img').count()).toBe(0);
  });

  it('says that nothing is in danger, but does not call an unknown week empty', async () => {
    const page = await overviewOf(snapshotOf([nodeOf({ name: 'calm', pods: [podOf({ name: 'a' })] })]));
    await page.getByText('Nothing is in danger now.').waitFor();
    expect(await page.getByText('Not checked on every node').textContent()).toContain('nodefs.available');
    await expect.poll(() => page.locator('.figure strong').allTextContents()).toEqual(['?', '?']);
    expect(await page.locator('main').textContent()).not.toContain('None found');
  });
});

describe('the page', () => {
  it('allows only its own files and the API', async () => {
    const server = await servePage(hostileSnapshot);
    onTestFinished(() => server.close());
    const response = await fetch(server.url);
    const policy = response.headers.get('content-security-policy') ?? '';
    expect(policy).toContain("default-src 'none'");
    expect(policy).toContain("script-src 'self';");
    expect(policy).not.toMatch(/unsafe|https?:/);
    const html = await response.text();
    expect(html).not.toMatch(/<script(?![^>]*\bsrc=)|<style|\sstyle=|\son\w+=/);

    const { page } = await openPage(browser, server.url, { mayComplain: true });
    const ran = await page.evaluate(() => {
      const script = document.createElement('script');
      try {
        script.textContent = 'window.injected = true';
      } catch {
        // Trusted Types already reject the text.
      }
      document.head.append(script);
      return 'injected' in window;
    });
    expect(ran).toBe(false);
  });

  it('is small, and its files are cached by the browser', async () => {
    const server = await servePage(hostileSnapshot);
    onTestFinished(() => server.close());
    const { page } = await openPage(browser, 'about:blank');
    const sizes = new Map<string, number>();
    const caching = new Map<string, string | undefined>();
    page.on('response', async (response) => {
      const { pathname } = new URL(response.url());
      if (pathname.startsWith('/api/')) return;
      caching.set(pathname, response.headers()['cache-control']);
      sizes.set(pathname, (await response.request().sizes()).responseBodySize);
    });
    await page.goto(`${server.url}/#/nodes`, { waitUntil: 'networkidle' });
    const total = [...sizes.values()].reduce((sum, size) => sum + size, 0);
    expect(total).toBeGreaterThan(10_000);
    expect(total).toBeLessThan(100_000);
    for (const [path, value] of caching) {
      expect(value, path).toBe(path === '/' ? 'no-cache' : 'public, max-age=31536000, immutable');
    }
  });

  it('reports that the service is gone, keeps its data, and continues once it is back', async () => {
    let snapshot = snapshotOf([nodeOf({ name: 'before', pods: [podOf({ name: 'a' })] })]);
    let server = await servePage(() => snapshot);
    const { url } = server;
    onTestFinished(() => server.close());
    const { page } = await openPage(browser, `${url}/#/nodes`, { mayComplain: true });
    await page.getByRole('link', { name: 'before' }).first().waitFor();

    await server.close();
    await page.getByRole('alert').getByText('The service does not respond').waitFor();
    expect(await page.getByRole('link', { name: 'before' }).count()).toBeGreaterThan(0);

    // A later refresh, because answers cached for the earlier one must not be reused.
    snapshot = {
      ...snapshotOf([nodeOf({ name: 'after', pods: [podOf({ name: 'a' })] })]),
      evaluatedAtMs: snapshot.evaluatedAtMs + 60_000,
    };
    server = await servePage(() => snapshot, Number(new URL(url).port));
    await page.getByRole('link', { name: 'after' }).first().waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  it('gives the age of the samples if the store has stalled', async () => {
    const server = await servePage(() => snapshotOf([nodeOf({ pods: [podOf({ name: 'a' })] })]));
    onTestFinished(() => server.close());
    const status = await (await fetch(`${server.url}/api/v1/status`)).json();
    const { page } = await openPage(browser, 'about:blank');
    const data = { ...status.data, ageSeconds: 480, storeLagSeconds: 720 };
    await page.route('**/status', (route) => route.fulfill({ json: { ...status, stale: true, data } }));
    onTestFinished(() => page.unrouteAll());
    await page.goto(`${server.url}/#/nodes`);
    await page.getByText('There has been no new data for 12 min.').waitFor();
    expect(await page.locator('.freshness').textContent()).toBe('Data 12 min old');
    await page.locator('.freshness').click();
    await page.getByRole('definition').getByText('12 min').waitFor();
  });

  it('waits for the first data, and shows it', async () => {
    let snapshot: Snapshot | undefined;
    const server = await servePage(() => snapshot);
    onTestFinished(() => server.close());
    const { page } = await openPage(browser, `${server.url}/#/nodes`, { mayComplain: true });
    await page.getByText('The first refresh is running').waitFor();
    snapshot = snapshotOf([nodeOf({ name: 'first', pods: [podOf({ name: 'a' })] })]);
    await page.getByRole('link', { name: 'first' }).first().waitFor();
  });
});
