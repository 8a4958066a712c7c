/** A cluster of two fixed pools, made from a seed. Memory is in MiB, and CPU in millicores. */
import { type Random, randomFor } from '../../../simulation/random.ts';

/** Memory fills the first pool, and CPU the second. */
export const poolNames = ['general', 'compute'] as const;
export type PoolName = (typeof poolNames)[number];

export const taint = { key: 'dedicated', value: 'compute', effect: 'NoSchedule' } as const;

/** Its amounts are what is allocatable. */
export interface Node {
  readonly name: string;
  readonly pool: PoolName;
  readonly isTainted: boolean;
  readonly isCordoned?: boolean;
  readonly memory: number;
  readonly cpu: number;
}

export interface Pod {
  readonly workload: string;
  /** A request of 0 is missing. */
  readonly memory: number;
  readonly cpu: number;
  readonly peak: number;
  /** Undefined if it may run in either pool. */
  readonly pool?: PoolName | undefined;
  /** The node that a DaemonSet made it for. */
  readonly daemonOf?: string;
  /** Undefined while it is Pending. */
  readonly node?: string | undefined;
}

export interface Cluster {
  readonly name: string;
  readonly nodes: readonly Node[];
  /** None has a node yet. Those of DaemonSets come first. */
  readonly pods: readonly Pod[];
}

/** What a node keeps for its system services and its eviction threshold. */
export const reserved = { system: 200, threshold: 100 } as const;

/** The review should raise the first and lower the second. */
const daemonSets = [
  { workload: 'log-agent', memory: 128, cpu: 100, peak: 260 },
  { workload: 'node-probe', memory: 256, cpu: 100, peak: 60 },
] as const;

/** In every fourth cluster, no taint separates the pools, so that they count on the same room. */
export function generateCluster(seed: number): Cluster {
  const random = randomFor(seed, 'advice');
  const name = `seed-${seed}`;
  const isSeparated = seed % 4 !== 0;
  const nodes = poolNames.flatMap((pool) =>
    Array.from({ length: random.between(4, 8) }, (_, i): Node => {
      const scale = i % 3 === 1 ? 2 : 1;
      return {
        name: `${name}-${pool}-${i}`,
        pool,
        isTainted: isSeparated && pool === 'compute',
        memory: 8192 * scale - reserved.system - reserved.threshold,
        cpu: 4000 * scale,
      };
    }),
  );
  const daemons = daemonSets.flatMap((pod) => nodes.map((node) => ({ ...pod, daemonOf: node.name })));
  const replicas = poolNames.flatMap((pool) =>
    deploymentPods(
      pool,
      nodes.filter((node) => node.pool === pool),
      random,
    ).map((pod) => (isSeparated ? { ...pod, pool } : pod)),
  );
  return { name, nodes, pods: [...daemons, ...replicas] };
}

export function sumOf<Field extends string>(
  items: readonly Readonly<Record<Field, number>>[],
  field: Field,
): number {
  return items.reduce((sum, item) => sum + item[field], 0);
}

/** Each way to set a request has the request, and the range of the peak, in percent of the workload's size. */
const habits = [
  { request: 0, peak: [20, 60] },
  { request: 25, peak: [70, 100] },
  { request: 50, peak: [70, 100] },
  { request: 100, peak: [15, 50] },
  { request: 100, peak: [15, 50] },
  { request: 100, peak: [70, 85] },
] as const;

function deploymentPods(pool: PoolName, nodes: readonly Node[], random: Random): readonly Pod[] {
  const share = random.between(20, 80) / 100;
  const pods: Pod[] = [];
  const hasRoom = (): boolean =>
    Math.max(sumOf(pods, 'memory'), sumOf(pods, 'peak')) < share * sumOf(nodes, 'memory') &&
    sumOf(pods, 'cpu') < share * sumOf(nodes, 'cpu');
  for (let i = 0; hasRoom(); i++) {
    const size = random.pick(pool === 'general' ? [512, 1024, 2048, 2048, 3072] : [256, 512, 1024]);
    const {
      request,
      peak: [least, most],
    } = random.pick(habits);
    const pod = {
      workload: `${pool}${i}`,
      memory: (size * request) / 100,
      cpu: pool === 'compute' ? random.pick([500, 1000, 1500, 2500]) : request && 100,
      peak: Math.round((size * random.between(least, most)) / 100),
    };
    pods.push(...Array.from({ length: random.between(1, 4) }, () => ({ ...pod })));
  }
  return pods;
}
