/** What it takes to apply a protection plan: patches and nodes. */

import { workloadText } from '../cluster/workload.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import type { Protection } from './protection.ts';
import { raiseRequestTo } from './request-change.ts';
import { estimateNodes } from './review/nodes-needed.ts';
import { groupPods } from './review/review.ts';
import type { ReviewFacts } from './review/workload-sizing.ts';
import { type WorkloadPatch, workloadPatch } from './workload-patch.ts';

export interface ProtectionPatch {
  readonly change: Protection['changes'][number];
  readonly patch: WorkloadPatch | undefined;
  /** Whether some or all of the change is missing from the patch. */
  readonly isByHand: boolean;
}

export interface NodesNeeded {
  readonly now: number;
  readonly planned: number;
}

export function protectionPatches(
  { changes }: Protection,
  { nodes }: Snapshot,
  facts: ReviewFacts,
): readonly ProtectionPatch[] {
  const podsOf = groupPods(nodes);
  return changes.map((change) => {
    const { newRequestBytes, newPriorityClass } = change;
    const spec = podsOf
      .get(workloadText(change))
      ?.map(({ pod }) => facts.specOf(pod))
      .find(Boolean);
    const raised = newRequestBytes && spec ? raiseRequestTo(spec, newRequestBytes) : undefined;
    const patch = workloadPatch(change, {
      ...(newPriorityClass === undefined ? {} : { priorityClassName: newPriorityClass }),
      ...raised?.patch,
    });
    const isByHand = patch === undefined || (newRequestBytes !== undefined && raised === undefined);
    return { change, patch, isByHand };
  });
}

/** Undefined if it cannot be estimated. */
export function nodesNeeded(
  { changes }: Protection,
  { nodes }: Snapshot,
  facts: ReviewFacts,
): NodesNeeded | undefined {
  const podsOf = groupPods(nodes);
  const workloads = changes.map((change) => ({
    pods: podsOf.get(workloadText(change)) ?? [],
    recommendation: { requestBytes: change.newRequestBytes },
  }));
  const estimate = estimateNodes(nodes, workloads, facts);
  if ('unknown' in estimate) return undefined;
  return { now: estimate.now.nodes, planned: estimate.recommended.nodes };
}
