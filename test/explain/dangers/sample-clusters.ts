import * as fc from 'fast-check';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import type { Node } from '../../../src/rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

export const Mi = 2 ** 20;
const capacity = 4000 * Mi;
const threshold = { quantity: parseQuantity('100Mi') };

/** Amounts are in Mi. */
export interface PodFacts {
  readonly name: string;
  readonly workload?: Pod['workload'];
  readonly memory?: number;
  readonly request?: number;
  readonly disk?: number;
  readonly priority?: number;
  readonly storageLimit?: number;
  /** What remains of its memory limit. */
  readonly limitLeft?: number | undefined;
  readonly secondsLeft?: number | undefined;
}

export interface NodeFacts extends Pick<Node, 'conditions' | 'notReady'> {
  readonly name: string;
  readonly pods: readonly PodFacts[];
  /** What the system uses. */
  readonly system?: number;
  /** What is available. */
  readonly disk?: number;
  readonly pids?: number;
}

function podWith(node: string, facts: PodFacts): Pod {
  const { name, workload, memory = 100, request = 100, disk = 1, priority = 0, storageLimit = 9000 } = facts;
  const parts = (rootfs: number) => ({ rootfs, logs: 0, localVolumes: 0 });
  return podOf({
    name,
    node,
    priority,
    ...(workload && { workload }),
    usageBytes: memory * Mi,
    rssBytes: memory * Mi,
    requestBytes: request * Mi,
    diskAndPids: {
      diskRequestBytes: 0,
      disk: { bytes: parts(disk * Mi), inodes: parts(1) },
      processes: 1,
      limits: [{ kind: 'pod', name: undefined, limitBytes: storageLimit * Mi, usedBytes: disk * Mi }],
    },
  });
}

function nodeWith({ name, pods, system = 200, disk = 2000, pids = 2000, ...rest }: NodeFacts): Node {
  const used = pods.reduce((sum, { memory = 100 }) => sum + memory, system);
  return nodeOf({
    ...rest,
    name,
    pods: pods.map((pod) => podWith(name, pod)),
    capacityBytes: capacity,
    allocatableBytes: capacity - 200 * Mi,
    workingSetBytes: Math.min(capacity, used * Mi),
    diskAndPids: {
      layout: 'single',
      observations: {
        'nodefs.available': { available: disk * Mi, capacity },
        'pid.available': { available: pids, capacity: 4000 },
      },
    },
    nearMemoryLimits: pods.flatMap(({ name: pod, limitLeft, secondsLeft }) =>
      limitLeft === undefined
        ? []
        : {
            namespace: 'default',
            pod,
            container: 'app',
            anonymousBytes: (1000 - limitLeft) * Mi,
            limitBytes: 1000 * Mi,
            secondsLeft,
          },
    ),
  });
}

/** Each node has 4000Mi of memory and disk, and evicts when less than 100Mi of memory or 400Mi of disk is available. */
export function clusterWith(...nodes: readonly NodeFacts[]): Snapshot {
  return snapshotOf(nodes.map(nodeWith), { settings: { threshold } });
}

export const calmNodes: readonly NodeFacts[] = ['x', 'y'].map((name) => ({
  name: `calm-${name}`,
  pods: [{ name: `idle-${name}` }],
}));

const arbitraryPod = fc.record({
  workload: fc.record({
    kind: fc.constantFrom('Deployment', 'Pod'),
    name: fc.constantFrom('api', 'web', 'cache'),
  }),
  memory: fc.constantFrom(50, 100, 900),
  request: fc.constantFrom(0, 100, 1000),
  disk: fc.constantFrom(1, 900),
  priority: fc.constantFrom(0, 1000, 2_000_000_000),
  storageLimit: fc.constantFrom(9000, 9000, 1000, 800),
  limitLeft: fc.constantFrom(undefined, undefined, 20, 90),
  secondsLeft: fc.constantFrom(undefined, 300, 3000),
});

const arbitraryNode = fc.record({
  pods: fc.array(arbitraryPod, { minLength: 1, maxLength: 4 }),
  system: fc.constantFrom(200, 200, 1100, 2900, 3750),
  disk: fc.constantFrom(2000, 2000, 550, 50),
  pids: fc.constantFrom(2000, 2000, 50),
  conditions: fc.constantFrom<Node['conditions']>(undefined, [], ['DiskPressure'], ['MemoryPressure']),
});

export const arbitraryCluster: fc.Arbitrary<Snapshot> = fc
  .array(arbitraryNode, { minLength: 1, maxLength: 6 })
  .map((nodes) =>
    clusterWith(
      ...nodes.map((node, i) => ({
        ...node,
        name: `node-${i}`,
        pods: node.pods.map((pod, j) => ({ ...pod, name: `${pod.workload.name}-${i}-${j}` })),
      })),
    ),
  );
