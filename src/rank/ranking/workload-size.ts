/** What the week says about one workload. `plan/review/workload-summary.ts` computes it. */

import type { WorkloadException } from '../../base/config/exception-settings.ts';
import type { KillProof } from '../../base/kubelet/kill-cause.ts';
import type { QosClass } from '../../base/kubelet/qos.ts';
import type { WorkloadKey } from '../cluster/pods/pod.ts';
import type {
  Abstention,
  Confidence,
  EarlierNeed,
  Excess,
  FewPods,
  KilledContainer,
  LeakTrend,
  LimitPeak,
  OtherDays,
  SizingFacts,
} from '../cluster/workloads/workload-figures.ts';
import type { ChangedRequest } from '../ledger/changed-requests.ts';

export interface WorkloadSummary extends WorkloadSize, WeekDetails {}

/** The amounts of a workload, and the facts behind its recommended request. */
export interface WorkloadSize extends Omit<SizingFacts, 'margin' | 'isLeaking' | 'isHistoryRead'> {
  readonly workload: WorkloadKey;
  /** The highest usage of any of its pods, from `workload-peak.ts`. Amounts use `hourly`, which lacks the skipped days. */
  readonly peakBytes: number | undefined;
  /** The worst memory leak among its pods; undefined = none found. */
  readonly leak: LeakTrend | undefined;
  /** Set if it peaked over its request, and its largest container has no known limit. */
  readonly isUnbounded?: true | undefined;
  /** Set if its recommended request is a raise that only earlier revisions needed. */
  readonly earlierNeed?: EarlierNeed | undefined;
  /** Set in place of `isUnbounded` and `earlierNeed` if `--include-large` agrees to its raise. */
  readonly isRaiseAgreed?: true | undefined;
  /**
   * Its peak and request without the highest peak. This is set only with `isUnbounded`, and needs two days of
   * history.
   */
  readonly otherDays?: OtherDays | undefined;
  /** Only if it peaked over its request, and that peak was not rare. */
  readonly fewPods?: FewPods | undefined;
  /** The evidence for the cause of its OOM kills. */
  readonly killProof?: KillProof | undefined;
  readonly recommendedRequestBytes: number | undefined;
  readonly confidence: Confidence | undefined;
  readonly abstention: Abstention | undefined;
  readonly exception?: WorkloadException | undefined;
}

/** What only the ledger can say about a workload. */
interface WeekDetails {
  /** Its peak near a limit. This is set only if it had no OOM kills, because a kill is stronger evidence. */
  readonly limitPeak?: LimitPeak | undefined;
  /** True if `limitPeak` was checked, and nothing shows that it is page cache. */
  readonly isNearLimit?: true | undefined;
  /** Its containers with OOM kills that are not fixed yet, the most urgent first. */
  readonly killedContainers?: readonly KilledContainer[] | undefined;
  /** Today's containers, if it has several or had one that is gone. */
  readonly splitInto?: readonly string[] | undefined;
  /** Set if its OOM kills began after its last rollout. */
  readonly rolloutKills?: RolloutKills | undefined;
  /** Set if its usage changed at a rollout, which explains the distance between its peak and a typical hour. */
  readonly rolloutStep?: RolloutStep | undefined;
  /** Runs that failed for a reason that isn't exported. Undefined if there were none. */
  readonly failedRuns?: number | undefined;
  /** Set if the workload's request changed in the window. */
  readonly changedRequests?: readonly ChangedRequest[] | undefined;
  /** Only if it has a request, and peaked over it. */
  readonly excess?: Excess | undefined;
  /**
   * The family that groups runs with generated names. It is set on each run, and on the family's own summary.
   */
  readonly family?: WorkloadKey | undefined;
  /** The last hour in which it had usage, and the node of its last pod. Both are set only if it has no pod now. */
  readonly lastHour?: number | undefined;
  readonly lastNode?: string | undefined;
  /** The class of its last pod, if it has none now. */
  readonly lastQosClass?: QosClass | undefined;
  /** Undefined if it had today's number of pods in every hour, or if the history is not read. */
  readonly podCounts?: PodCounts | undefined;
}

export interface PodCounts {
  readonly firstHour: number;
  /** The most pods that ran at once in each hour of the window. */
  readonly hours: Uint32Array;
}

export interface RolloutStep {
  readonly hour: number;
  /** The peaks of the day before the rollout, and of the day after it. */
  readonly fromBytes: number;
  readonly toBytes: number;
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

/**
 * Returns whether the workload is one run of a family. Measurements and alerts then apply to the family, not
 * to the run.
 */
export function isRunOfFamily({ family, workload }: WorkloadSummary): boolean {
  return family !== undefined && family.name !== workload.name;
}
