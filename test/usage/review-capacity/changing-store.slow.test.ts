/** A store loses, hides and regains days while the service runs. Amounts are in MiB, and times in days before now. */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dayMs, mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { dailyPeaksOf } from '../../../src/explain/sizing/day-row.ts';
import { dayAt } from '../../../src/rank/ledger/pool-days.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { loopAt } from '../../show/service/loop-at.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { ago, nowMs, release, storeOf, surge } from './month.ts';

const clusters = ['eu', 'us'] as const;
/** The service starts 4 days ago, with a window of 2. So some of these are before its window, and the others leave it. */
const eventDays = [8.6, 6.6, 5.6, 4.6, 3.6];
const events = eventDays.flatMap((day, i) => [
  { name: `peak${i}`, day, neededBytes: mi(3400) },
  { name: `kill${i}`, day, neededBytes: mi(3072) },
]);

function podsIn(node: string) {
  return [
    release('shop/quiet', 900, { node }),
    ...eventDays.flatMap((day, i) => {
      const restarts = [{ atMs: ago(day), reason: 'OOMKilled' as const }];
      const containers = [{ request: mi(3072), limit: mi(4096), usage: mi(700), restarts }];
      // While its peak is in the window, the second of these has no cut, so nothing searches its earlier weeks.
      const request = mi(i % 2 === 0 ? 4096 : 3584);
      return [
        release(`shop/kill${i}`, 0, { node, containers }),
        release(`shop/peak${i}`, 0, { node, containers: [{ request, usage: surge(900, 3400, day) }] }),
      ];
    }),
  ];
}

/** Block 0 is the last day. */
const blockAt = (timeMs: number) => Math.max(0, Math.floor((nowMs - timeMs) / dayMs));

/** Each day of a cluster gets a label, by which a query can hide it. */
function* inBlocks({ labels, timesMs, values }: WrittenSeries): Generator<WrittenSeries> {
  for (const [block, places] of Map.groupBy(timesMs.keys(), (i) => blockAt(timesMs[i] as number)))
    yield {
      labels: { ...labels, block: `${labels.cluster}${block}` },
      timesMs: places.map((i) => timesMs[i] as number),
      values: places.map((i) => values[i] as number),
    };
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  const series = clusters.flatMap((cluster) => [
    ...storeOf({
      labels: { store: 'all', cluster },
      // Only a pool of three nodes gets its earlier weeks read.
      nodes: [cluster, `${cluster}2`, `${cluster}3`],
      pods: podsIn(cluster),
      from: 14,
      hasOwners: true,
    }).flatMap(inBlocks),
  ]);
  prometheus = await startPrometheusWith(series, { blockDays: 80 });
});
afterAll(() => prometheus?.stop());

type Hides = (cluster: string, block: number) => boolean;

/** Returns a function that refreshes the service. The store always has the day of that refresh, and the hour before. */
function startService() {
  const service = loopAt(prometheus.url, {
    'labels.cluster': 'cluster',
    'prometheus.selector': 'store="all"',
    'window.duration': '2d',
    'review.look-back': '10d',
  });
  const { instant, range } = service.wire.client;
  let hidden: string[] = [];
  const stored = (query: string) => query.replaceAll('store="all"', `$&,block!~"${hidden.join('|')}"`);
  service.wire.client = {
    instant: (asked) => instant({ ...asked, query: stored(asked.query) }),
    range: (asked) => range({ ...asked, query: stored(asked.query) }),
  };
  return async (day: number, hides: Hides = () => false) => {
    const past = Array.from({ length: 14 }, (_, block) => block).filter((block) => block > day + 0.05);
    hidden = clusters.flatMap((name) =>
      past.flatMap((block) => (hides(name, block) ? `${name}${block}` : [])),
    );
    const { workloads, poolDays } = (await service.at(Math.round(day * 24 * 60))).snapshot;
    return {
      workloads,
      poolDays,
      hasDay: (cluster: string, at: number) => !hidden.includes(`${cluster}${Math.floor(at)}`),
    };
  };
}

