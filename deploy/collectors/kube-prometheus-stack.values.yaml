kube-state-metrics:
  # The labels that name pools, zones and teams, and that turn off ratio alerts.
  # This replaces any list that you have set, so add its entries here.
  metricLabelsAllowlist:
    - nodes=[karpenter.sh/nodepool,eks.amazonaws.com/nodegroup,alpha.eksctl.io/nodegroup-name,cloud.google.com/gke-nodepool,kubernetes.azure.com/agentpool,agentpool,kops.k8s.io/instancegroup,topology.kubernetes.io/zone]
    - pods=[team,evictrank/ratio-alerts]
    - namespaces=[team,evictrank/ratio-alerts]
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
