import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { earliest, isBound } from '../../../base/kubelet/place.ts';
import { limitToRaise } from '../../../explain/sizing/limit-to-raise.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import type { WorkloadStanding } from '../../../rank/ranking/workload-standings.ts';
import { type Gauge, gaugesOf, shortened } from './gauge.ts';

const workload = gaugesOf<WorkloadSummary>('namespace', 'workload_kind', 'workload');

export function peakRequestRatio({ hourly, requestBytes, peakBytes }: WorkloadSummary): number | undefined {
  if (hourly?.timeOverRequestRatio === undefined || !requestBytes) return undefined;
  const hadOtherRequests = hourly.uncoveredRatio !== undefined;
  return hadOtherRequests ? hourly.peakRequestRatio : (peakBytes ?? hourly.peakBytes) / requestBytes;
}

/** Smaller savings get no series, because nearly every workload could request a little less. */
export const minUnusedMib = 256;

function windowCoverage(windowHours: number): Gauge<WorkloadSummary> {
  return workload({
    name: 'evictrank_workload_window_coverage_ratio',
    help: 'Share of hours in the window with known usage.',
    samples: ({ hourly }, add) => add(hourly && shortened(Math.min(1, hourly.observedHours / windowHours))),
  });
}

export function workloadGaugesFor(windowSeconds: number): typeof workloadGauges {
  return { ...workloadGauges, workloadWindowCoverage: windowCoverage(windowSeconds / 3600) };
}

/** These gauges assume the default window of 7 days. `workloadGaugesFor` adapts them to another one. */
export const workloadGauges = {
  workloadMemoryPeak: workload({
    name: 'evictrank_workload_memory_peak_bytes',
    help: 'Highest working set of any pod in the window, replaced pods included.',
    samples: ({ peakBytes }, add) => add(peakBytes),
  }),
  workloadMemoryRequest: workload({
    name: 'evictrank_workload_memory_request_bytes',
    help: 'Largest effective memory request of the current pods, or of the last pod while the workload has none.',
    samples: ({ requestBytes }, add) => add(requestBytes),
  }),
  workloadMemoryRecommendedRequest: workload({
    name: 'evictrank_workload_memory_recommended_request_bytes',
    help: 'Recommended request per pod: the peak plus a margin.',
    samples: ({ recommendedRequestBytes }, add) => add(recommendedRequestBytes),
  }),
  workloadMemoryUnused: workload({
    name: 'evictrank_workload_memory_unused_bytes',
    labels: ['confidence'],
    help: `Requested memory that the recommended request would free, summed over the pods of the workload. Absent below ${minUnusedMib} MiB. The confidence of the recommendation is high, medium or low.`,
    samples({ requestBytes, recommendedRequestBytes, replicas, confidence = '' }, add) {
      if (requestBytes === undefined || recommendedRequestBytes === undefined) return;
      const bytes = (requestBytes - recommendedRequestBytes) * replicas;
      if (bytes >= minUnusedMib * mebibyte) add(bytes, confidence);
    },
  }),
  workloadMemoryLimitToRaise: workload({
    name: 'evictrank_workload_memory_limit_to_raise_bytes',
    help: 'Current memory limit per pod, if it must be raised because the recommended request is above it.',
    samples: (summary, add) => add(limitToRaise(summary)),
  }),
  workloadMemoryLeak: workload({
    name: 'evictrank_workload_memory_leak_bytes',
    help: 'Hourly growth of the working set of a pod. Only if it keeps growing, as a leak or a cache without a bound does.',
    samples: ({ leak }, add) => add(leak && Math.round(leak.growthBytesPerHour)),
  }),
  workloadException: workload({
    name: 'evictrank_workload_exception_info',
    labels: ['exception'],
    help: 'Present if the settings have an exception for the workload: ignore, floor, cap or skip.',
    samples: ({ exception }, add) => {
      if (exception?.isIgnored) add(1, 'ignore');
      if (exception?.floorBytes !== undefined) add(1, 'floor');
      if (exception?.capBytes !== undefined) add(1, 'cap');
      if (exception?.skippedDays !== undefined) add(1, 'skip');
    },
  }),
  workloadWindowCoverage: windowCoverage(7 * 24),
  workloadTimeOverRequest: workload({
    name: 'evictrank_workload_time_over_request_ratio',
    help: 'Share of the hours with data in which a pod exceeded its request of that hour, replaced pods included. A brief peak counts as a whole hour. Alerts state the share of time, which is evictrank_workload_excess_time_ratio.',
    samples: ({ hourly }, add) => add(shortened(hourly?.timeOverRequestRatio)),
  }),
  workloadMemoryPeakRequestRatio: workload({
    name: 'evictrank_workload_memory_peak_request_ratio',
    help: 'Highest working set of a pod, divided by its request of that hour. Absent if a request was 0.',
    samples: (summary, add) => add(shortened(peakRequestRatio(summary))),
  }),
  workloadReplicas: workload({
    name: 'evictrank_workload_replicas',
    help: 'Current pods of the workload. Absent while it has none.',
    samples: ({ replicas }, add) => add(replicas || undefined),
  }),
} as const;

const standing = gaugesOf<WorkloadStanding>('namespace', 'workload_kind', 'workload');

export const standingGauges = {
  workloadEarliestRank: standing({
    name: 'evictrank_workload_earliest_rank',
    labels: ['qos_class', 'group'],
    help: 'Earliest rank of the pods of the workload, or 0 if none has a rank. The group is exceeds_request if any pod is over its request now, and no_pods while the workload has none. A family of runs has one series in place of its runs.',
    samples: ({ rank, qosClass = '', group = '', pods }, add) =>
      add(earliest(rank) ?? 0, qosClass, pods.length > 0 ? group : 'no_pods'),
  }),
  workloadOpenOrder: standing({
    name: 'evictrank_workload_open_order',
    help: 'Always 1. Only if evictrank_workload_earliest_rank is a lower bound, because a pod of unknown priority may be evicted earlier.',
    samples: ({ rank }, add) => isBound(rank) && add(1),
  }),
  workloadRunningPodsRatio: standing({
    name: 'evictrank_workload_running_pods_peak_request_ratio',
    help: "Highest peak of the current pods, divided by today's request. Only while evictrank_workload_memory_peak_bytes is unknown.",
    samples: ({ isOfRunningPods, ratio }, add) => isOfRunningPods && add(shortened(ratio)),
  }),
  workloadHigherPodRatio: standing({
    name: 'evictrank_workload_higher_pod_peak_request_ratio',
    help: "Peak of a current pod, divided by its own request. Only if that is above the workload's peak divided by its request, as for a pod that requests less than the others.",
    samples: ({ higherPod, ratio }, add) => higherPod !== undefined && add(shortened(ratio)),
  }),
} as const;
