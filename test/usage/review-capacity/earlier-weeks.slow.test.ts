/** A lower request and an offer of nodes cover what the store has seen in 35 days. Amounts are in MiB. */
// cspell:ignore unmeshed
import { mkdtempDisposableSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { dayMs, mi } from '../../../demo/cluster/units.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';
import { ago, nowMs, release, storeOf, surge, withoutOwners } from './month.ts';

const old = { hash: '5d8b7c9f64', to: 10 };
const withProxy = (app: number | ((timeMs: number) => number), proxy = mi(40)) => [
  { request: mi(4096), usage: app },
  { name: 'proxy', request: mi(64), usage: proxy },
];
const month = [
  release('billing/ledger', surge(900, 3400, 19), old),
  release('billing/ledger', 900, { from: 10 }),
  release('billing/invoices', surge(500, 2000, 30), old),
  release('billing/invoices', 500, { from: 10 }),
  release('billing/ancient', surge(500, 3400, 35.7)),
  release('crm/api', surge(700, 2030, 12), { ...old, to: 11 }),
  release('crm/api', 0, { from: 11, containers: [{ request: mi(3072), limit: mi(4096), usage: mi(700) }] }),
  release('crm/meshed', 0, { containers: withProxy(surge(500, 2000, 20)) }),
  release('crm/pinned', 0, {
    containers: [{ request: mi(4096), limit: mi(4096), usage: surge(500, 2000, 20) }],
  }),
  release('crm/unmeshed', 0, { ...old, to: 3, containers: withProxy(surge(500, 1000, 20), mi(1500)) }),
  release('crm/unmeshed', 500, { from: 3 }),
  release('pods/renamed', 0, { ...old, to: 15, containers: withProxy(surge(500, 3000, 20)) }),
  release('pods/renamed', 0, {
    from: 15,
    containers: withProxy(mi(500)).map((one) => ({ name: 'server', ...one })),
  }),
  release('pods/added', surge(500, 2000, 20), { ...old, to: 3 }),
  release('pods/added', 0, {
    from: 3,
    containers: [
      { request: mi(4096), usage: mi(500) },
      { name: 'proxy', request: mi(1024), usage: mi(800) },
    ],
  }),
  release('pods/full', 0, {
    containers: [
      { request: mi(4096), limit: mi(4096), usage: surge(500, 4000, 20) },
      { name: 'proxy', request: mi(1024), usage: mi(40) },
    ],
  }),
  release('pods/held', 0, {
    containers: [
      { request: mi(300), usage: surge(50, 290, 20) },
      {
        name: 'worker',
        request: mi(1100),
        limit: mi(1100),
        usage: (timeMs) => mi(timeMs % dayMs < dayMs / 8 ? 1080 : 400),
      },
    ],
  }),
  release('shop/search', 500),
  release('shop/search-indexer', surge(500, 3600, 21), { to: 14 }),
  release('other/search', surge(500, 3600, 21)),
];

const endedBy = (reason: 'OOMKilled' | 'Error', days: number) => ({
  request: mi(1024),
  limit: mi(2048),
  usage: mi(700),
  restarts: [{ atMs: ago(days), reason }],
});
const raised = { request: mi(3072), limit: mi(4096), usage: mi(700) };
const proxyOf400 = { name: 'proxy', request: mi(512), usage: mi(400) };
const injected = (request: number, usage: number) => ({
  name: 'istio-proxy',
  request: mi(request),
  usage: mi(usage),
});
const unsampled = [
  release('mesh/cut', 0, {
    containers: [{ request: mi(4096), usage: surge(500, 2000, 20) }, injected(64, 500)],
  }),
  release('mesh/raise', 0, {
    containers: [{ request: mi(2048), usage: surge(1760, 2040, 20) }, injected(128, 290)],
  }),
  release('crm/killed', 0, { ...old, to: 11, containers: [endedBy('OOMKilled', 12)] }),
  release('crm/killed', 0, { from: 11, containers: [raised] }),
  release('crm/crashed', 0, { ...old, to: 11, containers: [endedBy('Error', 12)] }),
  release('crm/crashed', 0, { from: 11, containers: [raised] }),
  release('crm/meshed', 0, { ...old, to: 11, containers: [endedBy('OOMKilled', 12), proxyOf400] }),
  release('crm/meshed', 0, { from: 11, containers: [raised, proxyOf400] }),
  release('crm/long-ago', 0, { containers: [{ ...endedBy('OOMKilled', 38), ...raised }] }),
  release('crm/moved', surge(700, 2030, 5), { ...old, to: 3 }),
  { ...release('crm/moved', 700, { from: 3 }), workload: { kind: 'Rollout', name: 'moved' } },
];

const sixNodes = ['n1', 'n2', 'n4', 'n5', 'n6', 'n7'];
function payroll(peakMi: number, [from, to] = [16, 15]) {
  const worker = (usage: number) => [{ request: mi(1024), limit: mi(12_000), usage: mi(usage) }];
  return [
    ...sixNodes.slice(0, 2).map((node) => release('payroll/worker', 0, { node, containers: worker(900) })),
    ...sixNodes.map((node) => release('payroll/batch', 0, { node, from, to, containers: worker(peakMi) })),
  ];
}

const histories = [
  'plain',
  'no owners',
  'renamed',
  'unlabeled',
  'replaced',
  'renamed without owners',
] as const;
const drawn = (
  await fc.sample(
    fc.record({
      peakDays: fc.double({ min: 0.3, max: 34.8, noNaN: true }),
      changeDays: fc.constantFrom(2, 4, 9, 20),
      peak: fc.integer({ min: 1500, max: 3900 }),
      nameLength: fc.constantFrom(3, 40, 50, 57, 62),
    }),
    { numRuns: Number(process.env.EVICTRANK_FUZZ_RUNS ?? histories.length) },
  )
).map((one, index) => ({
  ...one,
  index,
  // Half of the peaks are in the window, where only the name finds them if the owner or the label was another one.
  peakDays: index % 2 === 1 ? one.changeDays + 0.2 + (one.peakDays % 2.5) : one.peakDays,
  history: histories[index % histories.length] ?? 'plain',
  name: 'api-of-the-quarterly-statement-reconciliation-service-in-europe'
    .slice(0, one.nameLength)
    .replace(/-$/, 's'),
}));

function* seriesOfDrawn({ index, history, name, peak, peakDays, changeDays }: (typeof drawn)[number]) {
  const usage = surge(500, peak, peakDays);
  const pods = (hash: string, life: object) => [
    release(`shop/${name}`, usage, { hash, ...life }),
    release(`shop/${name.slice(0, 2)}`, 500, { hash, ...life }),
  ];
  const [before, after] = [pods('5d8b7c9f64', { to: changeDays }), pods('7f6c5b8d94', { from: changeDays })];
  const labels = (cluster?: string) => ({ store: `drawn${index}`, ...(cluster && { cluster }) });
  const onNewNode = after.map((pod) => ({ ...pod, node: 'n2' }));
  const parts = ['plain', 'no owners'].includes(history)
    ? [storeOf({ labels: labels(), pods: [...before, ...after] })]
    : [
        storeOf({
          labels: labels(history === 'unlabeled' ? undefined : 'old'),
          pods: before,
          to: changeDays,
        }),
        history === 'replaced'
          ? storeOf({ labels: labels('prod'), pods: onNewNode, nodes: ['n2'], from: changeDays })
          : storeOf({ labels: labels('prod'), pods: after, from: changeDays }),
        storeOf({
          labels: labels('tools'),
          pods: [release('ci/runner', 3500, { node: 'n9' })],
          nodes: ['n9'],
          from: 2,
        }),
      ];
  for (const part of parts) yield* history.endsWith('owners') ? withoutOwners(part) : part;
}

function* allSeries() {
  yield* storeOf({ labels: { store: 'month' }, pods: month });
  yield* storeOf({ labels: { store: 'unsampled' }, pods: unsampled });
  yield* storeOf({ labels: { store: 'ten' }, pods: [release('shop/web', 500)], from: 10 });
  const killedAt = (days: number) => ({ containers: [{ ...endedBy('OOMKilled', days), ...raised }] });
  const atStart = [release('crm/before', 0, killedAt(20)), release('crm/after', 0, killedAt(9.99))];
  yield* storeOf({ labels: { store: 'kills at the start' }, pods: atStart, from: 10 });
  const surging = { labels: { store: 'later source' }, pods: [release('shop/web', surge(500, 2000, 19))] };
  for (const one of storeOf({ ...surging, from: 21, to: 10 })) if (one.labels.container) yield one;
  yield* storeOf({ ...surging, from: 10 });
  for (const [store, peak] of Object.entries({ busy: 7000, calm: 10 }))
    yield* storeOf({ labels: { store }, pods: payroll(peak), nodes: sixNodes, nodeGi: 16 });
  // The peak and the new name come on the same day.
  const midnight = 16 + (nowMs % dayMs) / dayMs;
  const renamed = { pods: payroll(7000, [midnight - 0.1, midnight - 0.3]), nodes: sixNodes, nodeGi: 16 };
  yield* storeOf({ ...renamed, labels: { store: 'renamed', cluster: 'old' }, to: midnight - 0.5 });
  yield* storeOf({ ...renamed, labels: { store: 'renamed', cluster: 'prod' }, from: midnight - 0.5 });
  const fleet = (cluster: string) => ({ store: 'fleet', cluster });
  yield* storeOf({
    labels: fleet('prod'),
    pods: [release('shop/web', 500), release('shop/api', 500)],
    from: 14,
  });
  const sandbox = [release('shop/api', 3000, { node: 'n9' }), release('shop/webhook', 3000, { node: 'n9' })];
  yield* storeOf({ labels: fleet('sandbox'), pods: sandbox, nodes: ['n9'], from: 14, to: 2 });
  const leaking = (timeMs: number) => mi(500 + (500 * (timeMs - ago(7.5))) / dayMs);
  const fixed = [
    release('shop/api', leaking, { ...old, from: 7.5, to: 3 }),
    release('shop/api', 500, { from: 3 }),
  ];
  yield* storeOf({ labels: { store: 'leak', cluster: 'us' }, pods: fixed, from: 7.2 });
  const busier = [release('shop/api', 3000, { node: 'n9' })];
  yield* storeOf({ labels: { store: 'leak', cluster: 'eu' }, pods: busier, nodes: ['n9'], from: 7.2 });
  for (const one of drawn) yield* seriesOfDrawn(one);
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(allSeries(), { blockDays: 80 });
});
afterAll(() => prometheus?.stop());

