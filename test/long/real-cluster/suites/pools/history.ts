/** Two days of a cluster, as kube-state-metrics and cAdvisor would show them. */
import { hexOf, suffixOf, uidOf } from '../../../../../demo/cluster/random.ts';
import { dayMs, hourMs, mi, minuteMs, roundToPages } from '../../../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../../../demo/remote-write.ts';
import { type Exposed, seriesOf } from '../../../simulation/exporters.ts';
import { clusterSeries, stateTarget } from '../../../weeks/exporters.ts';
import { always } from '../../../weeks/truth.ts';
import { type Node, type Pod, reserved, sumOf, taint } from './cluster.ts';

// cspell:ignore nodegroup
export const windowDays = 2;
const historyMs = windowDays * dayMs + 2 * hourMs;
const stepMs = 2 * minuteMs;

export const namespace = 'prod';
const workingSet = 'container_memory_working_set_bytes';
const memoryLabels = { resource: 'memory', unit: 'byte' };
const cpuLabels = { resource: 'cpu', unit: 'core' };

export function historyOf(
  nodes: readonly Node[],
  pods: readonly Pod[],
  nowMs: number,
): readonly WrittenSeries[] {
  const timesMs = Array.from({ length: historyMs / stepMs + 1 }, (_, i) => nowMs - historyMs + i * stepMs);
  const deployments = new Set(pods.flatMap(({ workload, daemonOf }) => (daemonOf ? [] : workload)));
  const state = seriesOf(always, { ...stateTarget, namespace });
  return [
    ...clusterSeries,
    ...nodes.flatMap((node) => nodeSeries(node, pods, nowMs)),
    ...[...deployments].map((name) =>
      state('kube_replicaset_owner', { replicaset: replicaSetOf(name), ...ownerLabels('Deployment', name) }),
    ),
    ...pods.flatMap((pod, i) => podSeries(pod, i, nowMs)),
  ].map(({ labels, valueAt }) => ({ labels, timesMs, values: timesMs.map(valueAt) }));
}

/** All pods peak in the same four hours of each day. Otherwise, and now, they use three quarters of that. */
function usageBytes(peak: number, ageMs: number): number {
  const isBusy = Math.abs((ageMs % dayMs) - 8 * hourMs) < 2 * hourMs;
  return roundToPages(mi(peak) * (isBusy ? 1 : 0.75));
}

function replicaSetOf(deployment: string): string {
  return `${deployment}-${suffixOf(deployment, 10)}`;
}

function ownerLabels(kind: string, name: string): Record<string, string> {
  return { owner_kind: kind, owner_name: name, owner_is_controller: 'true' };
}

function cadvisorOf(node: string): Record<string, string> {
  return { job: 'kubelet', instance: `${node}:10250`, node, metrics_path: '/metrics/cadvisor' };
}

function nodeSeries(
  { name, pool, isTainted, isCordoned = false, memory, cpu }: Node,
  pods: readonly Pod[],
  nowMs: number,
): Exposed[] {
  const state = seriesOf(always, { ...stateTarget, node: name });
  const cadvisor = seriesOf(always, cadvisorOf(name));
  const peak = sumOf(
    pods.filter(({ node }) => node === name),
    'peak',
  );
  return [
    state('kube_node_info', { kubelet_version: 'v1.34.0' }),
    state('kube_node_labels', { label_eks_amazonaws_com_nodegroup: pool }),
    state('kube_node_status_capacity', memoryLabels, () => mi(memory + reserved.system + reserved.threshold)),
    state('kube_node_status_allocatable', memoryLabels, () => mi(memory)),
    state('kube_node_status_allocatable', cpuLabels, () => cpu / 1000),
    state('kube_node_status_allocatable', { resource: 'pods', unit: 'integer' }, () => 110),
    state('kube_node_status_condition', { condition: 'Ready', status: 'true' }),
    state('kube_node_spec_unschedulable', {}, () => Number(isCordoned)),
    ...(isTainted ? [state('kube_node_spec_taint', taint)] : []),
    cadvisor('up'),
    cadvisor(workingSet, { id: '/' }, (atMs) => usageBytes(peak, nowMs - atMs) + mi(reserved.system)),
    cadvisor(workingSet, { id: '/kubepods' }, (atMs) => usageBytes(peak, nowMs - atMs)),
  ];
}

const ownerOf = ({ workload, daemonOf }: Pod): string => (daemonOf ? workload : replicaSetOf(workload));

export function podNameOf(pod: Pod, index: number): string {
  return `${ownerOf(pod)}-${suffixOf(uidOf(String(index)), 5)}`;
}

function podSeries(spec: Pod, index: number, nowMs: number): Exposed[] {
  const { workload, memory, cpu, peak, daemonOf, node = '' } = spec;
  const uid = uidOf(String(index));
  const kind = daemonOf ? 'DaemonSet' : 'ReplicaSet';
  const owner = ownerOf(spec);
  const pod = podNameOf(spec, index);
  const qosClass = memory + cpu === 0 ? 'BestEffort' : 'Burstable';
  const container = { container: 'app', image: `registry.example.com/${workload}:1` };
  const id = hexOf(uid, 64);
  const path = `/kubepods/${qosClass.toLowerCase()}/pod${uid}`;
  const state = seriesOf(always, { ...stateTarget, namespace, pod, uid });
  const cgroup = seriesOf(always, { ...cadvisorOf(node), namespace, pod });
  const usageAt = (atMs: number): number => usageBytes(peak, nowMs - atMs);
  const request = (labels: object, amount: number): Exposed[] =>
    amount === 0
      ? []
      : [state('kube_pod_container_resource_requests', { container: 'app', node, ...labels }, () => amount)];
  return [
    state('kube_pod_info', { node, created_by_kind: kind, created_by_name: owner }),
    state('kube_pod_owner', ownerLabels(kind, owner)),
    state('kube_pod_created', {}, () => Math.floor((nowMs - historyMs) / 1000)),
    state('kube_pod_status_qos_class', { qos_class: qosClass }),
    state('kube_pod_status_phase', { phase: 'Running' }),
    state('kube_pod_container_info', {
      ...container,
      image_spec: container.image,
      container_id: `containerd://${id}`,
    }),
    state('kube_pod_container_status_restarts_total', { container: 'app' }, () => 0),
    ...request(memoryLabels, mi(memory)),
    ...request(cpuLabels, cpu / 1000),
    // If no pod had a limit, the review would take their metric for missing, and hold its patches back.
    ...(daemonOf
      ? [
          state('kube_pod_container_resource_limits', { container: 'app', node, ...memoryLabels }, () =>
            mi(1024),
          ),
        ]
      : []),
    cgroup(workingSet, { id: path }, usageAt),
    cgroup(workingSet, { id: `${path}/${id}`, name: id, ...container }, usageAt),
  ];
}
