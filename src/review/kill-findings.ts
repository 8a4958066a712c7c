/** What a review says about OOM kills. */
import { formatMebibytes, readableBytes } from '../foundation/byte-text.ts';
import { causeByProof, type KillProof, killProof } from '../kubelet/kill-cause.ts';
import { killedNeedBytes } from '../sizing/gate.ts';
import type { SizedWorkload } from './workload-sizing.ts';

export interface KillExplanation {
  /** Completes "killed once…". */
  readonly cause: string;
  /** Precedes the advice about the request; may be empty. */
  readonly remedy: string;
}

const nodeCauses: Partial<Record<KillProof, string>> = {
  no_limit: ' without a limit, because its node ran out of memory',
  limit_above_node: ', because its node ran out of memory before its limit was reached',
  limit_not_reached: ', because its node ran out of memory before its limit was reached',
  node_report: ', because its node ran out of memory',
};

/** Snapshots of earlier releases have no proof, but limits alone may show the cause. */
function proofOf({
  killProof: proof,
  containers,
  podLevel,
  killedAtLimitBytes,
  largestNodeBytes,
}: SizedWorkload): KillProof {
  const isUnlimited = containers.length > 0 && containers.every((one) => one.limitBytes === undefined);
  const limitBytes = killedAtLimitBytes ?? podLevel?.limitBytes ?? (isUnlimited ? Infinity : undefined);
  return proof ?? killProof({ limitBytes, nodeCapacityBytes: largestNodeBytes });
}

export function explainKills(workload: SizedWorkload): KillExplanation {
  const { killedAtLimitBytes, isLimitRaised } = workload;
  const proof = proofOf(workload);
  if (killedAtLimitBytes === undefined || proof in nodeCauses)
    return { cause: nodeCauses[proof] ?? '', remedy: '' };
  const limit = readableBytes(killedAtLimitBytes);
  const orNode = causeByProof[proof] === 'limit' ? '' : ' or on a full node';
  if (isLimitRaised)
    return {
      cause: ` at an earlier limit of ${limit}${orNode}, and not since the limit was raised`,
      remedy: '',
    };
  return {
    cause: ` at its limit of ${limit}${orNode}`,
    remedy:
      causeByProof[proof] === 'limit'
        ? 'raise the limit, because it cut off the peak; '
        : 'raise the limit, unless evictrank evictions --kills shows that the node ran out of memory; ',
  };
}

/** For a workload whose patch would leave a limit at which it was killed. Undefined for others. */
export function keptLimitText(workload: SizedWorkload): string | undefined {
  const { containers, podLevel, isLimitRaised, areKillsFixed, recommendation, leak } = workload;
  const limitBytes = killedNeedBytes(workload);
  if (limitBytes === undefined || isLimitRaised || areKillsFixed) return undefined;
  const parts = podLevel ? [podLevel] : containers;
  if (parts.some((one) => (one.recommendedLimitBytes ?? 0) > (one.limitBytes ?? 0))) return undefined;
  const remedy =
    leak !== undefined
      ? 'fix its leak'
      : recommendation.requestBytes !== undefined && parts.some(({ isLimitHeld }) => isLimitHeld)
        ? `it needs ${formatMebibytes(recommendation.requestBytes)} per pod: add --raise-limits`
        : 'raise it by hand';
  return `${formatMebibytes(limitBytes)}; ${remedy}`;
}
