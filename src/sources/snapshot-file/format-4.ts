/**
 * Format 4 of the snapshot file. Released programs read these fields, so none is renamed, removed or given
 * another meaning. Optional fields may be added, and so may values of the string unions. This file imports
 * nothing, so that no other change can alter the format. `undefined` is null in the file.
 */

type Amount = number | undefined;
type Labels = Readonly<Record<string, string>>;
type Amounts = Readonly<Record<string, number>>;
type Some<Key extends string, Value> = Readonly<Partial<Record<Key, Value>>>;

type Group = 'no_stats' | 'exceeds_request' | 'within_request' | 'protected';
type Signal = `${'nodefs' | 'imagefs' | 'containerfs'}.${'available' | 'inodesFree'}` | 'pid.available';
type ThresholdSource = 'kubelet' | 'setting' | 'default' | 'allocatable';
type Doubt =
  | 'pod_level_resources'
  | 'sidecar_order'
  | 'request_above_allocatable'
  | 'requests_above_allocatable'
  | 'scheduler_differs'
  | 'limit_differs'
  | 'pods_unlisted'
  | 'node_differs'
  | 'two_values'
  | 'usage_missing'
  | 'memory_unexplained'
  | 'clusters_mixed'
  | 'backend_warning';
type MissingEvidence =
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
type Abstention =
  | 'static_pods'
  | 'doubtful_inputs'
  | 'history_unread'
  | MissingEvidence
  | 'no_data'
  | 'no_recent_run'
  | 'short_history'
  | 'memory_autoscaler'
  | 'unknown_autoscaler'
  | 'impossible_peak'
  | 'too_large_for_nodes'
  | 'pod_limit'
  | 'template_changed'
  | 'ignored'
  | 'leak';
type StoredKillProof =
  | 'no_limit'
  | 'limit_above_node'
  | 'node_report'
  | 'near_limit'
  | 'limit_reached'
  | 'like_earlier'
  | 'node_had_room'
  | 'limit_not_reached'
  | 'both'
  | 'steady'
  | 'nothing';
type ProblemKind =
  | 'input_empty'
  | 'input_failed'
  | 'backend_notice'
  | 'priority_class_unmapped'
  | 'priority_classes_unread'
  | 'kubelet_thresholds_unread'
  | 'threshold_off'
  | 'threshold_doubtful'
  | 'platform_unsupported'
  | 'pod_request_unknown'
  | 'node_without_usage'
  | 'huge_pages_uncounted'
  | 'label_missing'
  | 'labels_renamed'
  | 'clock_differs'
  | 'samples_dropped'
  | 'sidecar_order_unknown'
  | 'order_uncertain'
  | 'pod_specs_unread'
  | 'pod_generations_overlap'
  | 'window_query_failed'
  | 'window_not_saved'
  | 'window_set_aside'
  | 'facts_of_today'
  | 'sources_disagree'
  | 'clusters_mixed'
  | 'names_unsupported'
  | 'store_lags'
  | 'window_gap';

export interface StoredSnapshot {
  readonly evaluatedAtMs: number;
  readonly isPast?: boolean;
  readonly windowSeconds: number;
  readonly windowCoverageRatio: number;
  readonly windowGapRatio?: number | undefined;
  readonly storeLagSeconds?: number | undefined;
  readonly requestMargin: number | undefined;
  /** If set, `requestMargin` doesn't count. Files up to 0.16.0 have a number there too. */
  readonly hasAutoMargin?: true;
  readonly hasClusterLabel: boolean;
  readonly nodes: readonly StoredRankedNode[];
  readonly workloads: readonly StoredWorkload[];
  readonly priorities: readonly StoredPriority[];
  readonly inputs: readonly StoredInput[];
  readonly problems: readonly StoredProblem[];
}

