/** What really happens in a simulated cluster. It imports nothing from `src`, because `src` is judged by it. */
import { pauseBytes } from '../../../demo/cluster/pod.ts';
import { hashOf, randomStep } from '../../../demo/cluster/random.ts';
import { hourMs, mi, roundToPages } from '../../../demo/cluster/units.ts';

/** From `fromMs`, and without `untilMs`. */
export interface Period {
  fromMs: number;
  untilMs: number;
}

export const isDuring = ({ fromMs, untilMs }: Period, atMs: number): boolean =>
  fromMs <= atMs && atMs < untilMs;

export interface Size {
  readonly requestBytes: number;
  readonly limitBytes: number | undefined;
}

export interface ContainerTemplate extends Size {
  /** Stays the same if the container is renamed. */
  readonly id: string;
  readonly name: string;
  /** A sidecar is an init container that keeps running. */
  readonly role: 'main' | 'sidecar' | 'init';
  readonly needBytes: number;
}

export interface Revision {
  readonly number: number;
  readonly containers: readonly ContainerTemplate[];
}

export interface Burst extends Period {
  readonly bytes: number;
  /** Set if usage grows steadily from this amount, and has `bytes` only at the end. */
  readonly fromBytes?: number;
}

function burstAt({ fromMs, untilMs, bytes, fromBytes }: Burst, atMs: number): number {
  return fromBytes === undefined
    ? bytes
    : fromBytes + ((bytes - fromBytes) * (atMs - fromMs)) / (untilMs - fromMs);
}

export interface Container extends ContainerTemplate {
  /** In place, oldest first. */
  readonly resizes: (Size & { readonly atMs: number })[];
  readonly bursts: Burst[];
  readonly killsMs: number[];
}

/** Its period is the time in which it is in the API. */
export interface Pod extends Period {
  readonly name: string;
  readonly uid: string;
  readonly workload: Workload;
  readonly slot: number;
  readonly revision: Revision;
  readonly node: Node;
  readonly containers: readonly Container[];
  evictedMs: number;
}

export interface Workload {
  readonly name: string;
  /** `Stack` stands for the kind of an operator. */
  readonly kind: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Stack';
  /** In the order in which they were deployed. A rollback repeats one. */
  readonly revisions: Revision[];
  readonly pods: Pod[];
  readonly changesMs: number[];
  priorityClass?: string;
  hasCpuLimit?: boolean;
  /** An operator owns the Deployment, and undoes changes to it. */
  hasOperator?: boolean;
}

export interface Node extends Period {
  readonly name: string;
  readonly ip: string;
  /** Oldest first. */
  readonly sizes: { readonly atMs: number; readonly bytes: number }[];
  /** The share of its memory that is used outside pods. */
  readonly systemShare: number;
  /** Times in which this amount is used outside pods instead. */
  readonly systemLoads: Burst[];
  readonly reboots: Period[];
  /** A system service takes nearly all the free memory. */
  readonly shortages: Period[];
}

export interface Cluster {
  /** Undefined if it is the only one in its store. */
  readonly name: string | undefined;
  /** `stack`: the defaults of kube-prometheus-stack, with node-exporter, and without cAdvisor's limits and cgroups above pods. */
  readonly series: 'all' | 'no limits' | 'stack';
  /** The minimum of a LimitRange for each container. It is younger than the pods that request less. */
  leastRequestBytes?: number;
  readonly nodes: Node[];
  readonly workloads: Workload[];
}

export const priorities: Readonly<Record<string, number>> = {
  low: -10,
  high: 1000,
  'system-node-critical': 2_000_001_000,
};

export const namespace = 'shop';
/** The kubelet's default for memory.available. */
export const thresholdBytes = mi(100);

export const podsOf = ({ workloads }: Cluster): Pod[] => workloads.flatMap(({ pods }) => pods);

export const runOf = ({ fromMs, untilMs, evictedMs }: Pod): Period => ({
  fromMs,
  untilMs: Math.min(untilMs, evictedMs),
});

export const runningAt = (pods: readonly Pod[], atMs: number): Pod[] =>
  pods.filter((pod) => isDuring(runOf(pod), atMs));

export const lastingContainers = (pod: Pod): Container[] =>
  pod.containers.filter(({ role }) => role !== 'init');

export const isUp = (node: Node, atMs: number): boolean =>
  isDuring(node, atMs) && !node.reboots.some((one) => isDuring(one, atMs));

