import type { Node } from '../cluster/cluster.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import type { GateFacts } from './gate.ts';

export type NodeBounds = Pick<GateFacts, 'largestNodeBytes' | 'nodeRoomBytes'>;

interface NodeWithPods {
  readonly node: Omit<Node, 'pods'>;
  readonly pods: readonly { readonly pod: Pod }[];
}

const isDaemon = ({ workload }: Pod): boolean => workload.kind === 'DaemonSet';

/**
 * A DaemonSet must fit on each of its nodes, any other workload on one node of its cluster. Other pods can move away to
 * make room, except those of DaemonSets and static ones.
 */
export function nodeBoundsLookup(nodes: readonly NodeWithPods[]): (workload: WorkloadKey) => NodeBounds {
  const clusters = new Map<string | undefined, { largestBytes: number; roomBytes: number }>();
  const daemonRooms = new Map<string, number>();
  for (const { node, pods } of nodes) {
    const { cluster } = node;
    // A node that runs a pod larger than itself doesn't report its true size, which then bounds nothing.
    const isTrue = pods.every(({ pod }) => (pod.requestBytes ?? 0) <= (node.capacityBytes ?? Infinity));
    const { capacityBytes = Infinity, allocatableBytes = Infinity } = isTrue ? node : {};
    const bound = pods.map(({ pod }) => pod).filter((pod) => pod.isStatic || isDaemon(pod));
    const roomBytes = bound.reduce((left, { requestBytes = 0 }) => left - requestBytes, allocatableBytes);
    const others = clusters.get(cluster);
    clusters.set(cluster, {
      largestBytes: Math.max(capacityBytes, others?.largestBytes ?? 0),
      roomBytes: Math.max(roomBytes, others?.roomBytes ?? 0),
    });
    for (const pod of bound.filter(isDaemon)) {
      const key = ownerText(pod);
      const ownBytes = Math.max(0, roomBytes + (pod.requestBytes ?? 0));
      daemonRooms.set(key, Math.min(ownBytes, daemonRooms.get(key) ?? Infinity));
    }
  }
  return (workload) => {
    const { largestBytes, roomBytes } = clusters.get(workload.cluster) ?? {};
    const daemonBytes = workload.kind === 'DaemonSet' ? daemonRooms.get(workloadText(workload)) : undefined;
    return { largestNodeBytes: ifKnown(largestBytes), nodeRoomBytes: ifKnown(daemonBytes ?? roomBytes) };
  };
}

const ifKnown = (bytes: number | undefined): number | undefined => (bytes === Infinity ? undefined : bytes);
