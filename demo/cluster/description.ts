import type { QosClass } from '../../src/base/kubelet/qos.ts';
import type { WorkloadRef } from '../../src/rank/cluster/pods/pod.ts';
import type { Curve } from './curves.ts';

export interface Resources {
  readonly memoryBytes?: number | undefined;
  readonly cpuCores?: number | undefined;
}

/** `sidecar` = an init container with restartPolicy Always; it runs as long as the pod. */
export type ContainerRole = 'main' | 'init' | 'sidecar';

export interface Restart {
  readonly atMs: number;
  readonly reason: 'OOMKilled' | 'Error' | 'Completed';
}

export interface DemoContainer {
  readonly name: string;
  readonly image: string;
  readonly role: ContainerRole;
  /** As in the API after defaulting: a missing request equals the limit. */
  readonly requests: Resources;
  readonly limits: Resources;
  /** Working set while the pod runs; undefined if the container has ended or can't start. */
  readonly usageAt: Curve | undefined;
  /** Ascending. */
  readonly restarts: readonly Restart[];
}

export interface PodLevelResources {
  readonly requests: Resources;
  readonly limits: Resources;
}

/** A pod that has ended but still exists in the API. */
export interface PodEnd {
  readonly atMs: number;
  readonly phase: 'Succeeded' | 'Failed';
  readonly reason?: 'Evicted';
}

export interface DemoPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** undefined = not scheduled. */
  readonly node: string | undefined;
  readonly priorityClass: string | undefined;
  readonly priority: number;
  /** Controller named in the pod: ReplicaSet, StatefulSet, DaemonSet, Job, Node; undefined for a bare pod. */
  readonly owner: WorkloadRef | undefined;
  /** The end of the owner chain; a bare pod is its own. */
  readonly workload: WorkloadRef;
  readonly qosClass: QosClass;
  /** Effective memory request, as the kubelet computes it. */
  readonly requestBytes: number;
  /** `spec.resources`, which replace those of the containers. */
  readonly podLevel: PodLevelResources | undefined;
  readonly overheadBytes: number | undefined;
  readonly runtimeClass: string | undefined;
  readonly isHostNetwork: boolean;
  /** Anonymous memory as a part of the working set; the rest is page cache. */
  readonly anonymousShare: number;
  /** False if cAdvisor has no data about the pod. */
  readonly hasStats: boolean;
  readonly createdMs: number;
  readonly end: PodEnd | undefined;
  /** When it was deleted from the API; undefined = never. */
  readonly deletedMs: number | undefined;
  /**
   * If true, its kube-state-metrics series end without a staleness marker, so Prometheus returns them for five more
   * minutes.
   */
  readonly endsUnmarked: boolean;
  /** Which special case it belongs to; undefined = an ordinary pod. */
  readonly specialCase: string | undefined;
  readonly containers: readonly DemoContainer[];
}

export interface DemoNode {
  readonly name: string;
  readonly ip: string;
  readonly capacityBytes: number;
  readonly allocatableBytes: number;
  readonly cpuCores: number;
  /** Memory in use outside pods. Without `availableAt` it decides the available memory. */
  readonly systemAt: Curve;
  /** Available memory, if fixed by a case; the system then uses what pods leave. */
  readonly availableAt: Curve | undefined;
  /** /metrics/cadvisor does not respond from then on. */
  readonly cadvisorGoneFromMs: number | undefined;
  /** When its kubelet evicted a pod, always for memory.available. */
  readonly evictedMs: readonly number[];
  readonly hasMemoryPressure: boolean;
}

/** An autoscaler that scales a workload on its memory. */
export interface DemoAutoscaler {
  readonly namespace: string;
  readonly name: string;
  readonly target: WorkloadRef;
}

/** The synthetic cluster, including pods of the past week and of the next day. */
export interface DemoCluster {
  /** The time it was built for; special cases are arranged around it. */
  readonly nowMs: number;
  readonly nodes: readonly DemoNode[];
  readonly pods: readonly DemoPod[];
  /** Values of the priority classes that an operator would configure. */
  readonly priorityClasses: Readonly<Record<string, number>>;
  readonly autoscalers: readonly DemoAutoscaler[];
  /** Without it, the cluster has no series about disks. */
  readonly hasDiskIncident?: boolean;
}
