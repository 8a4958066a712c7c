import { type Eviction, isForMemory } from '../cluster/evictions.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { mebibyte } from '../foundation/byte-units.ts';
import type { NodeHour } from '../inputs/node-hour.ts';
import type { RankedNode, RankedPod } from '../ranking/snapshot.ts';
import { explainNodeHour, notableBytes } from './node-memory.ts';
import { isRanked, rankNodeAgain } from './node-order.ts';
import type { PodChange } from './scenario.ts';
import { canSimulate, simulateScenario } from './simulate.ts';
import { summarize } from './summary.ts';
import { requestText, sentences } from './wording.ts';

/**
 * Rank of a pod just before its eviction, among the pods left: several may be evicted between two scrapes.
 * @param node before the eviction.
 */
export function rankBefore(
  eviction: Eviction,
  evictions: readonly Eviction[],
  node: RankedNode,
): number | undefined {
  const rankOf = (one: Eviction): number | undefined => findEvicted(one, node)?.now.rank;
  const rank = rankOf(eviction);
  if (rank === undefined) return undefined;
  const gone = evictions.filter(
    (other) =>
      other !== eviction &&
      other.node === eviction.node &&
      other.cluster === eviction.cluster &&
      other.beforeMs <= eviction.beforeMs &&
      (rankOf(other) ?? rank) < rank,
  );
  return rank - gone.length;
}

function findEvicted({ namespace, name }: Eviction, { pods }: RankedNode): RankedPod | undefined {
  return pods.find(({ pod }) => pod.namespace === namespace && pod.name === name);
}

/** Why this pod was evicted, what used up the memory, and what would have prevented it. */
export function explainEviction(
  eviction: Eviction,
  evictions: readonly Eviction[],
  { node, hour }: { readonly node: RankedNode; readonly hour: NodeHour },
) {
  // For disks and processes, the kubelet ranks by other values.
  const ranked = isForMemory(eviction) ? findEvicted(eviction, node) : undefined;
  return {
    eviction,
    node,
    rank: ranked && rankBefore(eviction, evictions, node),
    why: ranked && summarize(ranked, node, isRanked(node) ? rankNodeAgain(node, 'now') : undefined, true),
    memory: explainNodeHour(hour, node, true),
    remedies: ranked === undefined ? [] : remediesFor(ranked, node),
  };
}

/** What the last scrape before an eviction for memory does not explain. */
export function unexplainedBy({ headroom }: RankedNode, rank: number | undefined): readonly string[] {
  if (rank === undefined) return [];
  const { nodeBytes, podsBytes } = headroom;
  const leftBytes = nodeBytes === undefined ? 0 : Math.min(nodeBytes, podsBytes ?? nodeBytes);
  return sentences(
    leftBytes >= notableBytes &&
      `The node had ${readableBytes(leftBytes)} of headroom at the last scrape. Usage rose after it, or the kubelet has a higher threshold.`,
    rank > 1 &&
      'No eviction was found for some pods ranked before this one, so the kubelet may have had another order.',
  );
}

/** The smallest request, priority and reservation that would have prevented the eviction, if any. */
function remediesFor(ranked: RankedPod, node: RankedNode): readonly string[] {
  const { namespace, name: pod, requestBytes = 0, priority } = ranked.pod;
  const { distanceBytes } = ranked;
  const { capacityBytes, allocatableBytes, workingSetBytes, podsWorkingSetBytes } = node.node;
  if (!canSimulate(node) || distanceBytes === undefined) return [];
  if (ranked.now.group === 'no_stats' && !ranked.pod.isRunning) {
    return ['A running container. Pods without memory stats are evicted first, whatever their priority.'];
  }
  /** Whether the change saves the pod if usage is just high enough to evict it otherwise. */
  const isKept = (change: Partial<PodChange>): boolean =>
    simulateScenario(node, {
      extraPodUsageBytes: distanceBytes + 1,
      pods: [{ namespace, pod, ...change }],
    }).evictions.every((evicted) => evicted.pod !== pod || evicted.namespace !== namespace);

  // The larger the request, the later a pod is evicted.
  let [tooLow, enough] = [
    Math.floor(requestBytes / mebibyte),
    Math.floor((allocatableBytes ?? 0) / mebibyte),
  ];
  const canRequest = enough > tooLow && isKept({ requestBytes: enough * mebibyte });
  while (canRequest && enough - tooLow > 1) {
    const middle = Math.floor((tooLow + enough) / 2);
    if (isKept({ requestBytes: middle * mebibyte })) enough = middle;
    else tooLow = middle;
  }
  const higher = node.pods
    .map((other) => other.pod.priority)
    .filter((other) => other >= priority && other < 1e9)
    .toSorted((a, b) => a - b)
    .find((other) => isKept({ priority: other + 1 }));
  const reservedBytes = (capacityBytes ?? 0) - (allocatableBytes ?? 0) - node.thresholdBytes;
  const outsideBytes = (workingSetBytes ?? 0) - (podsWorkingSetBytes ?? 0);
  return sentences(
    canRequest &&
      `A memory request of ${requestText(enough * mebibyte)} instead of ${requestBytes === 0 ? 'none' : requestText(requestBytes)}.`,
    higher !== undefined && `A priority above ${higher} instead of ${priority}.`,
    outsideBytes - reservedBytes >= notableBytes &&
      `${readableBytes(outsideBytes)} reserved for system services instead of ${readableBytes(reservedBytes)} (systemReserved of the kubelet), or lower usage by them.`,
  );
}
