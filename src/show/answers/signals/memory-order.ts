/** The pods of a node in eviction order, as the API and `evictrank node` show them. */

import { z } from 'zod';
import { compareText } from '../../../base/foundation/text.ts';
import { nearestThreshold } from '../../../base/kubelet/headroom.ts';
import { rankFields, rankKey } from '../../../base/kubelet/place.ts';
import { pageCacheNote } from '../../../explain/advice/explain/distance.ts';
import { describeKernelVictim } from '../../../explain/advice/nodes/kernel-victim.ts';
import { signalActions } from '../../../explain/advice/planner/actions.ts';
import { actionKinds } from '../../../explain/advice/remedies/commands.ts';
import { orderWarning } from '../../../rank/cluster/problems/order-doubts.ts';
import { kernelRankLookup } from '../../../rank/ranking/kernel-order.ts';
import { memoryExceptionOf, memoryExceptions } from '../../../rank/ranking/memory-eviction.ts';
import { thresholdSources } from '../../../rank/ranking/node-thresholds.ts';
import type { Basis, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { isHeadroomUpperBound } from '../../../rank/ranking/signal-state.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import {
  answerSchemas,
  bytes,
  bytesOrNull,
  cluster,
  clusterField,
  decidedBy,
  group,
  kernelRank,
  memorySignal,
  qosClass,
  rankShape,
  sealed,
  type Unwritten,
  written,
} from '../schema.ts';

export const orderedPodFields = {
  ...rankShape(
    '1 is evicted first; null for pods that are never evicted, on nodes that are not ranked, and if it depends on the unknown priority of the pod.',
  ),
  namespace: z.string(),
  pod: z.string(),
  group: group.nullable(),
  decidedBy: decidedBy.nullable().describe('What puts this pod before the next one.'),
  tied: z.boolean(),
  priority: z.int().nullable().describe('Null if the value of its PriorityClass is unknown.'),
  qosClass: qosClass.nullable(),
  usageBytes: bytesOrNull,
  requestBytes: bytesOrNull,
  overRequestBytes: bytesOrNull,
  distanceBytes: sealed(
    bytesOrNull.describe(
      "How much more memory the node's pods can use, at least, before this pod is evicted. Null with peaks.",
    ),
  ),
  distanceAtMostBytes: sealed(
    bytesOrNull.describe('The upper bound of distanceBytes, if evicted pods also free their page cache.'),
  ),
};
export const orderedPod = z.object(orderedPodFields).register(answerSchemas, { id: 'LadderPod' });
export type OrderedPod = z.infer<typeof orderedPod>;

export const kernelNote = z
  .string()
  .nullable()
  .describe('The pod that the kernel kills first, as a sentence.');

export function orderedPodOf(ranked: RankedPod, basis: Basis): Unwritten<OrderedPod> {
  const { pod } = ranked;
  const { distanceBytes, distanceAtMostBytes } = basis === 'now' ? ranked : {};
  const { rank, group, decidedBy, tied, usageBytes, overRequestBytes } = ranked[basis];
  return {
    ...rankFields(rank),
    namespace: pod.namespace,
    pod: pod.name,
    group,
    decidedBy,
    tied,
    priority: pod.priority,
    qosClass: pod.qosClass,
    usageBytes,
    requestBytes: pod.requestBytes,
    overRequestBytes,
    distanceBytes,
    distanceAtMostBytes,
  };
}

const headroomSchema = {
  headroomBytes: bytesOrNull.describe(
    'How much more memory the pods can use before the first eviction: the smaller headroom of the two memory signals.',
  ),
  limitedBy: memorySignal.nullable().describe('The memory signal that meets its threshold first.'),
  headroomIsUpperBound: z
    .boolean()
    .describe('True if memory data of the node or its pods is missing, so evictions may start earlier.'),
  nodeHeadroomBytes: bytesOrNull.describe('Headroom of memory.available.'),
  podsHeadroomBytes: bytesOrNull.describe('Headroom of allocatableMemory.available.'),
};

