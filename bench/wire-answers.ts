import { factCatalogue } from '../src/rank/inputs/facts/catalogue.ts';
import { mayNameReturn } from '../src/rank/inputs/queries/lifetimes.ts';
import { type BenchCluster, type BenchPod, usageBytesAt } from './cluster.ts';
import { ledgerSeries } from './wire-ledger.ts';
import { nodeRules } from './wire-node-rules.ts';
import { nodeWeekRows } from './wire-node-week.ts';
import type { Labels, Row, WireRule } from './wire-rule.ts';

export const usageMetric = 'pod_memory_working_set_bytes';

function perPod(labels: (pod: BenchPod) => Labels, value: (pod: BenchPod) => number = () => 1) {
  return function* rows({ pods }: BenchCluster): Generator<Row> {
    for (const pod of pods) yield [labels(pod), value(pod)];
  };
}

function perPodWhere(
  fits: (pod: BenchPod) => boolean,
  labels: (pod: BenchPod) => Labels,
  value: (pod: BenchPod) => number = () => 1,
) {
  return function* rows({ pods }: BenchCluster): Generator<Row> {
    for (const pod of pods) if (fits(pod)) yield [labels(pod), value(pod)];
  };
}

/** A share of the working set, so it changes between refreshes too. */
function usage(labels: (pod: BenchPod) => Labels, share = 1) {
  return function* rows({ pods }: BenchCluster, timeMs: number): Generator<Row> {
    for (const [i, pod] of pods.entries()) yield [labels(pod), share * usageBytesAt(pod, i, timeMs)];
  };
}

function limits(labels: (pod: BenchPod) => Labels): WireRule['rows'] {
  return perPodWhere(
    ({ requestBytes }) => requestBytes > 0,
    labels,
    ({ requestBytes, qosClass }) => (qosClass === 'Guaranteed' ? 1 : 2) * requestBytes,
  );
}

function* podsByPriority({ pods }: BenchCluster): Generator<Row> {
  const requesting = pods.filter(({ requestBytes }) => requestBytes > 0);
  for (const [priority, group] of Map.groupBy(requesting, (pod) => `${pod.priority}`)) {
    yield [{ priority }, group.length];
  }
}

const nameOf = ({ namespace, name }: BenchPod): Labels => ({ namespace, pod: name });
const identityOf = ({ namespace, name, uid }: BenchPod): Labels => ({ namespace, pod: name, uid });
const containerOf = (pod: BenchPod): Labels => ({ container: 'app', ...nameOf(pod) });
const creatorOf = ({ createdBy }: BenchPod): Labels => ({
  created_by_kind: createdBy.kind,
  created_by_name: createdBy.name,
});

const storedSigns = [
  'old_nodes',
  ...Object.values(factCatalogue).flatMap(({ needs }) => needs.map(({ metric }) => metric)),
];

