/** The capacity of pools in the API and in the review's JSON. */

import { z } from 'zod';
import {
  keepReasons,
  type PoolVerdict,
  poolVerdicts,
  removalLimitKinds,
  spareLimitKinds,
} from '../../../rank/cluster/pools/pool-figures.ts';
import { answerSchemas, bytes, bytesOrNull, cluster, sentences, time, type Unwritten } from '../schema.ts';
import { planTotals, savingRows } from '../workloads/plan.ts';

const capacity = z.object({
  nodes: z.int(),
  cordonedNodes: z.int().nullable().describe('They are part of `nodes`, but take no pods.'),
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
  peakRequestedRatio: z
    .number()
    .nullable()
    .describe(
      'The highest share of the allocatable memory that was requested in the window. A lowered request counts with its new amount, and the share is never higher than it was measured.',
    ),
  busiest: z
    .object({ at: time, nodes: z.int(), allocatableBytes: bytes, requestedBytes: bytes, usageBytes: bytes })
    .nullable()
    .describe('The moment of the window at which requests and usage together were highest.'),
  since: time.nullable().describe('When the history begins, if it is shorter than the window.'),
  spareNodes: z
    .int()
    .nullable()
    .describe(
      'Nodes that can be lost at once, now and at the busiest time. At most 10. If it is null, `spareLimit` says why.',
    ),
  plannedSpareNodes: z.int().nullable(),
  spareNodesNow: z.int().nullable().describe('The same for the present alone, as the alert counts them.'),
  plannedSpareNodesNow: z.int().nullable(),
  spareLimit: z
    .object({
      kind: z.enum(spareLimitKinds),
      resource: z.string().nullable().describe('The device that would run out.'),
      node: z.string().nullable().describe('The node that would be overloaded.'),
    })
    .nullable()
    .describe('Why no more nodes are spare, or why they are not counted.'),
  evictions: z.int().nullable().describe('Known evictions for memory in the window.'),
  fillsFirst: z.enum(['memory', 'cpu', 'pods', 'devices']).nullable(),
  isAutoscaled: z.boolean().describe('True if nodes are known to be added on demand.'),
  verdict: z.enum(Object.keys(poolVerdicts) as PoolVerdict[]).nullable(),
});

const week = z
  .object({
    startsAt: time,
    stepSeconds: z.number(),
    allocatableBytes: z.array(bytesOrNull),
    requestedBytes: z.array(bytesOrNull),
    usageBytes: z.array(bytesOrNull),
  })
  .describe('The busiest moment of each step of the window, oldest first.');

const pool = capacity.extend({
  pool: z.string(),
  advice: z.string().nullable().describe('What the pool can give up or needs, for people.'),
  isGuessed: z.boolean().describe('True if no label names the pool, so that it may be several pools.'),
  week: week.nullable(),
  removableNodes: z
    .array(z.string())
    .describe(
      "Nodes that can be removed at today's requests, so that the pool still survives a failure. Drain them, in this order, only if the cluster has `drainCommands`. Otherwise they may hold data that series don't show, so use only their number.",
    ),
  removableNodesAfterPlan: z
    .array(z.string())
    .describe('Up to these nodes can be removed once the plan is rolled out, including `removableNodes`.'),
  drainedNodes: z
    .array(z.string())
    .describe(
      'The cordoned nodes of a fixed pool that have only DaemonSets and static pods. They are no room, and are not offered again. Do not delete those in `keptNodes`.',
    ),
  keptNodes: z
    .array(
      z.object({
        node: z.string(),
        holder: z
          .string()
          .describe(
            'The pod that keeps the node, as `namespace/name`. For `unused_volume` and `volume_server`, it is the claim, and for `protected_node`, the node.',
          ),
        reason: z.enum(keepReasons),
      }),
    )
    .describe('Nodes that must stay. If no removal was rehearsed, only drained nodes are listed.'),
  removalLimit: z
    .object({ kind: z.enum(removalLimitKinds), reason: z.string().describe('The same for people.') })
    .describe('Why no more nodes can be removed.'),
  checkCommand: z
    .string()
    .nullable()
    .describe(
      'Checks the drain of the first 20 removable nodes against the affinities and volumes in the cluster, without a further failure.',
    ),
});

const clusterCapacity = capacity.extend({
  cluster,
  summary: sentences.describe('Whether there is enough memory and where nodes can be removed, for people.'),
  removalNote: z
    .string()
    .nullable()
    .describe('What was not checked about the removable nodes, and how to remove them, for people.'),
  namingCommand: z
    .string()
    .nullable()
    .describe('The review that names the removable nodes, if this answer has not read the Kubernetes API.'),
  drainCommands: z
    .array(z.string())
    .describe(
      'Commands that cordon up to 20 removable nodes of one pool, and drain the first. Empty without the Kubernetes API.',
    ),
  tightestPool: z.string().nullable().describe('The pool that limits `spareNodes`.'),
  podsWaitingForMemory: z
    .int()
    .nullable()
    .describe('Pods that have been Pending for ten minutes, and request more than any node has left.'),
  waitingPods: z
    .array(z.string())
    .nullable()
    .describe('All pods that have had no node for ten minutes, as `namespace/name`.'),
  pools: z.array(pool),
});

export const poolList = z
  .object({
    evaluatedAt: time,
    windowSeconds: z.number(),
    capacity: z
      .array(clusterCapacity)
      .nullable()
      .describe(
        'For each cluster, its pools and their sums without the reserved pools. Null until it is computed.',
      ),
    summary: z
      .string()
      .optional()
      .describe('For several clusters: how many of all their nodes can be removed.'),
    plan: planTotals
      .extend({
        workloads: z.int().describe('All workloads with pods.'),
        savings: savingRows,
        decisions: z.int().describe('Workloads with an open decision.'),
        headline: z.string().describe('The totals, for people.'),
      })
      .nullable()
      .describe('What the patches of all workloads do. Null while the service has no plan.'),
  })
  .register(answerSchemas, { id: 'PoolList' });

export type PoolList = z.infer<typeof poolList>;
export type Clusters = Unwritten<z.infer<typeof clusterCapacity>[]>;
export type PoolWeek = Unwritten<z.infer<typeof week>>;
export type CapacityFields = z.infer<typeof capacity>;
