import { z } from 'zod';
import { sentences as present } from '../../../base/foundation/words.ts';
import { killCause, killCauses } from '../../../base/kubelet/kill-cause.ts';
import { howToTell, killSentence } from '../../../explain/advice/words/kill-wording.ts';
import type { Kill } from '../../../explain/incidents/kills.ts';
import { momentOf } from '../../../explain/incidents/pod-end.ts';
import { isUnchecked, type Unchecked } from '../../../rank/inputs/facts/catalogue.ts';
import { periodCaveats } from '../../../rank/inputs/facts/rows.ts';
import {
  answerSchemas,
  bytesOrNull,
  cluster,
  clusterField,
  sentences,
  time,
  type Unwritten,
  workload,
} from '../schema.ts';
import { killLead } from './kill-lead.ts';

const killRow = z.object({
  cluster,
  namespace: z.string(),
  pod: z.string(),
  container: z.string(),
  workload: workload.nullable(),
  node: z.string().nullable(),
  time: time.nullable().describe("From the pod's status, or else when Prometheus first showed the kill."),
  cause: z
    .enum(killCauses)
    .describe('limit = it reached its memory limit; node = the node ran out of memory; unknown = either.'),
  reason: z.string().describe('The cause and its evidence, as a sentence.'),
  limitBytes: bytesOrNull.describe('Its memory limit; null if it had none, or if that is unknown.'),
  usedBytes: bytesOrNull.describe('Its highest sample just before, without page cache that is known.'),
  usedAt: time.optional().describe('The time of that sample, at which its node still shows the usage.'),
});
export type KillRow = z.infer<typeof killRow>;

export const killList = z
  .object({
    kills: z.array(killRow).describe('Newest first.'),
    lead: killLead.optional().describe('From the API, if a name was given and it has kills.'),
    isCollected: z
      .boolean()
      .describe('False if the series that show kills are missing. An empty list then proves nothing.'),
    dataSeconds: z
      .number()
      .optional()
      .describe('From the API: the length of the data, if that is shorter than the period.'),
    caveats: sentences.describe('What can be missed, and how to tell an unknown cause.'),
  })
  .register(answerSchemas, { id: 'KillList' });
export type KillList = z.infer<typeof killList>;

export function killRowOf(end: Kill): Unwritten<KillRow> {
  const { namespace, name: pod, container, workload, node, kill } = end;
  const atMs = momentOf(end);
  return {
    ...clusterField(end.cluster),
    namespace,
    pod,
    container,
    workload,
    node,
    time: atMs === undefined ? undefined : new Date(atMs).toISOString(),
    cause: killCause(kill),
    reason: killSentence(kill),
    limitBytes: Number.isFinite(kill.limitBytes) ? kill.limitBytes : undefined,
    usedBytes: kill.usedBytes,
    ...(kill.usedAtMs && { usedAt: new Date(kill.usedAtMs).toISOString() }),
  };
}

export function killListOf(
  kills: readonly Kill[],
  caveats: readonly string[],
  unchecked: readonly Unchecked[] = [],
): Unwritten<KillList> {
  const isUnsure = kills.some(({ kill }) => killCause(kill) === 'unknown');
  return {
    kills: kills.map(killRowOf),
    isCollected: !isUnchecked(unchecked, 'oom_kills') && !isUnchecked(unchecked, 'sidecar_kills'),
    caveats: present(
      ...periodCaveats(unchecked),
      ...caveats,
      isUnsure && `Some kills may be due to the limit or the node. ${howToTell}`,
    ),
  };
}
