/** The nearest danger of a pod and of a node, as API, command line and page show it. */
import { z } from 'zod';
import {
  comparableDistance,
  dangerCauses,
  dangersOn,
  nodeDanger,
  type PodDanger,
  podsInDanger,
  unitOfCause,
} from '../advice/nearest-danger.ts';
import { signalUnits } from '../advice/signal-wording.ts';
import { nodeStates } from '../ranking/signal-row.ts';
import type { FoundPod, RankedNode, RankedPod } from '../ranking/snapshot.ts';
import { answerSchemas, type Unwritten } from './schema.ts';

export const dangerCause = z
  .enum(dangerCauses)
  .describe("The signal for which the kubelet evicts, or the kind of a pod's own limit.");

const commonFields = {
  cause: dangerCause,
  state: z.enum(nodeStates).describe('Of that signal on the node. A limit that is near is tight.'),
  unit: z.enum(signalUnits),
};

const podDanger = z
  .object({
    ...commonFields,
    rank: z.int().nullable().describe('In the order of the signal; null for a limit.'),
    tied: z.boolean(),
    distance: z.number().nullable().describe('How much more can be used, at least; 0 = it can happen now.'),
  })
  .register(answerSchemas, { id: 'PodDanger' });
export type PodDangerFacts = z.infer<typeof podDanger>;

export const podDangerField = podDanger
  .nullable()
  .describe(
    'What ends the pod first at current usage; the eviction for memory if nothing is near. Null if it is never evicted, and is near no limit.',
  );

export const nodeDangerField = z
  .object({
    ...commonFields,
    distance: z.number().nullable().describe('The headroom of the signal, or what is left of the limit.'),
    pod: z
      .object({ namespace: z.string(), pod: z.string() })
      .nullable()
      .describe('Evicted first, or the one with the limit.'),
  })
  .describe('The worst signal if it is in danger, then the nearest limit of a pod, then memory.')
  .register(answerSchemas, { id: 'NodeDanger' });

export function podDangerFacts(danger: PodDanger | undefined): Unwritten<PodDangerFacts> | undefined {
  if (danger === undefined) return undefined;
  const { cause, state, rank, tied, distance } = danger;
  return { cause, state, unit: unitOfCause(cause), rank, tied, distance };
}

export function nodeDangerFacts(ranked: RankedNode): Unwritten<z.infer<typeof nodeDangerField>> {
  const { cause, state, distance, pod } = nodeDanger(ranked);
  const name = pod && { namespace: pod.namespace, pod: pod.name };
  return { cause, state, unit: unitOfCause(cause), distance, pod: name };
}

export type DangerLookup = (found: FoundPod) => PodDanger | undefined;

/** For pods of many nodes. It builds the orders of each node once. */
export function dangerLookup(): DangerLookup {
  const byNode = new Map<RankedNode, ReturnType<typeof dangersOn>>();
  return ({ node, ranked }) => {
    const dangerOf = byNode.get(node) ?? dangersOn(node);
    byNode.set(node, dangerOf);
    return dangerOf(ranked);
  };
}

/** The distance to each pod's nearest danger, for sorting. */
export function dangerDistances(nodes: readonly RankedNode[]): (ranked: RankedPod) => number | undefined {
  const others = new Map<RankedPod, number>();
  for (const { ranked, danger } of nodes.flatMap(podsInDanger)) {
    if (danger.cause !== 'memory.available') others.set(ranked, comparableDistance(danger));
  }
  return (ranked) => others.get(ranked) ?? ranked.distanceBytes ?? ranked.distanceAtMostBytes;
}
