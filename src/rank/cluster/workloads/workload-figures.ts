/** What a snapshot says about the size of a workload. `sizing/` computes it, and `ranking/` only carries it. */

import type { KillProof } from '../../../base/kubelet/kill-cause.ts';
import type { MemoryScaling } from './memory-autoscalers.ts';

/** A share of the peak (0.15 = 15%), or `auto`, which follows the swing of the workload's own usage. */
export type Margin = number | 'auto';

/** The hourly peaks of a workload over the window. */
export interface HourlyPeaks {
  readonly peakBytes: number;
  /** Percentiles by nearest rank, so each is a peak that was seen. */
  readonly medianBytes: number;
  readonly p95Bytes: number;
  readonly p99Bytes: number;
  /** The median of the daily peaks; of the hourly ones if there are too few days. */
  readonly typicalPeakBytes: number;
  readonly observedHours: number;
  /** Hours from the first with data to the last. */
  readonly spanHours: number;
  /** The number of days with a run, set only for a job. */
  readonly runDays?: number | undefined;
  /** Share of the observed hours whose peak exceeded the request of that hour. */
  readonly timeOverRequestRatio: number | undefined;
  /** `timeOverRequestRatio` without the hours that today's request would cover, set only if pods had other requests. */
  readonly uncoveredRatio?: number | undefined;
  /** The measured share of time above both that hour's request and today's, set only if the peak exceeds today's request. */
  readonly excessTimeRatio?: number | undefined;
  /** The highest ratio of an hour's peak to its request, set only if pods had other requests and never lacked a request. */
  readonly peakRequestRatio?: number | undefined;
}

/** A share over the request that counts only while the excess continues. See explain/sizing/lasting-excess.ts. */
export interface LastingShare {
  readonly ratio: number;
  /** The highest value of `ratio` in the last day. An alert that it raised may still be firing. */
  readonly heldRatio: number;
  /** True if `ratio` covers only the last hours, because their excess is large. */
  readonly isLarge?: true;
  /** True if `ratio` is the share of the last seven days on which a large excess returned. */
  readonly isRecurring?: true;
}

/** How long a workload has been over its request. */
export interface Excess {
  /** The share of hours whose peak exceeded the request, however briefly. */
  readonly byHours: LastingShare;
  /**
   * The share of time over the request. It is undefined until the samples within those hours have been read.
   */
  readonly byTime?: LastingShare | undefined;
  /** True if the samples within those hours are known to be unavailable. Only then may `byHours` replace `byTime`. */
  readonly lacksSamples?: boolean | undefined;
  /** True if active page cache is known to be more than half of the excess at the peak. */
  readonly isMostlyCache?: boolean | undefined;
  /** Hours since the last peak over the request. */
  readonly quietHours: number;
}

/** The peak of a workload's largest container, if that is near today's limit. */
export interface LimitPeak {
  /** The name is set only if the pod has other containers. */
  readonly container: string | undefined;
  readonly peakBytes: number;
  readonly limitBytes: number;
}

/** A pod whose memory grows until it restarts. */
export interface LeakTrend {
  readonly growthBytesPerHour: number;
  readonly resets: number;
}

/** A peak that is so rare that the recommended request does not cover it. See explain/sizing/rare-peak.ts. */
export interface RarePeak {
  /** The hour in which each of its one or two episodes peaked. */
  readonly peakHours: readonly number[];
  /** The days in UTC, counted from 1970, on which it was above the ordinary days. Older snapshot files lack them. */
  readonly days?: readonly number[] | undefined;
  /** The request that one pod would need for it. */
  readonly coveringRequestBytes: number;
  /** True if the peak ended in an OOM kill that may have been at a limit. */
  readonly hitLimit: boolean;
  /** True if the series show no memory limit for the largest container. A limit that isn't exported may exist. */
  readonly isUnlimited: boolean;
  /** True if that container's limit is known to allow the covering request. */
  readonly fitsLimit?: boolean | undefined;
}

/** A workload's peak and request if the hours around its highest peak are left out of the window. */
export interface OtherDays {
  /** The hour of the peak that is left out. */
  readonly peakHour: number;
  readonly peakBytes: number;
  /** The median of these days' peaks. Older snapshot files lack it, and have other days only if their peak is typical. */
  readonly typicalPeakBytes?: number;
  /** The request of one pod for these days: their peak plus the margin. */
  readonly requestBytes: number;
}

