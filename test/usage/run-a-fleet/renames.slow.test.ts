/** A cluster is its pods: one cluster can have several names, and one name can be several clusters. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { hourMs } from '../../../demo/cluster/units.ts';
import type { Labels } from '../../../src/base/prometheus/client.ts';
import { ago, inMi, nowMs } from '../../rank/ledger/world.ts';
import { loopAt } from '../../show/service/loop-at.ts';
import { backends } from '../../support/backends.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { type NamedCluster, seriesOfNamed } from './named-clusters.ts';

const during = (labels: Labels, from = 99, until = -1) => ({
  labels,
  fromMs: ago(from),
  untilMs: ago(until),
});
const named = (cluster: string, from?: number, until?: number) =>
  during(cluster ? { cluster } : {}, from, until);
/** It peaked at 1800Mi, 20 hours ago. */
const busy = (...spans: NamedCluster['spans']): NamedCluster => ({
  id: 'busy',
  spans,
  usageAt: (ms) => (Math.abs(ms - ago(20)) < hourMs ? 1800 : 400),
});
const quiet = (...spans: NamedCluster['spans']): NamedCluster => ({ id: 'quiet', spans, usageAt: () => 300 });
const staging = { ...quiet(named('staging')), id: 'staging', node: 'n2' };

/** Each story has its clusters, and the peak of each cluster that runs. */
const stories: Record<string, readonly [readonly NamedCluster[], Record<string, number>]> = {
  'a renamed cluster': [[busy(named('old', 99, 10), named('new', 10)), staging], { new: 1800, staging: 300 }],
  'a cluster that was renamed twice': [
    [busy(named('z', 99, 10), named('y', 10, 5), named('x', 5)), staging],
    { x: 1800, staging: 300 },
  ],
  'a rename with a pause': [
    [busy(named('old', 99, 10), named('new', 7)), staging],
    { new: 1800, staging: 300 },
  ],
  'a cluster that got a label': [
    [busy(named('', 99, 10), named('prod', 10)), staging],
    { prod: 1800, staging: 300 },
  ],
  'a cluster that lost its label': [
    [busy(named('prod', 99, 10), named('', 10)), staging],
    { '': 1800, staging: 300 },
  ],
  'two collectors': [[busy(named('old'), named('new', 10)), staging], { new: 1800, staging: 300 }],
  'a second collector that sets no label': [
    [busy(named('prod'), named('', 10)), staging],
    { prod: 1800, staging: 300 },
  ],
  'the only cluster, renamed': [[busy(named('old', 99, 10), named('new', 10))], { undefined: 1800 }],
  'a replaced cluster with the same node names': [
    [busy(named('old', 99, 10)), quiet(named('new', 10))],
    { new: 300 },
  ],
  'a few equal uids': [
    [
      busy(named('old', 99, 10)),
      { ...quiet(named('new', 10)), uidOf: (pod) => (pod < 'c' ? `busy-${pod}` : pod) },
    ],
    { new: 300 },
  ],
  'two clusters that get their first labels': [
    [
      busy(named('', 99, 10), named('prod', 10)),
      { ...quiet(named('', 99, 10), named('dev', 10)), node: 'n2' },
    ],
    { prod: 400, dev: 300 },
  ],
  'the larger of two clusters that shared a name': [
    [
      quiet(
        during({ cluster: 'prod', location: 'eu' }, 99, 10),
        during({ cluster: 'prod-eu', location: 'eu' }, 10),
      ),
      { ...busy(during({ cluster: 'prod', location: 'us' }, 99, 10)), node: 'n2', podCount: 3 },
    ],
    { 'prod-eu': 300 },
  ],
};
const inGoogle = (location: string, cluster: string, id: string): NamedCluster => ({
  ...quiet(during({ project_id: 'example', location, cluster })),
  id,
  node: id,
});
/** The larger of two clusters leaves their name, and has both for some minutes. */
const splitting = (name: string): NamedCluster[] => [
  { ...busy(named(name)), node: 'n3', podCount: 5 },
  quiet(named(name, 99, 1), named('us', 1.25)),
];
const more: Record<string, readonly NamedCluster[]> = {
  google: [inGoogle('eu', 'prod', 'a'), inGoogle('us', 'prod', 'b'), inGoogle('us', 'staging', 'c')],
  replicas: [quiet(during({ cluster: 'prod', zone: 'a' }), during({ cluster: 'prod', zone: 'b' })), staging],
  'leaving no name': splitting(''),
  'leaving a name': splitting('prod'),
  'leaving a name in a fleet': [...splitting('prod'), staging],
  joining: [busy(named('prod')), quiet(named('test', 0.5))],
};
const series = Object.entries({
  ...more,
  ...Object.fromEntries(Object.entries(stories).map(([story, [clusters]]) => [story, clusters])),
}).flatMap(([story, clusters]) =>
  clusters
    .flatMap((one) => seriesOfNamed(one, { fromMs: ago(25), untilMs: nowMs }))
    .map((one) => ({ ...one, labels: { ...one.labels, story } })),
);

const stores = await Promise.all(
  Object.entries(backends).map(async ([name, start]) => ({ name, ...(await start(series)) })),
);
afterAll(() => Promise.all(stores.map(({ stop }) => stop())));

