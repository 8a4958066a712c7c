/** Workloads that use more than they request, and can be evicted for it. */
import { ownerTextLookup, workloadText } from '../../cluster/workload.ts';
import { valueAt } from '../../foundation/maps.ts';
import { isCriticalPod } from '../../kubelet/critical.ts';
import type { Snapshot, WorkloadSummary } from '../../ranking/snapshot.ts';
import { gaugesOf, shortened } from './gauge.ts';
import { peakRequestRatio } from './workload-gauges.ts';

interface Excess {
  /** The most of one pod. */
  bytes: number;
  /** The highest of the pods that are over their request now. */
  priority?: number | undefined;
}

export interface ExceedingWorkload extends Readonly<Excess> {
  readonly summary: WorkloadSummary;
}

export function exceedingWorkloads({ nodes, workloads }: Snapshot): readonly ExceedingWorkload[] {
  const keyOf = ownerTextLookup();
  const evictable = new Map<string, Excess>();
  for (const { pods } of nodes) {
    for (const { pod, now } of pods) {
      if (isCriticalPod(pod)) continue;
      const excess = valueAt(evictable, keyOf(pod), (): Excess => ({ bytes: 0 }));
      if (now.group !== 'exceeds_request') continue;
      excess.bytes = Math.max(excess.bytes, now.overRequestBytes ?? 0);
      excess.priority = Math.max(excess.priority ?? pod.priority, pod.priority);
    }
  }
  return workloads.flatMap((summary) => {
    const { workload, peakBytes = 0, requestBytes, exception } = summary;
    const now = evictable.get(workloadText(workload));
    if (now === undefined || requestBytes === undefined || exception?.isIgnored) return [];
    const bytes = Math.max(now.bytes, peakBytes - requestBytes);
    return bytes > 0 ? { summary, bytes, priority: now.priority } : [];
  });
}

const exceeding = gaugesOf<ExceedingWorkload>('namespace', 'workload_kind', 'workload');

export const excessGauges = {
  workloadExcess: exceeding({
    name: 'evictrank_workload_memory_excess_bytes',
    help: "By how much a pod of the workload exceeded today's request in the window, replaced pods included. Absent if none did, if its pods are never evicted, or if the settings ignore it.",
    samples: ({ bytes }, add) => add(bytes),
  }),
  workloadExcessRatio: exceeding({
    name: 'evictrank_workload_memory_excess_ratio',
    help: "Peak divided by request for the same workloads: the lower of the ratios to today's request and to that of each hour. Absent without a request.",
    samples({ summary }, add) {
      const { peakBytes, requestBytes } = summary;
      if (peakBytes === undefined || !requestBytes) return;
      const today = peakBytes / requestBytes;
      add(shortened(Math.min(today, peakRequestRatio(summary) ?? today)));
    },
  }),
  workloadExcessPriority: exceeding({
    name: 'evictrank_workload_excess_priority',
    help: 'Highest priority among the pods of such a workload that are over their request now.',
    samples: ({ priority }, add) => add(priority),
  }),
} as const;
