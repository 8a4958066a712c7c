import { z } from 'zod';
import { explainNodeHour } from '../../../explain/advice/causes/node-memory.ts';
import type { EvictionHistory } from '../../../explain/incidents/evictions.ts';
import { sizingOfKill } from '../../../explain/incidents/kill-sizing.ts';
import { collectNodeHour } from '../../../rank/inputs/incidents/node-hour.ts';
import { explainPastEviction } from '../../../sources/incidents/past-eviction.ts';
import { findEndHistory } from '../../../sources/incidents/series-ends.ts';
import {
  evictionList,
  evictionListOf,
  findEviction,
  nodeMemory,
  pastEviction,
  pastEvictionOf,
  sinceOf,
} from '../../answers/incidents/past.ts';
import { at, name, podPath, since, time } from '../../answers/schema.ts';
import { type ApiDeps, findNode, operation, snapshotAt } from './operation.ts';

export const getNodeMemory = operation({
  id: 'getNodeMemory',
  method: 'get',
  path: '/api/v1/nodes/{node}/memory',
  summary: 'Memory usage of a node in the last hour, and what grew',
  pathParameters: z.strictObject({ node: name }),
  query: z.strictObject({ cluster: name.optional(), at }),
  answer: nodeMemory,
  problems: [404],
  async answerTo({ node, cluster, at }, deps) {
    const snapshot = await snapshotAt(deps, at, { node, cluster });
    const ranked = findNode(snapshot, node, cluster);
    const timeMs = snapshot.evaluatedAtMs;
    return deps.past.ask(`memory ${ranked.node.cluster} ${node} ${timeMs}`, async ({ client, scope }) =>
      explainNodeHour(await collectNodeHour(ranked.node, { client, scope, timeMs }), ranked, {
        isPast: snapshot.isPast,
      }),
    );
  },
});

function evictionsSince(text: string, { past, clock }: ApiDeps): Promise<EvictionHistory> {
  const nowMs = clock();
  const sinceMs = sinceOf(text, nowMs);
  return past.ask(`evictions ${text} ${Math.floor(nowMs / 60_000)}`, (parts) =>
    findEndHistory(parts, { sinceMs, nowMs }),
  );
}

export const listEvictions = operation({
  id: 'listEvictions',
  method: 'get',
  path: '/api/v1/evictions',
  summary: 'Evicted pods',
  query: z.strictObject({
    since,
    cluster: name.optional(),
    namespace: name.optional(),
    node: name.optional(),
  }),
  answer: evictionList,
  async answerTo({ since, ...wanted }, deps) {
    return evictionListOf(await evictionsSince(since, deps), wanted);
  },
});

const evictionQuery = z.strictObject({
  since,
  cluster: name.optional(),
  before: time.optional().describe('`before` of the eviction, if it is not the last one.'),
});

export const getEviction = operation({
  id: 'explainEviction',
  method: 'get',
  path: '/api/v1/evictions/{namespace}/{pod}',
  summary: 'Why a pod, or the last one of a workload, was evicted, and what would have prevented it',
  pathParameters: podPath,
  query: evictionQuery,
  answer: pastEviction,
  problems: [404],
  async answerTo({ pod: name, ...wanted }, deps) {
    const { evictions } = await evictionsSince(wanted.since, deps);
    const eviction = findEviction(evictions, { name, ...wanted });
    const { cluster, namespace, beforeMs } = eviction;
    const { snapshot } = deps.state();
    const readSizing = snapshot && (async () => sizingOfKill(eviction, snapshot));
    return deps.past.ask(`eviction ${cluster} ${namespace}/${name} ${beforeMs}`, async (parts) =>
      pastEvictionOf(await explainPastEviction(eviction, evictions, parts, deps.clock(), readSizing)),
    );
  },
});
