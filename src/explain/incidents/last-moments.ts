/** What the samples closest to an eviction and the kubelet's message show. A pod can fill its node between two scrapes. */

import { readableBytes } from '../../base/foundation/byte-text.ts';
import { nearestThreshold } from '../../base/kubelet/headroom.ts';
import type { PodIdentity } from '../../rank/cluster/pods/pod-identity.ts';
import { ownerKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { CloseSamples, UsageSample } from '../../rank/inputs/incidents/close-samples.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { notableBytes } from '../advice/causes/node-memory.ts';
import { nameOf } from '../advice/nodes/node-order.ts';
import { reportedUsage } from './evicted-pod.ts';
import { mayBeCausedOutsidePods } from './incident.ts';
import { mayBeSamePod, type ScrapedEviction } from './pod-end.ts';

export interface LastMoments {
  readonly eviction: ScrapedEviction;
  /** All evictions of the same incident, and those of the scrape interval before it. */
  readonly evictions: readonly ScrapedEviction[];
  /** The node at the last scrape before the eviction. */
  readonly node: RankedNode;
  readonly samples: CloseSamples;
  /** The creation times of all pods that were on the node around the eviction. */
  readonly podsCreatedMs: readonly number[];
}

export interface Rise {
  /** `namespace/name`; undefined for system services. */
  readonly pod: string | undefined;
  readonly bytes: number;
  readonly text: string;
}

interface Growth {
  readonly usedBytes: number;
  readonly grownBytes: number;
}

/** Growth counts from this long before the last scrape. */
const recentMs = 90_000;
/** A pod may still be listed as running this long after it began to free its memory. */
const dyingMs = 15_000;
/** A sample shows only the beginning of a fast rise. It must explain this share of the headroom. */
const minShare = 1 / 3;

export function headroomBytesOf({ headroom }: RankedNode): number {
  return nearestThreshold(headroom)?.bytes ?? 0;
}

function samplesOf(
  pod: PodIdentity,
  { eviction, samples }: LastMoments,
  spanMs = recentMs,
): readonly UsageSample[] {
  const sinceMs = Math.max(eviction.afterMs - spanMs, pod.createdAtMs ?? 0);
  return (samples.pods.get(nameOf(pod)) ?? []).filter(({ atMs }) => atMs >= sinceMs);
}

function neighborsOf({ node, eviction }: LastMoments): readonly PodIdentity[] {
  return node.pods.map(({ pod }) => pod).filter((pod) => !mayBeSamePod(pod, eviction));
}

/** Returns the growth from the lowest amount to the highest one since the last scrape, or undefined without samples. */
function growthIn(
  samples: readonly UsageSample[],
  { afterMs, beforeMs }: ScrapedEviction,
): Growth | undefined {
  const amounts = samples.filter(({ atMs }) => atMs <= beforeMs).map(({ bytes }) => bytes);
  if (amounts.length === 0) return undefined;
  const last = Math.max(
    0,
    samples.findLastIndex(({ atMs }) => atMs <= afterMs - dyingMs),
  );
  const usedBytes = Math.max(...amounts.slice(last));
  return {
    usedBytes,
    grownBytes: usedBytes - Math.min(...amounts.slice(0, amounts.lastIndexOf(usedBytes) + 1)),
  };
}

/** Returns a pod's growth just before the eviction, or undefined if nothing shows its usage at that time. */
export function lastGrowth(pod: PodIdentity, moments: LastMoments): Growth | undefined {
  const { eviction } = moments;
  if (!mayBeSamePod(pod, eviction)) return growthIn(samplesOf(pod, moments), eviction);
  const { createdAtMs = 0, afterMs, beforeMs } = eviction;
  const reportedBytes = reportedUsage(eviction);
  const known = samplesOf(eviction, moments).filter(({ atMs }) => atMs <= beforeMs);
  if (reportedBytes !== undefined) known.push({ atMs: beforeMs, bytes: reportedBytes });
  if (known.length > 0 && createdAtMs >= afterMs - recentMs) known.unshift({ atMs: createdAtMs, bytes: 0 });
  return growthIn(known, eviction);
}

/** This span is long enough to contain two samples. */
const settledMs = 45_000;
/** A pod that changed by less than this share of its growth had stopped growing. */
const stoppedShare = 0.01;

/** Returns whether a pod had stopped growing while the node still had memory. Such growth did not cause the eviction. */
export function hadSettled(pod: PodIdentity, grownBytes: number, moments: LastMoments): boolean {
  const { eviction, node } = moments;
  if (headroomBytesOf(node) < Math.max(notableBytes, grownBytes / 4)) return false;
  const podSamples = samplesOf(pod, moments, recentMs + settledMs).filter(
    ({ atMs }) => atMs <= eviction.beforeMs,
  );
  const earlier = podSamples.findLast(({ atMs }) => atMs <= (podSamples.at(-1)?.atMs ?? 0) - settledMs);
  const usedBytes = lastGrowth(pod, moments)?.usedBytes ?? Infinity;
  return earlier !== undefined && usedBytes - earlier.bytes < stoppedShare * grownBytes;
}

/** The least that was used outside pods, for each sample of the node that lies between two samples of every pod. */
function outsideSamples(moments: LastMoments): readonly UsageSample[] {
  const { eviction, samples, podsCreatedMs } = moments;
  const ofPods = [eviction, ...neighborsOf(moments)].map((pod) => samplesOf(pod, moments));
  return samples.node.flatMap(({ atMs, bytes }) => {
    let restBytes = bytes;
    for (const podSamples of ofPods) {
      const [before, after] = [
        podSamples.findLast((one) => one.atMs <= atMs),
        podSamples.find((one) => one.atMs >= atMs),
      ];
      if (before === undefined || after === undefined) return [];
      // A new pod may have any usage, and the name of an old one.
      if (podsCreatedMs.some((ms) => ms > atMs - recentMs && ms <= after.atMs)) return [];
      restBytes -= Math.max(before.bytes, after.bytes);
    }
    return [{ atMs, bytes: Math.max(0, restBytes) }];
  });
}

/** Returns the largest growth just before the eviction, if it is large enough to matter for the node. */
export function closeRise(moments: LastMoments): Rise | undefined {
  const { eviction, node } = moments;
  const leastBytes = Math.max(notableBytes, minShare * headroomBytesOf(node));
  const riseOf = (pod: string | undefined, growth: Growth | undefined): Rise[] => {
    if (growth === undefined || growth.grownBytes < leastBytes) return [];
    const text = `${pod ? `Pod ${pod}` : 'System services'} used at least ${readableBytes(growth.usedBytes)}; up ${readableBytes(growth.grownBytes)} just before the eviction.`;
    return [{ pod, bytes: growth.grownBytes, text }];
  };
  return [
    ...[eviction, ...neighborsOf(moments)].flatMap((pod) =>
      riseOf(nameOf(pod), lastGrowth(pod, moments)).filter(({ bytes }) => !hadSettled(pod, bytes, moments)),
    ),
    ...(mayBeCausedOutsidePods(eviction)
      ? riseOf(undefined, growthIn(outsideSamples(moments), eviction))
      : []),
  ].toSorted((a, b) => b.bytes - a.bytes)[0];
}

/**
 * Returns whether `pod` is of the evicted pod's workload, was evicted too, and was last seen before the evicted pod was created.
 */
function isPredecessor(pod: PodIdentity, { eviction, evictions }: LastMoments): boolean {
  const earlier = evictions.find((one) => mayBeSamePod(one, pod));
  return (
    earlier !== undefined &&
    ownerKeyText(earlier) === ownerKeyText(eviction) &&
    earlier.afterMs <= (eviction.createdAtMs ?? 0)
  );
}

/** Returns whether `pod` was evicted by the same time. Later samples of its name are then those of a StatefulSet's next pod. */
function wasEvictedToo(pod: PodIdentity, { eviction, evictions }: LastMoments): boolean {
  return evictions.some((one) => mayBeSamePod(one, pod) && one.afterMs < eviction.beforeMs);
}

/** Returns whether another workload's pod was evicted just before. The last scrape lacks it, but it may have kept its memory. */
function followsAnother({ eviction, evictions }: LastMoments): boolean {
  return evictions.some(
    (one) => one.afterMs < eviction.afterMs && ownerKeyText(one) !== ownerKeyText(eviction),
  );
}

/**
 * Infers growth that no sample shows. The allocatable signal proves that pods used up their memory. If all other pods were steady
 * before and after the eviction, the evicted pod must have grown.
 */
export function inferredRise(moments: LastMoments): Rise | undefined {
  const { eviction, node } = moments;
  const bytes = node.headroom.podsBytes ?? 0;
  // Each possible signal was met at about that time.
  const signals = eviction.possibleSignals ?? [eviction.signal];
  if (
    !signals.includes('allocatableMemory.available') ||
    bytes < notableBytes ||
    followsAnother(moments) ||
    reportedUsage(eviction) !== undefined
  )
    return undefined;
  let swingBytes = 0;
  for (const pod of neighborsOf(moments).filter((one) => !isPredecessor(one, moments))) {
    const podSamples = samplesOf(pod, moments);
    const next = podSamples.findIndex(({ atMs }) => atMs >= eviction.beforeMs);
    if (next < 1 || wasEvictedToo(pod, moments)) return undefined;
    const amounts = podSamples.slice(0, next + 1).map((one) => one.bytes);
    swingBytes += Math.max(...amounts) - Math.min(...amounts);
  }
  if (swingBytes >= notableBytes / 2) return undefined;
  const pod = nameOf(eviction);
  return {
    pod,
    bytes,
    text: `Pod ${pod} probably grew between two scrapes: pods took ${readableBytes(bytes)} more, and the samples of the others were steady.`,
  };
}
