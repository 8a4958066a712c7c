/** Converts a snapshot to format 4. */

import { nullForUnknown } from '../../base/foundation/json.ts';
import { memoryDistance } from '../../base/kubelet/distance.ts';
import { earliest } from '../../base/kubelet/place.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { PodOnBasis, RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { SavedNode, SavedSnapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSize } from '../../rank/ranking/workload-size.ts';
import { pick, sameFields } from './fields.ts';
import type {
  StoredNode,
  StoredPlace,
  StoredPod,
  StoredRankedNode,
  StoredRankedPod,
  StoredSnapshot,
  StoredWorkload,
} from './format-4.ts';

export type FieldFilter = (field: string, value: unknown) => unknown;

export function storedJson(snapshot: SavedSnapshot, filter?: FieldFilter): string {
  // Nodes are converted one at a time, so that no copy of all pods is held.
  const nodes = snapshot.nodes.map((node) => ({ toJSON: (): StoredRankedNode => storedRankedNode(node) }));
  const replacer: FieldFilter = filter ? (field, value) => filter(field, value) ?? null : nullForUnknown;
  return JSON.stringify({ ...storedWithoutNodes(snapshot), nodes }, replacer);
}

function storedWithoutNodes(snapshot: SavedSnapshot): Omit<StoredSnapshot, 'nodes'> {
  const { requestMargin } = snapshot;
  return {
    ...pick(snapshot, sameFields.snapshot),
    ...(requestMargin === 'auto' ? { requestMargin: undefined, hasAutoMargin: true } : { requestMargin }),
    workloads: snapshot.workloads.filter(({ replicas }) => replicas > 0).map(storedWorkload),
    priorities: snapshot.priorities.map((priority) => pick(priority, sameFields.priority)),
    inputs: snapshot.inputs.map((input) => pick(input, sameFields.input)),
    problems: snapshot.problems.map((problem) => pick(problem, sameFields.problem)),
  };
}

function storedRankedNode(ranked: SavedNode): StoredRankedNode {
  const { softThreshold, growth, days, scheduling, minimumReclaims } = ranked;
  return {
    ...pick(ranked, sameFields.rankedNode),
    node: storedNode(ranked.node),
    headroom: pick(ranked.headroom, sameFields.headroom),
    ...(softThreshold && { softThreshold: pick(softThreshold, sameFields.softThreshold) }),
    ...(growth && {
      growth: {
        hourlyBytes: growth.hourly,
        expectedBytes: growth.expected,
        endingBytes: growth.ending,
        ...(growth.recent && { recentBytes: growth.recent }),
      },
    }),
    ...(minimumReclaims && { minimumReclaims }),
    ...(days && { days: pick(days, sameFields.days) }),
    ...('diskAndPidThresholds' in ranked && {
      pressureThresholds: ranked.diskAndPidThresholds,
      softPressureThresholds: ranked.softDiskAndPidThresholds,
      pressureSource: ranked.diskAndPidSource,
    }),
    podCounts: pick(ranked.podCounts, sameFields.podCounts),
    pods: ranked.pods.map(storedRankedPod),
    ...(scheduling && {
      scheduling: {
        ...pick(scheduling, sameFields.scheduling),
        pods: scheduling.pods.map((pod) => pick(pod, sameFields.podScheduling)),
      },
    }),
  };
}

function storedNode(node: SavedNode['node']): StoredNode {
  return {
    ...pick(node, sameFields.node),
    ...('diskAndPids' in node && {
      pressure: node.diskAndPids && pick(node.diskAndPids, sameFields.nodeDiskAndPids),
    }),
    ...(node.restrictions && { restrictions: pick(node.restrictions, sameFields.restrictions) }),
  };
}

function storedRankedPod(ranked: RankedPod): StoredRankedPod {
  return {
    pod: storedPod(ranked.pod),
    now: storedPlace(ranked.now),
    peak: storedPlace(ranked.peak),
    distanceBytes: memoryDistance(ranked).atLeast,
    distanceAtMostBytes: memoryDistance(ranked).atMost,
    timeOverRequestRatio: ranked.timeOverRequestRatio,
    observedHours: ranked.observedHours,
  };
}

function storedPlace(place: PodOnBasis): StoredPlace {
  return {
    group: place.group,
    rank: earliest(place.rank),
    tied: place.tied,
    decidedBy: place.decidedBy,
    usageBytes: place.usageBytes,
    overRequestBytes: place.overRequestBytes,
    usageRequestRatio: place.usageRequestRatio,
  };
}

function storedPod(pod: Pod): StoredPod {
  return {
    ...pick(pod, sameFields.pod),
    workload: { kind: pod.workload.kind, name: pod.workload.name },
    ...('diskAndPids' in pod && {
      pressure: pod.diskAndPids && pick(pod.diskAndPids, sameFields.podDiskAndPids),
    }),
  };
}

function storedWorkload(summary: WorkloadSize): StoredWorkload {
  const { hourly, leak } = summary;
  return {
    ...pick(summary, sameFields.workload),
    workload: pick(summary.workload, sameFields.workloadKey),
    hourly: hourly && pick(hourly, sameFields.hourly),
    leak: leak && pick(leak, sameFields.leak),
    ...(summary.otherDays && { otherDays: pick(summary.otherDays, sameFields.otherDays) }),
    ...(summary.earlierNeed && { earlierNeed: pick(summary.earlierNeed, sameFields.earlierNeed) }),
    ...(summary.fewPods && { fewPods: pick(summary.fewPods, sameFields.fewPods) }),
    ...(summary.lookBack && { lookBack: pick(summary.lookBack, sameFields.lookBack) }),
    ...(summary.rarePeak && { rarePeak: pick(summary.rarePeak, sameFields.rarePeak) }),
    ...(summary.exception && { exception: pick(summary.exception, sameFields.exception) }),
  };
}
