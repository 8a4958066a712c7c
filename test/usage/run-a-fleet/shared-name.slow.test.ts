/** Two clusters wrote under one name, and only one of them got a new one. Amounts are in MiB, and times in days before now. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';
import { nowMs, release, storeOf, surge } from '../review-capacity/month.ts';

type Span = readonly [cluster: string, from: number, to: number];

interface Story {
  /** The name of the cluster that stays, and the names of the other. */
  readonly kept: string;
  readonly spans: readonly Span[];
  /** When `shop/api` used 2000 instead of 500 in the other. */
  readonly peakDays: number;
}

const renamed = (kept: string, days: number): Span[] => [
  [kept, 24, days],
  ['us', days, 0],
];
const stories: Readonly<Record<string, Story>> = {
  'in the window': { kept: 'prod', spans: renamed('prod', 3), peakDays: 5 },
  'before the window': { kept: 'prod', spans: renamed('prod', 12), peakDays: 20 },
  'in its last hours': { kept: 'prod', spans: renamed('prod', 3), peakDays: 3.13 },
  'without a label': { kept: '', spans: renamed('', 3), peakDays: 5 },
  'with a pause': {
    kept: 'prod',
    spans: [
      ['prod', 24, 6],
      ['us', 3, 0],
    ],
    peakDays: 9,
  },
  twice: {
    kept: 'prod',
    spans: [
      ['prod', 24, 18],
      ['west', 18, 10],
      ['us', 10, 0],
    ],
    peakDays: 20,
  },
};
const others = {
  'new cluster': { kept: 'prod', spans: [['us', 3, 0]], peakDays: 5 },
  'two old clusters': { kept: 'prod', spans: [['us', 24, 0]], peakDays: 99 },
} satisfies Record<string, Story>;

const labelsOf = (store: string, cluster: string) => ({ store, ...(cluster && { cluster }) });

function* seriesOfStory(store: string, { kept, spans, peakDays }: Story): Generator<WrittenSeries> {
  const staying = [
    release('shop/api', store in others ? 3000 : 500),
    // This peak is later than each rename.
    release('shop/web', surge(500, 3000, 1)),
  ];
  yield* storeOf({ labels: labelsOf(store, kept), pods: staying, from: 24 });
  const own = { hash: '5d8b7c9f64', node: 'n2' };
  const pods = [release('shop/api', surge(500, 2000, peakDays), own), release('shop/web', 500, own)];
  for (const [cluster, from, to] of spans)
    yield* storeOf({ labels: labelsOf(store, cluster), pods, nodes: ['n2'], from, to });
}

function* seriesOfPool(store: string, name: string): Generator<WrittenSeries> {
  const nodes = ['n2', 'n4', 'n5', 'n6', 'n7', 'n8'];
  const using = (usage: number): PodSpec['containers'] => [{ request: mi(1024), usage: mi(usage) }];
  const pods = [
    ...nodes.slice(0, 2).map((node) => release('pay/worker', 0, { node, containers: using(900) })),
    ...nodes.map((node) => release('pay/batch', 0, { node, from: 16, to: 15, containers: using(7000) })),
  ];
  yield* storeOf({ labels: labelsOf(store, 'prod'), pods: [release('shop/web', 500)], from: 18 });
  if (name) yield* storeOf({ labels: labelsOf(store, name), pods, nodes, nodeGi: 16, from: 18, to: 12 });
  yield* storeOf({ labels: labelsOf(store, 'us'), pods, nodes, nodeGi: 16, from: 12 });
}

function* allSeries(): Generator<WrittenSeries> {
  for (const [store, story] of Object.entries({ ...stories, ...others })) yield* seriesOfStory(store, story);
  yield* seriesOfPool('renamed pool', 'prod');
  yield* seriesOfPool('new pool', '');
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(allSeries(), { blockDays: 80 });
});
afterAll(() => prometheus?.stop());

const selector = (store: string, more = ''): string => `--prometheus.selector=store="${store}"${more}`;
const run = (...words: string[]): Promise<string> =>
  commandOutput(nowMs, [...words, `--prometheus.url=${prometheus.url}`]);
const reviewOf = async (...flags: string[]): Promise<ReviewJson> =>
  JSON.parse(await run('review', '-o', 'json', ...flags));
const amountsOf = ({ workloads }: Pick<ReviewJson, 'workloads'>) =>
  Object.fromEntries(
    workloads
      .filter(({ cluster }) => (cluster ?? 'us') === 'us')
      .map(({ workload, recommendedRequestBytes }) => [workload, (recommendedRequestBytes ?? 0) / mi(1)]),
  );
const ways = (store: string): string[][] => [
  [selector(store)],
  [selector(store), '--cluster=us'],
  [selector(store, ',cluster="us"')],
];

test.each(Object.keys(stories))('a cut covers the shared name until the rename: %s', async (store) => {
  for (const flags of ways(store))
    expect(amountsOf(await reviewOf(...flags)), flags.join(' ')).toEqual({ api: 2240, web: 576 });
});

test.each(Object.keys(others))('a busy neighbor takes no cut away: %s', async (store) => {
  for (const flags of ways(store))
    expect(amountsOf(await reviewOf(...flags)), flags.join(' ')).toEqual({ api: 576, web: 576 });
});

test('a second review has the same amounts from its cache', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-'));
  const flags = [selector('before the window'), `--window.cache=${folder.path}/cache`];
  await reviewOf(...flags);
  expect(amountsOf(await reviewOf(...flags))).toEqual({ api: 2240, web: 576 });
});

test('the screen says under which name the peak was', async () => {
  const text = await run('us/shop/api', selector('in the window'));
  expect(text.replace(/\s+/g, ' ')).toMatch(/2240Mi covers its peak of 2000Mi on [-\d]+ in prod/);
});

test('the cluster that kept the name may still share a file', async () => {
  const patches = await run('review', '--patch', selector('in the window', ',cluster="us"'));
  expect(patches.replace(/[\s#]+/g, ' ')).toMatch(/web would get 576Mi in us, but prod needs 3520Mi/);
});

test('the service has the same amounts', async () => {
  const service = await startServiceAt(nowMs, prometheus.url, [selector('in the window')]);
  try {
    const amounts = async () => amountsOf(JSON.parse((await service.get('/api/v1/workloads')).body));
    await expect.poll(amounts).toEqual({ api: 2240, web: 576 });
  } finally {
    await service.stop();
  }
});

test.each([
  ['renamed pool', 2],
  ['new pool', 4],
])('the nodes that stay hold the earlier usage of a %s', async (store, removable) => {
  for (const flags of ways(store)) {
    const { capacity } = await reviewOf(...flags);
    const [pool] = capacity?.find(({ cluster }) => (cluster ?? 'us') === 'us')?.pools ?? [];
    expect(pool?.removableNodes, flags.join(' ')).toHaveLength(removable);
  }
});
