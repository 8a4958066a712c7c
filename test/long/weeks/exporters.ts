/** A pool as the exporters show it, with only the series that capacity and ratios depend on. */
import { hashOf, hexOf, suffixOf, uidOf } from '../../../demo/cluster/random.ts';
import { gi, mi, minuteMs, roundToPages } from '../../../demo/cluster/units.ts';
import { type Exposed, seriesOf } from '../simulation/exporters.ts';
import { isDuring } from '../simulation/truth.ts';
import { always, type Node, type Pod, type Pool, resourceNames, type Workload } from './truth.ts';
import type { Week } from './week.ts';

// cspell:ignore nodepool nodegroup
const namespace = 'prod';
export const stateTarget = { job: 'kube-state-metrics', instance: '10.8.0.1:8080' } as const;
const workingSet = 'container_memory_working_set_bytes';
const systemBytes = mi(600);

const resourceLabels = {
  memory: { resource: 'memory', unit: 'byte' },
  cpu: { resource: 'cpu', unit: 'core' },
  gpu: { resource: 'nvidia_com_gpu', unit: 'integer' },
} as const;

const lasting = seriesOf(always, stateTarget);
const crashed = { namespace: 'other', pod: 'old', uid: 'old', container: 'app' };

export const clusterSeries: readonly Exposed[] = [
  lasting('up'),
  // An alert that loses the team of its pods gets this one.
  lasting('kube_namespace_labels', { namespace, label_team: 'landlord' }),
  // These show that termination reasons are exported.
  lasting('kube_pod_container_status_restarts_total', crashed),
  lasting('kube_pod_container_status_last_terminated_reason', { ...crashed, reason: 'Error' }),
];

export function poolSeries(pool: Pool, { series, hasLimits }: Pick<Week, 'series' | 'hasLimits'>): Exposed[] {
  return [
    ...pool.nodes.flatMap((node) => [...nodeState(node, pool), ...nodeUsage(node, pool, series)]),
    ...pool.workloads.flatMap((workload) => [...workloadState(workload), ...ownerState(workload, pool)]),
    ...pool.pods.flatMap((pod) => podSeries(pod, hasLimits)),
  ];
}

function addressOf({ name }: Node): string {
  return `10.${[0, 8, 16].map((shift) => (hashOf(name) >>> shift) % 256).join('.')}`;
}

function cadvisorOf(node: Node): Record<string, string> {
  return {
    job: 'kubelet',
    instance: `${addressOf(node)}:10250`,
    node: node.name,
    metrics_path: '/metrics/cadvisor',
  };
}

function nodeState(node: Node, { name, size, isTainted, autoscaler }: Pool): Exposed[] {
  const row = seriesOf(node, { ...stateTarget, node: node.name });
  const label =
    autoscaler === 'karpenter' ? 'label_karpenter_sh_nodepool' : 'label_eks_amazonaws_com_nodegroup';
  const taint = (key: string, value: string): Exposed =>
    row('kube_node_spec_taint', { key, value, effect: 'NoSchedule' });
  return [
    row('kube_node_info', { kubelet_version: 'v1.34.0', internal_ip: addressOf(node) }),
    row('kube_node_labels', { [label]: node.group }),
    row('kube_node_status_capacity', resourceLabels.memory, () => size.memory + gi(1)),
    ...resourceNames
      .filter((resource) => size[resource] > 0)
      .map((resource) => row('kube_node_status_allocatable', resourceLabels[resource], () => size[resource])),
    row('kube_node_status_allocatable', { resource: 'pods', unit: 'integer' }, () => 110),
    row('kube_node_status_condition', { condition: 'Ready', status: 'true' }),
    row('kube_node_spec_unschedulable', {}, (atMs) => Number(atMs >= node.cordonedMs)),
    { ...taint('node.kubernetes.io/unschedulable', ''), fromMs: node.cordonedMs },
    ...(isTainted ? [taint('dedicated', name)] : []),
  ];
}

const usageOf = (pod: Pod, atMs: number): number => roundToPages(pod.workload.usageAt(atMs, pod));

function nodeUsage(node: Node, pool: Pool, series: Week['series']): Exposed[] {
  const pods = pool.pods.filter((pod) => pod.node === node);
  const ofPods = (atMs: number): number =>
    pods.reduce((total, pod) => total + (isDuring(pod, atMs) ? usageOf(pod, atMs) : 0), 0);
  const ofNode = (atMs: number): number => ofPods(atMs) + systemBytes;
  const cadvisor = seriesOf(node, cadvisorOf(node));
  if (series === 'all')
    return [
      cadvisor('up'),
      cadvisor(workingSet, { id: '/' }, ofNode),
      cadvisor(workingSet, { id: '/kubepods.slice' }, ofPods),
    ];
  const host = seriesOf(node, { job: 'node-exporter', instance: `${addressOf(node)}:9100` });
  return [
    cadvisor('up'),
    host('node_uname_info', { nodename: node.name }),
    host('node_memory_AnonPages_bytes', {}, ofNode),
    ...['Cached', 'Inactive_file', 'Buffers', 'SwapCached'].map((field) =>
      host(`node_memory_${field}_bytes`, {}, () => 0),
    ),
  ];
}

