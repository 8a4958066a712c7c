/** The capacity of pools in the API and in the review's JSON. */
import { z } from 'zod';
import { type PoolVerdict, poolVerdicts } from '../cluster/pool-figures.ts';
import { answerSchemas, bytes, bytesOrNull, cluster, time } from './schema.ts';

const capacity = z.object({
  nodes: z.int(),
  allocatableBytes: bytesOrNull,
  requestedBytes: bytes.describe('A lower bound if some requests are unknown.'),
  unknownRequests: z.int().describe('Pods whose request is unknown.'),
  usageBytes: bytesOrNull.describe('Of the pods on the nodes that report it.'),
  plannedBytes: bytesOrNull.describe('Requested with the patches of the plan.'),
  peakRatio: z
    .number()
    .nullable()
    .describe('The highest usage at one time, divided by what was allocatable then.'),
  peakAccuracy: z.enum(['measured', 'estimated', 'at_least']).nullable(),
  spareNodes: z
    .int()
    .nullable()
    .describe('At most 10. Null if nodes are added on demand, no pod can move, or taints are unread.'),
  plannedSpareNodes: z.int().nullable(),
  evictions: z.int().nullable().describe('Known evictions for memory in the window.'),
  fillsFirst: z.enum(['memory', 'cpu', 'pods', 'devices']).nullable(),
  isAutoscaled: z.boolean().describe('True if nodes are known to be added on demand.'),
  verdict: z.enum(Object.keys(poolVerdicts) as PoolVerdict[]).nullable(),
});

export const poolList = z
  .object({
    evaluatedAt: time,
    windowSeconds: z.number(),
    capacity: z
      .array(capacity.extend({ cluster, pools: z.array(capacity.extend({ pool: z.string() })) }))
      .nullable()
      .describe(
        'For each cluster, its pools and their sums without the reserved pools. Null until it is computed.',
      ),
  })
  .register(answerSchemas, { id: 'PoolList' });

export type PoolList = z.infer<typeof poolList>;
export type CapacityFields = z.infer<typeof capacity>;
