import type { RankedNode } from './snapshot.ts';

export const nodeStates = ['evicting', 'tight', 'fine', 'unknown'] as const;
export type NodeState = (typeof nodeStates)[number];

/** With less headroom than this share of the capacity, one pod that grows is enough to start evictions. */
export const tightRatio = 0.05;

/** Below this much headroom a signal is tight. */
export function tightAmount(capacity: number): number {
  return Math.round(tightRatio * capacity);
}

/** The same for the memory of a node. */
export function tightBytes({ node }: Pick<RankedNode, 'node'>): number {
  return tightAmount(node.capacityBytes ?? node.allocatableBytes ?? 0);
}

/** True if a memory signal with missing data may reach its threshold first. */
export function isHeadroomUpperBound({
  complete,
  headroom,
  node,
}: Pick<RankedNode, 'complete' | 'headroom' | 'node'>): boolean {
  const isPodsLimitKnown = complete && node.allocatableBytes !== undefined;
  return headroom.nodeBytes === undefined || (!isPodsLimitKnown && headroom.podsBytes === undefined);
}

interface Margins {
  readonly headroom: number | undefined;
  /** To a soft threshold that is met first. */
  readonly softHeadroom?: number | undefined;
  readonly isUpperBound?: boolean;
  /** The node is not ready. */
  readonly mayBeStale?: boolean;
  /** Growth uses up the headroom soon. */
  readonly isRunningOut?: boolean;
  /** Undefined if the capacity is unknown. */
  readonly tightBelow: number | undefined;
}

/** The state of any signal. An upper bound or stale data can show danger, but never that all is fine. */
export function signalState({
  headroom,
  softHeadroom,
  isUpperBound,
  mayBeStale,
  isRunningOut,
  tightBelow,
}: Margins): NodeState {
  if (headroom === undefined) return 'unknown';
  if (headroom < 0) return 'evicting';
  if (tightBelow === undefined) return 'unknown';
  if (isRunningOut || (softHeadroom ?? headroom) < tightBelow) return 'tight';
  return isUpperBound || mayBeStale ? 'unknown' : 'fine';
}
