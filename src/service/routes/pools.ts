import { capacityRows } from '../../answers/pool-rows.ts';
import { poolList } from '../../answers/pools.ts';
import { clusterParameter } from '../../answers/schema.ts';
import { operation, snapshotOf } from './operation.ts';

export const listPools = operation({
  id: 'listPools',
  method: 'get',
  path: '/api/v1/pools',
  summary: 'Memory and spare nodes of each pool and cluster',
  query: clusterParameter,
  answer: poolList,
  isOfSnapshotAlone: true,
  answerTo({ cluster }, deps) {
    const { evaluatedAtMs, windowSeconds, capacity } = snapshotOf(deps);
    const chosen = capacity?.filter((one) => cluster === undefined || one.cluster === cluster);
    return {
      evaluatedAt: new Date(evaluatedAtMs).toISOString(),
      windowSeconds,
      capacity: chosen && capacityRows(chosen, windowSeconds),
    };
  },
});