describe.each(stores)('on a real $name', ({ url, dialect }) => {
  const flagsOf = (story: string) => ({
    'prometheus.selector': `story="${story}"`,
    'prometheus.dialect': dialect,
    'window.duration': '24h',
  });
  async function run(story: string, ...words: string[]) {
    const flags = Object.entries({ ...flagsOf(story), 'prometheus.url': url, output: 'json' });
    return JSON.parse(
      await commandOutput(nowMs, [...words, ...flags.map(([name, value]) => `--${name}=${value}`)]),
    );
  }
  const peaksIn = ({ workloads }: ReviewJson) =>
    Object.fromEntries(
      workloads
        .filter(({ workload }) => workload === 'db')
        .map(({ cluster, peakBytes }) => [String(cluster), inMi(peakBytes)]),
    );

  it.each(Object.keys(stories))('a command and the service know whose week it is: %s', async (story) => {
    const [, want] = stories[story] ?? [];
    expect(peaksIn(await run(story, 'review', '-A'))).toEqual(want);
    const { snapshot } = await loopAt(url, flagsOf(story)).at(0);
    const ofNodes = snapshot.nodes.map(({ node, pods }) => [
      String(node.cluster),
      inMi(pods.find(({ pod }) => pod.name === 'db-0')?.peak?.usageBytes),
    ]);
    expect(ofNodes.toSorted()).toEqual(Object.entries(want ?? {}).toSorted());
    expect(snapshot.problems.map(({ kind }) => kind)).not.toContain('window_query_failed');
  });

  it.each(['old', 'new'])('--cluster=%s reads the whole week of a renamed cluster', async (name) => {
    expect(peaksIn(await run('a renamed cluster', 'review', '-A', `--cluster=${name}`))).toEqual({
      new: 1800,
    });
  });

  it('doubts only the name that two clusters share, and names the label that tells them apart', async () => {
    const { snapshot } = await loopAt(url, flagsOf('google')).at(0);
    expect(snapshot.problems.filter(({ kind }) => kind === 'clusters_mixed')).toMatchObject([
      { cluster: 'prod', remedy: expect.stringContaining(`--prometheus.selector='location="eu"'`) },
    ]);
    const doubted = snapshot.nodes.filter(({ node }) => node.orderDoubts?.includes('clusters_mixed'));
    expect(doubted.map(({ node }) => node.name)).toEqual(['a', 'b']);
    const sized = snapshot.workloads.filter(({ abstention }) => abstention !== 'doubtful_inputs');
    expect([...new Set(sized.map(({ workload }) => workload.cluster))]).toEqual(['staging']);
  });

  it('takes replicas within one cluster for one cluster', async () => {
    const { snapshot } = await loopAt(url, flagsOf('replicas')).at(0);
    expect(snapshot.problems.map(({ kind }) => kind)).not.toContain('clusters_mixed');
  });

  it.each([
    ['leaving no name', ''],
    ['leaving a name', 'prod'],
    ['leaving a name in a fleet', 'prod'],
  ])('keeps the week of the cluster that stays while another is %s', async (story, name) => {
    const { at } = loopAt(url, flagsOf(story));
    for (const minutes of [120, 65]) await at(minutes);
    const { workloads } = (await at(0)).snapshot;
    const db = workloads.find(({ workload }) => workload.name === 'db' && workload.cluster === name);
    expect(inMi(db?.peakBytes)).toBe(1800);
  });

  const [renamed, replaced] = ['a renamed cluster', 'a replaced cluster with the same node names'];
  it.each([
    { story: renamed, from: '="old"', to: '="new"', want: { undefined: 1800 } },
    { story: replaced, from: '="old"', to: '="new"', want: { undefined: 300 }, isSetAside: true },
    { story: renamed, from: '=~"old|staging"', to: '=~"new|staging"', want: { new: 1800, staging: 300 } },
    { story: renamed, from: '=~".+"', to: '="new"', want: { undefined: 1800 }, isSetAside: true },
    { story: renamed, from: '=~".+"', to: '!~"old|new"', want: { undefined: 300 }, isSetAside: true },
    { story: renamed, from: '="staging"', to: '=~".+"', want: { new: 1800, staging: 300 } },
  ])('keeps the hours that it may, if cluster$from becomes cluster$to: $story', async (given) => {
    const { story, from, to, want, isSetAside } = given;
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const serviceOf = (matcher: string) =>
      loopAt(url, {
        ...flagsOf(story),
        'prometheus.selector': `story="${story}",cluster${matcher}`,
        'window.file': join(folder, 'window'),
      });
    // The third start reads what the second one saved.
    for (const [matcher, minutes] of [
      [from, 660],
      [to, 1],
      [to, 0],
    ] as const) {
      const service = serviceOf(matcher);
      const { snapshot } = await service.at(minutes);
      await service.save();
      if (matcher === from) continue;
      const peaks = snapshot.workloads
        .filter(({ workload }) => workload.name === 'db')
        .map(({ workload, peakBytes }) => [String(workload.cluster), inMi(peakBytes)]);
      expect(peaks.toSorted()).toEqual(Object.entries(want));
    }
    expect(readdirSync(folder)).toHaveLength(isSetAside ? 2 : 1);
  });

  it.each(['store_lag', 'other_clusters'])('keeps its window file while %s fails at a start', async (id) => {
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const flags = { ...flagsOf('joining'), 'window.file': join(folder, 'window') };
    const first = loopAt(url, flags);
    await first.at(120);
    await first.save();
    const { wire, at } = loopAt(url, flags);
    wire.fails = (asked) => asked === id;
    await expect(at(90)).rejects.toThrow(`query ${id}`);
    wire.fails = () => false;
    const { snapshot } = await at(0);
    const peaks = snapshot.workloads.filter(({ workload }) => workload.name === 'db');
    expect(peaks.map(({ workload, peakBytes }) => `${workload.cluster} ${inMi(peakBytes)}`).sort()).toEqual([
      'prod 1800',
      'test 300',
    ]);
    expect(readdirSync(folder)).toEqual(['window']);
  });
});
