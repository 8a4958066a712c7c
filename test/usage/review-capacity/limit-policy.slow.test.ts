/** A team states its policy about limits once, and the commands and the service then advise what the review's flags do. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput } from '../../support/review.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';

const nowMs = fixedMoment();
const policy = ['--review.keep-limits=true', '--review.raise-limits=true'];

const podOf = (name: string, container: ContainerSpec): PodSpec => ({
  namespace: 'shop',
  name: `${name}-0`,
  node: 'n1',
  owner: { kind: 'StatefulSet', name },
  containers: [{ cpuRequest: 0.1, ...container }],
  createdMs: nowMs - 3 * dayMs,
});
const kills = [5, 20, 40].map((hours) => ({ atMs: nowMs - hours * hourMs, reason: 'OOMKilled' as const }));
const pods = [
  podOf('jvm', { request: gi(4), limit: gi(4), usage: mi(900) }),
  podOf('killed', { request: mi(512), limit: mi(512), usage: mi(500), restarts: kills }),
];

let prometheus: TestPrometheus;
let service: TestService;

const run = (...args: string[]) => commandOutput(nowMs, [...args, `--prometheus.url=${prometheus.url}`]);
const amountsIn = (patches: string) => patches.match(/(?<=memory: )\w+/g) ?? [];

beforeAll(async () => {
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: gi(16) }], pods });
  prometheus = await startPrometheusWith(
    seriesOf(cluster, { startMs: nowMs - 3 * dayMs, endMs: nowMs, usageStepMs: 4 * minuteMs }),
  );
  service = await startServiceAt(nowMs, prometheus.url, policy);
  const isPlanned = async () => (await service.json<WorkloadList>('/api/v1/workloads')).plan?.freedBytes;
  await vi.waitUntil(isPlanned, { timeout: 120_000, interval: 200 });
});
afterAll(async () => {
  await service?.stop();
  await prometheus?.stop();
});

test('the settings give the same patches as the flags, and the defaults none', async () => {
  const patches = await run('review', '--patch', ...policy);
  expect(patches).toBe(await run('review', '--patch', '--keep-limits', '--raise-limits'));
  expect(amountsIn(patches).sort()).toEqual(['1008Mi', '1Gi', '1Gi']);
  expect(amountsIn(await run('review', '--patch'))).toEqual([]);
});

test('--limits replaces the settings', async () => {
  expect(await run('review', '--patch', '--limits', ...policy)).toBe(
    await run('review', '--patch', '--limits'),
  );
});

test("the service's plan and download follow the settings", async () => {
  const { workloads } = await service.json<WorkloadList>('/api/v1/workloads');
  const planned = workloads.map(
    (one) => `${one.workload} ${one.status} ${Number(one.plannedRequestBytes) / mi(1)}`,
  );
  expect(planned).toEqual(['killed ready 1024', 'jvm ready 1008']);
  const { body } = await service.get('/api/v1/workloads?format=patch');
  expect(amountsIn(body)).toEqual(amountsIn(await run('review', '--patch', ...policy)));
});
