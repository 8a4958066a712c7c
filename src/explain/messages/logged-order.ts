/** Compares the order in a kubelet's log with the predicted one. */

import { count, enumerate, ordinal, sentences } from '../../base/foundation/words.ts';
import { earliest, isRankOpen } from '../../base/kubelet/place.ts';
import type { PodToRank } from '../../base/kubelet/unknown-priority.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import {
  type Decider,
  evictableOf,
  explainOrder,
  isRanked,
  nameOf,
  rankNodeAgain,
} from '../advice/nodes/node-order.ts';

export interface PodName {
  readonly namespace: string;
  readonly pod: string;
}

/** The first difference between the two orders. */
interface Parting {
  /** The position among the compared pods; 1 is first. */
  readonly place: number;
  readonly kubelet: PodName;
  readonly ours: PodName;
  readonly decidedBy: Decider;
  readonly sentence: string;
}

interface OrderComparison {
  readonly cluster: string | undefined;
  readonly node: string;
  /** The number of pods that are in the log and have a rank. */
  readonly compared: number;
  /** The number of pods before the first difference. */
  readonly agreed: number;
  readonly parting: Parting | undefined;
  readonly onlyLogged: readonly string[];
  readonly onlyRanked: readonly string[];
}

export interface OrderVerdict {
  readonly comparison: OrderComparison | undefined;
  /** The result for people, or why there is none. */
  readonly notes: readonly string[];
}

/**
 * @param logged pods as NAMESPACE/NAME, in the kubelet's order.
 * @param nodes all nodes. The order is compared with that of the node that runs most of these pods.
 */
export function compareLoggedOrder(logged: readonly string[], nodes: readonly RankedNode[]): OrderVerdict {
  const names = new Set(logged);
  const node = nodeWithMost(names, nodes);
  if (node === undefined) return notCompared('none of these pods was found');
  if (!isRanked(node)) return notCompared(`usage or requests of the pods on ${node.node.name} are unknown`);
  const comparison = compareWith(node, names);
  return { comparison, notes: describe(comparison) };
}

function notCompared(why: string): OrderVerdict {
  return { comparison: undefined, notes: [`The order was not compared: ${why}.`] };
}

function nodeWithMost(names: ReadonlySet<string>, nodes: readonly RankedNode[]): RankedNode | undefined {
  let best: { readonly node: RankedNode; readonly shared: number } | undefined;
  for (const node of nodes) {
    const shared = node.pods.filter(({ pod }) => names.has(nameOf(pod))).length;
    if (shared > (best?.shared ?? 0)) best = { node, shared };
  }
  return best?.node;
}

/** The kubelet logs critical pods but skips them, so they are not compared. Tied pods may come in any order. */
function compareWith(node: RankedNode, logged: ReadonlySet<string>): OrderComparison {
  const order = rankNodeAgain(node, 'now').filter(({ standing }) => !isRankOpen(standing));
  const known = new Set(order.map(({ candidate }) => nameOf(candidate)));
  const evictable = new Map(evictableOf(order).map((one) => [nameOf(one.candidate), one]));
  const actual = [...logged].flatMap((name) => evictable.get(name) ?? []);
  const predicted = [...evictable.values()].filter(({ candidate }) => logged.has(nameOf(candidate)));
  const index = predicted.findIndex(
    ({ standing }, i) => earliest(standing.rank) !== earliest(actual[i]?.standing.rank),
  );
  const [kubelet, ours] = [actual[index], predicted[index]];
  return {
    cluster: node.node.cluster,
    node: node.node.name,
    compared: predicted.length,
    agreed: index < 0 ? predicted.length : index,
    parting: kubelet && ours && partingAt(index + 1, kubelet.candidate, ours.candidate),
    onlyLogged: [...logged].filter((name) => !known.has(name)),
    onlyRanked: [...evictable.keys()].filter((name) => !logged.has(name)),
  };
}

function partingAt(place: number, kubelet: PodToRank, ours: PodToRank): Parting {
  const { decidedBy, sentence } = explainOrder(ours, kubelet);
  return {
    place,
    kubelet: { namespace: kubelet.namespace, pod: kubelet.name },
    ours: { namespace: ours.namespace, pod: ours.name },
    decidedBy,
    sentence: `The kubelet ranked ${nameOf(kubelet)} ${ordinal(place)} of these. In the prediction, ${sentence}`,
  };
}

function describe({ node, compared, parting, onlyLogged, onlyRanked }: OrderComparison): readonly string[] {
  return sentences(
    compared < 2
      ? `Too few of these pods have a rank on ${node} to compare the order.`
      : `The predicted order of ${node} ${parting === undefined ? 'is the same' : 'differs'} (${count(compared, 'pod')} compared).`,
    parting?.sentence,
    parting !== undefined &&
      'Usage may have changed since the line was logged, or the kubelet ranked for a resource other than memory.',
    onlyLogged.length > 0 && `Not on the node, or of unknown rank: ${enumerate(onlyLogged)}.`,
    onlyRanked.length > 0 && `Not in the log: ${enumerate(onlyRanked)}.`,
  );
}
