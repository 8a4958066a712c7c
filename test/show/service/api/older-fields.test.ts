import { expect, it } from 'vitest';
import type { PodExplanation } from '../../../../src/show/answers/pods/pod-explanation.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';
import { startApi } from './api-server.ts';

const pods = [
  podOf({ name: 'a', usageBytes: 400, phase: 'Pending' }),
  podOf({ name: 'b', usageBytes: 300, phase: 'Running' }),
  podOf({ name: 'c', usageBytes: 250 }),
  podOf({ name: 'static', isStatic: true }),
];
const snapshot = snapshotOf([nodeOf({ pods, capacityBytes: 2 ** 22, allocatableBytes: 2 ** 21 })], {
  peaks: { b: 500 },
});

it('an explanation has exact requests, the peak of the pod alone, and both spellings of neighbors', async () => {
  const { body } = await (await startApi(snapshot)).get('/api/v1/pods/default/b');
  const { counterfactuals, now, peak } = (body as PodExplanation).explanation;
  expect(counterfactuals).toMatchObject([
    { kind: 'request' },
    { kind: 'request_covers_now', change: { requestBytes: 300 }, now: { rank: 3 }, fitsOnNode: true },
    { kind: 'request_covers_peak', change: { requestBytes: 500 }, peak: { rank: 3 } },
    { kind: 'own_peak', change: { usageBytes: 500 }, now: { rank: 1 } },
  ]);
  expect(now.neighbours?.map(({ pod }) => pod)).toEqual(['a', 'c']);
  expect(peak.neighbours?.map(({ pod }) => pod)).toEqual(['a']);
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