/** The rows of the signals are not stored: they follow from the rest, and each would repeat every pod. */
export interface StoredRankedNode {
  readonly node: StoredNode;
  readonly pressureThresholds?: Some<Signal, number> | undefined;
  readonly softPressureThresholds?: Some<Signal, number> | undefined;
  readonly minimumReclaims?: Some<Signal | 'memory.available', number | undefined> | undefined;
  readonly pressureSource?: ThresholdSource | undefined;
  readonly scheduling?: StoredScheduling | undefined;
  /** Alerts that fired. Earlier releases wrote them; they no longer affect a node's state. */
  readonly alerts?: readonly string[] | undefined;
  readonly diskGrowth?:
    | Some<Signal, Readonly<Record<'hourly' | 'expected' | 'ending', number>> & { readonly recent?: Amount }>
    | undefined;
  readonly growth?:
    | (Readonly<Record<'hourlyBytes' | 'expectedBytes' | 'endingBytes', number>> & {
        readonly recentBytes?: number;
      })
    | undefined;
  readonly days?: StoredDays | undefined;
  readonly complete: boolean;
  readonly thresholdBytes: Amount;
  readonly headroom: { readonly nodeBytes: Amount; readonly podsBytes: Amount };
  readonly softThreshold?: { readonly headroomBytes: number; readonly gracePeriod: string } | undefined;
  readonly thresholdSource?: ThresholdSource | undefined;
  readonly requestsBytes: Amount;
  readonly peakBytes: Amount;
  readonly podCounts: StoredPodCounts;
  /** Pods are in the order of memory evictions. */
  readonly pods: readonly StoredRankedPod[];
}

interface StoredDays {
  readonly days: number;
  readonly daysWithData: number;
  readonly daysAtThreshold: number;
  readonly lowestHeadroomBytes: number;
  readonly isUpperBound: boolean;
}

interface StoredPodCounts {
  readonly pods: number;
  readonly groups: Some<Group, number>;
  readonly groupUsageBytes: Some<Group, number>;
  readonly firstToGo: { readonly namespace: string; readonly pod: string } | undefined;
}

interface StoredNearMemoryLimit {
  readonly isPodLimit?: boolean | undefined;
  readonly wantedLimitBytes?: number | undefined;
  readonly mostSecondsLeft?: number | undefined;
  readonly namespace: string;
  readonly pod: string;
  readonly uid?: string | undefined;
  readonly container: string;
  readonly anonymousBytes: number;
  readonly heldBytes?: Amount;
  readonly mostHeldBytes?: Amount;
  readonly isGrowthUnknown?: boolean | undefined;
  readonly limitBytes: number;
  readonly secondsLeft?: Amount;
}

export interface StoredNode {
  readonly cluster: string | undefined;
  readonly name: string;
  readonly capacityBytes: Amount;
  readonly allocatableBytes: Amount;
  readonly hugePagesBytes: Amount;
  readonly workingSetBytes: Amount;
  readonly availableBytes: Amount;
  readonly podsWorkingSetBytes: Amount;
  readonly podsLimitBytes: Amount;
  readonly lacksPodsCgroup?: true | undefined;
  readonly activeCacheBytes?: number | undefined;
  readonly memoryWaitRatio?: number | undefined;
  readonly platform?: 'windows' | 'virtual' | undefined;
  readonly distribution?: 'eks' | 'aks' | 'k3s' | undefined;
  readonly withheldBytes?: number | undefined;
  readonly kubeletVersion: string | undefined;
  readonly hasUsageData: boolean;
  readonly orderDoubts?: readonly Doubt[] | undefined;
  readonly pressure?: StoredNodePressure | undefined;
  readonly conditions?: readonly ('MemoryPressure' | 'DiskPressure' | 'PIDPressure')[] | undefined;
  readonly notReady?: 'False' | 'Unknown' | undefined;
  readonly lastShortage?:
    | {
        readonly atMs: number;
        readonly availableBytes: number;
        readonly cause?:
          | {
              readonly pod?: { readonly namespace: string; readonly name: string } | undefined;
              readonly usedBytes: number;
              readonly sentence: string;
            }
          | undefined;
      }
    | undefined;
  readonly nearMemoryLimits?: readonly StoredNearMemoryLimit[] | undefined;
  readonly restrictions?: StoredRestrictions | undefined;
  readonly pastNodes?:
    | {
        readonly largestBytes: number;
        readonly largestPassingBytes: number;
        readonly comeAndGo: boolean;
        readonly largestOfPoolBytes?: number | undefined;
        readonly emptyPools?:
          | readonly {
              readonly allocatableBytes: number;
              readonly taints: NonNullable<StoredRestrictions['taints']>;
            }[]
          | undefined;
      }
    | undefined;
}

interface StoredNodePressure {
  readonly mounts?:
    | Some<'nodefs' | 'imagefs', { readonly mountPoint: string; readonly isAssumed: boolean }>
    | undefined;
  readonly hasOnlyPodTotals?: boolean;
  readonly layout: 'single' | 'dedicated' | 'split' | undefined;
  readonly observations: Some<Signal, { readonly available: Amount; readonly capacity: Amount }>;
  readonly withheldBytes?: number | undefined;
  readonly nodefsUsedBytes?: number | undefined;
  readonly runtimeUsedBytes?: number | undefined;
  readonly fastestPod?:
    | { readonly namespace: string; readonly name: string; readonly hourlyBytes: number }
    | undefined;
}

