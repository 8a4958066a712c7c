/** The eviction order of a node's pods for each signal, with their distances. */

import { unseal } from '../../base/foundation/sealed.ts';
import { isCriticalPod } from '../../base/kubelet/critical.ts';
import { measuredParts } from '../../base/kubelet/disk-usage.ts';
import { evictionDistances } from '../../base/kubelet/evictions.ts';
import { leastFreed, type MemoryCandidate } from '../../base/kubelet/headroom.ts';
import { heldMemory } from '../../base/kubelet/memory-kinds.ts';
import { inodesPolicy, memoryPolicy, pidPolicy } from '../../base/kubelet/rank.ts';
import { type DiskOrPidSignal, SIGNALS } from '../../base/kubelet/threshold.ts';
import { rankPods } from '../../base/kubelet/unknown-priority.ts';
import type { NodeDiskAndPids, PodDiskAndPids } from '../cluster/pods/disk-and-pids.ts';
import type { Pod } from '../cluster/pods/pod.ts';
import type { RankedPod } from './ranked-node.ts';
import type { PodInOrder, SignalRow } from './signal-row.ts';

/** Where evictions start and stop. */
export type Reach = Pick<SignalRow, 'untilEviction' | 'minimumReclaim'>;

/** Undefined if the order is unknown. */
export type OrderOf = (pods: readonly RankedPod[], reach: Reach) => readonly PodInOrder[] | undefined;

/** The snapshot already holds the pods in the order for memory, with their distances, so this function only converts them. */
export function memoryOrder(pods: readonly RankedPod[]): readonly PodInOrder[] {
  return pods.map(({ pod, now, distanceBytes }) => ({
    pod,
    now,
    usage: pod.usageBytes,
    request: pod.requestBytes,
    freed: leastFreed({ usage: pod.usageBytes, rss: heldMemory(pod)?.leastBytes }),
    distance: unseal(distanceBytes) ?? undefined,
  }));
}

/** What the kubelet compares for a signal. */
interface Measure {
  readonly policy: typeof memoryPolicy;
  readonly usage: (pod: PodDiskAndPids) => number | undefined;
  readonly request: (pod: PodDiskAndPids) => number;
}

const ofProcesses: Measure = {
  policy: pidPolicy,
  usage: ({ processes }) => processes,
  request: () => 0,
};

const ofTotals: Measure = {
  policy: memoryPolicy,
  usage: ({ diskTotalBytes }) => diskTotalBytes,
  request: ({ diskRequestBytes }) => diskRequestBytes,
};

/** Undefined if the source doesn't tell what the kubelet compares. */
export function orderFor(signal: DiskOrPidSignal, node: NodeDiskAndPids): OrderOf | undefined {
  const measure = measureOf(signal, node);
  return measure && ((pods, reach) => measuredOrder(pods, measure, reach));
}

function measureOf(
  signal: DiskOrPidSignal,
  { layout, hasOnlyPodTotals }: NodeDiskAndPids,
): Measure | undefined {
  const { resource } = SIGNALS[signal];
  // The total of each pod gives the order only for disk space on a single filesystem.
  if (hasOnlyPodTotals) return layout === 'single' && resource === 'ephemeral-storage' ? ofTotals : undefined;
  if (signal === 'pid.available') return ofProcesses;
  if (layout === undefined) return undefined;
  const parts = measuredParts(signal, layout);
  const unit = resource === 'inodes' ? 'inodes' : 'bytes';
  return {
    policy: unit === 'inodes' ? inodesPolicy : memoryPolicy,
    usage: ({ disk }) => disk && parts.reduce((sum, part) => sum + disk[unit][part], 0),
    request: ({ diskRequestBytes }) => diskRequestBytes,
  };
}

/** As for memory, a pod with unknown values doesn't keep the others from being ranked. */
function measuredOrder(
  pods: readonly RankedPod[],
  measure: Measure,
  { untilEviction, minimumReclaim }: Reach,
): readonly PodInOrder[] | undefined {
  const candidates: (MemoryCandidate & { readonly pod: Pod })[] = [];
  const unknown: PodInOrder[] = [];
  for (const { pod } of pods) {
    const { namespace, name, priority, priorityClass, isRunning, diskAndPids } = pod;
    const isProtected = isCriticalPod(pod);
    if (diskAndPids === undefined && !isProtected) {
      unknown.push(unranked(pod));
      continue;
    }
    const usage = diskAndPids && measure.usage(diskAndPids);
    const request = diskAndPids === undefined ? 0 : measure.request(diskAndPids);
    candidates.push({
      pod,
      namespace,
      name,
      priority,
      priorityClass,
      isProtected,
      isRunning,
      usage,
      request,
    });
  }
  if (unknown.length > 0 && candidates.every((one) => one.isProtected || one.usage === undefined))
    return undefined;
  const ranked = rankPods(candidates, measure.policy);
  // There is no upper bound, because the kubelet first removes dead containers and unused images.
  const headroom = { nodeBytes: untilEviction, podsBytes: undefined };
  const { atLeastBytes } = evictionDistances(ranked, headroom, 0, minimumReclaim);
  const places: PodInOrder[] = ranked.map(({ candidate, standing }, i) => ({
    pod: candidate.pod,
    now: standing,
    usage: candidate.usage,
    request: candidate.request,
    freed: leastFreed(candidate),
    distance: atLeastBytes[i],
  }));
  const evictable = places.filter(({ now }) => now.group !== 'protected').length;
  return places.toSpliced(evictable, 0, ...unknown);
}

const noStanding: PodInOrder['now'] = {
  group: undefined,
  rank: undefined,
  tied: false,
  decidedBy: undefined,
};

export function unranked(pod: Pod): PodInOrder {
  return { pod, now: noStanding, usage: undefined, request: undefined, freed: 0, distance: undefined };
}
