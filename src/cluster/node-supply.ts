/** Today's nodes are not all possible nodes: pools scale, also from zero, and some platforms make a node for each pod. */
import { gibibyte } from '../foundation/byte-units.ts';
import { groupBy } from '../foundation/maps.ts';
import type { EmptyPool, Node, PastNodes } from './cluster.ts';
import { joinKey } from './keys.ts';
import { comeAndGo, type Lifetime } from './on-demand.ts';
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

/** The pool of each node. One that left before labels were exported joins the only pool that has nodes like it. */
export function poolsOfLives(lives: readonly NodeLife[]): ReadonlyMap<NodeLife, string> {
  const pools = new Map<NodeLife, string>();
  for (const alike of groupBy(lives, (life) => joinKey(life.cluster, guessedPoolOf(life))).values()) {
    const labels = new Set(alike.flatMap(({ traits }) => traits?.label || []));
    const labeledHour = alike.reduce(
      (hour, { traits, lastHour }) => (traits?.label ? Math.min(hour, lastHour) : hour),
      Infinity,
    );
    const isClear =
      labels.size === 1 && alike.every(({ traits, lastHour }) => traits?.label || lastHour < labeledHour);
    const [onlyLabel] = isClear ? labels : [];
    for (const life of alike) pools.set(life, onlyLabel ?? poolNameOf(traitsOf(life)));
  }
  return pools;
}

export type PastNodesLookup = (node: Pick<Node, 'cluster' | 'name'>) => PastNodes | undefined;

/** Decides for each pool whether its nodes come on demand. */
export function pastNodesLookup(lives: readonly NodeLife[]): PastNodesLookup {
  const clusters = [...groupBy(lives, ({ cluster }) => cluster ?? '')];
  const found = new Map(clusters.map(([cluster, own]) => [cluster, summarize(own)]));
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
  const groups = groupBy(lives, (life) =>
    pools.get(life) === guessedPoolOf(life)
      ? joinKey('', poolNameOf({ ...traitsOf(life), capacityBytes: undefined }))
      : (pools.get(life) ?? ''),
  );
  const growing = [...groups.values()].filter(
    (own) => own.some(({ traits }) => traits?.isOfKarpenter) || comeAndGo(own, { first, last }),
  );
  const emptyPools = growing
    .filter((own) =>
      own.every((life) => life.lastHour < last && !life.traits?.isWindows && pools.get(life) !== 'fargate'),
    )
    .map(
      (own): EmptyPool => ({ allocatableBytes: largestOf(own), taints: poolTaints(own[0]?.traits?.taints) }),
    );
  const fixed: PastNodes = {
    largestBytes: largestOf(gone),
    largestPassingBytes: largestOf(gone.filter(({ firstHour }) => firstHour > first)),
    comeAndGo: false,
    ...(emptyPools.length > 0 && { emptyPools }),
  };
  const onDemand = new Map(
    growing.flatMap((own) => {
      const past: PastNodes = { ...fixed, comeAndGo: true, largestOfPoolBytes: largestOf(own) };
      return own.map(({ name }) => [name, past] as const);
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
