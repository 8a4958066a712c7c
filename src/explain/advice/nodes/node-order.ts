/** Ranks one node of a snapshot again, as it is or with one pod changed, and explains the order. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { isBefore, type RankFields, rankFields } from '../../../base/kubelet/place.ts';
import {
  type DecidedBy,
  decidingCriterion,
  memoryPolicy,
  type RankedCandidate,
  type Standing,
} from '../../../base/kubelet/rank.ts';
import { atLatest, type PodToRank, rankPods } from '../../../base/kubelet/unknown-priority.ts';
import {
  memoryCandidates,
  type PodCandidate,
  type PodFigures,
} from '../../../rank/cluster/pods/memory-candidates.ts';
import type { Basis, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { type Verbs, verbsFor } from '../words/tense.ts';

/** The pods of a node in eviction order, without those whose request is unknown. */
export type NodeOrder = readonly RankedCandidate<PodCandidate>[];

/** Returns whether the node has an eviction order. An incomplete node has one too, if only some of its pods lack data. */
export function isRanked({ pods }: RankedNode): boolean {
  return pods.length === 0 || pods.some(({ now }) => now.group !== undefined);
}

/** @param node must be ranked. */
export function rankNodeAgain(
  node: RankedNode,
  basis: Basis,
  changed?: { readonly pod: RankedPod; readonly change: PodFigures },
): NodeOrder {
  const { placed } = memoryCandidates(
    node.pods.map(({ pod }) => pod),
    (index) => ({
      usageBytes: node.pods[index]?.[basis].usageBytes,
      ...(changed?.pod === node.pods[index] ? changed?.change : {}),
    }),
  );
  return rankPods(placed, memoryPolicy);
}

/** Returns the order without the pods that are never evicted. */
export function evictableOf(order: NodeOrder): NodeOrder {
  return order.filter(({ standing }) => standing.group !== 'protected');
}

/** Returns the pod's entry in the order, or undefined if its rank is unknown. */
export function findPod(order: NodeOrder, { pod }: RankedPod): NodeOrder[number] | undefined {
  return order.find(({ candidate }) => candidate.name === pod.name && candidate.namespace === pod.namespace);
}

export function nameOf({ namespace, name }: Pick<PodToRank, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

export interface RankOnNode extends Pick<Standing, 'group' | 'tied'>, RankFields {
  /** The number of evictable pods on the node. */
  readonly rankedPods: number;
}

type ComparedValues = ReturnType<typeof comparedValues>;

/**
 * Returns the values that the kubelet compares, in the order of comparison. A value is undefined if the pod has no stats.
 * `overRequestBytes` is also undefined if the pod is within a request whose amount is unknown.
 */
export function comparedValues({ usage, request, priority }: PodToRank) {
  return {
    exceedsRequest: usage === undefined ? undefined : usage > request,
    priority,
    overRequestBytes: usage === undefined || !Number.isFinite(request) ? undefined : usage - request,
  };
}

/** Finds the pods evicted just before and just after this one, and explains the order. */
export function findNeighbors(order: NodeOrder, entry: NodeOrder[number], isPast = false) {
  const { rank } = entry.standing;
  if (rank === undefined) return [];
  return [
    { other: 'before' as const, found: order.findLast((one) => isBefore(one.standing.rank, rank)) },
    { other: 'after' as const, found: order.find((one) => isBefore(rank, one.standing.rank)) },
  ].flatMap(({ other, found }) => {
    if (found === undefined) return [];
    const { candidate, standing } = found;
    const [first, second] = other === 'after' ? [entry.candidate, candidate] : [candidate, entry.candidate];
    return [
      {
        other,
        namespace: candidate.namespace,
        pod: candidate.name,
        ...rankFields(standing.rank),
        ...explainOrder(first, second, isPast),
        own: comparedValues(entry.candidate),
        others: comparedValues(candidate),
      },
    ];
  });
}

export type Decider = Exclude<DecidedBy, 'tie'>;

/** Why `first` is evicted before `second`. @throws RangeError for a tie */
export function explainOrder(first: PodToRank, second: PodToRank, isPast = false) {
  const decidedBy = decidingCriterion(atLatest(first), atLatest(second), memoryPolicy);
  if (decidedBy === 'tie') throw new RangeError('two pods of different rank compare as equal');
  const [a, b] = [nameOf(first), nameOf(second)];
  const verbs = verbsFor(isPast);
  const why = reasons[decidedBy](
    { a, b, first: comparedValues(first), second: comparedValues(second) },
    verbs,
  );
  return { decidedBy, sentence: `${a} ${verbs.isEvicted} before ${b}: ${why}.` };
}

type Reason = (
  pair: {
    readonly a: string;
    readonly b: string;
    readonly first: ComparedValues;
    readonly second: ComparedValues;
  },
  verbs: Verbs,
) => string;

/** Why `a` is evicted before `b`. */
const reasons: Readonly<Record<Decider, Reason>> = {
  no_stats: ({ a, b }, { has }) =>
    `the kubelet ${has} no memory stats for ${a}; it evicts such pods first, and ${has} stats for ${b}`,
  exceeds_request: ({ a, b }, { uses, requests, does }) =>
    `${a} ${uses} more memory than it ${requests}, ${b} ${does} not`,
  priority: ({ a, first, second }, verbs) =>
    `${alike(first, verbs)}, so priority ${verbs.decides}: ${a} ${verbs.has} the lower one (${first.priority} against ${second.priority})`,
  over_request: ({ a, b, first, second }, verbs) =>
    `${alike(first, verbs)} and both ${verbs.have} ${first.priority === undefined ? 'the same PriorityClass' : `priority ${first.priority}`}, so usage minus request ${verbs.decides}: ${differences(a, first, b, second)}`,
};

function alike({ exceedsRequest }: ComparedValues, { has, use, uses, request, requests }: Verbs): string {
  if (exceedsRequest === undefined) return `the kubelet ${has} no memory stats for either`;
  return exceedsRequest
    ? `both ${use} more than they ${request}`
    : `neither ${uses} more than it ${requests}`;
}

function differences(a: string, first: ComparedValues, b: string, second: ComparedValues): string {
  const { overRequestBytes: firstBytes = 0 } = first;
  const { overRequestBytes: other } = second;
  const [ownText, otherText] = [firstBytes, other].map((bytes) =>
    bytes === undefined ? 'unknown' : readableBytes(bytes),
  );
  return other !== undefined && ownText === otherText
    ? `${ownText} for both, but ${readableBytes(firstBytes - other)} more for ${a}`
    : `${ownText} for ${a}, ${otherText} for ${b}`;
}
