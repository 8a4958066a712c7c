/**
 * A threat is the result of judging one node or one pod, as data without text. Verdicts, the order of pods, the replica that a
 * workload's name selects, and the list of dangers are all derived from threats.
 */

import { compareValues } from '../../../base/foundation/sort.ts';
import { earliest, leadsOrder, type Rank } from '../../../base/kubelet/place.ts';
import { DISK_AND_PID_SIGNALS } from '../../../base/kubelet/threshold.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { NodeState, RowSignal } from '../../../rank/ranking/signal-row.ts';
import { isDanger } from '../../../rank/ranking/worst-signal.ts';
import { type SignalUnit, unitOf } from '../words/signal-wording.ts';

const limitCauses = ['storage_limit', 'memory_limit'] as const;
type LimitCause = (typeof limitCauses)[number];

export const threatCauses = ['memory.available', ...DISK_AND_PID_SIGNALS, ...limitCauses] as const;
/** The signal for which the kubelet evicts, or the kind of the pod's own limit. */
export type ThreatCause = RowSignal | LimitCause;

export function isLimit(cause: ThreatCause): cause is LimitCause {
  return cause === 'storage_limit' || cause === 'memory_limit';
}

export function unitOfCause(cause: ThreatCause): SignalUnit {
  return isLimit(cause) ? 'bytes' : unitOf(cause);
}

/**
 * When a threat ends a pod, soonest first. `soon` means that the measured growth gets there, and `any_time` that a spike is
 * enough. `steady` means that little is left, but usage is not heading for the threshold or limit.
 */
export const threatTimes = ['now', 'soon', 'any_time', 'steady'] as const;
type ThreatTime = (typeof threatTimes)[number];

interface Threat {
  readonly cause: ThreatCause;
  /** The state of the node's signal. For a limit it is `tight`, or `evicting` if the kubelet evicts the pod for it. */
  readonly state: NodeState;
  readonly when: ThreatTime;
  /**
   * The time until impact at the measured rate. It is set only with `soon`, and is unknown during the grace period of a soft
   * threshold.
   */
  readonly secondsLeft?: number | undefined;
  /** What is left until the threshold or limit, in the unit of the cause; negative = passed. */
  readonly left: number | undefined;
  /** `left` as a share of the capacity or limit. */
  readonly leftRatio: number | undefined;
}

export interface NodeThreat extends Threat {
  readonly cause: RowSignal;
  /** The pods that must be evicted to end the shortage, or else the next one. Empty if that is unknown. */
  readonly hit: readonly Pod[];
  /** The kernel may kill this pod instead, depending on shared memory. */
  readonly otherHit?: Pod | undefined;
  /** True if `otherHit` is a candidate because its priority is unknown. */
  readonly isOrderOpen?: boolean | undefined;
}

/** A threat to one pod. `when` is the pod's own: if a full node evicts other pods first, it is `any_time`. */
export interface PodThreat extends Threat {
  /** The node's threat that this one comes from; undefined for a limit of the pod itself. */
  readonly ofNode: NodeThreat | undefined;
  /** The pod's rank in the eviction order of the signal. Undefined if it is unknown, and for a limit. */
  readonly rank: Rank | undefined;
  readonly tied: boolean;
  /** How much more can be used, at least, in the unit of the cause; 0 = it can happen now. */
  readonly distance: number | undefined;
}

export function compareTimes(a: Threat, b: Threat): number {
  return (
    threatTimes.indexOf(a.when) - threatTimes.indexOf(b.when) || (a.secondsLeft ?? 0) - (b.secondsLeft ?? 0)
  );
}

/** Sorts threats by time, then by distance. Inodes and processes have no amount in bytes, so they follow by rank. */
export function nearestFirst(a: PodThreat, b: PodThreat): number {
  return (
    compareTimes(a, b) ||
    comparableDistance(a) - comparableDistance(b) ||
    (earliest(a.rank) ?? 0) - (earliest(b.rank) ?? 0) ||
    compareValues(a.leftRatio, b.leftRatio, false)
  );
}

/** More bytes than any node has. */
export const farAway = 2 ** 50;

/** The distance in bytes, for sorting. If it is unknown or in another unit, the next pod of a signal in danger gets 0. */
export function comparableDistance({
  cause,
  state,
  rank,
  distance,
}: Pick<PodThreat, 'cause' | 'state' | 'rank' | 'distance'>): number {
  if (distance === 0 || (distance !== undefined && unitOfCause(cause) === 'bytes')) return distance;
  return leadsOrder({ rank }) && isDanger(state) ? 0 : farAway;
}
