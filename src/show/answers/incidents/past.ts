import { z } from 'zod';
import { UsageError } from '../../../base/foundation/errors.ts';
import { parseDurationMs } from '../../../base/foundation/time.ts';
import { evictionEvidences } from '../../../base/kubelet/eviction-evidence.ts';
import { type Rank, type RankFields, rankFields } from '../../../base/kubelet/place.ts';
import { DISK_AND_PID_SIGNALS } from '../../../base/kubelet/threshold.ts';
import type { EvictionHistory } from '../../../explain/incidents/evictions.ts';
import { areEvictionsCollected } from '../../../explain/incidents/evictions.ts';
import { probableCaveat } from '../../../explain/incidents/history-wording.ts';
import { noEvictionError } from '../../../explain/incidents/last-end.ts';
import type { PastShortage } from '../../../explain/incidents/past-shortage.ts';
import type { ScrapedEviction } from '../../../explain/incidents/pod-end.ts';
import { podOrWorkloadMatcher } from '../../../rank/cluster/names/workload-name.ts';
import { uncheckedTexts } from '../../../rank/inputs/facts/rows.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { PodInOrder } from '../../../rank/ranking/signal-row.ts';
import {
  answerSchemas,
  bytes,
  bytesOrNull,
  cluster,
  clusterField,
  group,
  rankShape,
  sentences,
  time,
  type Unwritten,
  workload,
} from '../schema.ts';
import { orderedPod, orderedPodOf } from '../signals/memory-order.ts';
import { nodeSignal, nodeSignalOf } from '../signals/signals.ts';

export const nodeMemory = z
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
    cause: z
      .string()
      .nullable()
      .describe('One sentence; null if nothing grew by much, or if samples are missing.'),
    causingPod: z.string().nullable().describe('The pod that the cause names, as namespace/name.'),
  })
  .register(answerSchemas, { id: 'NodeMemory' });
export type NodeMemory = z.infer<typeof nodeMemory>;

const evictionFields = {
  cluster,
  namespace: z.string(),
  pod: z.string(),
  workload,
  node: z.string(),
  after: time.describe('Last time the pod was seen running.'),
  before: time.describe('First time the pod was seen evicted.'),
  signal: z.string().nullable().describe('The eviction signal, such as memory.available.'),
  possibleSignals: z
    .array(z.string())
    .optional()
    .describe('If signal is null because evictions with these signals were too close to tell apart.'),
  evidence: z
    .enum(evictionEvidences)
    .describe(
      "What shows the eviction: the pod's status, its condition DisruptionTarget, or an event. probable = the pod only disappeared when its kubelet counted an eviction.",
    ),
  replacement: z.string().nullable().describe('The pod that replaced it.'),
};
const unattributedRow = z.object({
  cluster,
  node: z.string(),
  signal: z.string(),
  count: z.int(),
  after: time
    .nullable()
    .describe('null for the first sample of a counter, which may include older evictions.'),
  before: time,
});
export type UnattributedRow = z.infer<typeof unattributedRow>;

export const evictionList = z
  .object({
    evictions: z.array(z.object(evictionFields)).describe('Newest first.'),
    unattributed: z
      .array(unattributedRow)
      .describe('Evictions that a kubelet counted and no pod matches. They may be in any namespace.'),
    caveats: sentences.describe('What can be missed or wrong.'),
    isCollected: z
      .boolean()
      .describe('False if the series that show evictions are missing. An empty list then proves nothing.'),
  })
  .register(answerSchemas, { id: 'EvictionList' });
export type EvictionList = z.infer<typeof evictionList>;
export type EvictionRow = EvictionList['evictions'][number];

export function evictionRow(eviction: ScrapedEviction): Unwritten<EvictionRow> {
  const { cluster, namespace, name: pod, workload, node, afterMs, beforeMs, signal, replacement } = eviction;
  const [after, before] = [afterMs, beforeMs].map((ms) => new Date(ms).toISOString()) as [string, string];
  return {
    ...clusterField(cluster),
    namespace,
    pod,
    workload,
    node,
    after,
    before,
    signal,
    ...(eviction.possibleSignals && { possibleSignals: [...eviction.possibleSignals] }),
    evidence: eviction.evidence,
    replacement,
  };
}

type EvictionFilter = Partial<Readonly<Record<'cluster' | 'namespace' | 'node', string | undefined>>>;

export function evictionListOf(
  history: EvictionHistory,
  wanted: EvictionFilter = {},
): Unwritten<EvictionList> {
  const isThere = ({ cluster, node }: EvictionFilter): boolean =>
    (wanted.cluster ?? cluster) === cluster && (wanted.node ?? node) === node;
  const evictions = history.evictions.filter(
    (one) => isThere(one) && (wanted.namespace ?? one.namespace) === one.namespace,
  );
  return {
    evictions: evictions.map(evictionRow),
    unattributed: history.unattributed.filter(isThere).map(({ cluster, afterMs, beforeMs, ...counted }) => ({
      ...clusterField(cluster),
      ...counted,
      after: afterMs === undefined ? undefined : new Date(afterMs).toISOString(),
      before: new Date(beforeMs).toISOString(),
    })),
    caveats: [
      ...uncheckedTexts(history.unchecked),
      ...(evictions.some(({ evidence }) => evidence === 'probable') ? [probableCaveat] : []),
    ],
    isCollected: areEvictionsCollected(history),
  };
}

