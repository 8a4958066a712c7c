/** What is known about one signal of a node. Memory, disk space, inodes and process IDs all have this shape. */

import type { Standing } from '../../base/kubelet/rank.ts';
import type { DiskOrPidSignal } from '../../base/kubelet/threshold.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import type { ThresholdSource } from './node-thresholds.ts';
import { certainlyFirst } from './uncertain-order.ts';

/** `memory.available` stands for both memory signals, which share one order. */
export type RowSignal = 'memory.available' | DiskOrPidSignal;

export const nodeStates = ['evicting', 'tight', 'fine', 'unknown'] as const;
export type NodeState = (typeof nodeStates)[number];

/** A pod in the order of a signal. Amounts are in the unit of the signal. */
export interface PodInOrder {
  readonly pod: Pod;
  /** The standing has no group if the pod's rank is unknown. */
  readonly now: Omit<Standing, 'group'> & { readonly group: Standing['group'] | undefined };
  readonly usage: number | undefined;
  /** For inodes, the request is in bytes of ephemeral storage. It is 0 for processes, which cannot be requested. */
  readonly request: number | undefined;
  /** The minimum that evicting the pod frees. */
  readonly freed: number;
  /** How much more can be used, at least, before a hard threshold evicts the pod. */
  readonly distance: number | undefined;
}

/** How much more a node uses in an hour, if the recent growth continues. */
export interface HourlyGrowth {
  /** The growth if limits are ignored. */
  readonly hourly: number;
  /** The growth if every container stops at its own limit. */
  readonly expected: number;
  /**
   * The hourly rate of the last ten minutes, if that is above `expected`. The time until an eviction is
   * computed from it, but no warning depends on it.
   */
  readonly recent?: number | undefined;
  /** The part of `hourly` from containers that reach their own limit within the hour. */
  readonly ending: number;
  /** The key of the pod that accounts for most of the memory growth, if any. The key is never stored. */
  readonly podKey?: string | undefined;
}

/** What is measured or configured, in bytes, inodes or processes; undefined = unknown. */
export interface SignalAmounts {
  readonly signal: RowSignal;
  readonly available: number | undefined;
  readonly capacity: number | undefined;
  /** The total that shares refer to: the capacity, or the allocatable memory if the memory capacity is unknown. */
  readonly size: number | undefined;
  /** The hard threshold; 0 = none. */
  readonly threshold: number | undefined;
  /** `default` means that the threshold is assumed. */
  readonly thresholdSource: ThresholdSource | undefined;
  /** The amount left until the hard threshold; negative = met. */
  readonly headroom: number | undefined;
  /** Data is missing, so the headroom may be smaller. */
  readonly isUpperBound: boolean;
  /** The amount left until a soft threshold; undefined unless that threshold is met first. */
  readonly softHeadroom: number | undefined;
  /** Growth is undefined without history, or with too much headroom for growth to matter. */
  readonly growth: HourlyGrowth | undefined;
}

export interface SignalRow extends SignalAmounts {
  /** The kubelet has no threshold, and evicts nothing for this signal. */
  readonly isOff: boolean;
  /**
   * The smallest headroom among the hard thresholds that evict pods in this row's order. The distances of
   * pods and the simulations start from it. It is undefined if that headroom is unknown, or if there is no
   * such threshold.
   */
  readonly untilEviction: number | undefined;
  /** Once that threshold is met, evictions continue until this much headroom is back. */
  readonly minimumReclaim: number;
  readonly state: NodeState;
  /**
   * The evictable pods in order, then the pods of unknown rank, then the protected pods; undefined = unknown.
   * The list is built again each time that this property is read.
   */
  readonly order: readonly PodInOrder[] | undefined;
}

export type ByDiskOrPidSignal<Value> = Partial<Record<DiskOrPidSignal, Value>>;

/** A source that knows only memory has only that row. */
export type SignalRows = Readonly<ByDiskOrPidSignal<SignalRow>> & { readonly 'memory.available': SignalRow };

export function rowOf({ signals }: { readonly signals: SignalRows }, signal: RowSignal): SignalRow {
  return signals[signal] ?? unknownRow(signal);
}

function unknownRow(signal: RowSignal): SignalRow {
  return {
    signal,
    available: undefined,
    capacity: undefined,
    size: undefined,
    threshold: undefined,
    thresholdSource: undefined,
    headroom: undefined,
    isUpperBound: false,
    softHeadroom: undefined,
    growth: undefined,
    isOff: false,
    untilEviction: undefined,
    minimumReclaim: 0,
    state: 'unknown',
    order: undefined,
  };
}

/** Pods that may be evicted at any time, because their usage or request is unknown. */
export function unknownPods(order: readonly PodInOrder[]): readonly Pod[] {
  return order.filter(({ now }) => now.group === undefined).map(({ pod }) => pod);
}

/** Returns undefined if the next pod is unknown, or if the kubelet evicts nothing for the signal. */
export function nextPodOf(row: SignalRow): Pod | undefined {
  return row.isOff ? undefined : certainlyFirst(row.order ?? [])?.pod;
}

/** Returns undefined if no pod uses anything, and for process IDs: each thread takes one, but the kubelet's stats count only processes. */
export function largestUser(order: readonly PodInOrder[], signal: RowSignal): PodInOrder | undefined {
  if (signal === 'pid.available') return undefined;
  return order.reduce<PodInOrder | undefined>(
    (largest, candidate) => ((candidate.usage ?? 0) > (largest?.usage ?? 0) ? candidate : largest),
    undefined,
  );
}
