import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { gi } from '../../../demo/cluster/units.ts';
import { busier, nodesOf, type Past, type SampleNode, sample } from './sample-pools.ts';

/** `--include-large` removes the mark that makes a large raise wait. */
const decided = (nodes: SampleNode[]): SampleNode[] =>
  nodes.map((node) => ({ ...node, pods: node.pods.map((pod) => ({ ...pod, isUnbounded: false })) }));

test('the nodes that an undecided large raise needs are not offered', () => {
  const web = { name: 'web', request: 4, limit: 4, peak: 0.5 };
  const etl = { name: 'etl', request: 1, peak: 7, isUnbounded: true };
  const pool = (worker: typeof etl) => [
    ...nodesOf(3, { size: 16, pods: [web, worker] }),
    ...nodesOf(2, { size: 16, pods: [web, web] }),
  ];
  const waiting = sample(pool(etl));
  expect(waiting.entry('etl')).toMatchObject({ status: 'needs_decision', requestBytes: undefined });
  expect(waiting.pool).toMatchObject({ removableNodes: [], removalLimit: { kind: 'requests' } });
  expect(sample(pool({ ...etl, peak: 1 })).pool?.removableNodes).toHaveLength(1);
  expect(waiting.summary).toContain('Keep all nodes until you decide how much shop/etl should request.');
  expect(waiting.pool?.advice ?? '').not.toMatch(/add (a node|nodes)/);
});

test('the largest undecided raise is named first', () => {
  const web = { name: 'web', request: 4, limit: 4, peak: 0.5 };
  const etl = { name: 'etl', request: 1, peak: 7, isUnbounded: true };
  const { summary } = sample([
    ...nodesOf(3, { size: 16, pods: [web, etl] }),
    { size: 16, pods: [web, { ...etl, name: 'audit', peak: 6 }] },
    { size: 16, pods: [web, web] },
  ]);
  expect(summary).toContain('how much shop/etl and shop/audit should request.');
});

test('an undecided large raise is not named if the nodes are needed without it too', () => {
  const web = { name: 'web', request: 4, limit: 4, peak: 0.5 };
  const etl = { name: 'etl', request: 1, peak: 7, isUnbounded: true };
  const { summary } = sample([
    ...nodesOf(1, { size: 16, pods: [web, etl] }),
    ...nodesOf(4, { size: 16, pods: [web, web, web] }),
  ]);
  expect(summary).toContain('Keep all nodes.');
});

const amount = (min: number, max: number) => fc.integer({ min: 4 * min, max: 4 * max }).map((n) => n / 4);
const places = fc.array(fc.nat(), { minLength: 1, maxLength: 4 });
const weeks = fc.record({
  nodes: fc.integer({ min: 4, max: 8 }),
  ordinary: fc.array(fc.record({ request: amount(0.5, 4), peak: amount(0.5, 3), places }), {
    minLength: 1,
    maxLength: 3,
  }),
  large: fc.array(fc.record({ request: amount(0.5, 1.5), peak: amount(6, 12), places }), {
    minLength: 1,
    maxLength: 2,
  }),
  busyPods: fc.nat(6),
});

test('--include-large never lowers the number of nodes that can be removed now', async () => {
  let offers = 0;
  await fc.assert(
    fc.property(weeks, ({ nodes: length, ordinary, large, busyPods }) => {
      const workloads = [
        ...ordinary.map((one, i) => ({ ...one, name: `web${i}` })),
        ...large.map((one, i) => ({ ...one, name: `etl${i}`, isUnbounded: true })),
      ];
      const nodes = Array.from({ length }, (_, i) => ({
        size: 24,
        pods: workloads.flatMap((one) => one.places.filter((place) => place % length === i).map(() => one)),
      }));
      const past: Past = busier({ memory: gi(2 * busyPods), pods: busyPods });
      const [waiting = 0, included] = [nodes, decided(nodes)].map(
        (some) => sample(some, past).pool?.removableNodes.length,
      );
      if (waiting > 0) offers++;
      expect(included).toBeGreaterThanOrEqual(waiting);
    }),
    { numRuns: Number(process.env.EVICTRANK_FUZZ_RUNS ?? 25) },
  );
  expect(offers).toBeGreaterThan(5);
});
