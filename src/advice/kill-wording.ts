/** What every output says about the cause of an OOM kill, and about its remedy. */
import type { Pod } from '../cluster/pod.ts';
import { hasRole } from '../cluster/role.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { type KillCause, type KillEvidence, killCause, killProof } from '../kubelet/kill-cause.ts';
import { rollingKinds } from './commands.ts';
import { sentences } from './wording.ts';

export const killCauseNames: Readonly<Record<KillCause, string>> = {
  limit: 'its limit',
  node: 'node out of memory',
  unknown: 'limit or node',
};

export const howToTell =
  "The line with oom-kill in the node's kernel log (dmesg) shows which it was: evictrank message reads it.";

export const nodeKillRemedy =
  'Request what each pod on the node uses, so that the scheduler puts fewer there. A higher limit does not help.';

/** About the container, as "it". */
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
      return 'It has no memory limit, so the node ran out of memory.';
    case 'limit_above_node':
      return `The node ran out of memory: ${limit} is more than the node has.`;
    case 'node_report':
      return 'The node ran out of memory: its kernel reported a system OOM at that time.';
    case 'near_limit':
      return `It reached ${limit}: it used ${used} just before.`;
    case 'limit_reached':
      return `It reached ${limit}, by the kernel's record of its pod's peak.`;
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

interface KillPlace {
  readonly namespace?: string | undefined;
  readonly node?: string | undefined;
  readonly workload?: Pod['workload'] | undefined;
}

/** @param where undefined parts leave out the command that needs them. */
export function killRemedies(evidence: KillEvidence, where: KillPlace): string[] {
  const cause = killCause(evidence);
  const { workload } = where;
  const isNamed = workload !== undefined && rollingKinds.has(workload.kind) && !hasRole(workload.name);
  const object = isNamed ? ` ${workload.kind.toLowerCase()}/${workload.name}` : '';
  const review = `evictrank review --namespace ${where.namespace ?? 'NAMESPACE'}${object} --patch --raise-limits`;
  return sentences(
    cause !== 'node' &&
      `${cause === 'limit' ? 'Raise' : 'If it reached its limit, raise'} the limit or make it use less. For the amount, run ${review}.`,
    cause !== 'limit' &&
      `${cause === 'node' ? nodeKillRemedy : 'If the node ran out of memory, request what each pod on it uses.'} To find the pods over their request, run evictrank rank --node ${where.node ?? 'NODE'}.`,
  );
}