const selector = (store: string) => `--prometheus.selector=store="${store}"`;
const run = async (store: string, line: string, url = prometheus.url) =>
  (await commandOutput(nowMs, [...line.split(' '), selector(store), `--prometheus.url=${url}`])).replace(
    /\s+/g,
    ' ',
  );
const reviewOf = async (store: string, flags = '', url?: string): Promise<ReviewJson> =>
  JSON.parse(await run(store, `review -o json ${flags}`.trim(), url));
const rowOf = ({ workloads }: ReviewJson, id: string) =>
  workloads.find(({ namespace, workload }) => `${namespace}/${workload}` === id);
const inMi = (bytes: number | null | undefined) => (typeof bytes === 'number' ? bytes / mi(1) : bytes);
const dateOf = (days: number) => `(${[0, 0.25, -0.25].map((off) => formatDate(ago(days + off))).join('|')})`;

describe('a cluster with five weeks', () => {
  let review: ReviewJson;
  beforeAll(async () => {
    review = await reviewOf('month');
  });

  test.each([
    ['billing/ledger', 3776, 'earlier_peak'],
    ['billing/invoices', 2240, 'earlier_peak'],
    ['billing/ancient', 576, null],
    ['crm/api', 2272, 'earlier_peak'],
    ['crm/unmeshed', 1120, 'earlier_peak'],
    ['pods/renamed', 3392, 'earlier_peak'],
    ['pods/added', 3136, 'earlier_peak'],
    ['shop/search', 576, null],
  ])('%s should request %i', (id, want, setBy) => {
    const row = rowOf(review, id);
    expect([inMi(row?.recommendedRequestBytes), row?.setBy, row?.lookBack?.days]).toEqual([want, setBy, 35]);
  });

  test('the peak and the ratio stay those of the window', () => {
    expect(inMi(rowOf(review, 'billing/ledger')?.peakBytes)).toBeCloseTo(900, 0);
  });

  test('the room goes to the container that had the earlier peak', () => {
    const [app, proxy] = rowOf(review, 'crm/meshed')?.containers ?? [];
    expect(inMi(app?.recommendedRequestBytes)).toBeGreaterThanOrEqual(2200);
    expect(inMi(proxy?.recommendedRequestBytes)).toBe(64);
  });

  test.each([
    ['pods/renamed', { server: 3348, proxy: 64 }],
    ['pods/added', { app: 2240, proxy: 1024 }],
    ['pods/full', { app: 4096, proxy: 384 }],
  ])('each container of %s keeps what it used, and none is raised', async (id, want) => {
    const { containers = [] } = rowOf(await reviewOf('month', '--raise-limits'), id) ?? {};
    const amounts = containers.map(({ name, recommendedRequestBytes }) => [
      name,
      inMi(recommendedRequestBytes),
    ]);
    expect(Object.fromEntries(amounts)).toEqual(want);
  });

  test('a raise that a limit holds back lowers no other container', () => {
    const { recommendedRequestBytes, containers = [] } = rowOf(review, 'pods/held') ?? {};
    expect(inMi(recommendedRequestBytes)).toBe(1472);
    expect(containers.map((one) => inMi(one.recommendedRequestBytes))).toEqual([300, 1100]);
  });

  test('a snapshot has no cut for a workload that was ignored when it was taken', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-month-'));
    const ignoring = (workload: string) => {
      const file = join(folder.path, 'settings.json');
      writeFileSync(
        file,
        JSON.stringify({ 'review.exception': [{ workload, ignore: true, reason: 'a test' }] }),
      );
      return `--config.file=${file}`;
    };
    const file = join(folder.path, 'snapshot.json');
    await run('month', `snapshot ${file} ${ignoring('billing/ledger')}`);
    const later: ReviewJson = JSON.parse(
      await commandOutput(nowMs, ['review', '-o', 'json', `--snapshot=${file}`, ignoring('shop/search')]),
    );
    expect(rowOf(later, 'billing/ledger')).toMatchObject({
      recommendedRequestBytes: null,
      noRecommendation: expect.stringContaining('earlier weeks have not been read'),
    });
    expect(inMi(rowOf(later, 'billing/invoices')?.recommendedRequestBytes)).toBe(2240);
  });

  test('a limit that follows its request covers the earlier peak too', async () => {
    const [app] = rowOf(await reviewOf('month', '--limits'), 'crm/pinned')?.containers ?? [];
    expect(inMi(app?.recommendedLimitBytes ?? app?.doubtedLimitBytes)).toBe(2240);
  });

  test.each([
    [
      'billing/ledger',
      `billing/ledger: Will the peak of .* come back\\? It peaked at 900Mi in the last 7 days, 22% of its request. It used 3400Mi on ${dateOf(19)}`,
    ],
    ['billing/invoices', `2240Mi covers its peak of 2000Mi on ${dateOf(30)}, the highest in 35 days`],
    ['shop/search', 'plus a margin of 15%, and covers 35 days'],
    ['review', 'Lower requests cover the last 35 days'],
    [
      'review -o markdown',
      `billing/Deployment/ledger: Will the peak of .* come back\\?\\s+It used 3400Mi on ${dateOf(19)}`,
    ],
    ['review --patch', `The amount covers 35 days, with a peak of 2000Mi on ${dateOf(30)}`],
  ])('%s says what the amount covers', async (line, want) => {
    expect(await run('month', line)).toMatch(new RegExp(want));
  });

  test('a shorter look-back leaves out an older peak', async () => {
    const shorter = await reviewOf('month', '--review.look-back=25d');
    expect(
      ['invoices', 'ledger'].map((name) => inMi(rowOf(shorter, `billing/${name}`)?.recommendedRequestBytes)),
    ).toEqual([576, 3776]);
  });

  test('the service has the same amounts', async () => {
    const service = await startServiceAt(nowMs, prometheus.url, [selector('month')]);
    try {
      const rowOfService = async () =>
        JSON.parse((await service.get('/api/v1/workloads?namespace=billing')).body).workloads;
      await expect.poll(rowOfService).toContainEqual(
        expect.objectContaining({
          workload: 'invoices',
          recommendedRequestBytes: mi(2240),
          advisedRequestBytes: mi(2240),
          earlierPeak: expect.stringContaining('2000Mi'),
        }),
      );
      const named = JSON.parse((await service.get('/api/v1/workloads?workload=invoices')).body).workloads;
      expect(named[0].dailyPeaks).toEqual(rowOf(review, 'billing/invoices')?.dailyPeaks);
    } finally {
      await service.stop();
    }
  });

  test('no query is longer than eight days, and a second review asks for no earlier week', async () => {
    const proxy = await startHoldingProxy(prometheus.url);
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-month-'));
    const earlier = () => proxy.queries.filter(({ startMs }) => startMs < ago(12));
    try {
      await reviewOf('month', `--window.cache=${folder}/cache`, proxy.url);
      expect(earlier()).not.toEqual([]);
      expect(proxy.queries.filter(({ startMs, endMs }) => endMs - startMs > nowMs - ago(8.1))).toEqual([]);
      proxy.forget();
      const second = await reviewOf('month', `--window.cache=${folder}/cache`, proxy.url);
      expect(earlier()).toEqual([]);
      expect(second.workloads).toEqual(review.workloads);
    } finally {
      await proxy.stop();
      rmSync(folder, { recursive: true });
    }
  });

  test('if earlier weeks cannot be read, nothing is lowered or offered, and the answer says why', async () => {
    const proxy = await startHoldingProxy(prometheus.url);
    proxy.refuse(422, ({ startMs }) => startMs < ago(12));
    try {
      const refused = await reviewOf('month', '', proxy.url);
      expect(refused.workloads.filter(({ changeBytes }) => (changeBytes ?? 0) < 0)).toEqual([]);
      expect(inMi(rowOf(refused, 'shop/search')?.peakBytes)).toBeCloseTo(500, 0);
      for (const line of ['review', 'review --patch', 'shop/search'])
        expect(await run('month', line, proxy.url)).toMatch(/earlier weeks .*(not (been )?read|failed)/);
      expect(await run('calm', 'review', proxy.url)).toContain(
        'its usage in earlier weeks has not been read',
      );
    } finally {
      await proxy.stop();
    }
  });
});

