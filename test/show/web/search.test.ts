import { expect, test } from 'vitest';
import { matchListOf } from '../../../src/show/answers/search.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

test('the name of a pod that waits for a node finds its workload', () => {
  const name = 'api-7c9d5f6b8-x7k2p';
  const snapshot = {
    ...snapshotOf([nodeOf({ pods: [podOf({ name: 'api' }), podOf({ name: 'cart' })] })]),
    waitingPods: [{ cluster: undefined, namespace: 'default', name, requestBytes: 200 }],
  };
  expect(matchListOf(snapshot, name).matches).toMatchObject([{ type: 'workload', name: 'api' }]);
});
