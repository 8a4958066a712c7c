import { defaultDiskPaths, type Filesystem } from '../config/disk-settings.ts';
import { maxBy, oneOf } from '../prometheus/promql.ts';
import { series } from './scope.ts';
import {
  aboutPods,
  highest,
  type InputSource,
  inputTable,
  ksm,
  ofContainer,
  ofNode,
  only,
} from './source.ts';

/** Ends of the names of node-exporter's metrics, and the values of the label `field` in answers. */
const filesystemFields = ['avail_bytes', 'size_bytes', 'files_free', 'files'] as const;
export type FilesystemField = (typeof filesystemFields)[number];

/** `/var/lib` → `/`, `/var`, `/var/lib`. */
function possibleMountPoints(path: string): string[] {
  const parts = path.split('/').filter((part) => part !== '');
  return ['/', ...parts.map((_, i) => `/${parts.slice(0, i + 1).join('/')}`)];
}

/** The sizes of every mount that may hold a filesystem of the kubelet. */
function mountsOf(filesystem: Filesystem): InputSource {
  return {
    metric: 'node_filesystem_… of node-exporter',
    exporter: 'cadvisor',
    query(scope) {
      const { cluster, node } = scope.labels.cadvisor;
      const path = scope.diskPaths?.[filesystem] ?? defaultDiskPaths[filesystem];
      const of = (field: string): string =>
        maxBy(
          [...new Set([cluster, node, 'instance', 'device', 'mountpoint'])],
          series(
            scope,
            `node_filesystem_${field}`,
            oneOf('mountpoint', possibleMountPoints(path)),
            'fstype!="rootfs"',
          ),
        );
      const sizes = filesystemFields.map(
        (field) => `label_replace(${of(field)}, "field", "${field}", "", "")`,
      );
      // The root of an immutable operating system is nearly full, and holds no pods.
      return `(${sizes.join(' or ')}) unless ignoring (field) ${of('readonly')} == 1`;
    },
  };
}

const usageMetric = 'ephemeral_storage_pod_usage';
const ofStorage = 'resource="ephemeral_storage"';

/** Inputs about disks and the conditions of nodes, by id. The memory order needs none of them. */
export const diskInputs = inputTable(
  { ...aboutPods, whenEmpty: 'good' },
  {
    node_conditions: {
      identity: ['node'],
      cost: 'The pressure that nodes report is unknown.',
      sources: [
        only(
          '== 1',
          ksm(
            'kube_node_status_condition',
            [...ofNode, 'condition', 'status'],
            'condition=~"(Memory|Disk|PID)Pressure|Ready"',
          ),
        ),
      ],
    },
    node_disk_withheld: {
      identity: ['node'],
      cost: 'The threshold of nodefs.available is not inferred.',
      sources: [
        {
          metric: 'kube_node_status_capacity, kube_node_status_allocatable',
          exporter: 'ksm',
          query: (scope) =>
            ['capacity', 'allocatable']
              .map((size) => highest(scope, `kube_node_status_${size}`, ofNode, ofStorage))
              .join(' - '),
        },
      ],
    },
    nodefs: {
      identity: [],
      cost: 'The disk headroom of nodefs is unknown.',
      remedy: 'let Prometheus scrape node-exporter, and check --kubelet.nodefs-path',
      sources: [mountsOf('nodefs')],
    },
    imagefs: {
      identity: [],
      cost: 'The disk headroom of imagefs is unknown.',
      remedy: 'let Prometheus scrape node-exporter, and check --kubelet.imagefs-path',
      sources: [mountsOf('imagefs')],
    },
    // The label names are those of github.com/jmcgrath207/k8s-ephemeral-storage-metrics.
    pod_disk_usage: {
      identity: [],
      cost: 'The order of disk evictions is unknown.',
      remedy: 'let Prometheus scrape k8s-ephemeral-storage-metrics',
      sources: [
        {
          metric: usageMetric,
          exporter: 'cadvisor',
          query: (scope) =>
            maxBy(
              [scope.labels.cadvisor.cluster, 'node_name', 'pod_namespace', 'pod_name'],
              series(scope, usageMetric),
            ),
        },
      ],
    },
    disk_request: {
      cost: 'Ephemeral-storage requests count as 0.',
      sources: [ksm('kube_pod_container_resource_requests', ofContainer, ofStorage)],
    },
    init_disk_request: {
      cost: 'Ephemeral-storage requests of init containers and sidecars count as 0.',
      sources: [ksm('kube_pod_init_container_resource_requests', ofContainer, ofStorage)],
    },
  },
);
