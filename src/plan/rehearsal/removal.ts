/**
 * Searches for the nodes that a fixed pool can give up.
 *
 * Any node can fail, but the operator chooses which nodes to remove. So this looks for the longest list of nodes that passes
 * every trial of `drain.ts`. The emptiest nodes without state are listed first, and a failed trial corrects that order. If
 * the trial overloads a node, that node moves to the front, because the scheduler would keep sending it pods that it has no
 * memory for. If the trial leaves a pod Pending that may use only some nodes, the remaining ones of those nodes are kept. The
 * result says why the list is not longer.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import type { RemovalLimit } from '../../rank/cluster/pools/pool-figures.ts';
import { type DrainJudge, drainJudge, type Failure, memoryLoad } from './drain.ts';
import {
  busiestWith,
  type Changes,
  changedPod,
  type ModelNode,
  memoryIn,
  type PoolModel,
  podsOf,
} from './model.ts';
import { hostOf } from './scheduler.ts';

interface NodeList {
  /** In the order to drain them. */
  readonly nodes: readonly ModelNode[];
  /** Why one more node can't be removed. */
  readonly limit: RemovalLimit;
}

interface RehearsedRemoval extends NodeList {
  /** The whole list once the plan is rolled out. It starts with `nodes`. */
  readonly afterPlan: readonly ModelNode[];
}

/** A pool keeps at least two nodes, so that if one fails, the other can take its pods. */
const minNodes = 2;
/** Each new order repeats the search, so their number is bounded. */
const maxOrders = 8;

/** @param kept the names of the nodes that must stay. */
export function* rehearseRemoval(
  pool: PoolModel,
  changes: Changes,
  kept: ReadonlySet<string>,
): Steps<RehearsedRemoval> {
  const atAnyTime = drainJudge(
    pool,
    changes,
    changes.size > 0 ? ['never', 'before_drain', 'after_drain'] : ['never'],
  );
  const now = yield* longestList(pool, atAnyTime, { first: [], kept });
  return { ...now, afterPlan: yield* promisedList(pool, changes, { first: now.nodes, kept }) };
}

/**
 * Returns the nodes that can be removed once the plan is rolled out. The next review must confirm this list, and it plays three
 * times as many trials: without its own plan, with that plan before the drain, and with it after the drain. So the list must
 * not be longer by luck alone: the plan has to free memory, and the last node has to pass just as many trials.
 */
function* promisedList(pool: PoolModel, changes: Changes, start: Choice): Steps<readonly ModelNode[]> {
  if (freedBytes(pool, changes) <= 0) return start.first;
  const judge = drainJudge(pool, changes, ['before_drain']);
  const { nodes } = yield* longestList(pool, judge, start);
  if (nodes.length === start.first.length) return nodes;
  const failure = (yield* judge(new Set(nodes), 1)) ?? (yield* judge(new Set(nodes), 2));
  return failure === undefined ? nodes : nodes.slice(0, -1);
}

function freedBytes(pool: PoolModel, changes: Changes): number {
  const requestedBytes = (made: Changes): number =>
    podsOf(busiestWith(pool, made)).reduce((sum, pod) => {
      const change = made.get(pod.workload.key);
      return sum + memoryIn((change ? changedPod(pod, change) : pod).requests);
    }, 0);
  return requestedBytes(new Map()) - requestedBytes(changes);
}

interface Choice {
  /** These are drained before all others. */
  readonly first: readonly ModelNode[];
  readonly kept: ReadonlySet<string>;
}

/** @param start its first nodes are known to pass. */
function* longestList(pool: PoolModel, judge: DrainJudge, start: Choice): Steps<NodeList> {
  const first = [...start.first];
  const kept = new Set(start.kept);
  let nodes = start.first;
  let limit: RemovalLimit | undefined;
  let exhausted: RemovalLimit = { kind: 'needed_nodes' };
  for (let attempt = 0; attempt < maxOrders; attempt++) {
    const order = drainOrder(pool, { first, kept });
    const isAtEnd = order.length >= pool.nodes.length - minNodes;
    let found: Failure = { limit: isAtEnd ? { kind: 'last_nodes' } : exhausted };
    let low = Math.max(nodes.length + 1, Math.min(first.length, order.length));
    let high = order.length;
    // The search tries the shortest list first, because most orders already fail there.
    for (let count = low; low <= high; count = Math.ceil((low + high) / 2)) {
      const failure = yield* judge(new Set(order.slice(0, count)));
      if (failure === undefined) {
        nodes = order.slice(0, count);
        limit = undefined;
        low = count + 1;
      } else {
        found = failure;
        high = count - 1;
      }
    }
    limit ??= found.limit;
    const overloaded = pool.nodes.find(({ name }) => name === found.limit.node && !kept.has(name));
    const needed = order.slice(high).filter(({ name }) => found.nodeAffinity?.nodes.has(name));
    if (overloaded && !first.includes(overloaded)) first.push(overloaded);
    else if (needed.length === 0) break;
    else exhausted = found.limit;
    for (const { name } of needed) kept.add(name);
  }
  return { nodes, limit: limit as RemovalLimit };
}

/** The largest zones give up nodes first, and each zone keeps a node that takes pods. */
function drainOrder({ nodes }: PoolModel, { first, kept }: Choice): readonly ModelNode[] {
  const front = new Set([...first, ...nodes.filter(({ accepts }) => accepts === 'none')]);
  const byLoad = sortBy(nodes, (node) => memoryLoad(hostOf(node)));
  const preferred = [...new Set([...front, ...sortBy(byLoad, ({ hasState }) => Number(hasState === true))])];
  const leftAfter = new Map<ModelNode, number>();
  for (const [zone, inZone] of Map.groupBy(preferred, (node) => node.zone ?? '')) {
    const open = inZone.filter(({ accepts }) => accepts === 'all');
    const last = open.find(({ name }) => kept.has(name)) ?? open.at(-1) ?? inZone.at(-1);
    const candidates = inZone.filter((node) => !kept.has(node.name) && (zone === '' || node !== last));
    for (const [i, node] of candidates.entries()) leftAfter.set(node, inZone.length - i - 1);
  }
  return sortBy(
    preferred.filter((node) => leftAfter.has(node)),
    (node) => (front.has(node) ? -Infinity : -(leftAfter.get(node) ?? 0)),
  ).slice(0, Math.max(0, nodes.length - minNodes));
}
