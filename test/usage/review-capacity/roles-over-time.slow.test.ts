// cspell:ignore flink taskmanager
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { type ReviewJson, reviewOutput, runReview } from '../../support/review.ts';

const nowMs = fixedMoment();
const ago = (hours: number) => nowMs - hours * hourMs;
const [old, recent] = [{ deletedMs: ago(30) }, { createdMs: ago(30), incarnation: 'new' }];
const using = (usage: number, request: number, name = 'app') => ({
  name,
  usage: mi(usage),
  request: mi(request),
});

function pod(name: string, owner: string, containers: ContainerSpec[], rest: Partial<PodSpec> = {}): PodSpec {
  const [kind = '', ownerName = ''] = owner.split('/');
  return { namespace: 'shop', name, node: 'n1', owner: { kind, name: ownerName }, containers, ...rest };
}

const of = (name: string) => ({ workload: { kind: 'Deployment', name } });
const leaking = {
  request: mi(600),
  limit: mi(4000),
  usage: (timeMs: number) => mi(400 + (300 * ((timeMs - ago(102)) % (12 * hourMs))) / hourMs),
  restarts: [66, 54, 42].map((hours) => ({ atMs: ago(hours), reason: 'OOMKilled' as const })),
};
const growing = { request: mi(500), usage: (timeMs: number) => mi(300 + (30 * (timeMs - ago(90))) / hourMs) };

const cluster = clusterOf({
  nowMs,
  // The empty nodes are room for the raises.
  nodes: ['n1', 'n2', 'n3', 'n4'].map((name) => ({ name })),
  priorityClasses: { high: 1000 },
  pods: [
    pod('clicks-6f7c-x', 'ReplicaSet/clicks-6f7c', [using(700, 500)], of('clicks')),
    pod('clicks-taskmanager-1-1', 'Deployment/clicks', [using(6500, 6000)]),
    pod('gate-4b1-x', 'ReplicaSet/gate-4b1', [using(700, 200, 'main')], of('gate')),
    pod('gate-9e2-y', 'ReplicaSet/gate-9e2', [using(500, 200, 'server')], { ...of('gate'), ...recent }),
    pod('store-0', 'StatefulSet/store', [using(300, 500), using(2400, 3000, 'indexer')], old),
    pod('store-0', 'StatefulSet/store', [using(300, 500)], recent),
    pod('renamed-0', 'StatefulSet/renamed', [using(900, 1000, 'main'), using(100, 200, 'proxy')], old),
    pod('renamed-0', 'StatefulSet/renamed', [using(300, 1000), using(100, 200, 'proxy')], recent),
    pod('sync-a1-x', 'ReplicaSet/sync-a1', [leaking], { ...of('sync'), ...old }),
    pod('sync-b2-x', 'ReplicaSet/sync-b2', [{ ...using(400, 900), limit: mi(4000) }], {
      ...of('sync'),
      ...recent,
    }),
    pod('cache-0', 'StatefulSet/cache', [growing]),
    pod('heap-0', 'StatefulSet/heap', [growing]),
    pod('billing-7-a', 'ReplicationController/billing-7', [using(1500, 2000)], old),
    pod('billing-8-b', 'ReplicationController/billing-8', [using(400, 2000)], recent),
    pod('cms-0', 'StatefulSet/cms', [using(1100, 300)], old),
  ],
});

const timesMs = Array.from({ length: 90 * 12 + 1 }, (_, i) => ago(90) + i * 5 * minuteMs);
const flat = (labels: Record<string, string>, value: number): WrittenSeries => ({
  labels: { namespace: 'shop', ...labels },
  timesMs,
  values: timesMs.map(() => value),
});
const owner = { owner_kind: 'DeploymentConfig', owner_name: 'billing', owner_is_controller: 'true' };

let prometheus: TestPrometheus;
let review: ReviewJson;
beforeAll(async () => {
  const period = { startMs: ago(90), endMs: nowMs, recentMs: hourMs, stateStepMs: 5 * minuteMs };
  const isRss = ({ labels }: WrittenSeries) => labels.__name__ === 'container_memory_rss';
  prometheus = await startPrometheusWith([
    ...[...seriesOf(cluster, period)].filter((one) => !isRss(one)),
    flat({ __name__: 'container_memory_rss', pod: 'cache-0' }, mi(200)),
    { ...flat({ __name__: 'container_memory_rss', pod: 'heap-0' }, 0), values: timesMs.map(growing.usage) },
    flat({ __name__: 'kube_statefulset_replicas', statefulset: 'cms' }, 0),
    ...['billing-7', 'billing-8'].map((name) =>
      flat({ __name__: 'kube_replicationcontroller_owner', replicationcontroller: name, ...owner }, 1),
    ),
  ]);
  review = await runReview(cluster, prometheus.url);
});
afterAll(() => prometheus.stop());

const rowOf = (name: string) => review.workloads.find(({ workload }) => workload === name);
const findingsOf = (name: string) => rowOf(name)?.findings.map(({ id }) => id);

test.each([
  ['an owner keeps the pods of its template', 'clicks', 700],
  ['other pods of the owner are a role of their own', 'clicks:taskmanager', 6500],
  ['a removed container is not inherited', 'store', 300],
  ['a renamed container keeps its history', 'renamed', 1000],
  ['a fixed leak counts', 'sync', 3990],
  ['a DeploymentConfig keeps its history', 'billing', 1500],
  ['a StatefulSet that is scaled to zero is reviewed', 'cms', 1100],
])('%s', (_what, name, peak) => {
  expect(Math.floor((rowOf(name)?.peakBytes ?? 0) / mi(1))).toBe(peak);
});

test('hours with a removed container are not over the request of today', () => {
  expect(rowOf('store')?.timeOverRequestRatio).toBe(0);
});

test('after a fixed leak, the raise for its kills waits for its owner', () => {
  expect(rowOf('sync')).toMatchObject({
    oomKills: 3,
    recommendedRequestBytes: mi(5120),
    status: 'needs_decision',
    plannedRequestBytes: null,
  });
});

test('growing page cache is no leak', () => {
  expect(findingsOf('heap')).toContain('leak_trend');
  expect(findingsOf('cache')).not.toContain('leak_trend');
});

test('patches name only the current containers of the template that creates the pods', async () => {
  const patches = await reviewOutput(cluster, prometheus.url, ['--patch']);
  expect(patches).toContain('- name: server');
  expect(patches).toContain('  name: clicks\n');
  expect(patches).not.toMatch(/name: (main|"?clicks:)/);
  expect(patches).toContain('an operator creates these pods');
});
