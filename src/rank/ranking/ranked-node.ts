/** A node with its pods in eviction order: the rows of a ranking. */

import type { DistanceFields } from '../../base/kubelet/distance.ts';
import type { Headroom } from '../../base/kubelet/headroom.ts';
import type { ComparatorGroup } from '../../base/kubelet/place.ts';
import type { Standing } from '../../base/kubelet/rank.ts';
import type { Node } from '../cluster/nodes/cluster.ts';
import type { KeptScheduling } from '../cluster/nodes/scheduling.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import type { ThresholdSource } from './node-thresholds.ts';
import type { ByDiskOrPidSignal, HourlyGrowth, RowSignal, SignalRows } from './signal-row.ts';
import type { PastTrends } from './trend.ts';

/** `now` = current working set; `peak` = highest of the window. */
export type Basis = 'now' | 'peak';

/** A pod's rank on one basis, and the values behind it. On an incomplete node it has neither group nor rank. With an unknown priority it may have only a group. */
export interface PodOnBasis extends Omit<Standing, 'group'> {
  readonly group: Standing['group'] | undefined;
  readonly usageBytes: number | undefined;
  /** usage − request; may be negative. */
  readonly overRequestBytes: number | undefined;
  /** Undefined if the request is 0. */
  readonly usageRequestRatio: number | undefined;
}

/** Its distance is that with current usage. */
export interface RankedPod extends DistanceFields {
  readonly pod: Pod;
  readonly now: PodOnBasis;
  readonly peak: PodOnBasis;
  readonly timeOverRequestRatio: number | undefined;
  /** Hours of the window with memory usage of the pod. */
  readonly observedHours: number | undefined;
}

/** Pod counts of a node (basis now), so that listing nodes doesn't scan every pod of the cluster. */
export interface PodCounts {
  readonly pods: number;
  /** Pods by group; empty if the node is not ranked. */
  readonly groups: Readonly<Partial<Record<ComparatorGroup, number>>>;
  /** The memory that the pods of each group use. */
  readonly groupUsageBytes: Readonly<Partial<Record<ComparatorGroup, number>>>;
  /** The pod that is evicted first; undefined if there is none, or it is unknown. */
  readonly firstToGo: { readonly namespace: string; readonly pod: string } | undefined;
}

/** How close a node came to its memory threshold on the last days. */
export interface NodeDays {
  /** Calendar days in UTC, including today. */
  readonly days: number;
  readonly daysWithData: number;
  readonly daysAtThreshold: number;
  readonly lowestHeadroomBytes: number;
  /** True if one of the memory signals has no history, so the headroom may have been lower. */
  readonly isUpperBound: boolean;
}

export interface RankedNode {
  /** Set only at the service's first refresh after a start or an outage. */
  readonly pastTrends?: PastTrends | undefined;
  readonly node: Omit<Node, 'pods'>;
  /**
   * The threshold, headroom, order and state of each signal. Prefer these rows to the other fields, from which `withSignalRows`
   * computes them.
   */
  readonly signals: SignalRows;
  /** Hard thresholds of disk and process IDs, in the unit of the signal; a missing one is unknown. */
  readonly diskAndPidThresholds?: Readonly<ByDiskOrPidSignal<number>> | undefined;
  readonly softDiskAndPidThresholds?: Readonly<ByDiskOrPidSignal<number>> | undefined;
  /** The minimum reclaim of each signal, in its unit. Set only if the kubelet's configuration was read and has any. */
  readonly minimumReclaims?: Readonly<Partial<Record<RowSignal, number | undefined>>> | undefined;
  readonly diskAndPidSource?: ThresholdSource | undefined;
  /** The scheduler's facts about the node and its pods. Read them with `keptScheduling`. */
  readonly scheduling?: KeptScheduling | undefined;
  /** The growth of each disk signal that is close enough to its threshold for growth to matter. */
  readonly diskGrowth?: Readonly<ByDiskOrPidSignal<HourlyGrowth>> | undefined;
  /**
   * Set only by snapshot files of earlier releases, and kept so that copying such a file loses nothing. Nothing else reads it.
   */
  readonly alerts?: readonly string[] | undefined;
  // The remaining fields are about memory.
  /** Undefined without history, or with too much headroom for growth to matter. */
  readonly growth?: HourlyGrowth | undefined;
  readonly days?: NodeDays | undefined;
  /** True if usage and requests are known, so that the order can be trusted. */
  readonly complete: boolean;
  /** Hard threshold of both memory signals. */
  readonly thresholdBytes: number | undefined;
  readonly headroom: Headroom;
  /** Soft threshold of memory.available, if it is met before a hard one. The headroom refers to hard ones. */
  readonly softThreshold?: { readonly headroomBytes: number; readonly gracePeriod: string } | undefined;
  readonly thresholdSource?: ThresholdSource | undefined;
  readonly requestsBytes: number | undefined;
  readonly peakBytes: number | undefined;
  readonly podCounts: PodCounts;
  /**
   * The pods in eviction order by current usage, with ties sorted by namespace and name. Pods of unknown priority end
   * their group. Pods of unknown request follow all groups, and protected pods come last.
   */
  readonly pods: readonly RankedPod[];
}

export interface FoundPod {
  readonly ranked: RankedPod;
  readonly node: RankedNode;
}

export function clustersIn(nodes: readonly RankedNode[]): readonly (string | undefined)[] {
  return [...new Set(nodes.map(({ node }) => node.cluster))];
}

export function hasSeveralClusters(nodes: readonly RankedNode[]): boolean {
  return nodes.some(({ node }) => node.cluster !== nodes[0]?.node.cluster);
}