describe("what a workload's own samples don't show", () => {
  let review: ReviewJson;
  beforeAll(async () => {
    review = await reviewOf('unsampled');
  });

  test.each([
    ['the limit of a kill between two samples, with its wide margin', 'killed', 2944],
    ['that limit and the usage of its sidecar', 'meshed', 3328],
    ['no limit of another crash', 'crashed', 800],
    ['no limit of a kill before the look-back, which its pod still reports', 'long-ago', 800],
    ['the peak of the Deployment that it replaced in the window', 'moved', 2272],
  ])('a cut covers %s', (_, name, want) => {
    const row = review.workloads.find(({ workload, replicas }) => workload === name && replicas > 0);
    expect(inMi(row?.recommendedRequestBytes)).toBe(want);
  });

  test("a workload's screen doesn't show the limit of an earlier kill as a sample", async () => {
    expect(await run('unsampled', 'crm/killed')).toMatch(/It used up to 2048Mi in an OOM kill on /);
  });

  test.each([
    ['cut', 2500 - 64],
    ['raise', 2048],
  ])('a %s leaves the pod enough until its injected sidecar is raised', async (name, least) => {
    const text = await run('unsampled', `review -n mesh ${name} --patch --include-small`);
    expect(text).toMatch(/istio-proxy: \d+Mi, to be set/);
    const [, patched = least] = /memory: (\d+)Mi/.exec(text) ?? [];
    expect(Number(patched), text).toBeGreaterThanOrEqual(least);
  });

  test("a kill from before the store's first sample is not dated to that sample", async () => {
    const { workloads } = await reviewOf('kills at the start');
    const amounts = workloads.map((row) => [row.workload, inMi(row.recommendedRequestBytes)]);
    expect(Object.fromEntries(amounts)).toEqual({ before: 800, after: 3072 });
  });

  test('the answer names the kill', async () => {
    const days = rowOf(review, 'crm/killed')?.dailyPeaks?.filter(({ oomKills }) => oomKills > 0);
    expect(days).toMatchObject([{ date: expect.stringMatching(dateOf(12)), oomKills: 1 }]);
    expect(await run('unsampled', 'crm/killed')).toMatch(
      new RegExp(`up to 2048Mi in an OOM kill on ${dateOf(12)}`),
    );
  });
});

