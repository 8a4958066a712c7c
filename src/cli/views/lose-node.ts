import type { loseNodes } from '../../advice/node-loss.ts';
import { count, enumerate, sentences } from '../../advice/wording.ts';
import { type Answer, findingFormats } from '../terminal/output.ts';
import { type Column, mebibytes } from '../terminal/table.ts';

type Loss = ReturnType<typeof loseNodes>;

const namesOf = (pods: Loss['pending']): string =>
  enumerate(pods.map(({ namespace, pod, priority }) => `${namespace}/${pod} (${priority})`));

/** Of the nodes on which pods start. */
export const hostColumns: readonly Column<Loss['hosts'][number]>[] = [
  { title: 'NODE', text: ({ node }) => node },
  { title: 'NEW PODS', align: 'right', text: ({ arrived }) => String(arrived) },
  { title: 'FIRST RANK', align: 'right', text: ({ rank }) => String(rank ?? 'never evicted') },
  { title: 'HEADROOM', align: 'right', text: ({ headroomBytes }) => mebibytes(headroomBytes) },
  { title: 'EVICTED (PRIORITY)', text: ({ evicted }) => namesOf(evicted) },
];

/** Limits of the estimate. */
export function estimateNotes({
  unknownNodes,
  leftOut,
  hosts,
}: Pick<Loss, 'unknownNodes' | 'leftOut' | 'hosts'>): readonly string[] {
  const exhausted = hosts.filter(({ isOutOfMemory }) => isOutOfMemory).map(({ node }) => node);
  return sentences(
    exhausted.length > 0 &&
      `Memory would run out on ${enumerate(exhausted)}. Without a hard memory threshold, the OOM killer acts there instead of the kubelet.`,
    unknownNodes.length > 0 &&
      `No pods are placed on ${enumerate(unknownNodes)}, because memory data is missing there.`,
    leftOut,
  );
}

export function lossFinding(loss: Loss): Answer {
  const { lost, moved, pending, ended, hosts } = loss;
  const evicted = hosts.reduce((sum, host) => sum + host.evicted.length, 0);
  const elsewhere =
    moved === 0
      ? 'no pod starts on another node'
      : `${count(moved, 'pod')} would start on ${count(hosts.length, 'other node')}, and ${evicted === 0 ? 'no pod' : count(evicted, 'pod')} would be evicted there`;
  return findingFormats({
    head: `Without ${enumerate(lost)}, ${elsewhere}.`,
    notes: sentences(
      pending.length > 0 &&
        `${count(pending.length, 'pod')} would fit on no node (priority): ${namesOf(pending)}.`,
      ended.length > 0 && `Lost, because no controller recreates them: ${namesOf(ended)}.`,
      ...estimateNotes(loss),
    ),
    columns: hostColumns,
    rows: hosts,
  });
}
