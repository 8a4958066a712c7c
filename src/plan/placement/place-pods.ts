/**
 * Chooses nodes for pods with the scheduler's filters.
 *
 * Each pod gets the permitted node with the largest share of memory not yet requested. As in the scheduler, a missing
 * request counts as 200Mi for that choice. Selectors and tolerations are not read from Prometheus, so a pod on a tainted
 * node moves only to nodes with the same taints. Critical add-ons may also move to nodes without taints.
 */

import { arePortsInConflict, type HostPort } from '../../base/kubernetes/host-ports.ts';
import type { LabelMap } from '../../base/kubernetes/scheduling-rules.ts';
import { canSimulate } from '../../explain/advice/simulation/simulate.ts';
import type { NodeScheduling, PodScheduling, SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import { comparePods, importantFirst, type Pod } from '../../rank/cluster/pods/pod.ts';
import { taintText } from '../../rank/cluster/pools/pools.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { scoredBytes } from '../rehearsal/scheduler.ts';
import { createAntiAffinity, hostLabel } from './anti-affinity.ts';
import { nodeObstacle, withPressureTaints } from './node-filters.ts';
import { isOfNode } from './node-pools.ts';
import { memoryOf } from './nodes-needed.ts';
import { Tournament } from './tournament.ts';

export interface NewPod {
  readonly pod: Pod;
  /** All replicas of a workload must share this object, and no other pod may, because results are cached by its identity. */
  readonly scheduling: PodScheduling;
  /** The only node that it may start on, as in a DaemonSet. */
  readonly nodeName?: string | undefined;
  readonly needsWindows?: boolean;
  /** If this is not empty, the pod starts only on nodes with this `taintText`. */
  readonly poolTaints?: string;
}

export interface Obstacle {
  readonly reason: string;
  readonly nodes: number;
}

export interface PendingPod {
  readonly pod: Pod;
  /** The first obstacle of each node; the most common one first. */
  readonly obstacles: readonly Obstacle[];
}

export interface Arrivals {
  readonly node: RankedNode;
  readonly arrived: readonly Pod[];
}

export interface Placement {
  /** Nodes that get pods. */
  readonly hosts: readonly Arrivals[];
  readonly pending: readonly PendingPod[];
  /** Nodes with incomplete memory data. No pod is placed there. */
  readonly unknownNodes: readonly string[];
}

interface Host extends Arrivals {
  readonly arrived: Pod[];
  readonly scheduling: NodeScheduling;
  readonly topology: LabelMap;
  readonly isKnown: boolean;
  readonly poolTaints: string;
  readonly seemsReserved: boolean;
  readonly allocatableBytes: number;
  freeBytes: number;
  /** The requests as the scheduler scores them. */
  scoredBytes: number;
  freePods: number;
  /** The free amounts of all other resources. */
  readonly free: Map<string, number>;
  readonly takenPorts: HostPort[];
  /** The scheduling of the last pod that didn't fit here. Nodes only fill up, so its other replicas need no check. */
  lastRefused: PodScheduling | undefined;
}

export function canHost(node: RankedNode): boolean {
  return node.node.allocatableBytes !== undefined && canSimulate(node);
}

/**
 * Places pods that have only one node first, then the others by priority and size.
 * @param isReplaced pods that end when these start.
 */
export function placePods(
  nodes: readonly RankedNode[],
  pods: readonly NewPod[],
  facts: SchedulingFacts,
  isReplaced?: (pod: Pod) => boolean,
): Placement {
  const hosts = nodes.map((node) => emptyHost(node, facts.ofNode(node.node)));
  const hostsByName = Map.groupBy(hosts, ({ node }) => node.node.name);
  const antiAffinity = createAntiAffinity();
  const occupy = (host: Host, pod: Pod, scheduling: PodScheduling): void => {
    reserve(host, pod, scheduling);
    if (scheduling.labels)
      antiAffinity.add({ namespace: pod.namespace, scheduling, nodeLabels: host.topology });
  };
  for (const host of hosts) {
    for (const { pod } of host.node.pods) if (!isReplaced?.(pod)) occupy(host, pod, facts.ofPod(pod));
  }

  const pending: PendingPod[] = [];
  const fitsNowhere = new Map<PodScheduling, readonly Obstacle[]>();
  const openHostOf = openHostSearch(hosts);
  // Caches obstacles by `needsOf`, until the next pod is placed.
  const sameObstacles = new Map<string, readonly Obstacle[]>();
  for (const one of pods.toSorted(compareStart)) {
    const { pod, scheduling, nodeName } = one;
    const choice = nodeName === undefined ? hosts : (hostsByName.get(nodeName) ?? []);
    const isClosed = antiAffinity.closedTo({ namespace: pod.namespace, scheduling });
    const obstacleOn: ObstacleOn = (host) =>
      hostObstacle(host, one) ?? (isClosed(host.topology) ? 'pod anti-affinity' : undefined);
    const open = nodeName === undefined ? openHostOf(one) : undefined;
    const needsScan = nodeName !== undefined || (open !== undefined && isClosed(open.topology));
    let host: Host | undefined;
    if (!fitsNowhere.has(scheduling)) host = needsScan ? chooseHost(choice, one, obstacleOn) : open;
    if (host === undefined) {
      const count = (): readonly Obstacle[] =>
        countObstacles(choice.flatMap((other) => obstacleOn(other) ?? []));
      const obstacles =
        fitsNowhere.get(scheduling) ??
        (needsScan ? count() : sameObstacles.getOrInsertComputed(needsOf(one), count));
      if (nodeName === undefined) fitsNowhere.set(scheduling, obstacles);
      pending.push({ pod, obstacles });
    } else {
      sameObstacles.clear();
      host.arrived.push(pod);
      occupy(host, pod, scheduling);
    }
  }
  return {
    hosts: hosts.filter(({ arrived }) => arrived.length > 0),
    pending,
    unknownNodes: hosts
      .filter((host) => !host.isKnown && !host.seemsReserved)
      .map(({ node }) => node.node.name),
  };
}

function compareStart(a: NewPod, b: NewPod): number {
  return (
    Number(a.nodeName === undefined) - Number(b.nodeName === undefined) ||
    importantFirst(a.pod, b.pod) ||
    requestedBytes(b.pod, b.scheduling) - requestedBytes(a.pod, a.scheduling) ||
    comparePods(a.pod, b.pod)
  );
}

/** The scheduler's request differs from that of the eviction order if a pod has overhead or pod-level resources. */
export function requestedBytes(pod: Pod, { requests }: PodScheduling): number {
  return requests?.get('memory') ?? memoryOf(pod) ?? 0;
}

/**
 * Whether a node is assumed to be tainted: its taints are unknown, and it runs only DaemonSets and static pods, like a control
 * plane node.
 */
export function seemsReserved({ pods }: RankedNode, { taints }: NodeScheduling): boolean {
  return taints === undefined && pods.every(({ pod }) => isOfNode(pod));
}

function emptyHost(node: RankedNode, scheduling: NodeScheduling): Host {
  const { name, allocatableBytes = 0 } = node.node;
  return {
    node,
    arrived: [],
    scheduling: withPressureTaints(scheduling, node.node.conditions),
    topology: { [hostLabel]: name, ...scheduling.labels },
    isKnown: canHost(node),
    poolTaints: taintText(scheduling.taints),
    seemsReserved: seemsReserved(node, scheduling),
    allocatableBytes,
    freeBytes: allocatableBytes,
    scoredBytes: 0,
    freePods: scheduling.allocatable?.get('pods') ?? Number.POSITIVE_INFINITY,
    free: new Map(scheduling.allocatable),
    takenPorts: [],
    lastRefused: undefined,
  };
}

function reserve(host: Host, pod: Pod, scheduling: PodScheduling): void {
  host.freeBytes -= requestedBytes(pod, scheduling);
  host.scoredBytes += scoredBytes(requestedBytes(pod, scheduling));
  host.freePods--;
  for (const port of scheduling.rules?.hostPorts ?? []) host.takenPorts.push(port);
  for (const [resource, amount] of scheduling.requests ?? []) {
    const free = host.free.get(resource);
    if (free !== undefined) host.free.set(resource, free - amount);
  }
}

type ObstacleOn = (host: Host) => string | undefined;

function hostObstacle(host: Host, one: NewPod): string | undefined {
  const { name, cluster, notReady, platform } = host.node.node;
  if (cluster !== one.pod.cluster) return 'other cluster';
  const obstacle = nodeObstacle(name, host.scheduling, one.scheduling);
  if (obstacle !== undefined) return obstacle;
  // Its taint may be unknown or tolerated, but no pod starts there either way.
  if (notReady !== undefined) return 'not ready';
  if ((one.needsWindows ?? false) !== (platform === 'windows')) return 'operating system';
  if (one.poolTaints && one.poolTaints !== host.poolTaints) return 'other pool';
  if (host.seemsReserved && one.nodeName === undefined) return 'assumed taint';
  const taken = one.scheduling.rules?.hostPorts?.find((port) =>
    host.takenPorts.some((other) => arePortsInConflict(port, other)),
  );
  if (taken !== undefined) return `host port ${taken.port}`;
  return host.isKnown ? resourceObstacle(host, one) : 'missing memory data';
}

/** As in NodeResourcesFit, a request of 0 fits even on a node that is overcommitted. */
function resourceObstacle(host: Host, { pod, scheduling }: NewPod): string | undefined {
  if (host.freePods < 1) return 'too many pods';
  if (requestedBytes(pod, scheduling) > Math.max(0, host.freeBytes)) return 'insufficient memory';
  const unlisted = host.scheduling.listsAllResources ? 0 : Number.POSITIVE_INFINITY;
  for (const [resource, amount] of scheduling.requests ?? []) {
    if (amount > Math.max(0, host.free.get(resource) ?? unlisted)) return `insufficient ${resource}`;
  }
  return undefined;
}

/**
 * The permitted node with the largest free share of allocatable memory. The scheduler prefers it by default
 * (LeastAllocated in pkg/scheduler/framework/plugins/noderesources), but also weighs other scores.
 */
function chooseHost(
  hosts: readonly Host[],
  { pod, scheduling }: NewPod,
  obstacleOn: ObstacleOn,
): Host | undefined {
  const bytes = requestedBytes(pod, scheduling);
  let best: Host | undefined;
  let largestShare = Number.NEGATIVE_INFINITY;
  for (const host of hosts) {
    const share = freeShare(host, bytes);
    if (share <= largestShare || host.lastRefused === scheduling) continue;
    if (obstacleOn(host) === undefined) [best, largestShare] = [host, share];
    else host.lastRefused = scheduling;
  }
  return best;
}

function freeShare(host: Host, addedBytes: number): number {
  return (
    (host.allocatableBytes - host.scoredBytes - scoredBytes(addedBytes)) / Math.max(1, host.allocatableBytes)
  );
}

/** Returns a key that is equal for pods that `hostObstacle` treats alike. */
function needsOf({ pod, scheduling, needsWindows, poolTaints }: NewPod): string {
  const { requests = [], rules, volumes } = scheduling;
  const nodeRules = { ...rules, antiAffinity: undefined };
  return JSON.stringify([
    pod.cluster,
    needsWindows,
    poolTaints,
    requestedBytes(pod, scheduling),
    [...requests],
    nodeRules,
    volumes,
  ]);
}

/** The most searches to cache. Pods are placed in order of size, so older searches are rarely needed again. */
const maxSearches = 32;

/**
 * Like `chooseHost` without anti-affinity, but pods with the same needs share one search instead of each scanning all
 * nodes. Nodes only fill up, so a stored share can only be too high, and is corrected when it wins.
 */
function openHostSearch(hosts: readonly Host[]): (one: NewPod) => Host | undefined {
  const searches = new Map<string, Tournament>();
  return (one) => {
    const bytes = requestedBytes(one.pod, one.scheduling);
    if (searches.size > maxSearches) searches.clear();
    const shares = searches.getOrInsertComputed(
      needsOf(one),
      () => new Tournament(hosts.map((host) => freeShare(host, bytes))),
    );
    while (shares.highest > Number.NEGATIVE_INFINITY) {
      const { winner, highest } = shares;
      const host = hosts[winner] as Host;
      const share = hostObstacle(host, one) === undefined ? freeShare(host, bytes) : Number.NEGATIVE_INFINITY;
      if (share === highest) return host;
      shares.set(winner, share);
    }
    return undefined;
  };
}

/** @param reasons one for each node. */
export function countObstacles(reasons: readonly string[]): readonly Obstacle[] {
  return [...Map.groupBy(reasons, (reason) => reason)]
    .map(([reason, { length }]) => ({ reason, nodes: length }))
    .sort((a, b) => b.nodes - a.nodes);
}
