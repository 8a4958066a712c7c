import { z } from 'zod';
import { planInSteps } from '../advice/protection.ts';
import { podFilter } from '../cluster/pod.ts';
import { UsageError } from '../foundation/errors.ts';
import { finishInTurns } from '../foundation/steps.ts';
import { operation, snapshotOf } from '../service/routes/operation.ts';
import { answerSchemas, bytes, bytesInput, bytesOrNull, name, sentences } from './schema.ts';

const cluster = z.string().nullable().describe('null = no cluster label is configured.');

const place = z.object({ cluster, node: z.string(), namespace: z.string(), pod: z.string() });

const protection = z
  .object({
    summary: z.string(),
    pods: z.int().describe('Chosen pods.'),
    evictedBefore: z.int().describe('Chosen pods that would be evicted if nothing changes.'),
    evicted: z.array(place).describe('These pods, the highest priority first.'),
    unprotected: z
      .array(place.extend({ reason: z.string() }))
      .describe('Chosen pods that no change protects.'),
    changes: z.array(
      z.object({
        cluster,
        namespace: z.string(),
        kind: z.string(),
        name: z.string(),
        replicas: z.int(),
        requestBytes: bytesOrNull,
        newRequestBytes: bytesOrNull.describe('null = no change.'),
        newPriorityClass: z.string().nullable().describe('null = no change.'),
        addedBytes: bytes.describe('What all its pods request in addition.'),
      }),
    ),
    addedBytes: bytes,
    notes: sentences.describe('What it takes.'),
    reservations: z
      .array(z.object({ node: z.string(), bytes }))
      .describe('Memory that pods must free by moving away, if no request or priority is enough.'),
  })
  .register(answerSchemas, { id: 'Protection' });
export type Protection = z.infer<typeof protection>;

/** More would slow down the refreshes for a minute. */
const mostPods = 20_000;

export const getProtection = operation({
  id: 'getProtection',
  method: 'get',
  path: '/api/v1/protection',
  summary: 'Smallest changes that keep the chosen pods if a node loses memory',
  query: z.strictObject({
    namespace: name.optional(),
    workload: name.optional().describe('Such as api or Deployment/api.'),
    min_priority: z.coerce.number().int().optional(),
    loss: bytesInput({ min: 0 })
      .optional()
      .describe('Memory that any one node loses; default: its headroom and 20% of its allocatable memory.'),
  }),
  answer: protection,
  problems: [404],
  isOfSnapshotAlone: true,
  answerTo({ namespace, workload, min_priority: minPriority, loss }, deps) {
    if (namespace === undefined && workload === undefined && minPriority === undefined) {
      throw new UsageError('choose the pods to protect with namespace, workload or min_priority');
    }
    const snapshot = snapshotOf(deps);
    const isChosen = podFilter({ namespace, workload, minPriority });
    const concerned = snapshot.nodes.filter(({ pods }) => pods.some(({ pod }) => isChosen(pod)));
    if (concerned.reduce((sum, { pods }) => sum + pods.length, 0) > mostPods) {
      const remedy = 'choose fewer pods, or run evictrank protect';
      throw new UsageError(`the nodes of these pods have more than ${mostPods} pods`, { remedy });
    }
    return finishInTurns(planInSteps(snapshot, isChosen, loss));
  },
});
