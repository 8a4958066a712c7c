/**
 * Bounds a request by the nodes that a pod can get. Nodes that joined and left within the window count too, and Fargate
 * offers up to 120 GiB.
 */

import { statePrefix, type Taint } from '../../base/kubernetes/scheduling-rules.ts';
import type { Node } from '../../rank/cluster/nodes/cluster.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { largestNodeForPodBytes } from '../../rank/cluster/pools/node-supply.ts';
import { isMadeForPod } from '../../rank/cluster/pools/pools.ts';
import { ownerKeyText, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { GateFacts } from './gate.ts';

export type NodeBounds = Pick<GateFacts, 'largestNodeBytes' | 'nodeRoomBytes'>;

export interface NodeWithPods {
  readonly node: Omit<Node, 'pods'>;
  readonly pods: readonly { readonly pod: Pod }[];
}

/** The size of a node; Infinity = unknown. */
interface NodeSize {
  readonly capacityBytes: number;
  /** Allocatable memory minus the requests of DaemonSet and static pods. All other pods can move away to make room. */
  readonly roomBytes: number;
}

const isDaemon = ({ workload }: Pod): boolean => workload.kind === 'DaemonSet';

export function sizeOfNode({ node, pods }: NodeWithPods): NodeSize {
  if (isMadeForPod(node)) return { capacityBytes: largestNodeForPodBytes, roomBytes: largestNodeForPodBytes };
  // If a pod requests more than its node's capacity, the reported size is wrong, and is treated as unknown.
  const isPlausible = pods.every(({ pod }) => (pod.requestBytes ?? 0) <= (node.capacityBytes ?? Infinity));
  const { capacityBytes = Infinity, allocatableBytes = Infinity } = isPlausible ? node : {};
  const roomBytes = pods.reduce(
    (left, { pod }) => (pod.isStatic || isDaemon(pod) ? left - (pod.requestBytes ?? 0) : left),
    allocatableBytes,
  );
  return { capacityBytes, roomBytes: Math.max(0, roomBytes) };
}

/** The taints that keep pods away permanently, unlike those that reflect a temporary state of the node. */
export function lastingTaints({ restrictions }: NodeWithPods['node']): readonly Taint[] {
  return (restrictions?.taints ?? []).filter(
    ({ key, effect }) => effect !== 'PreferNoSchedule' && !key.startsWith(statePrefix),
  );
}

/**
 * Looks up how large a workload's pods can be. A DaemonSet must fit on each of its nodes, any other workload on one node of its
 * cluster whose taints it tolerates.
 * @param isIdle true for workloads without pods. Their node may have been scaled down with their last pod, so every node of
 * the window counts.
 */
export function nodeBoundsLookup(
  nodes: readonly NodeWithPods[],
  { isIdle = false } = {},
): (workload: WorkloadKey) => NodeBounds {
  const lookups = new Map(
    [...Map.groupBy(nodes, ({ node }) => node.cluster ?? '')].map(([cluster, clusterNodes]) => [
      cluster,
      inCluster(clusterNodes, isIdle),
    ]),
  );
  return (workload) =>
    lookups.get(workload.cluster ?? '')?.(workload) ?? {
      largestNodeBytes: undefined,
      nodeRoomBytes: undefined,
    };
}

interface SizedNode extends NodeSize, Pick<NodeWithPods, 'pods'> {
  readonly taints: readonly string[];
}

function inCluster(nodes: readonly NodeWithPods[], isIdle: boolean): (workload: WorkloadKey) => NodeBounds {
  const sized = nodes.map(
    (one): SizedNode => ({
      ...sizeOfNode(one),
      pods: one.pods,
      taints: lastingTaints(one.node).map(({ key, value = '' }) => `${key}=${value}`),
    }),
  );
  const largestNodeBytes = ifKnown(
    sized.reduce(
      (most, one) => Math.max(most, one.capacityBytes),
      nodes[0]?.node.pastNodes?.largestBytes ?? 0,
    ),
  );
  const daemonRooms = new Map<string, number>();
  for (const { pods, roomBytes } of sized) {
    for (const { pod } of pods) {
      if (!isDaemon(pod)) continue;
      const key = ownerKeyText(pod);
      daemonRooms.set(key, Math.min(roomBytes + (pod.requestBytes ?? 0), daemonRooms.get(key) ?? Infinity));
    }
  }
  const roomOf = toleratedRoomLookup(sized);
  const passingBytes = passingRoomBytes(nodes, isIdle);
  return (workload) => {
    const daemonBytes =
      workload.kind === 'DaemonSet' ? daemonRooms.get(workloadKeyText(workload)) : undefined;
    return {
      largestNodeBytes,
      nodeRoomBytes: ifKnown(daemonBytes ?? Math.max(roomOf(workload), passingBytes)),
    };
  };
}

/**
 * The room on a node that is gone but may return, or 0 if it was not larger than all current nodes. Its taints are unknown, and
 * it is assumed to run the same DaemonSets as the largest current node.
 */
function passingRoomBytes(nodes: readonly NodeWithPods[], isIdle: boolean): number {
  const allocatableOf = ({ node }: NodeWithPods): number => node.allocatableBytes ?? Infinity;
  const largest = nodes.reduce((a, b) => (allocatableOf(b) > allocatableOf(a) ? b : a));
  const { largestBytes = 0, largestPassingBytes = 0 } = largest.node.pastNodes ?? {};
  const moreBytes = (isIdle ? largestBytes : largestPassingBytes) - allocatableOf(largest);
  return moreBytes > 0 ? sizeOfNode(largest).roomBytes + moreBytes : 0;
}

/** No metric exports tolerations, so a workload is assumed to tolerate the taints of the nodes on which it runs. */
function toleratedRoomLookup(nodes: readonly SizedNode[]): (workload: WorkloadKey) => number {
  const pools = [...Map.groupBy(nodes, ({ taints }) => taints.join()).values()]
    .map((pool) => pool.reduce((a, b) => (b.roomBytes > a.roomBytes ? b : a)))
    .sort((a, b) => b.roomBytes - a.roomBytes || a.taints.length - b.taints.length);
  const [largest] = pools;
  if (largest === undefined || largest.taints.length === 0) return () => largest?.roomBytes ?? Infinity;
  const tolerated = new Map<string, readonly string[]>();
  for (const { pods, taints } of nodes) {
    for (const { pod } of pods) {
      const key = ownerKeyText(pod);
      const known = tolerated.getOrInsertComputed(key, () => taints);
      if (taints.some((taint) => !known.includes(taint))) tolerated.set(key, [...known, ...taints]);
    }
  }
  return (workload) => {
    const tolerations = tolerated.get(workloadKeyText(workload));
    // The tolerations of a workload without pods are unknown, so it gets the largest room of any node.
    return (
      (tolerations && pools.find(({ taints }) => taints.every((one) => tolerations.includes(one))))
        ?.roomBytes ?? largest.roomBytes
    );
  };
}

const ifKnown = (bytes: number): number | undefined => (bytes === Infinity ? undefined : bytes);
