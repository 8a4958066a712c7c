import { compareText } from '../../../base/foundation/text.ts';
import type { QosClass } from '../../../base/kubelet/qos.ts';
import { workloadMatcher } from '../names/workload-name.ts';
import type { PodDiskAndPids } from './disk-and-pids.ts';

/** The top controller of a pod (ReplicaSet → Deployment, Job → CronJob), or the pod itself if it has none. */
export interface WorkloadRef {
  readonly kind: string;
  readonly name: string;
}

/** A workload with its namespace, and its cluster if a cluster label is configured. */
export interface WorkloadKey extends WorkloadRef {
  readonly cluster: string | undefined;
  readonly namespace: string;
}

export type OwnedPod = Pick<Pod, 'cluster' | 'namespace' | 'name' | 'workload'>;

/** A scheduled pod in phase Pending or Running. Unknown values are `undefined`, never 0. */
export interface Pod {
  /** Value of the cluster label; undefined if none is configured. */
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string | undefined;
  /** Earlier samples of this name belong to another pod. Undefined if unknown, or if no earlier pod can have had this name. */
  readonly createdAtMs?: number | undefined;
  readonly node: string;
  /**
   * False: no container is running, because the pod is starting or in a crash loop. The kubelet then has no stats of the
   * pod, and evicting it frees nothing.
   */
  readonly isRunning: boolean;
  /** The phase from kube-state-metrics. It is only for display, because a pod in a crash loop is Running too. */
  readonly phase?: 'Running' | 'Pending' | undefined;
  readonly qosClass: QosClass | undefined;
  /** spec.priority, 0 if unset. Undefined if the value of its PriorityClass is unknown. */
  readonly priority: number | undefined;
  readonly priorityClass: string | undefined;
  /** Static or mirror pod (owned by its Node). Never evicted, like pods with priority ≥ 2000000000. */
  readonly isStatic: boolean;
  readonly workload: WorkloadRef;
  /** Current working set; undefined = no stats. */
  readonly usageBytes: number | undefined;
  /** Anonymous memory, which an eviction certainly frees; undefined = no source has it. */
  readonly rssBytes: number | undefined;
  /** See base/kubelet/memory-kinds.ts. Prometheus provides `sharedBytes` and `mappedBytes`, and the kubelet's summary provides `memoryVolumeBytes`. */
  readonly sharedBytes?: number | undefined;
  readonly memoryVolumeBytes?: number | undefined;
  readonly mappedBytes?: number | undefined;
  /** The highest OOM score of its containers (base/kubelet/oom-score.ts); undefined = the pod is scored as one container. */
  readonly oomScoreBytes?: number | undefined;
  /** Memory request as computed by the kubelet; undefined = unknown, for example with pod-level resources. */
  readonly requestBytes: number | undefined;
  /**
   * The limit of its cgroup in bytes, if the series of its containers don't explain it: it has a pod-level limit, or a resize is
   * pending. `unknown`: it has pod-level resources, and no series shows a limit.
   */
  readonly cgroupLimit?: number | 'unknown' | undefined;
  /** True if the audit of the inputs found a contradiction that concerns the pod's workload. */
  readonly isDoubted?: boolean;
  /** True if several usage series have this pod's name, so its peaks may belong to something else. */
  readonly hasTwoValues?: boolean;
  /** Disk and processes; undefined if the source knows only memory. */
  readonly diskAndPids?: PodDiskAndPids | undefined;
}

/** Orders pods by namespace, and then by name. */
export function comparePods(a: Pod, b: Pod): number {
  return compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}

export interface PodChoice {
  readonly namespace?: string | undefined;
  /** A workload name in any form that workload-name.ts accepts. */
  readonly workload?: string | undefined;
  readonly minPriority?: number | undefined;
}

interface Prioritized {
  readonly priority: number | null | undefined;
}

/** A pod, or a table row about one. If it has no workload, it never matches a workload filter. */
type FilteredPod = Pick<Pod, 'namespace'> & Partial<Pick<Pod, 'workload'>> & Prioritized;

/** Whether the pod has this priority or a higher one. An unknown priority may be as high. */
export function mayHavePriority({ priority }: Prioritized, least: number): boolean {
  return (priority ?? least) >= least;
}

/** Orders the highest priority first. An unknown one may be the highest. */
export function importantFirst(a: Pick<Pod, 'priority'>, b: Pick<Pod, 'priority'>): number {
  return (b.priority ?? Number.MAX_SAFE_INTEGER) - (a.priority ?? Number.MAX_SAFE_INTEGER);
}

/** The pod filter that all routes and commands share. */
export function podFilter({ namespace, workload, minPriority }: PodChoice): (pod: FilteredPod) => boolean {
  const isInWorkload = workload === undefined ? () => true : workloadMatcher(workload);
  return (pod) =>
    pod.namespace === (namespace ?? pod.namespace) &&
    (minPriority === undefined || mayHavePriority(pod, minPriority)) &&
    isInWorkload(pod);
}