interface StoredRestrictions {
  readonly maxPods: Amount;
  readonly isCordoned: boolean | undefined;
  readonly taints: readonly { key: string; value?: Given<string>; effect: string }[] | undefined;
}

export interface StoredRankedPod {
  readonly pod: StoredPod;
  readonly now: StoredPlace;
  readonly peak: StoredPlace;
  readonly distanceBytes: Amount;
  readonly distanceAtMostBytes: Amount;
  readonly timeOverRequestRatio: Amount;
  readonly observedHours: Amount;
}

export interface StoredPlace {
  readonly group: Group | undefined;
  readonly rank: Amount;
  readonly tied: boolean;
  readonly decidedBy: 'no_stats' | 'exceeds_request' | 'priority' | 'over_request' | 'tie' | undefined;
  readonly usageBytes: Amount;
  readonly overRequestBytes: Amount;
  readonly usageRequestRatio: Amount;
}

export interface StoredPod {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string | undefined;
  readonly node: string;
  readonly isRunning: boolean;
  readonly phase?: 'Running' | 'Pending' | undefined;
  readonly qosClass: 'Guaranteed' | 'Burstable' | 'BestEffort' | undefined;
  readonly priority: number | undefined;
  readonly priorityClass: string | undefined;
  readonly isStatic: boolean;
  readonly workload: { readonly kind: string; readonly name: string };
  readonly usageBytes: Amount;
  readonly rssBytes: Amount;
  readonly sharedBytes?: Amount;
  readonly memoryVolumeBytes?: Amount;
  readonly mappedBytes?: Amount;
  readonly oomScoreBytes?: Amount;
  readonly requestBytes: Amount;
  readonly isDoubted?: boolean;
  readonly pressure?: StoredPodPressure | undefined;
}

interface StoredPodPressure {
  readonly diskRequestBytes: number;
  readonly disk:
    | Readonly<Record<'bytes' | 'inodes', Readonly<Record<'rootfs' | 'logs' | 'localVolumes', number>>>>
    | undefined;
  readonly processes: Amount;
  readonly diskTotalBytes?: number | undefined;
  readonly limits?: readonly StoredStorageLimit[] | undefined;
  readonly largestStore?: { readonly kind: 'emptyDir' | 'container'; readonly name: string } | undefined;
}

interface StoredStorageLimit {
  readonly kind: 'emptyDir' | 'pod' | 'container';
  readonly name: string | undefined;
  readonly limitBytes: number;
  readonly usedBytes: Amount;
}

interface StoredScheduling {
  readonly allocatable: Amounts | undefined;
  readonly listsAllResources?: boolean;
  readonly labels?: Labels | undefined;
  /** Entries are in the order of the ranked pods. */
  readonly pods: readonly StoredPodScheduling[];
}

interface StoredPodScheduling {
  readonly requests?: Amounts | undefined;
  readonly labels?: Labels | undefined;
  readonly rules?: StoredRules | undefined;
}

/** The terms and tolerations are those of the Kubernetes API. */
interface StoredRules {
  readonly nodeSelector: Labels | undefined;
  readonly nodeTerms: readonly { matchExpressions?: Requirements; matchFields?: Requirements }[] | undefined;
  readonly tolerations: readonly Some<'key' | 'operator' | 'value' | 'effect', Given<string>>[];
  readonly antiAffinity: readonly PodTerm[];
  readonly hostPorts?: readonly { port: number; protocol: string; address: string }[] | undefined;
}

type Given<Value> = Value | null | undefined;
type Operator = 'In' | 'NotIn' | 'Exists' | 'DoesNotExist' | 'Gt' | 'Lt';
type Requirements = Given<{ key: string; operator: Operator; values?: Given<string[]> }[]>;
type Selector = Given<{ matchLabels?: Given<Labels>; matchExpressions?: Requirements }>;

interface PodTerm {
  readonly topologyKey: string;
  readonly labelSelector?: Selector;
  readonly namespaces?: Given<string[]>;
  readonly namespaceSelector?: Selector;
}

