/** One judge sees all 35 days, in a store that has the owners of all pods. Amounts are in MiB, and times in days before now. */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ContainerSpec, PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi } from '../../../demo/cluster/units.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import { dayText } from '../../../src/explain/decisions/dates.ts';
import { loopAt } from '../../show/service/loop-at.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { ago, nowMs, release, storeOf, surge } from './month.ts';

const hashes = [
  '84c7d9b6f5',
  '59f8b7d6c4',
  '6d5c8f7b94',
  '7b9d6c5f48',
  '5c4f9d8b76',
  '68b5f4c7d9',
  '79c6d4b5f8',
];
type Usage = number | ((timeMs: number) => number);

/** One release from each of these days on. */
function releases(id: string, ...all: readonly (readonly [number, Usage, ContainerSpec?])[]): PodSpec[] {
  return all.map(([from, use, spec], i) => {
    const usage = typeof use === 'number' ? mi(use) : use;
    const containers = [{ request: mi(4096), limit: mi(6144), image: `app:${i}`, usage, ...spec }];
    const to = all[i + 1]?.[0];
    return release(id, 0, { hash: hashes[i] ?? '', from, containers, ...(to && { to }) });
  });
}

const leakFrom = (days: number) => (timeMs: number) => mi(500 + (500 * (timeMs - ago(days))) / dayMs);
const fixedLeak = (name: string, days: number, spec?: ContainerSpec) =>
  releases(`shop/${name}`, [40, 500], [days + 4, leakFrom(days + 4)], [days, 500, spec ?? {}]);

function runs(id: string, days: readonly number[], request: number, use: number): PodSpec[] {
  const [namespace = '', name = ''] = id.split('/');
  return days.map((from, i) => {
    const job = `${name}-${29_400_000 + i}`;
    return {
      namespace,
      name: `${job}-x2k9p`,
      node: 'n1',
      owner: { kind: 'Job', name: job },
      workload: { kind: 'CronJob', name },
      containers: [{ request: mi(request), limit: mi(12_288), usage: mi(use) }],
      createdMs: ago(from),
      end: { atMs: ago(from) + 2 * hourMs, phase: 'Succeeded' },
      deletedMs: i < days.length - 1 ? ago(from - 0.5) : undefined,
    };
  });
}

const killed = (...days: number[]) => days.map((day) => ({ atMs: ago(day), reason: 'OOMKilled' as const }));
const store = { request: mi(2048), limit: mi(3072), usage: mi(1700) };
const [good, bad] = releases('shop/undone', [40, 500], [12, 3700]) as [PodSpec, PodSpec];
const highHeap = (timeMs: number) => mi(timeMs >= ago(16) ? 3400 : 500);
/** Grows from 500 to `high` between two days. */
const ramp = (from: number, to: number, high: number) => (timeMs: number) =>
  mi(500 + (high - 500) * Math.max(0, (timeMs - ago(from)) / (ago(to) - ago(from))));
const [usual, mode] = releases('shop/mode', [40, 500], [12, 3400, { image: 'app:0' }]) as [PodSpec, PodSpec];
const [deployment, rollout] = releases('shop/moved', [40, surge(500, 3400, 20)], [13, 500]) as [
  PodSpec,
  PodSpec,
];

