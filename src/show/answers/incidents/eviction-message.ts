import { z } from 'zod';
import { count } from '../../../base/foundation/words.ts';
import type { Finding } from '../../../explain/messages/findings.ts';
import { compareOrder } from '../../../explain/messages/kubelet-log.ts';
import type { PodName } from '../../../explain/messages/logged-order.ts';
import { otherCauses } from '../../../explain/messages/other-causes.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import {
  answerSchemas,
  decidedBy,
  group,
  name,
  podName,
  requestSchemas,
  sentences,
  type Unwritten,
} from '../schema.ts';

/** A log line names up to 250 pods of 64 + 253 characters. */
const longestText = 100_000;

export const evictionMessageRequest = z
  .strictObject({
    message: z.string().min(1).max(longestText),
    node: name.optional().describe('Node of a logged order; default: the node with most of its pods.'),
    cluster: name.optional(),
  })
  .describe('The message, description or events of a pod, or the log of a kubelet.')
  .register(requestSchemas, { id: 'EvictionMessageRequest' });

const adviceFields = {
  pod: z.string().nullable().describe('NAME or NAMESPACE/NAME, if the text shows it.'),
  summary: z.string(),
  reasons: sentences,
  remedies: sentences,
  caveats: sentences,
};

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

const evicted = z.object({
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
});
const order = z.object({
  kind: z.literal('ranked_pods'),
  summary: z.string(),
  pods: z.array(podName),
  resource: z.string().nullable(),
  comparison: comparison.nullable(),
});
const rejected = z.object({ kind: z.literal('rejected'), ...adviceFields });
const logged = z.object({
  kind: z.enum(['logged_eviction', 'reclaim']),
  ...adviceFields,
  resource: z.string().nullable(),
});
const otherCause = z.object({ kind: z.literal('other_cause'), cause: z.enum(otherCauses), ...adviceFields });

const messageFinding = z
  .discriminatedUnion('kind', [evicted, order, rejected, logged, otherCause])
  .register(answerSchemas, { id: 'MessageFinding' });
export type MessageFinding = z.infer<typeof messageFinding>;
const rest = { others: z.array(messageFinding).describe('What else the text shows.') };

export const evictionMessage = z
  .discriminatedUnion('kind', [
    evicted.extend(rest),
    order.extend(rest),
    z.object({ kind: z.literal('unknown'), summary: z.string() }),
    rejected.extend(rest),
    logged.extend(rest),
    otherCause.extend(rest),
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
  [first, ...others]: readonly Finding[],
  nodes: readonly RankedNode[] | undefined,
): Unwritten<EvictionMessage> {
  if (first === undefined) return unknownText;
  return { ...findingOf(first, nodes), others: others.map((one) => findingOf(one, undefined)) };
}

function findingOf(finding: Finding, nodes: readonly RankedNode[] | undefined): Unwritten<MessageFinding> {
  if (finding.kind !== 'ranked_pods') return finding;
  const { kind, pods, resource, caveats } = finding;
  const verdict = nodes && compareOrder(finding, nodes);
  const head = `The kubelet listed ${count(pods.length, 'pod')} in eviction order${resource ? ` for ${resource}` : ''}.`;
  return {
    kind,
    summary: [head, ...caveats, ...(verdict?.notes ?? [])].join(' '),
    pods: pods.map(splitName),
    resource,
    comparison: verdict?.comparison,
  };
}

function splitName(text: string): PodName {
  const [namespace = '', pod = ''] = text.split('/');
  return { namespace, pod };
}
