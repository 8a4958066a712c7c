import { expect, onTestFinished, test, vi } from 'vitest';
import { findFreePort } from '../../../demo/loopback.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { startApp } from '../../../src/show/service/app.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { serviceClient } from '../../support/service.ts';
import { until } from '../../support/until.ts';

// The built module, because a thread needs a file that Node can run.
vi.mock(
  '../../../src/show/service/refresh-thread.ts',
  () => import(new URL('../../../dist/show/service/refresh-thread.js', import.meta.url).href),
);

/** One node with two pods. The second in its eviction order was evicted at `evictedMs`, ten scrapes after the first. */
function history(evictedMs: number): WrittenSeries[] {
  const timesMs = Array.from({ length: 12 }, (_, i) => evictedMs + (i - 10) * 15_000);
  const series = (metric: string, labels: object, before: number, after = before): WrittenSeries => ({
    labels: { __name__: metric, node: 'n1', ...labels },
    timesMs,
    values: timesMs.map((atMs) => (atMs < evictedMs ? before : after)),
  });
  const pod = (name: string, usageBytes: number, evicted: 0 | 1): WrittenSeries[] => {
    const id = { namespace: 'shop', pod: name, uid: name };
    return [
      series('kube_pod_info', id, 1),
      series('kube_pod_status_phase', { ...id, phase: 'Running' }, 1, 1 - evicted),
      series('kube_pod_status_phase', { ...id, phase: 'Failed' }, 0, evicted),
      series('kube_pod_status_reason', { ...id, reason: 'Evicted' }, 0, evicted),
      series('kube_pod_container_resource_requests', { ...id, container: 'app', resource: 'memory' }, 100),
      series('pod_memory_working_set_bytes', id, usageBytes),
    ];
  };
  return [
    series('kube_node_info', {}, 1),
    series('kubelet_evictions', { eviction_signal: 'memory.available' }, 0, 1),
    ...pod('first', 900, 0),
    ...pod('second', 500, 1),
  ];
}

test('adds an eviction that the refreshing thread finds to evictrank_evictions_total, once', async () => {
  const evictedMs = Date.now() - 15_000;
  const prometheus = await startPrometheusWith(history(evictedMs));
  onTestFinished(() => prometheus.stop());
  let isEvicted = false;
  const backend = await startWireServer((response, { path, form }) => {
    if (!isEvicted && form.has('time')) form.set('time', String(evictedMs / 1000 - 1));
    fetch(`${prometheus.url}${path}`, { method: 'POST', body: form })
      .then(async (answer) => sendJson(response, await answer.json(), answer.status))
      .catch(() => response.destroy());
  });
  const address = `127.0.0.1:${await findFreePort()}`;
  const flags = {
    'prometheus.url': backend.url,
    'web.listen-address': address,
    'window.duration': '1h',
    'log.level': 'silent',
  };
  // More frequent than the settings allow.
  const config = { ...loadConfig({ flags, environment: {} }), refreshIntervalMs: 100 };
  const app = await startApp(config, { logger: silentLogger, version: '1.2.3' });
  onTestFinished(app.stop);
  const service = serviceClient(`http://${address}`);
  const counted = async (): Promise<string[]> =>
    (await service.get('/metrics')).body.match(/^evictrank_evictions_total.* [1-9].*/gm) ?? [];
  /** Evictions are searched after a refresh, and reported with the next one. */
  async function twoRefreshes(): Promise<void> {
    const times = new Set<string>();
    await service.statusWhen(({ data }) => data !== null && times.add(data.evaluatedAt).size > 2);
  }

  await twoRefreshes();
  expect(await counted()).toEqual([]);
  isEvicted = true;
  await until(async () => expect(await counted()).not.toEqual([]));
  await twoRefreshes();
  expect(await counted()).toEqual(['evictrank_evictions_total{rank="2"} 1']);
});
