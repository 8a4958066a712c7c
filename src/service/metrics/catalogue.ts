import { countSpareNodes } from '../../advice/node-loss.ts';
import { problemKinds, quietKinds } from '../../cluster/problem.ts';
import { configurableDiskSignals } from '../../config/disk-settings.ts';
import { PRESSURE_CONDITIONS } from '../../kubelet/conditions.ts';
import { limitToRaise } from '../../ranking/limit-to-raise.ts';
import { memoryExceptionOf } from '../../ranking/memory-eviction.ts';
import { isNodeNearEviction } from '../../ranking/near-eviction.ts';
import { countQosInversions } from '../../ranking/qos-classes.ts';
import type { RankedNode, RankedPod, Snapshot, WorkloadSummary } from '../../ranking/snapshot.ts';
import { currentProblems, type RefreshState, type SnapshotFacts } from '../refresh-state.ts';

export interface MetricFamily {
  /** Full exposed name, so that one grep finds it. */
  readonly name: string;
  readonly type: 'gauge' | 'counter' | 'histogram';
  /** Without `cluster`. If a cluster label is configured, all metrics except totals and the service's own have it. */
  readonly labels: readonly string[];
  readonly help: string;
}

/** Adds a sample with the values of the row's own labels, in their order. An unknown value is an absent series. */
type Add = (value: number | undefined, ...labelValues: readonly string[]) => void;

export interface Gauge<Subject> extends MetricFamily {
  /** Labels that come after those that name the subject. */
  readonly ownLabels: readonly string[];
  readonly samples: (subject: Subject, add: Add) => void;
  /** `--metrics.disable=classic` omits the whole gauge. */
  readonly isClassic?: boolean;
  /** What remains of the gauge with `--metrics.disable=classic`, if that is only a part. */
  readonly withoutClassic?: Partial<Pick<Gauge<Subject>, 'ownLabels' | 'samples'>>;
}

type Row<Subject> = Pick<Gauge<Subject>, 'name' | 'help' | 'samples' | 'isClassic' | 'withoutClassic'> & {
  readonly labels?: readonly string[];
};

/** Defines gauges whose series begin with the labels of their subject. */
function gaugesOf<Subject>(...subjectLabels: readonly string[]) {
  return ({ labels = [], ...row }: Row<Subject>): Gauge<Subject> => ({
    ...row,
    type: 'gauge',
    labels: [...subjectLabels, ...labels],
    ownLabels: labels,
  });
}

const pod = gaugesOf<RankedPod>('namespace', 'pod', 'node');
const node = gaugesOf<RankedNode>('node');
const workload = gaugesOf<WorkloadSummary & { readonly windowHours: number }>(
  'namespace',
  'workload_kind',
  'workload',
);
const cluster = gaugesOf<readonly RankedNode[]>();
const total = gaugesOf<Snapshot>();
const servedCluster = gaugesOf<ServedCluster>();
const service = gaugesOf<ServiceFacts>();

/** Four digits are precise enough; more would add megabytes in large clusters. */
const shortened = (ratio: number | undefined): number | undefined => ratio && Number(ratio.toPrecision(4));

