import { expect, test } from 'vitest';
import { lagProblems } from '../../../src/rank/cluster/problems/store-lag.ts';

test('reports a cluster that still has pods, but no current samples of its nodes', () => {
  const lag = { nowMs: 600_000, newestMs: new Map([['west', 590_000]]) };
  expect(lagProblems(lag, ['east', 'east', 'west'])).toMatchObject([{ kind: 'store_lags', cluster: 'east' }]);
});
