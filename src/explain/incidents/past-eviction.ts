/**
 * The kubelet measures more often than Prometheus, so the evicted pod's rank is unknown if it has no sample, or may have
 * crossed its request after the last one.
 */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { sentences } from '../../base/foundation/words.ts';
import { leadsOrder, movedUp, type Rank } from '../../base/kubelet/place.ts';
import type { PodIdentity } from '../../rank/cluster/pods/pod-identity.ts';
import type { CloseSamples } from '../../rank/inputs/incidents/close-samples.ts';
import type { NodeHour } from '../../rank/inputs/incidents/node-hour.ts';
import type { RankedNode, RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { PodInOrder } from '../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { explainNodeHour, notableBytes } from '../advice/causes/node-memory.ts';
import { summarize } from '../advice/explain/summary.ts';
import { isRanked, nameOf, rankNodeAgain } from '../advice/nodes/node-order.ts';
import { type EvictionCause, findCause } from './eviction-cause.ts';
import { isForMemory } from './evictions.ts';
import { type Incident, unexplainedBytes } from './incident.ts';
import { headroomBytesOf, type LastMoments, lastGrowth } from './last-moments.ts';
import { planPastRemedies } from './past-remedies.ts';
import { diskOrPidSignalOf } from './past-shortage.ts';
import type { ScrapedEviction } from './pod-end.ts';
import { mayBeSamePod } from './pod-end.ts';
import { describeRepeats } from './repeats.ts';
import { splitBySamples } from './sampled-pods.ts';

/**
 * Rank of a pod just before its eviction, among the pods left: several may be evicted between two scrapes.
 * @param node the node before the eviction.
 */
export function rankBefore(
  eviction: ScrapedEviction,
  evictions: readonly ScrapedEviction[],
  node: RankedNode,
): Rank | undefined {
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
): Rank | undefined {
  const signal = diskOrPidSignalOf(eviction, node);
  const order: readonly Pick<PodInOrder, 'pod' | 'now'>[] | undefined = isForMemory(eviction)
    ? splitBySamples(eviction, node).node.pods
    : signal && node.signals[signal]?.order;
  const rankOfPod = (ended: PodIdentity): Rank | undefined =>
    order?.find(({ pod }) => mayBeSamePod(pod, ended))?.now.rank;
  const rank = rankOfPod(eviction);
  return rank && movedUp(rank, gone.map(rankOfPod));
}

function findEvicted(eviction: ScrapedEviction, { pods }: RankedNode): RankedPod | undefined {
  return pods.find(({ pod }) => mayBeSamePod(pod, eviction));
}

interface EvictionData {
  /** The snapshot of the time when the pod was last seen running. */
  readonly snapshot: Snapshot;
  readonly node: RankedNode;
  /** The node's hour before that time. `incident` covers the time after it. */
  readonly hour: NodeHour;
  readonly incident: Incident;
  readonly samples?: CloseSamples | undefined;
  readonly today?: WorkloadSummary | undefined;
}

/** Why this pod was evicted, what used up the memory, and what would have prevented it. */
export function explainEviction(
  eviction: ScrapedEviction,
  evictions: readonly ScrapedEviction[],
  {
    snapshot,
    node: whole,
    hour,
    incident: after,
    samples = { node: [], pods: new Map() },
    today,
  }: EvictionData,
) {
  const { node, unsampled } = splitBySamples(eviction, whole);
  // For disks and processes, the kubelet ranks by other values.
  const ranked = isForMemory(eviction) ? findEvicted(eviction, node) : undefined;
  const memory = explainNodeHour(hour, node, { isPast: true, endsWithEviction: true });
  const incident = { ...after, hours: [hour, ...after.hours] };
  const podsCreatedMs = incident.hours.flatMap((one) => one.podsCreatedMs);
  const justBefore = evictions.filter(
    (one) =>
      one.node === eviction.node &&
      one.cluster === eviction.cluster &&
      isForMemory(one) &&
      one.beforeMs === eviction.afterMs,
  );
  const moments = {
    eviction,
    evictions: [...justBefore, ...incident.evictions],
    node,
    samples,
    podsCreatedMs,
  };
  const cause = isForMemory(eviction) ? findCause(memory, incident, moments) : undefined;
  const laterWhy = isForMemory(eviction)
    ? whyByLastMoments({ ...moments, node: whole }, incident, cause)
    : undefined;
  const wasGrowing = cause?.pod === nameOf(eviction);
  const seenBytes = lastGrowth(eviction, moments)?.usedBytes;
  const isUnsampled = isForMemory(eviction) && unsampled.some(({ pod }) => mayBeSamePod(pod, eviction));
  return {
    eviction,
    node: { ...node, pods: [...node.pods, ...unsampled] },
    rank: ranked && rankBefore(eviction, evictions, node),
    why:
      laterWhy ??
      (isUnsampled
        ? 'Its rank is unknown: Prometheus has no sample of its memory from before the eviction.'
        : ranked &&
          summarize(ranked, node, isRanked(node) ? rankNodeAgain(node, 'now') : undefined, { isPast: true })),
    repeats: describeRepeats(eviction, evictions),
    memory: isForMemory(eviction) ? { ...memory, cause: cause?.text, causingPod: cause?.pod } : memory,
    ...(ranked === undefined
      ? { remedies: [], replay: [] }
      : planPastRemedies(
          { ranked, node },
          { snapshot, eviction, incident, wasGrowing, seenBytes, culprit: cause?.culprit, today },
        )),
  };
}

/** Returns the reason for the evicted pod's rank if the last scrape doesn't show it, and otherwise undefined. */
function whyByLastMoments(
  moments: LastMoments,
  incident: Incident,
  cause: EvictionCause | undefined,
): string | undefined {
  const { eviction, node } = moments;
  const { usageBytes, requestBytes } = findEvicted(eviction, node)?.pod ?? {};
  const usedBytes = lastGrowth(eviction, moments)?.usedBytes ?? 0;
  if (requestBytes === undefined) return undefined;
  const wasOver = (usageBytes ?? 0) > requestBytes;
  const isOwnFault = cause?.pod === nameOf(eviction);
  const hasGrownSince =
    usedBytes > (usageBytes ?? 0) + notableBytes || (isOwnFault && headroomBytesOf(node) >= notableBytes);
  if (usedBytes > requestBytes && (!wasOver || hasGrownSince))
    return `It used at least ${readableBytes(usedBytes)} with a request of ${readableBytes(requestBytes)}, and the kubelet evicts pods over their request first.`;
  if (usageBytes === undefined || wasOver) return undefined;
  const isOthersFault = cause !== undefined && !isOwnFault;
  if (isOthersFault || usageBytes + headroomBytesOf(node) + unexplainedBytes(incident) <= requestBytes)
    return undefined;
  return 'Its rank is unknown: it was within its request at its last sample, but the node filled up after that.';
}

/** What the last scrape before an eviction for memory does not explain. */
export function unexplainedBy({ headroom }: RankedNode, rank: Rank | undefined): readonly string[] {
  if (rank === undefined) return [];
  const { nodeBytes, podsBytes } = headroom;
  const leftBytes = nodeBytes === undefined ? 0 : Math.min(nodeBytes, podsBytes ?? nodeBytes);
  return sentences(
    leftBytes >= notableBytes &&
      `The node had ${readableBytes(leftBytes)} of headroom at the last scrape. Usage rose after it, or the kubelet has a higher threshold.`,
    !leadsOrder({ rank }) &&
      'No eviction was found for some pods ranked before this one, so the kubelet may have had another order.',
  );
}
