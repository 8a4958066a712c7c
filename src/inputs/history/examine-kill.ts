import { type KillEvidence, killCause } from '../../kubelet/kill-cause.ts';
import type { Question } from '../ask-in-parts.ts';
import { collectKillEvidence, type KilledAt } from './kill-evidence.ts';
import { collectLimitEvidence } from './limit-evidence.ts';

/** So many kills are examined at the same time. */
export const examinedAtOnce = 4;

/** All that shows the cause of a kill, in up to three queries. @throws PrometheusError */
export async function examineKill(kill: KilledAt, question: Question): Promise<KillEvidence> {
  const evidence = await collectKillEvidence(kill, question);
  const { limitBytes } = evidence;
  if (limitBytes === undefined || killCause({ ...evidence, isNodeOomReported: false }) === 'node')
    return evidence;
  return { ...evidence, ...(await collectLimitEvidence(kill, limitBytes, question)) };
}
