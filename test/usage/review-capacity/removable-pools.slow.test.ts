import { expect, test } from 'vitest';
import { gi, mi } from '../../../demo/cluster/units.ts';
import { ago } from '../../rank/ledger/world.ts';
import { loopAt, named } from '../../show/service/loop-at.ts';
import { on, only, range, seriesFor, store } from '../../sources/pool-store.ts';
import { present, weekOf } from './pool-weeks.ts';

const noSpare = 'EvictrankNoSpareNode';
const always = [200];
const sized = (gibibytes: number) => ({ request: gi(gibibytes), usage: gi(0.8 * gibibytes) });
const poolOf = (pool: string, size: number, life: number[] = []) =>
  Object.fromEntries(range(size).map((i) => [`${pool}-${i}`, life]));
const onEach = (pool: string, size: number, name: string, life: number[], gibibytes: number) =>
  range(size).map((i) => on(`${pool}-${i}`, `${name}-a1-${pool}${i}`, life, sized(gibibytes)));

test('a roomy pool gets a count, and the advice to shrink', async () => {
  const { review } = await store(weekOf(poolOf('web', 4), onEach('web', 4, 'api', always, 2)));
  expect(await review()).toContain('You can remove 2 of 4 nodes now');
});

test.each([
  ['fixed', 'web'],
  ['managed by Karpenter', 'karpenter'],
])('a small untainted group next to a nearly empty pool raises no alert; %s', async (_, pool) => {
  const pods = [...onEach('system', 2, 'api', always, 8), ...onEach(pool, 2, 'shop', always, 1)];
  const { review, firing } = await store(weekOf({ ...poolOf('system', 2), ...poolOf(pool, 2) }, pods, 30));
  expect(await review()).toMatch(pool === 'web' ? /system: Cannot lose/ : /move to a pool that scales/);
  expect(await firing(noSpare, 80, 20)).toEqual([]);
});

test.each([
  ['reviewed by day', 8],
  ['reviewed at night', 0],
])('nodes that allow 17 pods and run 14 by day are not removable; %s', async (_, hoursAgo) => {
  const byDay = range(52).map((i) =>
    on(`web-${i % 4}`, `worker-a1-${i}`, [12, 4], { request: mi(100), usage: mi(80) }),
  );
  const series = weekOf(poolOf('web', 4), [...onEach('web', 4, 'api', always, 1), ...byDay], 180).map(
    (one) => (one.labels.resource === 'pods' ? { ...one, values: one.values.map(() => 17) } : one),
  );
  expect(await (await store(series)).review(hoursAgo)).not.toContain('You can remove');
});

test.each([
  ['the data begins two days ago', 999],
  ['the data has a gap of five days', 166],
])('two quiet days are no reason to remove nodes; %s', async (_, gapFrom) => {
  const pods = [...onEach('web', 4, 'api', always, 2), ...onEach('web', 4, 'worker', [160, 50], 11)];
  const series = weekOf(poolOf('web', 4), pods).flatMap((one) =>
    only(one, (ms) => ms < ago(gapFrom) || ms > ago(46)),
  );
  expect(await (await store(series)).review()).not.toContain('You can remove');
});

test.each([
  ['into a new pool', [31]],
  ['into a pool that existed all week', []],
])('the busy days of a drained pool still count; %s', async (_, life) => {
  const nodes = { ...poolOf('old', 4, [200, 30]), ...poolOf('web', 4, [31]), 'web-0': life };
  const pods = [
    ...onEach('old', 4, 'api', [200, 30], 2),
    ...onEach('old', 4, 'worker', [150, 50], 11),
    ...onEach('web', 4, 'api', [30], 2),
  ];
  expect(await (await store(weekOf(nodes, pods))).review()).not.toContain('You can remove');
});

test.each([
  ['each lived five hours', 5],
  ['each lived one hour', 1],
])(
  'a full group of three spot nodes alerts, although two replacements were replaced again; %s',
  async (_, hours) => {
    const changes = [200, 40, 40 - hours, 15, 15 - hours];
    const lives = changes.map((from, i) => [from - 0.1, ...changes.slice(i + 1, i + 2)]);
    const nodes = { ...poolOf('web', 2), ...Object.fromEntries(lives.map((life, i) => [`web-s${i}`, life])) };
    const pods = [
      ...onEach('web', 2, 'api', always, 13),
      ...lives.map((life, i) => on(`web-s${i}`, `api-a1-s${i}`, life, sized(13))),
    ];
    const { review, firing } = await store(weekOf(nodes, pods, 48));
    expect(await review()).toContain('add a node');
    expect(await firing(noSpare, 80, 20)).not.toEqual([]);
  },
);