const find = (all: readonly WorkloadSummary[], cluster: string, name: string) =>
  all.find(({ workload }) => workload.cluster === cluster && workload.name === name);

const verdicts = (all: readonly WorkloadSummary[]) =>
  all.map((one) => ({
    ...one.workload,
    requestBytes: one.recommendedRequestBytes,
    days: one.lookBack?.days,
    peaks: dailyPeaksOf(one).map(({ peakBytes }) => peakBytes),
  }));

const usageOf = (days: Snapshot['poolDays']) =>
  typeof days === 'object'
    ? days.map(({ cluster, atMs, usedBytes }) => [cluster, dayAt(atMs), usedBytes].join()).sort()
    : [];

function shows(summary: WorkloadSummary | undefined): boolean {
  const days = [{ ...summary }, ...(summary ? dailyPeaksOf(summary) : [])];
  return days.some(({ peakBytes, oomKills }) => Number(peakBytes) >= mi(3400) || Number(oomKills) > 0);
}

/** Refreshes once for each state of the store, from 4 days ago on, and then for a day in which the store is whole. */
async function follow(states: readonly Hides[]): Promise<void> {
  const refresh = startService();
  const read = new Set<string>();
  const steps = [
    ...states.map((hides, i) => ({ day: 4 - (3 * i) / states.length, hides })),
    ...[1, 0.5, 0].map((day) => ({ day, hides: undefined })),
  ];
  for (const [i, { day, hides }] of steps.entries()) {
    const { workloads, poolDays, hasDay } = await refresh(day, hides);
    for (const cluster of clusters)
      for (const { name, day: eventDay, neededBytes } of events.filter((one) => one.day > day)) {
        const summary = find(workloads, cluster, name);
        const id = `${cluster}/${name}`;
        if (shows(summary) || (i === 0 && hasDay(cluster, eventDay))) read.add(id);
        const advised = summary?.recommendedRequestBytes ?? Infinity;
        if (read.has(id)) expect(advised, `${id}, ${day} days ago`).toBeGreaterThanOrEqual(neededBytes);
      }
    if (day > 0) continue;
    const fresh = await startService()(0);
    expect(find(workloads, 'us', 'quiet')?.recommendedRequestBytes).toBe(mi(1008));
    expect(verdicts(workloads)).toEqual(verdicts(fresh.workloads));
    expect(usageOf(poolDays).length).toBeGreaterThanOrEqual(2 * 8);
    expect(usageOf(poolDays)).toEqual(usageOf(fresh.poolDays));
  }
  expect(read.size).toBe(clusters.length * events.length);
}

const whole: Hides = () => false;
const keeping =
  (oldest: number): Hides =>
  (_, block) =>
    block > oldest;

test('the service keeps the kills and peaks that leave a short retention', () =>
  follow([keeping(8), keeping(7), keeping(5), keeping(4), keeping(3), keeping(2)]));

test('the service keeps a peak that the store lacks just when it leaves the window', () =>
  follow([whole, keeping(0), keeping(0), keeping(0), keeping(0), keeping(0)]));

const state = fc.record({
  cluster: fc.constantFrom(undefined, ...clusters),
  blocks: fc.subarray([2, 3, 4, 5, 6, 7, 8, 9, 10]),
  oldest: fc.integer({ min: 2, max: 13 }),
});

const drawn = fc.record({ states: fc.array(state, { minLength: 4, maxLength: 7 }) });

test.each(await fc.sample(fc.noBias(drawn), { numRuns: 4 }))(
  'drawn store %#: the service never advises less than it has read, and agrees with a new one a day after the store is whole',
  ({ states }) =>
    follow(
      states.map(
        ({ cluster, blocks, oldest }): Hides =>
          (name, block) =>
            name === (cluster ?? name) && (block > oldest || blocks.includes(block)),
      ),
    ),
);
