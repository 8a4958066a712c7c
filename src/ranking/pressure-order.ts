/** The eviction order of a node's pods when disk space, inodes or process IDs run short. */
import type { Pod } from '../cluster/pod.ts';
import type { PodPressure } from '../cluster/pressure-facts.ts';
import { isCriticalPod } from '../kubelet/critical.ts';
import { type FilesystemLayout, measuredParts } from '../kubelet/disk-usage.ts';
import {
  type EvictionCandidate,
  inodesPolicy,
  memoryPolicy,
  pidPolicy,
  rankCandidates,
  type Standing,
} from '../kubelet/rank.ts';
import { type PressureSignal, SIGNALS } from '../kubelet/threshold.ts';

export interface PressurePlace {
  readonly pod: Pod;
  readonly now: Standing;
  /** In the unit of the signal; undefined = the kubelet has no stats. */
  readonly usage: number | undefined;
  /** Bytes of ephemeral storage, also for inodes. 0 for processes, which cannot be requested. */
  readonly request: number;
}

/** What the kubelet compares for a signal. */
export interface Measure {
  readonly policy: typeof memoryPolicy;
  readonly usage: (pod: PodPressure) => number | undefined;
  readonly request: (pod: PodPressure) => number;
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

/** The total of each pod gives the order only for disk space on a single filesystem. */
export function measureOfTotals(
  signal: PressureSignal,
  layout: FilesystemLayout | undefined,
): Measure | undefined {
  return layout === 'single' && SIGNALS[signal].resource === 'ephemeral-storage' ? ofTotals : undefined;
}

/** Undefined if it depends on a layout that is unknown. */
export function measureOf(signal: PressureSignal, layout: FilesystemLayout | undefined): Measure | undefined {
  if (signal === 'pid.available') return ofProcesses;
  if (layout === undefined) return undefined;
  const parts = measuredParts(signal, layout);
  const unit = SIGNALS[signal].resource === 'inodes' ? 'inodes' : 'bytes';
  return {
    policy: unit === 'inodes' ? inodesPolicy : memoryPolicy,
    usage: ({ disk }) => disk && parts.reduce((sum, part) => sum + disk[unit][part], 0),
    request: ({ diskRequestBytes }) => diskRequestBytes,
  };
}

/** Undefined if the source doesn't tell what the kubelet measures of every pod. */
export function pressureOrder(
  pods: readonly { readonly pod: Pod }[],
  measure: Measure,
): readonly PressurePlace[] | undefined {
  const candidates: (EvictionCandidate & { readonly pod: Pod })[] = [];
  for (const { pod } of pods) {
    const { namespace, name, priority, isStatic, pressure } = pod;
    if (pressure === undefined) return undefined;
    const isProtected = isCriticalPod({ isStatic, priority });
    candidates.push({
      pod,
      namespace,
      name,
      priority,
      isProtected,
      usage: measure.usage(pressure),
      request: measure.request(pressure),
    });
  }
  return rankCandidates(candidates, measure.policy).map(
    ({ candidate: { pod, usage, request }, standing }) => ({ pod, now: standing, usage, request }),
  );
}
