/** Whether system services are what fills the memory of a node. Evicting pods does not help then. */
import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { nearestThreshold } from '../../../base/kubelet/headroom.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { isDanger } from '../../../rank/ranking/worst-signal.ts';

/** A node's system usage is unusual if it is at least this many times the median of all nodes. */
const unusualFactor = 3;

/** With fewer nodes than this, the median may be the usage of the suspected node itself. */
const minPeers = 3;

export interface SystemUse {
  readonly bytes: number;
  /** What a typical node uses, or what this one reserves. */
  readonly expectedBytes: number;
  readonly basis: 'typical' | 'reserved';
}

/** Undefined unless the node's memory is in danger, and system services are the cause. */
export type SystemUseOf = (ranked: RankedNode) => SystemUse | undefined;

/** The system usage of all nodes is sorted once for each snapshot, because every node in danger is compared with it. */
const sortedUse = new WeakMap<readonly RankedNode[], readonly number[]>();

/** @param nodes all nodes, for comparison. */
export function findSystemUse(nodes: readonly RankedNode[]): SystemUseOf {
  return (ranked) =>
    isDanger(ranked.signals['memory.available'].state) ? excessiveSystemUse(ranked, nodes) : undefined;
}

/** Returns the system usage of a node if it is excessive. Unlike with `findSystemUse`, the node need not be in danger yet. */
export function excessiveSystemUse(ranked: RankedNode, nodes: readonly RankedNode[]): SystemUse | undefined {
  const bytes = outsideBytes(ranked);
  return bytes ? (beyondPeers(nodes, bytes) ?? beyondReservation(ranked, bytes)) : undefined;
}

function beyondPeers(nodes: readonly RankedNode[], bytes: number): SystemUse | undefined {
  const known = sortedUse.getOrInsertComputed(nodes, () =>
    nodes.flatMap((node) => outsideBytes(node) ?? []).sort((a, b) => a - b),
  );
  const expectedBytes = known[Math.floor(known.length / 2)] ?? 0;
  const isUnusual = known.length >= minPeers && bytes >= unusualFactor * expectedBytes;
  return isUnusual ? { bytes, expectedBytes, basis: 'typical' } : undefined;
}

/**
 * Regardless of other nodes, system services are the cause if they exceed their reservation by more than all pods together exceed
 * their requests.
 */
function beyondReservation(ranked: RankedNode, bytes: number): SystemUse | undefined {
  const { node, pods, headroom, thresholdBytes = 0 } = ranked;
  const { capacityBytes, allocatableBytes } = node;
  if (capacityBytes === undefined || allocatableBytes === undefined) return undefined;
  const expectedBytes = Math.max(0, capacityBytes - allocatableBytes - thresholdBytes);
  const ofPods = pods.reduce((sum, { now }) => sum + Math.max(0, now.overRequestBytes ?? 0), 0);
  const isCause = nearestThreshold(headroom)?.signal === 'memory.available' && bytes - expectedBytes > ofPods;
  return isCause ? { bytes, expectedBytes, basis: 'reserved' } : undefined;
}

export function describeSystemUse({ bytes, expectedBytes, basis }: SystemUse): string {
  return `System services use ${readableBytes(bytes)} (${basis}: ${readableBytes(expectedBytes)}).`;
}

/** Returns the memory used outside pods: by the system, the kubelet and the container runtime. */
export function outsideBytes({ node }: RankedNode): number | undefined {
  const { workingSetBytes, podsWorkingSetBytes } = node;
  if (workingSetBytes === undefined || podsWorkingSetBytes === undefined) return undefined;
  return Math.max(0, workingSetBytes - podsWorkingSetBytes);
}
