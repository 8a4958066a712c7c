/**
 * The queries about pools. Their series keep the node's name, so that nodes that are gone count too.
 *
 * Requests include sidecars and init containers. Past overhead and pod-level resources count only if kube-scheduler's
 * `/metrics/resources` is scraped.
 */
import { groupBy, labelList, maxBy, overRange, sumBy } from '../../../base/prometheus/promql.ts';
import { nodeUsageQueries } from '../catalogue/node-peaks.ts';
import { type Exporter, narrow, type QueryScope, series } from '../queries/scope.ts';
import { containerSeries } from '../queries/usage-sources.ts';
import { withWorkloadLabels } from '../workloads/role-inputs.ts';

export type TraitKind = 'capacity' | 'info' | 'labels' | 'role' | 'taint';

/**
 * Selects the traits that decide each node's pool, over a range. The label `trait` has the kind of each row.
 * @param labels the node labels to read, as kube-state-metrics names them.
 */
export function traitsQuery(scope: QueryScope, labels: readonly string[], range: string): string {
  const { cluster, node } = scope.labels.ksm;
  const part = (kind: TraitKind, by: readonly string[], metric: string, ...matchers: string[]): string => {
    const rows = (kind === 'capacity' ? maxBy : groupBy)(
      [cluster, node, ...by],
      overRange(series(scope, metric, ...matchers), range),
    );
    return `label_replace(${rows}, "trait", "${kind}", "", "")`;
  };
  return [
    part('capacity', [], 'kube_node_status_capacity', 'resource="memory"'),
    part('info', ['internal_ip', 'os_image', 'provider_id'], 'kube_node_info'),
    part('labels', labels, 'kube_node_labels'),
    part('role', ['role'], 'kube_node_role'),
    part('taint', ['key', 'value', 'effect'], 'kube_node_spec_taint'),
  ].join(' or ');
}

export function allocatableQuery(scope: QueryScope, range?: string): string {
  const { cluster, node } = scope.labels.ksm;
  return maxBy(
    [cluster, node],
    overRange(series(scope, 'kube_node_status_allocatable', 'resource="memory"'), range),
  );
}

interface NodeRequestSource {
  readonly exporter: Exporter;
  /** @param onNodes the scope, perhaps narrowed to some nodes. */
  query(scope: QueryScope, onNodes: QueryScope): string;
}

/** The parts of a query for the requests that pods hold on their nodes. */
interface HeldRequests {
  /** A pod holds the sum of its containers and sidecars, or the request of its largest init container. */
  readonly amounts: string;
  /** This selector has the pods that are on a node. */
  readonly listed: string;
  /** This clause drops the pods that have finished or were deleted. */
  readonly unlessEnded: string;
}

/** @param ofPods matchers that select pods. They may use only labels that every series of a pod has. */
function heldRequests(
  scope: QueryScope,
  onNodes: QueryScope,
  resources: string,
  ofPods: readonly string[] = [],
): HeldRequests {
  const { cluster, node, namespace, pod, uid, container } = scope.labels.ksm;
  const ofPod = [cluster, namespace, pod, uid];
  const ofAmount = [...ofPod, node, 'resource'];
  const main = series(onNodes, 'kube_pod_container_resource_requests', resources, `${node}!=""`, ...ofPods);
  const listed = series(onNodes, 'kube_pod_info', `${node}!=""`, ...ofPods);
  // Since kube-state-metrics 2.21, these series lack the node, or a chart fills in the exporter's own.
  const init = series(scope, 'kube_pod_init_container_resource_requests', resources, ...ofPods);
  const isSidecar = series(scope, 'kube_pod_init_container_info', 'restart_policy="Always"', ...ofPods);
  // Sidecars add to the containers. Each other init container runs alone, so it gets a sum of its own.
  const onContainer = `on (${labelList([...ofPod, container])})`;
  const alone = `label_replace(${init} unless ${onContainer} ${isSidecar}, "alone", "$1", "${container}", "(.+)")`;
  const ofInit = maxBy([...ofPod, 'resource', container, 'alone'], `${alone} or ${onContainer} ${init}`);
  // Without uids, a pod that returns under its name is briefly on two nodes, which would fail the join.
  const onPod = `on (${labelList(ofPod)})`;
  const placed = `${ofInit} * ${onPod} group_left (${node}) topk by (${labelList(ofPod)}) (1, ${listed} and ${onPod} ${init})`;
  const sums = sumBy([...ofAmount, 'alone'], `${maxBy([...ofAmount, container], main)} or ${placed}`);
  const hasFinished = `${series(scope, 'kube_pod_status_phase', 'phase=~"Succeeded|Failed"', ...ofPods)} == 1`;
  // A store without staleness markers still returns a deleted pod, but that pod has missed the last scrape of its node.
  const isScraped = `count_over_time(${series(onNodes, 'kube_node_info')}[2m]) > 1`;
  const isDeleted = `${listed} unless on (${labelList(ofPod)}) ${overRange(listed, '1m')} and on (${labelList([cluster, node])}) ${isScraped}`;
  return {
    amounts: maxBy(ofAmount, sums),
    listed,
    unlessEnded: `unless on (${labelList(ofPod)}) (${hasFinished} or (${isDeleted}))`,
  };
}

