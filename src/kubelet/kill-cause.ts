/**
 * Why the kernel killed a container. Kubernetes reports OOMKilled both at a limit and on a full node. A node that had memory
 * at its last scrape proves nothing, because a spike fills it between two scrapes.
 */

export const killCauses = ['limit', 'node', 'unknown'] as const;
export type KillCause = (typeof killCauses)[number];

/** The event in which a kubelet reports that its whole machine ran out of memory (pkg/kubelet/oom). */
export const systemOomReason = 'SystemOOM';

/** What is known of the time of a kill. Undefined is unknown. */
export interface KillEvidence {
  /** The limit of the container, or else of its pod. Infinity if neither has one. */
  readonly limitBytes?: number | undefined;
  /** Its highest sample just before, without page cache that is known. */
  readonly usedBytes?: number | undefined;
  /** Set if its usage stopped rising near its limit. */
  readonly steadyBytes?: number | undefined;
  /** True if the kernel recorded that its pod ran into this limit at that time, without page cache to free. */
  readonly wasLimitHit?: boolean | undefined;
  /** The most that its pod ever used, as recorded by the kernel and read after the kill. */
  readonly highWaterBytes?: number | undefined;
  /** True if series were read, and none shows the usage of the node. */
  readonly isNodeUnseen?: boolean | undefined;
  readonly nodeCapacityBytes?: number | undefined;
  /** A SystemOOM event, the node's counter or the kernel's log shows that the node ran out of memory. */
  readonly isNodeOomReported?: boolean | undefined;
  /** The samples of the node show it nearly full. That alone proves no cause. */
  readonly wasNodeFull?: boolean | undefined;
}

/** What decides the cause. `both`, `steady` and `nothing` leave it open. */
export type KillProof =
  | 'no_limit'
  | 'limit_above_node'
  | 'node_report'
  | 'near_limit'
  | 'limit_reached'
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
  const {
    limitBytes,
    usedBytes = 0,
    steadyBytes,
    highWaterBytes = Infinity,
    nodeCapacityBytes = Infinity,
    isNodeOomReported,
    wasNodeFull,
  } = evidence;
  if (limitBytes === Infinity) return 'no_limit';
  if (limitBytes !== undefined && limitBytes >= nodeCapacityBytes) return 'limit_above_node';
  if (limitBytes !== undefined && highWaterBytes < reachedRatio * limitBytes) return 'limit_not_reached';
  if (evidence.wasLimitHit) return isNodeOomReported ? 'both' : 'limit_reached';
  if (limitBytes !== undefined && usedBytes >= nearRatio * limitBytes) {
    if (isNodeOomReported || wasNodeFull) return 'both';
    if (evidence.isNodeUnseen) return 'nothing';
    const isSteady =
      steadyBytes !== undefined && Math.min(steadyBytes, usedBytes) < reachedRatio * limitBytes;
    return isSteady ? 'steady' : 'near_limit';
  }
  return isNodeOomReported ? 'node_report' : 'nothing';
}

export function killCause(evidence: KillEvidence): KillCause {
  return causeByProof[killProof(evidence)];
}
