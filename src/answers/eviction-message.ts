import { z } from 'zod';
import {
  type EvictionMeaning,
  explainEvictionMessage,
  explainRankedPods,
} from '../advice/eviction-message.ts';
import { compareLoggedOrder, type PodName } from '../advice/logged-order.ts';
import { count } from '../advice/wording.ts';
import { QuantityError } from '../foundation/quantity.ts';
import { HttpProblem } from '../service/problem-details.ts';
import { findNode, operation } from '../service/routes/operation.ts';
import { answerSchemas, decidedBy, group, name, requestSchemas, sentences } from './schema.ts';

/** A log line names up to 250 pods of 64 + 253 characters. */
const longestText = 100_000;

const request = z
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

const evictionMessage = z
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

/** Also answers before the first refresh, because only the comparison needs data. */
export const explainMessage = operation({
  id: 'explainEvictionMessage',
  method: 'post',
  path: '/api/v1/eviction-messages',
  summary: 'Explain an eviction message, or compare a logged order with the predicted one',
  body: request,
  answer: evictionMessage,
  problems: [404],
  answerTo({ message, node, cluster }, deps) {
    const { snapshot } = deps.state();
    const nodes =
      snapshot !== undefined && node !== undefined
        ? [findNode(snapshot, node, cluster)]
        : snapshot?.nodes.filter((one) => cluster === undefined || one.node.cluster === cluster);
    const meaning = meaningOf(message) ?? unknownText;
    if (meaning.kind !== 'ranked_pods') return meaning;
    const verdict = nodes && compareLoggedOrder(meaning.pods, nodes);
    const head = `The kubelet listed ${count(meaning.pods.length, 'pod')} in eviction order.`;
    return {
      kind: meaning.kind,
      summary: [head, ...(verdict?.notes ?? [])].join(' '),
      pods: meaning.pods.map(splitName),
      comparison: verdict?.comparison,
    };
  },
});

/** @throws HttpProblem 400 */
function meaningOf(message: string): EvictionMeaning | undefined {
  try {
    return explainRankedPods(message) ?? explainEvictionMessage(message);
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    throw new HttpProblem(400, 'Bad body', `message: an amount in it is not a quantity (${error.message})`);
  }
}

function splitName(text: string): PodName {
  const [namespace = '', pod = ''] = text.split('/');
  return { namespace, pod };
}
