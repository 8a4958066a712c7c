/**
 * Migrates a snapshot of format 1. Its measurements are kept; what follows from them is computed by today's rules,
 * because its distances ignored the memory limit of all pods. What the format never held is unknown.
 */

import { z } from 'zod';
import { quantityOfBytes } from '../../base/foundation/quantity.ts';
import { exactRank } from '../../base/kubelet/place.ts';
import { recommendRequest } from '../../explain/sizing/recommendation.ts';
import type { Node } from '../../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { problemKinds } from '../../rank/cluster/problems/problem.ts';
import type { PodPeak } from '../../rank/ledger/pod-peaks.ts';
import { countPods, rankNode } from '../../rank/ranking/rank-node.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { withSignalRows } from '../../rank/ranking/signal-rows.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { isHistoryKnown } from '../../rank/ranking/window-coverage.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { withoutAssumedPriorities } from './assumed-priorities.ts';
import { readHourlyPeaks } from './from-stored.ts';

function known<Value>(schema: z.ZodType<Value>): z.ZodType<Value | undefined> {
  return schema.nullish().transform((value) => value ?? undefined);
}

/** Bounded, so that no sum is infinite. */
const number = z
  .number()
  .min(-(2 ** 100))
  .max(2 ** 100);
const text = z.string();
const amount = known(number);

const storedPlace = z.object({
  group: known(z.enum(['no_stats', 'exceeds_request', 'within_request', 'protected'])),
  rank: known(z.int().min(1).transform(exactRank)),
  tied: z.boolean(),
  decidedBy: known(z.enum(['no_stats', 'exceeds_request', 'priority', 'over_request', 'tie'])),
  usageBytes: amount,
  overRequestBytes: amount,
  usageRequestRatio: amount,
});

const storedPod = z.object({
  pod: z.object({
    cluster: known(text),
    namespace: text,
    name: text,
    uid: known(text),
    node: text,
    phase: z.enum(['Running', 'Pending']),
    qosClass: known(z.enum(['Guaranteed', 'Burstable', 'BestEffort'])),
    priority: z.int32(),
    priorityClass: known(text),
    isStatic: z.boolean(),
    workload: z.object({ kind: text, name: text }),
    usageBytes: amount,
    requestBytes: amount,
  }),
  now: storedPlace,
  peak: storedPlace,
  timeOverRequestRatio: amount,
});

const storedNode = z.object({
  node: z.object({
    cluster: known(text),
    name: text,
    capacityBytes: amount,
    allocatableBytes: amount,
    workingSetBytes: amount,
    kubeletVersion: known(text),
    hasUsageData: z.boolean(),
  }),
  complete: z.boolean(),
  availableBytes: amount,
  thresholdBytes: amount,
  requestsBytes: amount,
  pods: z.array(storedPod),
});

const storedWorkload = z.object({
  workload: z.object({ cluster: known(text), namespace: text, kind: text, name: text }),
  isStatic: z.boolean(),
  replicas: number,
  seenReplicas: number,
  requestBytes: amount,
  peakBytes: amount,
  hourly: known(
    z.object({
      peakBytes: number,
      medianBytes: number,
      p95Bytes: number,
      p99Bytes: number,
      observedHours: number,
      spanHours: number,
      timeOverRequestRatio: amount,
    }),
  ),
  oomKills: amount,
  hasMemoryAutoscaler: known(z.boolean()),
  leak: known(z.object({ growthBytesPerHour: number, resets: number })),
  initNeedBytes: amount,
});

const storedSnapshot = z.object({
  evaluatedAtMs: number,
  windowSeconds: number,
  windowCoverageRatio: number,
  requestMargin: number,
  hasClusterLabel: z.boolean(),
  nodes: z.array(storedNode),
  workloads: z.array(storedWorkload),
  priorities: z.array(z.object({ priority: z.int32(), priorityClass: known(text), pods: number })),
  inputs: z.array(
    z.object({
      id: text,
      outcome: z.enum(['ok', 'empty', 'failed']),
      source: known(text),
      series: number,
      error: known(text),
    }),
  ),
  problems: z.array(z.object({ kind: z.enum(problemKinds), subject: text, message: text, remedy: text })),
});

type StoredPod = z.output<typeof storedPod>;
type StoredNode = z.output<typeof storedNode>;
type StoredWorkload = z.output<typeof storedWorkload>;
type StoredSnapshot = z.output<typeof storedSnapshot>;

/** Checks every field, because files of this format have no digest. */
export const snapshotOfFormat1: z.ZodType<Snapshot> = storedSnapshot.transform((stored) =>
  withoutAssumedPriorities({
    ...stored,
    nodes: stored.nodes.map((node) => migrateNode(node, isHistoryKnown(stored))),
    workloads: stored.workloads.map((workload) => migrateWorkload(workload, stored)),
  }),
);

/**
 * Migrates one node.
 * @param hasPeaks false without history, for which format 1 stored the current usage as the peak.
 */
function migrateNode(stored: StoredNode, hasPeaks: boolean): RankedNode {
  const { complete, thresholdBytes, requestsBytes } = stored;
  const threshold = thresholdBytes === undefined ? undefined : { quantity: quantityOfBytes(thresholdBytes) };
  const ranked = rankNode(nodeOf(stored), hasPeaks ? stored.pods.map(peakOf) : undefined, { threshold });
  const pods = ranked.pods.map((one): RankedPod => ({ ...one, observedHours: undefined }));
  if (complete) return withSignalRows({ ...ranked, pods });
  // Pods or samples were missing, and the stored pods don't show which. So keep the stored order, without distances.
  const placed = pods.map((one, i): RankedPod => {
    const { now, peak } = stored.pods[i] as StoredPod;
    return { ...one, now, peak: hasPeaks ? peak : one.peak };
  });
  const node = { ...ranked.node, hasUsageData: stored.node.hasUsageData };
  return withSignalRows({ ...ranked, node, requestsBytes, pods: placed, podCounts: countPods(placed) });
}

function nodeOf({ node, complete, availableBytes, pods }: StoredNode): Node {
  return {
    ...node,
    hasUsageData: complete,
    availableBytes,
    hugePagesBytes: undefined,
    podsWorkingSetBytes: complete ? pods.reduce((sum, { pod }) => sum + (pod.usageBytes ?? 0), 0) : undefined,
    podsLimitBytes: undefined,
    pods: pods.map(podOf),
  };
}

function podOf({ pod }: StoredPod): Pod {
  return { ...pod, isRunning: pod.phase === 'Running' || pod.usageBytes !== undefined, rssBytes: undefined };
}

function peakOf({ peak, timeOverRequestRatio }: StoredPod): PodPeak | undefined {
  const peakBytes = peak.usageBytes;
  return peakBytes === undefined ? undefined : { peakBytes, timeOverRequestRatio, observedHours: 0 };
}

function migrateWorkload(stored: StoredWorkload, snapshot: StoredSnapshot): WorkloadSummary {
  const workload = { ...stored, hourly: stored.hourly && readHourlyPeaks(stored.hourly) };
  const { requestBytes, confidence, abstention } = recommendRequest({
    ...workload,
    margin: snapshot.requestMargin,
    isLeaking: workload.leak !== undefined,
    isHistoryRead: isHistoryKnown(snapshot),
  });
  return {
    ...workload,
    limitBytes: undefined,
    usualPeakBytes: undefined,
    recommendedRequestBytes: requestBytes,
    confidence,
    abstention,
  };
}
