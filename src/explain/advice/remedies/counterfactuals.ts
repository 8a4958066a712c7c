/** What would change a pod's rank. Each change is tried by ranking its node again. */

import { ordinal, requestText, size } from '../../../base/foundation/words.ts';
import { hasMoved, isRankOpen, rankFields, rankInWords, rankOf } from '../../../base/kubelet/place.ts';
import type { PodFigures } from '../../../rank/cluster/pods/memory-candidates.ts';
import type { Basis, RankedNode, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { evictableOf, findPod, isRanked, type RankOnNode, rankNodeAgain } from '../nodes/node-order.ts';
import { peakName } from '../words/peak-name.ts';
import { coveringRequestOfPod, summaryOfPod } from './covering-request.ts';
import { type ClassPriority, otherPriorities, proposeChanges } from './proposals.ts';

/**
 * Returns the changes that would affect the pod's rank, or none if the pod is not ranked. For a protected pod, it returns only
 * priorities that would make it evictable.
 */
export function findCounterfactuals(ranked: RankedPod, node: RankedNode, snapshot: Snapshot) {
  if (!isRanked(node) || ranked.now.group === undefined || isRankOpen(ranked.now)) return [];
  return [
    ...coverUsage(ranked, node, snapshot),
    ...otherPriorities(ranked, snapshot).map((priority) => withPriority(ranked, node, priority)),
    ...atOwnPeak(ranked, node),
  ];
}

/** Tries a request that covers the usage. If that is not enough, it adds the lowest priority class that helps. */
function coverUsage(ranked: RankedPod, node: RankedNode, snapshot: Snapshot) {
  const basis: Basis = ranked.peak.group === undefined ? 'now' : 'peak';
  if (ranked[basis].group !== 'exceeds_request') return [];
  const requestBytes = coveringRequestOfPod(ranked, snapshot);
  const need = { summary: summaryOfPod(ranked, snapshot), requestBytes };
  const changes = proposeChanges(ranked, need, snapshot).map(({ priorityClass, ...change }) => ({
    ...placesAfter(ranked, node, change),
    priorityClass,
  }));
  const places = changes.find((one) => hasMoved(one[basis] ?? one.now, ranked[basis]));
  if (places === undefined || isRankOpen(places.now) || isRankOpen(places.peak ?? places.now)) return [];
  const { priorityClass } = places;
  const then = priorityClass === undefined ? ': it' : `. With priority class ${priorityClass} as well, it`;
  const fitsOnNode = fits(ranked, node, requestBytes);
  const usage =
    basis === 'now'
      ? `what it ${snapshot.isPast ? 'used' : 'uses now'}`
      : `its ${peakName(snapshot.windowSeconds, [need.summary])}`;
  const isSame = placeText(places.peak) === placeText(places.now);
  const atPeak =
    places.peak && `, ${isSame ? 'also' : `and ${placeText(places.peak)}`} with every pod at its peak`;
  const room =
    fitsOnNode === false ? ' The node cannot reserve that much more, so the pod may not fit there.' : '';
  return [
    {
      kind: 'request' as const,
      ...places,
      fitsOnNode,
      sentence: `A memory request of ${requestText(requestBytes)} would cover ${usage}${then} would be ${placeText(places.now)}${atPeak ?? ''}.${room}`,
    },
  ];
}

function atOwnPeak(ranked: RankedPod, node: RankedNode) {
  const { usageBytes } = ranked.peak;
  const isHigher = usageBytes !== undefined && usageBytes > (ranked.now.usageBytes ?? usageBytes);
  if (ranked.now.rank === undefined || !isHigher) return [];
  const places = placesAfter(ranked, node, { usageBytes });
  const sentence = `If only this pod rose to its peak of ${size(usageBytes)}, it would be ${placeText(places.now)}.`;
  return [{ kind: 'own_peak' as const, ...places, sentence }];
}

function withPriority(ranked: RankedPod, node: RankedNode, { priority, priorityClass }: ClassPriority) {
  const places = placesAfter(ranked, node, { priority });
  const named =
    priorityClass === undefined ? `priority ${priority}` : `priority class ${priorityClass} (${priority})`;
  return {
    kind: 'priority' as const,
    ...places,
    /** Undefined if pods have that priority without a class. */
    priorityClass,
    sentence: `With ${named} it would ${places.now.rank === null ? 'never be evicted' : `be ${placeText(places.now)}`}.`,
  };
}

export function placesAfter(ranked: RankedPod, node: RankedNode, change: PodFigures) {
  const placeOn = (basis: Basis): RankOnNode => {
    const order = rankNodeAgain(node, basis, { pod: ranked, change });
    const standing = findPod(order, ranked)?.standing;
    if (standing === undefined) throw new RangeError('a ranked pod lost its rank');
    const { group, rank, tied } = standing;
    return { group, ...rankFields(rank), tied, rankedPods: evictableOf(order).length };
  };
  return {
    change,
    now: placeOn('now'),
    /** Undefined until the history has been read. */
    peak: ranked.peak.group === undefined ? undefined : placeOn('peak'),
    priorityClass: undefined,
    fitsOnNode: undefined,
  };
}

/** `5th of 23`, `never evicted`, `unknown`. */
export function placeText(place: RankOnNode | undefined): string {
  if (place === undefined || isRankOpen(place)) return 'unknown';
  const rank = rankOf(place);
  if (rank === undefined) return 'never evicted';
  return `${rankInWords(rank, (position) => `${ordinal(position)} of ${place.rankedPods}`)}${place.tied ? ' (shared)' : ''}`;
}

/** Whether the node has room for that request; undefined = unknown. */
export function fits({ pod }: RankedPod, { requestsBytes, node }: RankedNode, requestBytes: number) {
  const { allocatableBytes } = node;
  if (requestsBytes === undefined || allocatableBytes === undefined) return undefined;
  return requestsBytes - (pod.requestBytes ?? 0) + requestBytes <= allocatableBytes;
}
