/** The annotations with which the owner of a pod or a node tells the cluster autoscaler and Karpenter whether they may remove the node. */
import type { LabelMap } from './scheduling-rules.ts';

export function forbidsScaleDown(annotations: LabelMap = {}): boolean {
  return (
    annotations['cluster-autoscaler.kubernetes.io/safe-to-evict'] === 'false' ||
    annotations['cluster-autoscaler.kubernetes.io/scale-down-disabled'] === 'true' ||
    annotations['karpenter.sh/do-not-disrupt'] === 'true' ||
    annotations['karpenter.sh/do-not-evict'] === 'true'
  );
}

/** Returns true if a pod's annotations say that this `hostPath` or `emptyDir` volume may be lost. */
export function isDisposable(volume: string, annotations: LabelMap): boolean {
  const listed =
    annotations['cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes']?.split(',') ?? [];
  return annotations['cluster-autoscaler.kubernetes.io/safe-to-evict'] === 'true' || listed.includes(volume);
}