test('a cut after a fixed leak still names a busier cluster', async () => {
  const skip = `${formatDate(ago(8))}/${formatDate(ago(3))}`;
  const answer = JSON.stringify({ workload: 'shop/api', cluster: 'us', skip: [skip], reason: 'fixed' });
  const text = await run('leak', `review --cluster=us --review.exception=${answer}`);
  expect(text).toContain('4096Mi → 576Mi');
  expect(text).toContain('not for a manifest shared with eu');
});

test('a store with ten days still gets its cuts', async () => {
  expect(await run('ten', 'review')).toMatch(/shop\/web 4096Mi → 576Mi .*cover the last 10 days/);
});

test('a cut covers the weeks in which only the series of containers were collected', async () => {
  expect(inMi(rowOf(await reviewOf('later source'), 'shop/web')?.recommendedRequestBytes)).toBe(2240);
});

test('the nodes that stay hold the highest usage of an earlier week', async () => {
  const poolOf = async (store: string) => (await reviewOf(store)).capacity?.[0]?.pools[0];
  const [calm, busy] = [await poolOf('calm'), await poolOf('busy')];
  expect([calm, busy].map((pool) => pool?.removableNodes.length)).toEqual([4, 2]);
  expect(busy?.spareNodes).toBe(3);
  expect(await run('busy', 'review')).toMatch(
    /A peak of 42\.8Gi on [-\d]+ keeps 2 nodes that could go otherwise/,
  );
});