export const sizeAt = (container: Container, atMs: number): Size =>
  container.resizes.findLast((one) => one.atMs <= atMs) ?? container;

export const sum = (amounts: readonly number[]): number => amounts.reduce((a, b) => a + b, 0);

/** Between 90% and 100% of its need, which changes every three hours, unless it has a burst. */
export function containerUsageAt(container: Container, atMs: number): number {
  const share = 0.9 + 0.1 * randomStep(hashOf(container.id), Math.floor(atMs / (3 * hourMs)));
  const burst = container.bursts.findLast((one) => isDuring(one, atMs));
  const wanted = burst === undefined ? container.needBytes * share : burstAt(burst, atMs);
  return roundToPages(Math.min(wanted, 0.995 * (sizeAt(container, atMs).limitBytes ?? Infinity)));
}

export const usageAt = (pod: Pod, atMs: number): number =>
  pauseBytes + sum(lastingContainers(pod).map((one) => containerUsageAt(one, atMs)));

/** The most that the pod has used so far, as the kernel records it: also between scrapes. */
export function highWaterOf(pod: Pod): (atMs: number) => number {
  const stepMs = 3 * hourMs;
  const steps = Array.from({ length: 64 }, (_, i) => (Math.floor(pod.fromMs / stepMs) + 1 + i) * stepMs);
  const changesMs = pod.containers.flatMap(({ bursts, resizes }) => [
    ...bursts.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]),
    ...resizes.map(({ atMs }) => atMs),
  ]);
  const peaks = [
    ...[pod.fromMs, ...steps, ...changesMs]
      .flatMap((atMs) => [atMs - 1, atMs])
      .filter((atMs) => isDuring(pod, atMs))
      .map((atMs) => ({ atMs, bytes: usageAt(pod, atMs) })),
    ...killsOf([pod]).flatMap(({ container, atMs }) => {
      const limitBytes = container && sizeAt(container, atMs).limitBytes;
      if (container === undefined || limitBytes === undefined) return [];
      return { atMs, bytes: usageAt(pod, atMs) - containerUsageAt(container, atMs) + limitBytes };
    }),
  ];
  return (nowMs) =>
    peaks.reduce(
      (most, { atMs, bytes }) => (atMs <= nowMs ? Math.max(most, bytes) : most),
      usageAt(pod, nowMs),
    );
}

/** Sidecars start first. No series shows that order, so the other one can't be judged. */
export function requestAt(pod: Pod, atMs: number): number {
  const of = (role: Container['role']): number[] =>
    pod.containers.filter((one) => one.role === role).map((one) => sizeAt(one, atMs).requestBytes);
  return sum(of('sidecar')) + Math.max(sum(of('main')), ...of('init'));
}

/** Infinite if a container has no limit. */
export const limitAt = (pod: Pod, atMs: number): number =>
  sum(lastingContainers(pod).map((one) => sizeAt(one, atMs).limitBytes ?? Infinity));

export const capacityAt = (node: Node, atMs: number): number =>
  node.sizes.findLast((one) => one.atMs <= atMs)?.bytes ?? 0;

export function podsUsageAt(pods: readonly Pod[], node: Node, atMs: number): number {
  const own = pods.filter((pod) => pod.node === node);
  return sum(runningAt(own, atMs).map((pod) => usageAt(pod, atMs)));
}

export function nodeUsageAt(pods: readonly Pod[], node: Node, atMs: number): number {
  const capacity = capacityAt(node, atMs);
  if (node.shortages.some((one) => isDuring(one, atMs))) return capacity - thresholdBytes / 2;
  const load = node.systemLoads.find((one) => isDuring(one, atMs));
  return Math.min(
    capacity,
    (load?.bytes ?? Math.floor(capacity * node.systemShare)) + podsUsageAt(pods, node, atMs),
  );
}

/** An OOM kill, or an eviction, which has no container. */
export interface End {
  readonly pod: Pod;
  readonly container: Container | undefined;
  readonly atMs: number;
}

export const killsOf = (pods: readonly Pod[]): End[] =>
  pods.flatMap((pod) =>
    pod.containers.flatMap((container) => container.killsMs.map((atMs) => ({ pod, container, atMs }))),
  );

export const evictionsOf = (pods: readonly Pod[]): End[] =>
  pods
    .filter(({ evictedMs }) => evictedMs < Infinity)
    .map((pod) => ({ pod, container: undefined, atMs: pod.evictedMs }));
