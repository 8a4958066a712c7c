/** The annotations with which the owner of a pod or a node stops the cluster autoscaler and Karpenter from removing the node. */
import type { LabelMap } from './scheduling-rules.ts';

export function forbidsScaleDown(annotations: LabelMap = {}): boolean {
  return (
    annotations['cluster-autoscaler.kubernetes.io/safe-to-evict'] === 'false' ||
    annotations['cluster-autoscaler.kubernetes.io/scale-down-disabled'] === 'true' ||
    annotations['karpenter.sh/do-not-disrupt'] === 'true' ||
    annotations['karpenter.sh/do-not-evict'] === 'true'
  );
}
