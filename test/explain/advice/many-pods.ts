import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

/** 10,000 pods on 100 nodes. A third of them are in the namespace `a`. */
export function snapshotOfManyPods(): Snapshot {
  const pods = Array.from({ length: 10_000 }, (_, i) =>
    podOf({
      name: `p${i}`,
      namespace: i % 3 === 0 ? 'a' : 'b',
      node: `n${i % 100}`,
      workload: { kind: 'Deployment', name: `w${i % 700}` },
      usageBytes: mi(50 + (i % 97)),
      requestBytes: mi(i % 151),
      priority: i % 5,
      priorityClass: `class-${i % 5}`,
    }),
  );
  const nodes = Array.from({ length: 100 }, (_, i) =>
    nodeOf({
      name: `n${i}`,
      pods: pods.filter(({ node }) => node === `n${i}`),
      capacityBytes: mi(16_000),
      workingSetBytes: mi(12_000),
      allocatableBytes: mi(15_000),
    }),
  );
  return snapshotOf(nodes, { settings: { threshold: { quantity: parseQuantity('1Mi') } } });
}
