/** Where the pods of lost nodes start again, and which pods are evicted there. */

import { isAddedOnDemand, isMadeForPod } from '../cluster/node-supply.ts';
import type { Pod } from '../cluster/pod.ts';
import type { SchedulingFacts } from '../cluster/scheduling.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { keptScheduling } from '../ranking/kept-scheduling.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import {
  type HostOutcome,
  leastHeadroomFirst,
  type PodSummary,
  simulateArrivals,
  summarize,
} from './host-outcome.ts';
import { isOfGrowingPool } from './new-nodes.ts';
import { inferredTolerations, withTolerations } from './node-filters.ts';
import { isOfNode, memoryOf } from './nodes-needed.ts';
import { type NewPod, type Obstacle, type Placement, placePods } from './place-pods.ts';
import { type PlacementLimits, placementLimits } from './unknown-facts.ts';

/** A pod that fits on no remaining node. */
interface PendingPod extends PodSummary {
  readonly obstacles: readonly Obstacle[];
  /** Set if nodes like its own are added on demand. */
  readonly waitsForNode?: true;
}

interface Move extends Pick<Placement, 'unknownNodes'> {
  readonly moved: number;
  readonly pending: readonly PendingPod[];
  /** The least headroom first. */
  readonly hosts: readonly HostOutcome[];
}

export interface NodeLoss extends Move, PlacementLimits {
  readonly lost: readonly string[];
  /** Bare pods, which nothing recreates. */
  readonly ended: readonly PodSummary[];
}

export function loseNodes(
  nodes: readonly RankedNode[],
  lost: readonly RankedNode[],
  facts: SchedulingFacts = keptScheduling(nodes),
): NodeLoss {
  const pods = lost.flatMap(movingPods);
  return {
    lost: lost.map(({ node }) => node.name),
    ended: pods.filter((pod) => !isOwned(pod)).map(summarize),
    ...movePods(nodes, lost, facts),
    ...placementLimits(nodes, pods.filter(isOwned).map(facts.ofPod), facts),
  };
}

function isOwned({ workload }: Pod): boolean {
  return workload.kind !== 'Pod';
}

function movingPods({ pods }: RankedNode): readonly Pod[] {
  return pods.map(({ pod }) => pod).filter((pod) => !isOfNode(pod));
}

/** Each pod keeps its current usage. */
function movePods(nodes: readonly RankedNode[], lost: readonly RankedNode[], facts: SchedulingFacts): Move {
  const isShared = ({ node }: RankedNode): boolean => !isMadeForPod(node);
  const pods = lost.filter(isShared).flatMap((node) => recreatedPods(node, facts));
  const withOwnNode = lost
    .filter((node) => !isShared(node))
    .flatMap(movingPods)
    .filter(isOwned);
  const replaced = new Set(lost.filter((one) => isOfGrowingPool(one, facts)).map(({ node }) => node.name));
  const gone = new Set(lost);
  const remaining = nodes.filter((node) => !gone.has(node) && isShared(node));
  const { hosts, pending, unknownNodes } = placePods(remaining, pods, facts);
  return {
    moved: pods.length - pending.length,
    pending: [...pending, ...withOwnNode.map((pod) => ({ pod, obstacles: [] }))].map(
      ({ pod, obstacles }) => ({
        ...summarize(pod),
        obstacles,
        ...(replaced.has(pod.node) && { waitsForNode: true as const }),
      }),
    ),
    hosts: leastHeadroomFirst(hosts.map((host) => simulateArrivals(host)(host.arrived))),
    unknownNodes,
  };
}

function recreatedPods(node: RankedNode, facts: SchedulingFacts): readonly NewPod[] {
  const tolerations = inferredTolerations(facts.ofNode(node.node));
  return movingPods(node)
    .filter(isOwned)
    .map((pod) => {
      const known = facts.ofPod(pod);
      const scheduling = known.rules === undefined ? withTolerations(known, tolerations) : known;
      return { pod, scheduling, needsWindows: node.node.platform === 'windows' };
    });
}

/** Above the default priority of 0. This includes more pods than `importantPriority` does. */
function isPrioritized({ priority }: Pick<Pod, 'priority'>): boolean {
  return priority > 0;
}

/** Counting stops here: a higher count would not change the advice, and takes longer to simulate. */
export const mostSpareNodes = 10;

/**
 * Counts how many nodes can be lost at once, up to ten, before a prioritized pod is evicted or fits on no node. Nodes
 * whose pods request the most are lost first.
 * @param all the nodes of one cluster.
 * @returns undefined if nodes are added on demand, or if no pod is known to be prioritized: PriorityClasses may be unknown.
 */
export function countSpareNodes(all: readonly RankedNode[]): number | undefined {
  // Pods of Windows and virtual nodes don't compete for the Linux nodes.
  const nodes = all.filter(({ node }) => node.platform === undefined && !isAddedOnDemand(node));
  const isAtStake = (pod: Pod): boolean => isPrioritized(pod) && !isCriticalPod(pod);
  if (!nodes.some(({ pods }) => pods.some(({ pod }) => isAtStake(pod)))) return undefined;
  const fullestFirst = nodes
    .map((node) => ({ node, bytes: movingPods(node).reduce((sum, pod) => sum + (memoryOf(pod) ?? 0), 0) }))
    .filter(({ bytes }) => bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .map(({ node }) => node);
  const facts = keptScheduling(nodes);
  const isSafe = (count: number): boolean => {
    const { hosts, pending } = movePods(nodes, fullestFirst.slice(0, count), facts);
    if (hosts.some(({ isOutOfMemory }) => isOutOfMemory)) return false;
    return [...pending, ...hosts.flatMap(({ evicted }) => evicted)].every((pod) => !isPrioritized(pod));
  };
  const most = Math.max(0, Math.min(mostSpareNodes, fullestFirst.length - 1));
  // Large clusters can nearly always lose that many, so one attempt is enough there.
  if (isSafe(most)) return most;
  let count = 0;
  while (isSafe(count + 1)) count++;
  return count;
}
