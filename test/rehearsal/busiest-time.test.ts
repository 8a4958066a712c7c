import { expect, test } from 'vitest';
import { gi } from '../../demo/cluster/units.ts';
import { joinKey } from '../../src/cluster/keys.ts';
import { hourAt } from '../../src/inputs/queries/hours.ts';
import type { PoolWeek } from '../../src/ledger/pool-week.ts';
import { todaysRequests } from '../../src/sources/extras/todays-requests.ts';
import { busier, nodesOf, type Past, sample } from './sample-pools.ts';

const api = { name: 'api', request: 2 };
const nodes = nodesOf(4, { pods: [api] });

test.each([
  { name: 'the same pods', added: { memory: gi(28) }, cutPods: 4, wantRemovable: 2 },
  { name: 'a job next to them', added: { memory: gi(28 + 4), pods: 1 }, cutPods: 4, wantRemovable: 1 },
  {
    name: 'fewer pods, one of them a job',
    added: { memory: gi(28), pods: -1 },
    cutPods: 3,
    wantRemovable: 1,
  },
])(
  'a lowered request counts with its new amount; the week had $name',
  ({ added, cutPods, wantRemovable }) => {
    const { snapshot, pool } = sample(nodes, busier(added, 120));
    expect(pool?.removableNodes).toEqual([]);
    const week = snapshot.poolWeek as PoolWeek;
    const moments = [...(week.pools.get('')?.get('main')?.moments ?? [])];
    const cuts = moments.map(
      ([atMs, { requests }]) => [atMs, requests?.memory === gi(8) ? 0 : -gi(7) * cutPods] as const,
    );
    const poolWeek = { ...week, addedBytes: new Map([[joinKey('', 'main'), new Map(cuts)]]) };
    expect(sample(nodes, undefined, { poolWeek }).pool?.removableNodes).toHaveLength(wantRemovable);
  },
);

test.each([
  { name: 'a raise', isRaise: true, wantRemovable: 0 },
  { name: 'a cut', isRaise: false, wantRemovable: 2 },
])(
  'if the pods of $name could not be read, only the cut leaves the offer standing',
  ({ isRaise, wantRemovable }) => {
    const { snapshot } = sample(nodes);
    const change = {
      key: 'api',
      isBuiltIn: true,
      hours: { first: 0, last: 1 },
      todayBytes: gi(2),
      todayPods: 4,
      successorKey: 'api',
      lastCutHour: 1,
    };
    const workloads = snapshot.workloads.map((one) => ({
      ...one,
      changedRequests: [{ ...change, creator: one.workload, isRaise }],
    }));
    const poolWeek = todaysRequests.applyMissing?.({ ...snapshot, workloads }).poolWeek;
    expect(sample(nodes, undefined, { poolWeek }).pool?.removableNodes).toHaveLength(wantRemovable);
  },
);

test.each([
  { name: 'has grown since', size: 20, scales: false, wantRatio: 30 / 40 },
  { name: 'has not grown', size: 40, scales: false, wantRatio: 30 / 40 },
  { name: 'scales', size: 40, scales: true, wantRatio: 30 / 60 },
])(
  'a raise is compared with the nodes that it would have in a pool that $name',
  ({ size, scales, wantRatio }) => {
    const past: Past = (today) => ({ ...today, allocatableBytes: gi(size), requests: { memory: gi(10) } });
    const week = sample(nodes, past).snapshot.poolWeek as PoolWeek;
    const moments = week.pools.get('')?.get('main')?.moments ?? new Map();
    const raises = new Map([...moments.keys()].map((atMs) => [atMs, gi(20)]));
    const poolWeek = {
      ...week,
      pools: new Map([['', new Map([['main', { taints: '', scales, moments }]])]]),
      addedBytes: new Map([[joinKey('', 'main'), raises]]),
    };
    expect(sample(nodes, undefined, { poolWeek }).pool?.peakRequestedRatio).toBeCloseTo(wantRatio);
  },
);

test('a cut needs no room, even next to a few huge pods of the busiest time', () => {
  const oversized = nodesOf(8, {
    size: 16,
    pods: [
      { ...api, peak: 1 },
      { ...api, peak: 1 },
    ],
  });
  expect(sample(oversized, busier({ memory: gi(84), pods: 7 })).entry('api')?.status).toBe('ready');
});

test('the pods of a job that runs while replicas are scaled down keep their size', () => {
  const byDay = nodesOf(8, {
    pods: [
      { ...api, request: 0.5 },
      { ...api, request: 0.5 },
    ],
  });
  const past: Past = (today, hoursAgo) =>
    busier(hoursAgo < 52 ? { memory: gi(28 - 6), pods: 14 - 12 } : { memory: -gi(6), pods: -12 }, 8)(
      today,
      hoursAgo,
    );
  const scaledToZero = sample(
    nodesOf(1, { pods: [{ name: 'etl', kind: 'CronJob', request: 2 }] }),
  ).snapshot.workloads.map((job) => ({ ...job, replicas: 0, lastHour: 0, lastNode: 'n0' }));
  expect(sample(byDay, past, { scaledToZero }).pool?.removableNodes).toHaveLength(3);
});

test.each([
  { name: 'one pod', pods: 1, wantRemovable: 6 },
  { name: 'ten pods', pods: 10, wantRemovable: 2 },
])('a removal leaves room for the raise of a job with $name', ({ pods, wantRemovable }) => {
  const { workloads, evaluatedAtMs } = sample(
    nodesOf(1, { pods: [{ name: 'etl', kind: 'CronJob', request: 0.25, peak: 2 }] }),
  ).snapshot;
  const lastRun = { replicas: 0, lastHour: hourAt(evaluatedAtMs) - 48, lastNode: 'n0' };
  const scaledToZero = workloads.map((job) => ({ ...job, ...lastRun, recommendedRequestBytes: gi(2.5) }));
  const byDay = nodesOf(8, { pods: [{ ...api, request: 0.75 }] });
  const past = busier({ memory: gi(0.25 * pods), pods });
  expect(sample(byDay, past, { scaledToZero }).pool?.removableNodes).toHaveLength(wantRemovable);
});

test('a small job does not explain a large pod of the past', () => {
  const even = nodesOf(6, { size: 16, pods: [api, api] });
  const past: Past = (today, hoursAgo) =>
    busier(hoursAgo < 52 ? { memory: gi(11), pods: 2 } : { memory: -gi(16), pods: -8 }, 8)(today, hoursAgo);
  const scaledToZero = sample(
    nodesOf(1, { pods: [{ name: 'backup', kind: 'CronJob', request: 0.125 }] }),
  ).snapshot.workloads.map((job) => ({ ...job, replicas: 0, lastHour: 0, lastNode: 'n0' }));
  expect(sample(even, past, { scaledToZero }).pool?.removableNodes).toEqual([]);
});

test('three replicas in three pools keep no third node in any', () => {
  const spread = Array.from({ length: 9 }, (_, i) => ({
    label: `zone-${i % 3}`,
    pods: [{ name: 'web', request: 1 }, ...(i < 3 ? [api] : [])],
  }));
  expect(sample(spread).cluster?.pools.map(({ removableNodes }) => removableNodes.length)).toEqual([1, 1, 1]);
});
