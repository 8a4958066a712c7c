import { type Curve, wandering } from './curves.ts';
import type { DemoNode } from './description.ts';
import { gi, mi } from './units.ts';

/** Settings of a node; all but the name have defaults. */
export interface NodeSpec {
  readonly name: string;
  readonly capacityBytes?: number;
  /** Default: what the kubelet leaves after its reservations and the hard threshold, about 94%. */
  readonly allocatableBytes?: number;
  readonly cpuCores?: number;
  readonly system?: Curve;
  readonly available?: Curve | undefined;
  readonly cadvisorGoneFromMs?: number | undefined;
  readonly evictedMs?: readonly number[];
  readonly hasMemoryPressure?: boolean;
}

/** @param otherIp the address of a node whose name has none. */
export function buildNode(spec: NodeSpec, otherIp = '10.0.0.1'): DemoNode {
  const capacityBytes = spec.capacityBytes ?? gi(16);
  const address = /^ip-(\d+)-(\d+)-(\d+)-(\d+)$/.exec(spec.name)?.slice(1).join('.');
  return {
    name: spec.name,
    ip: address ?? otherIp,
    capacityBytes,
    allocatableBytes: spec.allocatableBytes ?? Math.floor(capacityBytes * 0.95) - mi(100),
    cpuCores: spec.cpuCores ?? 4,
    systemAt: spec.system ?? wandering(mi(420), mi(560), spec.name),
    availableAt: spec.available,
    cadvisorGoneFromMs: spec.cadvisorGoneFromMs,
    evictedMs: spec.evictedMs ?? [],
    hasMemoryPressure: spec.hasMemoryPressure ?? false,
  };
}

/** Working set of the root cgroup, given what the pods use: what memory.available is computed from. */
export function nodeWorkingSetBytes(node: DemoNode, podsBytes: number, timeMs: number): number {
  return node.availableAt === undefined
    ? podsBytes + node.systemAt(timeMs)
    : node.capacityBytes - node.availableAt(timeMs);
}

/** True if /metrics/cadvisor of the node does not respond. */
export function isCadvisorGone(node: DemoNode, timeMs: number): boolean {
  return node.cadvisorGoneFromMs !== undefined && timeMs >= node.cadvisorGoneFromMs;
}
