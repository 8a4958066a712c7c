/** Signs in the series that the kubelet may rank a node's pods with other requests, each with its explanation. */
export const orderDoubts = {
  pod_level_resources: 'a pod has pod-level resources, which kube-state-metrics does not export',
  sidecar_order: 'a request depends on the order of init containers, which no metric shows',
  request_above_allocatable: 'a pod requests more than the allocatable memory, as after an infeasible resize',
  requests_above_allocatable:
    'the running pods together request more than the allocatable memory, as during a deferred resize',
  scheduler_differs:
    'kube-scheduler and kube-state-metrics report different requests, as with pod-level resources',
  limit_differs:
    "the limit of a pod's cgroup is not that of its containers, as with pod-level resources or a pending resize",
} as const;

export type OrderDoubt = keyof typeof orderDoubts;

export const orderDoubtKinds = Object.keys(orderDoubts) as readonly OrderDoubt[];

export const podSpecsRemedy = 'set --kubernetes.pod-specs=true to read the current requests from Kubernetes';

/** Undefined if nothing suggests that the order is wrong. */
export function orderWarning(doubts: readonly OrderDoubt[] = []): string | undefined {
  if (doubts.length === 0) return undefined;
  return `The eviction order is uncertain: ${doubts.map((doubt) => orderDoubts[doubt]).join('; ')}.`;
}
