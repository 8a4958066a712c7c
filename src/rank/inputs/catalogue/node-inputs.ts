import { groupBy, maxBy, sumBy } from '../../../base/prometheus/promql.ts';
import { labelNames, type QueryScope, series } from '../queries/scope.ts';
import { aboutPods, highest, type InputSource, inputTable, ksm, ofNode, only } from '../queries/source.ts';

/** Builds a source whose series may name their node in the label `node`, in `instance` (by name or address), or in neither. */
function onNode(metric: string, expression: (scope: QueryScope) => string): InputSource {
  return {
    metric,
    exporter: 'cadvisor',
    query(scope) {
      const { cluster, node } = scope.labels.cadvisor;
      const names = node === 'instance' ? [cluster, 'instance'] : [cluster, node, 'instance'];
      return maxBy(names, expression(scope));
    },
  };
}

/**
 * The working set of the root cgroup, computed from /proc/meminfo. The kernel adds up the same pages for both, and the measured
 * difference was less than 0.1 MiB. MemTotal − MemAvailable differs by about a gigabyte.
 */
export function workingSetFromMeminfo(scope: QueryScope): string {
  const of = (field: string): string => series(scope, `node_memory_${field}_bytes`);
  const used = ['AnonPages', 'Cached', 'Buffers', 'SwapCached'].map(of).join(' + ');
  return `${used} - ${of('Inactive_file')}`;
}

/** Returns two sources for one value of a node: cAdvisor's root cgroup, and node-exporter. */
function rootOrHost(
  rootMetric: string,
  hostMetric: string,
  expression: (selector: string) => string = (selector) => selector,
): readonly [InputSource, InputSource] {
  return [
    onNode(rootMetric, (scope) => expression(series(scope, rootMetric, 'id="/"'))),
    onNode(hostMetric, (scope) => expression(series(scope, hostMetric))),
  ];
}

/** The cgroup of all pods, as named by the cgroupfs and the systemd driver, also below kind's cgroup root `/kubelet`. */
export const podsCgroups = '/kubepods([.]slice)?|/kubelet/kubepods|/kubelet[.]slice/kubelet-kubepods[.]slice';

/** Inputs about nodes, by id. */
export const nodeInputs = inputTable(
  { ...aboutPods, identity: [] },
  {
    node_info: {
      identity: ['node'],
      whenEmpty: 'problem',
      cost: 'Usage that names its node by address cannot be matched. Kubelet versions are unknown, so OOM scores assume the newest.',
      sources: [ksm('kube_node_info', [...ofNode, 'internal_ip', 'kubelet_version', 'os_image'])],
    },
    node_capacity: {
      identity: ['node'],
      whenEmpty: 'problem',
      cost: 'Available memory, headroom and distances are unknown.',
      sources: [ksm('kube_node_status_capacity', ofNode, 'resource="memory"')],
    },
    node_allocatable: {
      identity: ['node'],
      whenEmpty: 'problem',
      cost: 'The memory limit of all pods together is unknown, so evictions may start earlier than shown.',
      sources: [ksm('kube_node_status_allocatable', ofNode, 'resource="memory"')],
    },
    // Only nodes with huge pages have a row.
    node_huge_pages: {
      identity: ['node'],
      whenEmpty: 'good',
      cost: 'Memory reserved for huge pages counts as available.',
      sources: [
        only('> 0', {
          metric: 'kube_node_status_capacity (huge pages)',
          exporter: 'ksm',
          query(scope) {
            const sizes = [...ofNode, 'resource'];
            const all = highest(scope, 'kube_node_status_capacity', sizes, 'resource=~"hugepages_.+"');
            return sumBy(labelNames(scope.labels.ksm, ofNode), all);
          },
        }),
      ],
    },
    node_working_set: {
      reread: 'stored',
      whenEmpty: 'problem',
      cost: 'Headroom and distances are upper bounds: the node may run out of memory before its pods reach their common limit.',
      remedy:
        'scrape node-exporter, or /metrics/resource of the kubelet, or keep container_memory_working_set_bytes{id="/"} of cAdvisor',
      combinesSources: true,
      sources: [
        onNode('node_memory_working_set_bytes', (scope) => series(scope, 'node_memory_working_set_bytes')),
        onNode('container_memory_working_set_bytes (root cgroup)', (scope) =>
          series(scope, 'container_memory_working_set_bytes', 'id="/"'),
        ),
        onNode('node_memory_… of node-exporter', workingSetFromMeminfo),
      ],
    },
    node_active_cache: {
      reread: 'stored',
      whenEmpty: 'good',
      cost: 'There is no warning if most of the memory in use is page cache.',
      remedy: 'let Prometheus scrape node-exporter',
      combinesSources: true,
      sources: rootOrHost('container_memory_total_active_file_bytes', 'node_memory_Active_file_bytes'),
    },
    // Pressure stall information of the kernel.
    node_memory_waits: {
      reread: 'stored',
      whenEmpty: 'good',
      cost: 'There is no warning if processes wait for memory.',
      remedy: 'let Prometheus scrape node-exporter',
      combinesSources: true,
      sources: rootOrHost(
        'container_pressure_memory_waiting_seconds_total',
        'node_pressure_memory_waiting_seconds_total',
        (selector) => `rate(${selector}[5m])`,
      ),
    },
    // The host name finds the node of a node-exporter whose address differs from the node's.
    node_names: {
      reread: 'node',
      whenEmpty: 'good',
      cost: 'node-exporters are matched to nodes by address only.',
      remedy: 'let Prometheus scrape node-exporter',
      sources: [
        {
          metric: 'node_uname_info',
          exporter: 'cadvisor',
          query: (scope) =>
            groupBy(
              [scope.labels.cadvisor.cluster, 'instance', 'nodename'],
              series(scope, 'node_uname_info'),
            ),
        },
      ],
    },
    // Unlike the sum of the pods' usage, their common cgroup includes the page cache of deleted pods.
    pods_working_set: {
      reread: 'stored',
      whenEmpty: 'good',
      cost: 'The memory of all pods is the sum of their usage.',
      remedy: 'keep container_memory_working_set_bytes{id=~"/kubepods(.slice)?"} of cAdvisor',
      sources: [
        onNode('container_memory_working_set_bytes (cgroup of all pods)', (scope) =>
          series(scope, 'container_memory_working_set_bytes', `id=~"${podsCgroups}"`),
        ),
      ],
    },
  },
);
