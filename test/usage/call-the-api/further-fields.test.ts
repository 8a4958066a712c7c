import { expect, it } from 'vitest';
import type { PodExplanation } from '../../../src/show/answers/pods/pod-explanation.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';

const pods = [
  podOf({ name: 'a', usageBytes: 400, phase: 'Pending' }),
  podOf({ name: 'b', usageBytes: 300, phase: 'Running' }),
  podOf({ name: 'c', usageBytes: 250 }),
  podOf({ name: 'static', isStatic: true }),
];
const snapshot = snapshotOf([nodeOf({ pods, capacityBytes: 2 ** 22, allocatableBytes: 2 ** 21 })], {
  peaks: { b: 500 },
});

it('an explanation has the peak of the pod alone, and its neighbors', async () => {
  const { body } = await (await startApi(snapshot)).get('/api/v1/pods/default/b');
  const { counterfactuals, now, peak } = (body as PodExplanation).explanation;
  expect(counterfactuals).toMatchObject([
    { kind: 'request' },
    { kind: 'own_peak', change: { usageBytes: 500 }, now: { rank: 1 } },
  ]);
  expect(now.neighbors.map(({ pod }) => pod)).toEqual(['a', 'c']);
  expect(peak.neighbors.map(({ pod }) => pod)).toEqual(['a']);
});

it('the pods of a node have their phase, their peak, and whether they are static', async () => {
  expect((await (await startApi(snapshot)).get('/api/v1/nodes/n1')).body).toMatchObject({
    pods: [
      { phase: 'Pending', isStatic: false },
      { phase: 'Running', usagePeakBytes: 500 },
      { phase: null },
      { isStatic: true },
    ],
  });
});