/** Usage or OOM kills that only earlier revisions had. See explain/sizing/earlier-need.ts. */
export interface EarlierNeed {
  /** The days in UTC, counted from 1970, on which it needed more than today's request. */
  readonly days: readonly number[];
  /** The last hour in which those revisions ran. */
  readonly lastHour: number;
  readonly isRolledBack: boolean;
  /** The peak of one pod since then. */
  readonly laterPeakBytes: number;
  /** The request of one pod if those days are skipped. It is never below today's. */
  readonly requestBytes: number;
}

/** A peak that most of a workload's running pods stayed far below. See explain/sizing/pod-peaks.ts. */
export interface FewPods {
  /** How many of the running pods came near the peak. `pods` counts all that were compared. */
  readonly highPods: number;
  readonly pods: number;
  /**
   * `peakBytes` is the highest peak of the pods that came near it, and `otherPeakBytes` is that of the other
   * pods.
   */
  readonly peakBytes: number;
  readonly otherPeakBytes: number;
}

/** Why samples may understate what a workload needs. Each value is also an `Abstention`, a reason to recommend nothing. */
export type MissingEvidence =
  | 'history_late'
  | 'crashing'
  | 'few_samples'
  | 'few_successes'
  | 'short_lives'
  | 'container_unseen'
  | 'unattributed_peak'
  | 'failed_runs'
  | 'unexplained_restart'
  | 'too_early'
  | 'look_back_unread';

export interface EarlierPeak {
  readonly peakBytes: number;
  /** The highest of the peaks that are a limit at an OOM kill. */
  readonly killBytes?: number | undefined;
}

/** One entry for each day in UTC of the whole look-back, oldest first. It includes the window, and skipped days. */
export interface DayRow {
  /** Counted from 1970. */
  readonly firstDay: number;
  /** The highest usage of one pod with today's containers; 0 = a job had no run; negative = the day was not read. */
  readonly dailyBytes: readonly number[];
  /** Omitted if there were none. */
  readonly dailyKills?: readonly number[] | undefined;
}

/** What counts of a workload's past in addition to the window's figures. See explain/sizing/earlier-weeks.ts. */
export interface LookBack extends Pick<EarlierPeak, 'killBytes'> {
  /** How many days a lower request covers, including the window. Days that were not read don't count. */
  readonly days: number;
  /** Older snapshot files lack it. */
  readonly row?: DayRow | undefined;
  /** The highest usage of one pod with today's containers, and about when that was. */
  readonly peakBytes?: number | undefined;
  readonly atMs?: number | undefined;
  /** Set if the peak is not a sample, but the limit at an OOM kill. */
  readonly isOfKill?: true | undefined;
  /** The hours in a row that came near the peak. Undefined if only the names of pods were read. */
  readonly peakHours?: number | undefined;
  /** The days in UTC, counted from 1970, on which usage stood out from that of the window, or rose to such a peak. */
  readonly highDays?: readonly number[] | undefined;
  /** Set if the revisions that had those days were replaced on the last of them. */
  readonly endedWith?: 'rollout' | 'rollback' | undefined;
  /** The peaks of the other days. Both are set only with `highDays`. */
  readonly otherPeakBytes?: number | undefined;
  readonly otherContainers?: ReadonlyMap<string, EarlierPeak> | undefined;
  /** Set if that was under another name of a cluster; '' = without a name. */
  readonly cluster?: string | undefined;
  /** The names of ended clusters whose usage counts, because the workload may have moved from there. */
  readonly formerClusters?: readonly string[] | undefined;
  /** The peak of each container, if there are several. */
  readonly containers?: ReadonlyMap<string, EarlierPeak> | undefined;
  /** What the containers that are now killed at their limit have needed before. */
  readonly killedPeakBytes?: number | undefined;
  /** Set for a job whose earlier runs were read. */
  readonly runs?: Runs | undefined;
}

/** The runs of a job in the window and the earlier weeks together. */
export interface Runs {
  readonly days: number;
  /** The last hour of the last run, and that run's peak. */
  readonly lastHour: number;
  readonly lastPeakBytes: number;
  readonly missingEvidence?: MissingEvidence | undefined;
}

/**
 * Limits that a user must raise by hand, because no patch changes them: that of a plain init container, and a pod-level limit.
 */
export type ByHand = 'init' | 'pod_limit';

