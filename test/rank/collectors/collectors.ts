/**
 * Jobs for a real Prometheus that keep the same metrics as common collectors with their default settings. Allow-lists contain
 * only the metrics of `exposition/`. Labels are like those from service discovery.
 */
import { parse } from 'yaml';
import { collectors } from '../../../src/show/check/collectors.ts';

interface StackValues {
  readonly kubelet: {
    readonly serviceMonitor: Record<
      'resourceMetricRelabelings' | 'cAdvisorMetricRelabelings',
      readonly object[]
    >;
  };
  readonly kubeScheduler: {
    readonly serviceMonitor: { readonly resource: { readonly metricRelabelings: readonly object[] } };
  };
}
const stackValues = parse(collectors.kubePrometheusStack.settings()) as StackValues;

/** A file of `exposition/`, with the metrics of one kind of target. */
export type Page =
  | 'page-cache'
  | 'cadvisor'
  | 'kubelet'
  | 'resource'
  | 'kube-state-metrics'
  | 'kube-scheduler'
  | 'node-exporter';

export interface ScrapeJob {
  readonly page: Page;
  readonly labels: Readonly<Record<string, string>> & { readonly job: string; readonly instance: string };
  readonly honorsLabels?: true;
  /** metric_relabel_configs. */
  readonly rules?: readonly object[];
}

const node = 'real-node';
const address = '192.0.2.2';

const keep = (...metrics: readonly string[]) => ({
  source_labels: ['__name__'],
  regex: metrics.join('|'),
  action: 'keep',
});
const drop = (labels: readonly string[], regex: string) => ({ source_labels: labels, regex, action: 'drop' });

function kubePrometheusStackKubelet(page: 'cadvisor' | 'resource', rules: readonly object[]): ScrapeJob {
  return {
    page,
    honorsLabels: true,
    labels: {
      job: 'kubelet',
      instance: `${address}:10250`,
      endpoint: 'https-metrics',
      metrics_path: `/metrics/${page}`,
      namespace: 'kube-system',
      node,
      service: 'kube-prometheus-stack-kubelet',
    },
    rules,
  };
}

const kubePrometheusStackPod = (name: string) => ({
  container: name,
  namespace: 'monitoring',
  pod: `${name}-x7k2p`,
  service: `kube-prometheus-stack-${name}`,
});

// prometheus-community/helm-charts, charts/kube-prometheus-stack 88.5.3, values.yaml
const kubePrometheusStack: readonly ScrapeJob[] = [
  kubePrometheusStackKubelet('cadvisor', [
    drop(['id', 'pod'], '.+;'),
    drop(['__name__'], 'container_(spec.*|memory_mapped_file)'),
  ]),
  {
    page: 'kubelet',
    labels: { job: 'kubelet', instance: `${address}:10250`, metrics_path: '/metrics', node },
  },
  {
    page: 'kube-state-metrics',
    honorsLabels: true,
    labels: {
      job: 'kube-state-metrics',
      instance: '10.244.0.9:8080',
      endpoint: 'http',
      ...kubePrometheusStackPod('kube-state-metrics'),
    },
  },
];