test.each([
  ['a new service', true],
  ['a running service', false],
])('a pool that has just scaled up from zero is known to scale; %s', async (_, restarts) => {
  const lives = [[25, 23], [15, 13], [8, 6], [0.2], [0.2]];
  const nodes = { ...poolOf('web', 3), ...Object.fromEntries(lives.map((life, i) => [`ci-${i}`, life])) };
  const pods = [
    ...onEach('web', 3, 'api', always, 2),
    ...lives.map((life, i) => on(`ci-${i}`, `build-a1-${i}`, life, sized(13))),
  ];
  const taints = lives.map((life, i) =>
    present({ __name__: 'kube_node_spec_taint', node: `ci-${i}`, key: 'ci', effect: 'NoSchedule' }, ...life),
  );
  const { url } = await store([...weekOf(nodes, pods, 30), ...taints]);
  const service = loopAt(url);
  for (const minutes of restarts ? [] : [20, 10, 5]) await service.at(minutes);
  const { gauges } = await service.at(0);
  const { autoscaled, verdict } =
    named(gauges, 'pool_info').find(({ labels }) => labels.pool === 'ci')?.labels ?? {};
  expect([autoscaled, named(gauges, 'spare_nodes')[0]?.value], verdict).toEqual(['true', 2]);
});

test.each([
  ['without a taint', false],
  ['tainted in their last minutes', true],
])('replaced nodes count for their guessed pool; %s', async (_, isTainted) => {
  const nodes = { ...poolOf('stay', 1), ...poolOf('old', 3, [200, 30]), ...poolOf('new', 3, [30]) };
  const pods = [
    ...onEach('stay', 1, 'api', always, 2),
    ...onEach('old', 3, 'api', [200, 30], 2),
    ...onEach('new', 3, 'api', [30], 2),
    ...onEach('stay', 1, 'worker', [150, 50], 11),
    ...onEach('old', 3, 'worker', [150, 50], 11),
  ];
  const taint = { __name__: 'kube_node_spec_taint', key: 'maintenance', value: 'true', effect: 'NoSchedule' };
  const taints = range(isTainted ? 3 : 0).map((i) => present({ ...taint, node: `old-${i}` }, 30.1, 30));
  const series = weekOf(nodes, pods).filter(({ labels }) => labels.__name__ !== 'kube_node_labels');
  expect(await (await store([...series, ...taints])).review()).not.toContain('You can remove');
});

test.each([
  ['exported all along', 999],
  ['exported since three hours', 3],
])('a pool that scales is still known to scale once pools have labels; %s', async (_, labeledFrom) => {
  const lives = [
    [40, 32],
    [40, 32],
    [16, 8],
    [16, 8],
  ];
  const nodes = {
    ...poolOf('system', 2),
    ...poolOf('web', 2),
    ...Object.fromEntries(lives.map((life, i) => [`web-d${i}`, life])),
  };
  const pods = [
    ...onEach('system', 2, 'dns', always, 4),
    ...onEach('web', 2, 'api', always, 13),
    ...lives.map((life, i) => on(`web-d${i}`, `api-a1-d${i}`, life, sized(13))),
  ];
  const series = weekOf(nodes, pods, 48).flatMap((one) =>
    one.labels.__name__ === 'kube_node_labels' ? only(one, (ms) => ms > ago(labeledFrom)) : one,
  );
  const { review, firing } = await store(series);
  expect(await review()).toMatch(/web: Scales by itself/);
  expect(await firing(noSpare, 80, 20)).toEqual([]);
});

test('pods that a store returns after their deletion make no busiest time', async () => {
  // The old pods end without staleness markers, so they overlap with the new ones for five minutes.
  const pods = range(4).flatMap((i) => [
    on(`web-${i}`, `api-a1-${i}`, [200, 20 - i / 50], sized(7)),
    on(`web-${i}`, `api-b2-${i}`, [20 - i / 50], sized(7)),
  ]);
  const series = seriesFor(poolOf('web', 4), pods).flatMap((written) => {
    const markers = new Set(written.timesMs.filter((_, i) => !Number.isFinite(written.values[i])));
    return only(written, (ms) => !markers.has(ms));
  });
  const pool = await (await store(series)).pool('web');
  expect(pool.peakRequestedRatio).toBeLessThan(0.5);
  expect(pool.spareNodes).toBe(2);
});

test('a cluster of one node raises no alert', async () => {
  const { firing } = await store(weekOf(poolOf('web', 1), onEach('web', 1, 'api', always, 2), 3));
  expect(await firing(noSpare, 80, 20)).toEqual([]);
});

test('names a pod without a request once it has waited ten minutes', async () => {
  const pending = (pod: string, hours: number) => [
    present({ __name__: 'kube_pod_info', namespace: 'shop', pod }, hours),
    present({ __name__: 'kube_pod_status_phase', namespace: 'shop', pod, phase: 'Pending' }, hours),
  ];
  const week = weekOf(poolOf('web', 4), onEach('web', 4, 'api', always, 2));
  const { review } = await store([...week, ...pending('stuck', 1), ...pending('new', 0.1)]);
  expect(await review()).toMatch(/^Enough memory for the pods that run: .*%\. shop\/stuck waits for a node/);
});
