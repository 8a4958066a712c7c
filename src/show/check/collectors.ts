import { stagedInputs } from '../../rank/inputs/catalogue/detail-inputs.ts';
import { allOfObjects } from '../../rank/inputs/facts/catalogue.ts';
import {
  type AllowList,
  allowListEntries,
  allowListFlag,
  allowListOf,
  withKeys,
} from '../../sources/workloads/allow-list.ts';

/** A common way to collect metrics, with settings that add what evictrank reads. */
export interface Collector {
  readonly name: string;
  /** Matchers for `up` that only fit this collector. */
  readonly sign: string;
  /** Metrics that its defaults omit and the settings add. */
  readonly leavesOut: RegExp;
  /** Where the settings go, as the start of a sentence. */
  readonly place: string;
  /** @param labels by default, those that evictrank reads with `--team-label=team`. */
  readonly settings: (labels?: AllowList) => string;
}

/** What evictrank reads from cAdvisor beyond the working set, anonymous memory and cache, which all allow-lists have. */
const cadvisorMetrics = [
  'container_memory_total_active_file_bytes',
  'container_memory_total_inactive_file_bytes',
  'container_memory_mapped_file',
  'container_memory_max_usage_bytes',
  'container_memory_failcnt',
  'container_memory_events_max_total',
  'container_spec_memory_limit_bytes',
  'container_oom_events_total',
  'container_pressure_memory_waiting_seconds_total',
];

/** A review reads these before it offers a node for removal. */
const constraintMetrics = [stagedInputs.volumes, stagedInputs.disruption_budgets].flatMap(({ metric }) =>
  metric.split(', '),
);

// cspell:ignore eksctl
/**
 * The node labels that k8s-monitoring exports by default, apart from those of pools. Helm replaces a list instead of merging it,
 * so the suggested settings repeat them.
 */
export const grafanaNodeLabels: readonly string[] = [
  'alpha.eksctl.io/cluster-name',
  'beta.kubernetes.io/instance-type',
  'cluster-name',
  ...['Name', 'name', 'aws-autoscaling-groupName', 'aws-autoscaling-group-name'].map(
    (name) => `ec2.amazonaws.com/${name}`,
  ),
  'k8s.io/cloud-provider-aws',
  'kubernetes.azure.com/cluster',
  ...['arch', 'hostname', 'os'].map((name) => `kubernetes.io/${name}`),
  'node.kubernetes.io/instance-type',
  'topology.kubernetes.io/region',
  'topology.kubernetes.io/zone',
];

/** Returns the Helm values that set the allow list of kube-state-metrics, if its chart is a subchart. */
function allowListValues(labels: AllowList, indent = ''): string {
  return [
    'kube-state-metrics:',
    '  # The labels that name pools, zones and teams, and that turn off ratio alerts.',
    '  # This replaces any list that you have set, so add its entries here.',
    '  metricLabelsAllowlist:',
    ...allowListEntries(labels).map((entry) => `    - ${entry}`),
  ]
    .map((line) => indent + line)
    .join('\n');
}

