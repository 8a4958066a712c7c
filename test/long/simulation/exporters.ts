/** The truth as kube-state-metrics, cAdvisor and the kubelets expose it. To add a series, add a row. */
import { hashOf, hexOf } from '../../../demo/cluster/random.ts';
import { gi } from '../../../demo/cluster/units.ts';
import { ownerOf } from './controllers.ts';
import type { TargetName } from './faults.ts';
import { qosClassOf } from './true-standing.ts';
import {
  type Cluster,
  type Container,
  capacityAt,
  containerUsageAt,
  evictionsOf,
  highWaterOf,
  isDuring,
  isUp,
  lastingContainers,
  limitAt,
  type Node,
  namespace,
  nodeUsageAt,
  type Period,
  type Pod,
  podsOf,
  podsUsageAt,
  runOf,
  sizeAt,
  sum,
  usageAt,
} from './truth.ts';

type Labels = Readonly<Record<string, string>>;

export interface Exposed extends Period {
  readonly labels: Labels;
  valueAt(atMs: number): number;
}

export interface Target extends Period {
  readonly name: TargetName;
  readonly labels: Labels;
  /** cAdvisor's samples have their own timestamps, so its series end without a staleness marker. */
  readonly marksEnds: boolean;
  readonly series: readonly Exposed[];
  isUp(atMs: number): boolean;
}

const always: Period = { fromMs: -Infinity, untilMs: Infinity };

/** Returns a function that makes the series of one object. */
export function seriesOf({ fromMs, untilMs }: Period, shared: Labels) {
  return (metric: string, labels: Labels = {}, valueAt: Exposed['valueAt'] = () => 1): Exposed => ({
    fromMs,
    untilMs,
    labels: { __name__: metric, ...shared, ...labels },
    valueAt,
  });
}

const shardOf = (key: string): TargetName => `state-${hashOf(key) % 2}`;
export const stateTargetOf = ({ uid }: Pod): TargetName => shardOf(uid);
export const usageTargetOf = ({ node }: Pod): TargetName => `cadvisor-${node.name}`;

export function targetsOf(cluster: Cluster): Target[] {
  const pods = podsOf(cluster);
  const isStack = cluster.series === 'stack';
  const shards = ['state-0', 'state-1'].map((name, i) => ({
    ...always,
    name,
    labels: {
      job: 'kube-state-metrics',
      instance: `10.8.0.${i}:8080`,
      ...(isStack && monitorLabels('kube-state-metrics', name)),
    },
    marksEnds: true,
    isUp: () => true,
    series: [
      ...pods.filter((pod) => stateTargetOf(pod) === name).flatMap(podState),
      ...cluster.nodes.filter((node) => shardOf(node.name) === name).flatMap(nodeState),
      ...replicaSets(pods).filter(({ labels }) => shardOf(labels.replicaset ?? '') === name),
      ...(i === 0 ? oldCrash : policies(cluster)),
    ],
  }));
  const kubelets = cluster.nodes.flatMap((node) => {
    const own = pods.filter((pod) => pod.node === node);
    const target = (exporter: string, path: string, series: readonly Exposed[]): Target => ({
      fromMs: node.fromMs,
      untilMs: node.untilMs,
      name: `${exporter}-${node.name}`,
      labels: {
        job: 'kubelet',
        instance: `${node.ip}:10250`,
        node: node.name,
        metrics_path: path,
        ...(isStack && { namespace: 'kube-system', service: 'kubelet' }),
      },
      marksEnds: exporter !== 'cadvisor',
      isUp: (atMs) => isUp(node, atMs),
      series,
    });
    const host = {
      ...target('host', '/metrics', hostUsage(node, own)),
      labels: {
        job: 'node-exporter',
        instance: `${node.ip}:9100`,
        ...monitorLabels('node-exporter', node.name),
      },
    };
    return [
      ...(isStack ? [host] : []),
      target('kubelet', '/metrics', kubeletSeries(node, own)),
      target('cadvisor', '/metrics/cadvisor', [
        ...(isStack ? [] : nodeUsage(node, own)),
        ...own.flatMap((pod) => podUsage(pod, cluster)),
      ]),
    ];
  });
  return [...shards, ...kubelets].map((one) => ({
    ...one,
    labels: { ...one.labels, ...(cluster.name && { cluster: cluster.name }) },
  }));
}

/** A ServiceMonitor adds these to the series that lack them. */
function monitorLabels(exporter: string, suffix: string): Labels {
  return { namespace: 'monitoring', service: exporter, container: exporter, pod: `${exporter}-${suffix}` };
}

function policies({ leastRequestBytes, workloads }: Cluster): Exposed[] {
  if (leastRequestBytes === undefined) return [];
  const row = seriesOf(always, { namespace });
  const floor = { limitrange: 'floor', type: 'Container', constraint: 'min', resource: 'memory' };
  return [
    row('kube_limitrange', floor, () => leastRequestBytes),
    ...workloads
      .filter(({ hasOperator }) => hasOperator)
      .map(({ name }) =>
        row('kube_deployment_owner', { deployment: name, owner_kind: 'Database', owner_name: name }),
      ),
  ];
}

