import { quantityToNumber } from '../../base/foundation/quantity.ts';
import { cgroupRequest } from '../../base/kubelet/request.ts';
import type { Recommendation } from '../../explain/sizing/recommendation.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { ownerKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { WorkloadFacts } from '../../rank/cluster/workloads/workload-facts.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import { isOfNode, isReserved, taintGroups } from './node-pools.ts';

export interface NodesEstimate {
  readonly now: Packing;
  readonly recommended: Packing;
  /** The shares of what nodes can allocate that pods request now. */
  readonly requestedRatios: Readonly<Record<'memory' | 'cpu', number>>;
  /** Freeing more memory than this empties no node, because CPU requests then fill them. */
  readonly bindingMemoryBytes: number;
}

/**
 * Estimates how many nodes are needed, with the current and with the recommended requests.
 * @returns which data is missing if no estimate is possible; memory alone would give too few nodes.
 */
export function estimateNodes(
  nodes: readonly RankedNode[],
  workloads: readonly {
    readonly pods: readonly RankedPod[];
    readonly recommendation: Pick<Recommendation, 'requestBytes'>;
  }[],
  facts: Pick<WorkloadFacts, 'nodeCpuCores' | 'specOf'>,
): NodesEstimate | { readonly unknown: string } {
  const pods = nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const coresOf = cpuLookup(pods, facts);
  const missing = [
    ['memory', nodes.filter(({ node }) => node.allocatableBytes === undefined), nodes, 'nodes'],
    ['CPU', nodes.filter(({ node }) => facts.nodeCpuCores(node) === undefined), nodes, 'nodes'],
    ['memory request', pods.filter((pod) => memoryOf(pod) === undefined), pods, 'pods'],
    ['CPU request', pods.filter((pod) => coresOf(pod) === undefined), pods, 'pods'],
  ] as const;
  const [first] = missing.filter(([, without]) => without.length > 0);
  if (first !== undefined) {
    const [what, without, all, whose] = first;
    return { unknown: `the ${what} of ${without.length} of ${all.length} ${whose}` };
  }

  const recommended = new Map(
    workloads.flatMap(({ pods: replicas, recommendation: { requestBytes } }) =>
      requestBytes === undefined ? [] : replicas.map(({ pod }) => [pod, requestBytes] as const),
    ),
  );
  const members = taintGroups(nodes).flatMap(({ nodes: groupNodes, reaches }, pool) =>
    groupNodes.map((ranked) => ({ ...ranked, pool, reaches })),
  );
  const pack = (bytesOf: (pod: Pod) => number | undefined): Packing => {
    const demandOf = (pod: Pod) => ({ memoryBytes: bytesOf(pod) ?? 0, cpuCores: coresOf(pod) ?? 0 });
    const rooms = members.map(({ node, pods: nodePods, pool }) => {
      const taken = nodePods.filter(({ pod }) => isOfNode(pod)).map(({ pod }) => demandOf(pod));
      return {
        pool,
        pods: (node.restrictions?.maxPods ?? Infinity) - taken.length,
        memoryBytes: taken.reduce((left, { memoryBytes }) => left - memoryBytes, node.allocatableBytes ?? 0),
        cpuCores: taken.reduce((left, { cpuCores }) => left - cpuCores, facts.nodeCpuCores(node) ?? 0),
      };
    });
    const demands = members.flatMap(({ pods: nodePods, reaches }) =>
      nodePods.flatMap(({ pod }) => (isOfNode(pod) ? [] : { ...demandOf(pod), reaches })),
    );
    return packFirstFit(demands, rooms);
  };
  // Virtual nodes report a size that no machine has.
  const machines = taintGroups(nodes)
    .flatMap(({ nodes: groupNodes }) => (groupNodes.every(isReserved) ? [] : groupNodes))
    .filter(({ node }) => node.platform !== 'virtual');
  const hosted = machines.flatMap((node) => node.pods.map(({ pod }) => pod));
  const allocatableBytes = total(machines.map(({ node }) => node.allocatableBytes));
  const memory = total(hosted.map(memoryOf)) / allocatableBytes || 0;
  const cpu = total(hosted.map(coresOf)) / total(machines.map(({ node }) => facts.nodeCpuCores(node))) || 0;
  return {
    now: pack(memoryOf),
    recommended: pack((pod) => recommended.get(pod) ?? memoryOf(pod)),
    requestedRatios: { memory, cpu },
    bindingMemoryBytes: Math.round(Math.max(0, memory - cpu) * allocatableBytes),
  };
}