test('a pool keeps room for a peak on the day on which its cluster was renamed', async () => {
  const { capacity } = await reviewOf('renamed', '--labels.cluster=cluster');
  expect(capacity?.[0]?.pools[0]?.removableNodes).toHaveLength(2);
});

test('a cluster that ran the workload all along, and has ended, may only share its file', async () => {
  expect(inMi(rowOf(await reviewOf('fleet'), 'shop/api')?.recommendedRequestBytes)).toBe(576);
  const patches = await run('fleet', 'review --patch');
  expect(patches).toMatch(/api would get 576Mi in prod, but it also ran in sandbox/);
  expect(patches).toContain('Deployment/web from 4096Mi to 576Mi');
});

test.each(drawn)(
  '$history since day $changeDays: no view advises less than a peak of $peak on day $peakDays',
  async ({ index, name, peak, history }) => {
    const store = `drawn${index}`;
    const { workloads } = await reviewOf(store);
    const amountsOf = (wanted: string) =>
      workloads
        .filter(({ workload, replicas }) => replicas > 0 && workload.replace(/-7f6c5b8d94$/, '') === wanted)
        .map((row) => inMi(row.recommendedRequestBytes));
    expect(amountsOf(name.slice(0, 2))).toEqual([576]);
    expect(amountsOf(name)).toHaveLength(1);
    expect(amountsOf(name)[0]).toBeGreaterThanOrEqual(peak);
    const subject = history.endsWith('owners') ? `${name}-7f6c5b8d94` : name;
    for (const line of [`shop/${subject}`, `review -n shop ${subject} --patch --include-small`]) {
      const text = await run(store, line);
      // Only the owner's answer that the peak won't return has a lower amount.
      const proven = text.replaceAll(/(No|If not,)[ #]+lower[ #]+it[ #]+to[ #]+\d+Mi/gi, '');
      const advised = [...proven.matchAll(/(?:to|request|memory:) (\d+)Mi/g)].map(([, amount]) =>
        Number(amount),
      );
      expect(
        advised.filter((amount) => amount < peak),
        text,
      ).toEqual([]);
      expect(text).not.toContain('kind: ReplicaSet');
    }
  },
);
