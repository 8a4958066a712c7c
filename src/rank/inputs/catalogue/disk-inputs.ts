import { defaultDiskPaths, type Filesystem } from '../../../base/config/disk-settings.ts';
import { SIGNALS, type Signal } from '../../../base/kubelet/threshold.ts';
import { maxBy, minBy, oneOf, withLabel } from '../../../base/prometheus/promql.ts';
import { type QueryScope, series } from '../queries/scope.ts';
import {
  aboutPods,
  highest,
  type InputSource,
  inputTable,
  ksm,
  ofContainer,
  ofNode,
  only,
} from '../queries/source.ts';

/** Suffixes of node-exporter's filesystem metrics. They are also the values of the label `field` in query results. */
const filesystemFields = ['avail_bytes', 'size_bytes', 'files_free', 'files'] as const;
export type FilesystemField = (typeof filesystemFields)[number];

/** `/var/lib` → `/`, `/var`, `/var/lib`. */
function possibleMountPoints(path: string): string[] {
  const parts = path.split('/').filter((part) => part !== '');
  return ['/', ...parts.map((_, i) => `/${parts.slice(0, i + 1).join('/')}`)];
}

function ofMounts(scope: QueryScope, mountPoints: readonly string[], field: string): string {
  const { cluster, node } = scope.labels.cadvisor;
  return maxBy(
    [...new Set([cluster, node, 'instance', 'device', 'mountpoint'])],
    series(scope, `node_filesystem_${field}`, oneOf('mountpoint', mountPoints), 'fstype!="rootfs"'),
  );
}

function fieldsOfMounts(
  scope: QueryScope,
  mountPoints: readonly string[],
  fields: readonly FilesystemField[],
): string {
  return fields
    .map((field) => `label_replace(${ofMounts(scope, mountPoints, field)}, "field", "${field}", "", "")`)
    .join(' or ');
}

/** The field with the value of a disk signal. */
export function availableField(signal: Signal): FilesystemField {
  return SIGNALS[signal].resource === 'inodes' ? 'files_free' : 'avail_bytes';
}

export function availableOnMountsQuery(scope: QueryScope, mountPoints: readonly string[]): string {
  return fieldsOfMounts(scope, mountPoints, ['avail_bytes', 'files_free']);
}

/** Like `availableOnMountsQuery`, but with the minimum over a range. */
export function leastAvailableQuery(
  scope: QueryScope,
  mountPoints: readonly string[],
  range: string,
): string {
  const { cluster, node } = scope.labels.cadvisor;
  const parts = (['avail_bytes', 'files_free'] as const).map((field) => {
    const selector = series(
      scope,
      `node_filesystem_${field}`,
      oneOf('mountpoint', mountPoints),
      'fstype!="rootfs"',
    );
    return withLabel(
      'field',
      field,
      minBy([...new Set([cluster, node, 'instance', 'mountpoint'])], `min_over_time(${selector}[${range}])`),
    );
  });
  return parts.join(' or ');
}

/** The sizes of every mount that may hold a filesystem of the kubelet. */
function mountsOf(filesystem: Filesystem): InputSource {
  return {
    metric: 'node_filesystem_… of node-exporter',
    exporter: 'cadvisor',
    query(scope) {
      const path = scope.diskPaths?.[filesystem] ?? defaultDiskPaths[filesystem];
      const mountPoints = possibleMountPoints(path);
      // Skip read-only mounts: the root of an immutable operating system is nearly full, and holds no pods.
      return `(${fieldsOfMounts(scope, mountPoints, filesystemFields)}) unless ignoring (field) ${ofMounts(scope, mountPoints, 'readonly')} == 1`;
    },
  };
}

const usageMetric = 'ephemeral_storage_pod_usage';
const ofStorage = 'resource="ephemeral_storage"';

export function podDiskUsageQuery(scope: QueryScope, ...matchers: readonly string[]): string {
  return maxBy(
    [scope.labels.cadvisor.cluster, 'node_name', 'pod_namespace', 'pod_name'],
    series(scope, usageMetric, ...matchers),
  );
}

/** Inputs about disks and the conditions of nodes, by id. The memory order needs none of them. */
export const diskInputs = inputTable(
  { ...aboutPods, whenEmpty: 'good' },
  {
    node_conditions: {
      reread: 'stored',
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
      reread: 'stored',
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
      reread: 'stored',
      identity: [],
      cost: 'The disk headroom of nodefs is unknown.',
      remedy: 'let Prometheus scrape node-exporter, and check --kubelet.nodefs-path',
      sources: [mountsOf('nodefs')],
    },
    imagefs: {
      reread: 'stored',
      identity: [],
      cost: 'The disk headroom of imagefs is unknown.',
      remedy: 'let Prometheus scrape node-exporter, and check --kubelet.imagefs-path',
      sources: [mountsOf('imagefs')],
    },
    // The label names are those of github.com/jmcgrath207/k8s-ephemeral-storage-metrics.
    pod_disk_usage: {
      reread: 'stored',
      identity: [],
      cost: 'The order of disk evictions is unknown.',
      remedy: 'let Prometheus scrape k8s-ephemeral-storage-metrics',
      sources: [
        {
          metric: usageMetric,
          exporter: 'cadvisor',
          query: (scope) => podDiskUsageQuery(scope),
        },
      ],
    },
    disk_request: {
      reread: 'pod',
      cost: 'Ephemeral-storage requests count as 0.',
      sources: [ksm('kube_pod_container_resource_requests', ofContainer, ofStorage)],
    },
    init_disk_request: {
      reread: 'pod',
      cost: 'Ephemeral-storage requests of init containers and sidecars count as 0.',
      sources: [ksm('kube_pod_init_container_resource_requests', ofContainer, ofStorage)],
    },
  },
);
