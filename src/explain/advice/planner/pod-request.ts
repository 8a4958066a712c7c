/**
 * Whether a higher request helps one pod.
 *
 * `pod` offers a higher request only if the pod then survives the smallest shortage that evicts it today. If the node's
 * headroom is unknown, it offers a request that moves the pod back in the order. It raises the pod-level request if there is
 * one. Otherwise it raises the containers and sidecars that exceed their requests, up to their limits.
 */

import { hasMoved, isRankOpen } from '../../../base/kubelet/place.ts';
import { lacksThreshold } from '../../../rank/ranking/memory-eviction.ts';
import type { FoundPod, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { isDanger } from '../../../rank/ranking/worst-signal.ts';
import { growthStep } from '../../sizing/growth-text.ts';
import type { RankOnNode } from '../nodes/node-order.ts';
import { placesAfter } from '../remedies/counterfactuals.ts';
import { coveringRequestOfPod, highestUsage, summaryOfPod } from '../remedies/covering-request.ts';
import { failedCheck, failedChecks, leaksWithoutLimit } from '../remedies/proposals.ts';
import { plannedRaise } from './planned-raise.ts';
import { outgrowsNode } from './raise-room.ts';
import { shortageThatEvicts, tryChanges } from './trial.ts';

export interface HelpfulRequest {
  readonly requestBytes: number;
  /** The pod's new rank, or undefined if the request only reserves the memory and no later rank is known. */
  readonly place: RankOnNode | undefined;
  /** The pods evicted instead by the smallest shortage that evicts this pod today; empty if only the node's order is known. */
  readonly evictedInstead: readonly RankedPod[];
}

export const obstacleTexts = {
  leak: `No request is advised, because it keeps growing: ${growthStep}.`,
  limit: 'Its memory limits leave no room for a request that covers its usage. Raise them first.',
  nodes:
    'With a request that covers its usage, its DaemonSet would not fit on all its nodes. Move other pods off the full ones, or use a DaemonSet for each node pool.',
  node: 'With a request that covers its usage, it would not fit on its node, even if other pods moved away. Use a larger node.',
  peak: 'No request is advised: its peak is above its limit of that time or the memory of its node, so its series are wrong.',
  rare_peak: `No request is advised: ${failedChecks.rare_peak}.`,
  large_raise: `No request is advised: ${failedChecks.large_raise}.`,
  order:
    'A request that covers its usage is not enough on this node, because too little else would be evicted first. Free memory there, or move the pod.',
} as const;

type RequestPlan = HelpfulRequest | { readonly obstacle: keyof typeof obstacleTexts };

export function needsRequest({ now, peak }: RankedPod): boolean {
  const isEvictable = now.rank !== undefined || isRankOpen(now);
  return isEvictable && (now.group === 'exceeds_request' || peak.group === 'exceeds_request');
}

/**
 * Returns undefined unless the pod exceeds its request, now or at its peak.
 * @param mostBytes the highest request that the limits of its containers allow.
 */
export function planRequest(
  found: FoundPod,
  snapshot: Snapshot,
  mostBytes = Number.POSITIVE_INFINITY,
): RequestPlan | undefined {
  const { ranked, node } = found;
  if (!needsRequest(ranked)) return undefined;
  const summary = summaryOfPod(ranked, snapshot);
  if (leaksWithoutLimit(summary)) return { obstacle: 'leak' };
  const { entry, requestBytes: plannedBytes } = plannedRaise(found, snapshot) ?? {};
  // A request alone leaves the limit that kills the pod, so it is offered only against a danger of its node.
  if (entry?.limitsByHand && !isDanger(node.signals['memory.available'].state)) return undefined;
  const requestBytes = Math.min(plannedBytes ?? coveringRequestOfPod(ranked, snapshot), mostBytes);
  // The plan's raise is for the ordinary days, so it need not cover a rare peak.
  if (summary?.rarePeak && plannedBytes !== undefined) return undefined;
  const failed = failedCheck(summary, requestBytes);
  if (failed === 'impossible_peak') return { obstacle: 'peak' };
  if (failed === 'rare_peak' || failed === 'large_raise') return { obstacle: failed };
  if (requestBytes < highestUsage(ranked)) return { obstacle: 'limit' };
  if (failed !== undefined || outgrowsNode(found, snapshot, requestBytes))
    return { obstacle: ranked.pod.workload.kind === 'DaemonSet' ? 'nodes' : 'node' };
  const place = placesAfter(ranked, node, { requestBytes }).now;
  if (lacksThreshold(node) || isRankOpen(ranked.now) || isRankOpen(place))
    return { requestBytes, place: undefined, evictedInstead: [] };
  const shortage = shortageThatEvicts(found);
  const trial = shortage && tryChanges(node, [shortage], new Map([[ranked, { requestBytes }]]));
  if (hasMoved(place, ranked.now) && (trial?.saved.includes(ranked) ?? true)) {
    return { requestBytes, place, evictedInstead: trial?.evictedInstead ?? [] };
  }
  // For a pod that is within its request now, a higher request may still help at the peak.
  if (ranked.now.group !== 'exceeds_request') return undefined;
  // Some pod is always first in the order. So if the node has room, it is enough that the scheduler reserves the memory.
  return isDanger(node.signals['memory.available'].state)
    ? { obstacle: 'order' }
    : { requestBytes, place: undefined, evictedInstead: [] };
}
