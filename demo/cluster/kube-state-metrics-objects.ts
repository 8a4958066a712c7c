import { poolOf } from './demo-nodes.ts';
import type { DemoCluster, DemoNode } from './description.ts';
import { hasDiskPressure } from './disk-incident.ts';
import { always, type ExposedSeries, one } from './exposed-series.ts';
import { podOwnersOf } from './owners.ts';
import { hexOf } from './random.ts';
import type { ScrapeTarget } from './scrape-target.ts';

type Simple = Pick<ExposedSeries, 'metric' | 'labels' | 'valueAt'> &
  Partial<Pick<ExposedSeries, 'history' | 'fromMs' | 'untilMs'>>;

/** Series of kube-state-metrics 2.21 about everything except pods: nodes, namespaces, owners and autoscalers. */
export function* objectStateSeries(cluster: DemoCluster, target: ScrapeTarget): Generator<ExposedSeries> {
  const complete = (series: Simple): ExposedSeries => ({
    ...always,
    target,
    history: 'week',
    isMarked: true,
    ...series,
  });
  for (const node of cluster.nodes) {
    yield* nodeSeries(cluster, node).map(complete);
  }
  yield* ownerSeries(cluster).map(complete);
  yield* namespaceSeries(cluster).map(complete);
  yield* policySeries(cluster).map(complete);
}

/** kubernetes/kube-state-metrics `internal/store/node.go`. */
function nodeSeries(cluster: DemoCluster, node: DemoNode): readonly Simple[] {
  const identity = { node: node.name };
  const sizes = [
    { resource: 'cpu', unit: 'core', capacity: node.cpuCores, allocatable: node.cpuCores - 0.1 },
    { resource: 'memory', unit: 'byte', capacity: node.capacityBytes, allocatable: node.allocatableBytes },
    { resource: 'pods', unit: 'integer', capacity: 110, allocatable: 110 },
  ];
  const conditions: [condition: string, holdsAt: (timeMs: number) => boolean][] = [
    ['MemoryPressure', () => node.hasMemoryPressure],
    ['DiskPressure', (timeMs) => hasDiskPressure(cluster, node, timeMs)],
    ['PIDPressure', () => false],
    ['Ready', () => true],
  ];
  return [
    {
      metric: 'kube_node_info',
      valueAt: one,
      labels: {
        ...identity,
        kernel_version: '6.8.0-1029-aws',
        os_image: 'Ubuntu 24.04.2 LTS',
        container_runtime_version: 'containerd://2.1.4',
        kubelet_version: 'v1.36.0',
        kubeproxy_version: '',
        provider_id: `aws:///eu-central-1a/i-${hexOf(node.name, 17)}`,
        pod_cidr: '',
        system_uuid: `ec2${hexOf(`${node.name}/uuid`, 5)}`,
        internal_ip: node.ip,
      },
    },
    // cspell:ignore nodegroup
    {
      metric: 'kube_node_labels',
      labels: { ...identity, label_eks_amazonaws_com_nodegroup: poolOf(node) },
      valueAt: one,
    },
    ...sizes.flatMap(({ resource, unit, capacity, allocatable }) => [
      {
        metric: 'kube_node_status_capacity',
        labels: { ...identity, resource, unit },
        valueAt: (): number => capacity,
      },
      {
        metric: 'kube_node_status_allocatable',
        labels: { ...identity, resource, unit },
        valueAt: (): number => allocatable,
      },
    ]),
    ...conditions.flatMap(([condition, holds]) =>
      ['true', 'false', 'unknown'].map((status) => ({
        metric: 'kube_node_status_condition',
        labels: { ...identity, condition, status },
        valueAt: (timeMs: number) => Number(status === String(holds(timeMs))),
      })),
    ),
  ];
}

/** `kube_replicaset_owner` and `kube_job_owner`: the second link of the owner chain. */
function ownerSeries(cluster: DemoCluster): readonly Simple[] {
  return podOwnersOf(cluster).flatMap(({ namespace, owner, workload, createdMs, deletedMs }): Simple[] => {
    const above = workload.kind === owner.kind ? undefined : workload;
    const labels = {
      namespace,
      owner_kind: above?.kind ?? '',
      owner_name: above?.name ?? '',
      owner_is_controller: above === undefined ? '' : 'true',
    };
    switch (owner.kind) {
      case 'ReplicaSet':
        // Kubernetes keeps the last ten ReplicaSets of a Deployment (revisionHistoryLimit).
        return [
          {
            metric: 'kube_replicaset_owner',
            labels: { replicaset: owner.name, ...labels },
            valueAt: one,
            fromMs: createdMs,
          },
        ];
      case 'Job':
        return [
          {
            metric: 'kube_job_owner',
            labels: { job_name: owner.name, ...labels },
            valueAt: one,
            fromMs: createdMs,
            untilMs: deletedMs ?? always.untilMs,
          },
        ];
      default:
        return [];
    }
  });
}

/** By namespace. The others have no team. */
const teams: Readonly<Record<string, string>> = {
  analytics: 'data',
  batch: 'data',
  data: 'data',
  payments: 'shop',
  shop: 'shop',
  media: 'web',
  search: 'web',
};

/** As with `--metric-labels-allowlist=namespaces=[*]`. */
function namespaceSeries(cluster: DemoCluster): readonly Simple[] {
  return [...new Set(cluster.pods.map(({ namespace }) => namespace))].map((namespace) => ({
    metric: 'kube_namespace_labels',
    labels: {
      namespace,
      label_kubernetes_io_metadata_name: namespace,
      ...(teams[namespace] && { label_team: teams[namespace] }),
    },
    valueAt: one,
    history: 'hours' as const,
  }));
}

/** `internal/store/horizontalpodautoscaler.go`. */
function policySeries(cluster: DemoCluster): readonly Simple[] {
  return [
    {
      metric: 'kube_storageclass_info',
      labels: { storageclass: 'gp3', provisioner: 'ebs.csi.aws.com' },
      valueAt: one,
    },
    {
      metric: 'kube_lease_renew_time',
      labels: { namespace: 'kube-system', lease: 'kube-scheduler' },
      valueAt: (timeMs) => timeMs / 1000,
    },
    ...cluster.autoscalers.flatMap(({ namespace, name, target }) => [
      {
        metric: 'kube_horizontalpodautoscaler_info',
        labels: {
          namespace,
          horizontalpodautoscaler: name,
          scaletargetref_api_version: 'apps/v1',
          scaletargetref_kind: target.kind,
          scaletargetref_name: target.name,
        },
        valueAt: one,
        history: 'hours' as const,
      },
      {
        metric: 'kube_horizontalpodautoscaler_spec_target_metric',
        labels: {
          namespace,
          horizontalpodautoscaler: name,
          metric_name: 'memory',
          metric_target_type: 'utilization',
        },
        valueAt: (): number => 75,
        history: 'hours' as const,
      },
    ]),
  ];
}
