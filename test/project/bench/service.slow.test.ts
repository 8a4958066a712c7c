/** The probe depends on how the built service pauses and logs. */
import { expect, it } from 'vitest';
import { heapMebibytesFor, tryFixedHeap } from '../../../bench/service/fixed-heap.ts';
import { measureInTurns } from '../../../bench/service/turns.ts';
import { program } from '../../../demo/service.ts';

const size = { pods: 300, nodes: 10 };
const say = (): void => undefined;
const timeout = 300_000;

it('measures the same work for two equal builds', { timeout }, async () => {
  const { earlier, current } = await measureInTurns(size, { earlierProgram: program, minutes: 2, say });
  expect(current.seriesReturned).toBeGreaterThan(2 * size.pods);
  expect(current.queries).toBe(earlier.queries);
  expect(current.seriesReturned).toBe(earlier.seriesReturned);
  expect(current.allocatedBytes).toBeGreaterThan(current.unpackedBytes);
});

it('passes with the heap of a 512Mi container', { timeout }, async () => {
  const figures = await tryFixedHeap(size, { heapMebibytes: heapMebibytesFor(50_000), runs: 1, say });
  expect(figures).toMatchObject({ heapMebibytes: 256, outcomes: [{ peakRssBytes: expect.any(Number) }] });
});

it('counts a full heap as a failure, although the service would restart its thread', {
  timeout,
}, async () => {
  const { outcomes } = await tryFixedHeap({ pods: 3_000, nodes: 100 }, { heapMebibytes: 32, runs: 1, say });
  expect(outcomes).toEqual([{ failure: expect.stringMatching(/refresh thread stopped.*heap/s) }]);
});
