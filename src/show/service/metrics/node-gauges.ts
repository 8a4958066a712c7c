import { configurableDiskSignals } from '../../../base/config/disk-settings.ts';
import { PRESSURE_CONDITIONS } from '../../../base/kubelet/conditions.ts';
import { earliest, isRankOpen } from '../../../base/kubelet/place.ts';
import { outsideBytes } from '../../../explain/advice/causes/system-use.ts';
import { memoryExceptionOf } from '../../../rank/ranking/memory-eviction.ts';
import { isSignalNearEviction } from '../../../rank/ranking/near-eviction.ts';
import { countQosInversions } from '../../../rank/ranking/qos-classes.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { PodInOrder } from '../../../rank/ranking/signal-row.ts';
import { gaugesOf, shortened } from './gauge.ts';

const node = gaugesOf<RankedNode>('node');

/** How many pods of each node get disk series. */
const diskPodsPerNode = 3;

interface DiskPods {
  readonly first: readonly PodInOrder[];
  readonly largest: readonly PodInOrder[];
}

/** A cache, because two gauges need a node's eviction order for disk, and reading that order computes it again. */
const knownDiskPods = new WeakMap<RankedNode, DiskPods>();

function diskPodsOf(ranked: RankedNode): DiskPods {
  return knownDiskPods.getOrInsertComputed(ranked, () => {
    const order = ranked.signals['nodefs.available']?.order ?? [];
    const bySize = order.toSorted((a, b) => (b.usage ?? 0) - (a.usage ?? 0));
    return { first: order.slice(0, diskPodsPerNode), largest: bySize.slice(0, diskPodsPerNode) };
  });
}

