import { expect, test } from 'vitest';
import { mi, minuteMs } from '../../../demo/cluster/units.ts';
import { ago, deployed, nowMs, service, world } from '../../rank/ledger/world.ts';

test('past hours keep their own request in the first refresh after a resize', async () => {
  const usage = (atMs: number): number => mi(atMs < ago(5) ? 1600 : 100);
  const { url } = await world([deployed('api-a1-x', [99], { request: mi(2000), usage })], (all) =>
    all.map((one) =>
      one.labels.__name__ === 'kube_pod_container_resource_requests' && one.labels.resource === 'memory'
        ? { ...one, values: one.timesMs.map((atMs) => mi(atMs < nowMs - 2 * minuteMs ? 2000 : 200)) }
        : one,
    ),
  );
  const running = await service(url, nowMs - 3 * minuteMs, { 'window.duration': '12h' });
  const ranked = (await running.at(nowMs)).nodes[0]?.pods[0];
  expect(ranked?.pod.requestBytes).toBe(mi(200));
  expect(ranked?.peak.usageRequestRatio).toBeCloseTo(0.8);
});
