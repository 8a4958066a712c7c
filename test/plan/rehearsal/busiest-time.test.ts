import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import { boundsExceededByReview } from '../../../src/plan/review/raises.ts';
import { joinKey } from '../../../src/rank/cluster/names/keys.ts';
import { noBounds } from '../../../src/rank/cluster/pods/namespace-bounds.ts';
import type { PoolWeek } from '../../../src/rank/ledger/pool-week.ts';
import { capacityRows } from '../../../src/show/answers/pools/pool-rows.ts';
import { poolWeek as weekExtra } from '../../../src/sources/extras/pool-facts.ts';
import { applyExtrasOnce } from '../../../src/sources/extras/snapshot-extra.ts';
import { todaysRequests } from '../../../src/sources/extras/todays-requests.ts';
import { pools } from '../../../src/sources/pools/capacity-extras.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { busier, idleAs, nodesOf, type Past, type SamplePod, sample } from './sample-pools.ts';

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

test.each([{ isRaise: true }, { isRaise: false }])(
  'until changed requests are read, the figures that need them are absent: %j',
  ({ isRaise }) => {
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
    const workloads = snapshot.workloads.map((summary) => ({
      ...summary,
      changedRequests: [{ ...change, creator: summary.workload, isRaise }],
    }));
    const poolWeek = todaysRequests.applyMissing?.({ ...snapshot, workloads }).poolWeek;
    const { pool, cluster } = sample(nodes, undefined, { poolWeek });
    const absent = {
      peakRequestedRatio: undefined,
      busiest: undefined,
      spareNodes: undefined,
      verdict: undefined,
    };
    for (const row of [pool, cluster])
      expect(row).toMatchObject({ ...absent, peakRatio: 0.1, spareNodesNow: 3 });
    expect(pool?.removalLimit.kind).toBe('missing_data');
    const full = nodesOf(4, { pods: [{ ...api, request: 9 }] });
    expect(sample(full, undefined, { poolWeek }).summary).toContain('no room for a node failure');
  },
);

test('a raise shortens the offer, but changes no reported figure', () => {
  const { snapshot, pool } = sample(nodes, busier({ memory: gi(2), pods: 8 }));
  expect(pool?.removableNodes).not.toEqual([]);
  const week = snapshot.poolWeek as PoolWeek;
  const moments = [...(week.pools.get('')?.get('main')?.moments ?? [])];
  const raises = moments.map(
    ([atMs, { requests }]) => [atMs, requests?.memory === gi(8) ? 0 : gi(36)] as const,
  );
  const poolWeek = { ...week, addedBytes: new Map([[joinKey('', 'main'), new Map(raises)]]) };
  const raised = sample(nodes, undefined, { poolWeek });
  expect(raised.pool).toMatchObject({
    peakRequestedRatio: 0.25,
    spareNodes: pool?.spareNodes,
    removableNodes: [],
  });
  expect(raised.summary).toMatch(/^Enough memory/);
});

test.each([
  { name: 'started this morning', runs: (hoursAgo: number) => hoursAgo < 3, wantLimit: 'grew' },
  { name: 'started two days ago', runs: (hoursAgo: number) => hoursAgo < 48, wantLimit: 'last_nodes' },
  {
    name: 'runs at this hour each day',
    runs: (hoursAgo: number) => hoursAgo % 24 < 3,
    wantLimit: 'last_nodes',
  },
])('next to a service that $name, the offer ends with $wantLimit', ({ runs, wantLimit }) => {
  const past: Past = (today, hoursAgo) =>
    runs(hoursAgo) ? today : { ...today, requests: { ...today.requests, memory: gi(4), pods: 2 } };
  expect(sample(nodes, past).pool?.removalLimit.kind).toBe(wantLimit);
});

test('the answer has the error of a failed query for the history', async () => {
  const snapshot = { ...sample(nodes).snapshot, poolWeek: undefined };
  const error = new PrometheusError(
    { kind: 'timeout', message: 'timed out' },
    { id: 'pool_week', url: 'http://x' },
  );
  const failing = { ...weekExtra, isReady: () => true, run: () => Promise.reject(error) };
  const read = await applyExtrasOnce<object>(
    [failing, { ...pools, needs: [failing] }],
    { client: {} as PrometheusClient, scope: plainScope },
    { snapshot },
  );
  expect(capacityRows(read.snapshot.capacity ?? [], 86_400)[0]?.summary[0]).toMatch(
    /^Whether there is enough memory is unknown. The query for the history of pools failed: .*timed out/,
  );
});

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
  const { idle, pods } = idleJob({ request: 2 }, 14);
  const replicas = (hoursAgo: number): number => (hoursAgo >= 48 && hoursAgo < 56 ? 4 : 16);
  expect(sample(byDay, past, { idle, pods: { ...pods, api: replicas } }).pool?.removableNodes).toHaveLength(
    3,
  );
});

