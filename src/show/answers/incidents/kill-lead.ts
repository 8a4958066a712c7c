/** What the command and the page say first about the OOM kills of a pod or workload. */
import { z } from 'zod';
import { formatMoment } from '../../../base/foundation/time.ts';
import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { killCause } from '../../../base/kubelet/kill-cause.ts';
import { type KillSizing, killFix } from '../../../explain/advice/remedies/kill-fix.ts';
import { killCauseNames, killSentence, killsBeganText } from '../../../explain/advice/words/kill-wording.ts';
import { momentOf, type PodEnd } from '../../../explain/incidents/pod-end.ts';
import { clusterNames } from '../../../rank/cluster/names/names.ts';

export const killLead = z.object({
  reason: z.string().describe('Follows OOM-KILLED and a colon: the container, how often, and when last.'),
  cause: z.string().describe('Of the last kill.'),
  fix: z.string().describe('What ends the kills, with the amount to set.'),
});
export type KillLead = z.infer<typeof killLead>;

export interface KillsOfSubject {
  /** Newest first. */
  readonly kills: readonly PodEnd[];
  /** False if only the last kill of each container is known. */
  readonly isComplete: boolean;
}

export function killLeadOf(
  last: PodEnd,
  { kills: all, isComplete }: KillsOfSubject,
  sizing: KillSizing,
): KillLead {
  // The fix is sized for one cluster, so the kills of the others are only mentioned.
  const kills = all.filter(({ cluster }) => cluster === last.cluster);
  const otherClusters = clusterNames(all).filter((cluster) => cluster !== last.cluster);
  const containerKills = kills.filter(({ container }) => container === last.container);
  const times = `${isComplete ? '' : 'at least '}${containerKills.length <= 1 ? 'once' : `${containerKills.length} times`}`;
  const atMs = momentOf(last);
  const when = atMs === undefined ? '' : `, ${times === 'once' ? '' : 'last '}at ${formatMoment(atMs)}`;
  const others = new Set(
    kills.flatMap(({ container = '' }) => (container === last.container ? [] : container)),
  );
  const causes = [...Map.groupBy(containerKills, ({ kill = {} }) => killCauseNames[killCause(kill)])].map(
    ([cause, same]) => `${cause} (${same.length})`,
  );
  return {
    reason: `${last.container === undefined ? 'a container' : `container ${last.container}`}, ${times}${when}.`,
    cause: sentences(
      killSentence(last.kill ?? {}),
      last.shortage?.sentence,
      causes.length > 1 && `All causes: ${causes.join(', ')}.`,
      others.size > 0 && `Also killed: ${[...others].join(', ')}.`,
      otherClusters.length > 0 &&
        `This is about ${last.cluster}. It was also killed in ${enumerate(otherClusters)}.`,
      killsBeganText(sizing.summary),
    ).join(' '),
    fix: killFix(last, sizing),
  };
}
