/**
 * Why the kernel killed a container. Kubernetes reports OOMKilled both at a limit and on a full node. Each cause needs its own
 * evidence, because a spike reaches a limit or fills a node between two scrapes.
 *
 * The limit is the cause if the kernel recorded that the pod reached it. On a node that was not full, it is also the cause
 * if the container's held memory was at the limit, an earlier run was killed there, or the node had plenty of free memory.
 * The node is the cause if no limit lies within its memory, the pod's high-water mark stayed below the limit, or the node
 * reported an OOM while the container was not near its limit.
 */

export const killCauses = ['limit', 'node', 'unknown'] as const;
export type KillCause = (typeof killCauses)[number];

/** The event in which a kubelet reports that its whole machine ran out of memory (pkg/kubelet/oom). */
export const systemOomReason = 'SystemOOM';

/** What is known about the container and its node at the time of a kill. Undefined is unknown. */
export interface KillEvidence {
  /** The limit that the kernel enforced on the container, or else on its pod. Infinity if neither is known to have one. */
  readonly limitBytes?: number | undefined;
  /** True if that limit is the pod's, which its containers share. */
  readonly isPodLimit?: boolean | undefined;
  /** True if the container has no limit, and the source can't show whether its pod has one. */
  readonly mayHavePodLimit?: boolean | undefined;
  /** Set if the spec had a higher limit, which a resize had not applied yet. */
  readonly wantedLimitBytes?: number | undefined;
  /** The container's highest sample just before the kill, minus its page cache if that is known. */
  readonly usedBytes?: number | undefined;
  /** A time just before the kill at which a query returns the container's highest working set. */
  readonly usedAtMs?: number | undefined;
  /** The level at which its usage stopped rising, if it did so near its limit. */
  readonly steadyBytes?: number | undefined;
  /** True if the kernel recorded that its pod ran into this limit at that time, without page cache to free. */
  readonly wasLimitHit?: boolean | undefined;
  /** True if the pod's high-water mark has been at this limit since an earlier kill, and there was no page cache to free. */
  readonly isLikeEarlierKill?: boolean | undefined;
  /** The most that its pod ever used, as recorded by the kernel and read after the kill. */
  readonly highWaterBytes?: number | undefined;
  /** True if Prometheus was queried, but had no series with the node's usage at that time. */
  readonly isNodeUnseen?: boolean | undefined;
  readonly nodeCapacityBytes?: number | undefined;
  /** A SystemOOM event, the node's counter or the kernel's log shows that the node ran out of memory. */
  readonly isNodeOomReported?: boolean | undefined;
  /** The samples of the node show it nearly full. That alone proves no cause. */
  readonly wasNodeFull?: boolean | undefined;
  /** Most of the node's memory was free before and after, and its counter of system OOMs did not rise. */
  readonly hadNodeRoom?: boolean | undefined;
}

/** The evidence that decides the cause of a kill. With `both`, `steady` and `nothing`, the cause stays unknown. */
export type KillProof =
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

export const causeByProof: Readonly<Record<KillProof, KillCause>> = {
  no_limit: 'node',
  limit_above_node: 'node',
  node_report: 'node',
  near_limit: 'limit',
  limit_reached: 'limit',
  like_earlier: 'limit',
  node_had_room: 'limit',
  limit_not_reached: 'node',
  both: 'unknown',
  steady: 'unknown',
  nothing: 'unknown',
};

/** From this share on, a container is near its limit, and a node is nearly full. */
export const nearRatio = 0.9;

/** Steady usage below this share of the limit proves nothing: a spike on the node would hit such a container too. */
export const reachedRatio = 0.98;

export function killProof(evidence: KillEvidence): KillProof {
  const { limitBytes, highWaterBytes = Infinity, nodeCapacityBytes = Infinity } = evidence;
  const { isNodeOomReported, wasNodeFull } = evidence;
  if (limitBytes === undefined) return isNodeOomReported ? 'node_report' : 'nothing';
  if (limitBytes === Infinity)
    return evidence.mayHavePodLimit && !isNodeOomReported && !wasNodeFull ? 'nothing' : 'no_limit';
  if (limitBytes >= nodeCapacityBytes) return 'limit_above_node';
  if (highWaterBytes < reachedRatio * limitBytes) return 'limit_not_reached';
  if (evidence.wasLimitHit) return isNodeOomReported ? 'both' : 'limit_reached';
  const { usedBytes = 0, steadyBytes } = evidence;
  const isNear = usedBytes >= nearRatio * limitBytes;
  if (isNodeOomReported) return isNear ? 'both' : 'node_report';
  if (wasNodeFull) return isNear ? 'both' : 'nothing';
  if (evidence.isNodeUnseen) return 'nothing';
  const isSteady = steadyBytes !== undefined && Math.min(steadyBytes, usedBytes) < reachedRatio * limitBytes;
  if (isNear && !isSteady) return 'near_limit';
  if (evidence.isLikeEarlierKill) return 'like_earlier';
  if (evidence.hadNodeRoom) return 'node_had_room';
  return isNear ? 'steady' : 'nothing';
}

export function killCause(evidence: KillEvidence): KillCause {
  return causeByProof[killProof(evidence)];
}
