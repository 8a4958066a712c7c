import { type CrowdedCluster, zones } from './crowded-cluster.ts';

export interface CommandCase {
  readonly name: string;
  readonly source: keyof ReturnType<typeof sourceFlags>;
  readonly args: (cluster: CrowdedCluster) => readonly string[];
  /** In its output, so that a command that gave up early is not counted as fast. */
  readonly proof: RegExp;
}

/** Each source takes long to read, so each command uses only one. */
export function sourceFlags(
  prometheusUrl: string,
): Record<'files' | 'snapshot' | 'Prometheus', readonly string[]> {
  return {
    files: ['--pods=pods.json', '--nodes=nodes.json', '--summary=summaries.json', '--events=events.json'],
    snapshot: ['--snapshot=snapshot.json'],
    Prometheus: [`--prometheus.url=${prometheusUrl}`, '--prometheus.timeout=5m', '--window.duration=1d'],
  };
}

/** The first writes the snapshot. Questions grow with the cluster if they can. */
export const commandCases: readonly CommandCase[] = [
  { name: 'snapshot', source: 'files', args: () => ['snapshot', 'snapshot.json'], proof: /wrote snapshot/ },
  { name: 'evictions', source: 'files', args: () => ['evictions'], proof: /payment-service/ },
  { name: 'nodes', source: 'snapshot', args: () => ['nodes', '--output=json'], proof: /kubectl cordon/ },
  {
    name: 'node',
    source: 'snapshot',
    args: ({ nodes }) => ['node', `${nodes[0]?.name}`],
    proof: /^do +kubectl /m,
  },
  { name: 'pods', source: 'snapshot', args: () => ['pods', '--all-namespaces'], proof: /payment-service/ },
  {
    name: 'pod',
    source: 'snapshot',
    args: ({ pods }) => ['pod', `${pods[30]?.name}`, '--verbose'],
    proof: /Evicted once/,
  },
  { name: 'simulate', source: 'snapshot', args: () => ['simulate', '8Gi'], proof: /payment-service/ },
  {
    name: 'protect',
    source: 'snapshot',
    args: () => ['protect', '--min-priority=1000', '--loss=8Gi'],
    proof: /Change \d+ workload/,
  },
  {
    name: 'lose-node, a whole zone',
    source: 'snapshot',
    args: ({ nodes }) => ['lose-node', ...nodes.flatMap(({ name, zone }) => (zone === zones[0] ? name : []))],
    proof: /insufficient memory/,
  },
  {
    name: 'admit, every tenth workload',
    source: 'snapshot',
    args: () => ['admit', '--filename=manifests.json'],
    proof: /log-shipper/,
  },
  { name: 'check', source: 'Prometheus', args: () => ['check'], proof: /kube_pod_info/ },
  { name: 'review', source: 'Prometheus', args: () => ['review', '--output=wide'], proof: /payment-service/ },
  {
    name: 'review --patch',
    source: 'Prometheus',
    args: () => ['review', '--patch'],
    proof: /kind: Deployment/,
  },
  {
    name: 'backtest',
    source: 'Prometheus',
    args: () => ['backtest', '--since=1d'],
    proof: /[1-9]\d* of \d+ workloads stayed/,
  },
];
