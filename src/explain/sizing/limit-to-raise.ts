import type { SizingFacts } from '../../rank/cluster/workloads/workload-figures.ts';
import { roundUp } from './memory-amount.ts';

interface LimitFacts extends Pick<SizingFacts, 'requestBytes' | 'limitBytes' | 'initNeedBytes'> {
  readonly recommendedRequestBytes: number | undefined;
}

/** The memory limit of one pod, if the recommended request is known to be above it. Kubernetes rejects such a request. */
export function limitToRaise(facts: LimitFacts): number | undefined {
  const { recommendedRequestBytes, limitBytes, requestBytes = 0, initNeedBytes = 0 } = facts;
  if (recommendedRequestBytes === undefined || limitBytes === undefined) return undefined;
  // Init containers and overhead count toward the request of a pod, but not toward this limit.
  const allowedBytes = Math.max(limitBytes, requestBytes, roundUp(initNeedBytes));
  return recommendedRequestBytes > allowedBytes ? limitBytes : undefined;
}
