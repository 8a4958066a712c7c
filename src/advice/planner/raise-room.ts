/** A command that raises a request restarts pods, so it is offered only if the new pods have room. */

import { largestLike } from '../../cluster/node-supply.ts';
import { ownerText } from '../../cluster/workload.ts';
import type { FoundPod, Snapshot } from '../../ranking/snapshot.ts';
import { advisedChange, noteSentence, type PlanEntry } from '../../sizing/plan-entry.ts';
import { coveringRequestOfPod, summaryOfPod } from '../remedies/covering-request.ts';

function entryOfPod({ ranked }: FoundPod, { plan }: Snapshot): PlanEntry | undefined {
  return plan?.get(ownerText(ranked.pod));
}

/** Whether a node lacks room for the new request of the replicas that it runs now; undefined = unknown. */
function mustMove({ ranked }: FoundPod, { nodes }: Snapshot, requestBytes: number): boolean | undefined {
  const key = ownerText(ranked.pod);
  const lacksRoom = nodes.map(({ node, pods, requestsBytes }) => {
    const addedBytes = pods
      .filter(({ pod }) => pod.workload.name === ranked.pod.workload.name && ownerText(pod) === key)
      .reduce((sum, { pod }) => sum + requestBytes - (pod.requestBytes ?? 0), 0);
    if (addedBytes <= 0) return false;
    if (requestsBytes === undefined || node.allocatableBytes === undefined) return undefined;
    return requestsBytes + addedBytes > node.allocatableBytes;
  });
  if (lacksRoom.includes(true)) return true;
  return lacksRoom.includes(undefined) ? undefined : false;
}

/** The plan judges all changes together. A single raise follows its verdict, unless its pods are known to fit on their nodes. */
function decidingEntry(found: FoundPod, snapshot: Snapshot): PlanEntry | undefined {
  const entry = entryOfPod(found, snapshot);
  if (entry?.heldRaiseNote === undefined && entry?.rolloutNotes === undefined) return undefined;
  const { recommendedRequestBytes = 0 } = summaryOfPod(found.ranked, snapshot) ?? {};
  const requestBytes = Math.max(recommendedRequestBytes, coveringRequestOfPod(found.ranked, snapshot));
  return mustMove(found, snapshot, requestBytes) === false ? undefined : entry;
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
 * Checks a raise that the plan has not rehearsed. A node selector may keep a pod off larger nodes, so only nodes like its current
 * one count. The pods of a DaemonSet can't move at all.
 */
export function outgrowsNode(found: FoundPod, snapshot: Snapshot, requestBytes: number): boolean {
  const entry = entryOfPod(found, snapshot);
  if (entry !== undefined && advisedChange(entry).requestBytes !== undefined) return false;
  return found.ranked.pod.workload.kind === 'DaemonSet'
    ? mustMove(found, snapshot, requestBytes) === true
    : requestBytes > (largestLike(found.node.node) ?? Infinity);
}
