import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { findFreePort } from '../../../demo/loopback.ts';
import type { MemoryOrder } from '../../../src/show/answers/signals/memory-order.ts';
import { startQuickService } from '../../show/service/quick-service.ts';
import { scenarioSeries } from '../../show/service/scenarios.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import type { ServiceClient } from '../../support/service.ts';
import { whileSuspended } from '../../support/suspended.ts';

const flags = ['--prometheus.timeout=1s', '--window.duration=1h'];

let prometheus: TestPrometheus;
let port: number;

/** Starts a new Prometheus at the same port. */
const startSeeded = () => startPrometheusWith(scenarioSeries('faults', { name: '' }, Date.now()), { port });

beforeAll(async () => {
  port = await findFreePort();
  prometheus = await startSeeded();
});
afterAll(() => prometheus?.stop());

async function ranks(service: ServiceClient): Promise<unknown> {
  const { pods } = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
  return pods.map(({ rank, pod }) => [rank, pod]);
}

describe('the service', () => {
  it('ranks and publishes if only the queries for OOM kills hang, and reports the effect', async () => {
    const proxy = await startHoldingProxy(prometheus.url);
    onTestFinished(() => proxy.stop());
    void proxy.hold(({ query }) => query.includes('last_terminated_reason'));
    const service = await startQuickService(proxy.url, flags);
    const { lastRefresh, data } = await service.statusWhen((status) => Boolean(status.data?.problems.length));
    expect(lastRefresh.outcome).toBe('ok');
    expect(data?.problems.map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/^The query for OOM kills failed: .*no request or limit is lowered/),
    );
    expect(await ranks(service)).toHaveLength(3);
  });

  it('stops saying that a node is still under pressure when its refreshes fail', async () => {
    const pods = () => [
      { namespace: 'a', name: 'hog', node: 'ip-10-0-0-1', containers: [{ usage: mi(3550) }] },
    ];
    const own = await startPrometheusWith(scenarioSeries('full', { name: '', pods }, Date.now()));
    onTestFinished(() => own.stop());
    const service = await startQuickService(own.url, flags);
    const lasting = /^evictrank_node_pressure_duration_seconds/m;
    expect((await service.get('/metrics')).body).toMatch(lasting);
    await own.stop();
    await service.statusWhen((status) => status.lastRefresh.outcome === 'failed');
    const { body } = await service.get('/metrics');
    expect(body).not.toMatch(lasting);
    expect(body).toMatch(/^evictrank_node_eviction_headroom_bytes\S+ -/m);
  });

  it('keeps its last data while Prometheus hangs or is replaced, reports it, and recovers', async () => {
    const service = await startQuickService(prometheus.url, flags);
    const before = await ranks(service);
    const failure = async (error: RegExp): Promise<void> => {
      const { lastRefresh } = await service.statusWhen((status) => status.lastRefresh.outcome === 'failed');
      expect(lastRefresh.error).toMatch(error);
      expect(await ranks(service)).toEqual(before);
      expect((await service.get('/metrics')).body).toContain('evictrank_source_up 0');
    };
    await whileSuspended(prometheus.pid, async () => {
      const questions = Array.from({ length: 9 }, (_, i) =>
        service.get(`/api/v1/nodes/ip-10-0-0-1/memory?at=-${i + 1}m`).then(() => 'a question about the past'),
      );
      const list = service.get('/api/v1/nodes').then(() => 'the list of nodes');
      expect(await Promise.race([...questions, list])).toBe('the list of nodes');
      await failure(/query \w+ .*time/);
    });
    await service.statusWhen((status) => status.lastRefresh.outcome === 'ok');
    process.kill(prometheus.pid, 'SIGKILL');
    await prometheus.gone;
    await prometheus.stop();
    await failure(/nothing listens/);
    prometheus = await startSeeded();
    await service.statusWhen((status) => status.lastRefresh.outcome === 'ok');
    expect(await ranks(service)).toEqual(before);
    expect((await service.get('/metrics')).body).toContain('evictrank_source_up 1');
  });
});
