/** The evictions for memory on each node in the window. */
import {
  areEvictionsCollected,
  type EvictionHistory,
  isForMemory,
} from '../../explain/incidents/evictions.ts';
import { momentOf } from '../../explain/incidents/pod-end.ts';
import type { NodeEvictions } from '../../plan/placement/capacity.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { findEndHistory } from '../incidents/series-ends.ts';
import { type Extent, overlapMs, unreadSlices, windowStartMs } from './slices.ts';

/** Returns undefined if no eviction was found and the store lacks the series that would show one. */
export function nodeEvictions(history: EvictionHistory): readonly NodeEvictions[] | undefined {
  const { evictions, unattributed } = history;
  if (evictions.length === 0 && !areEvictionsCollected(history)) return undefined;
  return [
    ...evictions
      .filter(isForMemory)
      .map((one) => ({ cluster: one.cluster, node: one.node, atMs: momentOf(one) ?? 0, count: 1 })),
    ...unattributed
      .filter((one) => one.afterMs !== undefined && isForMemory(one))
      .map(({ cluster, node, beforeMs, count }) => ({ cluster, node, atMs: beforeMs, count })),
  ];
}

/** Don't call it concurrently. @throws PrometheusError */
export type EvictionReader = (
  extent: Extent,
  backend: Backend,
) => Promise<readonly NodeEvictions[] | undefined>;

export function createEvictionReader(): EvictionReader {
  let known: readonly NodeEvictions[] | undefined;
  let readUntilMs = 0;
  return async (extent, backend) => {
    for (const { sinceMs, untilMs } of unreadSlices(extent, readUntilMs)) {
      // The signs of one eviction can be on both sides of a slice's end.
      const period = {
        sinceMs: sinceMs - overlapMs / 2,
        nowMs: Math.min(extent.evaluatedAtMs, untilMs + overlapMs / 2),
      };
      const found = nodeEvictions(await findEndHistory(backend, period));
      known = (known ?? found) && [
        ...(known ?? []).filter(({ atMs }) => atMs > windowStartMs(extent) && atMs <= sinceMs),
        ...(found ?? []).filter(({ atMs }) => atMs > sinceMs && atMs <= untilMs),
      ];
      readUntilMs = untilMs;
    }
    return known;
  };
}