test.each([
  { name: 'one pod', pods: 1, wantRemovable: 6 },
  { name: 'ten pods', pods: 10, wantRemovable: 2 },
])('a removal leaves room for the raise of a job with $name', ({ pods, wantRemovable }) => {
  const job = { ...idleJob({ request: 0.25, peak: 2.5 }, pods), facts: { etl: { peakBytes: gi(2) } } };
  const byDay = nodesOf(8, { pods: [{ ...api, request: 0.75 }] });
  const past = busier({ memory: gi(0.25 * pods), pods });
  expect(sample(byDay, past, job).pool?.removableNodes).toHaveLength(wantRemovable);
});

/** Returns a job that ran two days ago, in the hours of `busier`. */
function idleJob(pod: Omit<SamplePod, 'name'>, pods = 1) {
  const etl = (hoursAgo: number): number => (hoursAgo >= 48 && hoursAgo < 52 ? pods : 0);
  return { idle: idleAs({ name: 'etl', kind: 'CronJob', ...pod }), pods: { etl } };
}

test.each([
  { pods: 1, status: 'ready' },
  { pods: 8, status: 'unsafe' },
])('the raise of an idle job needs room for the $pods pods of its last run', ({ pods, status }) => {
  const byDay = nodesOf(3, { pods: [{ ...api, request: 4 }] });
  const { snapshot } = sample(
    byDay,
    busier({ memory: gi(0.5 * pods), pods }),
    idleJob({ request: 0.5, peak: 3 }, pods),
  );
  expect([...snapshot.plan.values()]).toMatchObject([{ status }]);
});

test('a removal leaves room for a large raise that the owner of an idle job may agree to', () => {
  const byDay = nodesOf(6, { pods: [{ ...api, request: 2 }] });
  const removable = (job: Omit<SamplePod, 'name'>): number | undefined =>
    sample(byDay, busier({ memory: gi(1), pods: 1 }), idleJob(job)).pool?.removableNodes.length;
  expect(removable({ request: 1, peak: 7, isUnbounded: true })).toBeLessThan(removable({ request: 1 }) ?? 0);
});

test("a job's cut removes no node, because other pods may have requested that memory", () => {
  const byDay = nodesOf(6, { pods: [{ ...api, request: 2 }] });
  const { snapshot, pool } = sample(
    byDay,
    busier({ memory: gi(8), pods: 1 }),
    idleJob({ request: 8, peak: 0.5 }),
  );
  expect([...snapshot.plan.values()]).toMatchObject([{ status: 'ready', requestBytes: gi(0.5) }]);
  expect(pool?.removableNodesAfterPlan).toEqual(pool?.removableNodes);
});

test('a pool that only an oversized job fills is told to lower that job before it adds a node', () => {
  const byDay = nodesOf(2, { pods: [{ ...api, request: 3 }] });
  const { pool } = sample(byDay, busier({ memory: gi(6), pods: 1 }), idleJob({ request: 6, peak: 0.5 }));
  expect(JSON.stringify(pool)).toContain('Before you add a node, lower shop/etl');
});

test('a small job does not explain a large pod of the past', () => {
  const even = nodesOf(6, { size: 16, pods: [api, api] });
  const past: Past = (today, hoursAgo) =>
    busier(hoursAgo < 52 ? { memory: gi(11), pods: 2 } : { memory: -gi(16), pods: -8 }, 8)(today, hoursAgo);
  const idle = sample(
    nodesOf(1, { pods: [{ name: 'backup', kind: 'CronJob', request: 0.125 }] }),
  ).snapshot.workloads.map((job) => ({ ...job, replicas: 0, lastHour: 0, lastNode: 'n0' }));
  expect(sample(even, past, { idle }).pool?.removableNodes).toEqual([]);
});