/** The first match wins. Other queries get no series, as if nothing exported the metric. */
export const wireRules: readonly WireRule[] = [
  {
    matches: /, "sign", "/,
    rows: () => storedSigns.map((sign) => [{ sign }, 1]),
  },
  { matches: /kube_(pod|namespace)_labels/, rows: () => [] },
  { matches: /kube_storageclass_info/, rows: () => [[{ constraint: 'storage_class' }, 1]] },
  {
    matches: /^topk\(\d+, count by/,
    rows: perPodWhere(
      ({ hasSidecar }) => hasSidecar,
      nameOf,
      () => 2,
    ),
  },
  {
    matches: /container_memory_rss.*"lent"/,
    stored: {
      metric: 'container_memory_rss',
      behind: ([labels, score]) =>
        ['app', 'proxy'].map((container) => [{ container, ...labels }, -3 * score]),
    },
    rows: perPodWhere(
      ({ hasSidecar }) => hasSidecar,
      nameOf,
      ({ requestBytes }) => -requestBytes / 4,
    ),
  },
  // The audit finds no contradiction, and has one row for each kubelet.
  {
    matches: / or 0 \* group by /,
    rows: ({ nodes }) => nodes.map(({ name, ip }) => [{ instance: `${ip}:10250`, node: name }, 0]),
  },
  {
    matches: /exported_node|timestamp\(|^group\(max by |^group without | != min by |\bcluster_name\b/,
    rows: () => [],
  },
  ...nodeRules,
  { matches: /^max by .*kube_pod_container_resource_limits\{[^}]*pod=/, rows: limits(containerOf) },
  {
    matches: /^max by \(namespace, pod, container\) \(container_memory_working_set/,
    rows: usage(containerOf),
  },
  {
    matches: /container_memory_rss/,
    stored: { metric: 'container_memory_rss' },
    rows: usage(nameOf, 0.75),
  },
  {
    matches: /ephemeral_storage_pod_usage/,
    stored: { metric: 'ephemeral_storage_pod_usage' },
    rows: usage(
      ({ node, name, namespace }) => ({ node_name: node, pod_name: name, pod_namespace: namespace }),
      2,
    ),
  },
  {
    matches: /kube_pod_container_resource_requests.*ephemeral_storage/,
    stored: { metric: 'kube_pod_container_resource_requests', labels: { resource: 'ephemeral_storage' } },
    rows: perPodWhere(
      ({ qosClass }) => qosClass === 'Guaranteed',
      (pod) => ({ container: 'app', ...identityOf(pod) }),
      () => 2 ** 30,
    ),
  },
  {
    matches: /^count\(kube_pod_(created|container_status_running|resource_request)\b/,
    rows: ({ pods }) => [[{}, pods.length]],
  },
  {
    matches: /kube_pod_created.* and on .*created_by_kind!~/,
    rows: perPodWhere(
      ({ createdBy }) => mayNameReturn(createdBy.kind),
      identityOf,
      () => 1_600_000_000,
    ),
  },
  // Every pod has a node.
  { matches: /node=""\} offset /, rows: () => [] },
  // `unless`: every pod runs and has requests of its containers.
  {
    matches:
      /kube_pod_(created|start_time)|, id\)|id="\/"| unless |(?<!storage\|)hugepages|ephemeral_storage/,
    rows: () => [],
  },
  {
    matches: /by \(.*node.*kube_pod_info/,
    stored: { metric: 'kube_pod_info' },
    rows: perPod((pod) => ({
      ...creatorOf(pod),
      namespace: pod.namespace,
      node: pod.node,
      pod: pod.name,
      // Prometheus drops empty labels.
      ...(pod.priorityClass === '' ? {} : { priority_class: pod.priorityClass }),
      uid: pod.uid,
    })),
  },
  {
    matches: /kube_pod_status_phase/,
    stored: { metric: 'kube_pod_status_phase' },
    rows: perPod(({ uid }) => ({ phase: 'Running', uid })),
  },
  {
    matches: /kube_pod_status_qos_class/,
    stored: { metric: 'kube_pod_status_qos_class' },
    rows: perPod((pod) => ({ ...identityOf(pod), qos_class: pod.qosClass })),
  },
  { matches: new RegExp(usageMetric), stored: { metric: usageMetric }, rows: usage(nameOf) },
  { matches: /^count by \(priority\)/, rows: podsByPriority },
  {
    matches: /kube_pod_resource_request/,
    stored: { metric: 'kube_pod_resource_request', labels: { resource: 'memory' } },
    rows: perPodWhere(
      ({ requestBytes }) => requestBytes > 0,
      (pod) => ({ ...nameOf(pod), priority: `${pod.priority}` }),
      ({ requestBytes }) => requestBytes,
    ),
  },
  {
    matches: /kube_pod_container_resource_requests\{[^}]*resource(="cpu"|!~"memory)/,
    stored: { metric: 'kube_pod_container_resource_requests', labels: { container: 'app', resource: 'cpu' } },
    rows: perPodWhere(
      ({ requestBytes }) => requestBytes > 0,
      identityOf,
      () => 0.25,
    ),
  },
  {
    matches: /kube_pod_container_resource_requests/,
    stored: {
      metric: 'kube_pod_container_resource_requests',
      labels: { container: 'app', resource: 'memory' },
    },
    rows: perPodWhere(
      ({ requestBytes }) => requestBytes > 0,
      identityOf,
      ({ requestBytes }) => requestBytes,
    ),
  },
  {
    matches: /kube_pod_init_container_resource_requests/,
    stored: { metric: 'kube_pod_init_container_resource_requests', labels: { resource: 'memory' } },
    rows: perPodWhere(
      ({ hasInitContainer }) => hasInitContainer,
      (pod) => ({ container: 'migrate', ...identityOf(pod) }),
      () => 2 ** 26,
    ),
  },
  {
    matches: /kube_pod_init_container_info/,
    stored: { metric: 'kube_pod_init_container_info', labels: { restart_policy: 'Always' } },
    rows: perPodWhere(
      ({ hasSidecar }) => hasSidecar,
      (pod) => ({ container: 'proxy', ...identityOf(pod) }),
    ),
  },
  {
    matches: /kube_pod_owner/,
    stored: { metric: 'kube_pod_owner', labels: { owner_kind: 'Node' } },
    rows: perPodWhere(({ isStatic }) => isStatic, identityOf),
  },
  {
    matches: /kube_replicaset_owner/,
    stored: { metric: 'kube_replicaset_owner', labels: { owner_is_controller: 'true' } },
    rows: replicaSetOwners,
  },
];

/** The rule that answers a query, if any. */
export function ruleFor(query: string): WireRule | undefined {
  return wireRules.find(({ matches }) => matches.test(query));
}

function* replicaSetOwners({ replicaSets }: BenchCluster): Generator<Row> {
  for (const { namespace, name, deployment } of replicaSets) {
    yield [{ namespace, owner_kind: 'Deployment', owner_name: deployment, replicaset: name }, 1];
  }
}

const stats = '"stats":{"timings":{},"samples":{"totalQueryableSamples":0,"peakSamples":0}}';

// The body of an instant query's answer as Prometheus writes it (`web/api/v1/api.go`): these, with rows in between.
export const vectorHead = '{"status":"success","data":{"resultType":"vector","result":[';
export const vectorTail = `],${stats}}}`;

/** In pieces. @param separator before the first row. */
export function* vectorRows(rows: Iterable<Row>, timeMs: number, separator = ''): Generator<string> {
  let text = '';
  let before = separator;
  for (const [labels, value] of rows) {
    text += `${before}{"metric":${JSON.stringify(labels)},"value":[${timeMs / 1000},"${value}"]}`;
    before = ',';
    if (text.length > pieceLength) {
      yield text;
      text = '';
    }
  }
  yield text;
}

/** The body of a range query's answer. Only the ledger's queries have series. */
export function* matrixBody(
  query: string,
  cluster: BenchCluster,
  { startMs, endMs, stepMs }: { readonly startMs: number; readonly endMs: number; readonly stepMs: number },
): Generator<string> {
  const timesMs = Array.from({ length: (endMs - startMs) / stepMs + 1 }, (_, i) => startMs + i * stepMs);
  let text = '{"status":"success","data":{"resultType":"matrix","result":[';
  const between = '"],';
  const starts = timesMs.map((timeMs) => `${between}[${timeMs / 1000},"`);
  let separator = '';
  const series =
    ledgerSeries(query, cluster) ??
    Array.from(nodeWeekRows(query, cluster, endMs), ([labels, value]) => [labels, () => value] as const);
  for (const [labels, valueAt] of series) {
    let points = '';
    for (let i = 0; i < starts.length; i++) {
      const value = valueAt(timesMs[i] as number);
      if (value !== undefined) points += `${starts[i]}${value}`;
    }
    if (points === '') continue;
    text += `${separator}{"metric":${JSON.stringify(labels)},"values":[${points.slice(between.length)}"]]}`;
    separator = ',';
    if (text.length > pieceLength) {
      yield text;
      text = '';
    }
  }
  yield `${text}],${stats}}}`;
}

const pieceLength = 1 << 16;