/** Prefer new series per node or workload to new series here: large clusters have 150,000 pods. */
export const podGauges = {
  podEvictionRiskRank: pod({
    name: 'evictrank_pod_eviction_risk_rank',
    labels: ['basis'],
    help: 'Rank in the order in which the kubelet evicts the pods of the node, 1 first. Tied pods share a rank. Pods that are never evicted have none.',
    samples({ now, peak }, add) {
      add(now.rank, 'now');
      add(peak.rank, 'peak');
    },
  }),
  podComparatorGroup: pod({
    name: 'evictrank_pod_comparator_group',
    labels: ['basis', 'group'],
    help: 'Always 1. The label group is no_stats, exceeds_request, within_request or protected.',
    samples({ now, peak }, add) {
      if (now.group !== undefined) add(1, 'now', now.group);
      if (peak.group !== undefined) add(1, 'peak', peak.group);
    },
    withoutClassic: { samples: ({ now: { group } }, add) => group !== undefined && add(1, 'now', group) },
  }),
  podEvictionDistance: pod({
    name: 'evictrank_pod_eviction_distance_bytes',
    help: "How much more memory the node's pods can use, at least, before the kubelet evicts this pod. 0 if the kubelet is evicting it now.",
    samples: ({ distanceBytes }, add) => add(distanceBytes),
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
    isClassic: true,
    samples({ now, peak }, add) {
      add(now.overRequestBytes, 'now');
      add(peak.overRequestBytes, 'peak');
    },
  }),
  podMemoryUsageRequestRatio: pod({
    name: 'evictrank_pod_memory_usage_request_ratio',
    labels: ['basis'],
    help: 'Working set or peak divided by request. Absent if the request is 0.',
    samples({ now, peak }, add) {
      add(shortened(now.usageRequestRatio), 'now');
      add(shortened(peak.usageRequestRatio), 'peak');
    },
    withoutClassic: { samples: ({ peak }, add) => add(shortened(peak.usageRequestRatio), 'peak') },
  }),
  podTimeOverRequest: pod({
    name: 'evictrank_pod_time_over_request_ratio',
    help: 'Share of the hours with data in which the pod exceeded its request.',
    samples: ({ timeOverRequestRatio }, add) => add(shortened(timeOverRequestRatio)),
  }),
  podPriority: pod({
    name: 'evictrank_pod_priority',
    help: 'Priority of the pod. Pods with 2000000000 or more are never evicted.',
    samples: ({ pod: { priority } }, add) => add(priority),
  }),
  podInfo: pod({
    name: 'evictrank_pod_info',
    labels: ['qos_class', 'priority_class', 'workload_kind', 'workload', 'uid', 'priority'],
    help: 'Always 1. The labels describe the pod.',
    samples: ({ pod: { qosClass = '', priorityClass = '', workload, uid = '', priority } }, add) =>
      add(1, qosClass, priorityClass, workload.kind, workload.name, uid, String(priority)),
    withoutClassic: { ownLabels: ['qos_class', 'priority_class', 'workload_kind', 'workload'] },
  }),
} as const;

/** Disk metrics name only so many pods of each node. */
const diskPodsPerNode = 3;

