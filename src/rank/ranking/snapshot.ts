import type { WorkloadException } from '../../base/config/exception-settings.ts';
import type { Headroom } from '../../base/kubelet/headroom.ts';
import type { KillProof } from '../../base/kubelet/kill-cause.ts';
import type { ComparatorGroup, Standing } from '../../base/kubelet/rank.ts';
import type { Node } from '../cluster/cluster.ts';
import type { ConstraintsByCluster } from '../cluster/constraints.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import type { ClusterCapacity } from '../cluster/pool-figures.ts';
import type { NodeTraits } from '../cluster/pools.ts';
import type { InputProblem } from '../cluster/problem.ts';
import type { KeptScheduling } from '../cluster/scheduling.ts';
import type { OwnerLabels } from '../cluster/teams.ts';
import type { WaitingPod } from '../cluster/workload-facts.ts';
import type {
  Abstention,
  Confidence,
  Excess,
  KilledContainer,
  LeakTrend,
  Margin,
  OtherDays,
  PlanEntry,
  SizingFacts,
} from '../cluster/workload-figures.ts';
import type { ExtraState } from '../inputs/refresh/extras.ts';
import type { ChangedRequest } from '../ledger/changed-requests.ts';
import type { Coverage } from '../ledger/pod-history.ts';
import type { PoolWeek } from '../ledger/pool-week.ts';
import type { ThresholdSource } from './node-thresholds.ts';
import type { ByDiskOrPidSignal, Growth, RowSignal, SignalRows } from './signal-row.ts';
import type { PastTrends } from './trend.ts';

/** `now` = current working set; `peak` = highest of the window. */
export type Basis = 'now' | 'peak';

/** A pod's rank on one basis, and the values behind it. On an incomplete node it has neither group nor rank. */
export interface PodOnBasis extends Omit<Standing, 'group'> {
  readonly group: Standing['group'] | undefined;
  readonly usageBytes: number | undefined;
  /** usage − request; may be negative. */
  readonly overRequestBytes: number | undefined;
  /** Undefined if the request is 0. */
  readonly usageRequestRatio: number | undefined;
}

export interface RankedPod {
  readonly pod: Pod;
  readonly now: PodOnBasis;
  readonly peak: PodOnBasis;
  /**
   * How much more memory the pods of the node can use, at least, before the kubelet evicts this one (basis now). Undefined
   * if only an upper bound is known.
   */
  readonly distanceBytes: number | undefined;
  /** The upper bound of `distanceBytes`. They differ because the page cache of evicted pods may or may not be freed with them. */
  readonly distanceAtMostBytes: number | undefined;
  readonly timeOverRequestRatio: number | undefined;
  /** Hours of the window with memory usage of the pod. */
  readonly observedHours: number | undefined;
}

/** Pod counts of a node (basis now), so that listing nodes doesn't scan every pod of the cluster. */
export interface PodCounts {
  readonly pods: number;
  /** Pods by group; empty if the node is not ranked. */
  readonly groups: Readonly<Partial<Record<ComparatorGroup, number>>>;
  /** Memory that they use. */
  readonly groupUsageBytes: Readonly<Partial<Record<ComparatorGroup, number>>>;
  /** The pod that is evicted first; undefined if there is none, or the node is not ranked. */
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
  /** Set only at the service's first refresh after a start or an outage. Never stored. */
  readonly pastTrends?: PastTrends | undefined;
  readonly node: Omit<Node, 'pods'>;
  /** Thresholds, headroom, order and state by signal. Read these; `withSignalRows` computes them from the other fields. */
  readonly signals: SignalRows;
  /** Hard thresholds of disk and process IDs, in the unit of the signal; a missing one is unknown. */
  readonly diskAndPidThresholds?: Readonly<ByDiskOrPidSignal<number>> | undefined;
  readonly softDiskAndPidThresholds?: Readonly<ByDiskOrPidSignal<number>> | undefined;
  /** The minimum reclaim of each signal, in its unit. Set only if the kubelet's configuration was read and has any. */
  readonly minimumReclaims?: Readonly<Partial<Record<RowSignal, number | undefined>>> | undefined;
  readonly diskAndPidSource?: ThresholdSource | undefined;
  /** Read it with `keptScheduling`. */
  readonly scheduling?: KeptScheduling | undefined;
  /** Of the disk signals that are close enough to their threshold for growth to matter. */
  readonly diskGrowth?: Readonly<ByDiskOrPidSignal<Growth>> | undefined;
  /**
   * Set only by snapshot files of earlier releases, and kept so that copying such a file loses nothing. Nothing else reads it.
   */
  readonly alerts?: readonly string[] | undefined;
  // The remaining fields are about memory.
  /** Undefined without history, or with too much headroom for growth to matter. */
  readonly growth?: Growth | undefined;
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
  /** Basis now, in eviction order, ties by namespace and name; then pods of unknown rank, protected pods last. */
  readonly pods: readonly RankedPod[];
}

