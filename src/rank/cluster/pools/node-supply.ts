/** Today's nodes are not all possible nodes: pools scale, also from zero, and some platforms make a node for each pod. */
import { gibibyte } from '../../../base/foundation/byte-units.ts';
import { joinKey } from '../names/keys.ts';
import type { EmptyPool, Node, PastNodes } from '../nodes/cluster.ts';
import { type Lifetime, looksAutoscaled } from './on-demand.ts';
import { isMadeForPod, type NodeTraits, poolNameOf, poolTaints } from './pools.ts';

/** A node of the window, and the hours in which it existed. */
export interface NodeLife extends Lifetime {
  readonly cluster?: string | undefined;
  readonly name: string;
  readonly allocatableBytes: number;
  readonly traits?: NodeTraits | undefined;
}

const traitsOf = ({ name, traits }: NodeLife): NodeTraits => traits ?? { name, roles: [], taints: [] };
const guessedPoolOf = (life: NodeLife): string => poolNameOf({ ...traitsOf(life), label: undefined });

/** Whether some nodes have a pool label, and all others left before them, as if labels were not exported at first. */
function gotLabels(alike: readonly NodeLife[]): boolean {
  const labeledHour = alike.reduce(
    (hour, { traits, lastHour }) => (traits?.label ? Math.min(hour, lastHour) : hour),
    Infinity,
  );
  const unlabeled = alike.filter(({ traits }) => !traits?.label);
  return (
    labeledHour < Infinity &&
    unlabeled.length > 0 &&
    unlabeled.every(({ lastHour }) => lastHour < labeledHour)
  );
}

/** Returns the pool of each node. A node that left before labels were exported joins the only pool that has nodes like it. */
export function poolsOfLives(lives: readonly NodeLife[]): ReadonlyMap<NodeLife, string> {
  const pools = new Map<NodeLife, string>();
  for (const alike of Map.groupBy(lives, (life) => joinKey(life.cluster, guessedPoolOf(life))).values()) {
    const labels = new Set(alike.flatMap(({ traits }) => traits?.label || []));
    const isClear = labels.size === 1 && gotLabels(alike);
    const [onlyLabel] = isClear ? labels : [];
    for (const life of alike) pools.set(life, onlyLabel ?? poolNameOf(traitsOf(life)));
  }
  return pools;
}

export type PastNodesLookup = (node: Pick<Node, 'cluster' | 'name'>) => PastNodes | undefined;

/** Decides for each pool whether its nodes come on demand. */
export function pastNodesLookup(lives: readonly NodeLife[]): PastNodesLookup {
  const clusters = [...Map.groupBy(lives, ({ cluster }) => cluster ?? '')];
  const found = new Map(clusters.map(([cluster, clusterLives]) => [cluster, summarize(clusterLives)]));
  return ({ cluster = '', name }) => found.get(cluster)?.(name);
}

const largestOf = (lives: readonly NodeLife[]): number =>
  lives.reduce((most, { allocatableBytes }) => Math.max(most, allocatableBytes), 0);

function summarize(lives: readonly NodeLife[]): (name: string) => PastNodes | undefined {
  const first = lives.reduce((hour, { firstHour }) => Math.min(hour, firstHour), Infinity);
  const last = lives.reduce((hour, { lastHour }) => Math.max(hour, lastHour), 0);
  const gone = lives.filter(({ lastHour }) => lastHour < last);
  const pools = poolsOfLives(lives);
  // An autoscaler may choose among sizes, so without a label, the size doesn't tell pools apart here.
  const groups = Map.groupBy(lives, (life) =>
    pools.get(life) === guessedPoolOf(life)
      ? joinKey('', poolNameOf({ ...traitsOf(life), capacityBytes: undefined }))
      : (pools.get(life) ?? ''),
  );
  const scales = (group: readonly NodeLife[]): boolean =>
    group.some(({ traits }) => traits?.isOfKarpenter) || looksAutoscaled(group, { first, last });
  const known = [...groups.values()].filter(scales);
  // Nodes that came and went before labels were exported may belong to any pool with nodes like them. So all those pools count as
  // autoscaled, unless one of them is already known to scale.
  const proven = new Set(known.flat().filter(({ traits }) => traits?.label));
  const possible = [...Map.groupBy(lives, guessedPoolOf).values()].filter(
    (alike) => gotLabels(alike) && !alike.some((life) => proven.has(life)) && scales(alike),
  );
  const growing = [...known, ...possible];
  const emptyPools = growing
    .filter((poolLives) =>
      poolLives.every(
        (life) => life.lastHour < last && !life.traits?.isWindows && pools.get(life) !== 'fargate',
      ),
    )
    .map(
      (poolLives): EmptyPool => ({
        allocatableBytes: largestOf(poolLives),
        taints: poolTaints(poolLives[0]?.traits?.taints),
      }),
    );
  const fixed: PastNodes = {
    largestBytes: largestOf(gone),
    largestPassingBytes: largestOf(gone.filter(({ firstHour }) => firstHour > first)),
    comeAndGo: false,
    ...(emptyPools.length > 0 && { emptyPools }),
  };
  const onDemand = new Map(
    growing.flatMap((poolLives) => {
      const past: PastNodes = { ...fixed, comeAndGo: true, largestOfPoolBytes: largestOf(poolLives) };
      return poolLives.map(({ name }) => [name, past] as const);
    }),
  );
  const others = gone.length > 0 ? fixed : undefined;
  return (name) => onDemand.get(name) ?? others;
}

/** The largest pod of Fargate on EKS. */
export const largestNodeForPodBytes = 120 * gibibyte;

/** Whether a pod that is like those on this node, and fits nowhere, waits for a new node. */
export function isAddedOnDemand(node: Pick<Node, 'name' | 'restrictions' | 'pastNodes'>): boolean {
  return node.pastNodes?.comeAndGo === true || isMadeForPod(node);
}

/** The allocatable memory of this node, or of a larger one that a pod can get in its place. */
export function largestLike(node: Omit<Node, 'pods'>): number | undefined {
  if (isMadeForPod(node)) return largestNodeForPodBytes;
  return node.allocatableBytes && Math.max(node.allocatableBytes, node.pastNodes?.largestPassingBytes ?? 0);
}
