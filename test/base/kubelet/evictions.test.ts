import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { evictionDistances, evictUntilRelieved } from '../../../src/base/kubelet/evictions.ts';
import { leastFreed, type MemoryCandidate, nearestThreshold } from '../../../src/base/kubelet/headroom.ts';
import { memoryPolicy } from '../../../src/base/kubelet/rank.ts';
import { rankPods } from '../../../src/base/kubelet/unknown-priority.ts';
import { assertProperty } from '../../support/property.ts';
import { arbitraryMemoryCandidates } from './arbitrary-candidates.ts';

function pod(name: string, facts: Partial<MemoryCandidate> = {}): MemoryCandidate {
  const defaults = { priority: 0, usage: 10, request: 0, isProtected: false, isRunning: true };
  return { namespace: 'ns', name, ...defaults, ...facts };
}

const rank = (pods: readonly MemoryCandidate[]) => rankPods(pods, memoryPolicy);

type Bounds = readonly (number | undefined)[];

describe('eviction distance', () => {
  const [thirty, twenty, ten] = [pod('a', { usage: 30 }), pod('b', { usage: 20 }), pod('c', { usage: 10 })];
  const unknown = undefined;

  test.each([
    [100, [100, 105, 125], [100, 130, 150]],
    [-10, [0, 0, 15], [0, 0, 40]],
  ])(
    'with a headroom of %i, has a minimum reclaim only where it is certain',
    (nodeBytes, atLeastBytes, atMostBytes) => {
      const ranked = rank([thirty, twenty, ten]);
      const headroom = { nodeBytes, podsBytes: undefined };
      expect(evictionDistances(ranked, headroom, 0, 25)).toEqual({ atLeastBytes, atMostBytes });
    },
  );

  test.each<[string, readonly MemoryCandidate[], Bounds, atLeast: Bounds, atMost?: Bounds]>([
    ['includes the usage of earlier pods', [thirty, twenty, ten], [100, 200], [100, 130, 150]],
    ['starts at the smaller headroom', [thirty, twenty], [100, 60], [60, 90]],
    ['is 0 for all pods that are evicted now', [thirty, twenty, ten], [-35, 1], [0, 0, 15]],
    [
      'is the same for ties, and all of them count for the next pod',
      [pod('a'), pod('b'), pod('c', { usage: 1 })],
      [100],
      [100, 100, 120],
    ],
    ['is unknown if the headroom is unknown', [thirty], [], [unknown]],
    [
      'has two bounds after a pod whose page cache may stay',
      [pod('cached', { usage: 719, rss: 103 }), twenty],
      [100],
      [100, 203],
      [100, 819],
    ],
    [
      'has only an upper bound if memory.available is unknown, unless a threshold is met',
      [thirty, twenty],
      [unknown, -5],
      [0, unknown],
      [0, 25],
    ],
    [
      'is undefined for protected pods',
      [pod('a'), pod('static', { isProtected: true, usage: 500 }), pod('z', { usage: 1 })],
      [100],
      [100, 110, unknown],
    ],
    [
      'has no upper bound after a running pod without stats',
      [pod('x', { usage: unknown }), pod('b')],
      [100],
      [100, 100],
      [100, unknown],
    ],
    [
      'does not change after a pod that is not running',
      [pod('x', { usage: unknown, isRunning: false }), pod('b')],
      [100],
      [100, 100],
    ],
  ])('%s', (_name, pods, [nodeBytes, podsBytes], atLeastBytes, atMostBytes = atLeastBytes) => {
    const distances = evictionDistances(rank(pods), { nodeBytes, podsBytes });
    expect(distances).toEqual({ atLeastBytes, atMostBytes });
  });

  test('has an upper bound that includes pods with an unknown rank', () => {
    expect(evictionDistances(rank([twenty, ten]), { nodeBytes: 100, podsBytes: unknown }, 40)).toEqual({
      atLeastBytes: [100, 120],
      atMostBytes: [140, 160],
    });
  });

  test('a pod is always evicted above the upper bound, and never below the lower one', async () => {
    await assertProperty(
      fc.property(
        arbitraryMemoryCandidates,
        fc.integer({ min: -20, max: 20 }),
        fc.integer({ min: 1, max: 60 }),
        (pods, headroomBytes, growth) => {
          const ranked = rank(pods);
          const headroom = { nodeBytes: headroomBytes, podsBytes: undefined };
          const { atLeastBytes, atMostBytes } = evictionDistances(ranked, headroom);
          const run = evictUntilRelieved(ranked, headroomBytes - growth);
          const evictions = new Map(run.evictions.map((one) => [one.candidate, one]));
          ranked.forEach(({ candidate, standing }, index) => {
            const [least, most] = [atLeastBytes[index], atMostBytes[index] ?? Number.POSITIVE_INFINITY];
            // Of tied pods, evictUntilRelieved evicts the first in the list.
            const isFirstOfRank = ranked[index - 1]?.standing.rank !== standing.rank;
            if (least === undefined || !isFirstOfRank) return;
            if (growth < least) expect(evictions.has(candidate)).toBe(false);
            if (growth > most) expect(evictions.get(candidate)?.isCertain).toBe(true);
            if (growth > least && growth < most) expect(evictions.get(candidate)?.isCertain).toBe(false);
          });
        },
      ),
      500,
    );
  });
});

