import { dangerList, dangerListOf } from '../../answers/incidents/dangers.ts';
import { clusterParameter } from '../../answers/schema.ts';
import { operation, snapshotOf } from './operation.ts';

export const listDangers = operation({
  id: 'listDangers',
  method: 'get',
  path: '/api/v1/dangers',
  summary: 'What is in danger, why, and what to do, by time to impact',
  query: clusterParameter,
  answer: dangerList,
  isOfSnapshotAlone: true,
  answerTo: ({ cluster }, deps) => dangerListOf(snapshotOf(deps), cluster),
});
