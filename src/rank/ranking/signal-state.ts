import type { RankedNode } from './ranked-node.ts';

/** With less headroom than this share of the capacity, one pod that grows is enough to start evictions. */
export const tightRatio = 0.05;

/** Below this much headroom a signal is tight. */
export function tightAmount(capacity: number): number {
  return Math.round(tightRatio * capacity);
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

/** The headroom of a soft threshold, if that is met first. Once the hard one is met, the soft one no longer matters. */
export function softIfFirst(soft: number | undefined, hard = Number.POSITIVE_INFINITY): number | undefined {
  return soft !== undefined && hard >= 0 && soft < hard ? soft : undefined;
}
