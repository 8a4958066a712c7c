import type { WorkloadLabels } from '../../base/config/workload-labels.ts';
import { quantityToNumber } from '../../base/foundation/quantity.ts';
import { compareText } from '../../base/foundation/text.ts';
import { isCriticalPod } from '../../base/kubelet/critical.ts';
import { withheldMemory } from '../../base/kubelet/headroom.ts';
import { type KubeletRules, rulesOfKubelet } from '../../base/kubelet/kubelet-version.ts';
import { computeQosClass } from '../../base/kubelet/qos.ts';
import { podRequest } from '../../base/kubelet/request.ts';
import type { ClusterObjects } from '../../base/kubernetes/cluster-objects.ts';
import type { KubernetesNode, KubernetesPod } from '../../base/kubernetes/objects.ts';
import type { NodeStats, PodStats, StatsSummary } from '../../base/kubernetes/stats-summary.ts';
import type { Cluster, Node } from './nodes/cluster.ts';
import { distributionOf, platformOf } from './nodes/platform.ts';
import { nodeRestrictions } from './nodes/scheduling.ts';
import { memoryVolumeBytesOf, nearLimitsInStats } from './pods/container-memory.ts';
import { highestOomScore } from './pods/container-scores.ts';
import { nodeDiskAndPids, notReadyStatus, podDiskAndPids, pressureConditions } from './pods/disk-and-pids.ts';
import { comparePods, type Pod, type WorkloadRef } from './pods/pod.ts';
import { classPriorities } from './pods/priority.ts';
import { objectWorkloadLookup } from './workloads/owner.ts';

/** A pod with its exact data from Kubernetes. */
export interface PodResources {
  readonly pod: Pod;
  readonly object: KubernetesPod;
  /** undefined = the kubelet has no stats. */
  readonly stats: PodStats | undefined;
}

export interface KubernetesCluster {
  readonly cluster: Cluster;
  /** Evicted pods that were not deleted yet. */
  readonly evicted: readonly KubernetesPod[];
  /** The pods of each node, keyed by node name, in the same order as `Node.pods`. */
  readonly resources: ReadonlyMap<string, readonly PodResources[]>;
  /** The Node objects, keyed by name. */
  readonly nodeObjects: ReadonlyMap<string, KubernetesNode>;
  /** Pods that are not ranked, as `namespace/name`, by reason. */
  readonly leftOut: ReadonlyMap<string, readonly string[]>;
  /** Running pods that are missing from their node's summary. They are ranked, because the kubelet has no stats either. */
  readonly unmentioned: readonly string[];
  /** Pods that have stats but are in no list of pods, so they are not ranked. */
  readonly strangers: readonly string[];
}

