/** No sample shows a spike. The samples of `orders-0` are steady before and after the eviction of `index`. */
import { expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { inferredRise } from '../../../src/explain/incidents/last-moments.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

function inferIfNeighborEvictedAfter(neighborAfterMs?: number, name = 'orders-0') {
  const [index, orders] = [
    podOf({ name: 'index', usageBytes: mi(10) }),
    podOf({ name: 'orders-0', usageBytes: mi(10) }),
  ];
  const memory = { capacityBytes: mi(1152), allocatableBytes: mi(1052), workingSetBytes: mi(30) };
  const [node] = snapshotOf([nodeOf({ ...memory, podsWorkingSetBytes: mi(20), pods: [index, orders] })], {
    settings: { threshold: { quantity: parseQuantity('100Mi') } },
  }).nodes;
  if (node === undefined) throw new Error('the node was not ranked');
  const evictionOf = (pod: typeof index, afterMs: number) =>
    ({
      ...pod,
      owner: { kind: 'StatefulSet', name: pod.name },
      afterMs,
      beforeMs: afterMs + 30_000,
      signal: 'allocatableMemory.available',
      cause: 'evicted',
      evidence: 'status',
      isScraped: true,
    }) as const;
  const eviction = evictionOf(index, 60_000);
  const steady = [30_000, 60_000, 90_000].map((atMs) => ({ atMs, bytes: mi(10) }));
  return inferredRise({
    eviction,
    evictions: [
      eviction,
      ...(neighborAfterMs === undefined ? [] : [evictionOf(podOf({ name }), neighborAfterMs)]),
    ],
    node,
    samples: { pods: new Map([['default/orders-0', steady]]), node: [] },
    podsCreatedMs: [],
  })?.pod;
}

test('the evicted pod probably grew if its neighbor stayed', () => {
  expect(inferIfNeighborEvictedAfter()).toBe('default/index');
  expect(inferIfNeighborEvictedAfter(90_000)).toBe('default/index');
});

test('no pod is blamed if the neighbor was evicted too, and its successor has its name', () => {
  expect(inferIfNeighborEvictedAfter(60_000)).toBeUndefined();
});

test('no pod is blamed if another was evicted just before the last scrape, which no longer lists it', () => {
  expect(inferIfNeighborEvictedAfter(30_000, 'media')).toBeUndefined();
});
