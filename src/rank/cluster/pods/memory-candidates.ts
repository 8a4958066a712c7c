import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { add, type MemoryCandidate } from '../../../base/kubelet/headroom.ts';
import { heldMemory } from '../../../base/kubelet/memory-kinds.ts';
import type { Pod } from './pod.ts';

/** The data of a pod that matters for memory evictions. */
export type RankablePod = Omit<Pod, 'cluster' | 'uid' | 'node' | 'workload' | 'priorityClass'> &
  Partial<Pick<Pod, 'priorityClass'>>;

/** Values to assume for a pod. A field that is left out keeps its measured value. */
export interface PodFigures {
  readonly priority?: number | undefined;
  readonly requestBytes?: number | undefined;
  readonly usageBytes?: number | undefined;
}

export interface PodCandidate extends MemoryCandidate {
  /** Index in the list of pods. */
  readonly index: number;
}

const asMeasured: PodFigures = {};

/** Converts the pods of a node for ranking by memory. */
export function memoryCandidates(
  pods: readonly RankablePod[],
  figuresOf: (index: number) => PodFigures | undefined = () => undefined,
): { readonly placed: readonly PodCandidate[]; readonly unplaced: readonly number[] } {
  const placed: PodCandidate[] = [];
  /** Indexes of pods without a known request. Their rank is unknown. */
  const unplaced: number[] = [];
  for (const pod of pods) {
    const index = placed.length + unplaced.length;
    const figures = figuresOf(index) ?? asMeasured;
    const { priority = pod.priority, usageBytes: usage = pod.usageBytes } = figures;
    const isProtected = isCriticalPod({ isStatic: pod.isStatic, priority });
    // The request doesn't matter for protected pods and pods without stats. A Guaranteed pod can't exceed its request,
    // which equals its limit. It is unknown how far its usage is below it, so the pod comes last among equals.
    const withoutRequest =
      isProtected || usage === undefined
        ? 0
        : pod.qosClass === 'Guaranteed'
          ? Number.POSITIVE_INFINITY
          : undefined;
    const request = figures.requestBytes ?? pod.requestBytes ?? withoutRequest;
    if (request === undefined) {
      unplaced.push(index);
      continue;
    }
    // Additional assumed usage is anonymous memory.
    const addedBytes = Math.max(0, (usage ?? 0) - (pod.usageBytes ?? 0));
    const rss = add(heldMemory(pod)?.leastBytes, addedBytes);
    const { namespace, name, priorityClass, isRunning } = pod;
    placed.push({
      index,
      namespace,
      name,
      priority,
      priorityClass,
      usage,
      request,
      isProtected,
      rss,
      isRunning,
    });
  }
  return { placed, unplaced };
}