export const byDefault = {
  'kube-prometheus-stack': [
    ...kubePrometheusStack,
    {
      page: 'node-exporter',
      labels: {
        job: 'node-exporter',
        instance: `${address}:9100`,
        endpoint: 'http-metrics',
        ...kubePrometheusStackPod('prometheus-node-exporter'),
      },
    },
  ],
  'kube-prometheus-stack-without-node-exporter': kubePrometheusStack,
  // grafana/k8s-monitoring-helm 4.4.0, feature-cluster-metrics: default-allow-lists and values.yaml
  'grafana-k8s-monitoring': [
    {
      page: 'kubelet',
      labels: { job: 'integrations/kubernetes/kubelet', instance: node, node },
      rules: [keep('kubelet_running_pods')],
    },
    {
      page: 'cadvisor',
      labels: { job: 'integrations/kubernetes/cadvisor', instance: node, node, source: 'kubernetes' },
      rules: [
        keep('container_memory_(cache|rss|swap|usage_bytes|working_set_bytes)', 'machine_memory_bytes'),
        drop(['__name__', 'container'], 'container_memory_.*;'),
        drop(['__name__', 'image'], 'container_memory_.*;'),
      ],
    },
    {
      page: 'resource',
      labels: { job: 'integrations/kubernetes/resources', instance: node, node, source: 'kubernetes' },
      rules: [keep('node_cpu_usage_seconds_total', 'node_memory_working_set_bytes')],
    },
    {
      page: 'kube-state-metrics',
      labels: {
        job: 'integrations/kubernetes/kube-state-metrics',
        instance: '10.244.0.9:8080',
        source: 'kubernetes',
      },
      rules: [
        keep(
          'kube_(node|replicaset|statefulset|job|cronjob).*',
          'kube_pod_(info|owner|start_time|init_.*)',
          'kube_pod_container_(info|resource_limits|resource_requests)',
          'kube_pod_container_status_(last_terminated_reason|restarts_total|waiting_reason)',
          'kube_pod_status_(phase|reason)',
        ),
      ],
    },
  ],
  // Azure/prometheus-collector, default-prom-configs and the minimal profile in tomlparser-default-targets-metrics-keep-list.go, July 2026
  'azure-managed': [
    {
      page: 'kubelet',
      labels: { job: 'kubelet', instance: node, cluster: 'aks' },
      rules: [keep('kubelet_running_pods')],
    },
    {
      page: 'cadvisor',
      labels: { job: 'cadvisor', instance: node, cluster: 'aks' },
      rules: [keep('container_memory_(cache|rss|swap|working_set_bytes)', 'container_start_time_seconds')],
    },
    {
      page: 'kube-state-metrics',
      labels: {
        job: 'kube-state-metrics',
        instance: 'ama-metrics-ksm.kube-system.svc.cluster.local:8080',
        cluster: 'aks',
      },
      rules: [
        keep(
          'kube_node_(info|status_allocatable|status_capacity|status_condition|spec_taint)',
          'kube_pod_(info|owner|created|start_time|deletion_timestamp|init_container_.*)',
          'kube_pod_container_(info|resource_limits|resource_requests)',
          'kube_pod_container_status_(last_terminated_reason|restarts_total|running|waiting_reason)',
          'kube_pod_status_(phase|reason)',
          'kube_replicaset_owner',
        ),
      ],
    },
    {
      page: 'node-exporter',
      labels: { job: 'node', instance: node, cluster: 'aks' },
      rules: [
        keep('node_memory_(MemTotal|MemAvailable|Buffers|Cached|MemFree|Slab)_bytes', 'node_uname_info'),
      ],
    },
  ],
  // GKE's own packages: GoogleCloudPlatform/prometheus-engine examples/cadvisor-metrics.yaml, and the table of pod metrics at
  // cloud.google.com/kubernetes-engine/docs/how-to/kube-state-metrics
  'google-managed': [
    googleCadvisor(),
    {
      page: 'kube-state-metrics',
      labels: { job: 'kube-state-metrics', instance: 'kube-state-metrics-0:k8s-objects', cluster: 'gke' },
      rules: [
        keep('kube_pod_container_status_(ready|waiting_reason)', 'kube_pod_status_(phase|unschedulable)'),
      ],
    },
  ],
  // The same with examples/kube-state-metrics/kube-state-metrics.yaml of prometheus-engine
  'google-managed-with-kube-state-metrics': [
    googleCadvisor(),
    {
      page: 'kube-state-metrics',
      labels: { job: 'kube-state-metrics', instance: 'kube-state-metrics-0:metrics', cluster: 'gke' },
      rules: [
        keep(
          'kube_(daemonset|deployment|replicaset|pod|namespace|node|statefulset|persistentvolume|horizontalpodautoscaler|job_created)(_.+)?',
        ),
      ],
    },
  ],
  // The default scraper configuration in the user guide of Amazon Managed Service for Prometheus; its job pod_exporter finds a
  // kube-state-metrics that users install
  'amazon-managed': [
    { page: 'cadvisor', labels: { job: 'cadvisor', instance: node, kubernetes_io_os: 'linux' } },
    { page: 'kube-state-metrics', labels: { job: 'pod_exporter', instance: '10.0.1.8:8080' } },
  ],
  'plain-without-honor-labels': [
    { page: 'cadvisor', labels: { job: 'kubernetes-nodes-cadvisor', instance: node } },
    {
      page: 'kube-state-metrics',
      labels: {
        job: 'kubernetes-pods',
        instance: '10.244.0.9:8080',
        namespace: 'monitoring',
        pod: 'kube-state-metrics-0',
        container: 'kube-state-metrics',
      },
    },
  ],
} as const satisfies Record<string, readonly ScrapeJob[]>;

