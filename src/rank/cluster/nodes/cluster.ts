import type { PressureCondition } from '../../../base/kubelet/conditions.ts';
import type { NodeMemory } from '../../../base/kubelet/headroom.ts';
import type { Taint } from '../../../base/kubernetes/scheduling-rules.ts';
import type { NodeDiskAndPids } from '../pods/disk-and-pids.ts';
import type { NearMemoryLimit } from '../pods/memory-limits.ts';
import type { Pod } from '../pods/pod.ts';
import type { OrderDoubt } from '../problems/order-doubts.ts';
import type { InputProblem } from '../problems/problem.ts';
import type { Distribution, Platform } from './platform.ts';

/** What keeps new pods off a node, whatever they request. */
export interface NodeRestrictions {
  readonly maxPods: number | undefined;
  readonly isCordoned: boolean | undefined;
  readonly taints: readonly Taint[] | undefined;
}

/** A pool that has scaled to zero, and its largest node. */
export interface EmptyPool {
  readonly allocatableBytes: number;
  readonly taints: readonly Taint[];
}

/** The nodes that a cluster had in the window and no longer has. Amounts are allocatable memory. */
export interface PastNodes {
  readonly largestBytes: number;
  /** The largest of the past nodes that also joined during the window, and so may return; 0 = none. */
  readonly largestPassingBytes: number;
  /** True if the nodes of this node's pool are added and removed on demand. */
  readonly comeAndGo: boolean;
  /** The largest node that this node's pool had. It is set only if `comeAndGo` is true. */
  readonly largestOfPoolBytes?: number | undefined;
  readonly emptyPools?: readonly EmptyPool[] | undefined;
}

/** What grew most before a node ran out of memory. */
export interface ShortageCause {
  /** Undefined for system services. */
  readonly pod?: { readonly namespace: string; readonly name: string } | undefined;
  readonly usedBytes: number;
  readonly sentence: string;
}

/** The last sample of a node that stopped reporting while it was short of memory. */
export interface LastShortage {
  readonly atMs: number;
  readonly availableBytes: number;
  /** Undefined if nothing stands out. */
  readonly cause?: ShortageCause | undefined;
}

/** A node and its pods. Unknown values are `undefined`, never 0. */
export interface Node extends NodeMemory {
  readonly cluster: string | undefined;
  readonly name: string;
  /** Recently used page cache. The kernel can free it, but it counts as used. */
  readonly activeCacheBytes?: number | undefined;
  /** Share of the last five minutes in which a process waited for memory. */
  readonly memoryWaitRatio?: number | undefined;
  /** Prometheus lacks the cgroup of all pods, so `podsWorkingSetBytes` is the sum of the known pods. */
  readonly lacksPodsCgroup?: true | undefined;
  /** Undefined for a Linux kubelet. */
  readonly platform?: Platform | undefined;
  /** Decides which disk thresholds are assumed; undefined = the kubelet's defaults. */
  readonly distribution?: Distribution | undefined;
  /** Reservations and the hard threshold together, according to the node's status. */
  readonly withheldBytes?: number | undefined;
  /** As reported by the node, such as `v1.30.1`. */
  readonly kubeletVersion: string | undefined;
  /** False if no running pod has usage (a failed scrape), or if the cluster's pods are unknown. Such a node is not ranked. */
  readonly hasUsageData: boolean;
  /** Why the kubelet may rank other pods, or with other values; undefined = no sign of that. */
  readonly orderDoubts?: readonly OrderDoubt[] | undefined;
  /** Undefined if the source knows only memory. */
  readonly diskAndPids?: NodeDiskAndPids | undefined;
  /** The pressure that the node reports; undefined = unknown. */
  readonly conditions?: readonly PressureCondition[] | undefined;
  /** The status of the node's Ready condition, unless that is True or missing. */
  readonly notReady?: 'False' | 'Unknown' | undefined;
  readonly lastShortage?: LastShortage | undefined;
  readonly restrictions?: NodeRestrictions | undefined;
  /** All nodes of a pool share this value. It is undefined if no node has left, or if the history was not read. */
  readonly pastNodes?: PastNodes | undefined;
  /** Containers near their memory limit; undefined if none is known. */
  readonly nearMemoryLimits?: readonly NearMemoryLimit[] | undefined;
  /** Sorted by namespace, name. */
  readonly pods: readonly Pod[];
}

/** One or more clusters at one evaluation time. */
export interface Cluster {
  readonly evaluatedAtMs: number;
  /** Sorted by cluster, name. */
  readonly nodes: readonly Node[];
  /** The largest request due to init containers alone among a workload's pods, by `workloadKeyText`. */
  readonly initNeedBytes: ReadonlyMap<string, number>;
  readonly problems: readonly InputProblem[];
}
