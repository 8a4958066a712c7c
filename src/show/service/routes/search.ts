import { z } from 'zod';
import { name } from '../../answers/schema.ts';
import { matchList, matchListOf } from '../../answers/search.ts';
import { operation, snapshotOf } from './operation.ts';

export const search = operation({
  id: 'search',
  method: 'get',
  path: '/api/v1/search',
  summary: 'Nodes, workloads and pods by a part of their name',
  query: z.strictObject({
    text: z.string().max(320).default('').describe('A part of a name or of namespace/name, or deploy/name.'),
    cluster: name.optional(),
  }),
  answer: matchList,
  isOfSnapshotAlone: true,
  answerTo: ({ text, cluster }, deps) => matchListOf(snapshotOf(deps), text, cluster),
});
