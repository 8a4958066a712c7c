import { seal } from '../../base/foundation/sealed.ts';
import { evictionDistances } from '../../base/kubelet/evictions.ts';
import {
  type Headroom,
  headroomOf,
  memoryThreshold,
  nearestThreshold,
  subtract,
} from '../../base/kubelet/headroom.ts';
import type { ComparatorGroup } from '../../base/kubelet/place.ts';
import { memoryPolicy, type Standing } from '../../base/kubelet/rank.ts';
import { rankPods } from '../../base/kubelet/unknown-priority.ts';
import type { KubeletLimits } from '../../base/kubernetes/kubelet-thresholds.ts';
import type { Node } from '../cluster/nodes/cluster.ts';
import { memoryCandidates } from '../cluster/pods/memory-candidates.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import type { PodPeak } from '../ledger/pod-peaks.ts';
import type { DiskAndPidLimits } from './disk-and-pid-thresholds.ts';
import type { PodCounts, PodOnBasis, RankedNode, RankedPod } from './ranked-node.ts';
import { thresholdAmounts } from './signal-readings.ts';
import { withSignalRows } from './signal-rows.ts';
import { softIfFirst } from './signal-state.ts';
import { certainlyFirst } from './uncertain-order.ts';

const noHeadroom: Headroom = { nodeBytes: undefined, podsBytes: undefined };

/**
 * Ranks the pods of one node by current usage and by peak. Without their usage or requests, the node is incomplete and no pod has
 * a rank.
 * @param windowPeaks the peaks of its pods, in their order; undefined until the history has been read.
 */
export function rankNode(
  node: Node,
  windowPeaks: readonly (PodPeak | undefined)[] | undefined,
  limits: KubeletLimits & DiskAndPidLimits & Pick<RankedNode, 'thresholdSource'>,
): RankedNode {
  const { threshold, thresholdSource, limitsPods, soft, diskAndPids, softDiskAndPids, diskAndPidSource } =
    limits;
  const { pods, ...facts } = node;
  const peaks = windowPeaks && pods.map((pod, i) => withUsageNow(windowPeaks[i], pod));
  const headroom = node.platform === undefined ? headroomOf(node, threshold, limitsPods) : noHeadroom;
  const thresholdBytes = memoryThreshold(node, threshold);
  const minimumReclaims = limits.minimumReclaims && {
    ...thresholdAmounts(limits.minimumReclaims, node.diskAndPids),
    'memory.available': memoryThreshold(node, limits.minimumReclaims['memory.available']),
  };
  const requests = pods.map((pod) => pod.requestBytes);
  const complete =
    node.hasUsageData &&
    node.platform !== 'virtual' &&
    // BestEffort pods are known to request 0 even if no request is exported.
    (!requests.includes(undefined) || requests.some((bytes = 0) => bytes > 0));
  // Without a hard threshold, no amount of memory is known to evict a pod.
  const untilEviction = thresholdBytes === 0 ? noHeadroom : headroom;
  const ranked = complete
    ? rankOnBothBases(pods, peaks, untilEviction, minimumReclaims?.['memory.available'])
    : pods.map((pod, i) => rankedPod(pod, peaks?.[i], {}));
  return withSignalRows({
    node: facts,
    ...(diskAndPids && {
      diskAndPidThresholds: thresholdAmounts(diskAndPids, node.diskAndPids),
      softDiskAndPidThresholds: softDiskAndPids && thresholdAmounts(softDiskAndPids, node.diskAndPids),
      diskAndPidSource,
    }),
    ...(minimumReclaims && { minimumReclaims }),
    complete,
    thresholdBytes,
    thresholdSource,
    headroom,
    softThreshold: softThresholdOf(node, headroom, soft),
    requestsBytes: requests.includes(undefined) ? undefined : sumKnown(requests),
    peakBytes: peaks && sumKnown(peaks.map((peak) => peak?.peakBytes)),
    podCounts: countPods(ranked),
    pods: ranked,
  });
}

function softThresholdOf(node: Node, headroom: Headroom, soft: KubeletLimits['soft']) {
  const softBytes = subtract(node.availableBytes, memoryThreshold(node, soft?.threshold));
  const headroomBytes = softIfFirst(softBytes, nearestThreshold(headroom)?.bytes);
  return soft && headroomBytes !== undefined ? { headroomBytes, gracePeriod: soft.gracePeriod } : undefined;
}

