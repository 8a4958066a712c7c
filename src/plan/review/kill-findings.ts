/** What a review says about OOM kills. */

import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { count, enumerate } from '../../base/foundation/words.ts';
import { causeByProof, type KillProof, killProof } from '../../base/kubelet/kill-cause.ts';
import { limitToSet } from '../../explain/advice/remedies/kill-fix.ts';
import { changeName } from '../../explain/advice/words/kill-wording.ts';
import { killedNeedBytes } from '../../explain/sizing/gate.ts';
import type { KilledContainer } from '../../explain/sizing/history.ts';
import { injectorOf } from '../../explain/sizing/injected-containers.ts';
import { limitAfterKill } from '../../explain/sizing/recommendation.ts';
import type { SizedWorkload } from './workload-sizing.ts';

interface KillExplanation {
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

/** Snapshots of earlier releases have no `killProof`, but the limits alone may show what caused the kills. */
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
  const { killedContainers = [], containers, isLimitRaised } = workload;
  const [first] = killedContainers;
  const proof = proofOf(workload);
  const names = killedContainers.map(({ name }) => name);
  const isNamed = names.length > 0 && (containers.length > 1 || first?.byHand !== undefined);
  const which = isNamed ? ` in ${first?.byHand === 'init' ? 'init ' : ''}container ${enumerate(names)}` : '';
  const limitBytes = first?.byHand ? first.limitBytes : workload.killedAtLimitBytes;
  if (limitBytes === undefined || proof in nodeCauses)
    return { cause: `${which}${nodeCauses[proof] ?? ''}`, remedy: '' };
  const limit = readableBytes(limitBytes);
  const orNode = causeByProof[proof] === 'limit' ? '' : ' or on a full node';
  if (first?.wantedLimitBytes !== undefined)
    return {
      cause: `${which} at its limit of ${limit}${orNode}, before the resize to ${readableBytes(first.wantedLimitBytes)} was applied`,
      remedy: 'if the resize is still pending, make room on the node; ',
    };
  if (isLimitRaised && !first?.byHand)
    return {
      cause: `${which} at an earlier limit of ${limit}${orNode}, and not since the limit was raised`,
      remedy: '',
    };
  const cause = `${which} at ${first?.byHand === 'pod_limit' ? "its pod's" : 'its'} limit of ${limit}${orNode}`;
  if (first?.byHand)
    return {
      cause,
      remedy: `raise that limit to ${formatMebibytes(limitAfterKill(limitBytes, workload.margin))} by hand; `,
    };
  return {
    cause,
    remedy:
      causeByProof[proof] === 'limit'
        ? 'raise the limit, because it cut off the peak; '
        : 'raise the limit, unless the node ran out of memory (see evictrank evictions --kills); ',
  };
}

/**
 * Names a limit at which the workload was killed and that its patch doesn't raise, with the remedy. Undefined if there is none.
 */
export function keptLimitText(workload: SizedWorkload): string | undefined {
  const { containers, podLevel, isLimitRaised, areKillsFixed, recommendation, leak, margin } = workload;
  if (recommendation.abstention === 'template_changed') return undefined;
  const raiseByHand = (bytes: number): string => `raise it to ${formatMebibytes(bytes)} by hand`;
  const byHand = workload.killedContainers?.find((one) => one.byHand && one.limitBytes);
  if (byHand?.limitBytes !== undefined)
    return `${formatMebibytes(byHand.limitBytes)} for ${byHand.byHand === 'init' ? byHand.name : 'the pod'}; ${raiseByHand(limitAfterKill(byHand.limitBytes, margin))}`;
  const limitBytes = killedNeedBytes(workload);
  if (limitBytes === undefined || isLimitRaised || areKillsFixed) return undefined;
  const parts = podLevel ? [podLevel] : containers;
  if (parts.some((one) => (one.recommendedLimitBytes ?? 0) > (one.limitBytes ?? 0))) return undefined;
  const { rolloutKills } = workload;
  const limit = `${formatMebibytes(limitBytes)}${rolloutKills ? ` since its last ${changeName(rolloutKills)}` : ''}`;
  if (leak !== undefined) return `${limit}; it keeps growing`;
  const { requestBytes: recommendedRequestBytes } = recommendation;
  if (recommendedRequestBytes !== undefined && parts.some(({ isRaiseHeld }) => isRaiseHeld))
    return `${limit}; it needs ${formatMebibytes(recommendedRequestBytes)} per pod: add --raise-limits`;
  const summary = { ...workload, recommendedRequestBytes };
  return `${limit}; ${raiseByHand(limitToSet(stillKilled(workload)?.name, limitBytes, { summary, margin }))}`;
}

/** Counts the kills for a row of the review. If they began after a rollout, it counts those, and says so. */
export function killCountText({ oomKills = 0, rolloutKills }: SizedWorkload): string {
  return rolloutKills
    ? `${count(rolloutKills.kills, 'OOM kill')} since its last ${changeName(rolloutKills)}`
    : count(oomKills, 'OOM kill');
}

/** The container that is still killed at the limit in its spec, if any. */
function stillKilled({ killedContainers }: SizedWorkload): KilledContainer | undefined {
  return killedContainers?.find(
    ({ limitBytes, isLimitRaised }) => limitBytes !== undefined && !isLimitRaised,
  );
}

/** Text such as `proxy needs 512Mi, by hand`, if the pod's recommendation doesn't show what the killed container needs. */
export function containerNeedText(workload: SizedWorkload): string | undefined {
  const { name = '', limitBytes, byHand } = stillKilled(workload) ?? {};
  if (limitBytes === undefined || (!byHand && workload.sparedBytes === undefined)) return undefined;
  const sized = workload.containers.find((one) => one.name === name);
  const isPatched = !byHand && injectorOf(name) === undefined;
  if (isPatched && sized?.recommendedLimitBytes !== undefined) return undefined;
  const amount = formatMebibytes(limitAfterKill(limitBytes, workload.margin));
  return `${byHand === 'pod_limit' ? 'the pod' : name} needs ${amount}, ${isPatched ? 'with --raise-limits' : 'by hand'}`;
}
