import type { RankedPod } from '../../rank/ranking/ranked-node.ts';
import type { Needs, Source } from '../source.ts';

/**
 * A running cluster is first read only for the node of a pod. If the pod needs a higher request, all nodes of its namespace
 * are read, because the request must cover its replicas too. Undefined if that is unnecessary.
 */
export function replicaNeeds({ pod, now }: RankedPod, source: Source): Needs | undefined {
  const isNeeded = source.kind === 'live' && now.group === 'exceeds_request' && pod.workload.kind !== 'Pod';
  return isNeeded ? { scope: { pod: `${pod.namespace}/` } } : undefined;
}
