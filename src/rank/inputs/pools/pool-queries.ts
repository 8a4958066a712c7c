/**
 * The queries about pools. Their series keep the node's name, so that nodes that are gone count too.
 *
 * Requests include sidecars and init containers. Past overhead and pod-level resources count only if kube-scheduler's
 * `/metrics/resources` is scraped.
 */
import { groupBy, labelList, maxBy, overRange, sumBy, withLabel } from '../../../base/prometheus/promql.ts';
import { nodeUsageQueries } from '../catalogue/node-peaks.ts';
import { narrow, type QueryScope, series } from '../queries/scope.ts';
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
  // VictoriaMetrics fills the gaps of a series from any match, so the resource must match too.
  const ofResource = labelList([...ofPod, 'resource', container]);
  const ofInit = maxBy([ofResource, 'alone'], `${alone} or on (${ofResource}) ${init}`);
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

const summedResources = 'resource!~".*storage|hugepages.*"';

/** Sums the requests on each node. The resource `pods` counts the pods. */
export function containerRequests(
  scope: QueryScope,
  onNodes = scope,
  ofPods: readonly string[] = [],
): string {
  const { cluster, node, namespace, pod, uid } = scope.labels.ksm;
  const { amounts, listed, unlessEnded } = heldRequests(scope, onNodes, summedResources, ofPods);
  const pods = `label_replace(${groupBy([cluster, namespace, pod, uid, node], listed)}, "resource", "pods", "", "")`;
  return sumBy([cluster, node, 'resource'], `(${amounts} or ${pods}) ${unlessEnded}`);
}

/** Is 1 while a pod holds its requests on a node. A pod may have several series, because grouping them at each step costs much. */
export function holdingPodsQuery(scope: QueryScope): string {
  const { listed, unlessEnded } = heldRequests(scope, scope, summedResources);
  // The value of an info series may be NaN.
  return `((${listed} ${unlessEnded}) != bool 0)`;
}

/** Counts the samples that list each pod, also while it has no node. @param steps the range and step of a subquery. */
export function listingsQuery(scope: QueryScope, steps: string): string {
  const { cluster, node, namespace, pod, uid } = scope.labels.ksm;
  const counts = `count_over_time(${series(scope, 'kube_pod_info')}[${steps}])`;
  return sumBy([cluster, namespace, pod, uid, node], counts);
}

export type RequestPart = 'main' | 'main_total' | 'init' | 'init_total' | 'sidecar_total';

/**
 * Returns the highest requests of each pod's containers together, and of each init container. Each has a total of its samples,
 * which shows whether it ever differed. The label `request_part` has the kind of each row.
 */
export function requestPartsQuery(scope: QueryScope, steps: string): string {
  const { cluster, node, namespace, pod, uid, container } = scope.labels.ksm;
  const onNode = [cluster, namespace, pod, uid, node, 'resource'];
  const ofInit = [cluster, namespace, pod, uid, container, 'resource'];
  const main = series(scope, 'kube_pod_container_resource_requests', summedResources, `${node}!=""`);
  const init = series(scope, 'kube_pod_init_container_resource_requests', summedResources);
  const isSidecar = series(scope, 'kube_pod_init_container_info', 'restart_policy="Always"');
  const parts: Record<RequestPart, string> = {
    sidecar_total: sumBy(ofInit, `count_over_time(${isSidecar}[${steps}])`),
    init: maxBy(ofInit, overRange(init, steps)),
    init_total: sumBy(ofInit, `sum_over_time(${init}[${steps}])`),
    main: sumBy(onNode, maxBy([...onNode, container], overRange(main, steps))),
    main_total: sumBy(onNode, `sum_over_time(${main}[${steps}])`),
  };
  return Object.entries(parts)
    .map(([part, query]) => withLabel('request_part', part, query))
    .join(' or ');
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

/** Only kube-scheduler knows overhead and pod-level resources, so the higher of this sum and `containerRequests` counts. */
export function schedulerRequests(onNodes: QueryScope): string {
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
