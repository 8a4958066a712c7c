import { afterAll, beforeAll, expect, test } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import {
  lastingClient,
  nowMs,
  type RevisedPod,
  refresherOf,
  seriesOfPod,
} from '../../sources/revised-cluster.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

type Containers = RevisedPod['containers'];
const app = (request: number, use: number): Containers => ({ app: { request, use } });

/** The change is on the hour, so 24 of the 49 hours are before it. */
const change = 24.5;

const rollout = (name: string, before: Containers, after: Containers, at = change): RevisedPod[] => [
  { name: `${name}-a-1`, owner: `ReplicaSet/${name}-a`, to: at, containers: before },
  { name: `${name}-b-1`, owner: `ReplicaSet/${name}-b`, from: at, containers: after },
];
const resized = (name: string, request: [number, number], use: [number, number], at = change): RevisedPod => {
  const by =
    ([before, after]: [number, number]) =>
    (hoursAgo: number) =>
      hoursAgo > at ? before : after;
  return {
    name: `${name}-0`,
    owner: `StatefulSet/${name}`,
    containers: { app: { request: by(request), use: by(use) } },
  };
};
/** Kubernetes cuts the names of its pods in the hash of the ReplicaSet. */
const long = 'x'.repeat(56);
const crowd = Array.from({ length: 21 }, (_, i) => `crowd${i}`);

const pods: RevisedPod[] = [
  ...rollout('same', app(500, 400), app(500, 400)),
  ...rollout('raised', app(200, 800), app(1000, 800)),
  ...rollout('lowered', app(1000, 800), app(400, 800)),
  ...rollout('shrunk', app(2500, 2000), app(500, 400)),
  ...rollout('first', app(0, 400), app(500, 400)),
  ...rollout('recent', app(1000, 800), app(400, 800), 0.25),
  ...rollout('small', { ...app(500, 400), log: { use: 20 } }, app(500, 400)),
  ...rollout(
    'meshed',
    { ...app(500, 400), proxy: { request: 500, use: 400, isSidecar: true } },
    app(500, 400),
  ),
  ...rollout('renamed', { main: { request: 1000, use: 800 } }, app(500, 400)),
  ...rollout(
    'swapped',
    { ...app(500, 400), log: { request: 1500, use: 1200 } },
    { ...app(500, 400), ship: { request: 50, use: 40 } },
  ),
  ...rollout(
    'both',
    { main: { request: 500, use: 450 }, cache: { request: 3000, use: 2400 } },
    app(500, 400),
  ),
  {
    name: 'added-a-1',
    owner: 'ReplicaSet/added-a',
    to: change,
    containers: app(1200, 1000),
  },
  {
    name: 'added-b-1',
    owner: 'ReplicaSet/added-b',
    from: change,
    containers: { ...app(1200, 300), model: { request: 100, use: (hoursAgo) => (hoursAgo < 5 ? 600 : 200) } },
  },
  {
    name: 'idle-a-1',
    owner: 'ReplicaSet/idle-a',
    to: change,
    containers: { ...app(500, 450), cache: { request: 3000, use: 2400 } },
  },
  { name: 'idle-b-1', owner: 'ReplicaSet/idle-b', from: change, to: 5, containers: app(500, 400) },
  { name: `${long}-axk2p9`, owner: `ReplicaSet/${long}-ab`, containers: app(400, 300) },
  { name: `${long}-cw7r4z`, owner: `ReplicaSet/${long}-cd`, from: 9, to: 8, containers: app(400, 3000) },
  { name: 'back-end-a-1', owner: 'ReplicaSet/back-end-a', containers: app(4000, 3500) },
  ...crowd.flatMap((name) =>
    rollout(name, { ...app(500, 400), log: { request: 100, use: 50 } }, app(500, 400)),
  ),
  { name: 'back-a-1', owner: 'ReplicaSet/back-a', containers: app(400, 800) },
  { name: 'back-b-1', owner: 'ReplicaSet/back-b', from: 9, to: 8, containers: app(4000, 3000) },
  { name: 'canary-a-1', owner: 'ReplicaSet/canary-a', containers: app(400, 800) },
  { name: 'canary-b-1', owner: 'ReplicaSet/canary-b', containers: app(1000, 800) },
  { name: 'cron-1-x', owner: 'Job/cron-1', from: 30.3, to: 30.1, containers: app(1000, 800) },
  { name: 'cron-2-x', owner: 'Job/cron-2', from: 0.2, containers: app(400, 800) },
  {
    name: 'store-0',
    owner: 'StatefulSet/store',
    to: change,
    containers: { ...app(500, 400), index: { request: 3000, use: 2400 } },
  },
  { name: 'store-0', owner: 'StatefulSet/store', from: change, containers: app(500, 400) },
  resized('up', [200, 1000], [800, 800]),
  resized('down', [2500, 500], [2000, 400]),
  resized('late', [2500, 500], [2000, 400], 0.25),
];

