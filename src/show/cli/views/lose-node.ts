import { count, enumerate, sentences } from '../../../base/foundation/words.ts';
import { rankText } from '../../../base/kubelet/place.ts';
import type { HostOutcome, PodSummary } from '../../../plan/placement/host-outcome.ts';
import type { NodeLoss } from '../../../plan/placement/node-loss.ts';
import type { Obstacle } from '../../../plan/placement/place-pods.ts';
import { type Answer, findingFormats } from '../terminal/output.ts';
import { type Column, mebibytes } from '../terminal/table.ts';

const namesOf = (pods: readonly PodSummary[], max?: number): string =>
  enumerate(
    pods.map(({ namespace, pod, priority }) => `${namespace}/${pod} (${priority ?? '?'})`),
    max,
  );

/** The columns of the table of nodes on which pods would start. */
export const hostColumns: readonly Column<HostOutcome>[] = [
  { title: 'NODE', isName: true, text: ({ node }) => node },
  { title: 'NEW PODS', align: 'right', text: ({ arrived }) => String(arrived) },
  { title: 'FIRST RANK', dropOrder: 1, align: 'right', text: (host) => (host.rank ? rankText(host) : '-') },
  { title: 'HEADROOM', align: 'right', text: ({ headroomBytes }) => mebibytes(headroomBytes) },
  {
    title: 'EVICTED (PRIORITY)',
    isName: true,
    text: ({ evicted }) => namesOf(evicted),
    shortText: ({ evicted }) => namesOf(evicted, 1),
  },
];

/** `insufficient cpu (3 nodes), cordon (1 node)` */
export function obstaclesText(obstacles: readonly Obstacle[]): string {
  if (obstacles.length === 0) return 'no node to choose from';
  return obstacles.map(({ reason, nodes }) => `${reason} (${count(nodes, 'node')})`).join(', ');
}

/** Pods with the same obstacles share a sentence. */
function pendingNotes(pending: NodeLoss['pending']): readonly string[] {
  const waiting = pending.filter(({ waitsForNode }) => waitsForNode);
  const stuck = Map.groupBy(
    pending.filter(({ waitsForNode }) => !waitsForNode),
    ({ obstacles }) => obstaclesText(obstacles),
  );
  return sentences(
    waiting.length > 0 &&
      `${count(waiting.length, 'pod')} would wait for a new node, because this cluster adds nodes on demand (priority): ${namesOf(waiting)}.`,
    ...[...stuck].map(
      ([obstacles, pods]) =>
        `${count(pods.length, 'pod')} would fit on no node (priority): ${namesOf(pods)}. Ruled out by: ${obstacles}.`,
    ),
  );
}

/** Returns notes about what the estimate doesn't cover. */
export function estimateNotes({
  unknownNodes,
  leftOut,
  hosts,
}: Pick<NodeLoss, 'unknownNodes' | 'leftOut' | 'hosts'>): readonly string[] {
  const exhausted = hosts.filter(({ isOutOfMemory }) => isOutOfMemory).map(({ node }) => node);
  return sentences(
    exhausted.length > 0 &&
      `Memory would run out on ${enumerate(exhausted)}. Without a hard memory threshold, the OOM killer acts there instead of the kubelet.`,
    unknownNodes.length > 0 &&
      `No pods are placed on ${enumerate(unknownNodes)}, because memory data is missing there.`,
    leftOut,
  );
}

export function lossFinding(loss: NodeLoss): Answer {
  const { lost, moved, pending, ended, hosts } = loss;
  const evicted = hosts.reduce((sum, host) => sum + host.evicted.length, 0);
  const elsewhere =
    moved === 0
      ? 'no pod starts on another node'
      : `${count(moved, 'pod')} would start on ${count(hosts.length, 'other node')}, and ${evicted === 0 ? 'no pod' : count(evicted, 'pod')} would be evicted there`;
  // People decide on a drain by this line, so it starts with the pods that would not run again.
  const harm = sentences(
    pending.length > 0 && `${count(pending.length, 'pod')} would be Pending`,
    ended.length > 0 && `${count(ended.length, 'pod')} would be lost`,
  ).join(' and ');
  const outcome = harm ? sentences(harm, moved > 0 && elsewhere).join('. ') : elsewhere;
  return findingFormats({
    head: `Without ${enumerate(lost)}, ${outcome}.`,
    notes: sentences(
      ...pendingNotes(pending),
      ended.length > 0 && `Lost, because no controller recreates them: ${namesOf(ended)}.`,
      ...estimateNotes(loss),
    ),
    columns: hostColumns,
    rows: hosts,
  });
}
