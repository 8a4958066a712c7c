/** What the kubelet measures for the signals of disk and process IDs. */
import { quantityToNumber } from '../foundation/quantity.ts';
import { type FilesystemLayout, type PodDiskUsage, podDiskUsage } from '../kubelet/disk-usage.ts';
import { podRequest } from '../kubelet/request.ts';
import type { PressureSignal } from '../kubelet/threshold.ts';
import type { KubernetesPod } from '../kubernetes/objects.ts';
import { filesystemLayout, type NodeStats, type PodStats } from '../kubernetes/stats-summary.ts';

export interface PodPressure {
  /** Its ephemeral-storage request. */
  readonly diskRequestBytes: number;
  /** Undefined = the kubelet has no stats, like the next field. */
  readonly disk: PodDiskUsage | undefined;
  readonly processes: number | undefined;
}

/** In the unit of the signal: bytes, inodes or processes. */
export interface Observation {
  readonly available: number | undefined;
  readonly capacity: number | undefined;
}

export interface NodePressure {
  /** Undefined if the sizes of the filesystems are unknown. */
  readonly layout: FilesystemLayout | undefined;
  readonly observations: Readonly<Partial<Record<PressureSignal, Observation>>>;
}

export function podPressure({ spec, volumes }: KubernetesPod, stats: PodStats | undefined): PodPressure {
  return {
    diskRequestBytes: quantityToNumber(podRequest(spec, 'ephemeral-storage')),
    disk: stats && podDiskUsage(stats.disk, volumes),
    processes: stats && (stats.processes ?? 0),
  };
}

export function nodePressure(stats: NodeStats): NodePressure {
  const filesystems = [
    ['nodefs', stats.fs],
    ['imagefs', stats.runtime?.imageFs],
    ['containerfs', stats.runtime?.containerFs],
  ] as const;
  const observations: Partial<Record<PressureSignal, Observation>> = {};
  for (const [name, sizes] of filesystems) {
    if (sizes === undefined) continue;
    observations[`${name}.available`] = { available: sizes.availableBytes, capacity: sizes.capacityBytes };
    observations[`${name}.inodesFree`] = { available: sizes.inodesFree, capacity: sizes.inodes };
  }
  return { layout: filesystemLayout(stats), observations };
}
