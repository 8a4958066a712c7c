/** What the ledger says at one time, for ranks and recommended requests. */

import type { PastNodesLookup } from '../cluster/node-supply.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import type { InputProblem } from '../cluster/problem.ts';
import type { KillProof } from '../kubelet/kill-cause.ts';
import type { TemplateSpec } from '../ledger/ledger.ts';
import type { PodPeak, RunningPod } from '../ledger/pod-peaks.ts';
import type { ByHand, GateFacts } from './gate.ts';
import type { LeakTrend } from './leaks.ts';
import type { RevisionNotes } from './rollbacks.ts';

/** A container with OOM kills in the window that nothing has fixed. */
export interface KilledContainer {
  /** Today's name, if it was renamed. */
  readonly name: string;
  /** What shows the cause of its kills. */
  readonly proof: KillProof;
  /** The highest limit at which it was killed. Undefined if it had none, or the node caused the kills. */
  readonly limitBytes: number | undefined;
  /** True if the limit in its spec is higher today, or gone. */
  readonly isLimitRaised: boolean;
  /** Set if that higher limit had not been applied at its last kill. */
  readonly wantedLimitBytes?: number | undefined;
  /** Set if no patch changes that limit. */
  readonly byHand?: ByHand | undefined;
}

/** What a recommended request depends on in addition to peaks. Undefined is unknown. */
export interface PastFacts extends Omit<GateFacts, 'requestBytes' | 'largestNodeBytes' | 'nodeRoomBytes'> {
  /** Memory limit of one of its pods; undefined = unknown, or a container has none. */
  readonly limitBytes?: number | undefined;
  /** What shows the cause of its kills. */
  readonly killProof?: KillProof | undefined;
  /** Those killed at a limit come first. */
  readonly killedContainers?: readonly KilledContainer[] | undefined;
  /** Whether a HorizontalPodAutoscaler scales it by memory. */
  readonly hasMemoryAutoscaler?: boolean | undefined;
  /** The worst of its pods; undefined = none found. */
  readonly leak?: LeakTrend | undefined;
}

/** What a running pod is made from, and since when it is listed. */
export interface PodTemplate {
  readonly spec: TemplateSpec;
  readonly firstHour: number;
}

/** All hours are those of the window, oldest first; NaN = no data. Undefined is unknown. */
export interface WorkloadHistory {
  readonly facts: PastFacts;
  /** The highest peak of its pods. */
  readonly measuredHours?: readonly number[] | undefined;
  /** The same as today's pods would have it: with added containers, and without removed ones, fixed leaks and rolled-back releases. */
  readonly hours?: readonly number[] | undefined;
  /** The same for each container, by today's name. */
  readonly containerHours?: (() => ReadonlyMap<string, readonly number[]>) | undefined;
  /** The highest peak / request among its pods. Undefined if they all had today's containers and request. */
  readonly requestRatios?: readonly number[] | undefined;
  /** One of its pods started in an hour that counts. */
  readonly isStartSeen?: boolean | undefined;
  /** By the name of a running pod. */
  readonly podTemplates?: (() => ReadonlyMap<string, PodTemplate>) | undefined;
  /** Of its last pod. */
  readonly lastRequestBytes?: number | undefined;
  /** Undefined if no earlier revision matters. */
  readonly revisions?: RevisionNotes | undefined;
}

/** Sends no queries. Valid until the ledger changes. */
export interface History {
  /** Share of the window's hours that have been read and are no gap, 0 to 1. */
  readonly coverageRatio: number;
  /** Share of the hours that were read, but in which the store has a gap. */
  readonly gapRatio?: number;
  readonly problems: readonly InputProblem[];
  readonly pastNodesOf?: PastNodesLookup;
  /** Within its lifetime. */
  ofPod(pod: RunningPod): PodPeak | undefined;
  /** The peak of each hour of its lifetime, oldest first; NaN = no data. */
  hoursOfPod(pod: RunningPod): readonly number[] | undefined;
  /** Including deleted pods. @param running its pods of now. */
  ofWorkload(workload: WorkloadKey, running: readonly Pod[]): WorkloadHistory;
  /** The top controllers of all pods in the window. */
  owners(): readonly WorkloadKey[];
}

export const noWorkloadHistory: WorkloadHistory = { facts: {} };

/** For sources without a history, and commands that don't need one. */
export const noHistory: History = {
  coverageRatio: 0,
  problems: [],
  ofPod: () => undefined,
  hoursOfPod: () => undefined,
  ofWorkload: () => noWorkloadHistory,
  owners: () => [],
};
