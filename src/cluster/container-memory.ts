import { quantityToNumber } from '../foundation/quantity.ts';
import type { VolumeSpec } from '../kubelet/disk-usage.ts';
import { heldMemory, type MemoryKinds } from '../kubelet/memory-kinds.ts';
import { listContainers } from '../kubelet/pod-spec.ts';
import type { KubernetesPod } from '../kubernetes/objects.ts';
import type { PodStats } from '../kubernetes/stats-summary.ts';
import { type NearMemoryLimit, nearLimitRatio } from './memory-limits.ts';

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

export function nearLimitsInStats(object: KubernetesPod, stats: PodStats | undefined): NearMemoryLimit[] {
  const { namespace, name: pod, uid, spec, volumes } = object;
  const memory = memoryInStats(stats, volumes);
  return listContainers(spec).flatMap(({ container: { name, limits } }): NearMemoryLimit[] => {
    const limitBytes = limits?.memory && quantityToNumber(limits.memory);
    const kinds = memory.get(name) ?? {};
    const held = heldMemory(kinds);
    if (!limitBytes || held === undefined || held.leastBytes < nearLimitRatio * limitBytes) return [];
    const amounts = {
      anonymousBytes: kinds.rssBytes ?? 0,
      heldBytes: held.leastBytes,
      mostHeldBytes: held.mostBytes,
      limitBytes,
    };
    return [{ namespace, pod, uid, container: name, ...amounts, isGrowthUnknown: true }];
  });
}