const crashed = seriesOf(always, { namespace: 'other', pod: 'old', uid: 'old', container: 'app' });
/** Every real cluster has one. Without it, evictrank can't know whether termination reasons are exported. */
const oldCrash = [
  crashed('kube_pod_container_status_restarts_total'),
  crashed('kube_pod_container_status_last_terminated_reason', { reason: 'Error' }),
];

const memory = { resource: 'memory', unit: 'byte' };
const cpu = { resource: 'cpu', unit: 'core' };

function podState(pod: Pod): Exposed[] {
  const identity = { namespace, pod: pod.name, uid: pod.uid };
  const row = seriesOf(pod, identity);
  const owner = ownerOf(pod.workload, pod.revision);
  return [
    row('kube_pod_info', {
      node: pod.node.name,
      created_by_kind: owner.kind,
      created_by_name: owner.name,
      priority_class: pod.workload.priorityClass ?? '',
    }),
    row('kube_pod_owner', { owner_kind: owner.kind, owner_name: owner.name, owner_is_controller: 'true' }),
    row('kube_pod_created', {}, () => Math.floor(pod.fromMs / 1000)),
    row('kube_pod_status_qos_class', { qos_class: qosClassOf(pod) }),
    row('kube_pod_status_phase', { phase: 'Running' }, (atMs) => Number(atMs < pod.evictedMs)),
    row('kube_pod_status_phase', { phase: 'Failed' }, (atMs) => Number(atMs >= pod.evictedMs)),
    { ...row('kube_pod_status_reason', { reason: 'Evicted' }), fromMs: pod.evictedMs },
    ...pod.containers.flatMap((container) => containerState(pod, container, identity)),
  ];
}

function containerState(pod: Pod, container: Container, identity: Labels): Exposed[] {
  const { name, role, killsMs } = container;
  const row = seriesOf(pod, { ...identity, container: name });
  const family = role === 'main' ? 'kube_pod_container' : 'kube_pod_init_container';
  const node = pod.node.name;
  const requests = [
    row(`${family}_resource_requests`, { node, ...memory }, (atMs) => sizeAt(container, atMs).requestBytes),
    row(`${family}_resource_requests`, { node, ...cpu }, () => 0.1),
  ];
  const limit = row(
    `${family}_resource_limits`,
    { node, ...memory },
    (atMs) => sizeAt(container, atMs).limitBytes ?? 0,
  );
  return [
    ...runsOf(pod, container).map(({ id, image, ...run }) => ({
      ...row(`${family}_info`, {
        image,
        image_spec: image,
        container_id: `containerd://${id}`,
        restart_policy: role === 'sidecar' ? 'Always' : '',
      }),
      ...run,
    })),
    ...(container.requestBytes === 0 ? [] : requests),
    ...(qosClassOf(pod) === 'Guaranteed'
      ? [row(`${family}_resource_limits`, { node, ...cpu }, () => 0.1)]
      : []),
    ...(container.limitBytes === undefined ? [] : [limit]),
    row(`${family}_status_running`, {}, (atMs) => Number(role !== 'init' && atMs < pod.evictedMs)),
    row(`${family}_status_restarts_total`, {}, (atMs) => killsMs.filter((killMs) => killMs <= atMs).length),
    {
      ...row(`${family}_status_last_terminated_reason`, { reason: 'OOMKilled' }),
      fromMs: killsMs[0] ?? Infinity,
    },
  ];
}

/** A container has another id after each restart. */
function runsOf(pod: Pod, { name, killsMs }: Container) {
  return [pod.fromMs, ...killsMs].map((fromMs, i) => ({
    fromMs,
    untilMs: killsMs[i] ?? pod.untilMs,
    id: hexOf(`${pod.uid}/${name}/${i}`, 64),
    image: `registry.example.com/${pod.workload.name}/${name}:${pod.revision.number}`,
  }));
}

/** Kubernetes keeps the ReplicaSets of earlier revisions. */
function replicaSets(pods: readonly Pod[]): Exposed[] {
  const firsts = pods.filter((pod) => pod === pods.find(({ revision }) => revision === pod.revision));
  return firsts
    .filter(({ workload }) => workload.kind === 'Deployment')
    .map(({ workload, revision, fromMs }) =>
      seriesOf({ fromMs, untilMs: Infinity }, { namespace })('kube_replicaset_owner', {
        replicaset: ownerOf(workload, revision).name,
        owner_kind: workload.kind,
        owner_name: workload.name,
        owner_is_controller: 'true',
      }),
    );
}

