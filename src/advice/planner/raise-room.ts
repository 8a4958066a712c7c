/** A command that raises a request restarts pods, so it is offered only if the new pods have room. */
import { largestLike } from '../../cluster/node-supply.ts';
import { ownerText } from '../../cluster/workload.ts';
import type { FoundPod, Snapshot } from '../../ranking/snapshot.ts';
import { advisedChange, noteSentence, type PlanEntry } from '../../sizing/plan-entry.ts';

function entryOfPod({ ranked }: FoundPod, { plan }: Snapshot): PlanEntry | undefined {
  return plan?.get(ownerText(ranked.pod));
}

/** Returns the plan's reason if its rehearsal found no room for a raise of the pod's workload. */
export function heldRaiseText(found: FoundPod, snapshot: Snapshot): string | undefined {
  const note = entryOfPod(found, snapshot)?.heldRaiseNote;
  return note && noteSentence(note);
}

/** Returns what the rollout of a raise needs, as sentences. */
export function rolloutWarnings(found: FoundPod, snapshot: Snapshot): readonly string[] {
  return entryOfPod(found, snapshot)?.rolloutNotes?.map(noteSentence) ?? [];
}

/** Without a rehearsal, nothing shows that the pod may run on a larger node than those like its own. */
export function outgrowsNode(found: FoundPod, snapshot: Snapshot, requestBytes: number): boolean {
  const entry = entryOfPod(found, snapshot);
  const isRehearsed = entry !== undefined && advisedChange(entry).requestBytes !== undefined;
  return !isRehearsed && requestBytes > (largestLike(found.node.node) ?? Infinity);
}
