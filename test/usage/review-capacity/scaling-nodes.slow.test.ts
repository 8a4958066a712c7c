import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { gi, hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';

const nowMs = fixedMoment();
/** From and until so many hours ago. */
type Life = readonly [number, number];
const always: Life = [50, 0];

function series(
  name: string,
  labels: Record<string, string>,
  value: number,
  [from, until]: Life,
): WrittenSeries {
  const timesMs = Array.from(
    { length: (from - until) * 15 + 1 },
    (_, i) => nowMs - from * hourMs + i * 4 * minuteMs,
  );
  return { labels: { __name__: name, ...labels }, timesMs, values: timesMs.map(() => value) };
}

/** Amounts are in GiB. */
function nodeOf(node: string, size: number, life = always): WrittenSeries[] {
  return [
    series('kube_node_info', { node }, 1, life),
    series('kube_node_status_capacity', { node, resource: 'memory' }, gi(size), life),
    series('kube_node_status_allocatable', { node, resource: 'memory' }, gi(size - 0.25), life),
    series('node_memory_working_set_bytes', { node }, gi(1), life),
  ];
}

function podOf(
  name: string,
  node: string,
  [request, usage]: readonly [number, number],
  life = always,
): WrittenSeries[] {
  const pod = { namespace: 'shop', pod: `${name}-${node}`, uid: `${name}-${node}`, node };
  const container = { ...pod, container: 'app' };
  return [
    series(
      'kube_pod_info',
      { ...pod, created_by_kind: 'StatefulSet', created_by_name: name, priority_class: 'high' },
      1,
      life,
    ),
    series('kube_pod_status_phase', { ...pod, phase: 'Running' }, 1, life),
    series('kube_pod_container_info', { ...container, image: name }, 1, life),
    series('kube_pod_container_resource_requests', { ...container, resource: 'memory' }, gi(request), life),
    series('kube_pod_container_status_restarts_total', container, 0, life),
    series('container_memory_working_set_bytes', container, gi(usage), life),
  ];
}

const packed = ['n1', 'n2'].flatMap((node) => [...nodeOf(node, 16), ...podOf('api', node, [12, 8])]);
const nightly = (request: number): WrittenSeries[] =>
  (
    [
      [42, 30],
      [18, 6],
    ] as const
  ).flatMap((life, i) => [
    ...nodeOf(`big-${i}`, 64, life),
    ...podOf('train', `big-${i}`, [request, 22], life),
  ]);
/** Pools of any size that run a job twice. Its request and need are in percent of the node. */
const pools = await fc.sample(
  fc.noBias(
    fc.record({
      size: fc.constantFrom(32, 64, 256),
      request: fc.integer({ min: 10, max: 95 }),
      need: fc.integer({ min: 10, max: 70 }),
      hours: fc.integer({ min: 5, max: 14 }),
    }),
  ),
  { seed: 64, numRuns: 5 },
);
const poolOf = ({ size, request, need, hours }: (typeof pools)[number]): WrittenSeries[] =>
  [42, 18].flatMap((from) => [
    ...nodeOf(`pool-${from}`, size, [from, from - hours]),
    ...podOf('train', `pool-${from}`, [(size * request) / 100, (size * need) / 100], [from, from - hours]),
  ]);
const stores = {
  ...Object.fromEntries(pools.map((pool, i) => [`pool${i}`, [...packed, ...poolOf(pool)]])),
  fixed: packed,
  upgraded: [
    ...nodeOf('n0', 16, [50, 20]),
    ...nodeOf('surge', 16, [22, 19]),
    ...nodeOf('n3', 4, [21, 0]),
    ...packed,
  ],
  scaling: [...packed, ...nightly(48)],
  scalingShort: [...packed, ...nightly(18)],
  // The node was there from the start, and left with the last pod of the workload.
  resting: [
    ...packed,
    ...nodeOf('big', 64, [50, 10]),
    ...podOf('train', 'big', [18, 22], [50, 10]),
    series('kube_statefulset_replicas', { namespace: 'shop', statefulset: 'train' }, 0, always),
  ],
  fargate: ['fargate-a', 'fargate-b'].flatMap((node) => [
    ...nodeOf(node, 2.25),
    ...podOf('api', node, [1, 1.875]),
  ]),
};

let prometheus: TestPrometheus;
beforeAll(async () => {
  const written = Object.entries(stores).flatMap(([store, all]) =>
    all.map((one) => ({ ...one, labels: { ...one.labels, store } })),
  );
  prometheus = await startPrometheusWith(written);
});
afterAll(() => prometheus.stop());

const run = (store: string, ...words: string[]): Promise<string> =>
  commandOutput(nowMs, [
    ...words,
    `--prometheus.url=${prometheus.url}`,
    `--prometheus.selector=store="${store}"`,
    '--priority-classes=high=100',
  ]);
const reviewOf = async (store: string): Promise<ReviewJson> =>
  JSON.parse(await run(store, 'review', '-o', 'json'));

test.each([
  ['lowers a job on a pool that scales from zero', 'scaling', 'train', 22],
  ['raises such a job above the size of the nodes of today', 'scalingShort', 'train', 22],
  ['sizes a workload that is scaled to zero for a node that the cluster had', 'resting', 'train', 22],
  ['raises a pod above the size of a node that was made for it', 'fargate', 'api', 1.875],
])('%s', async (_, store, name, peak) => {
  const row = (await reviewOf(store)).workloads.find(({ workload }) => workload === name);
  expect(row?.noRecommendation).toBeNull();
  expect(row?.recommendedRequestBytes).toBeGreaterThan(gi(peak * 1.07));
  expect(row?.recommendedRequestBytes).toBeLessThan(gi(peak * 1.5));
});

test.each(pools)('covers the need of a job on a generated pool: %j', async (pool) => {
  const { workloads } = await reviewOf(`pool${pools.indexOf(pool)}`);
  const row = workloads.find(({ workload }) => workload === 'train');
  // Two runs of less than twelve hours prove no lower request.
  const stays = pool.hours < 12 && /lower request needs 24 hours/.test(row?.noRecommendation ?? '');
  const bytes = stays ? row?.requestBytes : row?.recommendedRequestBytes;
  expect(bytes).toBeGreaterThan(gi((pool.size * pool.need) / 100));
  expect(bytes).toBeLessThan(gi(pool.size));
});

test.each(['fixed', 'upgraded'])('a full cluster that is %s has no spare node', async (store) => {
  expect((await reviewOf(store)).capacity).toMatchObject([{ spareNodes: 0 }]);
  expect(await run(store, 'lose-node', 'n1')).toMatch(
    /^Without n1, 1 pod would be Pending\..*1 pod would fit on no node/s,
  );
});

test.each([
  ['scaling', 'n1'],
  ['fargate', 'fargate-a'],
])('the pods of a lost node wait for a new one: %s', async (store, node) => {
  expect((await reviewOf(store)).capacity).toMatchObject([{ spareNodes: null }]);
  expect(await run(store, 'lose-node', node)).toContain('1 pod would wait for a new node');
});
