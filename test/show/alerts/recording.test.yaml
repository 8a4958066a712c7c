# Recording rules: two replicas of the service report each series, which must count once; the second cluster has
# pods and nodes of the same names.
rule_files: [../../../alerts/recording.rules.yaml]
evaluation_interval: 1m
tests:
  - name: "recorded: memory of pods by namespace"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_memory_request_bytes{namespace="shop",pod="a",node="n1",instance="a:8080"}'
        values: "100x5"
      - series: 'evictrank_pod_memory_request_bytes{namespace="shop",pod="a",node="n1",instance="b:8080"}'
        values: "100x5"
      - series: 'evictrank_pod_memory_request_bytes{namespace="shop",pod="b",node="n2",instance="a:8080"}'
        values: "50x5"
      - series: 'evictrank_pod_memory_request_bytes{cluster="c2",namespace="shop",pod="a",node="n1",instance="a:8080"}'
        values: "7x5"
      - series: 'evictrank_pod_memory_usage_bytes{namespace="shop",pod="a",node="n1",instance="a:8080"}'
        values: "120x5"
      - series: 'evictrank_pod_memory_usage_bytes{namespace="shop",pod="a",node="n1",instance="b:8080"}'
        values: "120x5"
      - series: 'evictrank_pod_memory_peak_bytes{namespace="shop",pod="a",node="n1",instance="a:8080"}'
        values: "200x5"
      - series: 'evictrank_pod_memory_peak_bytes{namespace="shop",pod="a",node="n1",instance="b:8080"}'
        values: "200x5"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="a",node="n1",basis="now",group="exceeds_request",instance="a:8080"}'
        values: "1x5"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="a",node="n1",basis="now",group="exceeds_request",instance="b:8080"}'
        values: "1x5"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="a",node="n1",basis="peak",group="exceeds_request",instance="a:8080"}'
        values: "1x5"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="b",node="n2",basis="now",group="within_request",instance="a:8080"}'
        values: "1x5"
    promql_expr_test:
      - expr: namespace:evictrank_pod_memory_request_bytes:sum
        eval_time: 5m
        exp_samples:
          - labels: 'namespace:evictrank_pod_memory_request_bytes:sum{namespace="shop"}'
            value: 150
          - labels: 'namespace:evictrank_pod_memory_request_bytes:sum{cluster="c2",namespace="shop"}'
            value: 7
      - expr: namespace:evictrank_pod_memory_usage_bytes:sum
        eval_time: 5m
        exp_samples:
          - labels: 'namespace:evictrank_pod_memory_usage_bytes:sum{namespace="shop"}'
            value: 120
      - expr: namespace:evictrank_pod_memory_peak_bytes:sum
        eval_time: 5m
        exp_samples:
          - labels: 'namespace:evictrank_pod_memory_peak_bytes:sum{namespace="shop"}'
            value: 200
      - expr: namespace:evictrank_pod_exceeds_request:sum
        eval_time: 5m
        exp_samples:
          - labels: 'namespace:evictrank_pod_exceeds_request:sum{namespace="shop"}'
            value: 1
  - name: "recorded: memory of nodes"
    interval: 1m
    input_series:
      - series: 'evictrank_node_memory_allocatable_bytes{node="n1",instance="a:8080"}'
        values: "1000x5"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n1",instance="b:8080"}'
        values: "1000x5"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c2",node="n1",instance="a:8080"}'
        values: "2000x5"
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080"}'
        values: "250x5"
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="b:8080"}'
        values: "250x5"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="a:8080"}'
        values: "-200x5"
      - series: 'evictrank_node_memory_requests_bytes{node="n1",instance="a:8080"}'
        values: "900x5"
      - series: 'evictrank_node_memory_peak_bytes{node="n1",instance="a:8080"}'
        values: "1200x5"
      - series: 'evictrank_node_qos_order_inversions{node="n1",instance="a:8080"}'
        values: "2x5"
      - series: 'evictrank_node_qos_order_inversions{node="n1",instance="b:8080"}'
        values: "2x5"
      - series: 'evictrank_node_qos_order_inversions{node="n2",instance="a:8080"}'
        values: "1x5"
    promql_expr_test:
      - expr: node:evictrank_node_eviction_headroom:ratio
        eval_time: 5m
        exp_samples:
          - labels: 'node:evictrank_node_eviction_headroom:ratio{node="n1"}'
            value: 0.25
          - labels: 'node:evictrank_node_eviction_headroom:ratio{cluster="c2",node="n1"}'
            value: -0.1
      - expr: node:evictrank_node_memory_requests:ratio
        eval_time: 5m
        exp_samples:
          - labels: 'node:evictrank_node_memory_requests:ratio{node="n1"}'
            value: 0.9
      - expr: node:evictrank_node_memory_peak:ratio
        eval_time: 5m
        exp_samples:
          - labels: 'node:evictrank_node_memory_peak:ratio{node="n1"}'
            value: 1.2
      - expr: cluster:evictrank_node_qos_order_inversions:sum
        eval_time: 5m
        exp_samples:
          - labels: "cluster:evictrank_node_qos_order_inversions:sum"
            value: 3
  - name: "recorded: waste and priorities"
    interval: 1m
    input_series:
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080"}'
        values: "1000x5"
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="b:8080"}'
        values: "1000x5"
      - series: 'evictrank_workload_memory_recommended_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080"}'
        values: "400x5"
      - series: 'evictrank_workload_replicas{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080"}'
        values: "3x5"
      # Under-requested: the waste is negative, a need.
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="StatefulSet",workload="api",instance="a:8080"}'
        values: "100x5"
      - series: 'evictrank_workload_memory_recommended_request_bytes{namespace="shop",workload_kind="StatefulSet",workload="api",instance="a:8080"}'
        values: "150x5"
      - series: 'evictrank_workload_replicas{namespace="shop",workload_kind="StatefulSet",workload="api",instance="a:8080"}'
        values: "2x5"
      - series: 'evictrank_priority_pods{priority="0",priority_class="",instance="a:8080"}'
        values: "60x5"
      - series: 'evictrank_priority_pods{priority="0",priority_class="",instance="b:8080"}'
        values: "60x5"
      - series: 'evictrank_priority_pods{priority="1000",priority_class="important",instance="a:8080"}'
        values: "30x5"
      - series: 'evictrank_priority_pods{priority="1000000000",priority_class="urgent",instance="a:8080"}'
        values: "10x5"
      - series: 'evictrank_priority_pods{priority="2000000000",priority_class="system-cluster-critical",instance="a:8080"}'
        values: "500x5"
    promql_expr_test:
      - expr: namespace_workload:evictrank_workload_memory_waste_bytes:max
        eval_time: 5m
        exp_samples:
          - labels: 'namespace_workload:evictrank_workload_memory_waste_bytes:max{namespace="shop",workload_kind="Deployment",workload="api"}'
            value: 1800
          - labels: 'namespace_workload:evictrank_workload_memory_waste_bytes:max{namespace="shop",workload_kind="StatefulSet",workload="api"}'
            value: -100
      - expr: cluster:evictrank_priority_pods_high:ratio
        eval_time: 5m
        exp_samples:
          - labels: "cluster:evictrank_priority_pods_high:ratio"
            value: 0.4
