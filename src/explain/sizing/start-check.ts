/**
 * Every patch starts new pods. A limit is lowered only if they can start and run under it.
 *
 * A limit stays if the container's high-water mark is above the new limit. Page cache doesn't count if a pod started in the
 * window. It also stays if that mark is unknown and no pod started in the window, or if a declared heap would take over 80%
 * of the new limit or is a share of the limit. Without a declared heap, it stays if the container steadily holds 70% of it,
 * as a heap does.
 */
import { readableBytes } from '../../base/foundation/byte-text.ts';
import type { ContainerSizing } from './container-sizing.ts';
import { type DeclaredHeap, heapAbove } from './declared-heap.ts';

/** A view that has not checked the start says this of a request that equals its limit. */
export const startDoubt = 'a lower limit may not fit its start';

/** The most memory that a container's cgroup has held since it started, across the pods of a workload. */
export interface HighWaterMark {
  readonly bytes: number;
  /** `bytes` minus today's page cache, which the kernel would have freed under a lower limit. */
  readonly withoutCacheBytes: number;
}

export interface StartEvidence {
  /** True if a pod started in the hours that are used for sizing, so the peaks include a start. */
  readonly isStartSeen: boolean;
  /** Undefined = unknown. */
  markOf(container: string): HighWaterMark | undefined;
  /** The highest mark in the look-back, without page cache. It includes the pods that were replaced. */
  earlierMarkOf?(container: string): number | undefined;
  /** Empty if none is known. */
  heapsOf(container: string): readonly DeclaredHeap[];
  /** Returns the median of the container's hourly peaks. */
  usualBytesOf(container: string): number | undefined;
}

/** Keeps the current limit and request of each container whose lower limit may be too low. `limitDoubt` says why. */
export function withSafeLimits(
  parts: readonly ContainerSizing[],
  evidence: StartEvidence,
): readonly ContainerSizing[] {
  return parts.map((part) => {
    const { limitBytes = 0, recommendedLimitBytes = limitBytes } = part;
    const limitDoubt =
      recommendedLimitBytes < limitBytes ? doubtAbout(part, recommendedLimitBytes, evidence) : undefined;
    if (limitDoubt === undefined) return part;
    const kept = { recommendedRequestBytes: part.requestBytes, recommendedLimitBytes: undefined };
    return { ...part, ...kept, isLimitHeld: true, limitDoubt, doubtedLimitBytes: recommendedLimitBytes };
  });
}

/** Runtimes are usually configured to use 70 to 80% of the limit as heap, and don't release it. */
const heapShare = 0.7;
const flatRatio = 0.95;

function doubtAbout(
  { name, limitBytes = 0, peakBytes = 0 }: ContainerSizing,
  newLimitBytes: number,
  { isStartSeen, markOf, earlierMarkOf, heapsOf, usualBytesOf }: StartEvidence,
): string | undefined {
  const heaps = heapsOf(name);
  const fixed = heapAbove(newLimitBytes, heaps);
  if (fixed !== undefined) return `${fixed.setting} needs more`;
  // Such a heap shrinks with the limit, so each review would lower both again.
  const relative = heaps.find((heap) => 'shareOfLimit' in heap);
  if (relative !== undefined) return `its heap follows the limit (${relative.setting})`;
  const isFlat = (usualBytesOf(name) ?? 0) >= peakBytes * flatRatio && peakBytes >= limitBytes * heapShare;
  if (isFlat && heaps.length === 0) return 'its steady usage suggests a heap that is sized by the limit';
  const mark = markOf(name);
  if (mark === undefined && !isStartSeen)
    return 'no running pod started in the window, and its high-water mark is unknown';
  if (mark && (isStartSeen ? mark.withoutCacheBytes : mark.bytes) > newLimitBytes) {
    const when = isStartSeen ? 'between two scrapes' : 'perhaps at its start before the window';
    return `it once held ${readableBytes(mark.bytes)}, ${when}`;
  }
  const earlierBytes = earlierMarkOf?.(name) ?? 0;
  return earlierBytes > newLimitBytes
    ? `it once held ${readableBytes(earlierBytes)}, between two scrapes`
    : undefined;
}
