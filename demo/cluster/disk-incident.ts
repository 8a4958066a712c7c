/**
 * An important pod has been filling the disk of a node for two hours. The kubelet evicted a small pod with a lower priority,
 * which helped for a few minutes. The node still reports DiskPressure.
 */

import type { DemoCluster, DemoNode, DemoPod } from './description.ts';
import { always, type ExposedSeries } from './exposed-series.ts';
import { buildPod, runsAt } from './pod.ts';
import { unmappedPriorityClass } from './priority-classes.ts';
import { kubeletTarget, nodeExporterTarget, type ScrapeTarget } from './scrape-target.ts';
import { gi, mi, minuteMs } from './units.ts';

export const diskNode = 'ip-10-0-2-101';
const filler = 'audit-spool';
const victim = 'preview-cache';
const nextVictim = 'report-scratch';

const capacityBytes = gi(100);
const inodes = 6_553_600;
/** With one filesystem, the kubelet's default for imagefs is met before that for nodefs. */
const signal = 'imagefs.available';
const thresholdBytes = 0.15 * capacityBytes;
const filledPerMinute = mi(300);
const fillingMinutes = 120;
const evictedAgoMs = 12 * minuteMs;

export function withDiskIncident(cluster: DemoCluster): DemoCluster {
  const { nowMs } = cluster;
  const shared = { node: diskNode, containers: [{ request: mi(64), usage: mi(48) }] };
  const ofBatch = { ...shared, namespace: 'batch', priorityClass: 'preemptible' };
  const end = { atMs: nowMs - evictedAgoMs, phase: 'Failed', reason: 'Evicted' } as const;
  const pods = [
    buildPod({ ...shared, namespace: 'accounts', name: filler, priorityClass: 'business-critical' }, nowMs),
    buildPod({ ...ofBatch, name: victim, end }, nowMs),
    buildPod({ ...ofBatch, name: nextVictim }, nowMs),
  ];
  // No pod requests disk space, so one unknown priority would leave the whole order of this node open.
  const others = cluster.pods.map((pod) =>
    pod.node === diskNode && pod.priorityClass === unmappedPriorityClass
      ? { ...pod, priorityClass: undefined }
      : pod,
  );
  return { ...cluster, hasDiskIncident: true, pods: [...others, ...pods] };
}

export function hasDiskPressure(cluster: DemoCluster, node: DemoNode, timeMs: number): boolean {
  return cluster.hasDiskIncident === true && node.name === diskNode && timeMs >= cluster.nowMs - evictedAgoMs;
}

function diskUsageOf({ name }: DemoPod, agoMs: number): number {
  if (name === victim) return gi(3);
  if (name === nextVictim) return mi(900);
  if (name !== filler) return mi(2 * name.length);
  return gi(1) + Math.max(0, fillingMinutes - Math.max(0, agoMs) / minuteMs) * filledPerMinute;
}

const usageTarget: ScrapeTarget = {
  honorsLabels: false,
  hasTimestamps: false,
  labels: { instance: '10.244.1.21:9100', job: 'k8s-ephemeral-storage-metrics' },
};

/** The filesystem of any node, the disk usage of its pods, and the kubelet's count of disk evictions. */
export function* diskSeries(
  { nowMs }: DemoCluster,
  node: DemoNode,
  pods: readonly DemoPod[],
): Generator<ExposedSeries> {
  const shared = { ...always, history: 'hours', isMarked: true } as const;
  const evictedMs = nowMs - evictedAgoMs;
  const podsBytes = (timeMs: number): number =>
    pods.filter((pod) => runsAt(pod, timeMs)).reduce((sum, pod) => sum + diskUsageOf(pod, nowMs - timeMs), 0);
  const roomBytes =
    node.name === diskNode
      ? thresholdBytes + podsBytes(evictedMs - 1)
      : gi(55 + (Number(node.ip.split('.')[3]) % 20));
  const fields = {
    avail_bytes: (timeMs: number) => Math.round(roomBytes - podsBytes(timeMs)),
    size_bytes: () => capacityBytes,
    files_free: () => inodes - 400_000,
    files: () => inodes,
    readonly: () => 0,
  };
  for (const [field, valueAt] of Object.entries(fields)) {
    const labels = { device: '/dev/nvme0n1p1', fstype: 'ext4', mountpoint: '/' };
    yield {
      ...shared,
      target: nodeExporterTarget(node),
      metric: `node_filesystem_${field}`,
      labels,
      valueAt,
    };
  }
  // Generations of a StatefulSet's pod share one series.
  for (const generations of Map.groupBy(pods, ({ namespace, name }) => `${namespace}/${name}`).values()) {
    const [pod] = generations;
    if (pod === undefined) continue;
    yield {
      ...shared,
      target: usageTarget,
      metric: 'ephemeral_storage_pod_usage',
      labels: { node_name: node.name, pod_namespace: pod.namespace, pod_name: pod.name },
      valueAt: (timeMs) => Math.round(diskUsageOf(pod, nowMs - timeMs)),
      fromMs: Math.min(...generations.map(({ createdMs }) => createdMs)),
      untilMs: Math.max(...generations.map(({ end, deletedMs }) => end?.atMs ?? deletedMs ?? always.untilMs)),
    };
  }
  if (node.name !== diskNode) return;
  yield {
    ...shared,
    target: kubeletTarget(node, '/metrics'),
    metric: 'kubelet_evictions',
    labels: { eviction_signal: signal },
    valueAt: () => 1,
    fromMs: evictedMs,
  };
}
