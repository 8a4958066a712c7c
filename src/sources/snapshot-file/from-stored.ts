/** Converts format 4 to a snapshot. What a file of an earlier release lacks is filled in here. */

import { seal } from '../../base/foundation/sealed.ts';
import { exactRank } from '../../base/kubelet/place.ts';
import { withBounds } from '../../base/kubelet/unknown-priority.ts';
import type { HourlyPeaks } from '../../explain/sizing/hourly-peaks.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import type { PodOnBasis, RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { withSignalRows } from '../../rank/ranking/signal-rows.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { withoutAssumedPriorities } from './assumed-priorities.ts';
import { pick, sameFields } from './fields.ts';
import type {
  StoredHourlyPeaks,
  StoredNode,
  StoredPlace,
  StoredPod,
  StoredRankedNode,
  StoredRankedPod,
  StoredSnapshot,
  StoredWorkload,
} from './format-4.ts';

export function fromStored(stored: StoredSnapshot): Snapshot {
  return Object.freeze(
    withoutAssumedPriorities({
      ...pick(stored, sameFields.snapshot),
      requestMargin: stored.hasAutoMargin ? 'auto' : (stored.requestMargin ?? 'auto'),
      nodes: stored.nodes.map(readRankedNode),
      workloads: stored.workloads.map(readWorkload),
      priorities: stored.priorities.map((priority) => pick(priority, sameFields.priority)),
      inputs: stored.inputs.map((input) => pick(input, sameFields.input)),
      problems: stored.problems.map((problem) => pick(problem, sameFields.problem)),
    }),
  );
}

function readRankedNode(ranked: StoredRankedNode): RankedNode {
  const { softThreshold, growth, days, scheduling, minimumReclaims } = ranked;
  return withSignalRows({
    ...pick(ranked, sameFields.rankedNode),
    node: readNode(ranked.node),
    headroom: pick(ranked.headroom, sameFields.headroom),
    ...(softThreshold && { softThreshold: pick(softThreshold, sameFields.softThreshold) }),
    ...(growth && {
      growth: {
        hourly: growth.hourlyBytes,
        expected: growth.expectedBytes,
        ending: growth.endingBytes,
        ...(growth.recentBytes && { recent: growth.recentBytes }),
      },
    }),
    ...(minimumReclaims && { minimumReclaims }),
    ...(days && { days: pick(days, sameFields.days) }),
    ...('pressureThresholds' in ranked && {
      diskAndPidThresholds: ranked.pressureThresholds,
      softDiskAndPidThresholds: ranked.softPressureThresholds,
      diskAndPidSource: ranked.pressureSource,
    }),
    podCounts: pick(ranked.podCounts, sameFields.podCounts),
    pods: readRankedPods(ranked.pods),
    ...(scheduling && {
      scheduling: {
        ...pick(scheduling, sameFields.scheduling),
        pods: scheduling.pods.map((pod) => pick(pod, sameFields.podScheduling)),
      },
    }),
  });
}

function readNode(node: StoredNode): RankedNode['node'] {
  return {
    ...pick(node, sameFields.node),
    ...('pressure' in node && {
      diskAndPids: node.pressure && pick(node.pressure, sameFields.nodeDiskAndPids),
    }),
    ...(node.restrictions && { restrictions: pick(node.restrictions, sameFields.restrictions) }),
  };
}

/** Per-pod objects are built by literals, which are faster and smaller than picked fields. */
function readRankedPods(pods: readonly StoredRankedPod[]): RankedPod[] {
  // Which ranks are lower bounds follows from the order, so it is not stored.
  const now = withBounds(pods.map(({ now }) => readPlace(now)));
  const peak = withBounds(pods.map(({ peak }) => readPlace(peak)));
  return pods.map((ranked, i) => ({
    pod: readPod(ranked.pod),
    now: now[i] as PodOnBasis,
    peak: peak[i] as PodOnBasis,
    distanceBytes: seal(ranked.distanceBytes),
    distanceAtMostBytes: seal(ranked.distanceAtMostBytes),
    timeOverRequestRatio: ranked.timeOverRequestRatio,
    observedHours: ranked.observedHours,
  }));
}

function readPlace(place: StoredPlace): PodOnBasis {
  return {
    group: place.group,
    rank: place.rank === undefined ? undefined : exactRank(place.rank),
    tied: place.tied,
    decidedBy: place.decidedBy,
    usageBytes: place.usageBytes,
    overRequestBytes: place.overRequestBytes,
    usageRequestRatio: place.usageRequestRatio,
  };
}

function readPod(pod: StoredPod): Pod {
  return {
    cluster: pod.cluster,
    namespace: pod.namespace,
    name: pod.name,
    workload: { kind: pod.workload.kind, name: pod.workload.name },
    uid: pod.uid,
    node: pod.node,
    isRunning: pod.isRunning,
    phase: pod.phase,
    qosClass: pod.qosClass,
    priority: pod.priority,
    priorityClass: pod.priorityClass,
    isStatic: pod.isStatic,
    usageBytes: pod.usageBytes,
    rssBytes: pod.rssBytes,
    requestBytes: pod.requestBytes,
    diskAndPids: pod.pressure && pick(pod.pressure, sameFields.podDiskAndPids),
    ...('sharedBytes' in pod && { sharedBytes: pod.sharedBytes }),
    ...('memoryVolumeBytes' in pod && { memoryVolumeBytes: pod.memoryVolumeBytes }),
    ...('mappedBytes' in pod && { mappedBytes: pod.mappedBytes }),
    ...('oomScoreBytes' in pod && { oomScoreBytes: pod.oomScoreBytes }),
    ...(pod.isDoubted !== undefined && { isDoubted: pod.isDoubted }),
  };
}

function readWorkload(summary: StoredWorkload): WorkloadSummary {
  const { hourly, leak } = summary;
  return {
    ...pick(summary, sameFields.workload),
    workload: pick(summary.workload, sameFields.workloadKey),
    hourly: hourly && readHourlyPeaks(hourly),
    leak: leak && pick(leak, sameFields.leak),
    ...(summary.otherDays && { otherDays: pick(summary.otherDays, sameFields.otherDays) }),
    ...(summary.earlierNeed && { earlierNeed: pick(summary.earlierNeed, sameFields.earlierNeed) }),
    ...(summary.fewPods && { fewPods: pick(summary.fewPods, sameFields.fewPods) }),
    ...(summary.lookBack && { lookBack: pick(summary.lookBack, sameFields.lookBack) }),
    ...(summary.rarePeak && { rarePeak: pick(summary.rarePeak, sameFields.rarePeak) }),
    ...(summary.exception && { exception: pick(summary.exception, sameFields.exception) }),
  };
}

/** Without a typical peak, the peaks count as stable, so the workload keeps the confidence that it was written with. */
export function readHourlyPeaks(hourly: StoredHourlyPeaks): HourlyPeaks {
  return {
    ...pick(hourly, sameFields.hourly),
    typicalPeakBytes: hourly.typicalPeakBytes ?? hourly.peakBytes,
  };
}
