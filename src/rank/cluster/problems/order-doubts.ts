/** Signs in the series that the kubelet may rank a node's pods with other requests, each with its explanation. */
const requestDoubts = {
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

/**
 * Signs that the inputs are incomplete or contradict each other. A node with such a sign is never shown as fine, and gets no
 * advice about pods.
 */
export const inputDoubts = {
  pods_unlisted: 'the kubelet measures pods that kube-state-metrics does not list',
  node_differs: 'the kubelet and kube-state-metrics place a pod on different nodes',
  two_values: 'a pod has two different values of its usage, request or node',
  usage_missing: 'a running pod has no current sample of its memory usage',
  memory_unexplained: 'the cgroup of all pods uses much more memory than the pods that have series',
  clusters_mixed: 'the series of several clusters are mixed up',
  backend_warning: 'the backend added a warning to its answer, which may be partial',
} as const;

export type InputDoubt = keyof typeof inputDoubts;

export const orderDoubts = { ...inputDoubts, ...requestDoubts } as const;

export function hasInputDoubt({
  orderDoubts: doubts,
}: {
  readonly orderDoubts?: readonly OrderDoubt[] | undefined;
}): boolean {
  return doubts?.some((doubt) => doubt in inputDoubts) ?? false;
}

interface DoubtedNode {
  readonly cluster: string | undefined;
  readonly orderDoubts?: readonly OrderDoubt[] | undefined;
}

/** Whether a doubt concerns all series of a cluster, and so also its workloads that have no pod now. */
export function clusterDoubtLookup(
  nodes: readonly { readonly node: DoubtedNode }[],
): (cluster: string | undefined) => boolean {
  const nodesWith = (doubt: OrderDoubt): DoubtedNode[] =>
    nodes.flatMap(({ node }) => (node.orderDoubts?.includes(doubt) ? node : []));
  // A partial answer may be the reason why a cluster has no nodes.
  if (nodesWith('backend_warning').length > 0) return () => true;
  const mixed = new Set(nodesWith('clusters_mixed').map(({ cluster }) => cluster));
  return (cluster) => mixed.has(cluster);
}

export type OrderDoubt = keyof typeof orderDoubts;

export const orderDoubtKinds = Object.keys(orderDoubts) as readonly OrderDoubt[];

export const podSpecsRemedy = 'set --kubernetes.pod-specs=true to read the current requests from Kubernetes';

/** Undefined if nothing suggests that the order is wrong. */
export function orderWarning(doubts: readonly OrderDoubt[] = []): string | undefined {
  if (doubts.length === 0) return undefined;
  return `The eviction order is uncertain: ${doubts.map((doubt) => orderDoubts[doubt]).join('; ')}.`;
}
