// cspell:ignore pmtkx cpcx
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Backtest } from '../../../src/show/alerts/backtest.ts';
import { alertsOf, defaultRuleSettings } from '../../../src/show/alerts/rules.ts';
import type { EvictionList, PastEviction } from '../../../src/show/answers/incidents/past.ts';
import { serveAt, storeServed } from '../../show/alerts/served.ts';
import { startSession } from '../../show/cli/session.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';
import { startRecordedPrometheus } from './recorded-prometheus.ts';

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startRecordedPrometheus(
    new URL('recorded-incidents/series.openmetrics.gz', import.meta.url),
  );
  const minutes = [...Array(12).keys(), 21, 22, 27];
  const timesMs = minutes.map((minute) => Date.parse('2026-12-25T21:47:10Z') + minute * 60_000);
  await storeServed(prometheus.url, await serveAt(prometheus.url, timesMs));
});
afterAll(() => prometheus?.stop());

async function runAt(time: string, ...words: string[]): Promise<string> {
  const session = startSession({ nowMs: Date.parse(`2026-12-25T${time}Z`), columns: 400 });
  const source = [`--prometheus.url=${prometheus.url}`, '--priority-classes=low=-100,high=1000'];
  const { status, stdout, stderr } = await session.run(...words, '--since=3h', ...source);
  session.end();
  expect(status, stderr).toBe(0);
  return stdout;
}
const explain = async (name: string, time = '22:15:00'): Promise<PastEviction> =>
  JSON.parse(await runAt(time, 'evictions', name, '-o', 'json'));
const list = async (time = '22:15:00'): Promise<EvictionList> =>
  JSON.parse(await runAt(time, 'evictions', '-o', 'json'));

it.each(['leak/api', 'leak/cache'])('blames the leak for %s, not a pod that had started', async (name) => {
  const { memory, remedies } = await explain(name);
  expect(remedies[0]).toMatch(/^(Keeping leak\/api-\S+ at|Find out why it grew from) 3\d\d MiB/);
  expect(memory.cause).toMatch(/^Pod leak\/api-\S+ used 5\d\d MiB; up 2\d\d MiB/);
  expect(memory.grew.filter(({ pod, grownBytes }) => pod === 'db-0' && grownBytes > 2 ** 21)).toEqual([]);
});

it('finds a service that grew after the last scrape, and does not count deleted pods', async () => {
  const { memory, remedies, replay } = await explain('spike/one');
  expect(memory.cause).toMatch(/^System services used 2\.\d MiB at the last .* and 67\d MiB just after/);
  expect(remedies).toEqual([expect.stringMatching(/^Find and limit the system service/)]);
  expect(replay.join()).toMatch(/at least 5[01]Mi less/);
  expect(replay.join()).toMatch(/up to 67\d MiB more memory in use/);
});

it('counts the earlier pods of a StatefulSet as pods, not as usage outside pods', async () => {
  const { memory } = await explain('job/queue-0');
  const outside = memory.points.flatMap(({ outsideBytes }) => outsideBytes ?? []);
  expect(outside.length).toBeGreaterThan(5);
  // The node's only service used 2 MiB.
  expect(Math.max(...outside) / 2 ** 20).toBeLessThan(6);
});

it('gives no rank and no remedy to a pod that was not sampled', async () => {
  const { rank, why, order, remedies } = await explain('job/early');
  expect({ rank, remedies }).toEqual({ rank: null, remedies: [] });
  expect(why).toMatch(/^Its rank is unknown/);
  expect(order.find(({ pod }) => pod === 'early')?.rank).toBeNull();
});

it('counts such a pod as neither hit nor miss', async () => {
  const { evictions, rankedFirst }: Backtest = JSON.parse(await runAt('22:15:00', 'backtest', '-o', 'json'));
  expect(evictions.find(({ pod }) => pod === 'early')?.rank).toBeNull();
  const ranked = evictions.filter(({ rank }) => rank !== null).length;
  expect(await runAt('22:15:00', 'backtest')).toContain(
    `${rankedFirst} of ${ranked} pods evicted for lack of memory had rank 1 just before. The rank of ${evictions.length - ranked} more is unknown.`,
  );
});

it.each(['21:59:45', '22:15:00'])(
  'names no amount at %s for a pod that grew between scrapes',
  async (time) => {
    const { pod, remedies, replay, repeats } = await explain('job/crunch', time);
    expect(repeats).toMatch(/^Job job\/crunch was evicted 3 times since .* UTC, always from job\.$/);
    expect({ pod, remedies }).toEqual({ pod: 'crunch-92xzd', remedies: [] });
    expect(replay[0]).toMatch(/may have used much more than its last sample/);
  },
);

