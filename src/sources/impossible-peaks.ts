import { joinKey, podKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { ownerText, type SizingFacts } from '../cluster/workload.ts';
import { collectHighestLimits, type SizingInputQuery } from '../inputs/sizing-inputs.ts';
import type { PeakWindow } from '../window/peak-window.ts';

/** The working set of a pod also has its sandbox, and the kernel lets it pass a limit for a moment. */
const TOLERATED_RATIO = 1.1;

/**
 * Finds workloads with a pod whose peak is above every limit that this pod had. Only a peak above today's limit is
 * looked up, so a sound cluster needs few queries or none.
 * @returns their `workloadText`.
 * @throws PrometheusError
 */
export async function findPeaksAboveLimits(
  query: SizingInputQuery,
  pods: readonly Pod[],
  window: PeakWindow,
  limitBytes: SizingFacts['limitBytes'],
): Promise<ReadonlySet<string>> {
  const exceeds = (pod: Pod, bytes: number | undefined): boolean =>
    bytes !== undefined && bytes > 0 && (window.podPeak(pod)?.peakBytes ?? 0) > bytes * TOLERATED_RATIO;
  const suspects = pods.filter((pod) =>
    exceeds(pod, limitBytes({ cluster: pod.cluster, namespace: pod.namespace, ...pod.workload })),
  );
  const samples = await collectHighestLimits(
    query,
    suspects.map(({ name }) => name),
  );
  const highest = new Map(samples.map((sample) => [podKey(sample, query.scope.labels.ksm), sample.value]));
  return new Set(
    suspects
      .filter((pod) => exceeds(pod, highest.get(joinKey(pod.cluster, pod.namespace, pod.name))))
      .map(ownerText),
  );
}
