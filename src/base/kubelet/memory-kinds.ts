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
  /** Files and shared memory that processes have mapped. */
  readonly mappedBytes?: number | undefined;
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

/** The shared memory in an OOM score, which counts only what is mapped. */
interface ScoredSharedMemory extends ByteRange {
  /** All known shared memory, unless less is known to be mapped. */
  readonly likelyBytes: number;
}

export function scoredSharedMemory(kinds: MemoryKinds): ScoredSharedMemory {
  const { usageBytes = 0, rssBytes, sharedBytes, mappedBytes, memoryVolumeBytes = 0 } = kinds;
  // Without anonymous memory, the score uses the working set, which includes shared memory.
  if (!rssBytes) return { leastBytes: 0, likelyBytes: 0, mostBytes: 0 };
  if (sharedBytes === undefined) {
    const restBytes = usageBytes - rssBytes - memoryVolumeBytes;
    return {
      leastBytes: 0,
      likelyBytes: 0,
      mostBytes: restBytes > usualCacheShare * usageBytes ? restBytes : 0,
    };
  }
  const bytes = Math.min(sharedBytes, mappedBytes ?? sharedBytes);
  return { leastBytes: mappedBytes === undefined ? 0 : bytes, likelyBytes: bytes, mostBytes: bytes };
}
