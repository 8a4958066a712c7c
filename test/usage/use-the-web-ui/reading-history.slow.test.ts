import { expect, onTestFinished, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { NodeList } from '../../../src/show/answers/nodes/nodes.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { startServiceAt } from '../../support/service.ts';

const ofPeaks = /^evictrank_(?:\w*peak\w*|\w*recommended\w*|pod_time_over\w*)\{|^evictrank_.*basis="peak"/gm;

test('peaks and recommendations are unknown everywhere until the history has been read', async () => {
  const cluster = buildDemoCluster({ nowMs: fixedMoment(), nodes: 16, pods: 1 });
  const range = { startMs: cluster.nowMs - 27 * hourMs, endMs: cluster.nowMs };
  const prometheus = await startPrometheusWith(seriesOf(cluster, { ...range, usageStepMs: 12 * minuteMs }));
  onTestFinished(() => prometheus.stop());
  const proxy = await startHoldingProxy(prometheus.url);
  onTestFinished(() => proxy.stop());
  void proxy.hold(
    ({ path, query }) => path.startsWith('/api/v1/query_range') && query.includes('max_over_time'),
  );
  const service = await startServiceAt(cluster.nowMs, proxy.url, [
    '--refresh.interval=5s',
    '--window.duration=26h',
  ]);
  onTestFinished(() => service.stop());

  await service.statusWhen(({ data }) => data !== null);
  expect((await service.get('/metrics')).body.match(ofPeaks)).toBeNull();
  const { nodes } = await service.json<NodeList>('/api/v1/nodes');
  expect(new Set(nodes.map(({ peakBytes }) => peakBytes))).toEqual(new Set([null]));
  const { workloads } = await service.json<WorkloadList>('/api/v1/workloads');
  const reasons = new Set(workloads.map(({ noRecommendation }) => noRecommendation));
  expect([...reasons]).toContainEqual(expect.stringMatching(/^reading history, \d+%$/));
  expect(reasons).not.toContain('less than six hours of data');

  // The core is published before the pools are judged.
  await expect
    .poll(async () => (await service.get('/api/v1/pools')).body)
    .toContain('The history of pools is still loading');

  const browser = await startBrowser();
  onTestFinished(() => browser.close());
  const { page } = await openPage(browser, `${service.url}/#/workloads`);
  const tooMuch = page.locator('.figure', { hasText: /requested too much|freed by the patches/ });
  const notice = page.locator('.notice').getByText(/^Reading history/);
  expect(await notice.textContent()).toMatch(/^Reading history, \d+%$/);
  expect(await tooMuch.textContent()).toContain('unknown');
  proxy.release();
  await service.statusWhen((status) => status.data?.windowCoverageRatio === 1);
  expect((await service.get('/metrics')).body.match(ofPeaks)?.length).toBeGreaterThan(100);
  await tooMuch.filter({ hasText: /\d/ }).waitFor();

  // An outage of Prometheus leaves the last data, which says nothing about the present.
  await page.goto(`${service.url}/#/data`);
  proxy.refuse(422);
  await page.getByText(/^failed after/).waitFor();
  expect(await page.locator('main').textContent()).not.toMatch(/No (data gaps|problems)/);
});
