import { z } from 'zod';
import type { FilesystemLayout } from '../kubelet/disk-usage.ts';
import { notWanted, parseObject } from './documents.ts';
import { list, name, optional, statistic, time } from './objects.ts';

/** Fields of the kubelet's Summary API that ranking needs (staging/src/k8s.io/kubelet/pkg/apis/stats/v1alpha1/types.go). */

const memory = optional(
  z.object({
    time: optional(time),
    availableBytes: optional(statistic),
    workingSetBytes: optional(statistic),
    rssBytes: optional(statistic),
  }),
);
const filesystem = {
  availableBytes: optional(statistic),
  capacityBytes: optional(statistic),
  usedBytes: optional(statistic),
  inodesFree: optional(statistic),
  inodes: optional(statistic),
  inodesUsed: optional(statistic),
};
const filesystemStats = optional(z.object(filesystem));

const nodeStats = z.object({
  nodeName: name,
  memory,
  /** Includes `pods`, the cgroup of all pods. */
  systemContainers: list(z.object({ name, memory })),
  fs: filesystemStats,
  rlimit: optional(z.object({ maxpid: optional(statistic), curproc: optional(statistic) })),
  runtime: optional(z.object({ imageFs: filesystemStats, containerFs: filesystemStats })),
});

const podStats = z
  .object({
    podRef: z.object({ name, namespace: name, uid: optional(z.string()) }),
    containers: list(z.object({ name, memory, rootfs: filesystemStats, logs: filesystemStats })),
    memory,
    volume: list(z.object({ name, ...filesystem })),
    'ephemeral-storage': filesystemStats,
    process_stats: optional(z.object({ process_count: optional(statistic) })),
  })
  .transform((pod) => {
    const ofContainers = pod.containers.map((container) => container.memory);
    // Stats without a working set count as 0, not as missing (`memoryUsage` in pkg/kubelet/eviction/helpers.go).
    const usage = pod.memory === undefined ? ofContainers : [pod.memory];
    const anonymous = pod.memory?.rssBytes === undefined ? ofContainers : [pod.memory];
    return {
      ...pod.podRef,
      /** From the pod's cgroup, or the sum of its containers. */
      workingSetBytes: usage.reduce((sum, one) => sum + (one?.workingSetBytes ?? 0), 0),
      rssBytes: anonymous.some((one) => one?.rssBytes !== undefined)
        ? anonymous.reduce((sum, one) => sum + (one?.rssBytes ?? 0), 0)
        : undefined,
      containers: pod.containers,
      disk: {
        containers: pod.containers,
        volumes: pod.volume,
        totalBytes: pod['ephemeral-storage']?.usedBytes,
      },
      processes: pod.process_stats?.process_count,
    };
  });

export type NodeStats = z.output<typeof nodeStats>;
export type PodStats = z.output<typeof podStats>;
type FilesystemStats = z.output<typeof filesystemStats>;

const summary = z.object({ node: nodeStats, pods: list(podStats) });
export type StatsSummary = z.output<typeof summary>;

/** @throws DocumentError */
export function parseStatsSummary(content: unknown): StatsSummary {
  const { node } = (content ?? {}) as { node?: unknown };
  if (node === undefined) {
    throw notWanted(content, 'a stats summary (kubectl get --raw /api/v1/nodes/NODE/proxy/stats/summary)');
  }
  return parseObject(content, summary);
}

/** The summary has no device names, so filesystems of the same size are considered one. Undefined if a size is missing. */
export function filesystemLayout({ fs, runtime }: NodeStats): FilesystemLayout | undefined {
  const { imageFs, containerFs } = runtime ?? {};
  const isImageOnNode = isSameFilesystem(fs, imageFs);
  if (isImageOnNode === undefined) return undefined;
  if (isImageOnNode) return 'single';
  // Only images have their own filesystem (since 1.29).
  return isSameFilesystem(fs, containerFs) === true ? 'split' : 'dedicated';
}

function isSameFilesystem(a: FilesystemStats, b: FilesystemStats): boolean | undefined {
  if (a?.capacityBytes === undefined || b?.capacityBytes === undefined) return undefined;
  return a.capacityBytes === b.capacityBytes && a.inodes === b.inodes;
}
