/** The parts of which the two small clusters are made. In each, one pod runs away until its node has no memory left. */
import { type Curve, wandering } from '../../../demo/cluster/curves.ts';
import type { DemoPod } from '../../../demo/cluster/description.ts';
import { buildNode } from '../../../demo/cluster/node.ts';
import { type ContainerSpec, runsAt, usageOf } from '../../../demo/cluster/pod.ts';
import { mi, minuteMs, roundToPages } from '../../../demo/cluster/units.ts';
import { podsOf } from '../../../demo/cluster/workload.ts';
import type { OrdinaryCluster, OrdinaryNode } from '../cluster.ts';

export interface SmallNode extends OrdinaryNode {
  readonly gpus?: number;
  /** An autoscaler added and removed the node at these times. The other nodes exist all week. */
  readonly lifetime?: { readonly fromMs: number; readonly untilMs: number };
}

export interface SmallPod extends DemoPod {
  readonly gpus?: number;
  /** The pod used this much while it started, before the week began. Only its cgroup's high-water mark still shows it. */
  readonly startBytes?: number;
  /** If true, all but its anonymous memory is shared memory instead of page cache. */
  readonly hasSharedMemory?: boolean;
}

export interface Incident {
  readonly node: string;
  readonly atMs: number;
}

export interface SmallCluster extends OrdinaryCluster {
  readonly platform: 'k3s' | 'gke';
  readonly nodes: readonly SmallNode[];
  readonly pods: readonly SmallPod[];
  readonly incident: Incident;
  /** The API server lists these objects. */
  readonly cronJobs?: readonly object[];
}

/** Amounts are in MiB. */
interface NodeRow extends Pick<SmallNode, 'name' | 'pool' | 'gpus' | 'lifetime'> {
  readonly capacity: number;
  readonly allocatable: number;
  readonly system: number;
  readonly cores: number;
  readonly evictedMs?: readonly number[];
}

export function smallNode(row: NodeRow, index: number): SmallNode {
  const { capacity, allocatable, system, cores, ...rest } = row;
  const sizes = { capacityBytes: mi(capacity), allocatableBytes: mi(allocatable), cpuCores: cores };
  const node = buildNode({ ...rest, ...sizes, system: () => mi(system) }, `10.132.0.${index + 2}`);
  return { ...node, ...rest, index, zone: 'europe-west4-a' };
}

/** Amounts are in MiB, and CPU is in cores. A limit that equals the request makes the pod Guaranteed. */
export interface ContainerRow {
  readonly request?: number;
  readonly limit?: number;
  readonly cpu?: number;
  /** A number is the peak of a usage that varies by 3%. */
  readonly usage: number | Curve;
  readonly killsMs?: readonly number[];
}

export function smallContainer(row: ContainerRow, key: string): ContainerSpec {
  const { request, limit, cpu = 0.1, usage, killsMs = [] } = row;
  return {
    ...(request && { request: mi(request), cpuRequest: cpu }),
    ...(limit && { limit: mi(limit) }),
    ...(limit && limit === request && { cpuLimit: cpu }),
    usage: typeof usage === 'number' ? wandering(mi(0.97 * usage), mi(usage), key) : usage,
    restarts: killsMs.map((atMs) => ({ atMs, reason: 'OOMKilled' })),
  };
}

export interface ServiceRow extends ContainerRow, Pick<SmallPod, 'gpus' | 'startBytes' | 'hasSharedMemory'> {
  readonly path: string;
  /** The default is Deployment. */
  readonly kind?: 'StatefulSet' | 'DaemonSet';
  /** The workload has one pod on each of these nodes. */
  readonly nodes: readonly string[];
  readonly priorityClass?: string;
}

/** Returns the pods of a workload that has run for weeks. */
export function servicePods(row: ServiceRow, nowMs: number): readonly SmallPod[] {
  const { path, kind = 'Deployment', nodes, priorityClass, gpus, startBytes, hasSharedMemory } = row;
  const [namespace = '', name = ''] = path.split('/');
  const spec = {
    kind,
    ...{ namespace, name, priorityClass, replicas: nodes.length },
    containers: (key: string) => [smallContainer(row, key)],
    pod: { anonymousShare: hasSharedMemory ? 0.08 : 0.9 },
  } as const;
  return podsOf(spec, (index) => nodes[index], { nowMs, daemonNodes: nodes }).map((pod) => ({
    ...pod,
    ...(gpus && { gpus }),
    ...(startBytes && { startBytes }),
    ...(hasSharedMemory && { hasSharedMemory }),
  }));
}

export function usageOnNode(node: string, pods: readonly DemoPod[], timeMs: number): number {
  const running = pods.filter((pod) => pod.node === node && runsAt(pod, timeMs));
  return running.reduce((sum, pod) => sum + usageOf(pod, timeMs), 0);
}

interface Runaway {
  readonly calmBytes: number;
  readonly topBytes: number;
  /** The usage grows evenly for this long. Under 30 minutes, the last half hour understates its rate. */
  readonly minutes: number;
  readonly untilMs: number;
}

export function runaway({ calmBytes, topBytes, minutes, untilMs }: Runaway): Curve {
  return (timeMs) => {
    const progress = timeMs < untilMs ? Math.max(0, 1 - (untilMs - timeMs) / (minutes * minuteMs)) : 0;
    return roundToPages(calmBytes + (topBytes - calmBytes) * progress);
  };
}
