/** The series that kube-prometheus-stack stores about the ordinary cluster with its default settings. */
import { type SeriesOptions, seriesOf } from '../../demo/cluster/cluster-series.ts';
import type { DemoPod } from '../../demo/cluster/description.ts';
import type { ExposedSeries } from '../../demo/cluster/exposed-series.ts';
import { nodeExporterSeries } from '../../demo/cluster/node-exporter.ts';
import {
  kubeletTarget,
  kubeStateMetricsTarget,
  nodeExporterTarget,
  storedLabels,
} from '../../demo/cluster/scrape-target.ts';
import { minuteMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import type { Labels } from '../../src/base/prometheus/client.ts';
import type { OrdinaryCluster, OrdinaryNode } from './cluster.ts';

type AddedSeries = Pick<ExposedSeries, 'target' | 'metric' | 'labels' | 'valueAt'>;

const defaultStepMs = 4 * minuteMs;
const storageclass = 'standard-rwo';
const driver = 'pd.csi.storage.gke.io';

/** The chart's rules are in test/rank/collectors/collectors.ts. kube-state-metrics exports no labels by default. */
function isDropped({ __name__: metric = '', id, pod }: Labels): boolean {
  return (Boolean(id) && !pod) || /^(container_(spec.*|memory_mapped_file)|kube_\w+_labels)$/.test(metric);
}

/** The demo has only the last hours of node-exporter, and the storage class of another cloud. */
function isReplaced({ __name__: metric = '' }: Labels): boolean {
  return metric.startsWith('node_') || metric === 'kube_storageclass_info';
}

function stateSeries(metric: string, labels: Labels, value = 1): AddedSeries {
  return { target: kubeStateMetricsTarget(true), metric, labels, valueAt: () => value };
}

function* nodeSeries(node: OrdinaryNode, { pods }: OrdinaryCluster): Generator<AddedSeries> {
  const own = pods.filter((pod) => pod.node === node.name);
  yield* nodeExporterSeries(node, own);
  yield stateSeries('kube_node_spec_unschedulable', { node: node.name }, 0);
  const kubelet = kubeletTarget(node, '/metrics');
  yield { target: kubelet, metric: 'kubelet_running_pods', labels: {}, valueAt: () => own.length };
  yield { target: kubelet, metric: 'kubelet_http_inflight_requests', labels: {}, valueAt: () => 0 };
  const filesystem = { size_bytes: 1e11, avail_bytes: 7e10, files: 6e6, files_free: 5e6, readonly: 0 };
  for (const [field, value] of Object.entries(filesystem)) {
    yield {
      target: nodeExporterTarget(node),
      metric: `node_filesystem_${field}`,
      labels: { device: '/dev/sda1', fstype: 'ext4', mountpoint: '/' },
      valueAt: () => value,
    };
  }
}

function volumeSeries({ namespace, name, uid }: DemoPod): readonly AddedSeries[] {
  const claim = { namespace, persistentvolumeclaim: `data-${name}` };
  const volume = `pvc-${uid}`;
  return [
    stateSeries('kube_pod_spec_volumes_persistentvolumeclaims_info', {
      ...claim,
      pod: name,
      uid,
      volume: 'data',
    }),
    stateSeries('kube_persistentvolumeclaim_info', { ...claim, volumename: volume, storageclass }),
    stateSeries('kube_persistentvolume_info', { persistentvolume: volume, storageclass, csi_driver: driver }),
  ];
}

function* addedSeries(cluster: OrdinaryCluster): Generator<AddedSeries> {
  for (const node of cluster.nodes) yield* nodeSeries(node, cluster);
  yield stateSeries('kube_storageclass_info', { storageclass, provisioner: driver });
  yield* cluster.pods.filter(({ workload }) => workload.kind === 'StatefulSet').flatMap(volumeSeries);
  for (const { namespace, name: pod, uid } of cluster.pods)
    yield stateSeries('kube_pod_service_account', { namespace, pod, uid, service_account: 'default' });
  for (const namespace of new Set(cluster.pods.map((pod) => pod.namespace)))
    yield stateSeries('kube_namespace_status_phase', { namespace, phase: 'Active' });
}

function withZone(labels: Labels, { nodes }: OrdinaryCluster): Labels {
  if (labels.__name__ !== 'kube_node_info') return labels;
  const zone = nodes.find(({ name }) => name === labels.node)?.zone;
  return { ...labels, provider_id: `gce://example-prod/${zone}/${labels.node}` };
}

export function* ordinarySeries(cluster: OrdinaryCluster, options: SeriesOptions): Generator<WrittenSeries> {
  const { startMs, endMs, usageStepMs: stepMs = defaultStepMs } = options;
  for (const series of seriesOf(cluster, { ...options, usageStepMs: stepMs })) {
    if (isDropped(series.labels) || isReplaced(series.labels)) continue;
    yield { ...series, labels: withZone(series.labels, cluster) };
  }
  const length = Math.floor((endMs - startMs) / stepMs) + 1;
  const timesMs = Array.from({ length }, (_, step) => endMs - step * stepMs).reverse();
  for (const { target, metric, labels, valueAt } of addedSeries(cluster))
    yield { labels: storedLabels(target, metric, labels), timesMs, values: timesMs.map(valueAt) };
}