export const collectors = {
  // charts/kube-prometheus-stack 88.5.3
  kubePrometheusStack: {
    name: 'kube-prometheus-stack',
    sign: 'job="kubelet",service=~".+-kubelet"',
    leavesOut:
      /^((node|pod)_memory_working_set_bytes|kube_pod_resource_request|container_(spec_memory_limit_bytes|memory_mapped_file))$/,
    place: 'Add to the values of kube-prometheus-stack',
    settings: (labels = allowListOf()) => `${allowListValues(labels)}
kubelet:
  serviceMonitor:
    # Memory usage of nodes and pods, as the kubelet measures it.
    resource: true
    resourcePath: /metrics/resource
    resourceMetricRelabelings:
      - action: keep
        sourceLabels: [__name__]
        regex: (node|pod)_memory_working_set_bytes
    # Replaces the stack's list. It drops the same series, except memory limits and mapped files.
    cAdvisorMetricRelabelings:
      - action: drop
        sourceLabels: [__name__]
        regex: container_(spec_(cpu|memory_reservation|memory_swap)_.+|memory_swap|file_descriptors|tasks_state|threads_max)
      - action: drop
        sourceLabels: [__name__]
        regex: container_(cpu_((cfs_throttled|system|user)_seconds_total|load_average_10s)|fs_(io_.+|sector_.+|.+_merged_total))
      - action: drop
        sourceLabels: [__name__, scope]
        regex: container_memory_failures_total;hierarchy
      - action: drop
        sourceLabels: [__name__, interface]
        regex: container_network_.*;(cali|cilium|cni|lxc|nodelocaldns|tunl).*
      - action: drop
        sourceLabels: [id, pod]
        regex: .+;
kubeScheduler:
  serviceMonitor:
    # Requests and priorities of pods. Not available with managed control planes; omit it there.
    resource:
      enabled: true
      metricRelabelings:
        - action: keep
          sourceLabels: [__name__]
          regex: kube_pod_resource_request
        - action: labelmap
          regex: exported_(.+)
        - action: labeldrop
          regex: exported_.+
`,
  },
  // charts/k8s-monitoring 4.4.0
  grafana: {
    name: 'Grafana k8s-monitoring',
    sign: 'job=~"integrations/kubernetes/.+"',
    leavesOut:
      /^(kube_pod_(status_qos_class|container_status_(running|terminated_reason)|created|overhead_memory_bytes)|pod_memory_working_set_bytes|kubelet_evictions|container_(oom_events_total|spec_memory_limit_bytes|memory_(total_.+|mapped_file|max_usage_bytes|failcnt|events_max_total))|kube_horizontalpodautoscaler_.+)$/,
    place: 'Add to the values of k8s-monitoring',
    settings: (labels = allowListOf()) => `telemetryServices:
${allowListValues(withKeys(labels, 'nodes', grafanaNodeLabels), '  ')}
clusterMetrics:
  kube-state-metrics:
    metricsTuning:
      includeMetrics:
        - kube_pod_status_qos_class
        - kube_pod_container_status_running
        - kube_pod_container_status_terminated_reason
        - kube_pod_created
        - kube_pod_overhead_memory_bytes
        - kube_pod_labels
        - kube_namespace_labels
        - ${allOfObjects}
        - kube_limitrange
        - kube_resourcequota
        - kube_deployment_owner
        - kube_customresource_verticalpodautoscaler_spec_updatepolicy_updatemode
        - kube_horizontalpodautoscaler_info
        - kube_horizontalpodautoscaler_spec_target_metric
${constraintMetrics.map((name) => `        - ${name}`).join('\n')}
  kubelet:
    metricsTuning:
      includeMetrics:
        - kubelet_evictions
        - kubelet_http_inflight_requests
        - process_start_time_seconds
  kubeletResource:
    metricsTuning:
      includeMetrics:
        - pod_memory_working_set_bytes
  cadvisor:
    metricsTuning:
      # Keeps the cgroups of pods, which show why a container was OOM-killed.
      dropEmptyContainerLabels: false
      dropEmptyImageLabels: false
      includeMetrics:
${cadvisorMetrics.map((name) => `        - ${name}`).join('\n')}
`,
  },
  // Azure/prometheus-collector, July 2026
  azure: {
    name: 'Azure Monitor managed Prometheus',
    sign: 'instance=~"ama-metrics-ksm[.].+"',
    leavesOut:
      /^(kube_(pod_(status_qos_class|init_container_status_last_terminated_reason|container_status_terminated_reason|overhead_memory_bytes)|job_owner|horizontalpodautoscaler_.+)|kubelet_evictions|container_(oom_events_total|memory_(total_.+|mapped_file|max_usage_bytes|failcnt|events_max_total)))$/,
    place:
      'Set in the ConfigMap ama-metrics-settings-configmap of the namespace kube-system, below cluster-metrics if its schema-version is v2',
    settings: (labels = allowListOf()) => `default-targets-metrics-keep-list: |-
  kubestate = "kube_pod_status_qos_class|kube_pod_init_container_status_last_terminated_reason|kube_pod_container_status_terminated_reason|kube_pod_overhead_memory_bytes|kube_job_owner|kube_cronjob_info|kube_cronjob_status_last_successful_time|kube_statefulset_replicas|kube_deployment_owner|kube_customresource_verticalpodautoscaler_spec_updatepolicy_updatemode|kube_node_spec_unschedulable|kube_node_labels|kube_pod_labels|kube_namespace_labels|kube_node_role|${allOfObjects}|kube_limitrange|kube_resourcequota|kube_horizontalpodautoscaler_info|kube_horizontalpodautoscaler_spec_target_metric|${constraintMetrics.join('|')}"
  kubelet = "kubelet_evictions|kubelet_http_inflight_requests|process_start_time_seconds"
  cadvisor = "${cadvisorMetrics.join('|')}"
# For pools and teams, also add this option to az aks update --enable-azure-monitor-metrics:
# --ksm-metric-labels-allow-list "${allowListEntries(labels).join(',')}"
`,
  },
  // GoogleCloudPlatform/prometheus-engine, July 2026
  google: {
    name: 'Google Cloud Managed Service for Prometheus',
    sign: 'instance=~".+:(metrics/)?cadvisor"',
    leavesOut: /^kube_(pod_info|node_info|job_owner)$/,
    place:
      'The kube state metrics of GKE do not show the nodes of pods. Deploy kube-state-metrics (https://cloud.google.com/stackdriver/docs/managed-prometheus/exporters/kube_state_metrics) and replace the metricRelabeling of its ClusterPodMonitoring with this one, which keeps the same series and more',
    settings: (labels = allowListOf()) => `metricRelabeling:
  - action: keep
    sourceLabels: [__name__]
    regex: kube_(daemonset|deployment|replicaset|pod|namespace|node|statefulset|persistentvolume|horizontalpodautoscaler|job|cronjob|lease|limitrange|resourcequota|persistentvolumeclaim|storageclass|poddisruptionbudget|customresource_verticalpodautoscaler)(_.+)?
# For pools and teams, also add this argument to the container of kube-state-metrics:
# ${allowListFlag(labels)}
`,
  },
  // The scraper configuration in the user guide of Amazon Managed Service for Prometheus, 2026
  amazon: {
    name: 'Amazon managed collector',
    sign: 'job="pod_exporter"',
    leavesOut: /^kube_(pod_info|node_info)$/,
    place: "Install kube-state-metrics. The collector's job pod_exporter finds it automatically",
    settings: (
      labels = allowListOf(),
    ) => `helm install kube-state-metrics kube-state-metrics --namespace kube-system \\
  --repo https://prometheus-community.github.io/helm-charts \\
  --set-json 'metricLabelsAllowlist=${JSON.stringify(allowListEntries(labels))}'
`,
  },
} as const satisfies Record<string, Collector>;