export const nodeGauges = {
  nodeEvictionHeadroom: node({
    name: 'evictrank_node_eviction_headroom_bytes',
    labels: ['signal'],
    help: 'Memory left until the eviction signal reaches its hard threshold; negative below it. Either signal starts evictions: use min by (node).',
    samples({ headroom }, add) {
      add(headroom.nodeBytes, 'memory.available');
      add(headroom.podsBytes, 'allocatableMemory.available');
    },
  }),
  nodeNearEviction: node({
    name: 'evictrank_node_near_eviction',
    help: '1 if less than 3% of the memory is left before the threshold, or growth uses up the rest within an hour, else 0. Pods grow only up to their own limits.',
    samples(ranked, add) {
      const isNear = isSignalNearEviction(ranked.signals['memory.available']);
      if (isNear !== undefined) add(Number(isNear));
    },
  }),
  nodeLowestHeadroom: node({
    name: 'evictrank_node_lowest_headroom_bytes',
    help: 'Lowest measured memory headroom on the days of the window. An upper bound if one of the two signals has no history.',
    samples: ({ days }, add) => add(days?.lowestHeadroomBytes),
  }),
  nodeDays: node({
    name: 'evictrank_node_window_dates',
    labels: ['threshold'],
    help: 'Number of calendar days (UTC) in the window. The label threshold says whether the node hit its memory threshold on those days: reached, not_reached or unknown.',
    samples({ days }, add) {
      if (days === undefined) return;
      add(days.daysAtThreshold, 'reached');
      add(days.daysWithData - days.daysAtThreshold, 'not_reached');
      add(days.days - days.daysWithData, 'unknown');
    },
  }),
  nodeMemoryAvailable: node({
    name: 'evictrank_node_memory_available_bytes',
    help: 'The eviction signal memory.available: memory of the machine minus the working set of the whole node.',
    samples: ({ node: { availableBytes, platform } }, add) =>
      add(platform === undefined ? availableBytes : undefined),
  }),
  nodeMemoryCapacity: node({
    name: 'evictrank_node_memory_capacity_bytes',
    help: 'Memory of the machine.',
    samples: ({ node: { capacityBytes } }, add) => add(capacityBytes),
  }),
  nodeMemoryAllocatable: node({
    name: 'evictrank_node_memory_allocatable_bytes',
    help: 'Allocatable memory of the node.',
    samples: ({ node: { allocatableBytes } }, add) => add(allocatableBytes),
  }),
  nodeMemoryOutsidePods: node({
    name: 'evictrank_node_memory_outside_pods_bytes',
    help: 'Working set of the node minus that of all its pods: the system, the kubelet and the container runtime.',
    samples: (ranked, add) => add(outsideBytes(ranked)),
  }),
  nodeMemoryRequests: node({
    name: 'evictrank_node_memory_requests_bytes',
    help: 'Total effective memory request of its pods. Absent if one is unknown.',
    samples: ({ requestsBytes }, add) => add(requestsBytes),
  }),
  nodeMemoryPeak: node({
    name: 'evictrank_node_memory_peak_bytes',
    help: 'Sum of the peaks of the pods on the node.',
    samples: ({ peakBytes }, add) => add(peakBytes),
  }),
  nodeEvictionThreshold: node({
    name: 'evictrank_node_eviction_threshold_bytes',
    help: 'Hard eviction threshold of memory.available.',
    samples: ({ thresholdBytes }, add) => add(thresholdBytes),
  }),
  nodeOrderUncertain: node({
    name: 'evictrank_node_order_uncertain',
    help: '1 if the kubelet may rank differently, because series are missing, contradict each other or suggest other requests, else 0.',
    samples: (ranked, add) =>
      add(ranked.node.hasUsageData ? Number(ranked.node.orderDoubts !== undefined) : undefined),
  }),
  nodeQosOrderInversions: node({
    name: 'evictrank_node_qos_order_inversions',
    help: 'Pods that the kubelet evicts before a pod of a lower QoS class. Absent if the order or a class is unknown.',
    samples: (ranked, add) => add(countQosInversions(ranked)),
  }),
  nodePods: node({
    name: 'evictrank_node_pods',
    labels: ['group', 'qos_class'],
    help: 'Pods on the node by comparator group and QoS class.',
    samples({ pods }, add) {
      const counts: { group: string; qosClass: string; pods: number }[] = [];
      for (const { pod, now } of pods) {
        const { qosClass = '' } = pod;
        const known = counts.find((one) => one.group === now.group && one.qosClass === qosClass);
        if (known !== undefined) known.pods++;
        else if (now.group !== undefined) counts.push({ group: now.group, qosClass, pods: 1 });
      }
      for (const { group, qosClass, pods } of counts) add(pods, group, qosClass);
    },
  }),
  nodeOpenOrder: node({
    name: 'evictrank_node_open_order',
    labels: ['group'],
    help: 'Always 1. Only if a pod of this comparator group has no rank because its priority is unknown. The other pods of the group then have their earliest possible rank.',
    samples({ pods }, add) {
      const open = pods.filter(({ now }) => isRankOpen(now));
      for (const group of new Set(open.map(({ now }) => now.group ?? ''))) add(1, group);
    },
  }),
  nodeComplete: node({
    name: 'evictrank_node_complete',
    help: '1 if the node is ranked, 0 if data is missing. Absent for Windows and virtual nodes that are not ranked.',
    samples: ({ complete, node: { platform } }, add) =>
      add(complete || platform === undefined ? Number(complete) : undefined),
  }),
  nodeHung: node({
    name: 'evictrank_node_hung',
    help: '1 if the node stopped reporting while it was short of memory.',
    samples: ({ node: { lastShortage } }, add) => add(lastShortage && 1),
  }),
  nodePressure: node({
    name: 'evictrank_node_pressure',
    labels: ['condition'],
    help: '1 if the node reports the condition MemoryPressure, DiskPressure or PIDPressure, else 0.',
    samples({ node: { conditions } }, add) {
      for (const name of PRESSURE_CONDITIONS) add(conditions && Number(conditions.includes(name)), name);
    },
  }),
  nodeDiskHeadroom: node({
    name: 'evictrank_node_disk_headroom_bytes',
    labels: ['signal'],
    help: 'Disk space left until the hard threshold of nodefs.available or imagefs.available; negative below it. Without a threshold, all available space.',
    samples({ signals }, add) {
      for (const signal of ['nodefs.available', 'imagefs.available'] as const)
        add(signals[signal]?.headroom, signal);
    },
  }),
  nodeDiskHeadroomRatio: node({
    name: 'evictrank_node_disk_headroom_ratio',
    labels: ['signal'],
    help: 'Disk space or inodes left until the hard threshold of the signal, as a share of the capacity.',
    samples({ signals }, add) {
      for (const signal of configurableDiskSignals) {
        const { headroom, capacity } = signals[signal] ?? {};
        if (headroom !== undefined && capacity) add(shortened(headroom / capacity), signal);
      }
    },
  }),
  nodeDiskNearEviction: node({
    name: 'evictrank_node_disk_near_eviction',
    labels: ['signal'],
    help: '1 if growth uses up the disk space or inodes before the threshold within an hour, or within six hours if less than 5% is left, else 0.',
    samples({ signals }, add) {
      for (const signal of configurableDiskSignals) {
        const row = signals[signal];
        const isNear = row && isSignalNearEviction(row);
        if (isNear !== undefined) add(Number(isNear), signal);
      }
    },
  }),
  nodeDiskEvictionRank: node({
    name: 'evictrank_node_disk_eviction_rank',
    labels: ['namespace', 'pod'],
    help: 'Rank of the first three pods that the kubelet evicts for disk space. Absent if the order is unknown.',
    samples(ranked, add) {
      for (const { pod, now } of diskPodsOf(ranked).first) add(earliest(now.rank), pod.namespace, pod.name);
    },
  }),
  nodeDiskPodUsage: node({
    name: 'evictrank_node_disk_pod_usage_bytes',
    labels: ['namespace', 'pod'],
    help: 'Ephemeral storage of the three pods of the node that use the most. Absent if the order is unknown.',
    samples(ranked, add) {
      for (const { pod, usage } of diskPodsOf(ranked).largest) add(usage, pod.namespace, pod.name);
    },
  }),
  nodeMemoryException: node({
    name: 'evictrank_node_memory_exception',
    labels: ['reason'],
    help: '1 for a node without the usual memory evictions. With reason threshold_off, its headroom is what is left until the OOM killer can act. With windows or virtual, it has no headroom.',
    samples(ranked, add) {
      const reason = memoryExceptionOf(ranked);
      if (reason !== undefined) add(1, reason);
    },
  }),
} as const;
