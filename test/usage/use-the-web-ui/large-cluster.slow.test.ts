import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { WebServer } from '../../../src/show/service/listen.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { servePage } from '../../show/web/page-server.ts';

/** Kubernetes' documented maximum. */
const nodeCount = 5_000;
const podsPerNode = 30;
const lastNode = `node-${nodeCount - 1}`;
/** More than a screen of rows, but far fewer than all. */
const maxRows = 120;

/** The pods are synthetic, but ranked and served by the real code. */
function largeSnapshot() {
  const mebibyte = 2 ** 20;
  return snapshotOf(
    Array.from({ length: nodeCount }, (_, n) => {
      const node = `node-${String(n).padStart(4, '0')}`;
      return nodeOf({
        name: node,
        capacityBytes: 32 * 1024 * mebibyte,
        allocatableBytes: 32 * 1024 * mebibyte,
        workingSetBytes: (8 * 1024 + n) * mebibyte,
        pods: Array.from({ length: podsPerNode }, (_, p) =>
          podOf({
            name: `pod-${n}-${p}`,
            node,
            usageBytes: (100 + p) * mebibyte,
            requestBytes: (110 + (p % 7)) * mebibyte,
            priority: p % 3,
          }),
        ),
      });
    }),
  );
}

let browser: Browser;
let server: WebServer;
beforeAll(async () => {
  const snapshot = largeSnapshot();
  [browser, server] = await Promise.all([startBrowser(), servePage(() => snapshot)]);
});
afterAll(async () => {
  await browser?.close();
  await server?.close();
});

describe('with 5,000 nodes and 150,000 pods', () => {
  it('the list of pods renders only visible rows, and can be scrolled to its end at once', async () => {
    const { page } = await openPage(browser, `${server.url}/#/pods`);
    const rows = page.locator('tbody tr[aria-rowindex]');
    await page.getByText('150,000 pods').waitFor();
    // The node with the least headroom.
    expect(await rows.first().textContent()).toContain(lastNode);
    expect(await rows.count()).toBeLessThan(maxRows);

    const answers: string[] = [];
    page.on('response', (response) => answers.push(response.url()));
    await page.keyboard.press('End');
    await page
      .getByText(/^pod-0-/)
      .first()
      .waitFor();
    expect(await rows.last().getAttribute('aria-rowindex')).toBe('150001');
    expect(await rows.count()).toBeLessThan(maxRows);
    expect(answers.filter((url) => url.includes('/api/v1/pods?')).length).toBeLessThan(5);

    await page.mouse.wheel(0, -46 * 60_000);
    await expect.poll(() => page.getByRole('cell', { name: '…' }).count()).toBe(0);
    expect(await rows.count()).toBeGreaterThan(10);
  });

  it('the overview draws all nodes with a few elements, the fullest first', async () => {
    // The week needs a Prometheus, which this service doesn't have.
    const { page } = await openPage(browser, server.url, { mayComplain: true });
    const grid = page.getByRole('img', { name: 'All nodes' });
    expect((await grid.locator('.node-cell--fine').getAttribute('d'))?.match(/M/g)).toHaveLength(nodeCount);
    expect(await page.locator('main :not(.requests *)').count()).toBeLessThan(maxRows);
    await expect.poll(() => page.locator('.requests tbody tr:has(th)').count()).toBe(10);
    await grid.click({ position: { x: 1, y: 2 } });
    await page.getByRole('heading', { level: 1, name: lastNode }).waitFor();
  });

  it.each(['overview', 'evictions'])('the view %s says once that the past cannot be read', async (view) => {
    const { page } = await openPage(browser, `${server.url}/#/${view}`, { mayComplain: true });
    await page.locator('main .notice').first().waitFor();
    await expect.poll(() => page.getByText(/^Loading/).count()).toBe(0);
    expect(await page.locator('main .notice').count()).toBe(1);
  });

  it('a pod is found by part of its name', async () => {
    const { page } = await openPage(browser, `${server.url}/#/pods?search=pod-4321-7`);
    await page.getByText('1 pod', { exact: true }).waitFor();
    const list = page.getByRole('table', { name: 'Pods', exact: true });
    await list.getByRole('link', { name: /pod-4321-7$/ }).click();
    await page.getByRole('heading', { name: 'pod-4321-7' }).waitFor();
  });

  it('the list of nodes renders only visible rows, least headroom first, and can be sorted and searched', async () => {
    const { page } = await openPage(browser, `${server.url}/#/nodes`);
    const rows = page.locator('tbody tr[aria-rowindex]');
    await page.getByText('5,000 nodes').waitFor();
    expect(await rows.first().textContent()).toContain(lastNode);
    expect(await rows.count()).toBeLessThan(maxRows);
    await page.getByRole('button', { name: 'Node' }).click();
    await expect.poll(() => rows.first().textContent()).toContain('node-0000');
    await page.getByRole('searchbox').fill('node-42');
    await page.getByText('100 of 5,000 nodes').waitFor();
  });
});
