/** What a review says about OOM kills. */
import { formatMebibytes, readableBytes } from '../foundation/byte-text.ts';
import { type KillProof, killProof } from '../kubelet/kill-cause.ts';
import { killedNeedBytes } from '../sizing/gate.ts';
import type { SizedWorkload } from './workload-sizing.ts';

export interface KillExplanation {
  /** Completes "killed once…". */
  readonly cause: string;
  /** Precedes the advice about the request; may be empty. */
  readonly remedy: string;
}

/** A review has the peak of the window instead of the samples before each kill. */
function proofOf(workload: SizedWorkload): KillProof {
  const { containers, killedAtLimitBytes, limitBytes, hourly, largestNodeBytes } = workload;
  const isUnlimited = containers.length > 0 && containers.every((one) => one.limitBytes === undefined);
  // The peak of a pod says nothing about one of its several containers.
  const isAlone = containers.length === 1 || (containers.length === 0 && limitBytes === killedAtLimitBytes);
  const killed = containers.filter((one) => one.limitBytes === killedAtLimitBytes);
  return killProof({
    limitBytes: killedAtLimitBytes ?? workload.podLevel?.limitBytes ?? (isUnlimited ? Infinity : undefined),
    usedBytes: isAlone ? hourly?.peakBytes : killed.length === 1 ? killed[0]?.peakBytes : undefined,
    nodeCapacityBytes: largestNodeBytes,
  });
}

export function explainKills(workload: SizedWorkload): KillExplanation {
  const { killedAtLimitBytes, isLimitRaised } = workload;
  const proof = proofOf(workload);
  if (proof === 'no_limit')
    return { cause: ' without a limit, because its node ran out of memory', remedy: '' };
  if (killedAtLimitBytes === undefined) return { cause: '', remedy: '' };
  const limit = readableBytes(killedAtLimitBytes);
  if (proof === 'limit_above_node')
    return { cause: `, because its node ran out of memory before its limit of ${limit}`, remedy: '' };
  const orNode = proof === 'near_limit' ? '' : ' or on a full node';
  if (isLimitRaised)
    return {
      cause: ` at an earlier limit of ${limit}${orNode}, and not since the limit was raised`,
      remedy: '',
    };
  return {
    cause: ` at its limit of ${limit}${orNode}`,
    remedy:
      proof === 'near_limit'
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
