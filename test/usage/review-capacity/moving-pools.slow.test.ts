import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { remoteWrite } from '../../../demo/remote-write.ts';
import { ago } from '../../rank/ledger/world.ts';
import { loopAt, named } from '../../show/service/loop-at.ts';
import { on, only, present, range, seriesFor, store } from '../../sources/pool-store.ts';

const within = { request: gi(12), usage: gi(10) };

// Each node runs one pod that requests 12Gi and always uses 10Gi.
test.each([
  ['no node was added', {}],
  ['two nodes were added three hours ago', { 'web-4': [3], 'web-5': [3] }],
])('a pool whose pods never exceed their requests is not under-requested; %s', async (_, added) => {
  const pods = [1, 2, 3].map((i) => on(`web-${i}`, `api-a1-${i}`, [100], within));
  const { pool } = await store(seriesFor({ 'web-1': [], 'web-2': [], 'web-3': [], ...added }, pods));
  const found = await pool('web');
  expect(found.verdict).toBe(found.nodes === 3 ? 'full' : 'balanced');
});

test.each([
  ['at the busy hour', undefined],
  ['after an autoscaler has removed half of the pods', 3],
])('a pool that is needed by day is full; %s', async (_, until) => {
  const pods = range(6).map((i) =>
    on(`web-${i % 3}`, `api-a1-${i}`, i < 3 ? [100] : [10, until as number], {
      request: gi(6),
      usage: gi(5),
    }),
  );
  const found = await (await store(seriesFor({ 'web-0': [], 'web-1': [], 'web-2': [] }, pods))).pool('web');
  expect(found).toMatchObject({ verdict: 'full', spareNodes: 0, busiest: { requestedBytes: gi(36) } });
});

test.each([
  ['alone', {}],
  ['two nodes of another, tainted pool came and went', { 'ci-1': [30, 27], 'ci-2': [20, 17] }],
])('a full pool of a fixed size has no spare node; %s', async (_, passing: Record<string, number[]>) => {
  const pods = [1, 2, 3].map((i) => on(`db-${i}`, `db-a1-${i}`, [100], within));
  const taints = Object.entries(passing).map(([node, life]) =>
    present({ __name__: 'kube_node_spec_taint', node, key: 'ci', effect: 'NoSchedule' }, ...life),
  );
  const { pool, firing } = await store([
    ...seriesFor({ 'db-1': [], 'db-2': [], 'db-3': [], ...passing }, pods),
    ...taints,
  ]);
  const { isAutoscaled, spareNodes, verdict } = await pool('db');
  const alerts = (await firing('EvictrankNoSpareNode', 70)).length;
  expect({ isAutoscaled, spareNodes, verdict, alerts }).toEqual({
    isAutoscaled: false,
    spareNodes: 0,
    verdict: 'full',
    alerts: 1,
  });
});

test.each([
  ['while its job runs', undefined],
  ['after its job has ended', 3],
])('a tainted pool whose job uses 14Gi of a request of 4Gi is under-requested; %s', async (_, until) => {
  const pods = [
    on('web-1', 'api-a1-x', [100], within),
    on('batch-1', 'etl-a1-x', [10, until as number], { request: gi(4), usage: gi(14) }),
  ];
  const taint = present({
    __name__: 'kube_node_spec_taint',
    node: 'batch-1',
    key: 'batch',
    effect: 'NoSchedule',
  });
  const found = await (await store([...seriesFor({ 'web-1': [], 'batch-1': [] }, pods), taint])).pool(
    'batch',
  );
  expect(found.verdict, JSON.stringify(found)).toBe('under_requested');
});

test.each([
  ['after a restart', true],
  ['without one', false],
])('two hours that arrive late count for the peak of a pool; %s', async (_, restarts) => {
  const usage = (ms: number) => (ms > ago(9.5) && ms < ago(8.5) ? gi(14) : gi(4));
  const all = seriesFor({ 'web-1': [] }, [on('web-1', 'api-a1-x', [100], { request: gi(12), usage })]);
  const isLate = (ms: number) => ms > ago(10) && ms < ago(8);
  const { url } = await store(all.flatMap((one) => only(one, (ms) => !isLate(ms))));
  const service = loopAt(url);
  await service.at(360);
  await remoteWrite(
    all.flatMap((one) => only(one, isLate)),
    { url },
  );
  for (let left = 355; left > 0; left -= 5) await service.at(left);
  const { gauges, snapshot } = await (restarts ? loopAt(url) : service).at(0);
  expect(named(gauges, 'workload_memory_peak_bytes')[0]?.value).toBeGreaterThan(gi(13.9));
  expect(
    named(gauges, 'pool_memory_peak_ratio')[0]?.value,
    JSON.stringify(snapshot.capacity?.[0]?.pools),
  ).toBeGreaterThan(0.9);
});

