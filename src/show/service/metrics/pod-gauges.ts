import { memoryDistance } from '../../../base/kubelet/distance.ts';
import { earliest } from '../../../base/kubelet/place.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { gaugesOf, shortened } from './gauge.ts';

const pod = gaugesOf<RankedPod>('namespace', 'pod', 'node');

/** Prefer new series per node or workload to new series here: large clusters have 150,000 pods. */
export const podGauges = {
  podEvictionRiskRank: pod({
    name: 'evictrank_pod_eviction_risk_rank',
    labels: ['basis'],
    help: 'Place of the pod in the order in which its node evicts for memory; 1 is evicted first. Tied pods share a rank. Absent for pods that are never evicted, and if it depends on the unknown priority of the pod.',
    samples({ now, peak }, add) {
      add(earliest(now.rank), 'now');
      add(earliest(peak.rank), 'peak');
    },
  }),
  podComparatorGroup: pod({
    name: 'evictrank_pod_comparator_group',
    labels: ['basis', 'group'],
    help: 'Always 1. The label group says how the kubelet sees the pod: no_stats (not measured, evicted first), exceeds_request, within_request or protected (never evicted).',
    samples({ now, peak }, add) {
      if (now.group !== undefined) add(1, 'now', now.group);
      if (peak.group !== undefined) add(1, 'peak', peak.group);
    },
  }),
  podEvictionDistance: pod({
    name: 'evictrank_pod_eviction_distance_bytes',
    help: "How much more memory the node's pods can use, at least, before the kubelet evicts this pod. 0 means now.",
    samples: (ranked, add) => add(memoryDistance(ranked).atLeast),
  }),
  podMemoryUsage: pod({
    name: 'evictrank_pod_memory_usage_bytes',
    help: 'Working set of the pod.',
    samples: ({ now }, add) => add(now.usageBytes),
  }),
  podMemoryPeak: pod({
    name: 'evictrank_pod_memory_peak_bytes',
    help: 'Highest working set of the pod in the window.',
    samples: ({ peak }, add) => add(peak.usageBytes),
  }),
  podMemoryRequest: pod({
    name: 'evictrank_pod_memory_request_bytes',
    help: 'Effective memory request of the pod, as the kubelet computes it.',
    samples: ({ pod: { requestBytes } }, add) => add(requestBytes),
  }),
  podMemoryOverRequest: pod({
    name: 'evictrank_pod_memory_over_request_bytes',
    labels: ['basis'],
    help: 'Working set or peak minus request; negative below the request.',
    samples({ now, peak }, add) {
      add(now.overRequestBytes, 'now');
      add(peak.overRequestBytes, 'peak');
    },
  }),
  podMemoryUsageRequestRatio: pod({
    name: 'evictrank_pod_memory_usage_request_ratio',
    labels: ['basis'],
    help: 'Working set (basis="now") or highest working set in the window (basis="peak"), divided by the memory request that the pod had at that time. Absent if the request is 0.',
    samples({ now, peak }, add) {
      add(shortened(now.usageRequestRatio), 'now');
      add(shortened(peak.usageRequestRatio), 'peak');
    },
  }),
  podTimeOverRequest: pod({
    name: 'evictrank_pod_time_over_request_ratio',
    help: 'Share of the hours with data in which the pod exceeded its request of that hour.',
    samples: ({ timeOverRequestRatio }, add) => add(shortened(timeOverRequestRatio)),
  }),
  podPriority: pod({
    name: 'evictrank_pod_priority',
    help: 'Priority of the pod. Pods with 2000000000 or more are never evicted. Absent if the value of its PriorityClass is unknown.',
    samples: ({ pod: { priority } }, add) => add(priority),
  }),
  podInfo: pod({
    name: 'evictrank_pod_info',
    labels: ['qos_class', 'priority_class', 'workload_kind', 'workload', 'uid', 'priority'],
    help: 'Always 1. The labels have the QoS class, priority and workload of the pod.',
    samples: ({ pod: { qosClass = '', priorityClass = '', workload, uid = '', priority } }, add) =>
      add(1, qosClass, priorityClass, workload.kind, workload.name, uid, String(priority ?? '')),
  }),
} as const;
