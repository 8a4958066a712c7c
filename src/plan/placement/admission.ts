/** Places the pods of manifests together, and predicts evictions on their nodes. */

import { manifestName } from '../../base/kubernetes/manifests.ts';
import type { PodScheduling, SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { keptScheduling } from '../../rank/ranking/kept-scheduling.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { type HostOutcome, leastHeadroomFirst, simulateArrivals } from './host-outcome.ts';
import { newNodeCheck } from './new-nodes.ts';
import {
  boundTolerations,
  daemonTolerations,
  nodeObstacle,
  selectsNodes,
  withTolerations,
} from './node-filters.ts';
import {
  canHost,
  countObstacles,
  type NewPod,
  type Obstacle,
  type PendingPod,
  type Placement,
  placePods,
} from './place-pods.ts';
import type { Creation } from './pod-creation.ts';
import { createQuotaLedger } from './quotas.ts';
import { type PlacementLimits, placementLimits } from './unknown-facts.ts';

/** A workload as defined in its manifest. */
export interface WantedWorkload {
  readonly workload: WorkloadKey;
  /** If undefined, the workload keeps its current number of pods. */
  readonly replicas: number | undefined;
  readonly isSuspended?: boolean | undefined;
  readonly pod: Pick<Pod, 'requestBytes' | 'qosClass' | 'priority' | 'priorityClass'>;
  /** The pod's memory limit; undefined if a container has none. */
  readonly limitBytes: number | undefined;
  /** Containers that the request does not cover. */
  readonly unsizedContainers?: readonly string[];
  /** The highest usage in the window, also of pods that have ended. */
  readonly windowPeakBytes?: number | undefined;
  readonly scheduling?: PodScheduling;
  readonly nodeName?: string | undefined;
  readonly uncheckedRules?: readonly string[];
  readonly creation?: Omit<Creation, 'uncheckedRules'>;
}

interface ExpectedUsage {
  /** Undefined if a container has neither a limit nor a request. The evictions are then unknown, too. */
  readonly usageBytes: number | undefined;
  readonly usageSource: string;
  /** Set if the usage is unknown although the pod has a request. */
  readonly unsizedContainers?: readonly string[];
  readonly peakBytes: number | undefined;
  readonly limitBytes: number | undefined;
  readonly isLimitBelowPeak: boolean;
}

export interface Admission extends ExpectedUsage, PlacementLimits, Pick<Placement, 'unknownNodes'> {
  readonly workload: WorkloadKey;
  readonly verdict: 'passes' | 'fails';
  readonly replicas: number;
  /** A Job or CronJob that starts no pods until it is resumed. */
  readonly isSuspended: boolean;
  /** Set if an autoscaler changes `replicas`. */
  readonly scaledBy: string | undefined;
  /** The LimitRanges that add a request or limit. */
  readonly defaultsFrom: readonly string[];
  /** Pods that the API server would not create. */
  readonly refused: number;
  readonly refusals: readonly string[];
  readonly moved: number;
  readonly pending: number;
  /** The cluster would add nodes for the pending pods. Evictions on those nodes are not simulated. */
  readonly waitsForNode: boolean;
  /** Why pods are pending. */
  readonly obstacles: readonly Obstacle[];
  /** The nodes that get its pods, with their headroom and evictions after all workloads have started. */
  readonly hosts: readonly HostOutcome[];
  readonly evicted: number | undefined;
  /** Rules of the manifest that were not evaluated. */
  readonly uncheckedRules: readonly string[];
}

function ownerOf({ namespace, workload }: Pod): string {
  return manifestName({ namespace, ...workload });
}

/**
 * The new pods of a workload replace the ones that it runs now.
 * @param nodes the nodes of one cluster.
 */
export function admitWorkloads(
  nodes: readonly RankedNode[],
  workloads: readonly WantedWorkload[],
  facts: SchedulingFacts = keptScheduling(nodes),
): readonly Admission[] {
  const running = Map.groupBy(
    nodes.flatMap(({ pods }) => pods),
    ({ pod }) => ownerOf(pod),
  );
  const grant = createQuotaLedger();
  const plans = workloads.map((wanted) => {
    const name = manifestName(wanted.workload);
    const current = running.get(name) ?? [];
    const usage = expectedUsage(wanted, current);
    const { replicas, scaledBy } = scaled(wanted, current.length);
    const all = newPods({ ...wanted, replicas }, usage, { nodes, facts, current });
    const { refusals: invalid = [], charges = [] } = wanted.creation ?? {};
    const { created, refusals } =
      invalid.length > 0 && all.length > 0 ? { created: 0, refusals: invalid } : grant(charges, all.length);
    const pods = all.slice(0, created);
    return { name, wanted, usage, pods, scaledBy, refused: all.length - created, refusals };
  });
  // If all new pods are refused, the old ones keep running. So do the started jobs of a suspended CronJob.
  const known = plans.filter(
    ({ wanted, usage, pods, refused }) =>
      usage.usageBytes !== undefined &&
      (pods.length > 0 || refused === 0) &&
      !(wanted.isSuspended && wanted.workload.kind === 'CronJob'),
  );
  const replaced = new Set(known.map(({ name }) => name));
  const isReplaced = (pod: Pod): boolean => replaced.has(ownerOf(pod));
  const placement = placePods(
    nodes,
    known.flatMap(({ pods }) => pods),
    facts,
    isReplaced,
  );
  const hostsOf = outcomesByWorkload(placement, isReplaced);
  const pendingOf = Map.groupBy(placement.pending, ({ pod }) => ownerOf(pod));
  const getsNewNode = newNodeCheck(nodes, facts);
  const limits = placementLimits(
    nodes,
    workloads.map(({ scheduling = {} }) => scheduling),
    facts,
  );

  return plans.map(({ name, wanted, usage, pods, scaledBy, refused, refusals }): Admission => {
    const hosts = leastHeadroomFirst(hostsOf.get(name) ?? []);
    const pending = pendingOf.get(name) ?? [];
    const waitsForNode = pending.length > 0 && pods.slice(0, 1).every(getsNewNode);
    const isPlaced = pending.length === 0 || waitsForNode;
    const isUnknown = usage.usageBytes === undefined && pods.length > 0;
    const evicted = isUnknown ? undefined : hosts.reduce((sum, host) => sum + host.evicted.length, 0);
    const isKilled =
      (usage.isLimitBelowPeak && pods.length > 0) || hosts.some(({ isOutOfMemory }) => isOutOfMemory);
    return {
      workload: { ...wanted.workload, cluster: nodes[0]?.node.cluster },
      verdict: evicted === 0 && isPlaced && refused === 0 && !isKilled ? 'passes' : 'fails',
      replicas: pods.length + refused,
      isSuspended: wanted.isSuspended ?? false,
      scaledBy,
      defaultsFrom: wanted.creation?.defaultsFrom ?? [],
      refused,
      refusals,
      moved: hosts.reduce((sum, { arrived }) => sum + arrived, 0),
      pending: pending.length,
      waitsForNode,
      obstacles: wanted.workload.kind === 'DaemonSet' ? sumObstacles(pending) : (pending[0]?.obstacles ?? []),
      hosts,
      evicted,
      ...usage,
      uncheckedRules: wanted.uncheckedRules ?? [],
      unknownNodes: placement.unknownNodes,
      ...limits,
    };
  });
}

interface Scale {
  readonly replicas: number;
  readonly scaledBy: string | undefined;
}

function scaled({ replicas: given, creation }: WantedWorkload, running: number): Scale {
  const unscaled = given ?? Math.max(1, running);
  const { name, minReplicas = 0, maxReplicas = Number.POSITIVE_INFINITY } = creation?.autoscaler ?? {};
  // Scaling a workload to zero turns its autoscaler off.
  const replicas = unscaled === 0 ? 0 : Math.max(minReplicas, Math.min(maxReplicas, unscaled));
  return { replicas, scaledBy: replicas === unscaled ? undefined : name };
}

function outcomesByWorkload(
  { hosts }: Placement,
  isReplaced: (pod: Pod) => boolean,
): ReadonlyMap<string, readonly HostOutcome[]> {
  const outcomes = new Map<string, HostOutcome[]>();
  for (const host of hosts) {
    const outcomeFor = simulateArrivals(host, isReplaced);
    for (const [name, arrivedPods] of Map.groupBy(host.arrived, ownerOf))
      outcomes.getOrInsertComputed(name, () => []).push(outcomeFor(arrivedPods));
  }
  return outcomes;
}

/** Adds up the obstacles of pods that are each bound to one node, as in a DaemonSet. */
function sumObstacles(pending: readonly PendingPod[]): readonly Obstacle[] {
  return countObstacles(pending.flatMap(({ obstacles }) => obstacles.map(({ reason }) => reason)));
}

function expectedUsage(
  { pod, limitBytes, windowPeakBytes = 0, unsizedContainers = [] }: WantedWorkload,
  current: readonly RankedPod[],
): ExpectedUsage {
  const currentBytes = current.reduce(
    (most, { now, peak }) => Math.max(most, peak.usageBytes ?? now.usageBytes ?? 0),
    0,
  );
  const peakBytes = Math.max(currentBytes, windowPeakBytes) || undefined;
  const isLimitBelowPeak = limitBytes !== undefined && peakBytes !== undefined && limitBytes < peakBytes;
  const known = { peakBytes, limitBytes, isLimitBelowPeak };
  if (peakBytes !== undefined && !isLimitBelowPeak) {
    const usageSource = `the peak of its ${peakBytes === currentBytes ? 'current' : 'earlier'} pods`;
    return { ...known, usageBytes: peakBytes, usageSource };
  }
  if (limitBytes !== undefined) return { ...known, usageBytes: limitBytes, usageSource: 'its limit' };
  if (pod.requestBytes && unsizedContainers.length > 0)
    return { ...known, usageBytes: undefined, usageSource: 'unknown', unsizedContainers };
  return {
    ...known,
    usageBytes: pod.requestBytes || undefined,
    usageSource: 'its request, because it has no limit',
  };
}

interface Surroundings {
  readonly nodes: readonly RankedNode[];
  readonly facts: SchedulingFacts;
  /** The pods that the workload has now. */
  readonly current: readonly RankedPod[];
}

function newPods(
  wanted: WantedWorkload & Pick<Scale, 'replicas'>,
  { usageBytes }: ExpectedUsage,
  surroundings: Surroundings,
): readonly NewPod[] {
  const { nodes } = surroundings;
  const { workload, replicas } = wanted;
  const isDaemon = workload.kind === 'DaemonSet';
  const scheduling = withTolerations(wanted.scheduling ?? {}, [
    ...(isDaemon ? daemonTolerations : []),
    ...(wanted.nodeName === undefined ? [] : boundTolerations),
  ]);
  const nodeNames = isDaemon
    ? daemonNodes(scheduling, surroundings).filter((name) => name === (wanted.nodeName ?? name))
    : Array.from({ length: replicas }, () => wanted.nodeName);
  return nodeNames.map((nodeName, i) => ({
    scheduling,
    nodeName,
    pod: {
      ...wanted.pod,
      cluster: nodes[0]?.node.cluster,
      namespace: workload.namespace,
      name: `${workload.name}-${i + 1}`,
      uid: undefined,
      node: '',
      isRunning: true,
      isStatic: false,
      workload: { kind: workload.kind, name: workload.name },
      usageBytes,
      rssBytes: usageBytes,
    },
  }));
}

/** If the source doesn't show which nodes a running DaemonSet may use, the DaemonSet stays on its current nodes. */
function daemonNodes(scheduling: PodScheduling, { nodes, facts, current }: Surroundings): readonly string[] {
  const occupied = new Set(current.map(({ pod }) => pod.node));
  const isChosen = ({ node }: RankedNode): boolean => {
    if (node.notReady !== undefined) return false;
    const known = facts.ofNode(node);
    const isUncertain =
      known.taints === undefined || (known.labels === undefined && selectsNodes(scheduling));
    if (isUncertain && occupied.size > 0) return occupied.has(node.name);
    return nodeObstacle(node.name, known, scheduling) === undefined;
  };
  return nodes.filter((node) => canHost(node) && isChosen(node)).map(({ node }) => node.name);
}

export function isPartlyChecked({
  uncheckedRules,
  unknownFacts,
  unknownNodes,
  waitsForNode,
}: Admission): boolean {
  return waitsForNode || uncheckedRules.length + unknownFacts.length + unknownNodes.length > 0;
}
