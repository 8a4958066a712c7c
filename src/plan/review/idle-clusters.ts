/**
 * A cluster may deploy a workload's file although no review has the workload there, as for a monthly job or a deleted release. Only
 * its peaks are known, and a cut must not go below them.
 */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import type { ContainerSizing } from '../../explain/sizing/container-sizing.ts';
import { ownParts } from './namesakes.ts';
import type { ReviewPatch } from './patch-plan.ts';

export interface OtherCluster {
  readonly cluster: string;
  /** The highest bytes by the container's name. */
  readonly peaks: ReadonlyMap<string, number>;
}

/** The containers that get a lower request or limit. */
export function loweredParts({ own }: ReviewPatch): readonly ContainerSizing[] {
  return own.filter(
    ({
      requestBytes = 0,
      recommendedRequestBytes = requestBytes,
      limitBytes = 0,
      recommendedLimitBytes = limitBytes,
    }) => recommendedRequestBytes < requestBytes || recommendedLimitBytes < limitBytes,
  );
}

/** Returns the reason against a change, if one of the clusters has used more than it leaves. */
export function idleClusterText(change: ReviewPatch, clusters: readonly OtherCluster[]): string | undefined {
  for (const { cluster, peaks } of clusters)
    for (const { name, recommendedRequestBytes = 0 } of loweredParts(change)) {
      const bytes = peakOf(name, change, peaks);
      if (bytes > recommendedRequestBytes)
        return `it needed ${formatMebibytes(bytes)} in ${cluster || '(unnamed)'}, which may run it again`;
    }
  return undefined;
}

/** A container without a peak may have had a name that none of today's has. */
function peakOf(name: string, { review }: ReviewPatch, peaks: OtherCluster['peaks']): number {
  if (review.podLevel) return peaks.values().reduce((sum, bytes) => sum + bytes, 0);
  const others = [...peaks].filter(([one]) => !ownParts(review).some((today) => today.name === one));
  return peaks.get(name) ?? Math.max(0, ...others.map(([, bytes]) => bytes));
}
