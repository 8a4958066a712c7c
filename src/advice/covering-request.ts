/** The request that keeps pods within their request. */
import { ownerText, workloadText } from '../cluster/workload.ts';
import { withMargin } from '../ranking/recommendation.ts';
import type { RankedPod, Snapshot, WorkloadSummary } from '../ranking/snapshot.ts';

/**
 * The usage plus the margin, or the request recommended for the workload if that is higher. Without the margin, the pod would
 * soon exceed its request again.
 */
export function coveringRequest(
  usageBytes: number,
  summary: WorkloadSummary | undefined,
  margin: number,
): number {
  return Math.max(summary?.recommendedRequestBytes ?? 0, withMargin(usageBytes, margin));
}

export function coveringRequestOfPod(
  ranked: RankedPod,
  { nodes, workloads, requestMargin }: Snapshot,
): number {
  const key = ownerText(ranked.pod);
  const summary = workloads.find(({ workload }) => workloadText(workload) === key);
  // Replicas share one request. With history, the recommendation takes the others into account.
  const replicas =
    ranked.peak.group === undefined
      ? nodes.flatMap(({ pods }) => pods.filter(({ pod }) => ownerText(pod) === key))
      : [];
  const usageBytes = replicas.reduce((most, one) => Math.max(most, highestUsage(one)), highestUsage(ranked));
  return coveringRequest(usageBytes, summary, requestMargin);
}

export function highestUsage({ now, peak }: RankedPod): number {
  return Math.max(now.usageBytes ?? 0, peak.usageBytes ?? 0);
}
