import { expect, it } from 'vitest';
import { exactRank, rankFields, rankOrLater } from '../../../src/base/kubelet/place.ts';
import type { NodeDetail } from '../../../src/show/answers/nodes/nodes.ts';
import { queueLayout } from '../../../src/show/web/parts/queue-layout.ts';

it("a place in the kernel's order is exact, even if the kubelet's rank is a bound", () => {
  const pods = [1, 2].map((kernelRank) => ({
    ...{ namespace: 'shop', pod: `api-${kernelRank}`, usageBytes: 100, requestBytes: 0, kernelRank },
    ...rankFields(rankOrLater(1)),
  }));
  const signals = [{ signal: 'memory.available', capacity: 1000, available: 500, threshold: 0 }];
  const node = { memoryException: 'threshold_off', signals, pods } as unknown as NodeDetail;
  expect(queueLayout(node, 'memory.available')?.pods.map(({ rank }) => rank)).toEqual([2, 1].map(exactRank));
});
