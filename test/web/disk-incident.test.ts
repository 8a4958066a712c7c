import { afterAll, beforeAll, expect, it } from 'vitest';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { diskNode, withDiskIncident } from '../../demo/cluster/disk-incident.ts';
import type { PastEviction } from '../../src/answers/past.ts';
import { startDemoPage } from './demo-page.ts';

let demo: Awaited<ReturnType<typeof startDemoPage>>;
beforeAll(async () => {
  const whole = withDiskIncident(buildDemoCluster({ nowMs: Date.now(), nodes: 16, pods: 1 }));
  const names = [diskNode, 'ip-10-0-1-8'];
  demo = await startDemoPage({
    ...whole,
    nodes: whole.nodes.filter(({ name }) => names.includes(name)),
    pods: whole.pods.filter(({ node = '' }) => names.includes(node)),
  });
});
afterAll(() => demo?.stop());

it('lists the node with the headroom and the next pod for disk', async () => {
  const page = await demo.open('#/nodes', 'reports DiskPressure');
  expect(await page.locator('tbody tr').first().textContent()).toMatch(
    /Disk.5\d\d\sMiB.*batch\/report-scratch/,
  );
});

it('shows the pod that fills the disk, and what is assumed', async () => {
  const page = await demo.open(`#/nodes/${diskNode}`, 'Order for imagefs.available');
  expect(await page.getByRole('region', { name: 'State' }).textContent()).toContain('accounts/audit-spool');
  expect(await page.getByRole('table', { name: 'Signals' }).textContent()).toContain(
    'assumed 15 GiB/ (assumed)',
  );
});

it('links to the steps for a full disk', async () => {
  const page = await demo.open(`#/nodes/${diskNode}`, 'Order for imagefs.available');
  await page.getByRole('link', { name: 'What to do about the disk' }).click();
  await page.waitForURL('**/runbook/*');
  expect(await page.locator('body').textContent()).toContain('Delete the pod that fills the disk');
});

it('explains the past eviction by disk', async () => {
  const page = await demo.open('#/evictions/batch/preview-cache', 'Why this pod');
  expect(await page.locator('main').textContent()).not.toMatch(/memory/i);
  const { pressure } = await demo.service.json<PastEviction>('/api/v1/evictions/batch/preview-cache');
  expect(pressure?.cause).toMatch(/16\.\d GiB available.*down from 3\d(\.\d)? GiB.*accounts\/audit-spool/);
  expect(pressure?.why).toContain('rank 1 for disk: it used 3 GiB');
  expect(pressure?.points).toHaveLength(7);
});

it.each([
  ['#/pods/batch/preview-cache', 'This pod was evicted from'],
  ['#/pods?search=preview-cache', 'The search matches'],
  ['#/evictions?search=preview&namespace=batch', 'Replaced by'],
  ['#/evictions/batch/preview-cache', 'What would have prevented it'],
])('finds the evicted pod at %s', async (hash, text) => {
  // The browser logs the 404 of a pod that is gone.
  const page = await demo.open(hash, text, { mayComplain: true });
  expect(await page.locator('main').textContent()).toMatch(/preview-cache|1 eviction/);
});

it('labels the memory values in the row of a node that is short of disk', async () => {
  const page = await demo.open('#/nodes', 'reports DiskPressure');
  for (const label of ['Lowest', 'At threshold', 'Outside pods', 'Over request']) {
    const cells = await page.locator(`td[data-label="${label}"]`).allTextContents();
    expect(
      cells.map((text) => text.endsWith('memory')),
      label,
    ).toEqual([true, false]);
  }
});