export interface GateFacts {
  /** Largest request of any current replica. */
  readonly requestBytes?: number | undefined;
  readonly oomKills?: number | undefined;
  /** Sum of the limits that the workload's killed containers had when they were killed. */
  readonly killedAtLimitBytes?: number | undefined;
  /** True if each of these limits has been raised or removed since. */
  readonly isLimitRaised?: boolean | undefined;
  /** True if all kills were on skipped days, or of containers that are gone. The kills still keep the request from being lowered. */
  readonly areKillsFixed?: boolean | undefined;
  /** Set if all kills that are not fixed yet were at a limit that no patch changes. */
  readonly killedByHand?: ByHand | undefined;
  /** Set if only some containers were killed at their limits: what the other containers need, plus the pod's overhead. */
  readonly sparedBytes?: number | undefined;
  /** Memory of the largest node that the workload's cluster had in the window. */
  readonly largestNodeBytes?: number | undefined;
  /** The largest request with which the workload's pods fit on the nodes that they must run on. */
  readonly nodeRoomBytes?: number | undefined;
  /** True if the workload's peak is above the limit that the pod had at that time. */
  readonly isPeakAboveLimit?: boolean | undefined;
  /** Set if nothing may be lowered, although no kill is known. */
  readonly missingEvidence?: MissingEvidence | undefined;
}

/** A container with OOM kills in the window that nothing has fixed. */
export interface KilledContainer {
  /** The container's current name, which may differ from its name at the kill. */
  readonly name: string;
  /** The evidence for the cause of its OOM kills. */
  readonly proof: KillProof;
  /** The highest limit at which the container was killed, or undefined if it had no limit or the node caused the kills. */
  readonly limitBytes: number | undefined;
  /** True if the limit in its spec is higher today, or gone. */
  readonly isLimitRaised: boolean;
  /** The higher limit in the spec, if a resize had not applied it yet at the last kill. */
  readonly wantedLimitBytes?: number | undefined;
  /** Set if no patch can raise the container's limit, so its owner must do that by hand. */
  readonly byHand?: ByHand | undefined;
  /** The nodes that killed it because they ran out of memory. Only its last kill in each template is examined. */
  readonly fullNodes?: readonly string[] | undefined;
}

export interface SizingFacts extends GateFacts {
  /** True for static pods, which are sized in manifests on their nodes. */
  readonly isStatic: boolean;
  readonly replicas: number;
  /** Replicas whose usage and request are known now. */
  readonly seenReplicas: number;
  readonly hourly: HourlyPeaks | undefined;
  readonly margin: Margin;
  // The remaining fields are optional: an unknown value has no effect on the recommendation.
  /** Memory limit of one pod; undefined = unknown, or a container has none. */
  readonly limitBytes?: number | undefined;
  /** The peak of the ordinary days is set only if the highest peak was rare. */
  readonly usualPeakBytes?: number | undefined;
  /** Snapshot files of earlier releases have `usualPeakBytes` without these details. */
  readonly rarePeak?: RarePeak | undefined;
  /** Largest need of init containers, with the sidecars that run next to them and the overhead of the pod. */
  readonly initNeedBytes?: number | undefined;
  /** True if the audit of the inputs found a contradiction about one of the workload's pods. */
  readonly isDoubted?: boolean | undefined;
  readonly isLeaking?: boolean | undefined;
  readonly hasMemoryAutoscaler?: MemoryScaling | undefined;
  readonly isHistoryRead?: boolean | undefined;
  /** It is read only if it may change the recommendation. */
  readonly lookBack?: LookBack | undefined;
}

export type Abstention =
  | MissingEvidence
  | 'static_pods'
  | 'doubtful_inputs'
  | 'history_unread'
  | 'no_data'
  | 'no_recent_run'
  | 'short_history'
  | 'memory_autoscaler'
  | 'unknown_autoscaler'
  | 'leak'
  | 'impossible_peak'
  | 'too_large_for_nodes'
  | 'pod_limit'
  | 'template_changed'
  | 'ignored';

export type Confidence = 'high' | 'medium' | 'low';

export type PlanStatus = 'ready' | 'needs_decision' | 'fix_the_code' | 'set_elsewhere' | 'unsafe';

/** The request of one container, before and after a change. */
export interface ContainerRequest {
  readonly name: string;
  readonly fromBytes: number;
  readonly toBytes: number;
  /** Set on the entry for the overhead of the pod's RuntimeClass, which is part of its total too. */
  readonly isOverhead?: true;
}

/** What `--raise-limits` does to a workload that is OOM-killed at its limit. */
export interface KillFix {
  /** The request of one pod. */
  readonly requestBytes: number;
  /** The memory that the fix adds for all pods. */
  readonly changeBytes: number;
  readonly patchJson: string;
  readonly containers?: readonly ContainerRequest[] | undefined;
}