test('three replicas in three pools keep no third node in any', () => {
  const spread = Array.from({ length: 9 }, (_, i) => ({
    label: `zone-${i % 3}`,
    pods: [{ name: 'web', request: 1 }, ...(i < 3 ? [api] : [])],
  }));
  expect(sample(spread).cluster?.pools.map(({ removableNodes }) => removableNodes.length)).toEqual([1, 1, 1]);
});

test.each(['unknown_autoscaler', 'memory_autoscaler'] as const)(
  'a raise that is withheld for %s keeps its room',
  (abstention) => {
    const nodes = nodesOf(6, { pods: [{ ...api, request: 1, peak: 3 }] });
    const withheld = { hasMemoryAutoscaler: true, abstention, recommendedRequestBytes: undefined } as const;
    const [made, waiting] = [
      sample(nodes),
      sample(nodes, undefined, { requestMargin: 0.2, facts: { api: withheld } }),
    ];
    expect(waiting.entry('api')?.requestBytes).toBeUndefined();
    expect([made, waiting].map(({ pool }) => pool?.removableNodes.length)).toEqual([3, 2]);
  },
);

/** Two days ago, `api` had only `fewest` pods for some hours. Within them, a job ran pods of 0.5 GiB. */
function inPlaceOfApi(large: { pods: number; request: number; fewest: number }, jobPods: number) {
  const { idle, pods } = idleJob({ request: 0.5 }, jobPods);
  const replicas = (hoursAgo: number): number => (hoursAgo > 45 && hoursAgo < 55 ? large.fewest : large.pods);
  const past: Past = (today, hoursAgo) => {
    const [services, jobs] = [replicas(hoursAgo), pods.etl(hoursAgo)];
    const memory = gi(services * large.request + jobs * 0.5);
    return { ...today, requests: { ...today.requests, memory, pods: services + jobs } };
  };
  return { past, facts: { idle, pods: { ...pods, api: replicas } } };
}

test('a raise of large pods needs nodes for them, although an hour with small pods is busier', () => {
  const large = { ...api, request: 4.5, peak: 5.5 };
  const { past, facts } = inPlaceOfApi({ pods: 4, request: 4.5, fewest: 1 }, 36);
  const byDay = [{ pods: [large, large] }, ...nodesOf(2, { pods: [large] })];
  expect(sample(byDay, past, facts).entry('api')?.status).toBe('unsafe');
});

test('a removal leaves a node for each large pod, although an hour with small pods is busier', () => {
  const { past, facts } = inPlaceOfApi({ pods: 5, request: 5.5, fewest: 0 }, 58);
  const byDay = [...nodesOf(5, { pods: [{ ...api, request: 5.5 }] }), ...nodesOf(2, { pods: [] })];
  expect(sample(byDay, past, facts).pool?.removableNodes).toHaveLength(1);
});

test("the pods of a new DaemonSet don't hide those of an idle job", () => {
  const agents = ['logs', 'scan'].map((name) => ({ name, kind: 'DaemonSet', request: 0.01 }));
  const { idle, pods } = idleJob({ request: 0.5, peak: 3 }, 8);
  const sinceToday = (hoursAgo: number): number => (hoursAgo < 2 ? 3 : 0);
  const past: Past = (today, hoursAgo) =>
    busier({ memory: gi(4), pods: 8 })(
      hoursAgo < 2 ? today : { ...today, requests: { ...today.requests, pods: 3 } },
      hoursAgo,
    );
  const facts = { idle, pods: { ...pods, logs: sinceToday, scan: sinceToday } };
  const byDay = nodesOf(3, { pods: [{ ...api, request: 4 }, ...agents] });
  expect(sample(byDay, past, facts).entry('etl')?.status).toBe('unsafe');
});

test.each([
  { pods: 1, refused: 0 },
  { pods: 8, refused: 1 },
])('a quota needs room for the raise of the $pods pods that a service had today', ({ pods, refused }) => {
  const { review } = sample([{ size: 40, pods: [{ ...api, request: 1, peak: 2 }] }], undefined, {
    pods: { api: (hoursAgo) => (hoursAgo % 24 > 12 ? pods : 1) },
  });
  const quotas = [{ name: 'team', resource: 'requests.memory', hardBytes: gi(10), usedBytes: gi(1) }];
  const bounded = { ...review, boundsOf: () => ({ ...noBounds, quotas }) };
  expect(boundsExceededByReview(bounded)).toHaveLength(refused);
});
