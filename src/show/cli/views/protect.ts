import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import type { Protection } from '../../../explain/advice/planner/protection.ts';
import type { NodesNeeded, ProtectionPatch } from '../../../plan/review/protection-rollout.ts';
import { nameOf } from '../../../plan/review/review.ts';
import { patchFile } from '../../report/patch-file.ts';
import { type Column, mebibytes } from '../terminal/table.ts';

/**
 * Reports only the difference, because packing pods tightly shows what a change costs, but not how many nodes a cluster needs.
 */
function nodesText({ now, planned }: NodesNeeded): string {
  return planned > now
    ? `The new requests take the room of ${count(planned - now, 'more node')}.`
    : 'The new requests take no extra node.';
}

export function protectionNotes(
  { changes, unprotected, notes }: Protection,
  nodes: NodesNeeded | undefined,
): readonly string[] {
  return sentences(
    ...[...Map.groupBy(unprotected, ({ reason }) => reason)].map(
      ([reason, pods]) =>
        `Not protected: ${enumerate(pods.map(({ namespace, pod }) => `${namespace}/${pod}`))}. Reason: ${reason}.`,
    ),
    ...notes,
    nodes !== undefined &&
      changes.some(({ newRequestBytes }) => newRequestBytes !== undefined) &&
      nodesText(nodes),
  );
}

type Change = Protection['changes'][number];

export const changeColumns: readonly Column<Change>[] = [
  { title: 'Workload', isName: true, text: (workload) => nameOf({ workload }) },
  { title: 'Pods', align: 'right', dropOrder: 2, text: ({ replicas }) => String(replicas) },
  { title: 'Request', align: 'right', dropOrder: 3, text: ({ requestBytes }) => mebibytes(requestBytes) },
  {
    title: 'New request',
    align: 'right',
    text: ({ newRequestBytes: bytes }) => (bytes === undefined ? 'same' : mebibytes(bytes)),
  },
  { title: 'New class', text: ({ newPriorityClass }) => newPriorityClass ?? 'same' },
  { title: 'Added', align: 'right', dropOrder: 1, text: ({ addedBytes }) => mebibytes(addedBytes) },
];

/** One document for each workload, with what cannot be patched in comments. */
export function patchesText(head: readonly string[], planned: readonly ProtectionPatch[]): string {
  const sections = planned.map(({ change, patch, isByHand, limitedToBytes }) => {
    const { newRequestBytes } = change;
    const request =
      newRequestBytes === undefined ? '' : `: request ${mebibytes(newRequestBytes)} for each pod`;
    const notes = sentences(
      `${nameOf({ workload: change })}${request}${isByHand ? ', to be set by hand' : ''}`,
      limitedToBytes !== undefined &&
        `Its limits allow only ${mebibytes(limitedToBytes)}, which this patch sets. The result above needs higher limits.`,
    );
    return { notes, patch };
  });
  return patchFile(head, sections);
}
