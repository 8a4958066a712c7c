import type { VolumeSpec } from '../kubelet/disk-usage.ts';
import type { MemoryKinds } from '../kubelet/memory-kinds.ts';
import type { PodStats } from '../kubernetes/stats-summary.ts';

/** Peaks are those of the window, and unknown without a Prometheus. */
export interface ContainerMemory extends MemoryKinds {
  readonly peakBytes?: number | undefined;
  readonly peakHeldBytes?: number | undefined;
}

export type MemoryByContainer = ReadonlyMap<string, ContainerMemory>;

/** The size of the files in a pod's memory-backed volumes; undefined if there are none. */
export function memoryVolumeBytesOf(
  stats: PodStats | undefined,
  volumes: readonly VolumeSpec[],
): number | undefined {
  const names = volumes.filter(({ emptyDir }) => emptyDir?.medium === 'Memory').map(({ name }) => name);
  const inMemory = stats?.disk.volumes.filter(({ name }) => names.includes(name));
  return inMemory?.reduce((sum, { usedBytes = 0 }) => sum + usedBytes, 0) || undefined;
}

export function memoryInStats(
  stats: PodStats | undefined,
  volumes: readonly VolumeSpec[],
): MemoryByContainer {
  // Files count for the container that wrote them, which is known only if there is one.
  const memoryVolumeBytes = stats?.containers.length === 1 ? memoryVolumeBytesOf(stats, volumes) : undefined;
  return new Map(
    stats?.containers.map(({ name, memory }) => [
      name,
      { usageBytes: memory?.workingSetBytes, rssBytes: memory?.rssBytes, memoryVolumeBytes },
    ]),
  );
}
