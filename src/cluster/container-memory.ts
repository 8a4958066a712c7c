import type { PodStats } from '../kubernetes/stats-summary.ts';

/** Peaks are those of the window, and unknown without a Prometheus. */
export interface ContainerMemory {
  readonly usageBytes?: number | undefined;
  readonly anonymousBytes?: number | undefined;
  readonly peakBytes?: number | undefined;
  readonly peakAnonymousBytes?: number | undefined;
}

export type MemoryByContainer = ReadonlyMap<string, ContainerMemory>;

export function memoryInStats(stats: PodStats | undefined): MemoryByContainer {
  return new Map(
    stats?.containers.map(({ name, memory }) => [
      name,
      { usageBytes: memory?.workingSetBytes, anonymousBytes: memory?.rssBytes },
    ]),
  );
}
