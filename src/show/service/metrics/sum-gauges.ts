/** Sums over pods. In PromQL they would be slow, and incomplete with `--metrics.compact`. */

import { isCriticalPod } from '../../../base/kubelet/critical.ts';
import { type JudgedWorkload, judgeExcesses, type WorkloadWithPods } from '../../../plan/review/excess.ts';
import { ownerTextLookup, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import { countQosInversions } from '../../../rank/ranking/qos-classes.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { gaugesOf, shortened } from './gauge.ts';

export function workloadsWithPods({ nodes, workloads }: Snapshot): readonly WorkloadWithPods[] {
  const keyOf = ownerTextLookup();
  const podsOf = Map.groupBy(
    nodes.flatMap(({ pods }) => pods),
    ({ pod }) => keyOf(pod),
  );
  return workloads.map((summary) => ({ summary, pods: podsOf.get(workloadKeyText(summary.workload)) ?? [] }));
}

export function judgedWorkloads(snapshot: Snapshot): readonly JudgedWorkload[] {
  return judgeExcesses(snapshot, workloadsWithPods(snapshot));
}

/** Adds up the known values, like `sum` in PromQL. Returns undefined if none is known. */
export function sumOf<Item>(
  items: readonly Item[],
  amountOf: (item: Item) => number | undefined,
): number | undefined {
  let sum: number | undefined;
  for (const item of items) {
    const value = amountOf(item);
    if (value !== undefined) sum = (sum ?? 0) + value;
  }
  return sum;
}

const workload = gaugesOf<WorkloadWithPods>('namespace', 'workload_kind', 'workload');
const cluster = gaugesOf<readonly RankedNode[]>();

export const workloadSumGauges = {
  workloadTotalUsage: workload({
    name: 'evictrank_workload_memory_total_usage_bytes',
    help: 'Total working set of the workload.',
    samples: ({ pods }, add) => add(sumOf(pods, ({ now }) => now.usageBytes)),
  }),
  workloadTotalRequest: workload({
    name: 'evictrank_workload_memory_total_request_bytes',
    help: 'Total effective memory request of the workload.',
    samples: ({ pods }, add) => add(sumOf(pods, ({ pod }) => pod.requestBytes)),
  }),
  workloadTotalExcess: workload({
    name: 'evictrank_workload_memory_total_excess_bytes',
    help: 'Sum of peak minus request over the pods of a workload that is never evicted.',
    samples({ pods }, add) {
      if (!pods.every(({ pod }) => isCriticalPod(pod))) return;
      add(
        sumOf(pods, ({ pod: { requestBytes }, peak: { usageBytes } }) =>
          usageBytes === undefined || requestBytes === undefined ? undefined : usageBytes - requestBytes,
        ),
      );
    },
  }),
} as const;

/** Each range of peak / request includes its upper end. */
const peakRangeEnds = [0.25, 0.5, 0.75, 1, 1.5, Number.POSITIVE_INFINITY] as const;

const peakRangeLabel = (end: number): string => (Number.isFinite(end) ? String(end) : '+Inf');

export const clusterSumGauges = {
  podsByPeak: cluster({
    name: 'evictrank_pods_by_peak_request_ratio',
    labels: ['up_to'],
    help: 'Number of evictable pods in each range of peak divided by request. The label up_to is the upper end of the range; ranges are not cumulative. Pods without a request have up_to="no_request".',
    samples(nodes, add) {
      const counts = peakRangeEnds.map(() => 0);
      let withoutRequest = 0;
      let hasPeaks = false;
      for (const { pods } of nodes) {
        for (const { pod, peak } of pods) {
          if (isCriticalPod(pod)) continue;
          hasPeaks ||= peak.usageBytes !== undefined;
          if (pod.requestBytes === 0) withoutRequest++;
          const ratio = shortened(peak.usageRequestRatio);
          if (ratio === undefined) continue;
          const range = peakRangeEnds.findIndex((end) => ratio <= end);
          counts[range] = (counts[range] ?? 0) + 1;
        }
      }
      if (!hasPeaks) return;
      add(withoutRequest, 'no_request');
      for (const [i, end] of peakRangeEnds.entries()) add(counts[i], peakRangeLabel(end));
    },
  }),
  qosInversions: cluster({
    name: 'evictrank_qos_order_inversions',
    help: 'Pods that the kubelet evicts before a pod of a lower QoS class, on the nodes whose order and classes are known.',
    samples: (nodes, add) => add(sumOf(nodes, countQosInversions)),
  }),
} as const;