export const fullOfPageCache = {
  'page-cache': [
    ...kubePrometheusStack,
    { page: 'page-cache', labels: { job: 'kubelet', instance: `${address}:10250`, node } },
  ],
} as const satisfies Record<string, readonly ScrapeJob[]>;

/** The same with the settings that `evictrank check` prints for them. */
export const withSettings = {
  'kube-prometheus-stack-with-settings': [
    ...kubePrometheusStack.filter(({ page }) => page !== 'cadvisor'),
    kubePrometheusStackKubelet(
      'cadvisor',
      relabelConfigs(stackValues.kubelet.serviceMonitor.cAdvisorMetricRelabelings),
    ),
    kubePrometheusStackKubelet(
      'resource',
      relabelConfigs(stackValues.kubelet.serviceMonitor.resourceMetricRelabelings),
    ),
    {
      page: 'kube-scheduler',
      labels: {
        job: 'kube-scheduler',
        instance: `${address}:10259`,
        endpoint: 'http-metrics',
        namespace: 'kube-system',
        pod: 'kube-scheduler-real-node',
        service: 'kube-prometheus-stack-kube-scheduler',
      },
      rules: relabelConfigs(stackValues.kubeScheduler.serviceMonitor.resource.metricRelabelings),
    },
  ],
  'grafana-with-settings': keepingAlso(collectors.grafana.settings(), byDefault['grafana-k8s-monitoring']),
  'azure-with-settings': keepingAlso(collectors.azure.settings(), byDefault['azure-managed']),
  'google-with-settings': [
    googleCadvisor(),
    {
      page: 'kube-state-metrics',
      labels: { job: 'kube-state-metrics', instance: 'kube-state-metrics-0:metrics', cluster: 'gke' },
      rules: relabelConfigs(
        (parse(collectors.google.settings()) as { metricRelabeling: object[] }).metricRelabeling,
      ),
    },
  ],
} as const satisfies Record<string, readonly ScrapeJob[]>;

export type CollectorId = keyof typeof fullOfPageCache | keyof typeof byDefault | keyof typeof withSettings;

/** Adds the metrics in the settings to an allow-list. */
function keepingAlso(settings: string, jobs: readonly ScrapeJob[]): readonly ScrapeJob[] {
  const metrics = settings.match(/\b(kube|kubelet|pod|container)_\w+/g) ?? [];
  const isTurnedOff = (rule: object): boolean =>
    Object.entries({ container: 'dropEmptyContainerLabels', image: 'dropEmptyImageLabels' }).some(
      ([label, setting]) =>
        JSON.stringify(rule).includes(`"${label}"]`) && settings.includes(`${setting}: false`),
    );
  return jobs.map((job) => ({
    ...job,
    rules: (job.rules ?? [])
      .filter((rule) => !isTurnedOff(rule))
      .map((rule) =>
        'regex' in rule && 'action' in rule && rule.action === 'keep'
          ? { ...rule, regex: [rule.regex, ...metrics].join('|') }
          : rule,
      ),
  }));
}

/** Converts relabelings from the format of custom resources to that of Prometheus. */
function relabelConfigs(rules: readonly object[]): readonly object[] {
  return rules.map((rule) =>
    Object.fromEntries(
      Object.entries(rule).map(([key, value]) => [key === 'sourceLabels' ? 'source_labels' : key, value]),
    ),
  );
}

function googleCadvisor(): ScrapeJob {
  return {
    page: 'cadvisor',
    labels: { job: 'gmp-kubelet-cadvisor', instance: `${node}:metrics/cadvisor`, node, cluster: 'gke' },
    rules: [keep('container_memory_(rss|working_set_bytes)')],
  };
}

/** The jobs of all collectors for one Prometheus; the label `collector` distinguishes them. */
export function scrapeConfigs(
  all: Readonly<Record<string, readonly ScrapeJob[]>>,
  target: string,
): readonly object[] {
  return Object.entries(all).flatMap(([collector, jobs]) =>
    jobs.map(({ page, labels, honorsLabels = false, rules = [] }) => ({
      job_name: `${collector}/${page}`,
      metrics_path: `/${page}`,
      honor_labels: honorsLabels,
      static_configs: [{ targets: [target], labels: { collector, ...labels } }],
      metric_relabel_configs: rules,
    })),
  );
}