const pods = [
  ...releases('shop/sale', [40, ramp(13.3, 13, 1400)], [13, ramp(13, 10, 3400)], [10, 500]),
  ...releases('shop/surge', [40, surge(500, 1400, 13.12)], [13, 3400], [12, 500]),
  ...releases('shop/edge', [40, ramp(6.75, 4, 3400)], [4, 500]),
  ...releases(
    'shop/weekdays',
    [40, 500],
    ...[21, 14, 7].flatMap((day) => [[day, ramp(day, day - 5, 3400)] as const, [day - 5, 500] as const]),
  ),
  usual,
  { ...mode, deletedMs: ago(10) },
  { ...usual, name: usual.name.replace(/p$/, 'z'), createdMs: ago(10), deletedMs: undefined },
  { ...deployment, deletedMs: ago(10) },
  { ...rollout, workload: { kind: 'Rollout', name: 'moved' } },
  ...releases(
    'kills/start',
    [40, 500],
    [20, 500, { limit: mi(2048), request: mi(2048), restarts: killed(19.99, 19.96, 19.93, 19.9, 19.87) }],
    [19.86, 500, { image: 'app:1' }],
  ),
  ...fixedLeak('fixed3', 3),
  ...fixedLeak('fixed6', 6.5),
  ...fixedLeak('fixed10', 10),
  ...fixedLeak('followed', 6.5, { request: mi(576) }),
  good,
  { ...bad, deletedMs: ago(11.875) },
  { ...good, name: good.name.replace(/p$/, 'z'), createdMs: ago(11.875), deletedMs: undefined },
  ...releases('shop/lighter', [40, 3000], [23, 3000], [21, 500], [9, 500]),
  ...releases('shop/dropped', [40, 5000], [4, 500]),
  ...releases('shop/heap', [40, 500], [18, highHeap], [11, 500]),
  ...releases('shop/ledger', [40, surge(500, 3400, 12)], [5.5, leakFrom(5.5)], [2, 500]),
  ...releases('shop/twice', [
    40,
    (timeMs) =>
      Math.max(surge(500, 3400, 25)(timeMs), surge(500, 2000, 12)(timeMs), surge(500, 600, 9)(timeMs)),
  ]),
  ...releases('shop/reports', [40, 500]),
  ...runs('shop/reports', [30, 20, 10, 2], 6144, 5000),
  ...runs('jobs/weekly', [29.5, 22.5, 15.5, 8.5, 1.5], 8192, 2600),
  ...runs('jobs/holiday', [29.5, 22.5, 8.5, 1.5], 8192, 2600),
  ...runs('jobs/young', [15.5, 8.5, 1.5], 8192, 2600),
  ...runs('jobs/monthly', [10], 2048, 4700),
  ...releases(
    'kills/fixed',
    [40, 210, { request: mi(512), limit: mi(512), restarts: killed(10, 9.5) }],
    [9, surge(210, 700, 8), { request: mi(2048), limit: mi(4096) }],
  ),
  release('kills/store', 0, {
    hash: hashes[0] ?? '',
    to: 1,
    containers: [store, { name: 'uploader', request: mi(128), limit: mi(768), usage: surge(40, 383, 16) }],
  }),
  release('kills/store', 0, {
    from: 1,
    containers: [
      store,
      {
        name: 'uploader',
        request: mi(40),
        limit: mi(64),
        usage: mi(60),
        restarts: killed(0.8, 0.6, 0.3, 0.1),
      },
    ],
  }),
  ...releases('kills/probed', [90, 500, { restarts: [...killed(60), { atMs: ago(10), reason: 'Error' }] }]),
];

function* allSeries() {
  yield* storeOf({ labels: { store: 'one' }, pods, hasOwners: true });
  const tight = { request: mi(2048), limit: mi(2048), restarts: killed(7.1) };
  const leaving = releases('kills/leaving', [40, surge(1100, 1500, 20), tight]);
  yield* storeOf({ labels: { store: 'leaving' }, pods: leaving, hasOwners: true });
  const inCluster = (store: string, cluster: string) => ({
    labels: { store, cluster },
    nodes: [cluster],
    from: 7.2,
  });
  yield* storeOf({ ...inCluster('kinds', 'staging'), pods: [release('shop/api', 500, { node: 'staging' })] });
  const larger = release('shop/api', 0, {
    node: 'prod',
    containers: [{ request: mi(8192), usage: mi(6000) }],
  });
  yield* storeOf({
    ...inCluster('kinds', 'prod'),
    pods: [{ ...larger, workload: { kind: 'Rollout', name: 'api' } }],
  });
  yield* storeOf({
    ...inCluster('moved', 'blue'),
    pods: [release('shop/api', 1800, { node: 'blue', to: 4 })],
    to: 4,
  });
  yield* storeOf({
    ...inCluster('moved', 'green'),
    pods: [release('shop/api', 400, { node: 'green', from: 4 })],
    from: 4,
  });
}

let prometheus: TestPrometheus;
let review: ReviewJson;
const run = async (line: string, name = 'one', url = prometheus.url) =>
  (
    await commandOutput(nowMs, [
      ...line.split(' '),
      `--prometheus.selector=store="${name}"`,
      `--prometheus.url=${url}`,
    ])
  ).replace(/\s+/g, ' ');
