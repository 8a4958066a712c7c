/** A command that raises a request restarts pods, so it is offered only if the new pods have room. */

import { largestLike } from '../../cluster/node-supply.ts';
import { ownerText } from '../../cluster/workload.ts';
import type { FoundPod, Snapshot } from '../../ranking/snapshot.ts';
import { advisedChange, noteSentence, type PlanEntry } from '../../sizing/plan-entry.ts';
import { coveringRequestOfPod, summaryOfPod } from '../remedies/covering-request.ts';

function entryOfPod({ ranked }: FoundPod, { plan }: Snapshot): PlanEntry | undefined {
  return plan?.get(ownerText(ranked.pod));
}

/** Whether a node is known to lack room for the new request of the replicas that it runs now. */
function mustMove({ ranked }: FoundPod, { nodes }: Snapshot, requestBytes: number): boolean {
  const key = ownerText(ranked.pod);
  return nodes.some(({ node, pods, requestsBytes = 0 }) => {
    const addedBytes = pods
      .filter(({ pod }) => pod.workload.name === ranked.pod.workload.name && ownerText(pod) === key)
      .reduce((sum, { pod }) => sum + requestBytes - (pod.requestBytes ?? 0), 0);
    return addedBytes > 0 && requestsBytes + addedBytes > (node.allocatableBytes ?? Infinity);
  });
}

/** The plan judges all changes together. A single raise depends on its verdict only if some of its pods must move. */
function decidingEntry(found: FoundPod, snapshot: Snapshot): PlanEntry | undefined {
  const entry = entryOfPod(found, snapshot);
  if (entry?.heldRaiseNote === undefined && entry?.rolloutNotes === undefined) return undefined;
  const { recommendedRequestBytes = 0 } = summaryOfPod(found.ranked, snapshot) ?? {};
  const requestBytes = Math.max(recommendedRequestBytes, coveringRequestOfPod(found.ranked, snapshot));
  return mustMove(found, snapshot, requestBytes) ? entry : undefined;
}

/** Returns the plan's reason if there is no room for a raise of the pod's workload. */
export function heldRaiseText(found: FoundPod, snapshot: Snapshot): string | undefined {
  const note = decidingEntry(found, snapshot)?.heldRaiseNote;
  return note && noteSentence(note);
}

/** Returns what the rollout of a raise needs, as sentences. */
export function rolloutWarnings(found: FoundPod, snapshot: Snapshot): readonly string[] {
  return decidingEntry(found, snapshot)?.rolloutNotes?.map(noteSentence) ?? [];
}

/**
 * Replaces the rehearsal where there is none. Nothing then shows that a pod may run on a larger node than those like its own,
 * and the pods of a DaemonSet can't move at all.
 */
export function outgrowsNode(found: FoundPod, snapshot: Snapshot, requestBytes: number): boolean {
  const entry = entryOfPod(found, snapshot);
  if (entry !== undefined && advisedChange(entry).requestBytes !== undefined) return false;
  return found.ranked.pod.workload.kind === 'DaemonSet'
    ? mustMove(found, snapshot, requestBytes)
    : requestBytes > (largestLike(found.node.node) ?? Infinity);
}