export const nodeGauges = {
  nodeEvictionHeadroom: node({
    name: 'evictrank_node_eviction_headroom_bytes',
    labels: ['signal'],
    help: 'Memory left until the eviction signal reaches its hard threshold; negative below it. The kubelet evicts as soon as one signal is below its threshold: use min by (node).',
    samples({ headroom }, add) {
      add(headroom.nodeBytes, 'memory.available');
      add(headroom.podsBytes, 'allocatableMemory.available');
    },
  }),
  nodeNearEviction: node({
    name: 'evictrank_node_near_eviction',
    help: '1 if less than 3% of the memory is left before the threshold, or growth uses up the rest within an hour, else 0. Pods grow only up to their own limits.',
    samples(ranked, add) {
      const isNear = isNodeNearEviction(ranked);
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
    help: 'Calendar days (UTC) of the window, by whether the memory threshold was reached, not_reached or unknown.',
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
  nodeMemoryRequests: node({
    name: 'evictrank_node_memory_requests_bytes',
    help: 'Sum of the effective memory requests of the pods on the node. Absent if one of them is unknown.',
    samples: ({ requestsBytes }, add) => add(requestsBytes),
  }),
  nodeMemoryPeak: node({
    name: 'evictrank_node_memory_peak_bytes',
    help: 'Sum of the peaks of the pods on the node.',
    isClassic: true,
    samples: ({ peakBytes }, add) => add(peakBytes),
  }),
  nodeEvictionThreshold: node({
    name: 'evictrank_node_eviction_threshold_bytes',
    help: 'Hard eviction threshold of memory.available.',
    isClassic: true,
    samples: ({ thresholdBytes }, add) => add(thresholdBytes),
  }),
  nodeOrderUncertain: node({
    name: 'evictrank_node_order_uncertain',
    help: '1 if series suggest that the kubelet ranks the pods of the node with other requests, 0 if there is no such sign.',
    samples: (ranked, add) =>
      add(ranked.node.hasUsageData ? Number(ranked.node.orderDoubts !== undefined) : undefined),
  }),
  nodeQosOrderInversions: node({
    name: 'evictrank_node_qos_order_inversions',
    help: 'Pods that the kubelet evicts before a pod of a lower QoS class. Absent if the order or a class is unknown.',
    isClassic: true,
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
  nodeComplete: node({
    name: 'evictrank_node_complete',
    help: '1 if the pods of the node are ranked, 0 if the data needed for that are missing. Absent for Windows and virtual nodes that are not ranked.',
    samples: ({ complete, node: { platform } }, add) =>
      add(complete || platform === undefined ? Number(complete) : undefined),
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
    samples({ signals, node: { pressure } }, add) {
      for (const signal of configurableDiskSignals) {
        const headroom = signals[signal]?.headroom;
        const capacity = pressure?.observations[signal]?.capacity;
        if (headroom !== undefined && capacity) add(shortened(headroom / capacity), signal);
      }
    },
  }),
  nodeDiskEvictionRank: node({
    name: 'evictrank_node_disk_eviction_rank',
    labels: ['namespace', 'pod'],
    help: 'Rank of the first three pods that the kubelet evicts for disk space. Absent if the order is unknown.',
    samples({ signals }, add) {
      const order = signals['nodefs.available']?.order ?? [];
      for (const { pod, now } of order.slice(0, diskPodsPerNode)) add(now.rank, pod.namespace, pod.name);
    },
  }),
  nodeDiskPodUsage: node({
    name: 'evictrank_node_disk_pod_usage_bytes',
    labels: ['namespace', 'pod'],
    help: 'Ephemeral storage of the three pods of the node that use the most. Absent if the order is unknown.',
    samples({ signals }, add) {
      const largest = (signals['nodefs.available']?.order ?? []).toSorted(
        (a, b) => (b.usage ?? 0) - (a.usage ?? 0),
      );
      for (const { pod, usage } of largest.slice(0, diskPodsPerNode)) add(usage, pod.namespace, pod.name);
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

export const workloadGauges = {
  workloadMemoryPeak: workload({
    name: 'evictrank_workload_memory_peak_bytes',
    help: 'Highest working set of any pod of the workload in the window, replaced pods included.',
    samples: ({ peakBytes }, add) => add(peakBytes),
  }),
  workloadMemoryRequest: workload({
    name: 'evictrank_workload_memory_request_bytes',
    help: 'Largest effective memory request of the current pods of the workload.',
    samples: ({ requestBytes }, add) => add(requestBytes),
  }),
  workloadMemoryRecommendedRequest: workload({
    name: 'evictrank_workload_memory_recommended_request_bytes',
    help: 'Recommended memory request for each pod of the workload: the peak of the window plus a margin.',
    samples: ({ recommendedRequestBytes }, add) => add(recommendedRequestBytes),
  }),
  workloadMemoryLimitToRaise: workload({
    name: 'evictrank_workload_memory_limit_to_raise_bytes',
    help: 'Memory limit of one pod of the workload. Present only if the recommended request is known to be above it.',
    samples: (summary, add) => add(limitToRaise(summary)),
  }),
  workloadWindowCoverage: workload({
    name: 'evictrank_workload_window_coverage_ratio',
    help: 'Share of the hours of the window in which the memory usage of the workload is known.',
    samples: ({ hourly, windowHours }, add) =>
      add(hourly && shortened(Math.min(1, hourly.observedHours / windowHours))),
  }),
  workloadTimeOverRequest: workload({
    name: 'evictrank_workload_time_over_request_ratio',
    help: 'Share of the hours with data in which a pod of the workload exceeded the request, replaced pods included.',
    samples: ({ hourly }, add) => add(shortened(hourly?.timeOverRequestRatio)),
  }),
  workloadReplicas: workload({
    name: 'evictrank_workload_replicas',
    help: 'Current pods of the workload.',
    samples: ({ replicas }, add) => add(replicas),
  }),
} as const;

/** One series for each cluster. */
export const clusterGauges = {
  spareNodes: cluster({
    name: 'evictrank_spare_nodes',
    help: 'Nodes that the cluster can lose at once before a pod with a priority above 0 is evicted or fits on no node, if the fullest are lost first. At most 10. Node selectors and affinity are not checked. Absent if there are no such pods.',
    samples: (nodes, add) => add(countSpareNodes(nodes)),
  }),
} as const;

/** Totals over all clusters. */
export const totalGauges = {
  priorityPods: total({
    name: 'evictrank_priority_pods',
    labels: ['priority', 'priority_class'],
    help: 'Pods by priority and priority class, in all clusters together.',
    isClassic: true,
    samples({ priorities }, add) {
      for (const { pods, priority, priorityClass = '' } of priorities)
        add(pods, String(priority), priorityClass);
    },
  }),
} as const;

/** Facts about the service at a scrape. */
export interface ServiceFacts {
  readonly version: string;
  readonly state: RefreshState<SnapshotFacts>;
}

/** A cluster in the data served. Without a cluster label, there is one without a name. */
export interface ServedCluster extends Pick<ServiceFacts, 'state'> {
  readonly name: string | undefined;
}

/** The state of the service for each cluster, so that alerts about one instance of a fleet name its clusters. */
export const servedClusterGauges = {
  clusterUp: servedCluster({
    name: 'evictrank_cluster_up',
    help: 'For each cluster in the data served: 1 if the last refresh succeeded, else 0.',
    samples: ({ state }, add) => add(Number(state.lastOutcome === 'ok')),
  }),
  clusterInputProblems: servedCluster({
    name: 'evictrank_cluster_input_problems',
    help: 'For each cluster in the data served: the missing inputs and settings that may concern it.',
    samples({ name, state }, add) {
      const own = currentProblems(state).filter((problem) => (problem.cluster || name) === name);
      add(own.filter(({ kind }) => !quietKinds.includes(kind)).length);
    },
  }),
} as const;

export const serviceGauges = {
  sourceUp: service({
    name: 'evictrank_source_up',
    help: '1 if the last refresh succeeded, else 0.',
    samples: ({ state: { lastOutcome } }, add) => lastOutcome && add(Number(lastOutcome === 'ok')),
  }),
  lastRefreshTimestamp: service({
    name: 'evictrank_last_refresh_timestamp_seconds',
    help: 'Unix time of the data served.',
    samples: ({ state: { snapshot } }, add) => add(snapshot && snapshot.evaluatedAtMs / 1000),
  }),
  windowCoverage: service({
    name: 'evictrank_window_coverage_ratio',
    help: 'Share of the window that has been read, 0 to 1.',
    samples: ({ state: { snapshot } }, add) => add(snapshot?.windowCoverageRatio),
  }),
  inputProblems: service({
    name: 'evictrank_input_problems',
    labels: ['kind'],
    help: 'Problems with the input data at the last refresh, by kind.',
    samples({ state }, add) {
      const problems = currentProblems(state);
      for (const kind of problemKinds) {
        const { length } = problems.filter((problem) => problem.kind === kind);
        // Without a snapshot, other kinds have not been looked for.
        if (length > 0 || state.snapshot !== undefined) add(length, kind);
      }
    },
  }),
  buildInfo: service({
    name: 'evictrank_build_info',
    labels: ['version', 'node_version'],
    help: 'Always 1. The labels have the versions.',
    samples: ({ version }, add) => add(1, version, process.version),
  }),
} as const;

/** Of `evictrank_evictions_total`: see eviction-watch.ts. */
export const evictedRanks = ['1', '2', '3', 'later', 'unknown'] as const;

/** Metrics updated as events happen, in service-metrics.ts. */
export const serviceEvents = {
  evictions: {
    name: 'evictrank_evictions_total',
    type: 'counter',
    labels: ['rank'],
    help: 'Evicted pods by the rank they had at the refresh before: 1, 2, 3, later or unknown.',
  },
  refreshDuration: {
    name: 'evictrank_refresh_duration_seconds',
    type: 'histogram',
    labels: [],
    help: 'Duration of refreshes, including failed ones.',
  },
  refreshes: {
    name: 'evictrank_refreshes_total',
    type: 'counter',
    labels: ['outcome'],
    help: 'Refreshes by outcome: ok or failed.',
  },
  queryDuration: {
    name: 'evictrank_query_duration_seconds',
    type: 'histogram',
    labels: ['query'],
    help: 'Duration of queries to the backend, by query.',
  },
  querySamples: {
    name: 'evictrank_query_samples_total',
    type: 'counter',
    labels: ['query'],
    help: 'Samples that the backend read, by query.',
  },
} as const satisfies Record<string, MetricFamily>;

/** Every exported metric, one row each. Alerts, dashboards and docs take the names from here. */
export const metrics = {
  ...podGauges,
  ...nodeGauges,
  ...workloadGauges,
  ...clusterGauges,
  ...totalGauges,
  ...servedClusterGauges,
  ...serviceGauges,
  ...serviceEvents,
} as const;
