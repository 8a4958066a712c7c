/** Changes of the last minutes that are no danger, and commands that must reach the same cluster. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ClusterState,
  startKubelets,
  startScrapes,
  type TestPod,
} from '../../show/cli/scraped-cluster.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';

const scraped: ClusterState = {
  nodes: [{ name: 'n1' }, { name: 'n2' }],
  pods: [
    { name: 'cache', node: 'n1', requestMi: 14_000, usedMi: 13_600, lessMi: (ago) => (ago > 8 ? 1500 : 0) },
    {
      name: 'search',
      node: 'n2',
      requestMi: 2048,
      usedMi: 1800,
      limitMi: 2048,
      lessMi: (ago) => -85 * (ago % 2),
    },
    { name: 'mail', node: 'n2', requestMi: 256, usedMi: 500, limitMi: 512 },
  ],
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startScrapes(scraped);
});
afterAll(() => prometheus?.stop());

function withPod(name: string, change: Partial<TestPod>) {
  const pods = scraped.pods.map((pod) => (pod.name === name ? { ...pod, ...change } : pod));
  return startKubelets({ ...scraped, pods }, prometheus);
}

it('gives no countdown for one step of usage that has ended', async () => {
  const { stdout } = await (await withPod('cache', {}))('n1');
  expect(stdout).toMatch(/^FINE: n1/);
});

it.each([
  ['is steady at a level that it swings to', 1885, /^Nothing to do/],
  ['is in danger at a new level', 2000, /^1 danger.*\n+tight +shop\/search/],
])('a container whose last scrape was low %s', async (_, usedMi, expected) => {
  expect((await (await withPod('search', { usedMi }))()).stdout).toMatch(expected);
});

it('shows the new limit just after a raise, and advises no other amount', async () => {
  const run = await withPod('mail', { requestMi: 1024, limitMi: 1024, isNew: true });
  const { stdout } = await run('shop/mail');
  expect(stdout).toContain('request 1024Mi, limit 1024Mi');
  expect(stdout).toContain('No recommendation: its latest kills and peaks are not known yet');
  expect(stdout).not.toMatch(/512Mi|--raise-limits/);
});

it('takes a limit that differs from the scraped one by a fraction of a byte for the same', async () => {
  const { stdout } = await (await withPod('mail', { limitMi: 512 - 2 ** -21 }))('shop/mail');
  expect(stdout).toContain('limit 512Mi');
  expect(stdout).not.toContain('its latest kills and peaks are not known yet');
});