export interface StoredWorkload {
  readonly workload: {
    readonly cluster: string | undefined;
    readonly namespace: string;
    readonly kind: string;
    readonly name: string;
  };
  readonly isStatic: boolean;
  readonly isDoubted?: boolean | undefined;
  readonly replicas: number;
  readonly seenReplicas: number;
  readonly requestBytes?: number | undefined;
  readonly hourly: StoredHourlyPeaks | undefined;
  readonly limitBytes?: number | undefined;
  readonly usualPeakBytes?: number | undefined;
  readonly rarePeak?: StoredRarePeak | undefined;
  readonly isUnbounded?: true | undefined;
  readonly earlierNeed?:
    | {
        readonly days: readonly number[];
        readonly lastHour: number;
        readonly isRolledBack: boolean;
        readonly laterPeakBytes: number;
        readonly requestBytes: number;
      }
    | undefined;
  readonly otherDays?: StoredOtherDays | undefined;
  readonly fewPods?: StoredFewPods | undefined;
  readonly lookBack?:
    | {
        readonly days: number;
        readonly row?:
          | {
              readonly firstDay: number;
              readonly dailyBytes: readonly number[];
              readonly dailyKills?: readonly number[] | undefined;
            }
          | undefined;
        readonly peakBytes?: Amount;
        readonly atMs?: Amount;
        readonly isOfKill?: true | undefined;
        readonly peakHours?: Amount;
        readonly killBytes?: Amount;
        readonly highDays?: readonly number[] | undefined;
        readonly otherPeakBytes?: Amount;
        readonly killedPeakBytes?: Amount;
        readonly runs?: StoredRuns | undefined;
      }
    | undefined;
  readonly oomKills?: number | undefined;
  readonly killedAtLimitBytes?: number | undefined;
  readonly isLimitRaised?: boolean | undefined;
  readonly areKillsFixed?: boolean | undefined;
  readonly killedByHand?: 'init' | 'pod_limit' | undefined;
  readonly sparedBytes?: number | undefined;
  readonly largestNodeBytes?: number | undefined;
  readonly nodeRoomBytes?: number | undefined;
  readonly isPeakAboveLimit?: boolean | undefined;
  readonly missingEvidence?: MissingEvidence | undefined;
  readonly killProof?: StoredKillProof | undefined;
  readonly hasMemoryAutoscaler?: boolean | 'maybe' | undefined;
  readonly initNeedBytes?: number | undefined;
  readonly leak: { readonly growthBytesPerHour: number; readonly resets: number } | undefined;
  readonly peakBytes: Amount;
  readonly recommendedRequestBytes: Amount;
  readonly confidence: 'high' | 'medium' | 'low' | undefined;
  readonly abstention: Abstention | undefined;
  readonly exception?: StoredException | undefined;
}

interface StoredOtherDays {
  readonly peakHour: number;
  readonly peakBytes: number;
  readonly typicalPeakBytes?: number;
  readonly requestBytes: number;
}

interface StoredFewPods {
  readonly highPods: number;
  readonly pods: number;
  readonly peakBytes: number;
  readonly otherPeakBytes: number;
}

interface StoredRuns {
  readonly days: number;
  readonly lastHour: number;
  readonly lastPeakBytes: number;
  readonly missingEvidence?: MissingEvidence | undefined;
}

interface StoredRarePeak {
  readonly peakHours: readonly number[];
  readonly days?: readonly number[] | undefined;
  readonly coveringRequestBytes: number;
  readonly hitLimit: boolean;
  readonly isUnlimited: boolean;
  readonly fitsLimit?: boolean | undefined;
}

interface StoredException {
  readonly workload: string;
  readonly cluster?: string | undefined;
  readonly isIgnored: boolean;
  readonly floorBytes?: number | undefined;
  readonly capBytes?: number | undefined;
  readonly skippedDays?: readonly string[] | undefined;
  readonly reason: string;
}

export interface StoredHourlyPeaks {
  readonly peakBytes: number;
  readonly medianBytes: number;
  readonly p95Bytes: number;
  readonly p99Bytes: number;
  /** The first files of this format lack this field. */
  readonly typicalPeakBytes?: number;
  readonly observedHours: number;
  readonly spanHours: number;
  readonly runDays?: Amount;
  readonly timeOverRequestRatio: Amount;
  /** This field and the next are set only if pods had other requests. */
  readonly uncoveredRatio?: Amount;
  readonly peakRequestRatio?: Amount;
  readonly excessTimeRatio?: Amount;
}

interface StoredPriority {
  readonly priority: number | undefined;
  readonly priorityClass: string | undefined;
  readonly pods: number;
}

interface StoredInput {
  readonly id: string;
  readonly outcome: 'ok' | 'empty' | 'failed';
  readonly source: string | undefined;
  readonly series: number;
  readonly error: string | undefined;
}

interface StoredProblem {
  readonly kind: ProblemKind;
  readonly subject: string;
  readonly cluster?: string | undefined;
  readonly nodes?: readonly string[];
  readonly message: string;
  readonly remedy: string;
}