it('explains a settled incident in the same way at any time', async () => {
  const early = await explain('job/crunch', '22:40:07');
  expect(early.replay.join()).not.toContain('may have continued');
  expect(await explain('job/crunch', '23:51:33')).toEqual(early);
});

it('counts every eviction across restarts of the kubelet', async () => {
  const { evictions, unattributed } = await list();
  const listed = evictions.filter(({ node }) => node === 'job');
  expect(listed.filter(({ before }) => before.includes('T21:51'))).toMatchObject([{ pod: 'queue-0' }]);
  const counts = unattributed.filter(({ node }) => node === 'job').map(({ count }) => count);
  expect(counts.reduce((sum, count) => sum + count, listed.length)).toBe(16);
});

it.each(['21:53:00', '22:15:00'])('names the next pod as the replacement at %s', async (time) => {
  const loop = (await list(time)).evictions.filter(({ pod }) => pod.startsWith('loop-'));
  const replacements = loop.map(({ pod, replacement }) => [pod.slice(-5), replacement?.slice(-5)]);
  expect(Object.fromEntries(replacements)).toEqual({
    r84q9: 'v8ngb',
    v8ngb: 'pmtkx',
    pmtkx: 'g9xfj',
    g9xfj: '26l4l',
    '26l4l': 'cpcx6',
  });
});

it('does not present a distant hard threshold as the one that evicted a pod, and names remedies', async () => {
  const { pressure, remedies } = await explain('imagefs/volume-200');
  expect(pressure?.cause).toMatch(/379 MiB available.*hard threshold is 97.3 MiB\. So .* a soft one\./);
  expect(remedies[0]).toContain('ephemeral-storage limit');
});

it('invents no eviction for a pod that was deleted while its kubelet was stopped', async () => {
  const { evictions, unattributed } = await list('22:25:00');
  expect([...evictions, ...unattributed].filter(({ node }) => node === 'stop')).toEqual([]);
});

it('lists the evictions of one node, and explains a pod by its bare name', async () => {
  const { evictions, unattributed }: EvictionList = JSON.parse(
    await runAt('22:15:00', 'evictions', '--node=leak', '-ojson'),
  );
  expect([...evictions, ...unattributed].map(({ node }) => node)).toEqual(['leak', 'leak']);
  expect(await explain('volume-200')).toMatchObject({ namespace: 'imagefs', pod: 'volume-200' });
});

const alertNamed = (name: string) => alertsOf(defaultRuleSettings).find(({ alert }) => alert === name);
const queryAt = (time: string, query = '') => prometheus.query(query, Date.parse(`2026-12-25T${time}Z`));

it.each([
  ['21:53:10', 2],
  ['22:08:10', 14],
  ['22:09:10', 14],
  ['22:25:10', undefined],
])('counts the evictions of 15 minutes before %s in the alert, across restarts', async (time, count) => {
  const nodes = await queryAt(time, alertNamed('EvictrankPodsEvicted')?.expr);
  expect(nodes.find(({ labels }) => labels.node === 'job')?.value).toBe(count);
});

it('names all pods that were evicted in a row in the alert, but no rejected pod and no old eviction', async () => {
  const query = 'evictrank_node_recent_evictions{node="storm"}';
  const [served] = await serveAt(prometheus.url, [Date.parse('2026-12-25T21:55:00Z')]);
  const ends = served?.alertState?.evictions.find(({ node }) => node === 'storm')?.ends ?? [];
  expect(ends.map(({ name }) => name.slice(-5)).sort()).toEqual([
    '26l4l',
    'g9xfj',
    'pmtkx',
    'r84q9',
    'v8ngb',
  ]);
  expect((await queryAt('21:55:10', query))[0]?.labels.pods).toMatch(/^(storm\/\S+ ){3}and 2 more$/);
  // The kubelet counted these two at 21:59:42 and 22:05:42.
  expect((await queryAt('22:15:00', query))[0]?.labels.pods).toMatch(
    /^(storm\/agent-\w+ \(probably\)(, )?){2}$/,
  );
});

it('announces the leak ten minutes before its first eviction, in the alert and in the backtest', async () => {
  const { expr } = alertNamed('EvictrankNodeNearEviction') ?? {};
  expect(await queryAt('21:55:00', expr)).toEqual([]);
  expect(await queryAt('21:59:00', expr)).toMatchObject([{ labels: { node: 'leak' } }]);
  const { evictions }: Backtest = JSON.parse(await runAt('22:15:00', 'backtest', '-o', 'json'));
  expect(evictions.find(({ pod }) => pod.startsWith('cache-'))?.alertLeadSeconds).toBeGreaterThanOrEqual(540);
});