export interface FoundPod {
  readonly ranked: RankedPod;
  readonly node: RankedNode;
}

export interface WorkloadSummary extends Omit<SizingFacts, 'margin' | 'isLeaking' | 'isHistoryRead'> {
  readonly workload: WorkloadKey;
  readonly peakBytes: number | undefined;
  /** The worst of its pods; undefined = none found. */
  readonly leak: LeakTrend | undefined;
  /** Set if it peaked over its request, its usage is not steady, and its largest container has no known limit. */
  readonly isUnbounded?: true | undefined;
  /** Only with `isUnbounded`, and two days of history. */
  readonly otherDays?: OtherDays | undefined;
  /** The evidence for the cause of its OOM kills. */
  readonly killProof?: KillProof | undefined;
  /** Its containers with OOM kills that are not fixed yet, the most urgent first. Snapshot files don't have them. */
  readonly killedContainers?: readonly KilledContainer[] | undefined;
  /** Set if its OOM kills began after its last rollout. Never stored. */
  readonly rolloutKills?: RolloutKills | undefined;
  /** Set if the workload's request changed in the window. Never stored. */
  readonly changedRequests?: readonly ChangedRequest[] | undefined;
  readonly recommendedRequestBytes: number | undefined;
  readonly confidence: Confidence | undefined;
  readonly abstention: Abstention | undefined;
  readonly exception?: WorkloadException | undefined;
  /** Only if it has a request, and peaked over it. Never stored. */
  readonly excess?: Excess | undefined;
  /** A run with a generated name has its family here, and so does the family's own summary. Never stored. */
  readonly family?: WorkloadKey | undefined;
}

export interface RolloutKills {
  /** The hour in which the pods of the last rollout were first measured. */
  readonly rolloutHour: number;
  /** False if only a change is known, which may have been a resize in place. */
  readonly isRollout: boolean;
  /** The OOM kills since then. */
  readonly kills: number;
  readonly firstKillMs: number;
  /** The peak of the hours without a kill before that rollout. */
  readonly calmPeakBytes: number;
}

/** Whether the workload is one run of a family, which is measured and alerts in its place. */
export function isRunOfFamily({ family, workload }: WorkloadSummary): boolean {
  return family !== undefined && family.name !== workload.name;
}

/** A workload that exists without pods: a CronJob between runs, one that is scaled to zero, or a family of runs. */
export interface ScaledToZeroWorkload extends WorkloadSummary {
  /** The last hour in which it had usage. */
  readonly lastHour: number;
  /** The node of its last pod, if that is known. */
  readonly lastNode?: string | undefined;
}

export interface InputState {
  readonly id: string;
  readonly outcome: 'ok' | 'empty' | 'failed';
  /** Such as a metric name; undefined if no source had data. */
  readonly source: string | undefined;
  readonly series: number;
  readonly error: string | undefined;
}

export interface PriorityCount {
  readonly priority: number;
  readonly priorityClass: string | undefined;
  readonly pods: number;
}

