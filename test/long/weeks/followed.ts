/** Follows the reviews of a fixed pool: applies the plan, reviews again, removes the offered nodes, and reviews once more. */
import { expect, test } from 'vitest';
import { dayMs, hourMs, mi } from '../../../demo/cluster/units.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { type Random, randomFor } from '../simulation/random.ts';
import { sum } from '../simulation/truth.ts';
import { calendarOf } from './calendar.ts';
import { newNode, runPool } from './controllers.ts';
import { rhythms } from './pools.ts';
import { openStore, scrapeDelayMs } from './store.ts';
import { always, isDaytime, type Node, nodeSize, stepMs, timesIn, type Workload } from './truth.ts';

/** Each pair is a request and its usage, in MiB. */
const tooHigh = [
  [4096, 800],
  [3072, 1200],
] as const;
const tooLow = [
  [256, 2400],
  [1024, 1800],
  [0, 1500],
] as const;

function workloadsOf(random: Random): Workload[] {
  const workload = (
    kind: Workload['kind'],
    name: string,
    [request, usage]: readonly [number, number],
    replicasAt: Workload['replicasAt'],
  ): Workload => ({
    ...always,
    kind,
    name,
    team: 'shop',
    replicasAt,
    releaseAt: () => 0,
    requestsAt: () => ({ memory: mi(request), cpu: 0.1, gpu: 0 }),
    usageAt: () => mi(usage),
  });
  const scaling = (isBusy: (atMs: number) => boolean, min: number, max: number) => (atMs: number) =>
    isBusy(atMs) ? max : min;
  const isNight = rhythms['nightly jobs'];
  const webRhythm = random.pick([rhythms.steady, isDaytime, isNight]);
  return [
    workload('Deployment', 'api', random.pick(tooHigh), scaling(isDaytime, 2, random.between(6, 12))),
    workload('Deployment', 'api-web', random.pick(tooLow), scaling(webRhythm, 2, random.between(4, 8))),
    workload('StatefulSet', 'db', random.pick([...tooHigh, ...tooLow]), () => 2),
    workload(
      'CronJob',
      'etl',
      random.pick([...tooHigh, ...tooLow]),
      scaling(isNight, 0, random.between(6, 12)),
    ),
  ];
}

/** A job between runs gets no patch, so its new request is set by hand. */
function withPlan(workload: Workload, { workloads }: ReviewJson, fromMs: number): Workload {
  const row = workloads.find((reviewed) => reviewed.workload === workload.name);
  const memory = row?.recommendedRequestBytes;
  if (!memory || (row.status !== 'ready' && workload.kind !== 'CronJob')) return workload;
  return {
    ...workload,
    releaseAt: (atMs) => Number(atMs >= fromMs),
    requestsAt: (atMs) => ({ ...workload.requestsAt(atMs), ...(atMs >= fromMs && { memory }) }),
  };
}

async function follow(seed: number, days: number): Promise<void> {
  const random = randomFor(seed, 'followed');
  const { startMs } = calendarOf(seed, random);
  const firstMs = startMs - days * dayMs - 2 * hourMs;
  const run = (nodes: readonly Node[], workloads: readonly Workload[], untilMs: number) =>
    runPool(
      { name: 'apps', size: nodeSize, isTainted: false, repeats: false, traits: [], nodes, workloads },
      { fromMs: firstMs, untilMs: untilMs + stepMs },
    );

  async function review(nodes: readonly Node[], workloads: readonly Workload[], atMs: number) {
    const pool = run(nodes, workloads, atMs);
    const series = seed % 2 ? 'stack' : 'all';
    const store = await openStore({
      pools: [pool],
      alternative: pool,
      firstMs,
      startMs,
      series,
      hasLimits: true,
      backfill: undefined,
    });
    const answer: ReviewJson = await store
      .advanceTo(atMs)
      .then(() =>
        commandOutput(atMs + 2 * scrapeDelayMs, [
          'review',
          '--output=json',
          `--window.duration=${days}d`,
          `--prometheus.url=${store.url}`,
        ]),
      )
      .then(JSON.parse)
      .finally(store.stop);
    // Only a pod shows a request, so a job keeps its old one until it runs again.
    const requestOf = (workload: Workload) =>
      pool.pods.findLast((pod) => pod.workload === workload)?.requests.memory ?? 0;
    const timesMs = timesIn({ fromMs: atMs - days * dayMs, untilMs: atMs + stepMs }, stepMs);
    const todaysSums = timesMs.map((timeMs) =>
      sum(workloads.map((workload) => workload.replicasAt(timeMs) * requestOf(workload))),
    );
    const measuredSums = timesMs.map((timeMs) =>
      sum(
        pool.pods
          .filter(({ fromMs, untilMs }) => fromMs <= timeMs && timeMs < untilMs)
          .map(({ requests }) => requests.memory),
      ),
    );
    const peakBytes = Math.max(...todaysSums);
    const minPeakBytes = Math.max(...measuredSums.map((bytes, i) => Math.min(bytes, todaysSums[i] ?? 0)));
    const row = answer.capacity?.[0]?.pools[0];
    const offer = row?.removableNodes ?? [];
    const countedBytes = (row?.peakRequestedRatio ?? 0) * nodes.length * nodeSize.memory;
    expect(countedBytes / Math.max(...measuredSums), 'the peak against the measured one').toBeLessThan(1.005);
    expect(countedBytes / minPeakBytes, 'the peak against that after all cuts').toBeGreaterThan(0.995);
    const left = nodes.filter(({ name, cordonedMs }) => cordonedMs > atMs && !offer.includes(name));
    expect((left.length - 1) * nodeSize.memory, 'the room after a failure').toBeGreaterThanOrEqual(peakBytes);
    return { answer, offer };
  }

  const drain = (nodes: readonly Node[], names: readonly string[], atMs: number): Node[] =>
    nodes.map((node) =>
      names.includes(node.name) ? { ...node, cordonedMs: Math.min(atMs, node.cordonedMs) } : node,
    );
  const nodes = Array.from({ length: random.between(10, 12) }, (_, i) => newNode('apps', i, firstMs));
  const before = workloadsOf(random);
  const first = await review(nodes, before, startMs);
  const after = before.map((workload) => withPlan(workload, first.answer, startMs + stepMs));
  expect(after.filter((workload) => !before.includes(workload)).length).toBeGreaterThan(1);

  const secondMs = startMs + random.pick([1, 3, 12, 30]) * hourMs;
  const second = await review(nodes, after, secondMs);
  expect(second.offer).not.toEqual([]);
  const smaller = drain(nodes, second.offer, secondMs + stepMs);

  const thirdMs = secondMs + dayMs + random.between(1, 24) * hourMs;
  const third = await review(smaller, after, thirdMs);
  const rest = drain(smaller, third.offer, thirdMs);
  const failed = rest.find(({ cordonedMs }) => cordonedMs === Infinity)?.name ?? '';
  expect(() => run(drain(rest, [failed], thirdMs), after, thirdMs + 2 * dayMs)).not.toThrow();
}

export function testFollowedWeeks(seeds: readonly number[], days = 7): void {
  test.for(seeds)('week %i holds its busiest time after its reviews are followed', (seed) =>
    follow(seed, days),
  );
}
