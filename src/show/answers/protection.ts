import { z } from 'zod';
import { answerSchemas, bytes, bytesOrNull, sentences } from './schema.ts';

const cluster = z.string().nullable().describe('null = no cluster label is configured.');

const place = z.object({ cluster, node: z.string(), namespace: z.string(), pod: z.string() });

export const protection = z
  .object({
    summary: z.string(),
    pods: z.int().describe('Chosen pods.'),
    evictedBefore: z.int().describe('Chosen pods that would be evicted if nothing changes.'),
    evicted: z.array(place).describe('These pods, the highest priority first.'),
    evictedAfter: z.int().describe('Chosen pods that would be evicted with the changes, if no pods move.'),
    evictedInstead: z.array(place).describe('Pods that would be evicted only with the changes.'),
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