let prometheus: TestPrometheus;
let client: ReturnType<typeof lastingClient>;
type Reading = Awaited<ReturnType<ReturnType<typeof refresherOf>>>;
const readings: Record<string, Reading> = {};

beforeAll(async () => {
  prometheus = await startPrometheusWith(pods.flatMap(seriesOfPod));
  client = lastingClient(prometheus.url);
  readings.command = await refresherOf(client)();
  const refresh = refresherOf(client);
  for (const hoursAgo of [26, 24, 23, 8.5, 0.4]) await refresh(hoursAgo);
  readings.service = await refresh();
});
afterAll(() => {
  client.close();
  return prometheus.stop();
});

const each = <Row extends unknown[]>(rows: Row[]) =>
  ['command', 'service'].flatMap((reader) => rows.map((row) => [reader, ...row] as [string, ...Row]));

test.each(
  each<[string, number, number, number | undefined, number]>([
    ['raised', 24 / 49, 0, 4, 800],
    ['lowered', 25 / 49, 25 / 49, 2, 800],
    ['shrunk', 0, 0, 0.8, 2000],
    ['first', 24 / 49, 0, undefined, 400],
    ['recent', 1 / 49, 1 / 49, 2, 800],
    ['small', 0, 0, 0.84, 400],
    ['meshed', 0, 0, 0.8, 400],
    ['renamed', 0, 0, 0.8, 800],
    ['swapped', 0, 0, 0.8, 440],
    ['both', 0, 0, 2850 / 3500, 450],
    ['back', 1, 1, 2, 3000],
    ['canary', 1, 0, 2, 800],
    ['cron', 0.5, 0.5, 2, 800],
    ['store', 0, 0, 0.8, 400],
    ['up', 23 / 49, 0, 4, 800],
    ['down', 0, 0, 0.8, 2000],
  ]),
)('the %s judges each hour of %s by its own request', (reader, name, over, uncovered, ratio, peakMi) => {
  expect(readings[reader]?.workload(name)?.hourly).toMatchObject({
    timeOverRequestRatio: over,
    uncoveredRatio: uncovered,
    peakRequestRatio: ratio && expect.closeTo(ratio),
    peakBytes: mi(peakMi),
  });
});

test.each(
  each<[string, number, number]>([
    ['up-0', 23 / 49, 4],
    ['down-0', 0, 0.8],
    ['late-0', 0, 0.8],
    ['store-0', 0, 0.8],
    ['lowered-b-1', 1, 2],
  ]),
)('the %s judges each hour of the pod %s by its own request', (reader, name, over, ratio) => {
  expect(readings[reader]?.pod(name)).toMatchObject({
    timeOverRequestRatio: over,
    peak: { usageRequestRatio: expect.closeTo(ratio) },
  });
});

test.each(['command', 'service'])(
  'the %s adds the peak of a new container to earlier revisions',
  (reader) => {
    expect(readings[reader]?.workload('added')?.peakBytes).toBe(mi(1600));
  },
);

test('a removed container is left out of every workload, however small it was', () => {
  expect(crowd.map((name) => readings.command?.workload(name)?.peakBytes)).toEqual(crowd.map(() => mi(400)));
});

test('a release that was rolled back counts, however long the name of its workload is', () => {
  expect(readings.command?.workload(long)?.peakBytes).toBe(mi(3000));
});

test('a workload without pods has the containers of its last pod', () => {
  const workload = { cluster: undefined, namespace: 'shop', kind: 'Deployment', name: 'idle' };
  expect(readings.command?.history.ofWorkload(workload, [])).toMatchObject({
    lastRequestBytes: mi(500),
    hours: expect.toSatisfy((hours: number[]) => hours[0] === mi(450)),
  });
});

test('a service reads no complete hour twice', async () => {
  const starts: number[] = [];
  const range: PrometheusClient['range'] = async (query) => {
    const answer = await client.range(query);
    // An hour without any node is not complete, and is asked for again.
    if (query.id !== 'node_lives' || answer.rows.length > 0) starts.push(query.startMs);
    return answer;
  };
  const refresh = refresherOf({ instant: (query) => client.instant(query), range });
  await refresh(2);
  starts.length = 0;
  await refresh(1);
  expect(new Set(starts)).toEqual(new Set([nowMs - 1.5 * 3_600_000]));
});

test('the pods of one node are judged alike', async () => {
  const { pod } = await refresherOf(client, {}, { node: 'n1' })();
  expect(pod('down-0')?.timeOverRequestRatio).toBe(0);
});