/** Fields of every answer about a node. */
export const nodeFields = {
  cluster,
  node: z.string(),
  complete: z.boolean(),
  orderWarning: z
    .string()
    .nullable()
    .describe(
      'Set if the order is uncertain, because series are missing, contradict each other, or suggest other requests.',
    ),
  availableBytes: bytesOrNull,
  thresholdBytes: bytesOrNull,
  ...headroomSchema,
  softThreshold: z
    .object({ headroomBytes: bytes, gracePeriod: z.string() })
    .nullable()
    .describe('Soft threshold of memory.available, if it is met before the hard one.'),
  thresholdSource: z
    .enum(thresholdSources)
    .nullable()
    .describe(
      "Source of the hard threshold: the node's kubelet, --kubelet.memory-threshold, the kubelet's default, or allocatable: all memory is allocatable, so there is no threshold.",
    ),
  memoryException: z
    .enum(memoryExceptions)
    .nullable()
    .describe(
      'threshold_off: the kubelet evicts nothing for memory, and the headroom is what is left until the OOM killer can act. windows, virtual: the headroom is unknown. Null on other nodes.',
    ),
};

export function nodeFacts(ranked: RankedNode) {
  const { node, headroom } = ranked;
  const nearest = nearestThreshold(headroom);
  return {
    ...clusterField(node.cluster),
    node: node.name,
    complete: ranked.complete,
    orderWarning: orderWarning(node.orderDoubts),
    availableBytes: node.availableBytes,
    thresholdBytes: ranked.thresholdBytes,
    headroomBytes: nearest?.bytes,
    limitedBy: nearest?.signal,
    headroomIsUpperBound: isHeadroomUpperBound(ranked),
    nodeHeadroomBytes: headroom.nodeBytes,
    podsHeadroomBytes: headroom.podsBytes,
    softThreshold: ranked.softThreshold,
    thresholdSource: ranked.thresholdSource,
    memoryException: memoryExceptionOf(ranked),
  };
}

/** Least headroom first, unknown last. */
export function byHeadroom(nodes: readonly RankedNode[]): readonly RankedNode[] {
  const headroomOf = ({ headroom }: RankedNode): number =>
    nearestThreshold(headroom)?.bytes ?? Number.MAX_VALUE;
  return nodes.toSorted((a, b) => headroomOf(a) - headroomOf(b));
}

export const actions = z
  .array(
    z.object({
      kind: z.enum(actionKinds).optional().describe('Absent for other commands.'),
      command: z.string(),
      effect: z.string(),
      caution: z.string().optional().describe('What to do first. The effect includes it.'),
      undo: z.string().optional().describe('The command that reverts a temporary action.'),
      isFinal: z.literal(true).optional().describe('Set if nothing brings back what it removes.'),
      instead: z
        .object({ command: z.string(), effect: z.string() })
        .optional()
        .describe('A safer way to the same result: it keeps the pod, or checks the room first.'),
    }),
  )
  .describe('Commands that help now. Empty if nothing is in danger.');

const orderSchema = z.object({
  ...nodeFields,
  pageCacheNote: z
    .string()
    .nullable()
    .describe('Set if most memory in use is page cache, which the kubelet counts and the kernel can free.'),
  kernelNote,
  actions,
  pods: z.array(orderedPod.extend({ kernelRank })),
});
export const { pageCacheNote: pageCacheField } = orderSchema.shape;
export type MemoryOrder = z.infer<typeof orderSchema>;

/** One node with its pods in eviction order, protected ones last. */
export function memoryOrderOf(ranked: RankedNode, basis: Basis, snapshot: Snapshot): MemoryOrder {
  const kernelRankOf = kernelRankLookup();
  return written<MemoryOrder>({
    ...nodeFacts(ranked),
    pageCacheNote: pageCacheNote(ranked),
    kernelNote: describeKernelVictim(ranked, snapshot.isPast),
    actions: signalActions(ranked, ['memory.available'], snapshot),
    pods: podsInOrder(ranked, basis).map((one) => ({
      ...orderedPodOf(one, basis),
      kernelRank: kernelRankOf(ranked, one.pod),
    })),
  });
}

export function podsInOrder({ pods }: RankedNode, basis: Basis): readonly RankedPod[] {
  if (basis === 'now') return pods;
  // Infinity minus itself is NaN, so pods that are never evicted get the largest safe integer.
  const rankOf = ({ peak }: RankedPod): number => rankKey(peak) ?? Number.MAX_SAFE_INTEGER;
  return pods.toSorted(
    (a, b) =>
      rankOf(a) - rankOf(b) ||
      compareText(a.pod.namespace, b.pod.namespace) ||
      compareText(a.pod.name, b.pod.name),
  );
}
