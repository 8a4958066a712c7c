import { countedPods, isIdleAllDay, totaledBytes } from '../../explain/sizing/counted-pods.ts';
import { limitToRaise } from '../../explain/sizing/limit-to-raise.ts';
import type { WorkloadAmounts } from './totals.ts';
import type { SizedWorkload } from './workload-sizing.ts';

/** The requests are summed pod by pod, because they differ during a rollout. */
export function amountsOf(sized: SizedWorkload): WorkloadAmounts {
  const { replicas, pods, effect, requestBytes = 0 } = sized;
  const requestedBytes = sumIfKnown(pods.map(({ pod }) => pod.requestBytes));
  const absentPods = isIdleAllDay(sized) ? 0 : countedPods(sized) - replicas;
  return {
    replicas,
    requestedBytes,
    dailyRequestedBytes:
      requestedBytes === undefined ? undefined : requestedBytes + absentPods * requestBytes,
    changeBytes: effect && totaledBytes({ ...effect, isIdleAllDay: isIdleAllDay(sized) }),
  };
}

/** Returns the limit that the recommendation exceeds. For a pod with sidecars, that is the sum of its containers' limits. */
export function limitToRaiseOf(sized: SizedWorkload): number | undefined {
  const limits = sized.containers.map(({ limitBytes }) => limitBytes);
  return limitToRaise({
    ...sized,
    recommendedRequestBytes: sized.recommendation.requestBytes,
    limitBytes: sized.limitBytes ?? (limits.length === 0 ? undefined : sumIfKnown(limits)),
  });
}

function sumIfKnown(parts: readonly (number | undefined)[]): number | undefined {
  return parts.every((part) => part !== undefined) ? parts.reduce((sum, part) => sum + part, 0) : undefined;
}

/** The highest usage that a lower request covers, in the window and in the weeks before it. */
export function coveredPeakOf({ hourly, lookBack }: Pick<SizedWorkload, 'hourly' | 'lookBack'>): number {
  return Math.max(hourly?.peakBytes ?? 0, lookBack?.peakBytes ?? 0);
}