function nodeState(node: Node): Exposed[] {
  const row = seriesOf(node, { node: node.name });
  const condition = (name: string, status: string, holds: (atMs: number) => boolean): Exposed =>
    row('kube_node_status_condition', { condition: name, status }, (atMs) => Number(holds(atMs)));
  return [
    row('kube_node_info', { kubelet_version: 'v1.34.0', internal_ip: node.ip }),
    row('kube_node_status_capacity', memory, (atMs) => capacityAt(node, atMs)),
    row('kube_node_status_allocatable', memory, (atMs) => capacityAt(node, atMs) - gi(1)),
    row('kube_node_status_allocatable', cpu, () => 8),
    row('kube_node_status_allocatable', { resource: 'pods', unit: 'integer' }, () => 110),
    condition('Ready', 'true', (atMs) => isUp(node, atMs)),
    condition('Ready', 'unknown', (atMs) => !isUp(node, atMs)),
    condition('MemoryPressure', 'true', (atMs) => node.shortages.some((one) => isDuring(one, atMs))),
  ];
}

/** The counter of evictions appears with the first one after each start of the kubelet. */
function kubeletSeries(node: Node, pods: readonly Pod[]): Exposed[] {
  const counters = [node.fromMs, ...node.reboots.map(({ untilMs }) => untilMs)].map((fromMs, i) => {
    const run = { fromMs, untilMs: node.reboots[i]?.fromMs ?? node.untilMs };
    const timesMs = evictionsOf(pods)
      .map(({ atMs }) => atMs)
      .filter((atMs) => isDuring(run, atMs));
    const row = seriesOf({ ...run, fromMs: Math.min(...timesMs) }, { eviction_signal: 'memory.available' });
    return row('kubelet_evictions', {}, (atMs) => timesMs.filter((one) => one <= atMs).length);
  });
  return [seriesOf(node, {})('kubelet_node_name'), ...counters];
}

const workingSet = 'container_memory_working_set_bytes';

function nodeUsage(node: Node, pods: readonly Pod[]): Exposed[] {
  const row = seriesOf(node, {});
  return [
    row(workingSet, { id: '/' }, (atMs) => nodeUsageAt(pods, node, atMs)),
    row(workingSet, { id: '/kubepods.slice' }, (atMs) => podsUsageAt(pods, node, atMs)),
  ];
}

function hostUsage(node: Node, pods: readonly Pod[]): Exposed[] {
  const row = seriesOf(node, {});
  const fixed = { Cached: gi(1), Inactive_file: gi(1), Buffers: 0, SwapCached: 0 };
  return [
    row('node_uname_info', { nodename: node.name }),
    row('node_memory_AnonPages_bytes', {}, (atMs) => nodeUsageAt(pods, node, atMs)),
    ...Object.entries(fixed).map(([field, bytes]) => row(`node_memory_${field}_bytes`, {}, () => bytes)),
  ];
}

/** 0 unless every container has a limit. Init containers run next to the sidecars. */
function podLimitAt(pod: Pod, atMs: number): number {
  const of = (role: Container['role']): number[] =>
    pod.containers.filter((one) => one.role === role).map((one) => sizeAt(one, atMs).limitBytes ?? Infinity);
  const bytes = Math.max(limitAt(pod, atMs), sum(of('sidecar')) + Math.max(0, ...of('init')));
  return bytes === Infinity ? 0 : bytes;
}

/** Of a cgroup v2. */
function podUsage(pod: Pod, { series }: Cluster): Exposed[] {
  const qos = qosClassOf(pod).toLowerCase();
  const parent = qos === 'guaranteed' ? 'kubepods' : `kubepods-${qos}.slice/kubepods-${qos}`;
  const slice = `/kubepods.slice/${parent}-pod${pod.uid.replaceAll('-', '_')}.slice`;
  const cgroup = (
    period: Period,
    labels: Labels,
    bytesAt: Exposed['valueAt'],
    limitBytesAt: Exposed['valueAt'],
  ): Exposed[] => {
    const untilMs = Math.min(period.untilMs, runOf(pod).untilMs);
    const row = seriesOf({ ...period, untilMs }, { namespace, pod: pod.name, ...labels });
    return [
      row(workingSet, {}, bytesAt),
      row('container_memory_rss', {}, (atMs) => Math.floor(0.98 * bytesAt(atMs))),
      row('container_memory_cache', {}, (atMs) => Math.floor(0.01 * bytesAt(atMs))),
      ...(series === 'all' ? [row('container_spec_memory_limit_bytes', {}, limitBytesAt)] : []),
    ];
  };
  return [
    ...cgroup(
      pod,
      { id: slice },
      (atMs) => usageAt(pod, atMs),
      (atMs) => podLimitAt(pod, atMs),
    ),
    seriesOf(runOf(pod), { namespace, pod: pod.name, id: slice })(
      'container_memory_max_usage_bytes',
      {},
      highWaterOf(pod),
    ),
    ...lastingContainers(pod).flatMap((container) =>
      runsOf(pod, container).flatMap(({ id, image, ...run }) => {
        const labels = {
          id: `${slice}/cri-containerd-${id}.scope`,
          name: id,
          image,
          container: container.name,
        };
        return cgroup(
          run,
          labels,
          (atMs) => containerUsageAt(container, atMs),
          (atMs) => sizeAt(container, atMs).limitBytes ?? 0,
        );
      }),
    ),
  ];
}
