import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi } from '../../../demo/cluster/units.ts';
import { summarizeHourlyPeaks } from '../../../src/explain/sizing/hourly-peaks.ts';
import { trySizing } from '../../../src/plan/review/sizing-trial.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput } from '../../support/review.ts';

const nowMs = fixedMoment();
const startMs = nowMs - 10 * dayMs;
const splitMs = Math.floor(nowMs / hourMs) * hourMs - 3 * dayMs;

/** The usage of a pod includes its sandbox. */
const podBytes = (containerMi: number) => mi(containerMi) + 352 * 1024;

const pod = (name: string, container: ContainerSpec, more: Partial<PodSpec> = {}): PodSpec => ({
  namespace: 'shop',
  name: `${name}-0`,
  node: 'node-1',
  owner: { kind: 'StatefulSet', name },
  createdMs: startMs,
  containers: [container],
  ...more,
});
const spikeAfter = (fromMs: number) => (timeMs: number) =>
  mi(timeMs > fromMs && timeMs < fromMs + hourMs ? 400 : 100);

const cluster = clusterOf({
  nowMs,
  nodes: [{ name: 'node-1', capacityBytes: gi(16) }],
  pods: [
    pod('steady', { request: mi(80), usage: mi(100) }),
    pod('steady', { request: mi(80), usage: mi(100) }, { name: 'steady-1' }),
    pod('just-before', { request: mi(200), usage: spikeAfter(splitMs - hourMs) }),
    pod('just-after', { request: mi(1000), usage: spikeAfter(splitMs) }),
    pod('deleted', { request: mi(200), usage: mi(100) }, { deletedMs: splitMs + dayMs }),
    pod('young', { request: mi(200), usage: mi(100) }, { createdMs: splitMs - 2 * hourMs }),
    pod('added', { request: mi(200), usage: mi(100) }, { createdMs: splitMs + dayMs }),
  ],
});

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(seriesOf(cluster, { startMs, endMs: nowMs }));
});
afterAll(() => prometheus?.stop());

const backtest = (atMs: number, ...flags: string[]) =>
  commandOutput(atMs, ['backtest', `--prometheus.url=${prometheus.url}`, ...flags]);
const sizingAt = async (atMs: number, ...flags: string[]) =>
  JSON.parse(await backtest(atMs, '--output=json', ...flags)).sizing;

test('sizes from seven of ten days, and judges by the other three only', async () => {
  expect(await sizingAt(nowMs)).toMatchObject({
    sizedAt: new Date(splitMs).toISOString(),
    earlierHours: 168,
    laterHours: 72,
    recommended: { within: 2, exceeded: 1, unknown: 1, requestsBytes: mi(4 * 128 + 608) },
    actual: { within: 2, exceeded: 1, unknown: 1, requestsBytes: mi(1560) },
    notCompared: 1,
    workloads: [
      { workload: 'just-after', earlierPeakBytes: podBytes(100), recommended: { outcome: 'exceeded' } },
      { workload: 'deleted', recommended: { outcome: 'unknown' } },
      { workload: 'just-before', earlierPeakBytes: podBytes(400), laterPeakBytes: podBytes(100) },
      { workload: 'steady', recommended: { outcome: 'within' }, actual: { outcome: 'exceeded' } },
    ],
  });
});

test('tries another margin, and lists the workloads that exceeded it', async () => {
  const text = await backtest(nowMs, '--review.margin=10%');
  expect(text).toMatch(/^recommended +2 +1 +1 +885Mi$/m);
  expect(text).toMatch(/^shop\/StatefulSet\/just-after .* 111Mi +400Mi/m);
});

test.each([
  [5, ['--since=1d'], { earlierHours: 96, laterHours: 24 }],
  [7, [], { earlierHours: 120, laterHours: 48 }],
  [2, [], { notTested: 'Prometheus has less than 3 days of history' }],
  [10, ['--since=6h'], { notTested: '--since must be at least 1d for that' }],
])('splits %i days of history with %j', async (days, flags, expected) => {
  expect(await sizingAt(startMs + days * dayMs, ...flags)).toMatchObject(expected);
});

const day = (bytes: number, hours = 24) =>
  Array.from({ length: 24 }, (_, i) => (i < hours ? bytes : Number.NaN));

test.each([
  ['within at exactly the request', day(100), day(150), true, 'within'],
  ['within if it runs as rarely as before', day(100, 4), day(100, 4), true, 'within'],
  ['unknown without data', day(100), [], true, 'unknown'],
  ['unknown if hours are missing', day(100), day(100, 12), true, 'unknown'],
  ['unknown if its peak may be cut off', day(100), day(100), false, 'unknown'],
  ['exceeded even if little is known', day(100), day(151, 1), false, 'exceeded'],
])('a workload counts as %s', (_what, earlierDay, hours, isComplete, outcome) => {
  const summary: WorkloadSummary = {
    workload: { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'web' },
    isStatic: false,
    replicas: 1,
    seenReplicas: 1,
    hourly: summarizeHourlyPeaks(Array(7).fill(earlierDay).flat(), 200),
    peakBytes: 100,
    requestBytes: 200,
    recommendedRequestBytes: 150,
    confidence: 'high',
    leak: undefined,
    abstention: undefined,
  };
  expect(trySizing([summary], () => ({ hours, isComplete })).workloads[0]?.recommended.outcome).toBe(outcome);
});
