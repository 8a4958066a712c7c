/** Situations in which two readings of the past could disagree. */
// cspell:ignore bcdfg hjklm

import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import type { PrometheusClient } from '../../../src/base/prometheus/client.ts';
import { withAlertState } from '../../../src/explain/dangers/alert-state.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { killsIn } from '../../../src/rank/ledger/kills.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { readRecentEnds } from '../../../src/sources/incidents/recent-ends.ts';
import { createStageTimes } from '../../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../../src/sources/refresher/refresher.ts';
import { readReviewFacts } from '../../../src/sources/review/review.ts';
import { startApi } from '../../show/service/api/api-server.ts';
import { ago, deployed, inMi, nowMs, service, summaryOf, withExporterDown, world } from './world.ts';

const killed = (...hoursAgo: number[]) =>
  hoursAgo.map((h) => ({ atMs: ago(h), reason: 'OOMKilled' as const }));
const roomy = { request: mi(2048), limit: mi(3072), usage: mi(400) };
const around = (hoursAgo: number, high: number, low: number) => (atMs: number) =>
  mi(Math.abs(atMs - ago(hoursAgo)) < hourMs ? high : low);

test('a kill counts although kube-state-metrics was down just before it, or during it', async () => {
  const { review, command } = await world(
    [
      deployed('after-a1-x', [99], { ...roomy, restarts: killed(9.98) }),
      deployed('during-a1-x', [99], { ...roomy, restarts: killed(30, 11) }),
      deployed('old-a1-x', [99], { ...roomy, restarts: killed(60) }),
    ],
    (all) => withExporterDown(all, [[ago(12), ago(10)]]),
  );
  const rows = await Promise.all(['after', 'during', 'old'].map(review));
  expect(rows.map((row) => [row?.oomKills, inMi(row?.recommendedRequestBytes)])).toEqual([
    [1, 4096],
    [2, 4096],
    [0, 464],
  ]);
  const { kills } = JSON.parse(await command('evictions', '--kills', '--since=2d', '-A', '--output=json'));
  expect(kills).toHaveLength(3);
});

test('the service and its download raise a request at the first refresh after a kill', async () => {
  const { url } = await world([deployed('api-a1-x', [99], { ...roomy, restarts: killed(50 / 60) })]);
  const { at, refresher, backend } = await service(url, nowMs - 51 * minuteMs);
  const snapshot = await at(nowMs - 49 * minuteMs);
  const history = await refresher.historyOf(snapshot);
  const recent = (await readRecentEnds(backend, nowMs - 49 * minuteMs)) ?? [];
  expect([recent.length, refresher.ledger.killsSince(ago(2))]).toEqual([1, recent]);
  // A download doesn't change with later refreshes.
  await at(nowMs + 200 * hourMs).catch(() => undefined);
  const facts = await readReviewFacts({ ...history, snapshot }, backend);
  const reviewed = reviewCapacity(snapshot, facts, { margin: snapshot.requestMargin, changesLimits: true });
  const all = { namespaces: [], kinds: [], findings: [], sort: 'danger', top: undefined } as const;
  expect(summaryOf(snapshot, 'api')).toMatchObject({ oomKills: 1, recommended: 4096 });
  expect(reviewPatches(chooseWorkloads(reviewed, all, facts.waitingPods))).toContain('memory: 4Gi');
});

test('containers are sized by their peaks in pods that were replaced', async () => {
  const proxy = { name: 'istio-proxy', request: mi(128), limit: mi(1024), usage: mi(100) };
  const nightly = { request: mi(4096), usage: around(20, 1500, 200) };
  const { review } = await world([
    deployed('api-a1-x', [99, 8], nightly, proxy),
    deployed('api-a1-y', [8], { request: mi(4096), usage: mi(200) }, proxy),
  ]);
  const { containers = [] } = (await review('api')) ?? {};
  expect(containers.map((one) => inMi(one.recommendedRequestBytes))).toEqual([1860, 128]);
});