function workloadState(workload: Workload): Exposed[] {
  const { kind, name, replicasAt } = workload;
  const row = seriesOf(workload, { ...stateTarget, namespace, [kind.toLowerCase()]: name });
  if (kind === 'EphemeralRunner') return [];
  if (kind === 'CronJob') return [row('kube_cronjob_info')];
  return [
    row(
      kind === 'Deployment' ? 'kube_deployment_spec_replicas' : 'kube_statefulset_replicas',
      {},
      replicasAt,
    ),
  ];
}

interface Owner {
  readonly kind: string;
  readonly name: string;
}

function ownerOf({ workload: { kind, name }, release, replica, fromMs }: Pod): Owner {
  if (kind === 'EphemeralRunner') return { kind, name: `${name}-${suffixOf(`${replica}/${fromMs}`, 5)}` };
  if (kind === 'CronJob') return { kind: 'Job', name: `${name}-${fromMs / minuteMs}` };
  return kind === 'StatefulSet'
    ? { kind, name }
    : { kind: 'ReplicaSet', name: `${name}-${suffixOf(`${name}/${release}`, 10)}` };
}

function ownerLabels({ kind, name }: Owner): Record<string, string> {
  return { owner_kind: kind, owner_name: name, owner_is_controller: 'true' };
}

/** A ReplicaSet or Job is kept until the second after it starts, or its workload is deleted. */
function ownerState(workload: Workload, { pods }: Pool): Exposed[] {
  if (workload.kind === 'StatefulSet' || workload.kind === 'EphemeralRunner') return [];
  const [metric, label] =
    workload.kind === 'CronJob' ? ['kube_job_owner', 'job_name'] : ['kube_replicaset_owner', 'replicaset'];
  const starts = new Map<string, number>();
  for (const pod of pods)
    if (pod.workload === workload && !starts.has(ownerOf(pod).name))
      starts.set(ownerOf(pod).name, pod.fromMs);
  return [...starts].map(([name, fromMs], i, all) => {
    const row = seriesOf({ fromMs, untilMs: all[i + 2]?.[1] ?? workload.untilMs }, stateTarget);
    return row(metric, { namespace, [label]: name, ...ownerLabels(workload) });
  });
}

function podSeries(pod: Pod, hasLimits: boolean): Exposed[] {
  const { workload, replica, release, requests, node, fromMs } = pod;
  const owner = ownerOf(pod);
  const uid = uidOf(`${workload.name}/${replica}/${fromMs}`);
  const name = `${owner.name}-${owner.kind === 'StatefulSet' ? replica : suffixOf(uid, 5)}`;
  const [container, id, image] = ['app', hexOf(uid, 64), `registry.example.com/${workload.name}:${release}`];
  const slice = `/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice`;
  const state = seriesOf(pod, { ...stateTarget, namespace, pod: name, uid });
  const cgroup = seriesOf(pod, { ...cadvisorOf(node), namespace, pod: name });
  const usageAt = (atMs: number): number => usageOf(pod, atMs);
  return [
    state('kube_pod_info', { node: node.name, created_by_kind: owner.kind, created_by_name: owner.name }),
    state('kube_pod_owner', ownerLabels(owner)),
    state('kube_pod_labels', { label_team: workload.team }),
    state('kube_pod_created', {}, () => fromMs / 1000),
    state('kube_pod_status_qos_class', { qos_class: 'Burstable' }),
    state('kube_pod_status_phase', { phase: 'Running' }),
    state('kube_pod_container_info', {
      container,
      image,
      image_spec: image,
      container_id: `containerd://${id}`,
    }),
    state('kube_pod_container_status_restarts_total', { container }, () => 0),
    ...resourceNames
      .filter((resource) => requests[resource] > 0)
      .map((resource) =>
        state(
          'kube_pod_container_resource_requests',
          { container, node: node.name, ...resourceLabels[resource] },
          () => requests[resource],
        ),
      ),
    ...(hasLimits
      ? [
          state(
            'kube_pod_container_resource_limits',
            { container, node: node.name, ...resourceLabels.cpu },
            () => 64,
          ),
        ]
      : []),
    cgroup(workingSet, { id: slice }, usageAt),
    cgroup(workingSet, { id: `${slice}/cri-containerd-${id}.scope`, name: id, image, container }, usageAt),
  ];
}
