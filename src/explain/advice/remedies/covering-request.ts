/** The request that keeps pods within their request. Every command gets it from here. */

import type { OwnedPod } from '../../../rank/cluster/pods/pod.ts';
import { ownerKeyText, workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { RankedPod } from '../../../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { workloadsNamedLike } from '../../../rank/ranking/workload-index.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import type { Margin } from '../../sizing/margin.ts';
import { withMargin } from '../../sizing/margin.ts';

export interface KnownWorkload {
  readonly summary: WorkloadSummary | undefined;
  readonly replicas: readonly RankedPod[];
}

/** The request that covers a usage plus the margin. If the limit covers the usage, the request is capped at that limit. */
export function coveringRequest(usageBytes: number, workload: KnownWorkload, margin: Margin): number {
  const wantedBytes = wantedRequest(usageBytes, workload, margin);
  const { limitBytes = Number.POSITIVE_INFINITY, requestBytes = 0 } = workload.summary ?? {};
  return limitBytes >= Math.max(usageBytes, requestBytes) ? Math.min(wantedBytes, limitBytes) : wantedBytes;
}

/**
 * The request recommended for the workload, if it covers the usage. Otherwise the highest usage of any replica plus the
 * margin, because replicas share one request. During a rollout, it is never below the request of another replica.
 */
function wantedRequest(usageBytes: number, { summary, replicas }: KnownWorkload, margin: Margin): number {
  const { recommendedRequestBytes: recommended, requestBytes = 0, peakBytes = 0 } = summary ?? {};
  if (recommended !== undefined && recommended >= usageBytes) return Math.max(recommended, requestBytes);
  const mostBytes = replicas.reduce((most, one) => Math.max(most, highestUsage(one)), usageBytes);
  return Math.max(withMargin(Math.max(mostBytes, peakBytes), margin, summary?.hourly), requestBytes);
}

export function coveringRequestOfPod(ranked: RankedPod, snapshot: Snapshot): number {
  return coveringRequest(highestUsage(ranked), workloadOfPod(ranked, snapshot), snapshot.requestMargin);
}

export function workloadOfPod(ranked: RankedPod, snapshot: Snapshot): KnownWorkload {
  // The other static pods of its node have the same owner, but are no replicas.
  if (ranked.pod.isStatic) return { summary: undefined, replicas: [ranked] };
  const key = ownerKeyText(ranked.pod);
  // Names are compared first, which is much faster on a large cluster.
  const isReplica = ({ pod }: RankedPod): boolean =>
    pod.workload.name === ranked.pod.workload.name && ownerKeyText(pod) === key;
  return {
    summary: summaryOfPod(ranked, snapshot),
    replicas: snapshot.nodes.flatMap(({ pods }) => pods.filter(isReplica)),
  };
}

export function summaryOfPod(
  { pod }: { readonly pod: OwnedPod },
  { workloads }: Snapshot,
): WorkloadSummary | undefined {
  const key = ownerKeyText(pod);
  return workloadsNamedLike(pod.workload.name, { workloads }).find(
    ({ workload }) => workloadKeyText(workload) === key,
  );
}

export function highestUsage({ now, peak }: RankedPod): number {
  return Math.max(now.usageBytes ?? 0, peak.usageBytes ?? 0);
}
