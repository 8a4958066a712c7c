/** What every output says about the cause of an OOM kill. */
import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { hourMs } from '../../../base/foundation/time.ts';
import { count, periodText } from '../../../base/foundation/words.ts';
import { type KillCause, type KillEvidence, killProof } from '../../../base/kubelet/kill-cause.ts';
import type { RolloutKills, WorkloadSummary } from '../../../rank/ranking/workload-size.ts';

export const killCauseNames: Readonly<Record<KillCause, string>> = {
  limit: 'its limit',
  node: 'node out of memory',
  unknown: 'limit or node',
};

export const howToTell =
  "The line with oom-kill in the node's kernel log (dmesg) shows which it was: evictrank message reads it.";

export const nodeKillRemedy =
  'Request what each pod on the node uses, so that the scheduler puts fewer there. A higher limit does not help.';

/** The remedy is the same for a kill and for an eviction. */
export function systemRemedy(node: string): string {
  return `Find and limit the system service on ${node} that uses the memory.`;
}

/** Only a new ReplicaSet proves a rollout. Other pods may have been resized in place. */
export function changeName({ isRollout }: RolloutKills): string {
  return isRollout ? 'rollout' : 'change';
}

/**
 * Says when the kills since a rollout began. Earlier days may have had other kills. The text has no count and no age, because it
 * is also the value of a metric's label.
 */
export function killsBeganText(
  summary: Pick<WorkloadSummary, 'rolloutKills'> | undefined,
): string | undefined {
  if (summary?.rolloutKills === undefined) return undefined;
  const { rolloutHour, firstKillMs, calmPeakBytes } = summary.rolloutKills;
  const period = (afterMs: number, beforeMs: number): string =>
    `${periodText({ after: new Date(afterMs).toISOString(), before: new Date(beforeMs).toISOString() })} UTC`;
  const rollout = period((rolloutHour - 1) * hourMs, rolloutHour * hourMs);
  const change = changeName(summary.rolloutKills);
  return `The OOM kills since its last ${change} (${rollout}) began at ${period(firstKillMs, firstKillMs)}. In the day or more before that ${change}, it had no kill, and peaked at ${readableBytes(calmPeakBytes)}.`;
}

/** A sentence on the cause of a kill, which refers to the container as "it". */
export function killSentence(evidence: KillEvidence): string {
  const { wantedLimitBytes } = evidence;
  return wantedLimitBytes === undefined
    ? causeSentence(evidence)
    : `${causeSentence(evidence)} The resize to ${readableBytes(wantedLimitBytes)} had not been applied.`;
}

function causeSentence(evidence: KillEvidence): string {
  const { limitBytes, usedBytes, isPodLimit } = evidence;
  const amount = Number.isFinite(limitBytes) ? ` of ${readableBytes(limitBytes ?? 0)}` : '';
  const limit = `${isPodLimit ? "its pod's" : 'its'} memory limit${amount}`;
  const used = usedBytes === undefined ? '' : readableBytes(usedBytes);
  switch (killProof(evidence)) {
    case 'no_limit':
      return 'The node ran out of memory: the container has no limit that it could have reached.';
    case 'limit_above_node':
      return `The node ran out of memory: ${limit} is more than the node has.`;
    case 'node_report':
      return 'The node ran out of memory: its kernel reported a system OOM at that time.';
    case 'near_limit':
      return `It reached ${limit}: it used ${used} just before.`;
    case 'limit_reached':
      return `It reached ${limit}.`;
    case 'like_earlier':
      return `It reached ${limit}, as at its previous kill. The node was not full.`;
    case 'node_had_room':
      return `It reached ${limit}: most of the node's memory was free.`;
    case 'limit_not_reached':
      return `The node ran out of memory: its pod never used more than ${readableBytes(evidence.highWaterBytes ?? 0)}, which is below ${limit}.`;
    case 'both':
      return `It reached ${limit}, or the node ran out of memory: both were nearly used up.`;
    case 'steady':
      return `It reached ${limit}, or the node ran out of memory: it was near that limit, but had stopped growing.`;
    case 'nothing':
      return evidence.mayHavePodLimit
        ? 'It has no memory limit of its own. It reached a pod-level limit, or the node ran out of memory.'
        : `It reached ${limit}, or the node ran out of memory.${used && ` Its highest sample just before was ${used}.`}`;
  }
}

/** Stands in for a number of OOM kills if the reasons of terminated containers aren't exported. */
export function failedRunsText(runs: number): string {
  return `${count(runs, 'run')} failed, reason unknown`;
}
