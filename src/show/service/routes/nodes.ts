import { z } from 'zod';
import { nodeDetail, nodeDetailOf, nodeList, nodeListOf } from '../../answers/nodes/nodes.ts';
import { at, basis, clusterParameter, name } from '../../answers/schema.ts';
import { findNode, operation, snapshotAt, snapshotOf } from './operation.ts';

export const listNodes = operation({
  id: 'listNodes',
  method: 'get',
  path: '/api/v1/nodes',
  summary: 'All nodes, those in most danger first',
  query: clusterParameter,
  answer: nodeList,
  isOfSnapshotAlone: true,
  answerTo: ({ cluster }, deps) => nodeListOf(snapshotOf(deps), cluster),
});

export const getNode = operation({
  id: 'getNode',
  method: 'get',
  path: '/api/v1/nodes/{node}',
  summary: 'Pods of a node in eviction order',
  // Node names are only looked up in the data, so any label value is allowed.
  pathParameters: z.strictObject({ node: name }),
  query: z.strictObject({ basis: basis.default('now'), cluster: name.optional(), at }),
  answer: nodeDetail,
  problems: [404],
  isOfSnapshotAlone: true,
  async answerTo({ node: name, cluster, basis, at }, deps) {
    const snapshot = await snapshotAt(deps, at, { node: name, cluster });
    const ranked = findNode(snapshot, name, cluster);
    return nodeDetailOf(ranked, basis, snapshot);
  },
});