test('a rollback is named, and the usage and the kills of its release still count', async () => {
  const tight = { request: mi(512), limit: mi(512), usage: mi(400), restarts: killed(20, 15, 12) };
  const calm = { request: mi(500), usage: mi(400) };
  const heavy = { request: mi(500), usage: mi(2000) };
  const evicted = { atMs: ago(19), phase: 'Failed', reason: 'Evicted' } as const;
  const set = (from: number, until: number | undefined, image: string, app: object): PodSpec => ({
    ...deployed('db-0', [from, ...(until === undefined ? [] : [until])], { ...app, image }),
    owner: { kind: 'StatefulSet', name: 'db' },
    workload: { kind: 'StatefulSet', name: 'db' },
    incarnation: String(from),
  });
  const { review } = await world([
    deployed('stuck-a1-x', [99], tight),
    // ImagePullBackOff, then `kubectl rollout undo`.
    deployed('stuck-b2-x', [24, 8], { request: mi(512), limit: mi(512), usage: 'none' }),
    deployed('listed-a1-x', [99, 20], calm),
    deployed('listed-b2-x', [20, 17], heavy),
    { ...deployed('listed-b2-y', [20], heavy), end: evicted },
    deployed('listed-a1-y', [17], calm),
    // Both changes are within one hour, in which the name has three pods.
    set(99, 20.41, 'db:1', calm),
    set(20.41, 20.11, 'db:2', heavy),
    set(20.11, undefined, 'db:1', { ...calm, usage: (atMs: number) => mi(atMs < ago(19.7) ? 450 : 400) }),
  ]);
  const rows = await Promise.all(['stuck', 'listed', 'db'].map(review));
  expect(rows.map((row) => [inMi(row?.peakBytes), row?.oomKills, row?.rolledBack])).toEqual([
    [400, 3, ['stuck-b2']],
    [2000, 0, ['listed-b2']],
    [2000, 0, ['db:2']],
  ]);
  expect(rows.slice(0, 2).map((row) => inMi(row?.recommendedRequestBytes))).toEqual([1024, 2432]);
});

test('a release that was rolled back counts until it leaves the window', async () => {
  const [calm, heavy] = [400, 2000].map((usage) => ({ request: mi(500), usage: mi(usage) }));
  const { command } = await world([
    deployed('api-a1-x', [99, 16], { ...calm }),
    deployed('api-b2-x', [16, 10], { ...heavy }),
    deployed('api-a1-y', [10], { ...calm }),
  ]);
  const { workloads } = JSON.parse(await command('review', '-A', '--window.duration=12h', '--output=json'));
  expect(workloads).toMatchObject([
    { peakBytes: expect.toSatisfy((bytes) => inMi(bytes) === 2000), peakRevisions: ['api-b2'] },
  ]);
});

test('the kills of a removed container are excused, but not those of the container next to it', async () => {
  const extra = { name: 'extra', request: mi(900), limit: mi(900), usage: mi(300), restarts: killed(30) };
  const app = { request: mi(500), limit: mi(600), usage: mi(400) };
  const { review } = await world([
    deployed('one-a1-x', [99, 26], app, extra),
    deployed('one-b2-x', [26], app),
    deployed('both-a1-x', [99, 26], { ...app, restarts: killed(28) }, extra),
    deployed('both-b2-x', [26], app),
  ]);
  const rows = await Promise.all(['one', 'both'].map(review));
  expect(rows.map((row) => [row?.oomKills, inMi(row?.recommendedRequestBytes)])).toEqual([
    [1, 500],
    [2, 1280],
  ]);
});

const ofOperator = (name: string, container: object, rest: Partial<PodSpec> = {}): PodSpec => ({
  namespace: 'shop',
  name,
  node: 'n1',
  owner: { kind: 'Stack', name: name.split('-')[0] ?? '' },
  containers: [{ request: mi(4096), ...container }],
  ...rest,
});

test('a workload keeps its history, and only its own, when its name changes', async () => {
  const late = (all: WrittenSeries[]) =>
    all.map((one) => {
      if (one.labels.__name__ !== 'kube_replicaset_owner') return one;
      const timesMs = one.timesMs.filter((atMs) => atMs >= ago(7));
      return { ...one, timesMs, values: timesMs.map(() => 1) };
    });
  const usage = around(30, 3000, 400);
  const { url, review } = await world(
    [
      ofOperator('db-0', { name: 'server', usage }),
      ofOperator('db-1', { name: 'arbiter', usage: mi(3500) }, { deletedMs: ago(7) }),
      deployed('api-a1-x', [99], { request: mi(4096), usage }),
    ],
    late,
  );
  const { at } = await service(url, ago(8));
  const [before, after] = [await at(ago(7.5)), await at(nowMs)];
  expect(['db:server', 'api-a1'].map((name) => summaryOf(before, name).peak)).toEqual([3000, 3000]);
  expect(['db', 'api'].map((name) => summaryOf(after, name).peak)).toEqual([3000, 3000]);
  expect(inMi((await review('db'))?.recommendedRequestBytes)).toBe(summaryOf(after, 'db').recommended);
});

