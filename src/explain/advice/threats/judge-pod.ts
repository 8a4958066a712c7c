/** Judges the pods of a node: what can end each, and when. */

import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { distanceKey, memoryDistance } from '../../../base/kubelet/distance.ts';
import { leadsOrder } from '../../../base/kubelet/place.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { kernelOrder } from '../../../rank/ranking/kernel-order.ts';
import { lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { FoundPod, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { rowOf } from '../../../rank/ranking/signal-row.ts';
import { rivalsOf } from '../../../rank/ranking/uncertain-order.ts';
import { urgencyOf } from '../../../rank/ranking/worst-signal.ts';
import { judgeNode } from './judge-node.ts';
import { nearestLimitDanger } from './near-limit.ts';
import { nearStorageLimit } from './own-limits.ts';
import {
  comparableDistance,
  compareTimes,
  farAway,
  type NodeThreat,
  nearestFirst,
  type PodThreat,
  threatTimes,
} from './threat.ts';

/** The pods that have a threat, in the node's order. The nearest threat of each comes first. */
type ThreatenedPods = ReadonlyMap<RankedPod, readonly PodThreat[]>;

const none: ThreatenedPods = new Map();
/** A ranked node never changes, so its pods are judged once. */
const judged = new WeakMap<RankedNode, ThreatenedPods>();

export function judgePods(node: RankedNode): ThreatenedPods {
  const known = judged.get(node);
  if (known !== undefined) return known;
  const ofSignals = judgeNode(node).map((threat) => signalJudge(node, threat));
  const pods = new Map<RankedPod, readonly PodThreat[]>();
  for (const ranked of node.pods) {
    const threats = threatsOf({ node, ranked }, ofSignals);
    if (threats.length > 0) pods.set(ranked, threats);
  }
  judged.set(node, pods.size === 0 ? none : pods);
  return pods;
}

/** Returns the pod's threats, nearest first. The list is empty if nothing threatens the pod. */
export function judgePod({ node, ranked }: FoundPod): readonly PodThreat[] {
  return judgePods(node).get(ranked) ?? [];
}

/**
 * One number to sort pods by: the time of the nearest threat, then its seconds or bytes. Pods without a threat follow, by
 * their distance to an eviction for memory, or to an OOM kill on a node without a threshold. Undefined if that is unknown.
 */
export function urgencyLookup(nodes: readonly RankedNode[]): (ranked: RankedPod) => number | undefined {
  const keyOf = (timeAt: number, amount: number): number => timeAt * farAway + Math.min(amount, farAway - 1);
  const keys = new Map<RankedPod, number>();
  const untilKill = new Map(nodes.filter(lacksThreshold).flatMap(killDistances));
  for (const [ranked, [threat]] of nodes.flatMap((node) => [...judgePods(node)])) {
    if (threat === undefined) continue;
    const distance = threat.cause === 'memory.available' ? untilKill.get(ranked.pod) : undefined;
    const amount =
      threat.when === 'soon' ? (threat.secondsLeft ?? 0) : (distance ?? comparableDistance(threat));
    keys.set(ranked, keyOf(threatTimes.indexOf(threat.when), amount));
  }
  return (ranked) => {
    const bytes = distanceKey(ranked) ?? untilKill.get(ranked.pod);
    return keys.get(ranked) ?? (bytes === undefined ? undefined : keyOf(threatTimes.length, bytes));
  };
}

/** The node's headroom plus the usage of the pods that the kernel kills earlier. A killed container restarts, so this only serves to sort. */
function killDistances(node: RankedNode): [Pod, number][] {
  const { headroom } = node.signals['memory.available'];
  if (headroom === undefined) return [];
  let bytes = Math.max(0, headroom);
  return kernelOrder(node).map(({ pod }) => {
    const distance = bytes;
    bytes += pod.usageBytes ?? 0;
    return [pod, distance];
  });
}

type SignalJudge = (ranked: RankedPod) => PodThreat | undefined;

function threatsOf(found: FoundPod, ofSignals: readonly SignalJudge[]): PodThreat[] {
  const limits = [memoryLimitThreat(found), storageLimitThreat(found.ranked.pod)].filter(
    (one) => one !== undefined,
  );
  if (ofSignals.length === 0) return limits.sort(nearestFirst);
  // Of two signals, the one that is already evicting reaches the pod first, whatever the distances.
  const [signal, ...others] = ofSignals
    .flatMap((judge) => judge(found.ranked) ?? [])
    .sort((a, b) => compareTimes(a, b) || urgencyOf(a.state) - urgencyOf(b.state));
  return [...[...limits, ...(signal ? [signal] : [])].sort(nearestFirst), ...others];
}

type Standing = Pick<PodThreat, 'rank' | 'tied' | 'distance'>;

const unranked: Standing = { rank: undefined, tied: false, distance: undefined };

/** Returns a function that turns a node's threat into a pod's. The eviction order of the signal is indexed only once. */
function signalJudge(node: RankedNode, threat: NodeThreat): SignalJudge {
  const { cause, state, when, secondsLeft, left, leftRatio, hit } = threat;
  const row = rowOf(node, cause);
  const isMemory = cause === 'memory.available';
  const places = new Map(isMemory ? [] : row.order?.map((place) => [place.pod, place]));
  const order = row.isOff ? [] : (row.order ?? []);
  const next = order.filter(({ now, distance }, i) => i === 0 || leadsOrder(now) || distance === 0);
  const mayBeNext = new Set(next.flatMap((place) => rivalsOf(order, place).map(({ pod }) => pod)));
  function standingOf(ranked: RankedPod): Standing {
    const place = isMemory
      ? { now: ranked.now, distance: memoryDistance(ranked).atLeast }
      : places.get(ranked.pod);
    if (place === undefined || row.isOff) return unranked;
    return { rank: place.now.rank, tied: place.now.tied, distance: place.distance };
  }
  return (ranked) => {
    const isHit = hit.includes(ranked.pod);
    if (isCriticalPod(ranked.pod) && !isHit) return undefined;
    const standing = standingOf(ranked);
    const isNext = isHit || mayBeNext.has(ranked.pod) || leadsOrder(standing) || standing.distance === 0;
    const time = isNext || when === 'steady' ? { when, secondsLeft } : ({ when: 'any_time' } as const);
    return { cause, state, ...time, left, leftRatio, ofNode: threat, ...standing };
  };
}

function memoryLimitThreat(found: FoundPod): PodThreat | undefined {
  const near = found.node.node.nearMemoryLimits && nearestLimitDanger(found);
  if (near === undefined) return undefined;
  const { limitBytes, distanceBytes, secondsLeft } = near;
  const withoutGrowth = near.isGrowthUnknown ? 'any_time' : 'steady';
  return {
    cause: 'memory_limit',
    state: 'tight',
    when: secondsLeft === undefined ? withoutGrowth : 'soon',
    secondsLeft,
    left: distanceBytes,
    leftRatio: distanceBytes / limitBytes,
    ofNode: undefined,
    ...unranked,
    distance: distanceBytes,
  };
}

/** The growth of volumes is not measured, so a threat from a storage limit is never `steady`. */
function storageLimitThreat(pod: Pod): PodThreat | undefined {
  const near = pod.diskAndPids?.limits && nearStorageLimit(pod);
  if (near?.usedBytes === undefined) return undefined;
  const left = near.limitBytes - near.usedBytes;
  return {
    cause: 'storage_limit',
    state: left < 0 ? 'evicting' : 'tight',
    when: left < 0 ? 'now' : 'any_time',
    left,
    leftRatio: left / Math.max(1, near.limitBytes),
    ofNode: undefined,
    ...unranked,
    distance: Math.max(0, left),
  };
}
