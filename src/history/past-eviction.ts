import { explainNodeHour, notableBytes } from '../advice/node-memory.ts';
import { isRanked, nameOf, rankNodeAgain } from '../advice/node-order.ts';
import { summarize } from '../advice/summary.ts';
import { sentences } from '../advice/wording.ts';
import type { PodIdentity } from '../cluster/pod-identity.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import type { NodeHour } from '../inputs/node-hour.ts';
import { nearestThreshold, subtract } from '../kubelet/headroom.ts';
import type { Place } from '../ranking/signal-row.ts';
import type { RankedNode, RankedPod, Snapshot } from '../ranking/snapshot.ts';
import { isForMemory } from './evictions.ts';
import { type Incident, justAfter, mayBeCausedOutsidePods, sampledShortages } from './incident.ts';
import { type Culprit, planPastRemedies } from './past-remedies.ts';
import { diskOrPidSignalOf } from './past-shortage.ts';
import type { ScrapedEviction } from './pod-end.ts';
import { mayBeSamePod } from './pod-end.ts';
import { describeRepeats } from './repeats.ts';
import { splitBySamples } from './sampled-pods.ts';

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

/** Rank in the order of the eviction's signal. Undefined if that order is unknown, if the pod was not sampled, or for a pod's own limit. */
export function rankWithout(
  gone: readonly PodIdentity[],
  eviction: ScrapedEviction,
  node: RankedNode,
): number | undefined {
  const signal = diskOrPidSignalOf(eviction, node);
  const order: readonly Pick<Place, 'pod' | 'now'>[] | undefined = isForMemory(eviction)
    ? splitBySamples(eviction, node).node.pods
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
  { snapshot, node: whole, hour, incident: after }: EvictionData,
) {
  const { node, unsampled } = splitBySamples(eviction, whole);
  // For disks and processes, the kubelet ranks by other values.
  const ranked = isForMemory(eviction) ? findEvicted(eviction, node) : undefined;
  const memory = explainNodeHour(hour, node, { isPast: true, endsWithEviction: true });
  const incident = { ...after, hours: [hour, ...after.hours] };
  const [most] = memory.grew;
  const wasGrowing =
    most?.pod === eviction.name && most.namespace === eviction.namespace && most.grownBytes >= notableBytes;
  const rise = isForMemory(eviction) ? lastRise(eviction, incident, node) : undefined;
  const isRiseLarger =
    rise !== undefined && (memory.cause === undefined || rise.bytes > (most?.grownBytes ?? 0));
  const culprit = isRiseLarger ? rise.culprit : culpritOf(memory, node);
  const isUnsampled = isForMemory(eviction) && unsampled.some(({ pod }) => mayBeSamePod(pod, eviction));
  return {
    eviction,
    node: { ...node, pods: [...node.pods, ...unsampled] },
    rank: ranked && rankBefore(eviction, evictions, node),
    why: isUnsampled
      ? 'Its rank is unknown: Prometheus has no sample of its memory from before the eviction.'
      : ranked &&
        summarize(ranked, node, isRanked(node) ? rankNodeAgain(node, 'now') : undefined, { isGone: true }),
    repeats: describeRepeats(eviction, evictions),
    memory: isRiseLarger ? { ...memory, cause: rise.text } : memory,
    ...(ranked === undefined
      ? { remedies: [], replay: [] }
      : planPastRemedies({ ranked, node }, { snapshot, eviction, incident, wasGrowing, culprit })),
  };
}

/** The pod that the hour names as the cause. A pod that started in that hour did not grow. */
function culpritOf(
  { cause, grew: [most] }: ReturnType<typeof explainNodeHour>,
  node: RankedNode,
): Culprit | undefined {
  const ranked = node.pods.find(({ pod }) => pod.name === most?.pod && pod.namespace === most.namespace);
  if (cause === undefined || most === undefined || ranked === undefined) return undefined;
  const fromBytes = most.usedBytes - most.grownBytes;
  const explainsMost = most.grownBytes >= Math.max(notableBytes, nearestThreshold(node.headroom)?.bytes ?? 0);
  return fromBytes > 0 && explainsMost ? { ranked, fromBytes } : undefined;
}

interface Rise {
  readonly bytes: number;
  readonly text: string;
  readonly culprit?: Culprit | undefined;
}

/** What grew after the last scrape, if that alone used up the headroom. The next scrapes show it. */
function lastRise(eviction: ScrapedEviction, incident: Incident, node: RankedNode): Rise | undefined {
  const leastBytes = Math.max(notableBytes, nearestThreshold(node.headroom)?.bytes ?? 0);
  const riseOf = (who: string, usedBytes: number | undefined, bytes: number): Rise[] => {
    if (usedBytes === undefined || bytes < leastBytes) return [];
    const text = `${who} used ${readableBytes(usedBytes)}; up ${readableBytes(bytes)} since the last scrape before the eviction.`;
    return [{ bytes, text }];
  };
  return justAfter(eviction, sampledShortages(incident, node))
    .flatMap(({ usage, outsideBytes, extraNodeUsageBytes }) => [
      ...(mayBeCausedOutsidePods(eviction)
        ? riseOf('System services', outsideBytes, extraNodeUsageBytes)
        : []),
      ...[...usage].flatMap(([ranked, bytes]) => {
        const fromBytes = ranked.pod.usageBytes;
        const culprit = fromBytes ? { ranked, fromBytes } : undefined;
        const rises = riseOf(`Pod ${nameOf(ranked.pod)}`, bytes, subtract(bytes, fromBytes) ?? 0);
        return rises.map((rise) => ({ ...rise, culprit }));
      }),
    ])
    .toSorted((a, b) => b.bytes - a.bytes)[0];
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