test('roles are told apart whatever their vowels, and a single one keeps its name', async () => {
  const pair = (owner: string, large: string, small: string) => [
    ofOperator(`${owner}-${large}-0`, { usage: mi(3000) }),
    ofOperator(`${owner}-${small}-0`, { request: mi(128), usage: mi(60) }),
  ];
  const { command } = await world([
    ...pair('blog', 'mysql', 'httpd'),
    ...pair('wiki', 'mariadb', 'nginx'),
    ofOperator('shop-mysql-0', { usage: mi(700) }),
    ...['bcdfg', 'hjklm'].map((suffix) => ofOperator(`ray-${suffix}`, { usage: mi(100) })),
  ]);
  const { workloads } = JSON.parse(await command('review', '-A', '--output=json'));
  const peaks = workloads.map((one: { workload: string; peakBytes: number }) => [
    one.workload,
    inMi(one.peakBytes),
  ]);
  expect(Object.fromEntries(peaks)).toEqual({
    'blog:mysql': 3000,
    'blog:httpd': 60,
    'wiki:mariadb': 3000,
    'wiki:nginx': 60,
    shop: 700,
    ray: 100,
  });
});

test('review and evictions --kills agree on the number and the cause of kills', async () => {
  const timesMs = Array.from({ length: 48 * 60 + 1 }, (_, i) => ago(48) + i * minuteMs);
  const events = (labels: object, count: number): WrittenSeries => ({
    labels: { __name__: 'container_oom_events_total', node: 'n1', ...labels },
    timesMs,
    values: timesMs.map((atMs) => (atMs >= ago(10) ? count : 0)),
  });
  const app = { request: mi(256), limit: mi(1024), usage: around(30, 980, 300), restarts: killed(10) };
  const { review, command } = await world(
    [deployed('api-a1-x', [99], app)],
    // The node ran out of memory, and three processes of the container died at once.
    (all) => [
      // The demo's high-water mark would have every kill at the limit.
      ...[...all].filter(({ labels }) => labels.__name__ !== 'container_memory_max_usage_bytes'),
      events({ id: '/' }, 1),
      events({ id: '/a', namespace: 'shop', pod: 'api-a1-x', container: 'app' }, 3),
    ],
  );
  const row = await review('api');
  const { kills } = JSON.parse(await command('evictions', '--kills', '--since=2d', '-A', '--output=json'));
  expect(kills).toMatchObject([{ cause: 'node' }]);
  expect(row).toMatchObject({
    oomKills: 1,
    findings: expect.arrayContaining([
      expect.objectContaining({
        numbers: expect.stringMatching(/^killed once, because its node ran out of memory/),
      }),
    ]),
  });
  expect(JSON.stringify(row?.findings)).not.toContain('raise the limit');
});

test('a failing read is retried ever more rarely, lowers nothing meanwhile, and hides no kill', async () => {
  const { url } = await world([
    deployed('calm-a1-x', [99], roomy),
    deployed('killed-a1-x', [99], { ...roomy, restarts: killed(0.7) }),
  ]);
  const { until, wire } = await service(url, ago(1.1));
  wire.fails = (id) => id === 'container_peak';
  await until(ago(1));
  wire.asked.length = 0;
  const failing = await until(ago(0.5), minuteMs);
  expect(wire.asked.filter((id) => id === 'container_peak').length).toBeLessThan(12);
  expect(failing.problems.map(({ kind }) => kind)).toContain('window_query_failed');
  expect(summaryOf(failing, 'calm')).toMatchObject({ recommended: undefined, abstention: 'history_late' });
  expect(summaryOf(failing, 'killed')).toMatchObject({ oomKills: 1, recommended: 4096 });
  wire.fails = () => false;
  expect(summaryOf(await until(ago(0.25)), 'calm').recommended).toBe(464);
});

test('a query of the history that hangs delays no rank', async () => {
  const { url } = await world([deployed('api-a1-x', [99], roomy)]);
  const { backend } = await service(url, nowMs);
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const answer = new AbortController();
  const held = delay(600_000, undefined, answer).catch(() => undefined);
  const client: PrometheusClient = {
    instant: (query) => held.then(() => backend.client.instant(query)),
    range: (query) => held.then(() => backend.client.range(query)),
  };
  const { refresh, firstReading } = createRefresher(config, backend, silentLogger, {
    createClient: (purpose) => (purpose !== 'extra' ? client : backend.client),
    deadline: (waitMs) => delay(answer.signal.aborted ? 60_000 : waitMs, undefined, { ref: false }),
  });
  const early = await refresh(nowMs, createStageTimes());
  expect([early.nodes[0]?.pods[0]?.now.rank, summaryOf(early, 'api').abstention]).toEqual([
    1,
    'history_unread',
  ]);
  answer.abort();
  await firstReading();
  expect(summaryOf(await refresh(nowMs, createStageTimes()), 'api').recommended).toBe(464);
});

