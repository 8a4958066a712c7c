/** How many nodes can be lost at once, by the simulation of `lose-node`. */

import { sortBy } from '../../base/foundation/sort.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { excessiveSystemUse } from '../../explain/advice/causes/system-use.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { mayHavePriority } from '../../rank/cluster/pods/pod.ts';
import { maxSpareNodes, type SpareLimit } from '../../rank/cluster/pools/pool-figures.ts';
import { schedulingInputs } from '../../rank/inputs/catalogue/scheduling-inputs.ts';
import { keptScheduling } from '../../rank/ranking/kept-scheduling.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { InputState } from '../../rank/ranking/snapshot.ts';
import { movePods, movingPods } from './node-loss.ts';
import { isCordoned } from './node-pools.ts';
import { memoryOf } from './nodes-needed.ts';
import { canHost, type Obstacle, seemsReserved } from './place-pods.ts';

export interface Spare {
  readonly count: number | undefined;
  readonly limit: SpareLimit;
}

type SpareCounter = (among: readonly RankedNode[]) => Steps<Spare>;

/** Returns the lowest count, and of equal ones the first. */
export function fewest(counts: readonly Spare[]): Spare {
  return counts.reduce((least, spare) =>
    (spare.count ?? Infinity) < (least.count ?? Infinity) ? spare : least,
  );
}

/**
 * Returns the highest possible count for a pool of this size. It is at least 1, because other pools may take a single node's
 * pods.
 */
export function mostOf(nodes: number): Spare {
  if (nodes > maxSpareNodes) return { count: maxSpareNodes, limit: { kind: 'counted_to_10' } };
  return { count: Math.max(1, nodes - 1), limit: { kind: 'last_node' } };
}

export function limitOfResource(resource: string): SpareLimit {
  return resource === 'memory' || resource === 'cpu' || resource === 'pods'
    ? { kind: resource }
    : { kind: 'device', resource };
}

function limitOfObstacles(obstacles: readonly Obstacle[]): SpareLimit {
  const [resource] = obstacles.flatMap(
    ({ reason }) => /^(?:insufficient|too many) (.+)/.exec(reason)?.[1] ?? [],
  );
  if (resource !== undefined) return limitOfResource(resource);
  return { kind: obstacles.length === 0 ? 'last_node' : 'no_host' };
}

/** A large cluster is tried with this many of its emptiest nodes first, which the scheduler prefers anyway. */
const likelyHosts = 150;

/** A negative priority marks a pod that is meant to give way, such as a placeholder. */
const isAtStake = (pod: Pick<Pod, 'priority'>): boolean => mayHavePriority(pod, 0);

/**
 * Counts until a pod is evicted or fits on no node. Nodes whose pods request the most are lost first.
 * @param all the nodes that the pods may move to.
 */
export function spareCounter(all: readonly RankedNode[]): SpareCounter {
  const nodes = all.filter(isCounted);
  const facts = keptScheduling(nodes);
  const emptiestOfAll = emptiest(nodes);
  /** Undefined if the nodes can be lost. */
  function limitOn(others: readonly RankedNode[], lost: readonly RankedNode[]): SpareLimit | undefined {
    const { hosts, pending } = movePods(others, lost, facts, true);
    const stranded = pending.find(isAtStake);
    if (stranded !== undefined) return limitOfObstacles(stranded.obstacles);
    const overloaded = hosts.find(({ isOutOfMemory, evicted }) => isOutOfMemory || evicted.some(isAtStake));
    const host = overloaded && others.find(({ node }) => node.name === overloaded.node);
    return (
      host && { kind: 'overload', node: host.node.name, systemBytes: excessiveSystemUse(host, nodes)?.bytes }
    );
  }
  return function* (among) {
    const hasPods = (ranked: RankedNode): boolean => movingPods(ranked).length > 0;
    const open = among.filter(
      (ranked) => isCounted(ranked) && !seemsReserved(ranked, facts.ofNode(ranked.node)),
    );
    const poolNodes = open.filter((ranked) => !isCordoned(ranked) || hasPods(ranked));
    const withData = among.filter((ranked) => isCounted(ranked) && canHost(ranked));
    if (withData.length === 0) return { count: undefined, limit: { kind: 'unknown' } };
    if (!poolNodes.some(hasPods)) return { count: undefined, limit: { kind: 'nothing_moves' } };
    const sizes = new Map(
      poolNodes.map((ranked) => [
        ranked,
        movingPods(ranked).reduce((sum, pod) => sum + (memoryOf(pod) ?? 0), 0),
      ]),
    );
    const fullestFirst = sortBy(poolNodes, (ranked) => -(sizes.get(ranked) ?? 0));
    const likely = nodes.length > 2 * likelyHosts && [...new Set([...emptiest(poolNodes), ...emptiestOfAll])];
    const most = mostOf(poolNodes.length);
    const candidates = fullestFirst.slice(0, most.count);
    yield;
    if (likely && !limitOn(likely, candidates)) return most;
    for (const count of candidates.keys()) {
      yield;
      const lost = candidates.slice(0, count + 1);
      const limit = likely && !limitOn(likely, lost) ? undefined : limitOn(nodes, lost);
      if (limit !== undefined) return { count, limit };
    }
    return most;
  };
}

/** False if the taints, cordons or pod limits of nodes were not read. Sources other than Prometheus have no inputs, and pass. */
export function areRestrictionsRead(inputs: readonly InputState[] = []): boolean {
  return (
    inputs.length === 0 ||
    Object.keys(schedulingInputs).every((id) =>
      inputs.some((input) => input.id === id && input.outcome !== 'failed'),
    )
  );
}

/** Pods of Windows and virtual nodes don't compete for the Linux nodes. */
function isCounted({ node }: RankedNode): boolean {
  return node.platform === undefined;
}

function emptiest(nodes: readonly RankedNode[]): readonly RankedNode[] {
  return sortBy(
    nodes,
    ({ node, requestsBytes = Infinity }) => requestsBytes / (node.allocatableBytes || 1),
  ).slice(0, likelyHosts);
}
