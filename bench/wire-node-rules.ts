/** Answers about nodes. One node in a hundred is close to its memory threshold. */
import { PRESSURE_CONDITIONS } from '../src/base/kubelet/conditions.ts';
import { type BenchCluster, type BenchNode, usageBytesAt } from './cluster.ts';
import type { Labels, Row, WireRule } from './wire-rule.ts';

const gibibyte = 2 ** 30;
const diskBytes = 200 * gibibyte;

const isFull = (index: number): boolean => index % 100 === 1;
const kubeletOf = ({ name, ip }: BenchNode): Labels => ({ instance: `${ip}:10250`, node: name });
const exporterOf = ({ ip }: BenchNode): Labels => ({ instance: `${ip}:9100` });

function perNode(rows: (node: BenchNode, index: number) => readonly Row[]): WireRule['rows'] {
  return ({ nodes }) => nodes.flatMap(rows);
}

function amountRule(metric: string, resource: string, amount: (node: BenchNode) => number): WireRule {
  return {
    matches: new RegExp(`${metric}.*resource="${resource}"`),
    stored: { metric, labels: { resource } },
    rows: perNode((node) => [[{ node: node.name }, amount(node)]]),
  };
}

/** They also answer queries about earlier times and the peaks of days. */
export const nodeRules: readonly WireRule[] = [
  {
    matches: /kube_node_labels/,
    rows: perNode(({ name: node, ip, capacityBytes }, i) => [
      [{ node, trait: 'capacity' }, capacityBytes],
      [{ internal_ip: ip, node, trait: 'info' }, 1],
      ...(i % 10 === 0
        ? [[{ effect: 'NoSchedule', key: 'dedicated', node, trait: 'taint', value: 'batch' }, 1] as const]
        : []),
    ]),
  },
  // No node has a container that is near its limit.
  { matches: /^topk\(.*container_memory_rss/, rows: () => [] },
  {
    matches: /kube_node_info/,
    stored: { metric: 'kube_node_info' },
    rows: perNode(({ name, ip }) => [[{ internal_ip: ip, kubelet_version: 'v1.34.3', node: name }, 1]]),
  },
  {
    matches: /node_uname_info/,
    stored: { metric: 'node_uname_info' },
    rows: perNode((node) => [[{ ...exporterOf(node), nodename: node.name }, 1]]),
  },
  amountRule('kube_node_status_capacity', 'memory', (node) => node.capacityBytes),
  amountRule('kube_node_status_allocatable', 'memory', (node) => node.allocatableBytes),
  {
    ...amountRule('kube_node_status_allocatable', 'cpu', () => 32),
    matches: /kube_node_status_allocatable.*resource(="cpu"|!~"memory)/,
  },
  amountRule('kube_node_status_allocatable', 'pods', () => 110),
  {
    matches: /node_memory_working_set_bytes/,
    stored: { metric: 'node_memory_working_set_bytes' },
    rows: (cluster, timeMs) =>
      podsWorkingSets(cluster, timeMs).map(([labels, bytes], i) => [
        labels,
        isFull(i) ? 59 * gibibyte + (bytes % (3 * gibibyte)) : bytes + gibibyte,
      ]),
  },
  {
    matches: /container_memory_working_set_bytes\{id=~"\/kubepods/,
    stored: { metric: 'container_memory_working_set_bytes', labels: { id: '/kubepods' } },
    rows: podsWorkingSets,
  },
  {
    matches: /node_memory_Active_file_bytes/,
    stored: { metric: 'node_memory_Active_file_bytes' },
    rows: perNode((node) => [[exporterOf(node), 2 * gibibyte]]),
  },
  {
    matches: /node_pressure_memory_waiting_seconds_total/,
    stored: { metric: 'node_pressure_memory_waiting_seconds_total' },
    rows: perNode((node) => [[exporterOf(node), 0]]),
  },
  {
    matches: /(?:changes|stddev_over_time)\(kube_node_status_condition/,
    rows: perNode(({ name }, i) => (isFull(i) ? [[{ node: name }, 2]] : [])),
  },
  {
    matches: /kube_node_status_condition/,
    stored: { metric: 'kube_node_status_condition' },
    rows: perNode(({ name }) =>
      [...PRESSURE_CONDITIONS, 'Ready'].map((condition) => [
        { condition, node: name, status: String(condition === 'Ready') },
        1,
      ]),
    ),
  },
  {
    matches: /kube_node_spec_unschedulable/,
    stored: { metric: 'kube_node_spec_unschedulable' },
    rows: perNode(({ name }, i) => [[{ node: name }, Number(i % 200 === 2)]]),
  },
  {
    matches: /kube_node_spec_taint/,
    stored: { metric: 'kube_node_spec_taint' },
    rows: perNode(({ name }, i) =>
      i % 10 === 0 ? [[{ effect: 'NoSchedule', key: 'dedicated', node: name, value: 'batch' }, 1]] : [],
    ),
  },
  {
    matches: /kube_node_status_capacity.*ephemeral_storage/,
    stored: {
      metric: 'kube_node_status_capacity',
      labels: { resource: 'ephemeral_storage' },
      behind: ([labels, withheldBytes]) => [
        [labels, diskBytes],
        [{ ...labels, __name__: 'kube_node_status_allocatable' }, diskBytes - withheldBytes],
      ],
    },
    rows: perNode(({ name }) => [[{ node: name }, diskBytes / 10]]),
  },
  {
    matches: /node_filesystem_avail_bytes/,
    stored: {
      metric: 'node_filesystem_avail_bytes',
      behind: ([{ field, ...labels }, value]) => [
        [{ ...labels, __name__: `node_filesystem_${field}` }, value],
      ],
    },
    rows: perNode(rootFilesystem),
  },
];

function rootFilesystem(node: BenchNode, index: number): readonly Row[] {
  const sizes = {
    avail_bytes: (35 + (index % 120)) * gibibyte,
    size_bytes: diskBytes,
    files_free: 12_000_000 - 997 * index,
    files: 13_107_200,
  };
  return Object.entries(sizes).map(([field, value]) => [
    { device: '/dev/nvme0n1p1', field, ...exporterOf(node), mountpoint: '/' },
    value,
  ]);
}

function podsWorkingSets({ pods, nodes }: BenchCluster, timeMs: number): readonly Row[] {
  const sums = new Map<string, number>();
  for (const [i, pod] of pods.entries()) {
    sums.set(pod.node, (sums.get(pod.node) ?? 0) + usageBytesAt(pod, i, timeMs));
  }
  return nodes.map((node) => [kubeletOf(node), sums.get(node.name) ?? 0]);
}
