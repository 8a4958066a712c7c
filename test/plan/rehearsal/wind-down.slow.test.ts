/** Moves the moment of a review through a day in which workloads wind down to no pods. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { idleAs, nodesOf, type Past, type SamplePod, sample } from './sample-pools.ts';

const nodeGi = 10;
const steady = { name: 'steady', request: 2 };

/** It has all its pods from `start` on, then one, then none. */
const daily = fc.record({
  kind: fc.constantFrom('Deployment', 'CronJob'),
  request: fc.constantFrom(0.5, 1, 2),
  peak: fc.constantFrom(0.25, 1, 3, 4),
  pods: fc.integer({ min: 2, max: 10 }),
  start: fc.integer({ min: 0, max: 23 }),
  fullHours: fc.integer({ min: 1, max: 10 }),
  lastPodHours: fc.integer({ min: 0, max: 4 }),
});
type Daily = SamplePod & (typeof daily extends fc.Arbitrary<infer Value> ? Value : never);

function podsAt({ pods, start, fullHours, lastPodHours }: Daily, hour: number): number {
  const since = (hour - start + 24 * 14) % 24;
  return since < fullHours ? pods : Number(since < fullHours + lastPodHours);
}

const sum = (all: readonly Daily[], amountOf: (one: Daily) => number): number =>
  all.reduce((total, one) => total + amountOf(one), 0);

function reviewAt(hour: number, all: readonly Daily[], nodeCount: number): ReturnType<typeof sample> {
  const nodes = nodesOf(nodeCount, { pods: [] }).map((node) => ({ ...node, pods: [steady] as SamplePod[] }));
  const loadOf = ({ pods }: (typeof nodes)[number]): number =>
    pods.reduce((total, { request }) => total + request, 0);
  for (const one of all)
    for (let i = 0; i < podsAt(one, hour); i++)
      nodes.reduce((a, b) => (loadOf(b) < loadOf(a) ? b : a)).pods.push(one);
  const past: Past = (today, hoursAgo) => {
    const more = (one: Daily): number => podsAt(one, hour - hoursAgo) - podsAt(one, hour);
    const { memory = 0, pods = 0 } = today.requests ?? {};
    const requests = {
      memory: memory + sum(all, (one) => more(one) * gi(one.request)),
      pods: pods + sum(all, more),
    };
    return { ...today, usedBytes: gi(nodeCount), requests: { ...today.requests, ...requests } };
  };
  return sample(nodes, past, {
    idle: all.filter((one) => podsAt(one, hour) === 0).flatMap(idleAs),
    pods: Object.fromEntries(
      all.map((one) => [one.name, (hoursAgo: number) => podsAt(one, hour - hoursAgo)]),
    ),
  });
}

test('no patch and no offer of nodes lacks room in the busiest hour', async () => {
  const seen = { raises: 0, heldRaises: 0, offers: 0 };
  const property = fc.property(
    fc.array(daily, { minLength: 2, maxLength: 3 }),
    fc.integer({ min: 0, max: 3 }),
    (drawn, spareNodes) => {
      const all = drawn.map((one, i) => ({ ...one, name: `daily${i}` }));
      const dailyGi = (requestOf: (one: Daily) => number): number =>
        Math.max(
          ...Array.from({ length: 24 }, (_, hour) => sum(all, (one) => podsAt(one, hour) * requestOf(one))),
        );
      const nodes = 1 + spareNodes + Math.ceil(dailyGi(({ request }) => request) / (nodeGi - steady.request));
      const busiestGi = (requestOf: (one: Daily) => number): number =>
        nodes * steady.request + dailyGi(requestOf);
      for (let hour = 0.5; hour < 24; hour += 4) {
        const { entry, pool } = reviewAt(hour, all, nodes);
        const patchedGi = ({ name, request }: Daily): number =>
          (entry(name)?.requestBytes ?? gi(request)) / gi(1);
        expect(busiestGi(patchedGi), `patches at ${hour}`).toBeLessThanOrEqual(nodes * nodeGi);
        // The nodes that stay must also hold the raises that were held back, after one more has failed.
        const neededGi = busiestGi((one) => (one.peak > one.request ? one.peak : patchedGi(one)));
        const offers = [
          [
            pool?.removableNodes.length,
            Math.max(
              neededGi,
              busiestGi(({ request }) => request),
            ),
          ],
          [pool?.removableNodesAfterPlan.length, neededGi],
        ];
        for (const [offered = 0, amountGi = 0] of offers)
          if (offered > 0)
            expect(amountGi, `offer at ${hour}`).toBeLessThanOrEqual((nodes - offered - 1) * nodeGi);
        seen.raises += all.filter((one) => patchedGi(one) > one.request).length;
        seen.heldRaises += all.filter(({ name }) => entry(name)?.lacksRoomIn).length;
        seen.offers += Number(pool?.removableNodesAfterPlan.length !== 0);
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: Number(process.env.EVICTRANK_FUZZ_RUNS ?? 10) });
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(0);
});
