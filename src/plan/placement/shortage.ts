/**
 * The shortages that a pool's sums don't show: pods that wait for memory, and single nodes that fill up.
 *
 * The review says that memory is short only if more nodes would help: pods used 90% of a pool, they brought every node of a
 * pool within 5% of its memory of an eviction, a pool has room for neither its raises nor a failure, or a pod waits for
 * memory. Such a pod has been Pending for ten minutes, and requests more than any open node without taints has left, but
 * would fit an empty one. Other full nodes and larger pods are named separately.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { nearestThreshold } from '../../base/kubelet/headroom.ts';
import { findSystemUse } from '../../explain/advice/causes/system-use.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { largestLike } from '../../rank/cluster/pools/node-supply.ts';
import type { FullNode, UnscheduledPod } from '../../rank/cluster/pools/pool-figures.ts';
import { ownerTextLookup } from '../../rank/cluster/workloads/workload.ts';
import type { WaitingPod } from '../../rank/cluster/workloads/workload-facts.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { tightAmount } from '../../rank/ranking/signal-state.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { Pool } from './cluster-pools.ts';
import { isCordoned, isOfNode } from './node-pools.ts';

/**
 * Says what each waiting pod of a cluster lacks. If an open node has room for it, it may wait for its own pool, CPU or a volume.
 * Tolerations are unknown, so tainted pools count only if there are no others.
 * @param pools the pools of one cluster.
 */
export function unscheduledPods(
  pools: readonly Pool[],
  waiting: readonly WaitingPod[] = [],
): readonly UnscheduledPod[] {
  const untainted = pools.filter(({ isTainted }) => !isTainted);
  const nodesOf = (chosen: readonly Pool[]): RankedNode[] => chosen.flatMap(({ nodes }) => nodes);
  const freeBytes = nodesOf(untainted.length > 0 ? untainted : pools)
    .filter((ranked) => !isCordoned(ranked) && ranked.node.notReady === undefined)
    .reduce(
      (max, { node, requestsBytes = 0 }) =>
        Math.max(max, (node.allocatableBytes ?? Infinity) - requestsBytes),
      0,
    );
  const largestBytes = nodesOf(pools).reduce(
    (max, { node }) => Math.max(max, largestLike(node) ?? Infinity),
    0,
  );
  function lackOf(requestBytes: number): UnscheduledPod['lacks'] {
    if (requestBytes > largestBytes) return 'larger_node';
    return requestBytes > freeBytes ? 'memory' : 'unknown';
  }
  const pods = waiting
    .filter(({ cluster }) => cluster === pools[0]?.nodes[0]?.node.cluster)
    .map(({ namespace, name, requestBytes }) => ({
      name: `${namespace}/${name}`,
      requestBytes,
      lacks: lackOf(requestBytes),
    }));
  return sortBy(pods, ({ name }) => name);
}

export const lacksMemory = ({ lacks }: UnscheduledPod): boolean => lacks === 'memory';

/**
 * Returns the nodes that were tight at some time of the window, the fullest first.
 * @param workloads show the nodes that ran out between two scrapes, because the kernel killed a pod there.
 */
export function fullNodes(
  nodes: readonly RankedNode[],
  workloads: Snapshot['workloads'] = [],
): readonly FullNode[] {
  const withKills = new Set(
    workloads.flatMap(({ workload, killedContainers = [] }) =>
      killedContainers.flatMap(({ fullNodes: names = [] }) =>
        names.map((name) => joinKey(workload.cluster, name)),
      ),
    ),
  );
  const systemUseOf = findSystemUse(nodes);
  const full = nodes.flatMap((ranked): FullNode | [] => {
    const { node, days, headroom } = ranked;
    const nowBytes = nearestThreshold(headroom)?.bytes ?? Infinity;
    const lowestBytes = days?.lowestHeadroomBytes ?? nowBytes;
    const hasRunOut = days?.daysAtThreshold || withKills.has(joinKey(node.cluster, node.name));
    const headroomBytes = hasRunOut ? Math.min(0, lowestBytes) : lowestBytes;
    if (headroomBytes >= tightAmount(node.capacityBytes ?? 0)) return [];
    return {
      name: node.name,
      headroomBytes,
      isFilledBySystem: systemUseOf(ranked) !== undefined,
    };
  });
  return sortBy(full, ({ headroomBytes }) => headroomBytes);
}

/** Returns true if the plan holds back a change because this pool has no room for it. */
export function hasHeldRaises({ name, isGuessed, nodes }: Pool, plan: Snapshot['plan']): boolean {
  const keyOf = ownerTextLookup();
  function isHeldBack({ pod }: RankedPod): boolean {
    const { lacksRoomIn } = plan?.get(keyOf(pod)) ?? {};
    // Guessed pools of several sizes are rehearsed together, under the name of the largest.
    return lacksRoomIn === name || (isGuessed && lacksRoomIn !== undefined && !isOfNode(pod));
  }
  return nodes.some(({ pods }) => pods.some(isHeldBack));
}
