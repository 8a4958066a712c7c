import * as fc from 'fast-check';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { formatAddress, parseAddress, withoutPresentTime } from '../../../src/show/web/address.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startBrowser } from './browser.ts';
import { servePage } from './page-server.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser?.close());

it('preserves all names of nodes, namespaces and pods', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ minLength: 1, unit: 'grapheme' }), { minLength: 1 }), (path) => {
      expect(parseAddress(formatAddress(path)).path).toEqual(path);
    }),
  );
});

it('follows an address that changes during the first render', async () => {
  const server = await servePage(() => snapshotOf([nodeOf({ pods: [podOf({ name: 'a' })] })]));
  onTestFinished(() => server.close());
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  // Right after the first render and before anything that waits for it, like a user who clicks at once.
  await page.addInitScript(() => {
    const drawn = new MutationObserver(() => {
      drawn.disconnect();
      history.replaceState(null, '', '#/workloads');
    });
    // The module of the page runs after this and before DOMContentLoaded.
    document.addEventListener('readystatechange', () => {
      const root = document.getElementById('page');
      if (root !== null && document.readyState === 'interactive') drawn.observe(root, { childList: true });
    });
  });
  await page.goto(`${server.url}/#/nodes`);
  await page.getByRole('heading', { level: 1, name: 'Workloads' }).waitFor();
  expect(page.url()).toContain('#/workloads');
});

it.each([
  ['#/nodes/a?cluster=b&at=2026-01-01T11:58:00.000Z', '#/nodes/a?cluster=b'],
  ['#/pods/a/b?at=2026-01-01T12:00:20Z', '#/pods/a/b'],
  ['#/nodes/a?at=2026-01-01T11:50Z', '#/nodes/a?at=2026-01-01T11:50Z'],
  ['#/nodes/a/simulate?at=2026-01-01T11:58Z', '#/nodes/a/simulate?at=2026-01-01T11:58Z'],
  ['#/nodes/a?at=yesterday', '#/nodes/a?at=yesterday'],
  ['#/evictions/a/b?at=2026-01-01T11:58Z', '#/evictions/a/b?at=2026-01-01T11:58Z'],
])('opens %s at noon as %s', (hash, expected) => {
  expect(withoutPresentTime(hash, Date.parse('2026-01-01T12:00Z'))).toBe(expected);
});
