/** An entry of the list that commands, API, page, alerts and dashboards all show. */
import type { Rank } from '../../base/kubelet/place.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { RowSignal } from '../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { PodEnd } from '../incidents/pod-end.ts';

/** The first four and `evicted` are dangers of a node, the others of a workload. */
export const dangerKinds = [
  'memory',
  'disk',
  'inodes',
  'pids',
  'memory_limit',
  'storage_limit',
  'evicted',
  'oom_killed',
] as const;
export type DangerKind = (typeof dangerKinds)[number];

/**
 * When a danger takes effect, in the order of the list. `soon` means that the measured growth gets there, `any_time` that a spike
 * is enough, and `past` that pods have just ended. `steady` means that little is left, but usage is not heading for the threshold
 * or limit, so there is nothing to do.
 */
export const dangerTimes = ['now', 'soon', 'any_time', 'past', 'steady'] as const;
export type DangerTime = (typeof dangerTimes)[number];

/** `outside_pods`: system services, or images and other files. `none`: nothing stands out. */
export const causeTypes = ['outside_pods', 'pod', 'pods', 'limit', 'node', 'none', 'unknown'] as const;

export interface Cause {
  readonly type: (typeof causeTypes)[number];
  /** A few words without amounts, which stay the same while the danger lasts. */
  readonly name: string;
  /** How much the cause uses, in the unit of the danger. */
  readonly amount?: number | undefined;
  /** The pod that contributes most. */
  readonly pod?: HitPod | undefined;
  /** If one pod is the cause: its rank in the eviction order for this danger. */
  readonly rank?: Rank | undefined;
  readonly sentence: string;
}

export const unknownCause: Cause = { type: 'unknown', name: 'unknown', sentence: 'The cause is unknown.' };

/** A running pod, or one that has ended. */
export type HitPod = Pick<PodEnd, 'cluster' | 'namespace' | 'name' | 'uid' | 'workload'>;

export interface Danger {
  readonly kind: DangerKind;
  readonly cluster: string | undefined;
  /** The node in danger. If `workload` is set, the node of the first pod that is hit. */
  readonly node: string | undefined;
  readonly workload?: WorkloadKey | undefined;
  readonly when: DangerTime;
  /**
   * The time until impact at the measured rate. It is set only with `soon`, and is unknown during the grace period of a soft
   * threshold.
   */
  readonly secondsLeft?: number | undefined;
  /** What is left until the threshold or limit, in bytes, inodes or processes; negative = passed. */
  readonly left?: number | undefined;
  /** `left` as a share of the capacity or limit. */
  readonly leftRatio?: number | undefined;
  /** A few words: `out of memory`, `94 MiB of memory left`. */
  readonly problem: string;
  /** `problem` as the rest of a sentence about the subject: `is out of memory`. */
  readonly predicate: string;
  readonly cause: Cause;
  /** The affected pods, in the order in which they would end; for past ends, newest first. Empty if unknown. */
  readonly hit: readonly HitPod[];
  /** The kernel may kill this pod instead of the first, depending on shared memory. */
  readonly otherHit?: HitPod | undefined;
  /** True if `otherHit` is a candidate because its priority is unknown. */
  readonly isOrderOpen?: boolean | undefined;
  /** Recent evictions from the node, or OOM kills of the workload. Newest first. */
  readonly ends: readonly PodEnd[];
  /** The node and its signal or pod, from which the steps are planned. Undefined for a past eviction or kill. */
  readonly place?: DangerPlace | undefined;
}

type DangerPlace =
  | { readonly node: RankedNode; readonly signal: RowSignal }
  | { readonly node: RankedNode; readonly ranked: RankedPod };

/** Undefined for the limit of a pod, and for a past eviction or kill. */
export function signalOf({ place }: Danger): RowSignal | undefined {
  return place !== undefined && 'signal' in place ? place.signal : undefined;
}

/** How long evictions and kills stay in the list. It matches the default lifetime of Kubernetes events. */
export const recentMs = 3_600_000;

export interface WatchedSnapshot extends Snapshot {
  /** At least the evictions and kills of the last `recentMs`. Undefined = unknown. */
  readonly recentEnds?: readonly PodEnd[] | undefined;
  /** True if some evictions or kills could not be read, so `recentEnds` is incomplete. */
  readonly areEndsMissing?: boolean | undefined;
}
