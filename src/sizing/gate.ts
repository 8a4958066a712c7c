/** The checks that every recommended request and every patch passes. Unknown bounds fail no check; unknown kills do. */

export interface GateFacts {
  /** Largest request of any current replica. */
  readonly requestBytes?: number | undefined;
  readonly oomKills?: number | undefined;
  /** Sum of the limits that its killed containers had when they were killed. */
  readonly killedAtLimitBytes?: number | undefined;
  /** True if none of these limits is still that low. */
  readonly isLimitRaised?: boolean | undefined;
  /** True if all kills were due to a fixed leak or a rolled-back release, or of containers that are not sized. They still keep the request from being lowered. */
  readonly areKillsFixed?: boolean | undefined;
  /** Memory of the largest node that its cluster had in the window. */
  readonly largestNodeBytes?: number | undefined;
  /** The largest request with which its pods fit on the nodes that they must run on. */
  readonly nodeRoomBytes?: number | undefined;
  /** True if its peak is above the limit that the pod had at that time. */
  readonly isPeakAboveLimit?: boolean | undefined;
  /** True if a kill or a peak may not have been read yet. */
  readonly isHistoryLate?: boolean | undefined;
}

export function wasKilled({ oomKills = 0 }: GateFacts): boolean {
  return oomKills > 0;
}

/** What the kills show that a pod needs at least. A limit above the memory of any node is never reached. */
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

export function mayLowerLimits({ oomKills, isHistoryLate }: GateFacts): boolean {
  return oomKills === 0 && isHistoryLate !== true;
}

/** Pods that run today also fit with a request that is not higher. */
export function fitsNodes({ requestBytes = 0, nodeRoomBytes = Infinity }: GateFacts, bytes: number): boolean {
  return bytes <= Math.max(requestBytes, nodeRoomBytes);
}

export function isPossiblePeak(
  { isPeakAboveLimit, largestNodeBytes = Infinity }: GateFacts,
  peakBytes: number,
): boolean {
  return isPeakAboveLimit !== true && peakBytes <= largestNodeBytes;
}
