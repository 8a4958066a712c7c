import { z } from 'zod';
import { explainNodeHour } from '../advice/node-memory.ts';
import type { Eviction } from '../cluster/evictions.ts';
import { NotFoundError, UsageError } from '../foundation/errors.ts';
import { parseDurationMs } from '../foundation/time.ts';
import { collectNodeHour } from '../inputs/node-hour.ts';
import { type ApiDeps, findNode, operation, snapshotAt } from '../service/routes/operation.ts';
import { explainPastEviction, findEvictions } from '../sources/past.ts';
import { ladderPod, ladderPodOf } from './ladder.ts';
import {
  answerSchemas,
  at,
  bytes,
  bytesOrNull,
  cluster,
  clusterField,
  name,
  podPath,
  sentences,
  time,
  type Unwritten,
  workload,
} from './schema.ts';

const nodeMemory = z
  .object({
    points: z
      .array(
        z.object({
          at: time,
          nodeBytes: bytesOrNull.describe('Working set of the node.'),
          podsBytes: bytesOrNull,
          outsideBytes: bytesOrNull.describe('System services and the kubelet.'),
          cacheBytes: bytesOrNull.describe('Page cache in use, by pods and others.'),
        }),
      )
      .describe('A minute apart, oldest first.'),
    nodeLimitBytes: bytesOrNull.describe('The kubelet evicts once the node uses more than this.'),
    podsLimitBytes: bytesOrNull.describe('The same for all pods together.'),
    grew: z
      .array(
        z.object({
          namespace: z.string().nullable(),
          pod: z.string().nullable().describe('null = outside pods.'),
          usedBytes: bytes,
          grownBytes: bytes,
          since: time,
        }),
      )
      .describe('What grew most, largest first.'),
    usualOutsideBytes: bytesOrNull.describe('What the median node uses outside pods.'),
    cause: z.string().nullable().describe('One sentence; null if nothing grew by much.'),
  })
  .register(answerSchemas, { id: 'NodeMemory' });
export type NodeMemory = z.infer<typeof nodeMemory>;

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
      explainNodeHour(await collectNodeHour(ranked.node, { client, scope, timeMs }), ranked),
    );
  },
});

const evictionFields = {
  cluster,
  namespace: z.string(),
  pod: z.string(),
  workload,
  node: z.string(),
  after: time.describe('Last time the pod was seen running.'),
  before: time.describe('First time the pod was seen evicted.'),
  signal: z.string().nullable().describe('The eviction signal, such as memory.available.'),
  replacement: z.string().nullable().describe('The pod that replaced it.'),
};
const evictionList = z
  .object({ evictions: z.array(z.object(evictionFields)).describe('Newest first.') })
  .register(answerSchemas, { id: 'EvictionList' });
export type EvictionRow = z.infer<typeof evictionList>['evictions'][number];

export function evictionRow(eviction: Eviction): Unwritten<EvictionRow> {
  const { cluster, namespace, name: pod, workload, node, afterMs, beforeMs, signal, replacement } = eviction;
  const [after, before] = [afterMs, beforeMs].map((ms) => new Date(ms).toISOString()) as [string, string];
  return { ...clusterField(cluster), namespace, pod, workload, node, after, before, signal, replacement };
}

const since = z.string().max(20).default('7d').describe('How far back, such as 12h or 7d; at most 31d.');
const longestMs = 31 * 86_400_000;

/** The start of the time to search for evictions. @throws UsageError */
export function sinceOf(text: string, nowMs: number): number {
  const agoMs = parseDurationMs(text) ?? 0;
  if (agoMs > 0 && agoMs <= longestMs) return nowMs - agoMs;
  throw new UsageError(`"${text}" must be a duration up to 31d, such as 12h or 7d`);
}

function evictionsSince(text: string, { past, clock }: ApiDeps): Promise<readonly Eviction[]> {
  const nowMs = clock();
  const sinceMs = sinceOf(text, nowMs);
  return past.ask(`evictions ${text} ${Math.floor(nowMs / 60_000)}`, (parts) =>
    findEvictions(parts, { sinceMs, nowMs }),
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
    const found = await evictionsSince(since, deps);
    const keys = ['cluster', 'namespace', 'node'] as const;
    const fitting = found.filter((one) => keys.every((key) => (wanted[key] ?? one[key]) === one[key]));
    return { evictions: fitting.map(evictionRow) };
  },
});

const pastEviction = z
  .object({
    ...evictionFields,
    rank: z
      .int()
      .nullable()
      .describe('Rank among the remaining pods just before the eviction; 1 is evicted first.'),
    why: z.string().nullable().describe('Why the pod had this rank.'),
    order: z
      .array(ladderPod)
      .describe('Pods of the node in eviction order when the pod was last seen running.'),
    memory: nodeMemory,
    remedies: sentences.describe(
      'The smallest changes that would have prevented the eviction, tested in the simulator.',
    ),
    caveats: sentences.describe('Problems with the data that may make this explanation wrong.'),
  })
  .register(answerSchemas, { id: 'PastEviction' });
export type PastEviction = z.infer<typeof pastEviction>;

export function pastEvictionOf(
  explained: Awaited<ReturnType<typeof explainPastEviction>>,
): Unwritten<PastEviction> {
  const { eviction, node, ...rest } = explained;
  return { ...evictionRow(eviction), ...rest, order: node.pods.map((pod) => ladderPodOf(pod, 'now')) };
}

/** The last eviction of a pod or workload, in any cluster and at any time if these are not given. @throws NotFoundError */
export function findEviction(
  evictions: readonly Eviction[],
  {
    namespace,
    name,
    cluster,
    before,
  }: Record<'namespace' | 'name', string> & Partial<z.output<typeof which>>,
): Eviction {
  const found = evictions.find(
    (one) =>
      one.namespace === namespace &&
      [one.name, one.workload.name].includes(name) &&
      (cluster ?? one.cluster) === one.cluster &&
      (before === undefined || Date.parse(before) === one.beforeMs),
  );
  if (found !== undefined) return found;
  throw new NotFoundError(`no eviction of ${namespace}/${name} found in this period`, {
    remedy: 'if "evictrank check" misses kube_pod_status_reason, most evictions are not found',
  });
}

const which = z.strictObject({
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
  query: which,
  answer: pastEviction,
  problems: [404],
  async answerTo({ pod: name, ...wanted }, deps) {
    const evictions = await evictionsSince(wanted.since, deps);
    const eviction = findEviction(evictions, { name, ...wanted });
    const { cluster, namespace, beforeMs } = eviction;
    return deps.past.ask(`eviction ${cluster} ${namespace}/${name} ${beforeMs}`, async (parts) =>
      pastEvictionOf(await explainPastEviction(eviction, evictions, parts, deps.clock())),
    );
  },
});
