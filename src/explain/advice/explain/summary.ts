/** The first sentence of an explanation. */

import { count, enumerate, ordinalWord, sentences, size } from '../../../base/foundation/words.ts';
import { SYSTEM_CRITICAL_PRIORITY } from '../../../base/kubelet/critical.ts';
import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { earliest, isBound, leadsOrder, rankInWords } from '../../../base/kubelet/place.ts';
import { atLatest } from '../../../base/kubelet/unknown-priority.ts';
import { exceptionReasons } from '../../../rank/ranking/memory-eviction.ts';
import type { RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { evictableOf, findPod, type NodeOrder } from '../nodes/node-order.ts';
import { type Verbs, verbsFor } from '../words/tense.ts';
import { priorityStep, whyRankIsOpen } from '../words/uncertain-rank.ts';

/** @param order the eviction order by current usage; undefined if the node is not ranked. */
export function summarize(
  ranked: RankedPod,
  node: RankedNode,
  order: NodeOrder | undefined,
  { isPast }: { readonly isPast: boolean },
): string {
  if (order === undefined) return `Not ranked: ${whyIncomplete(node)}.`;
  const entry = findPod(order, ranked);
  if (entry === undefined) return `No rank: ${whyUnplaced}.`;
  const { rank, group } = entry.standing;
  if (group === 'protected') return `Never evicted: ${whyProtected(ranked)}.`;
  if (rank === undefined) return `No rank: ${whyRankIsOpen(ranked.pod)}. ${priorityStep}`;
  const evictable = evictableOf(order);
  const tied = evictable.filter(({ standing }) => standing.rank === rank).length - 1;
  const placeOnNode = (position: number): string =>
    `${position === evictable.length ? 'Last' : ordinalWord(position)} of ${evictable.length} on ${node.node.name}`;
  const shared = tied === 0 ? '' : ` (tied with ${count(tied, 'other')})`;
  const head =
    evictable.length === 1
      ? `The only pod on ${node.node.name} that the kubelet could evict`
      : `${rankInWords(rank, placeOnNode)}${shared}`;
  const verbs = verbsFor(isPast);
  const why = leadsOrder(entry.standing)
    ? isBound(rank)
      ? ''
      : whyFirst(group, verbs)
    : `; ${isPast ? 'ranked' : 'evicted'} before it: ${whoIsBefore(entry, evictable)}`;
  return `${head}: ${groupClause(ranked, group, verbs)}${evictable.length === 1 ? '' : why}.`;
}

export function whyIncomplete({ node, pods }: RankedNode): string {
  if (node.platform !== undefined) return exceptionReasons[node.platform];
  if (!node.hasUsageData) {
    return `no pod on ${node.name} has a known memory usage, so its pods cannot be ranked`;
  }
  return `no memory request of the ${count(pods.length, 'pod')} on ${node.name} is known, so its pods cannot be ranked`;
}

/** This reason applies if only the QoS class of the pod is known, not its request. */
export const whyUnplaced =
  'its memory request is unknown, so it may be evicted before or after any other pod of the node';

export function whyProtected({ pod }: RankedPod): string {
  if (pod.isStatic) return 'it is a static pod, and the kubelet never evicts those';
  const name = pod.priorityClass === undefined ? '' : ` (${pod.priorityClass})`;
  return `its priority ${pod.priority}${name} is ${SYSTEM_CRITICAL_PRIORITY} or more, and the kubelet never evicts such pods`;
}

function groupClause({ pod, now }: RankedPod, group: ComparatorGroup, verbs: Verbs): string {
  const { uses, requests, is, are, runs } = verbs;
  const { usageBytes = 0, overRequestBytes = 0 } = now;
  if (group === 'no_stats') {
    const why = pod.isRunning ? `there ${are}` : `none of its containers ${runs}, so there ${are}`;
    return `${why} no memory stats for it, and the kubelet evicts such pods first`;
  }
  if (group === 'within_request') {
    return overRequestBytes === 0 ? `it ${uses} no more than its request` : `it ${is} under its request`;
  }
  return pod.requestBytes === 0
    ? `it ${requests} no memory, so all of the ${size(usageBytes)} it ${uses} ${is} over its request`
    : `it ${uses} ${size(overRequestBytes)} more than the ${size(pod.requestBytes ?? 0)} it ${requests}`;
}

/** What sets a pod of rank 1 apart from the others. */
function whyFirst(group: ComparatorGroup, { is, has }: Verbs): string {
  return {
    no_stats: '',
    exceeds_request: `, and no other pod over its request ${has} a lower priority`,
    within_request: `, but no other pod ${is} over its request or ${has} a lower priority`,
    protected: '',
  }[group];
}

/** Describes the pods that are evicted earlier. It counts all of them, so that the numbers add up to this pod's rank. */
function whoIsBefore({ candidate, standing }: NodeOrder[number], evictable: NodeOrder): string {
  const { group, rank } = standing;
  const before = evictable.slice(0, (earliest(rank) ?? 0) - 1);
  const ofGroup = before.filter((other) => other.standing.group === group);
  const lower = ofGroup.filter(
    (other) => atLatest(other.candidate).priority < atLatest(candidate).priority,
  ).length;
  const equal = ofGroup.length - lower;
  const direction = group === 'exceeds_request' ? 'further over' : 'closer to';
  const parts = sentences(
    ...(['no_stats', 'exceeds_request'] as const).map((earlier) => {
      const pods = before.filter((other) => other.standing.group === earlier).length;
      return earlier !== group && pods > 0 && members(earlier, pods);
    }),
    lower > 0 && `${members(group, lower)} with a lower priority`,
    equal > 0 &&
      `${count(equal, 'pod')} of the same priority ${direction} ${equal === 1 ? 'its' : 'their'} request`,
  );
  return enumerate(parts);
}

/** `2 pods over their request`. */
function members(group: ComparatorGroup, number: number): string {
  const whose = number === 1 ? 'its' : 'their';
  const traits: Readonly<Record<ComparatorGroup, string>> = {
    no_stats: 'without memory stats',
    exceeds_request: `over ${whose} request`,
    within_request: `within ${whose} request`,
    protected: 'that are never evicted',
  };
  return `${count(number, 'pod')} ${traits[group]}`;
}