const rowOf = (id: string, kind = 'Deployment', from = review) =>
  from.workloads.find((row) => `${row.namespace}/${row.workload}` === id && row.workloadKind === kind);

beforeAll(async () => {
  prometheus = await startPrometheusWith(allSeries(), { blockDays: 80 });
  review = JSON.parse(await run('review -o json'));
});
afterAll(() => prometheus?.stop());

test.each([
  ['a heap that load raised', 'shop/heap', 3776],
  ['a month end before a fixed leak', 'shop/ledger', 3776],
  ['load that goes on growing after a release', 'shop/sale', 3776],
  ['load that rises with a release', 'shop/surge', 3776],
  ['growth whose calm before it has left the window', 'shop/edge', 3904],
  ['growth that returns each week', 'shop/weekdays', 3904],
  ['a setting that was on for two days', 'shop/mode', 3776],
  ['kills at the start that only a higher limit ended', 'kills/start', 2944],
  ['the peak of a CronJob with the same name', 'shop/reports', 576],
  ['a kill whose limit was raised nine days ago', 'kills/fixed', 1024],
  ['a restart long after a kill', 'kills/probed', 576],
])('%s gives %s a request of %i', (_what, id, want) => {
  expect(rowOf(id)?.recommendedRequestBytes).toBe(mi(want));
});

test.each([
  ['a leak that was fixed three days ago', 'shop/fixed3', 3, 2500],
  ['a leak that has nearly left the window', 'shop/fixed6', 6.5, 2500],
  ['a leak before the window', 'shop/fixed10', 10, 2500],
  ['a rollback before the window', 'shop/undone', 11.875, 3700],
  ['a level that a release ended', 'shop/lighter', 21, 3000],
  ['a level from the start of the window', 'shop/dropped', 4, 5000],
])('%s counts until its owner skips it', async (_what, id, days, peak) => {
  expect(rowOf(id)?.recommendedRequestBytes).toBeGreaterThan(mi(peak));
  const skip = [`${formatDate(ago(36))}/${formatDate(ago(days))}`];
  const answer = JSON.stringify({ workload: id, skip, reason: 'fixed' });
  const answered = rowOf(
    id,
    'Deployment',
    JSON.parse(await run(`review ${id} -o json --review.exception=${answer}`)),
  );
  expect(answered).toMatchObject({ recommendedRequestBytes: mi(576), peakBytes: rowOf(id)?.peakBytes });
});

test('a leak that ended before its cut was made raises nothing without its owner', () => {
  expect(rowOf('shop/followed')).toMatchObject({ status: 'needs_decision', plannedChangeBytes: 0 });
});

test('a Rollout covers the Deployment next to which it ran for days', () => {
  expect(rowOf('shop/moved', 'Rollout')?.recommendedRequestBytes).toBe(mi(3776));
});

test('a higher sample after a kill is the peak, and the kill still decides the amount', async () => {
  expect(rowOf('kills/fixed')?.lookBack?.peakBytes).toBeGreaterThanOrEqual(mi(700));
  expect(await run('kills/fixed')).toContain('(and up to 512Mi in an OOM kill)');
});

test('one answer skips all days that stand out, and gives the amount that the question names', async () => {
  const screen = await run('shop/twice');
  const lastDay = dayText(Math.floor((ago(12 - 35) + 3 * hourMs) / dayMs));
  expect(screen).toMatch(
    /Will the peaks of .* and .* come back\? It peaked at 500Mi in the last 7 days, 12% of its request\. It used/,
  );
  expect(screen).toContain(`Yes Keep 4096Mi. That peak counts until ${lastDay}`);
  expect(screen).toContain('No Lower it to 688Mi');
  const reviewWith = (entry: string) =>
    commandOutput(nowMs, [
      'review',
      '-n',
      'shop',
      'twice',
      '--verbose',
      '--prometheus.selector=store="one"',
      `--prometheus.url=${prometheus.url}`,
      `--review.exception=${entry}`,
    ]);
  expect(
    await reviewWith(/\{workload: [^}]*skip.*?\}/.exec(screen)?.[0].replace('""', 'test') ?? ''),
  ).toMatch(/4096Mi +→ 688Mi/);
  const first = `${formatDate(ago(26))}/${formatDate(ago(24))}`;
  const again = await reviewWith(`{workload: shop/twice, skip: [${first}], reason: test}`);
  expect(again.replace(/\s+/g, ' ')).toContain(
    `{workload: shop/twice, skip: [${first}, ${formatDate(ago(12))}`,
  );
});

