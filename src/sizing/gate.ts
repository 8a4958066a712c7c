/**
 * The safety checks for every recommended request and patch. An unknown bound passes; unknown kills keep limits from being
 * lowered.
 */

/** Why samples may understate what a workload needs. Each value is also an `Abstention`, a reason to recommend nothing. */
export type MissingEvidence =
  | 'history_late'
  | 'crashing'
  | 'few_samples'
  | 'short_lives'
  | 'container_unseen'
  | 'unattributed_peak';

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
  /** True if all kills were due to a fixed leak or a rolled-back release, or of containers that are gone. They still keep the request from being lowered. */
  readonly areKillsFixed?: boolean | undefined;
  /** Set if all kills that are not fixed yet were at a limit that no patch changes. */
  readonly killedByHand?: ByHand | undefined;
  /** Set if only some containers were killed at their limits: what the other containers need, plus the pod's overhead. */
  readonly sparedBytes?: number | undefined;
  /** Memory of the largest node that its cluster had in the window. */
  readonly largestNodeBytes?: number | undefined;
  /** The largest request with which its pods fit on the nodes that they must run on. */
  readonly nodeRoomBytes?: number | undefined;
  /** True if its peak is above the limit that the pod had at that time. */
  readonly isPeakAboveLimit?: boolean | undefined;
  /** Set if nothing may be lowered, although no kill is known. */
  readonly missingEvidence?: MissingEvidence | undefined;
}

/** Scrapes miss the last growth before a kill, so a peak above this share of the limit may have reached it. */
export const NEAR_LIMIT_RATIO = 0.5;

export function wasKilled({ oomKills = 0 }: GateFacts): boolean {
  return oomKills > 0;
}

/**
 * The least that a pod needs according to its OOM kills. A limit larger than every node can't have been reached, and is ignored.
 */
export function killedNeedBytes({
  killedAtLimitBytes,
  largestNodeBytes = Infinity,
}: GateFacts): number | undefined {
  return killedAtLimitBytes !== undefined && killedAtLimitBytes < largestNodeBytes
    ? killedAtLimitBytes
    : undefined;
}

/** Samples miss the growth before a kill, so they can't show that a killed pod needs less than it has. */
export function lowestRequestBytes(facts: GateFacts): number {
  return wasKilled(facts) ? (facts.requestBytes ?? 0) : 0;
}

export function mayLowerLimits({ oomKills, missingEvidence }: GateFacts): boolean {
  return oomKills === 0 && missingEvidence === undefined;
}

/** Whether the pods fit on their nodes with a request of `bytes`. Up to the current request they do, because they run today. */
export function fitsNodes({ requestBytes = 0, nodeRoomBytes = Infinity }: GateFacts, bytes: number): boolean {
  return bytes <= Math.max(requestBytes, nodeRoomBytes);
}

export function isPossiblePeak(
  { isPeakAboveLimit, largestNodeBytes = Infinity }: GateFacts,
  peakBytes: number,
): boolean {
  return isPeakAboveLimit !== true && peakBytes <= largestNodeBytes;
}