/** Evictable pods in their order, then those whose request is unknown, then those that are never evicted. */
export function rankOnBothBases(
  pods: readonly Pod[],
  peaks: readonly (PodPeak | undefined)[] | undefined,
  headroom: Headroom,
  minimumReclaimBytes: number | undefined,
): readonly RankedPod[] {
  const { placed, unplaced } = memoryCandidates(pods);
  const peakStandings: Standing[] = [];
  if (peaks !== undefined) {
    const atPeak = memoryCandidates(pods, (i) => ({ usageBytes: peaks[i]?.peakBytes }));
    for (const { candidate, standing } of rankPods(atPeak.placed, memoryPolicy)) {
      peakStandings[candidate.index] = standing;
    }
  }
  const now = rankPods(placed, memoryPolicy);
  const unplacedBytes = unplaced.reduce((sum, i) => sum + (pods[i]?.usageBytes ?? 0), 0);
  const distances = evictionDistances(now, headroom, unplacedBytes, minimumReclaimBytes);
  const ranked = now.map(({ candidate: { index }, standing }, i) =>
    rankedPod(pods[index] as Pod, peaks?.[index], {
      now: standing,
      peak: peakStandings[index],
      distanceBytes: distances.atLeastBytes[i],
      distanceAtMostBytes: distances.atMostBytes[i],
    }),
  );
  if (unplaced.length === 0) return ranked;
  const evictable = now.filter(({ standing }) => standing.group !== 'protected').length;
  const unranked = unplaced.map((index) =>
    rankedPod(pods[index] as Pod, peaks?.[index], { peak: peakStandings[index] }),
  );
  return ranked.toSpliced(evictable, 0, ...unranked);
}

interface Places {
  readonly now?: Standing;
  readonly peak?: Standing | undefined;
  readonly distanceBytes?: number | undefined;
  readonly distanceAtMostBytes?: number | undefined;
}

function rankedPod(
  pod: Pod,
  peak: PodPeak | undefined,
  { now, peak: atPeak, distanceBytes, distanceAtMostBytes }: Places,
): RankedPod {
  const current = onBasis(now, pod.usageBytes, pod.requestBytes);
  const highest = onBasis(atPeak, peak?.peakBytes, pod.requestBytes);
  return {
    pod,
    now: current,
    peak:
      peak?.requestRatio === undefined || highest.usageRequestRatio === undefined
        ? highest
        : { ...highest, usageRequestRatio: Math.max(peak.requestRatio, current.usageRequestRatio ?? 0) },
    distanceBytes: seal(distanceBytes),
    distanceAtMostBytes: seal(distanceAtMostBytes),
    timeOverRequestRatio: peak?.timeOverRequestRatio,
    observedHours: peak?.observedHours ?? 0,
  };
}

/** Raises the peak to the current usage, because the window may not have the latest sample yet. */
function withUsageNow(peak: PodPeak | undefined, { usageBytes }: Pod): PodPeak | undefined {
  if (usageBytes === undefined || (peak !== undefined && peak.peakBytes >= usageBytes)) return peak;
  return { timeOverRequestRatio: undefined, observedHours: 0, ...peak, peakBytes: usageBytes };
}

/** Copies the standing field by field, because this function runs 300,000 times per refresh on the largest clusters. */
function onBasis(
  standing: Standing | undefined,
  usageBytes: number | undefined,
  requestBytes: number | undefined,
): PodOnBasis {
  return {
    group: standing?.group,
    rank: standing?.rank,
    tied: standing?.tied ?? false,
    decidedBy: standing?.decidedBy,
    usageBytes,
    overRequestBytes: subtract(usageBytes, requestBytes),
    usageRequestRatio: divide(usageBytes, requestBytes),
  };
}

function divide(a: number | undefined, b: number | undefined): number | undefined {
  if (a === undefined || b === undefined) return undefined;
  const ratio = a / b;
  return Number.isFinite(ratio) ? ratio : undefined;
}

/** Undefined if no value is known. An empty list sums to 0. */
function sumKnown(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 && values.length > 0 ? undefined : known.reduce((sum, value) => sum + value, 0);
}

export function countPods(pods: readonly RankedPod[]): PodCounts {
  const groups: Partial<Record<ComparatorGroup, number>> = {};
  const groupUsageBytes: Partial<Record<ComparatorGroup, number>> = {};
  for (const { now } of pods) {
    if (now.group === undefined) continue;
    groups[now.group] = (groups[now.group] ?? 0) + 1;
    groupUsageBytes[now.group] = (groupUsageBytes[now.group] ?? 0) + (now.usageBytes ?? 0);
  }
  const first = certainlyFirst(pods)?.pod;
  const firstToGo = first && { namespace: first.namespace, pod: first.name };
  return { pods: pods.length, groups, groupUsageBytes, firstToGo };
}
