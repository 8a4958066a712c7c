import type { QueryScope } from '../queries/scope.ts';
import { exportedName } from '../workloads/pod-labels.ts';

// cspell:ignore nodepool nodegroup eksctl agentpool kops instancegroup
export const karpenterLabel = 'karpenter.sh/nodepool';

/** The labels that name a pool, in order of preference: those of Karpenter, EKS, eksctl, GKE, AKS and kOps. */
export const usualPoolLabels: readonly string[] = [
  karpenterLabel,
  'eks.amazonaws.com/nodegroup',
  'alpha.eksctl.io/nodegroup-name',
  'cloud.google.com/gke-nodepool',
  'kubernetes.azure.com/agentpool',
  'agentpool',
  'kops.k8s.io/instancegroup',
];

/** Returns the labels that may name a pool, as kube-state-metrics exports them, in order of preference. */
export function poolLabelsOf({ poolLabel }: QueryScope): readonly string[] {
  return [...new Set([poolLabel ?? [], usualPoolLabels].flat().map(exportedName))];
}
