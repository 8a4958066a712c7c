import { expect, onTestFinished, test } from 'vitest';
import { nowMs } from '../../sources/revised-cluster.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { startServiceAt } from '../../support/service.ts';
import { fleetOf } from '../run-a-fleet/one-workload.ts';

test('while the history of pools loads, the verdict says so, and a report reads it itself', async () => {
  const store = await startPrometheusWith(fleetOf('one', { '': 200 }));
  onTestFinished(() => store.stop());
  const proxy = await startHoldingProxy(store.url);
  onTestFinished(() => proxy.stop());
  const held = proxy.hold(
    ({ path, query }) => path.endsWith('query_range') && /kube_node_status_allocatable(?!.*\[1h)/.test(query),
  );
  const service = await startServiceAt(nowMs, proxy.url, ['--window.duration=48h']);
  onTestFinished(() => service.stop());
  await held;
  const bodyOf = async (path: string) => (await service.get(`/api/v1/${path}`)).body;
  await expect.poll(() => bodyOf('pools'), { interval: 500 }).toContain('history of pools is still loading');

  // The service's own queries stay held.
  void proxy.hold(() => false);
  const report = await bodyOf('workloads?format=html');
  expect(report).toContain('<html');
  expect(report).not.toContain('history of pools is still loading');
});