test('the refresh that brings the first ratios hardly waits, and the history starts another one', async () => {
  const { url } = await world([deployed('api-a1-x', [99], roomy)]);
  const { backend } = await service(url, nowMs);
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const [peaks, history] = [new AbortController(), new AbortController()];
  const client: PrometheusClient = {
    instant: backend.client.instant,
    async range(query) {
      await delay(600_000, undefined, query.id === 'container_peak' ? history : peaks).catch(() => undefined);
      return backend.client.range(query);
    },
  };
  const waitsMs: number[] = [];
  const { refresh, firstReading } = createRefresher(config, backend, silentLogger, {
    createClient: (purpose) => (purpose !== 'extra' ? client : backend.client),
    deadline(waitMs) {
      waitsMs.push(waitMs);
      return delay(waitMs > 1_000 ? 60_000 : waitMs, undefined, { ref: false });
    },
  });
  const next = async () => {
    const { nodes } = await refresh(nowMs, createStageTimes());
    return { ratio: nodes[0]?.pods[0]?.peak.usageRequestRatio, isPatient: Number(waitsMs.at(-1)) > 300 };
  };
  expect(await next()).toEqual({ ratio: undefined, isPatient: true });
  peaks.abort();
  await firstReading();
  expect(await next()).toEqual({ ratio: expect.closeTo(0.2, 1), isPatient: false });
  expect(firstReading()).toBeDefined();
  history.abort();
  await firstReading();
  expect(await next()).toMatchObject({ isPatient: true });
});

test('a role that ran next to another for hours is not taken for its earlier name', async () => {
  const { review } = await world([
    ofOperator('db-0', { name: 'server', usage: mi(400) }, { createdMs: ago(30) }),
    ofOperator('db-1', { name: 'arbiter', usage: mi(3500) }, { deletedMs: ago(20) }),
  ]);
  expect(inMi((await review('db'))?.peakBytes)).toBe(400);
});

test('a step back of the clock forgets the kills that are now in the future', async () => {
  const { url } = await world([deployed('api-a1-x', [99], { ...roomy, restarts: killed(1) })]);
  const { at } = await service(url, nowMs);
  expect([summaryOf(await at(nowMs), 'api').oomKills, summaryOf(await at(ago(3)), 'api').oomKills]).toEqual([
    1, 0,
  ]);
});

test("a restart of the next pod of a name is not that of its predecessor's kill", () => {
  const step = { cluster: undefined, namespace: 'shop', name: 'db-0', container: 'app', count: 1 };
  const killsWith = (uid: string) =>
    killsIn([
      { ...step, sign: 'ended', uid: 'first', atMs: ago(2) },
      { ...step, sign: 'restarted', uid, atMs: ago(1) },
    ]).length;
  expect([killsWith('first'), killsWith('second')]).toEqual([1, 2]);
});

test('page and command give a pod the same verdict after its sibling was killed', async () => {
  const full = { request: mi(1000), limit: mi(1000), usage: mi(970) };
  const { url, command } = await world([
    { ...deployed('api-a1-x', [99], full), anonymousShare: 1 },
    deployed('api-a1-y', [99], { ...full, usage: mi(300), restarts: killed(10 / 60) }),
  ]);
  const { at, refresher } = await service(url, nowMs - minuteMs);
  const snapshot = withAlertState(await at(nowMs), {
    evictions: [],
    kills: refresher.ledger.killsSince(ago(1)),
  });
  const api = await startApi(snapshot);
  const states = ['api-a1-x', 'api-a1-y'].map(async (name) => {
    const { verdict } = JSON.parse(await command('pod', `shop/${name}`, '--output=json'));
    const { state, reason } = verdict;
    expect((await api.get(`/api/v1/pods/shop/${name}`)).body).toMatchObject({ verdict: { state, reason } });
    return state;
  });
  expect(await Promise.all(states)).toEqual(['at_risk', 'oom_killed']);
});

test('the first deployment of a workload is a start', async () => {
  const amounts = { request: mi(4096), limit: mi(4096), usage: mi(900) };
  const withoutMarks = (all: WrittenSeries[]) =>
    all.filter(({ labels }) => !labels.__name__?.includes('max_usage'));
  const { patch } = await world(
    [deployed('old-a1-x', [99], amounts), deployed('new-a1-x', [40], amounts)],
    withoutMarks,
  );
  expect((await patch('--limits')).match(/^ {2}name: \S+/gm)).toEqual(['  name: new']);
});
