import { afterAll, beforeAll, expect, test } from 'vitest';
import { gi, hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { PoolList } from '../../../src/show/answers/pools/pools.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';

const nowMs = fixedMoment();

interface TestNode {
  readonly node: string;
  /** In GiB. */
  readonly usage: (hoursAgo: number) => number;
  readonly goneHoursAgo?: number;
  readonly taint?: string;
  readonly kind?: string;
}

/** 10 GiB are allocatable, and one pod requests 6. As in kube-prometheus-stack, only node-exporter measures the node. */
function seriesOf(
  { node, usage, goneHoursAgo = 0, taint, kind = 'StatefulSet' }: TestNode,
  index: number,
): WrittenSeries[] {
  const timesMs = Array.from(
    { length: (30 - goneHoursAgo) * 15 + 1 },
    (_, i) => nowMs - 30 * hourMs + i * 4 * minuteMs,
  );
  const series = (name: string, labels: object, value: TestNode['usage'] = () => 1): WrittenSeries => ({
    labels: { __name__: name, ...labels },
    timesMs,
    values: timesMs.map((timeMs) => value((nowMs - timeMs) / hourMs)),
  });
  const pod = { namespace: 'shop', pod: `${node}-0`, uid: node, node };
  const container = { ...pod, container: 'app' };
  const host = { instance: `10.0.0.${index}:9100` };
  return [
    series('kube_node_info', { node, internal_ip: `10.0.0.${index}` }),
    series('kube_node_labels', { node, label_example_com_pool: `own-${node[0]}` }),
    ...(taint ? [series('kube_node_spec_taint', { node, key: taint, effect: 'NoSchedule' })] : []),
    series('kube_node_status_capacity', { node, resource: 'memory' }, () => gi(11.7)),
    series('kube_node_status_allocatable', { node, resource: 'memory' }, () => gi(10)),
    series('node_memory_AnonPages_bytes', host, (ago) => gi(usage(ago) + 1)),
    ...['Cached', 'Buffers', 'SwapCached', 'Inactive_file'].map((field) =>
      series(`node_memory_${field}_bytes`, host, () => 0),
    ),
    series('kube_pod_info', { ...pod, created_by_kind: kind, created_by_name: node }),
    series('kube_pod_status_phase', { ...pod, phase: 'Running' }),
    series('kube_pod_container_info', { ...container, image: 'app' }),
    series('kube_pod_container_resource_requests', { ...container, resource: 'memory' }, () => gi(6)),
    series('kube_pod_container_resource_limits', { ...container, resource: 'memory' }, () => gi(10)),
    series('container_memory_working_set_bytes', container, (ago) => gi(usage(ago))),
  ];
}

const spike = (hoursAgo: number, size: number) => (ago: number) => (Math.abs(ago - hoursAgo) < 1 ? size : 1);
const nodes: readonly TestNode[] = [
  { node: 'w1', usage: spike(5, 5) },
  { node: 'w2', usage: spike(10, 5) },
  { node: 'b1', usage: spike(20, 7), taint: 'batch' },
  { node: 'b2', usage: spike(20, 9), taint: 'batch', goneHoursAgo: 15 },
  { node: 'c1', usage: () => 1, taint: 'node-role.kubernetes.io/control-plane', kind: 'DaemonSet' },
];

let prometheus: TestPrometheus;
let capacity: ReviewJson['capacity'];
const review = (...flags: string[]): Promise<string> =>
  commandOutput(nowMs, ['review', `--prometheus.url=${prometheus.url}`, '--window.duration=2d', ...flags]);

beforeAll(async () => {
  prometheus = await startPrometheusWith(nodes.flatMap(seriesOf));
  ({ capacity } = JSON.parse(await review('--output=json')));
});
afterAll(() => prometheus?.stop());

test('a peak is the usage at one time, against the nodes of that time', () => {
  expect(capacity?.[0]?.pools).toMatchObject([
    {
      pool: 'worker-12Gi',
      nodes: 2,
      peakRatio: 0.3,
      peakAccuracy: 'estimated',
      spareNodes: 0,
      verdict: 'over_requested',
    },
    { pool: 'batch-12Gi', nodes: 1, peakRatio: 0.8, verdict: 'under_requested', evictions: null },
    { pool: 'control-plane-12Gi', spareNodes: null, verdict: 'reserved' },
  ]);
});

test('the sums of a cluster leave out reserved pools', () => {
  expect(capacity).toMatchObject([
    { nodes: 3, allocatableBytes: gi(30), requestedBytes: gi(18), peakRatio: 0.45 },
  ]);
});

test('CSV ends with ratio, rank, team and the pool from a label', async () => {
  const csv = await review('--output=csv', '--labels.node-pool=example.com/pool');
  expect(csv).toMatch(/,peakRequestRatio,rank,team,pool,busierCluster,busierClusterNote,savingReason,/m);
  expect(csv).toMatch(/,w1,.*,0\.833,1,,own-w,{9}$/m);
});

test('the service has the same figures', async () => {
  const service = await startServiceAt(nowMs, prometheus.url, ['--window.duration=2d']);
  try {
    await expect
      .poll(async () => (await service.json<PoolList>('/api/v1/pools')).capacity, { timeout: 60_000 })
      .toEqual(capacity);
  } finally {
    await service.stop();
  }
});
