import { z } from 'zod';
import type { EvictionMeaning } from '../advice/eviction-message.ts';
import { compareLoggedOrder, type PodName } from '../advice/logged-order.ts';
import { count } from '../advice/wording.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import {
  answerSchemas,
  decidedBy,
  group,
  name,
  requestSchemas,
  sentences,
  type Unwritten,
} from './schema.ts';

/** A log line names up to 250 pods of 64 + 253 characters. */
const longestText = 100_000;

export const evictionMessageRequest = z
  .strictObject({
    message: z.string().min(1).max(longestText),
    node: name.optional().describe('Node of a logged order; default: the node with most of its pods.'),
    cluster: name.optional(),
  })
  .describe('The message of an evicted pod, or the line "pods ranked for eviction" of a kubelet.')
  .register(requestSchemas, { id: 'EvictionMessageRequest' });

const podName = z.object({ namespace: z.string(), pod: z.string() });
const adviceFields = { summary: z.string(), reasons: sentences, remedies: sentences, caveats: sentences };

const comparison = z.object({
  cluster: z.string().nullable(),
  node: z.string(),
  compared: z.int().describe('Pods that are in the log and have a rank.'),
  agreed: z.int().describe('Pods before the first difference.'),
  parting: z
    .object({
      place: z.int(),
      kubelet: podName,
      ours: podName,
      decidedBy: decidedBy.exclude(['tie']),
      sentence: z.string(),
    })
    .nullable()
    .describe('The first difference.'),
  onlyLogged: z.array(z.string()),
  onlyRanked: z.array(z.string()),
});

export const evictionMessage = z
  .discriminatedUnion('kind', [
    z.object({
      kind: z.enum(['node_pressure', 'storage_limit']),
      ...adviceFields,
      resource: z.string().nullable(),
      threshold: z.object({ quantity: z.string(), available: z.string() }).nullable(),
      group: group.nullable().describe('null if the message does not prove it.'),
      decidedBy: decidedBy.extract(['exceeds_request', 'priority']).nullable(),
      named: z.array(
        z.object({
          what: z.enum(['pod', 'container']),
          name: z.string(),
          usage: z.string(),
          request: z.string(),
        }),
      ),
    }),
    z.object({
      kind: z.literal('ranked_pods'),
      summary: z.string(),
      pods: z.array(podName),
      comparison: comparison.nullable(),
    }),
    z.object({ kind: z.literal('unknown'), summary: z.string() }),
    z.object({ kind: z.literal('rejected'), ...adviceFields }),
  ])
  .register(answerSchemas, { id: 'EvictionMessage' });
export type EvictionMessage = z.infer<typeof evictionMessage>;

const unknownText = {
  kind: 'unknown',
  summary:
    'This is neither an eviction message ("The node was low on resource: …") nor the line "pods ranked for eviction" of a kubelet.',
} as const;

/** @param nodes those to compare a logged order with; undefined if there is no data. */
export function evictionMessageOf(
  meaning: EvictionMeaning | undefined,
  nodes: readonly RankedNode[] | undefined,
): Unwritten<EvictionMessage> {
  if (meaning === undefined) return unknownText;
  if (meaning.kind !== 'ranked_pods') return meaning;
  const verdict = nodes && compareLoggedOrder(meaning.pods, nodes);
  const head = `The kubelet listed ${count(meaning.pods.length, 'pod')} in eviction order.`;
  return {
    kind: meaning.kind,
    summary: [head, ...(verdict?.notes ?? [])].join(' '),
    pods: meaning.pods.map(splitName),
    comparison: verdict?.comparison,
  };
}

function splitName(text: string): PodName {
  const [namespace = '', pod = ''] = text.split('/');
  return { namespace, pod };
}
