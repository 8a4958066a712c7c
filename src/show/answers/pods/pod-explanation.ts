import { z } from 'zod';
import { oomKilledReason } from '../../../base/kubelet/ending-cause.ts';
import { isRankOpen } from '../../../base/kubelet/place.ts';
import { type ExplanationExtras, explainPod } from '../../../explain/advice/explain/pod-explanation.ts';
import { limitActions } from '../../../explain/advice/planner/limit-actions.ts';
import { nearestLimitDanger } from '../../../explain/advice/threats/near-limit.ts';
import { limitsOf } from '../../../explain/advice/threats/own-limits.ts';
import { podWarnings, pressureWarnings } from '../../../explain/advice/threats/pod-warnings.ts';
import type { MemoryByContainer } from '../../../rank/cluster/pods/container-memory.ts';
import { lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { verdictOf } from '../../../rank/ranking/worst-signal.ts';
import {
  answerSchemas,
  basis,
  bytes,
  bytesOrNull,
  cluster,
  clusterField,
  decidedBy,
  group,
  qosClass,
  rankShape,
  sentences,
  type Unwritten,
  workload,
} from '../schema.ts';
import { storageLimit } from '../signals/disk-and-pids.ts';
import { actions, orderedPod, orderedPodOf } from '../signals/memory-order.ts';
import { dangerCause, podDangerFacts, podDangerField } from '../signals/nearest-threat.ts';
import { containerUse, containerUses, limitDanger } from './containers.ts';
import { podHistory, shortHistory, shortHistoryOf } from './pod-history.ts';
import { podLead } from './pod-lead.ts';

const comparedValues = z
  .object({
    exceedsRequest: z.boolean().nullable(),
    priority: z.int().nullable(),
    overRequestBytes: bytesOrNull,
  })
  .describe('What the kubelet compares, in this order; null = no stats.')
  .register(answerSchemas, { id: 'ComparedValues' });

const neighbors = z.array(
  z.object({
    other: z.enum(['before', 'after']),
    namespace: z.string(),
    pod: z.string(),
    ...rankShape(),
    decidedBy: decidedBy.exclude(['tie']),
    own: comparedValues,
    others: comparedValues,
    sentence: z.string(),
  }),
);

const basisExplanation = z
  .object({
    basis,
    group: group.nullable(),
    ...rankShape(),
    rankedPods: z.int().nullable(),
    usageBytes: bytesOrNull,
    values: comparedValues.nullable(),
    neighbors,
    tiedWith: z.array(z.string()),
  })
  .register(answerSchemas, { id: 'BasisExplanation' });

const place = z
  .object({ group, ...rankShape(), tied: z.boolean(), rankedPods: z.int() })
  .register(answerSchemas, { id: 'Place' });

const counterfactual = z
  .object({
    kind: z
      .enum(['request', 'priority', 'own_peak'])
      .describe('request is the recommended request. own_peak: only this pod is at its peak.'),
    change: z.object({
      requestBytes: bytes.optional(),
      priority: z.int().optional(),
      usageBytes: bytes.optional(),
    }),
    priorityClass: z.string().nullable(),
    now: place,
    peak: place.nullable(),
    fitsOnNode: z.boolean().nullable(),
    sentence: z.string(),
  })
  .describe('One change to this pod, and its rank then.')
  .register(answerSchemas, { id: 'Counterfactual' });

const cgroupFields = { minBytes: bytesOrNull, lowBytes: bytesOrNull, highBytes: bytesOrNull };
const cgroupMemory = z
  .object(cgroupFields)
  .describe('memory.min, memory.low and memory.high; null = not written.')
  .register(answerSchemas, { id: 'CgroupMemory' });

const quantities = z.record(z.string(), z.string());

const resources = z
  .object({
    containers: z.array(
      z.object({
        name: z.string(),
        kind: z.enum(['main', 'init', 'sidecar']),
        requests: quantities,
        limits: quantities,
        lastTerminatedReason: z.string().nullable(),
        oomScoreAdj: z.int().nullable(),
      }),
    ),
    restartPolicy: z.string().nullable(),
    qos: z.object({
      qosClass,
      summary: z.string(),
      findings: z.array(
        z.object({
          container: z.string().nullable(),
          resource: z.enum(['cpu', 'memory']).nullable(),
          reason: z.string(),
          remedy: z.string(),
        }),
      ),
      reported: qosClass.nullable(),
      difference: z.string().nullable(),
    }),
    oomSentence: z.string(),
    memoryQos: z
      .object({
        settings: z.object({
          throttlingFactor: z.number().nullable(),
          reservationPolicy: z.enum(['None', 'TieredReservation']),
        }),
        areSettingsAssumed: z.boolean().describe('False only if they are from --kubelet-config.'),
        pod: cgroupMemory,
        containers: z.array(z.object({ ...cgroupFields, container: z.string() })),
        ancestors: z.object({ kubepods: cgroupMemory, burstable: cgroupMemory }).nullable(),
      })
      .describe('What a kubelet with the MemoryQoS feature and these settings writes.'),
    cautions: sentences,
  })
  .register(answerSchemas, { id: 'ResourceExplanation' });

export const podExplanation = z
  .object({
    cluster,
    namespace: z.string(),
    pod: z.string(),
    uid: z.string().nullable(),
    node: z.string(),
    priorityClass: z.string().nullable(),
    workload,
    isEvictionOff: z
      .literal(true)
      .optional()
      .describe('Set if its node has no memory threshold, so that its rank has no effect.'),
    rankedPodsOnNode: z.int().describe('Pods on the node that have a rank.'),
    timeOverRequestRatio: z.number().nullable(),
    peakRequestRatio: podHistory.shape.peakRequestRatio,
    ...shortHistory.shape,
    now: orderedPod,
    peak: orderedPod,
    storageLimits: z
      .array(storageLimit)
      .nullable()
      .describe('Fullest first; null if the source does not have them.'),
    containers: z.array(containerUse).nullable().describe('Null if the source does not have them.'),
    limitDanger,
    limitActions: actions.describe(
      'Commands for a container that is close to its memory limit, or whose workload was killed at it.',
    ),
    danger: podDangerField,
    verdict: podLead
      .nullable()
      .describe('What the list of dangers means for this pod; null for a past time.'),
    isMemoryFine: z.boolean().describe('True if its node is known to have enough memory.'),
    warnings: z
      .array(z.object({ cause: dangerCause, sentence: z.string() }))
      .describe('Each danger other than the eviction for memory, the nearest first.'),
    pressureWarnings: sentences.describe(
      'Dangers other than memory: a storage limit, or the disk or process IDs of its node.',
    ),
    explanation: z.object({
      summary: z.string().describe('One plain sentence.'),
      now: basisExplanation,
      peak: basisExplanation,
      distance: z.object({ bytes: bytesOrNull, atMostBytes: bytesOrNull, sentence: z.string() }),
      actions,
      whyNoRequest: z
        .string()
        .nullable()
        .describe('Why no higher request is offered for a pod that exceeds its request.'),
      counterfactuals: z.array(counterfactual),
      resources: resources.nullable(),
      cautions: sentences,
    }),
  })
  .register(answerSchemas, { id: 'PodExplanation' });
export type PodExplanation = z.infer<typeof podExplanation>;

/** A pod with the reasons for its rank. */
export interface ExplainedPod extends Unwritten<Omit<PodExplanation, 'explanation' | 'verdict'>> {
  readonly explanation: ReturnType<typeof explainPod>;
}

export function explainedPod(
  snapshot: Snapshot,
  found: FoundPod,
  extras: ExplanationExtras & {
    readonly detail?:
      | { readonly memory?: MemoryByContainer | undefined }
      | { readonly unavailable: string }
      | undefined;
  },
): ExplainedPod {
  const { pod, timeOverRequestRatio } = found.ranked;
  const { detail } = extras;
  return {
    ...clusterField(pod.cluster),
    namespace: pod.namespace,
    pod: pod.name,
    uid: pod.uid,
    node: pod.node,
    priorityClass: pod.priorityClass,
    workload: pod.workload,
    ...(lacksThreshold(found.node) && { isEvictionOff: true as const }),
    rankedPodsOnNode: found.node.pods.filter(({ now }) => now.rank !== undefined || isRankOpen(now)).length,
    timeOverRequestRatio,
    peakRequestRatio: found.ranked.peak.usageRequestRatio,
    ...shortHistoryOf(found.ranked, snapshot),
    now: orderedPodOf(found.ranked, 'now'),
    peak: orderedPodOf(found.ranked, 'peak'),
    storageLimits: pod.diskAndPids?.limits && limitsOf(pod),
    containers:
      detail && 'spec' in detail
        ? containerUses(detail.spec, 'memory' in detail ? detail.memory : undefined)
        : undefined,
    limitDanger: nearestLimitDanger(found, snapshot.isPast),
    limitActions: limitActions(found, snapshot, detail && 'spec' in detail ? detail : undefined),
    danger: podDangerFacts(found),
    isMemoryFine: verdictOf(found.node, 'memory.available').state === 'fine',
    warnings: podWarnings(found, snapshot.isPast),
    pressureWarnings: pressureWarnings(found, snapshot.isPast),
    explanation: explainPod(snapshot, found, extras),
  };
}

/** Whether a container's last termination was an OOM kill. */
export function wasLastKilled({ explanation: { resources } }: ExplainedPod): boolean {
  return (
    resources?.containers.some(({ lastTerminatedReason }) => lastTerminatedReason === oomKilledReason) ??
    false
  );
}