const longestMs = 31 * 86_400_000;

/** The start of the time to search for evictions. @throws UsageError */
export function sinceOf(text: string, nowMs: number): number {
  const agoMs = parseDurationMs(text) ?? 0;
  if (agoMs > 0 && agoMs <= longestMs) return nowMs - agoMs;
  throw new UsageError(`"${text}" must be a duration up to 31d, such as 12h or 7d`);
}

const pastShortage = z.object({
  signal: z
    .enum(DISK_AND_PID_SIGNALS)
    .describe('For containerfs, the signal of the filesystem that it is on.'),
  cause: z.string(),
  why: z.string(),
  points: z
    .array(z.object({ at: time, available: z.number() }))
    .describe('The hour before, in the unit of the signal.'),
  order: z
    .array(
      z.object({
        ...rankShape(),
        namespace: z.string(),
        pod: z.string(),
        group: group.nullable(),
        priority: z.int().nullable(),
        usage: bytesOrNull,
        request: bytesOrNull,
      }),
    )
    .describe('By ephemeral storage; empty if it is unknown.'),
});

export const pastEviction = z
  .object({
    ...evictionFields,
    ...rankShape('Rank among the remaining pods just before the eviction; 1 is evicted first.'),
    why: z.string().nullable().describe('Why the pod had this rank.'),
    repeats: z
      .string()
      .nullable()
      .describe('How often its workload was evicted in the period; null if only once.'),
    order: z
      .array(orderedPod)
      .describe('Pods of the node in eviction order when the pod was last seen running.'),
    lastReading: nodeSignal.describe('Of the signal of pressure, or else of memory, at the time of order.'),
    memory: nodeMemory,
    pressure: pastShortage
      .nullable()
      .describe('For disk space, inodes and process IDs. The fields rank, why and order are about memory.'),
    remedies: sentences.describe(
      'Changes that would each have kept the pod until the end of the incident, the cause first. Those about memory are tested in the simulator.',
    ),
    replay: sentences.describe('What the remedies were tested against, and what did not help.'),
    replayed: z
      .object({
        extraPodUsageBytes: bytes,
        extraNodeUsageBytes: bytes,
        pods: z.array(z.object({ namespace: z.string(), pod: z.string(), usageBytes: bytes.optional() })),
      })
      .optional()
      .describe('The worst shortage of that test, as a simulation at the time `after` takes it.'),
    caveats: sentences.describe('Problems with the data that may make this explanation wrong.'),
  })
  .register(answerSchemas, { id: 'PastEviction' });
export type PastEviction = z.infer<typeof pastEviction>;

interface EvictionWithReasons
  extends Unwritten<
    Omit<PastEviction, keyof EvictionRow | keyof RankFields | 'order' | 'pressure' | 'lastReading'>
  > {
  readonly rank: Rank | undefined;
  readonly pressure: PastShortage | undefined;
  readonly eviction: ScrapedEviction;
  /** The node as it was when the pod was last seen running. */
  readonly node: RankedNode;
}

function placeOf({
  pod,
  now,
  usage,
  request,
}: PodInOrder): Unwritten<z.infer<typeof pastShortage>['order'][number]> {
  return {
    ...rankFields(now.rank),
    group: now.group,
    namespace: pod.namespace,
    pod: pod.name,
    priority: pod.priority,
    usage,
    request,
  };
}

export function pastEvictionOf(explained: EvictionWithReasons): Unwritten<PastEviction> {
  const { eviction, node, pressure, rank, ...rest } = explained;
  return {
    ...evictionRow(eviction),
    ...rankFields(rank),
    ...rest,
    pressure: pressure && { ...pressure, order: pressure.order.map(placeOf) },
    lastReading: nodeSignalOf(node, pressure?.signal ?? 'memory.available'),
    order: node.pods.map((pod) => orderedPodOf(pod, 'now')),
  };
}

interface WantedEviction {
  /** If it is undefined, every namespace matches. */
  readonly namespace: string | undefined;
  /** The name of the pod or of its workload. */
  readonly name: string;
  readonly cluster?: string | undefined;
  readonly before?: string | undefined;
}

/** The last eviction of a pod or workload, in any cluster and at any time if these are not given. @throws NotFoundError */
export function findEviction(
  evictions: readonly ScrapedEviction[],
  { namespace, name, cluster, before }: WantedEviction,
): ScrapedEviction {
  const isNamed = podOrWorkloadMatcher(name);
  const found = evictions.find(
    (one) =>
      one.namespace === (namespace ?? one.namespace) &&
      isNamed(one) &&
      (cluster ?? one.cluster) === one.cluster &&
      (before === undefined || Date.parse(before) === one.beforeMs),
  );
  if (found !== undefined) return found;
  throw noEvictionError({ namespace, name });
}