/** Sums the requests on each node. The resource `pods` counts the pods. */
function containerRequests(scope: QueryScope, onNodes: QueryScope): string {
  const { cluster, node, namespace, pod, uid } = scope.labels.ksm;
  const { amounts, listed, unlessEnded } = heldRequests(scope, onNodes, 'resource!~".*storage|hugepages.*"');
  const pods = `label_replace(${groupBy([cluster, namespace, pod, uid, node], listed)}, "resource", "pods", "", "")`;
  return sumBy([cluster, node, 'resource'], `(${amounts} or ${pods}) ${unlessEnded}`);
}

/** Returns the memory request of each matching pod, with its node and controller. A pod without a request has 0. */
export function podRequestsQuery(scope: QueryScope, ofPods: readonly string[]): string {
  const { cluster, node, namespace, pod, uid } = scope.labels.ksm;
  const onNode = labelList([cluster, namespace, pod, uid, node]);
  const { amounts, listed, unlessEnded } = heldRequests(scope, scope, 'resource="memory"', ofPods);
  const pods = groupBy([onNode, 'created_by_kind', 'created_by_name'], listed);
  const requests = `(${pods} * on (${onNode}) group_left () ${amounts} or 0 * ${pods}) ${unlessEnded}`;
  return withWorkloadLabels(narrow(scope, ofPods), `(${requests})`);
}

/**
 * The memory requests of pods that have had no node for ten minutes, which is longer than an autoscaler needs to add one. A pod
 * without a request has 0.
 */
export function waitingQuery(scope: QueryScope): string {
  const { cluster, node, namespace, pod, uid, container } = scope.labels.ksm;
  const ofPod = [cluster, namespace, pod, uid];
  const requests = series(scope, 'kube_pod_container_resource_requests', 'resource="memory"', `${node}=""`);
  const isPending = `${series(scope, 'kube_pod_status_phase', 'phase="Pending"')} == 1`;
  const and = `and on (${labelList(ofPod)})`;
  const listed = series(scope, 'kube_pod_info', `${node}=""`);
  const amounts = `${sumBy(ofPod, maxBy([...ofPod, container], requests))} or 0 * ${groupBy(ofPod, listed)}`;
  return `(${amounts}) ${and} (${requests} offset 10m or ${listed} offset 10m) ${and} ${isPending}`;
}

function schedulerRequests(_scope: QueryScope, onNodes: QueryScope): string {
  const { cluster, node, namespace, pod } = onNodes.labels.scheduler;
  const pods = series(
    onNodes,
    'kube_pod_resource_request',
    'resource="memory"',
    `${node}!=""`,
    pod === 'pod' ? 'exported_pod=""' : '',
  );
  return sumBy([cluster, node, 'resource'], maxBy([cluster, node, namespace, pod, 'resource'], pods));
}

/**
 * The sources of the requests on each node. The higher sum counts, because only kube-scheduler knows overhead and pod-level
 * resources.
 */
export const nodeRequestSources: readonly NodeRequestSource[] = [
  { exporter: 'ksm', query: containerRequests },
  { exporter: 'scheduler', query: schedulerRequests },
];

export function hostsQuery(scope: QueryScope, range: string): string {
  return groupBy(
    [scope.labels.cadvisor.cluster, 'instance', 'nodename'],
    overRange(series(scope, 'node_uname_info'), range),
  );
}

interface NodeUsageSource {
  readonly query: string;
  /** What the query measures. `node` includes system services, and `containers` reads a series for each container. */
  readonly of: 'pods' | 'node' | 'containers';
}

/** In order of preference. */
export function nodeUsageSources(scope: QueryScope): readonly NodeUsageSource[] {
  const { podsWorkingSetBytes, workingSetBytes } = nodeUsageQueries(scope);
  const { cluster, node, namespace, pod, container } = scope.labels.cadvisor;
  const ofNode = [...new Set([cluster, node, 'instance'])];
  return [
    ...(podsWorkingSetBytes?.queries ?? []).map((query) => ({ query, of: 'pods' as const })),
    ...(workingSetBytes?.queries ?? []).map((query) => ({ query, of: 'node' as const })),
    {
      query: sumBy(ofNode, maxBy([...ofNode, namespace, pod, container], containerSeries(scope))),
      of: 'containers',
    },
  ];
}
