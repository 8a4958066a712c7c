import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import type { NodeList } from '../../../src/show/answers/nodes/nodes.ts';
import type { MemoryOrder } from '../../../src/show/answers/signals/memory-order.ts';
import { compactGauges } from '../../../src/show/service/metrics/compact-gauges.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';
import { cluster, flags, startDemoPrometheus } from './demo-store.ts';

let prometheus: TestPrometheus;
let service: TestService;
let metricsText: string;

beforeAll(async () => {
  prometheus = await startDemoPrometheus();
  service = await startServiceAt(cluster.nowMs, prometheus.url, flags);
  await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
  metricsText = (await service.get('/metrics')).body;
});
afterAll(async () => {
  await service?.stop();
  await prometheus?.stop();
});

describe('the service on the demo cluster, with other settings,', () => {
  it('omits the metrics named by --metrics.disable', async ({ onTestFinished }) => {
    const lean = await startServiceAt(cluster.nowMs, prometheus.url, [
      ...flags,
      '--metrics.disable=evictrank_pod_memory_over_request_bytes,evictrank_pod_priority',
    ]);
    onTestFinished(async () => {
      await lean.stop();
    });
    await lean.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    const { body } = await lean.get('/metrics');
    expect(body).toContain('evictrank_pod_info{');
    expect(body).not.toMatch(/evictrank_pod_priority|evictrank_pod_memory_over_request_bytes/);
  });

  it('exports every rank, and valid totals, with --metrics.compact', async ({ onTestFinished }) => {
    const compact = await startServiceAt(cluster.nowMs, prometheus.url, [...flags, '--metrics.compact=true']);
    onTestFinished(async () => {
      await compact.stop();
    });
    await compact.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    const { body } = await compact.get('/metrics');
    const ranks = (text: string) => text.match(/^evictrank_pod_eviction_risk_rank.*"now"/gm)?.toSorted();
    expect(ranks(body)).toEqual(ranks(metricsText));
    for (const { name } of Object.values(compactGauges)) expect(body).toContain(`\n${name}`);
    expect(
      execFileSync(requireTool('promtool'), ['check', 'metrics'], { input: body, encoding: 'utf8' }),
    ).toBe('');
  });

  it('knows headroom and distances on every ranked node if only node-exporter has its memory', async () => {
    const other = await startServiceAt(cluster.nowMs, prometheus.url, [
      ...flags,
      '--prometheus.selector=id!="/"',
    ]);
    try {
      const { nodes } = await other.json<NodeList>('/api/v1/nodes');
      const ranked = nodes.filter(({ complete }) => complete);
      expect(ranked).toHaveLength(cluster.nodes.length - 1);
      expect(new Set(ranked.map(({ limitedBy }) => limitedBy))).toEqual(
        new Set(['memory.available', 'allocatableMemory.available']),
      );
      for (const { node, headroomIsUpperBound } of ranked) {
        const { pods } = await other.json<MemoryOrder>(`/api/v1/nodes/${node}`);
        const distances = pods.filter(({ rank }) => rank !== null).map(({ distanceBytes }) => distanceBytes);
        expect([node, headroomIsUpperBound, distances.includes(null)]).toEqual([node, false, false]);
      }
    } finally {
      await other.stop();
    }
  });
});
