/**
 * Computes the field `danger` of pods and nodes, and the matching gauges. Each reports the
 * nearest threat, or the eviction for memory if there is no threat.
 */

import { z } from 'zod';
import { seal } from '../../../base/foundation/sealed.ts';
import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { memoryDistance } from '../../../base/kubelet/distance.ts';
import { rankFields } from '../../../base/kubelet/place.ts';
import { judgeNode } from '../../../explain/advice/threats/judge-node.ts';
import { judgePod, judgePods } from '../../../explain/advice/threats/judge-pod.ts';
import {
  nearestFirst,
  type PodThreat,
  type ThreatCause,
  threatCauses,
  unitOfCause,
} from '../../../explain/advice/threats/threat.ts';
import { signalUnits } from '../../../explain/advice/words/signal-wording.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { FoundPod, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import {
  type NodeState,
  nextPodOf,
  nodeStates,
  type RowSignal,
  rowOf,
} from '../../../rank/ranking/signal-row.ts';
import { certainlyFirst } from '../../../rank/ranking/uncertain-order.ts';
import { worstSignal } from '../../../rank/ranking/worst-signal.ts';
import { answerSchemas, rankShape, sealed, type Unwritten } from '../schema.ts';

export const dangerCause = z
  .enum(threatCauses)
  .describe("The signal for which the kubelet evicts, or the kind of a pod's own limit.");

const commonFields = {
  cause: dangerCause,
  state: z.enum(nodeStates).describe('Of that signal on the node. A limit that is near is tight.'),
  unit: z.enum(signalUnits),
};

const podDangerSchema = z
  .object({
    ...commonFields,
    ...rankShape('In the order of the signal; null for a limit.'),
    tied: z.boolean(),
    distance: sealed(
      z.number().nullable().describe('How much more can be used, at least; 0 = it can happen now.'),
    ),
  })
  .register(answerSchemas, { id: 'PodDanger' });
export type PodDangerFacts = z.infer<typeof podDangerSchema>;

export const podDangerField = podDangerSchema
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

type PodDanger = Pick<PodThreat, 'cause' | 'state' | 'rank' | 'tied' | 'distance'>;

export interface PodInDanger {
  readonly ranked: RankedPod;
  readonly danger: PodThreat;
}

export interface NodeDanger {
  readonly cause: ThreatCause;
  readonly state: NodeState;
  /** The headroom of the signal, negative if its threshold is met; or what is left of the limit. */
  readonly distance: number | undefined;
  /** The pod that is evicted first, or that has the limit. */
  readonly pod: Pod | undefined;
}

/** The field `danger` covers only evictions and limits, so this skips a signal without a threshold, which evicts nothing. */
function reportedThreat(node: RankedNode, threats: readonly PodThreat[]): PodThreat | undefined {
  return threats.find(({ ofNode }) => ofNode === undefined || !rowOf(node, ofNode.cause).isOff);
}

/** Undefined for a pod that is never evicted, and is not near a limit. */
export function podDanger(found: FoundPod): PodDanger | undefined {
  const { ranked, node } = found;
  const threat = reportedThreat(node, judgePod(found));
  const { state, isOff } = rowOf(node, 'memory.available');
  if (threat !== undefined || isOff || isCriticalPod(ranked.pod)) return threat;
  const { rank, tied } = ranked.now;
  return {
    cause: 'memory.available',
    state,
    rank,
    tied,
    distance: memoryDistance(ranked).atLeast,
  };
}

/** The pods whose node has a signal in danger, or that are near a limit. */
export function podsInDanger(node: RankedNode): PodInDanger[] {
  return [...judgePods(node)].flatMap(([ranked, threats]) => {
    const danger = reportedThreat(node, threats);
    return danger === undefined ? [] : [{ ranked, danger }];
  });
}

/** The worst signal if it is in danger, then the nearest limit of a pod, then memory. */
export function nearestDangerOf(node: RankedNode): NodeDanger {
  const [near] =
    judgeNode(node).length > 0 ? [] : podsInDanger(node).sort((a, b) => nearestFirst(a.danger, b.danger));
  if (near !== undefined) {
    const { cause, state, distance } = near.danger;
    return { cause, state, distance, pod: near.ranked.pod };
  }
  const { signal, state } = worstSignal(node);
  return { cause: signal, state, distance: rowOf(node, signal).headroom, pod: nextPod(node, signal) };
}

/** Reads the order for memory from the snapshot, instead of building it. */
function nextPod(node: RankedNode, signal: RowSignal): Pod | undefined {
  const row = rowOf(node, signal);
  if (signal !== 'memory.available' || row.isOff) return nextPodOf(row);
  return certainlyFirst(node.pods)?.pod;
}

export function podDangerFacts(found: FoundPod): Unwritten<PodDangerFacts> | undefined {
  const danger = podDanger(found);
  if (danger === undefined) return undefined;
  const { cause, state, rank, tied, distance } = danger;
  return { cause, state, unit: unitOfCause(cause), ...rankFields(rank), tied, distance: seal(distance) };
}

export function nodeDangerFacts(ranked: RankedNode): Unwritten<z.infer<typeof nodeDangerField>> {
  const { cause, state, distance, pod } = nearestDangerOf(ranked);
  const name = pod && { namespace: pod.namespace, pod: pod.name };
  return { cause, state, unit: unitOfCause(cause), distance, pod: name };
}