/** Builds the same structure from Kubernetes objects as `buildCluster` does from series. */
export function buildKubernetesCluster(
  objects: ClusterObjects,
  settings: {
    readonly priorityClasses: ReadonlyMap<string, number>;
    readonly evaluatedAtMs: number;
    readonly workloadLabels?: WorkloadLabels | undefined;
  },
): KubernetesCluster {
  // The last one counts if a node has two summaries, or a pod is listed twice.
  const summaries = new Map(objects.summaries.map((summary) => [summary.node.nodeName, summary]));
  const pods = new Map(objects.pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  const priorities = classPriorities(settings.priorityClasses);
  const workloadOf = objectWorkloadLookup(objects.jobs, objects.pods, settings.workloadLabels);
  const rules = new Map(
    objects.nodes.map(({ name, kubeletVersion }) => [name, rulesOfKubelet(kubeletVersion)]),
  );
  const leftOut = new Map<string, string[]>();
  const unmentioned: string[] = [];
  const resources = new Map<string, PodResources[]>();
  for (const [name, object] of pods) {
    const { node, phase, startedAtMs } = object;
    if (phase === 'Succeeded' || phase === 'Failed') continue;
    if (node === undefined) {
      leftOut.getOrInsertComputed('not scheduled', () => []).push(name);
      continue;
    }
    const summary = summaries.get(node);
    const stats = summary && statsOf(object, summary);
    if (summary === undefined) leftOut.getOrInsertComputed('on nodes without stats', () => []).push(name);
    else if (stats === undefined) {
      const takenAtMs = summary.node.memory?.time;
      if (startedAtMs !== undefined && takenAtMs !== undefined && startedAtMs > takenAtMs) {
        leftOut.getOrInsertComputed('started after the stats were taken', () => []).push(name);
        continue;
      }
      if (phase !== 'Pending') unmentioned.push(name);
    }
    const pod = podOf(object, {
      node,
      workload: workloadOf(object),
      stats,
      nodeStats: summary?.node,
      rules: rules.get(node) ?? rulesOfKubelet(undefined),
      priorities,
    });
    resources.getOrInsertComputed(node, () => []).push({ pod, object, stats });
  }
  for (const onNode of resources.values()) onNode.sort((a, b) => comparePods(a.pod, b.pod));
  const nodes = new Map(objects.nodes.map((node) => [node.name, node]));
  const names = new Set([...nodes.keys(), ...summaries.keys(), ...resources.keys()]);
  return {
    evicted: [...pods.values()].filter(({ evictionMessage }) => evictionMessage !== undefined),
    cluster: {
      evaluatedAtMs: settings.evaluatedAtMs,
      nodes: [...names]
        .sort(compareText)
        .map((name) => nodeOf(name, nodes.get(name), summaries.get(name), resources.get(name))),
      // Only recommendations need this map, and they need a history, which Kubernetes objects don't have.
      initNeedBytes: new Map(),
      problems: priorities.problems(),
    },
    resources,
    nodeObjects: nodes,
    leftOut,
    unmentioned,
    strangers: [...summaries.values()]
      .flatMap((summary) => summary.pods.map(({ namespace, name }) => `${namespace}/${name}`))
      .filter((name) => !pods.has(name)),
  };
}

/** Annotation of mirror pods with the uid of the static pod in the kubelet (pkg/kubelet/types/pod_update.go). */
const staticUidAnnotation = 'kubernetes.io/config.mirror';

/**
 * Finds stats by uid like the kubelet (`cachedStatsFunc` in pkg/kubelet/eviction/helpers.go), because an earlier pod may
 * have had the same name. Compares names only if one side has no uid.
 */
function statsOf(
  { namespace, name, uid, annotations }: KubernetesPod,
  { pods }: StatsSummary,
): PodStats | undefined {
  const uids = [uid, annotations[staticUidAnnotation]].filter((one) => one !== undefined);
  return (
    pods.find((stats) => stats.uid !== undefined && uids.includes(stats.uid)) ??
    pods.find(
      (stats) =>
        (stats.uid === undefined || uids.length === 0) &&
        stats.name === name &&
        stats.namespace === namespace,
    )
  );
}

interface PodFacts {
  readonly node: string;
  readonly workload: WorkloadRef;
  readonly stats: PodStats | undefined;
  readonly nodeStats: NodeStats | undefined;
  readonly rules: KubeletRules;
  readonly priorities: ReturnType<typeof classPriorities>;
}

function podOf(
  object: KubernetesPod,
  { node, workload, stats, nodeStats, rules, priorities }: PodFacts,
): Pod {
  return {
    cluster: undefined,
    namespace: object.namespace,
    name: object.name,
    uid: object.uid,
    node,
    // Pods without stats are not running. Without a summary, nothing is ranked.
    isRunning: stats !== undefined,
    qosClass: object.qosClass ?? computeQosClass(object.spec),
    // The API server adds the priority to every pod. Only manifests may have just the class.
    priority: object.priority ?? priorities.priorityOf(object.priorityClass),
    priorityClass: object.priorityClass,
    isStatic: isCriticalPod({ annotations: object.annotations, isStatic: object.isOwnedByNode }),
    workload,
    usageBytes: stats?.workingSetBytes,
    rssBytes: stats?.rssBytes,
    memoryVolumeBytes: memoryVolumeBytesOf(stats, object.volumes),
    oomScoreBytes: highestOomScore(object, stats, {
      memoryCapacityBytes: nodeMemory(nodeStats)?.capacityBytes,
      podsLimitBytes: podsMemory(nodeStats)?.capacityBytes,
      rules,
    }),
    requestBytes: quantityToNumber(podRequest(object.spec, 'memory', rules)),
    diskAndPids: podDiskAndPids(object, stats, { nodeStats, rules }),
  };
}

/** The cgroup of all pods in the summary (`SystemContainerPods` in pkg/kubelet/apis/stats/v1alpha1/types.go). */
const podsContainer = 'pods';
/** Only in summaries of Windows nodes (`SystemContainerWindowsGlobalCommitMemory`). */
const commitContainer = 'windows-global-commit-memory';

function nodeOf(
  name: string,
  object: KubernetesNode | undefined,
  summary: StatsSummary | undefined,
  resources: readonly PodResources[] = [],
): Node {
  const memory = nodeMemory(summary?.node);
  const ofPods = podsMemory(summary?.node);
  const nearMemoryLimits = resources.flatMap((one) => nearLimitsInStats(one.object, one.stats));
  const isWindows = summary?.node.systemContainers.some((one) => one.name === commitContainer);
  return {
    cluster: undefined,
    name,
    capacityBytes: memory?.capacityBytes ?? object?.capacityBytes,
    allocatableBytes: object?.allocatableBytes,
    hugePagesBytes: object?.hugePagesBytes,
    workingSetBytes: memory?.workingSetBytes,
    availableBytes: memory?.availableBytes,
    podsWorkingSetBytes:
      ofPods?.workingSetBytes ?? summary?.pods.reduce((sum, pod) => sum + pod.workingSetBytes, 0),
    podsLimitBytes: ofPods?.capacityBytes,
    kubeletVersion: object?.kubeletVersion,
    platform: isWindows ? 'windows' : object && platformOf(object),
    distribution: object && distributionOf(object),
    withheldBytes: object && withheldMemory(object),
    restrictions: object && nodeRestrictions(object),
    // If there is a summary, pods missing from it have no stats. If not, the usage of all pods is unknown.
    hasUsageData: resources.length === 0 || summary !== undefined,
    diskAndPids: summary && nodeDiskAndPids(summary.node, object),
    conditions: object && pressureConditions(object),
    notReady: notReadyStatus(object?.conditions?.find(({ type }) => type === 'Ready')?.status),
    ...(nearMemoryLimits.length > 0 && { nearMemoryLimits }),
    pods: resources.map(({ pod }) => pod),
  };
}

function podsMemory(stats: NodeStats | undefined): ReturnType<typeof nodeMemory> {
  return nodeMemory(stats?.systemContainers.find((one) => one.name === podsContainer));
}

/** The kubelet uses available + working set as the capacity (`makeSignalObservations` in pkg/kubelet/eviction/helpers.go). */
function nodeMemory(stats: Pick<NodeStats, 'memory'> | undefined) {
  const { availableBytes, workingSetBytes } = stats?.memory ?? {};
  if (availableBytes === undefined || workingSetBytes === undefined) return undefined;
  return { capacityBytes: availableBytes + workingSetBytes, availableBytes, workingSetBytes };
}