/** A workload of the same name in another cluster, which may take its amounts from the same manifest. */
export interface Namesake {
  /** It is '' for series without the label. */
  readonly cluster: string;
  readonly peakBytes: number | undefined;
  /** The request that it needs; undefined if its cluster was not reviewed. */
  readonly neededBytes?: number | undefined;
  /** True if it needs the request that it has, because no change is planned. */
  readonly isKept?: boolean;
}

/** A cut that only an earlier peak holds back. */
export interface HeldCut {
  readonly lookBack: LookBack;
  /** When the last of its high days stops counting. */
  readonly endsAtMs: number;
  /** The request of one pod with those days, and without them. */
  readonly provenBytes: number;
  readonly requestBytes: number;
  /** The difference, for all its pods. */
  readonly freedBytes: number;
}

export interface PlanEntry {
  readonly status: PlanStatus;
  /** What is left for a person to do or to know. Only a ready workload may have none. */
  readonly note: string | undefined;
  /**
   * Says where to set the request. The plan fills it if `note` asks the owner for a decision, or gives only
   * the amount and that place.
   */
  readonly placeNote?: string | undefined;
  /** A question for its owner. The note ends with it. */
  readonly heldCut?: HeldCut;
  /** After a rare peak, or with a held cut, these are the status and note without that question. */
  readonly ordinary?: Pick<PlanEntry, 'status' | 'note' | 'placeNote' | 'limitsByHand'>;
  /** The request of one pod with the patch, or undefined without a patch. */
  readonly requestBytes: number | undefined;
  /** What the patch adds for all pods; negative = freed, 0 without a patch. */
  readonly changeBytes: number;
  /** The containers are listed only if the pod has several or an overhead, and a change is advised. */
  readonly containers?: readonly ContainerRequest[] | undefined;
  /** True if no node could hold a pod with the request that it needs. */
  readonly needsLargerNodes?: true;
  /** Set if there is no patch, and the API server would refuse a pod with the recommended request. */
  readonly isRefused?: true;
  /** The pool whose lack of room holds the change back. */
  readonly lacksRoomIn?: string;
  /** The reason why there is no room for the workload's raise, or for the raise that would end its OOM kills. */
  readonly heldRaiseNote?: string;
  /** Each note says what the rollout needs, so that the new pods start. */
  readonly rolloutNotes?: readonly string[];
  /**
   * The cautions for the patch, such as its downtime or what could undo it. Only a snapshot's plan has them.
   */
  readonly reachNotes?: readonly string[];
  /** The higher request of one pod, if it must be set by hand. */
  readonly raiseByHandBytes?: number;
  /** The limits to raise by hand, each with its current and its new amount. */
  readonly limitsByHand?: readonly ContainerRequest[];
  /** The request of one pod if its owner agrees to a large raise. */
  readonly largeRaiseBytes?: number;
  /** True if the workload has had no pod for a day, or has stopped for good, so that totals leave out its cut. */
  readonly isIdleAllDay?: true;
  /**
   * Set if another workload's cut becomes safe once this undecided large raise is made, alone or with other
   * raises.
   */
  readonly isRaiseAwaited?: true;
  /**
   * The lower request of one pod that becomes safe once the undecided large raises of other workloads are
   * made.
   */
  readonly awaitingCutBytes?: number;
  /**
   * A lower request that the patch doesn't set. The review sets it with `flag`. If there is no flag, a person
   * must set it by hand.
   */
  readonly furtherCut?: { readonly requestBytes: number; readonly flag?: string };
  /**
   * The flag that lets the review try a cut that also needs a lower limit, because the limit equals the
   * request. Only a snapshot's plan has it.
   */
  readonly limitFlag?: string;
  /** True if `--raise-limits` would raise the limit that its peak is near. Only a snapshot's plan has it. */
  readonly canRaiseLimit?: true;
  /** The workload's cut is safe only together with the raise of another workload, so no alert asks its team for it. */
  readonly needsOtherRaise?: true;
  /** Set if the advised cut would be too deep for another cluster with the same amounts. */
  readonly busierCluster?: Namesake;
  /** The review recommends a request for this workload only if it is run with this flag. */
  readonly sizingFlag?: string;
  /** Views for people show this fix instead of the patch, which would keep the limit that kills the pods. */
  readonly killFix?: KillFix;
  /** Only a snapshot's plan has the patch. As text, it takes a fraction of the memory. */
  readonly patchJson?: string;
}