describe('evictUntilRelieved evicts', () => {
  const pods = [
    pod('big', { usage: 30 }),
    pod('small', { usage: 5 }),
    pod('medium', { usage: 20 }),
    pod('static', { usage: 99, isProtected: true }),
  ];

  test.each<[string, number, number, readonly string[], number, boolean]>([
    ['nothing exactly at the threshold', 0, 0, [], 0, false],
    ['the first pod one byte below it', -1, 0, ['big'], 29, false],
    ['more pods until the minimum reclaim', -1, 30, ['big', 'medium'], 49, false],
    ['nothing if only the minimum reclaim is missing', 0, 30, [], 0, false],
    ['all but protected pods if that is not enough', -90, 0, ['big', 'medium', 'small'], -35, true],
  ])('%s', (_name, headroomBytes, reclaimBytes, evicted, left, underPressure) => {
    const run = evictUntilRelieved(rank(pods), headroomBytes, reclaimBytes);
    expect(run.evictions.map(({ candidate }) => candidate.name)).toEqual(evicted);
    expect(run).toMatchObject({ headroomBytes: left, underPressure });
  });

  test('counts only memory that is certain to be freed, and marks evictions that may be unnecessary', () => {
    const candidates = [pod('cached', { usage: 30, rss: 2 }), pod('next', { usage: 20 })];
    expect(evictUntilRelieved(rank(candidates), -5).evictions).toMatchObject([
      { headroomAfterBytes: -3, isCertain: true },
      { headroomAfterBytes: 17, isCertain: false },
    ]);
  });

  test('the same pods as a kubelet that watches both memory signals', async () => {
    const headrooms = fc.integer({ min: -25, max: 25 });
    await assertProperty(
      fc.property(
        arbitraryMemoryCandidates,
        headrooms,
        headrooms,
        fc.nat(9),
        (candidates, nodeBytes, podsBytes, reclaimBytes) => {
          const signals = [nodeBytes, podsBytes].map((bytes) => ({ bytes, isMet: false }));
          const isAnyMet = (): boolean => {
            for (const signal of signals) signal.isMet = signal.bytes < (signal.isMet ? reclaimBytes : 0);
            return signals.some(({ isMet }) => isMet);
          };
          const ranked = rank(candidates);
          const evicted: MemoryCandidate[] = [];
          for (const { candidate } of ranked) {
            if (candidate.isProtected) continue;
            if (!isAnyMet()) break;
            for (const signal of signals) signal.bytes += leastFreed(candidate);
            evicted.push(candidate);
          }
          const run = evictUntilRelieved(
            ranked,
            nearestThreshold({ nodeBytes, podsBytes })?.bytes ?? 0,
            reclaimBytes,
          );
          expect(run.evictions.map(({ candidate }) => candidate)).toEqual(evicted);
          expect(run.underPressure).toBe(isAnyMet());
          expect(run.headroomBytes).toBe(Math.min(...signals.map(({ bytes }) => bytes)));
          expect(run.survivors).toHaveLength(candidates.length - evicted.length);
        },
      ),
      500,
    );
  });
});
