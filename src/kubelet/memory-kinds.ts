/**
 * The kinds of memory in a working set, which are the same for cgroup v1 and v2. Anonymous and shared memory (tmpfs and shared
 * segments) are held: the kernel can't reclaim them, and they end with the pod. Page cache is reclaimed before a kill.
 */

/** What a source says about a pod or container. Undefined is unknown. */
export interface MemoryKinds {
  /** Working set. */
  readonly usageBytes?: number | undefined;
  /** Anonymous memory. */
  readonly rssBytes?: number | undefined;
  readonly sharedBytes?: number | undefined;
  /** Files in memory-backed volumes: the only part of shared memory that the kubelet's summary shows. */
  readonly memoryVolumeBytes?: number | undefined;
  /** The page cache in the working set. */
  readonly activeCacheBytes?: number | undefined;
}

export interface ByteRange {
  readonly leastBytes: number;
  readonly mostBytes: number;
}

/** Kernel memory up to this share of the total counts as held, like page tables. More may be reclaimable directory cache. */
export const usualKernelShare = 0.05;

/** Bounds on the memory that the kernel can't reclaim. Undefined if the anonymous memory is unknown. */
export function heldMemory(kinds: MemoryKinds): ByteRange | undefined {
  const { rssBytes, sharedBytes, memoryVolumeBytes = 0, activeCacheBytes } = kinds;
  if (rssBytes === undefined) return undefined;
  const knownBytes = rssBytes + (sharedBytes ?? memoryVolumeBytes);
  const mostBytes = Math.max(rssBytes, (kinds.usageBytes ?? knownBytes) - (activeCacheBytes ?? 0));
  const isAllHeld =
    activeCacheBytes !== undefined &&
    (sharedBytes === undefined || knownBytes >= (1 - usualKernelShare) * mostBytes);
  return { leastBytes: isAllHeld ? mostBytes : Math.min(knownBytes, mostBytes), mostBytes };
}

/** Nearly every program has some page cache. Above this share of the working set, non-anonymous memory may be shared memory. */
const usualCacheShare = 0.25;

/** An upper bound on the shared memory in an OOM score. Only mapped shared memory counts, which no common source shows. */
export function mostMappedBytes(kinds: MemoryKinds): number {
  const { usageBytes = 0, rssBytes, sharedBytes, memoryVolumeBytes = 0 } = kinds;
  if (!rssBytes) return 0;
  const restBytes = usageBytes - rssBytes - memoryVolumeBytes;
  return sharedBytes ?? (restBytes > usualCacheShare * usageBytes ? restBytes : 0);
}
