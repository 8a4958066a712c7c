import { explainNodeHour, notableBytes } from '../advice/node-memory.ts';
import { isRanked, rankNodeAgain } from '../advice/node-order.ts';
import { summarize } from '../advice/summary.ts';
import { sentences } from '../advice/wording.ts';
import type { PodIdentity } from '../cluster/pod-identity.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import type { NodeHour } from '../inputs/node-hour.ts';
import type { Place } from '../ranking/signal-row.ts';
import type { RankedNode, RankedPod, Snapshot } from '../ranking/snapshot.ts';
import { isForMemory } from './evictions.ts';
import type { Incident } from './incident.ts';
import { planPastRemedies } from './past-remedies.ts';
import { diskOrPidSignalOf } from './past-shortage.ts';
import type { ScrapedEviction } from './pod-end.ts';
import { mayBeSamePod } from './pod-end.ts';

/**
 * Rank of a pod just before its eviction, among the pods left: several may be evicted between two scrapes.
 * @param node before the eviction.
 */
export function rankBefore(
  eviction: ScrapedEviction,
  evictions: readonly ScrapedEviction[],
  node: RankedNode,
): number | undefined {
  const gone = evictions.filter(
    (other) =>
      other.node === eviction.node &&
      other.cluster === eviction.cluster &&
      // A pod that ended before the last scrape is not in its order, but its successor may be.
      other.beforeMs > eviction.afterMs &&
      other.beforeMs <= eviction.beforeMs,
  );
  return rankWithout(gone, eviction, node);
}

/** Rank in the order of the eviction's signal. Undefined if that order is unknown, or for a pod's own limit. */
export function rankWithout(
  gone: readonly PodIdentity[],
  eviction: ScrapedEviction,
  node: RankedNode,
): number | undefined {
  const signal = diskOrPidSignalOf(eviction, node);
  const order: readonly Pick<Place, 'pod' | 'now'>[] | undefined = isForMemory(eviction)
    ? node.pods
    : signal && node.signals[signal]?.order;
  const rankOf = (ended: PodIdentity): number | undefined =>
    order?.find(({ pod }) => mayBeSamePod(pod, ended))?.now.rank;
  const rank = rankOf(eviction);
  if (rank === undefined) return undefined;
  return Math.max(1, rank - gone.filter((other) => (rankOf(other) ?? rank) < rank).length);
}

function findEvicted(eviction: ScrapedEviction, { pods }: RankedNode): RankedPod | undefined {
  return pods.find(({ pod }) => mayBeSamePod(pod, eviction));
}

interface EvictionData {
  /** When the pod was last seen running. */
  readonly snapshot: Snapshot;
  readonly node: RankedNode;
  /** Before and after that. */
  readonly hour: NodeHour;
  readonly incident: Incident;
}

/** Why this pod was evicted, what used up the memory, and what would have prevented it. */
export function explainEviction(
  eviction: ScrapedEviction,
  evictions: readonly ScrapedEviction[],
  { snapshot, node, hour, incident }: EvictionData,
) {
  // For disks and processes, the kubelet ranks by other values.
  const ranked = isForMemory(eviction) ? findEvicted(eviction, node) : undefined;
  const memory = explainNodeHour(hour, node, true);
  const hours = [hour, ...incident.hours];
  const [most] = memory.grew;
  const wasGrowing =
    most?.pod === eviction.name && most.namespace === eviction.namespace && most.grownBytes >= notableBytes;
  return {
    eviction,
    node,
    rank: ranked && rankBefore(eviction, evictions, node),
    why:
      ranked &&
      summarize(ranked, node, isRanked(node) ? rankNodeAgain(node, 'now') : undefined, { isGone: true }),
    memory,
    ...(ranked === undefined
      ? { remedies: [], replay: [] }
      : planPastRemedies({ ranked, node }, { snapshot, incident: { ...incident, hours }, wasGrowing })),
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
