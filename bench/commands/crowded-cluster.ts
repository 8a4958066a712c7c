/** The cluster of the benchmark, with what makes commands work hard. All shares are the same at every size. */
import { mebibyte } from '../../src/base/foundation/byte-units.ts';
import { type BenchCluster, type BenchNode, type BenchPod, makeCluster } from '../cluster.ts';

export interface CrowdedNode extends BenchNode {
  readonly zone: string;
  readonly pods: readonly BenchPod[];
  readonly podsBytes: number;
  readonly workingSetBytes: number;
  readonly isInDanger: boolean;
}

export interface CrowdedCluster extends BenchCluster {
  readonly nodes: readonly CrowdedNode[];
}

const podsPerNode = 30;
const daemonSets = ['log-shipper', 'node-exporter', 'storage-agent'];
export const zones = ['zone-a', 'zone-b', 'zone-c'];
/** Two zones have room for most pods of the third, but not for all. */
const allocatableBytes = 18 * 1024 * mebibyte;
const capacityBytes = allocatableBytes + 2048 * mebibyte;
/** Of ten groups of neighboring nodes, one evicts and one is tight. */
const availableBytesInDanger = [50 * mebibyte, 200 * mebibyte];

export function makeCrowdedCluster(podCount: number): CrowdedCluster {
  const plain = makeCluster({ pods: podCount, nodes: Math.round(podCount / podsPerNode) });
  const pods = plain.pods.map((pod, i) => {
    const daemonSet = daemonSets[Math.floor(i / plain.nodes.length)];
    return daemonSet === undefined ? withWaste(pod) : asDaemon(pod, daemonSet, i);
  });
  const byNode = Map.groupBy(pods, ({ node }) => node);
  const nodes = plain.nodes.map((node, i): CrowdedNode => {
    const own = byNode.get(node.name) ?? [];
    const podsBytes = own.reduce((sum, { levelBytes }) => sum + levelBytes, 0);
    const availableBytes = availableBytesInDanger[Math.floor(i / zones.length) % 10];
    return {
      ...node,
      capacityBytes,
      allocatableBytes,
      zone: zones[i % zones.length] ?? '',
      pods: own,
      podsBytes,
      workingSetBytes:
        availableBytes === undefined ? podsBytes + 1024 * mebibyte : capacityBytes - availableBytes,
      isInDanger: availableBytes !== undefined,
    };
  });
  const creators = new Set(pods.map(({ createdBy }) => createdBy.name));
  return { pods, nodes, replicaSets: plain.replicaSets.filter(({ name }) => creators.has(name)) };
}

/** Some workloads request far too much, so that a review lowers requests too. */
function withWaste(pod: BenchPod): BenchPod {
  return pod.requestBytes < 900 * mebibyte ? pod : { ...pod, levelBytes: pod.levelBytes / 4 };
}

function asDaemon(pod: BenchPod, name: string, index: number): BenchPod {
  return {
    ...pod,
    namespace: 'monitoring',
    name: `${name}-${index}`,
    createdBy: { kind: 'DaemonSet', name },
    qosClass: 'Burstable',
    priorityClass: 'business-critical',
    priority: 100_000,
    requestBytes: 128 * mebibyte,
    levelBytes: (100 + (index % 50)) * mebibyte,
  };
}
