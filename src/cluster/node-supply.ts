/** Today's nodes are not all possible nodes: pools scale, also from zero, and some platforms make a node for each pod. */
import { gibibyte } from '../foundation/byte-units.ts';
import { groupBy } from '../foundation/maps.ts';
import type { Node, PastNodes } from './cluster.ts';

/** A node of the window, and the hours in which it existed. */
export interface NodeLife {
  readonly cluster: string | undefined;
  readonly allocatableBytes: number;
  readonly firstHour: number;
  readonly lastHour: number;
}

export type PastNodesLookup = (cluster: string | undefined) => PastNodes | undefined;

/** An upgrade replaces nodes with ones that stay, and may add one for its duration. */
const leastPassingNodes = 2;

/** The result is undefined for a cluster that still has all its nodes. */
export function pastNodesLookup(lives: Iterable<NodeLife>): PastNodesLookup {
  const clusters = [...groupBy([...lives], ({ cluster }) => cluster ?? '')];
  const found = new Map(clusters.map(([cluster, own]) => [cluster, summarize(own)]));
  return (cluster) => found.get(cluster ?? '');
}

function summarize(lives: readonly NodeLife[]): PastNodes | undefined {
  const first = lives.reduce((hour, { firstHour }) => Math.min(hour, firstHour), Infinity);
  const last = lives.reduce((hour, { lastHour }) => Math.max(hour, lastHour), 0);
  const gone = lives.filter(({ lastHour }) => lastHour < last);
  if (gone.length === 0) return undefined;
  const passing = gone.filter(({ firstHour }) => firstHour > first);
  const largestOf = (some: readonly NodeLife[]): number =>
    some.reduce((most, { allocatableBytes }) => Math.max(most, allocatableBytes), 0);
  return {
    largestBytes: largestOf(gone),
    largestPassingBytes: largestOf(passing),
    // The last hour may be too young to have a sample of each node.
    comeAndGo: passing.filter(({ lastHour }) => lastHour < last - 1).length >= leastPassingNodes,
  };
}

/** The largest pod of Fargate on EKS. */
export const largestNodeForPodBytes = 120 * gibibyte;

/** Whether the node was sized for its only pod, so that another request gets another node. */
export function isMadeForPod({ name, restrictions }: Pick<Node, 'name' | 'restrictions'>): boolean {
  return (
    name.startsWith('fargate-') ||
    (restrictions?.taints ?? []).some(
      ({ key, value }) => key === 'eks.amazonaws.com/compute-type' && value === 'fargate',
    )
  );
}

/** Whether a pod that is like those on this node, and fits nowhere, waits for a new node. */
export function isAddedOnDemand(node: Pick<Node, 'name' | 'restrictions' | 'pastNodes'>): boolean {
  return node.pastNodes?.comeAndGo === true || isMadeForPod(node);
}

/** The allocatable memory of this node, or of a larger one that a pod can get in its place. */
export function largestLike(node: Omit<Node, 'pods'>): number | undefined {
  if (isMadeForPod(node)) return largestNodeForPodBytes;
  return node.allocatableBytes && Math.max(node.allocatableBytes, node.pastNodes?.largestPassingBytes ?? 0);
}