// With a managed control plane, often no node has a taint.
test.each([
  [
    'some node has a harmless taint',
    [present({ __name__: 'kube_node_spec_taint', node: 'web-1', key: 'x', effect: 'PreferNoSchedule' })],
  ],
  ['no node has a taint', []],
])('adding two nodes, as the alert advises, gives spare nodes; %s', async (_, taints) => {
  const pods = [1, 2, 3].map((i) => on(`web-${i}`, `api-a1-${i}`, [100], within));
  const nodes = { 'web-1': [], 'web-2': [], 'web-3': [], 'web-4': [3], 'web-5': [3] };
  const { pool, firing } = await store([...seriesFor(nodes, pods), ...taints]);
  expect([(await pool('web')).spareNodes, await firing('EvictrankNoSpareNode', 70)]).toEqual([2, []]);
});

test('a peak leaves the window, and an eviction is counted once', async () => {
  const usage = (ms: number) => (ms < ago(7) ? gi(14) : gi(4));
  const counter = present({
    __name__: 'kubelet_evictions',
    node: 'web-1',
    eviction_signal: 'memory.available',
  });
  const { url } = await store([
    ...seriesFor({ 'web-1': [] }, [on('web-1', 'api-a1-x', [100], { request: gi(12), usage })]),
    { ...counter, values: counter.timesMs.map((ms) => (ms > ago(2.3) ? 2 : 1)) },
  ]);
  const service = loopAt(url, { 'window.duration': '6h' });
  const seen = [];
  for (const minutes of [120, 119, 45, 0]) {
    const { peakRatio = 0, evictions } = (await service.at(minutes)).snapshot.capacity?.[0]?.pools[0] ?? {};
    seen.push([peakRatio.toFixed(1), evictions]);
  }
  expect(seen.slice(1)).toEqual([
    ['0.9', 1],
    ['0.3', 1],
    ['0.3', 1],
  ]);
});

test('past requests include sidecars and large init containers, but not finished pods', async () => {
  const app = { name: 'app', request: gi(1), usage: gi(1) };
  const withHelper = (name: string, role: 'sidecar' | 'init', request: number) => ({
    ...on('web-1', name, [20, 10], app),
    containers: [{ name: 'helper', role, request, usage: gi(0.1) }, app],
  });
  const { pool } = await store(
    seriesFor({ 'web-1': [] }, [
      on('web-1', 'api-a1-x', [100], app),
      withHelper('mesh-a1-x', 'sidecar', gi(2)),
      withHelper('db-a1-x', 'init', gi(5)),
      { ...on('web-1', 'job-a1-x', [40], app), end: { atMs: ago(30), phase: 'Succeeded' } },
    ]).filter(({ labels }) => labels.__name__ !== 'kube_pod_resource_request'),
  );
  expect((await pool('web')).busiest.requestedBytes).toBe(gi(1 + 3 + 5));
});

test('a replaced node group is judged by the needs of its predecessor', async () => {
  const pods = range(2).flatMap((i) => [
    on(`old-${i}`, `api-a1-${i}`, [100, 30], within),
    on(`new-${i}`, `api-a2-${i}`, [30], { request: gi(6), usage: gi(1) }),
  ]);
  const nodes = { 'old-0': [48, 30], 'old-1': [48, 30], 'new-0': [30], 'new-1': [30] };
  const { pool } = await store(seriesFor(nodes, pods));
  expect(await pool('new')).toMatchObject({
    peakAccuracy: 'at_least',
    spareNodes: 0,
    spareNodesNow: 1,
    verdict: 'full',
  });
});

test('tainted pools keep their pods, devices count, and a dedicated node is left out', async () => {
  const nodes = ['web-1', 'web-2', 'web-3', 'db-1', 'db-2', 'gpu-1', 'gpu-2', 'cache-1'];
  const pods = nodes.map((node) =>
    on(
      node,
      node.replace('-', '-a1-'),
      [100],
      node.startsWith('db') ? within : { request: gi(1), usage: gi(1) },
    ),
  );
  const series = seriesFor(Object.fromEntries(nodes.map((node) => [node, []])), pods);
  const devices = series
    .filter(({ labels }) => labels.resource === 'memory' && labels.node?.startsWith('gpu'))
    .map(({ labels }) => present({ ...labels, resource: 'example_com_gpu' }));
  const taints = nodes
    .slice(3)
    .map((node) =>
      present({ __name__: 'kube_node_spec_taint', node, key: node.slice(0, -2), effect: 'NoSchedule' }),
    );
  const { json } = await store([...series, ...devices, ...taints]);
  const [cluster] = (await json('review')).capacity;
  expect(cluster).toMatchObject({ spareNodes: 0, spareNodesNow: 0 });
  expect(Object.fromEntries(cluster.pools.map((row: { pool: string }) => [row.pool, row]))).toMatchObject({
    web: { spareNodes: 2 },
    db: { spareNodesNow: 0, spareLimit: { kind: 'memory' } },
    gpu: { spareNodesNow: 0, fillsFirst: 'devices', spareLimit: { resource: 'example_com_gpu' } },
    cache: { spareNodes: null, spareLimit: { kind: 'dedicated_node' } },
  });
  expect((await json('lose-node', 'db-1')).pending).toHaveLength(1);
});
