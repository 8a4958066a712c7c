/** How many nodes can be lost at once, by the simulation of `lose-node`. */
import { isAddedOnDemand } from '../cluster/node-supply.ts';
import type { Pod } from '../cluster/pod.ts';
import { mostSpareNodes } from '../cluster/pool-figures.ts';
import { sortBy } from '../foundation/sort.ts';
import type { Steps } from '../foundation/steps.ts';
import { schedulingInputs } from '../inputs/catalogue/scheduling-inputs.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { keptScheduling } from '../ranking/kept-scheduling.ts';
import type { InputState, RankedNode } from '../ranking/snapshot.ts';
import { movePods, movingPods } from './node-loss.ts';
import { isReserved } from './node-pools.ts';
import { memoryOf } from './nodes-needed.ts';
import { canHost, seemsReserved } from './place-pods.ts';

/** Undefined if the nodes are added on demand, run no pod that can move, or all lack data. */
export type SpareCounter = (among: readonly RankedNode[]) => Steps<number | undefined>;

/** A large cluster is tried with this many of its emptiest nodes first, which the scheduler prefers anyway. */
const likelyHosts = 150;

/**
 * Counts until a pod with a priority above 0 is evicted or fits on no node. If only critical pods have one, every pod counts.
 * Nodes whose pods request the most are lost first.
 * @param all the nodes of one cluster.
 */
export function spareCounter(all: readonly RankedNode[]): SpareCounter {
  const nodes = all.filter(isCounted);
  const facts = keptScheduling(nodes);
  const hasPriorities = nodes.some(({ pods }) =>
    pods.some(({ pod }) => pod.priority > 0 && !isCriticalPod(pod)),
  );
  const isAtStake = ({ priority }: Pick<Pod, 'priority'>): boolean => priority >= (hasPriorities ? 1 : 0);
  const emptiestOfAll = emptiest(nodes);
  function isSafeOn(others: readonly RankedNode[], lost: readonly RankedNode[]): boolean {
    const { hosts, pending } = movePods(others, lost, facts);
    return !pending.some(isAtStake) && !hosts.some((one) => one.isOutOfMemory || one.evicted.some(isAtStake));
  }
  return function* (among) {
    if (among.every(isReserved)) return undefined;
    const own = among.filter((one) => isCounted(one) && !seemsReserved(one, facts.ofNode(one.node)));
    if (!own.some(canHost) || !own.some((one) => movingPods(one).length > 0)) return undefined;
    const sizes = new Map(
      own.map((one) => [one, movingPods(one).reduce((sum, pod) => sum + (memoryOf(pod) ?? 0), 0)]),
    );
    const fullestFirst = sortBy(own, (one) => -(sizes.get(one) ?? 0));
    const likely = nodes.length > 2 * likelyHosts && [...new Set([...emptiest(own), ...emptiestOfAll])];
    const most = Math.min(mostSpareNodes, Math.max(1, own.length - 1));
    yield;
    if (likely && isSafeOn(likely, fullestFirst.slice(0, most))) return most;
    for (let count = 0; count < most; count++) {
      yield;
      const lost = fullestFirst.slice(0, count + 1);
      if (!(likely && isSafeOn(likely, lost)) && !isSafeOn(nodes, lost)) return count;
    }
    return most;
  };
}

/** False if the taints, cordons or pod limits of nodes were not read. Only a Prometheus has inputs. */
export function areRestrictionsRead(inputs: readonly InputState[] = []): boolean {
  return (
    inputs.length === 0 ||
    Object.keys(schedulingInputs).every((id) =>
      inputs.some((one) => one.id === id && one.outcome !== 'failed'),
    )
  );
}

/** Pods of Windows and virtual nodes don't compete for the Linux nodes. */
function isCounted({ node }: RankedNode): boolean {
  return node.platform === undefined && !isAddedOnDemand(node);
}

function emptiest(nodes: readonly RankedNode[]): readonly RankedNode[] {
  return sortBy(
    nodes,
    ({ node, requestsBytes = Infinity }) => requestsBytes / (node.allocatableBytes || 1),
  ).slice(0, likelyHosts);
}