function total(amounts: readonly (number | undefined)[]): number {
  return amounts.reduce<number>((sum, amount = 0) => sum + amount, 0);
}

/** Pods with pod-level resources count with their usage, because kube-state-metrics doesn't export their requests. */
export function memoryOf({ requestBytes, usageBytes }: Pod): number | undefined {
  return requestBytes ?? usageBytes;
}

/**
 * CPU request of the pod, or of another pod of its workload: a pod that was just scheduled has no container data yet.
 */
function cpuLookup(
  pods: readonly Pod[],
  { specOf }: Pick<WorkloadFacts, 'specOf'>,
): (pod: Pod) => number | undefined {
  const coresByPod = new Map<Pod, number>();
  const ofWorkload = new Map<string, number>();
  for (const pod of pods) {
    const spec = specOf(pod);
    if (spec === undefined) continue;
    const cores = quantityToNumber(cgroupRequest(spec, 'cpu'));
    coresByPod.set(pod, cores);
    ofWorkload.set(ownerKeyText(pod), Math.max(cores, ofWorkload.get(ownerKeyText(pod)) ?? 0));
  }
  return (pod) => coresByPod.get(pod) ?? ofWorkload.get(ownerKeyText(pod));
}

/** What a pod requests, or what a node has left. */
interface Amounts {
  readonly memoryBytes: number;
  readonly cpuCores: number;
}

interface Room extends Amounts {
  /** Undefined = any number. */
  readonly pods?: number;
  readonly pool?: number;
}

interface Demand extends Amounts {
  /** Undefined = all pools. */
  readonly reaches?: ReadonlySet<number>;
}

interface Packing {
  readonly nodes: number;
  /** Pods that fit on no node. */
  readonly unplaced: number;
}

/**
 * How many of the nodes the pods need: first fit, the largest pods and nodes first. This is an estimate, not a bound: affinity,
 * selectors, topology and volumes are ignored, and a better packing may need fewer nodes.
 */
export function packFirstFit(pods: readonly Demand[], nodes: readonly Room[]): Packing {
  const rooms = nodes.toSorted((a, b) => b.memoryBytes - a.memoryBytes || b.cpuCores - a.cpuCores);
  const memoryBytes = Float64Array.from(rooms, (room) => room.memoryBytes);
  const cpuCores = Float64Array.from(rooms, (room) => room.cpuCores);
  const freePods = Float64Array.from(rooms, (room) => room.pods ?? Infinity);
  const used = new Set<number>();
  let unplaced = 0;
  // Nodes only fill up, so the search for a pod starts at the node where the search for the last identical pod ended.
  const lastRooms = new Map<Demand['reaches'], Map<string, number>>();
  for (const pod of pods.toSorted((a, b) => b.memoryBytes - a.memoryBytes)) {
    const { memoryBytes: neededBytes, cpuCores: neededCores } = pod;
    const lastRoom = lastRooms.getOrInsertComputed(pod.reaches, () => new Map<string, number>());
    const size = `${neededBytes} ${neededCores}`;
    let room = lastRoom.get(size) ?? 0;
    while (
      room < rooms.length &&
      ((memoryBytes[room] ?? 0) < neededBytes ||
        (cpuCores[room] ?? 0) < neededCores ||
        (freePods[room] ?? 0) < 1 ||
        pod.reaches?.has(rooms[room]?.pool ?? 0) === false)
    )
      room++;
    lastRoom.set(size, room);
    if (room === rooms.length) {
      unplaced++;
      continue;
    }
    memoryBytes[room] = (memoryBytes[room] ?? 0) - pod.memoryBytes;
    cpuCores[room] = (cpuCores[room] ?? 0) - pod.cpuCores;
    freePods[room] = (freePods[room] ?? 0) - 1;
    used.add(room);
  }
  return { nodes: used.size, unplaced };
}
