# Written by `npm run build:alerts` from src/show/alerts; change it there, or with --set.
groups:
  - name: evictrank-recording
    rules:
      - record: namespace:evictrank_pod_memory_request_bytes:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, node) (evictrank_pod_memory_request_bytes))
      - record: namespace:evictrank_pod_memory_usage_bytes:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, node) (evictrank_pod_memory_usage_bytes))
      - record: namespace:evictrank_pod_memory_peak_bytes:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, node) (evictrank_pod_memory_peak_bytes))
      - record: namespace:evictrank_pod_exceeds_request:sum
        expr: sum by (cluster, namespace) (max by (cluster, namespace, pod, node) (evictrank_pod_comparator_group{basis="now",group="exceeds_request"}))
      - record: node:evictrank_node_eviction_headroom:ratio
        expr: |-
          max by (cluster, node) (evictrank_node_eviction_headroom_bytes)
          / max by (cluster, node) (evictrank_node_memory_allocatable_bytes)
      - record: node:evictrank_node_memory_requests:ratio
        expr: |-
          max by (cluster, node) (evictrank_node_memory_requests_bytes)
          / max by (cluster, node) (evictrank_node_memory_allocatable_bytes)
      - record: node:evictrank_node_memory_peak:ratio
        expr: |-
          max by (cluster, node) (evictrank_node_memory_peak_bytes)
          / max by (cluster, node) (evictrank_node_memory_allocatable_bytes)
      - record: cluster:evictrank_node_qos_order_inversions:sum
        expr: sum by (cluster) (max by (cluster, node) (evictrank_node_qos_order_inversions))
      - record: namespace_workload:evictrank_workload_memory_waste_bytes:max
        expr: |-
          (
            max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes)
            - max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_recommended_request_bytes)
          )
          * max by (cluster, namespace, workload_kind, workload) (evictrank_workload_replicas)
      - record: cluster:evictrank_priority_pods_high:ratio
        expr: |-
          sum by (cluster) (max by (cluster, priority, priority_class) (evictrank_priority_pods{priority=~"1000|[2-9][0-9]{3}|1[1-9][0-9]{2}|10[1-9][0-9]|100[1-9]|[1-9][0-9]{4,}",priority!~"2[0-9]{9}"}))
          / sum by (cluster) (max by (cluster, priority, priority_class) (evictrank_priority_pods{priority!~"2[0-9]{9}"}))
