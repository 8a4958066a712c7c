import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { type GaugeSample, parseGauges } from '../../long/simulation/views.ts';
import { deployed, world } from '../../rank/ledger/world.ts';
import { firingSteps } from '../../show/alerts/timeline.ts';
import { loopAt, minutesAgo, named } from '../../show/service/loop-at.ts';
import { startServiceAt } from '../../support/service.ts';

const api = deployed('api-a1-x', [99], { request: mi(500), usage: mi(900) });
const atPeak = (gauges: readonly GaugeSample[], name: string) =>
  named(gauges, name).find(({ labels }) => labels.pod === api.name && labels.basis === 'peak')?.value;
const ratioIn = (gauges: readonly GaugeSample[]) => atPeak(gauges, 'pod_memory_usage_request_ratio');

/** Only an extra reads quotas. */
async function withManyQuotas(url: string) {
  const result = Array.from({ length: 400_000 }, (_, i) => ({
    metric: {
      namespace: `namespace-${i}`,
      resourcequota: `quota-of-team-${i}`,
      resource: 'requests.memory',
      type: 'hard',
    },
    value: [0, '1e10'],
  }));
  const quotas = JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });
  const proxy = createServer(async (request, response) => {
    const body = new URLSearchParams(await text(request));
    const answer = body.get('query')?.includes('kube_resourcequota')
      ? new Response(quotas)
      : await fetch(url + request.url, { method: 'POST', body }).catch(() => undefined);
    response.sendDate = false;
    response
      .writeHead(answer?.status ?? 502, { 'content-type': 'application/json' })
      .end(await answer?.text());
  });
  await new Promise<void>((done) => proxy.listen(0, '127.0.0.1', done));
  onTestFinished(() => proxy.close().closeAllConnections());
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

test('if an extra fills the heap, the service continues with ranks and ratios, and warns', async () => {
  const url = await withManyQuotas((await world([api])).url);
  const service = await startServiceAt(minutesAgo(10), url, ['--refresh.heap-limit=64Mi']);
  onTestFinished(() => service.stop());
  const scrape = async () => (await service.get('/metrics')).body;
  await expect.poll(scrape, { interval: 500 }).toContain(`evictrank_advised_memory_limit_bytes ${mi(256)}`);
  await expect.poll(async () => ratioIn(parseGauges(await scrape())), { interval: 500 }).toBeCloseTo(1.8, 1);
  const metrics = await scrape();
  expect(atPeak(parseGauges(metrics), 'pod_eviction_risk_rank')).toBe(1);
  expect(metrics).toContain('evictrank_source_up 1');
  for (const said of [(await service.get('/api/v1/status')).body, service.output()]) {
    expect(said).toMatch(/heap of 64 MiB was full.*ratio alerts.*are off/);
    expect(said).toContain('memory limit to 256Mi');
  }
  const rules = readFileSync('alerts/evictrank.rules.yaml', 'utf8');
  expect(firingSteps(rules, 'EvictrankRestarting', [metrics, metrics])).toEqual([[0, 1]]);
});

test('the extras return after six hours, with the results of a service that always had them', async () => {
  const { url } = await world([api]);
  const { at } = loopAt(url, {}, { atMs: minutesAgo(360), heapMebibytes: 256 });
  for (const minutes of [359, 120, 1]) {
    const { snapshot, gauges } = await at(minutes);
    expect(snapshot).toMatchObject({ workloads: [], advisedLimitBytes: mi(768) });
    expect(ratioIn(gauges)).toBeCloseTo(1.8, 1);
  }
  const { snapshot, gauges } = await at(0);
  expect(snapshot.advisedLimitBytes).toBeUndefined();
  expect(snapshot.workloads).not.toEqual([]);
  expect(gauges).toEqual((await loopAt(url).at(0)).gauges);
});
