/**
 * The order in which the kernel kills the pods of a node that runs out of memory. Computed on demand.
 *
 * The order is an estimate. A score uses anonymous and shared memory, or else the working set. The kernel counts shared
 * memory and files only if they are mapped. Without the input `pod_mapped`, evictrank counts all shared memory. If the first
 * pod depends on that assumption, it names both candidates. A pod that causes a spike moves up as it grows.
 */

import { add } from '../../base/kubelet/headroom.ts';
import { soleOomScoreAdj } from '../../base/kubelet/kernel-memory.ts';
import { type KubeletRules, rulesOfKubelet } from '../../base/kubelet/kubelet-version.ts';
import { scoredSharedMemory } from '../../base/kubelet/memory-kinds.ts';
import { oomScoreBytes, scoredTotalBytes } from '../../base/kubelet/oom-score.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import { lacksThreshold } from './memory-eviction.ts';
import type { RankedNode } from './ranked-node.ts';

export interface KernelPlace {
  readonly pod: Pod;
  /** 1 is killed first. Tied pods share a rank. */
  readonly rank: number;
}

/** How much shared memory counts for the score of a pod. */
type MappedBytes = (pod: Pod) => number;

const likelyMapped: MappedBytes = (pod) => scoredSharedMemory(pod).likelyBytes;

/** Running pods whose score is known, including those that are never evicted. Each container counts as one process. */
export function kernelOrder(
  { node, pods, complete }: RankedNode,
  mappedBytes: MappedBytes = likelyMapped,
): readonly KernelPlace[] {
  const { capacityBytes, platform, kubeletVersion } = node;
  if (!complete || platform !== undefined || !capacityBytes) return [];
  const rules = rulesOfKubelet(kubeletVersion);
  const totalBytes = scoredTotalBytes(capacityBytes, node);
  const scored = pods
    .map(({ pod }) => ({
      pod,
      score: add(scoreOf(pod, { capacityBytes, totalBytes, rules }), mappedBytes(pod)),
    }))
    .filter((one): one is { pod: Pod; score: number } => one.score !== undefined)
    .sort((a, b) => b.score - a.score);
  let rank = 0;
  return scored.map(({ pod, score }, i) => {
    if (score !== scored[i - 1]?.score) rank = i + 1;
    return { pod, rank };
  });
}

interface ScoringNode {
  readonly capacityBytes: number;
  readonly totalBytes: number;
  readonly rules: KubeletRules;
}

function scoreOf(pod: Pod, { capacityBytes, totalBytes, rules }: ScoringNode): number | undefined {
  if (pod.usageBytes === undefined) return undefined;
  if (pod.oomScoreBytes !== undefined) return pod.oomScoreBytes;
  const oomScoreAdj = soleOomScoreAdj(pod, capacityBytes, rules);
  if (oomScoreAdj === undefined) return undefined;
  // No running process has 0 bytes, so its series is missing.
  return oomScoreBytes({ memoryBytes: pod.rssBytes || pod.usageBytes, oomScoreAdj }, totalBytes);
}

/** The pod that the kernel kills first, and a second candidate if that is uncertain. */
export interface KernelVictim {
  readonly pod: Pod;
  /** This pod is killed instead if more or less shared memory is mapped than assumed. */
  readonly other: Pod | undefined;
}

/** Returns undefined if a running pod has no score, because the kernel might kill that pod first. */
export function firstKilled(ranked: RankedNode): KernelVictim | undefined {
  const order = kernelOrder(ranked);
  const running = ranked.pods.filter(({ pod }) => pod.usageBytes !== undefined);
  const pod = order.length === running.length ? order[0]?.pod : undefined;
  return pod && { pod, other: otherVictim(ranked, pod) };
}

/** The one or two candidates of `firstKilled`. Empty on a node with a memory threshold, where the kubelet acts first. */
export function kernelVictims(ranked: RankedNode): readonly Pod[] {
  const { pod, other } = (lacksThreshold(ranked) && firstKilled(ranked)) || {};
  return [pod, other].filter((one) => one !== undefined);
}

function otherVictim(ranked: RankedNode, first: Pod): Pod | undefined {
  const [other] = kernelOrder(
    ranked,
    (pod) => scoredSharedMemory(pod)[pod === first ? 'leastBytes' : 'mostBytes'],
  );
  return other?.pod === first ? undefined : other?.pod;
}

type KernelRankOf = (node: RankedNode, pod: Pod) => number | undefined;

/**
 * Returns a lookup of a pod's rank in the kernel's order. It caches the order of each node, so callers make
 * one for each answer.
 */
export function kernelRankLookup(): KernelRankOf {
  const byNode = new Map<RankedNode, ReadonlyMap<Pod, number>>();
  const ranksOn = (node: RankedNode): ReadonlyMap<Pod, number> =>
    new Map(kernelOrder(node).map(({ pod, rank }) => [pod, rank]));
  return (node, pod) => byNode.getOrInsertComputed(node, () => ranksOn(node)).get(pod);
}
