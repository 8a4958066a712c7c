/**
 * A cluster of any size, identical in every run. Names are as long as real ones, because most of the work depends on
 * their length.
 */
export interface BenchPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly qosClass: 'Guaranteed' | 'Burstable' | 'BestEffort';
  readonly priorityClass: string;
  readonly priority: number;
  readonly createdBy: { readonly kind: string; readonly name: string };
  readonly isStatic: boolean;
  readonly hasInitContainer: boolean;
  readonly hasSidecar: boolean;
  readonly requestBytes: number;
  /** The usage varies around this level. */
  readonly levelBytes: number;
}

export interface BenchNode {
  readonly name: string;
  readonly ip: string;
  readonly capacityBytes: number;
  readonly allocatableBytes: number;
}

export interface BenchCluster {
  readonly pods: readonly BenchPod[];
  readonly nodes: readonly BenchNode[];
  /** ReplicaSet → Deployment. */
  readonly replicaSets: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly deployment: string;
  }[];
  /** Rollouts and crash loops began before this time. Omitted = the cluster has none. */
  readonly pastUntilMs?: number;
}

const mebibyte = 2 ** 20;
const podsPerWorkload = 10;
const namespaces = 500;

export const priorityClasses: readonly (readonly [name: string, value: number])[] = [
  ['', 0],
  ['batch-preemptible', -1000],
  ['business-critical', 100_000],
  ['system-node-critical', 2_000_001_000],
];

/** Evenly distributed pseudo-random numbers in [0, 1), without state. */
function scatter(index: number, salt: number): number {
  let bits = Math.imul(index + 1, 0x9e3779b1) ^ Math.imul(salt + 1, 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 15), 0x2c1b3c6d);
  bits = Math.imul(bits ^ (bits >>> 12), 0x297a2d39);
  return ((bits ^ (bits >>> 15)) >>> 0) / 2 ** 32;
}

export function makeCluster(size: { readonly pods: number; readonly nodes: number }): BenchCluster {
  const nodes = Array.from(
    { length: size.nodes },
    (_, i): BenchNode => ({
      name: `ip-10-${i >> 8}-${i & 255}-17.eu-central-1.compute.internal`,
      ip: `10.${i >> 8}.${i & 255}.17`,
      capacityBytes: 64 * 1024 * mebibyte,
      allocatableBytes: 62 * 1024 * mebibyte,
    }),
  );
  const pods = Array.from({ length: size.pods }, (_, i) => makePod(i, nodes[i % nodes.length]?.name ?? ''));
  const replicaSets = new Map(
    pods
      .filter(({ createdBy }) => createdBy.kind === 'ReplicaSet')
      .map(({ namespace, createdBy: { name } }) => [
        `${namespace}/${name}`,
        { namespace, name, deployment: name.slice(0, name.lastIndexOf('-')) },
      ]),
  );
  return { pods, nodes, replicaSets: [...replicaSets.values()] };
}

function makePod(i: number, node: string): BenchPod {
  const workload = Math.floor(i / podsPerWorkload);
  const [priorityClass = '', priority = 0] =
    priorityClasses[Math.floor(scatter(workload, 1) ** 2 * priorityClasses.length)] ?? [];
  const name = `payment-service-${workload}`;
  const isStateful = workload % 10 === 9;
  const replicaSet = `${name}-${Math.floor(scatter(workload, 2) * 2 ** 36).toString(36)}`;
  const qosClass =
    scatter(workload, 3) < 0.15 ? 'BestEffort' : scatter(workload, 3) < 0.3 ? 'Guaranteed' : 'Burstable';
  const requestBytes =
    qosClass === 'BestEffort' ? 0 : 64 * mebibyte * (1 + Math.floor(scatter(workload, 4) * 16));
  return {
    namespace: `team-${workload % namespaces}-production`,
    name: isStateful ? `${name}-${i % podsPerWorkload}` : `${replicaSet}-${i.toString(36).padStart(5, 'x')}`,
    uid: `0f8c4d2e-6a1b-4c3d-9e5f-${i.toString(16).padStart(12, '0')}`,
    node,
    qosClass,
    priorityClass,
    priority,
    createdBy: isStateful ? { kind: 'StatefulSet', name } : { kind: 'ReplicaSet', name: replicaSet },
    isStatic: i % 1000 === 0,
    hasInitContainer: scatter(i, 5) < 0.1,
    hasSidecar: scatter(i, 6) < 0.05,
    requestBytes,
    levelBytes:
      4096 * Math.floor((8 * mebibyte + (requestBytes + 64 * mebibyte) * scatter(i, 7) * 1.4) / 4096),
  };
}

/** One pod of 1,000 lives for only 15 seconds. In the largest cluster, these are 600 new pods a minute. */
const isBrief = (_: BenchPod, index: number): boolean => index % 1_000 === 500;

/** Pods that exist all the time. */
export function lastingPods(cluster: BenchCluster): BenchCluster {
  return { ...cluster, pods: cluster.pods.filter((pod, i) => !isBrief(pod, i)) };
}

/** New pods in place of the others, with new names every 15 seconds. */
export function briefPods({ pods }: BenchCluster, timeMs: number): BenchCluster {
  const since = Math.floor(timeMs / 15_000).toString(36);
  return {
    pods: pods
      .filter(isBrief)
      .map((pod) => ({ ...pod, name: `${pod.name}-${since}`, uid: `${since}-${pod.uid}` })),
    nodes: [],
    replicaSets: [],
  };
}

/** A pod that runs, or ran during the last week. */
export interface PastPod {
  readonly pod: BenchPod;
  /** For its usage. */
  readonly index: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** The first kill of its crash loop. */
  readonly crashesFromMs?: number | undefined;
}

/** The kubelet's longest wait before a restart. */
export const killIntervalMs = 5 * 60_000;
const hourMs = 3_600_000;

/**
 * A third of the Deployments had a rollout in the last week. One workload in 300 has been OOM-killed every five minutes for
 * two days. In the largest cluster, these are 50,000 replaced pods and 288,000 kills.
 */
export function pastPods({ pods, pastUntilMs }: BenchCluster): PastPod[] {
  return pods.flatMap((pod, index): PastPod[] => {
    const always = { pod, index, fromMs: -Infinity, untilMs: Infinity };
    if (pastUntilMs === undefined) return [always];
    const workload = Math.floor(index / podsPerWorkload);
    if (workload % 300 === 2) {
      const firstMs = pastUntilMs - 48 * hourMs - scatter(index, 8) * killIntervalMs;
      return [{ ...always, crashesFromMs: Math.floor(firstMs) }];
    }
    if (workload % 3 !== 1 || pod.createdBy.kind !== 'ReplicaSet') return [always];
    const rolloutMs = pastUntilMs - Math.floor((1 + 167 * scatter(workload, 9)) * hourMs);
    const replicaSet = `${pod.createdBy.name}b`;
    const replaced = {
      ...pod,
      name: pod.name.replace(pod.createdBy.name, replicaSet),
      uid: `1${pod.uid.slice(1)}`,
      createdBy: { ...pod.createdBy, name: replicaSet },
    };
    return [
      { ...always, pod: replaced, untilMs: rolloutMs },
      { ...always, fromMs: rolloutMs },
    ];
  });
}

/** Working set of a pod at a time: within a quarter of its level, in whole pages. */
export function usageBytesAt({ levelBytes }: BenchPod, index: number, timeMs: number): number {
  const swing = scatter(index, Math.floor(timeMs / 60_000)) / 2 - 0.25;
  return 4096 * Math.floor((levelBytes * (1 + swing)) / 4096);
}