test('four weekly runs prove a lower request', () => {
  const [weekly, holiday, young] = ['weekly', 'holiday', 'young'].map((name) =>
    rowOf(`jobs/${name}`, 'CronJob'),
  );
  expect([weekly, holiday].map((row) => row?.recommendedRequestBytes)).toEqual([mi(3072), mi(3072)]);
  expect(young?.changeBytes ?? 0).toBe(0);
  expect(young?.findings.map(({ remedy }) => remedy)).toContain(
    'do not lower its request until it has run on 4 days',
  );
});

test("a monthly job's last run is named, and so is its excess", async () => {
  const lastRun = `4700Mi on ${formatDate(ago(10) + 2 * hourMs)}, over its request of 2048Mi`;
  const screen = await run('jobs/monthly');
  expect(screen).toContain(`it had no run in the window. Its last run peaked at ${lastRun}.`);
  expect(screen).toMatch(/The last one ran about (9|10) days ago/);
  expect(await run('review --verbose')).toContain(`jobs/monthly (${lastRun})`);
});

test('the limit after a kill covers what its container needed before the window', async () => {
  const { containers = [] } =
    rowOf('kills/store', 'Deployment', JSON.parse(await run('review -n kills -o json --raise-limits'))) ?? {};
  const limits = containers.map(({ name, recommendedLimitBytes }) => [name, recommendedLimitBytes]);
  expect(Object.fromEntries(limits)).toEqual({ app: null, uploader: mi(440) });
});

test('a second review has the same advice, and reads no earlier hours', async () => {
  const proxy = await startHoldingProxy(prometheus.url);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-month-'));
  const line = `review -o json --window.cache=${folder.path}/cache`;
  try {
    await run(line, 'one', proxy.url);
    proxy.forget();
    // The commands in decisions repeat the flags of their review.
    const withoutCopies = (json: string) =>
      JSON.parse(json, (key, value) => (key === 'copy' ? undefined : value));
    expect(withoutCopies(await run(line, 'one', proxy.url)).workloads).toEqual(
      withoutCopies(JSON.stringify(review)).workloads,
    );
    expect(proxy.queries.filter(({ startMs }) => startMs < ago(12))).toEqual([]);
  } finally {
    await proxy.stop();
  }
});

test('a kill that leaves the window between two reviews still holds the request', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-month-'));
  const line = `review -o json --window.cache=${folder.path}/cache --prometheus.selector=store="leaving"`;
  const args = [...line.split(' '), `--prometheus.url=${prometheus.url}`];
  await commandOutput(nowMs - 10 * hourMs, args);
  const later = JSON.parse(await commandOutput(nowMs, args));
  expect(rowOf('kills/leaving', 'Deployment', later)?.recommendedRequestBytes).toBe(mi(2048));
});

test('a cluster that runs other requests under the same name holds no cut back', async () => {
  expect(await run('review --patch --cluster=staging', 'kinds')).toContain('memory: 576Mi');
});

test('a replaced cluster counts, also if only the window file still has it', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-month-'));
  const flags = {
    'labels.cluster': 'cluster',
    'prometheus.selector': 'store="moved"',
    'window.file': join(folder.path, 'window'),
  };
  const advised = [];
  for (const hasBlue of [true, false]) {
    const service = loopAt(prometheus.url, flags);
    const { instant, range } = service.wire.client;
    const stored = (query: string) =>
      hasBlue ? query : query.replaceAll('store="moved"', 'store="moved",cluster!="blue"');
    service.wire.client = {
      instant: (asked) => instant({ ...asked, query: stored(asked.query) }),
      range: (asked) => range({ ...asked, query: stored(asked.query) }),
    };
    const { snapshot } = await service.at(0);
    await service.save();
    advised.push(snapshot.workloads.map(({ recommendedRequestBytes }) => recommendedRequestBytes));
  }
  expect(advised).toEqual([[mi(2016)], [mi(2016)]]);
});