/** The data behind every output, computed once per refresh and frozen. */
export interface Snapshot extends OwnerLabels {
  readonly evaluatedAtMs: number;
  /** True for a time in the past. No action is advised then, because it could harm what is fine now. */
  readonly isPast?: boolean;
  /** The options that direct printed kubectl commands to this cluster. Never stored. */
  readonly kubectlFlags?: readonly string[];
  /** Printed evictrank commands also repeat these settings. They are never stored. */
  readonly ownFlags?: readonly string[];
  /** What a command has read. Not every other command works with that source. */
  readonly sourceKind?: 'prometheus' | 'live' | 'files' | 'snapshot';
  readonly windowSeconds: number;
  /** Share of the window's hours that have been read and have no gap in the store. */
  readonly windowCoverageRatio: number;
  /** Share of the hours that were read, but in which the store has a gap; undefined = none. */
  readonly windowGapRatio?: number | undefined;
  /** Share of the hours for which the peaks of pods have been read, which come first. Undefined = as the window. Never stored. */
  readonly peakCoverageRatio?: number | undefined;
  /** Only the service has them. Those that are turned off are not listed. */
  readonly extras?: readonly ExtraState[] | undefined;
  /** The memory limit that the service needs, while its extras are off after a full heap. Never stored. */
  readonly advisedLimitBytes?: number | undefined;
  /** The age of the store's newest samples at the refresh; undefined = unknown, or another source. */
  readonly storeLagSeconds?: number | undefined;
  /** The clusters with nodes that `storeLagSeconds` doesn't cover. The name is '' without a cluster label. Never stored. */
  readonly clustersOfUnknownLag?: readonly string[] | undefined;
  /** Margin of the recommended requests above the peak. */
  readonly requestMargin: Margin;
  /** From the settings. Never stored: each workload has its own. */
  readonly exceptions?: readonly WorkloadException[] | undefined;
  /** If true, every series has the label `cluster`. */
  readonly hasClusterLabel: boolean;
  readonly nodes: readonly RankedNode[];
  readonly workloads: readonly WorkloadSummary[];
  /** They keep their ratio and their alerts, but are in no sum or count. Never stored. */
  readonly scaledToZero?: readonly ScaledToZeroWorkload[] | undefined;
  /** By `workloadText`, for the workloads that need a change. Only the service has it, and it is never stored. */
  readonly plan?: ReadonlyMap<string, PlanEntry> | undefined;
  /** The workloads that are new or have changed since the plan was made, so that it says nothing about them. */
  readonly unplanned?: ReadonlySet<string> | undefined;
  /** It is true if the plan was made from too little to say whether pools have room for it. */
  readonly isRoomUnchecked?: true;
  /** Only the service has it, and it is never stored. */
  readonly capacity?: readonly ClusterCapacity[] | undefined;
  /** These four are what the plan and the capacity know about pools. Traits are by cluster and node. Never stored. */
  readonly poolTraits?: ReadonlyMap<string, NodeTraits> | undefined;
  readonly poolWeek?: PoolWeek | undefined;
  readonly constraints?: ConstraintsByCluster | undefined;
  readonly waitingPods?: readonly WaitingPod[] | undefined;
  readonly priorities: readonly PriorityCount[];
  readonly inputs: readonly InputState[];
  readonly problems: readonly InputProblem[];
}

/** With and without pods. */
export function allWorkloads({
  workloads,
  scaledToZero,
}: Pick<Snapshot, 'workloads' | 'scaledToZero'>): readonly WorkloadSummary[] {
  return scaledToZero === undefined ? workloads : workloads.concat(scaledToZero);
}

/** Returns a snapshot in which each workload, with or without pods, is converted. */
export function mapWorkloads(
  snapshot: Snapshot,
  convert: <Summary extends WorkloadSummary>(summary: Summary) => Summary,
): Snapshot {
  const { workloads, scaledToZero } = snapshot;
  return {
    ...snapshot,
    workloads: Object.freeze(workloads.map(convert)),
    ...(scaledToZero && { scaledToZero: scaledToZero.map(convert) }),
  };
}

export function clustersIn(nodes: readonly RankedNode[]): readonly (string | undefined)[] {
  return [...new Set(nodes.map(({ node }) => node.cluster))];
}

export type WindowCoverage = Pick<Snapshot, 'windowCoverageRatio' | 'windowGapRatio' | 'peakCoverageRatio'>;

export function coverageOf({ coverageRatio, gapRatio }: Coverage): WindowCoverage {
  return { windowCoverageRatio: coverageRatio, ...(gapRatio ? { windowGapRatio: gapRatio } : {}) };
}

interface ServedCoverage extends WindowCoverage {
  readonly extras?:
    | readonly { readonly name: string; readonly ageSeconds?: number | null | undefined }[]
    | undefined;
}

/** The share of the window comes with the sizes of workloads, so it is unknown while that extra has no result. */
export function knownWindowCoverage({ windowCoverageRatio, extras }: ServedCoverage): number | undefined {
  const lacksSizes = extras?.some(
    ({ name, ageSeconds }) => name === 'sizing' && typeof ageSeconds !== 'number',
  );
  return lacksSizes ? undefined : windowCoverageRatio;
}

/** Below 1, so that one hour missing in the backend doesn't hide every peak. */
export const enoughRatio = 0.9;

/**
 * The window is read newest first, in the minutes after a start. Until most of it is read, peaks are unknown, because the
 * highest usage may be in the rest.
 */
export function isHistoryKnown({ windowCoverageRatio, windowGapRatio = 0 }: WindowCoverage): boolean {
  return windowCoverageRatio + windowGapRatio >= enoughRatio;
}

/** The same for the peaks and ratios of pods, which are known before anything about workloads. */
export function arePeaksKnown(coverage: WindowCoverage): boolean {
  return peakCoverageOf(coverage) >= enoughRatio;
}

export function peakCoverageOf({
  peakCoverageRatio,
  windowCoverageRatio,
  windowGapRatio = 0,
}: WindowCoverage): number {
  return peakCoverageRatio ?? windowCoverageRatio + windowGapRatio;
}

/** `reading history, 30%` */
export function historyProgress(coverageRatio: number | undefined): string {
  if (coverageRatio === undefined) return 'reading history';
  return `reading history, ${Math.floor(100 * coverageRatio)}%`;
}
