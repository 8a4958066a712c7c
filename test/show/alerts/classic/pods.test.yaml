# Alerts about pods in the eviction order.
rule_files: [../../../../alerts/classic/evictrank.rules.yaml]
evaluation_interval: 1m
tests:
  - name: "EvictrankPodOverRequest: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_memory_usage_request_ratio{namespace="shop",pod="api-1",node="n1",basis="peak",instance="a:8080",job="evictrank"}'
        values: "1.5x60 stale"
      - series: 'evictrank_pod_time_over_request_ratio{namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0.5x60 stale"
      # A system namespace is not watched, and the basis now is not the peak.
      - series: 'evictrank_pod_memory_usage_request_ratio{namespace="kube-system",pod="dns-1",node="n1",basis="peak",instance="a:8080",job="evictrank"}'
        values: "1.5x200"
      - series: 'evictrank_pod_time_over_request_ratio{namespace="kube-system",pod="dns-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0.5x200"
      - series: 'evictrank_pod_memory_usage_request_ratio{namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "1.5x200"
      - series: 'evictrank_pod_time_over_request_ratio{namespace="shop",pod="web-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0.5x200"
    alert_rule_test:
      - eval_time: 29m
        alertname: EvictrankPodOverRequest
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankPodOverRequest
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: &text1
              summary: "A pod uses more memory than it requests for a good share of the window."
              description: "Pod shop/api-1 on node n1 peaked at 150% of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise the request to what `evictrank review` recommends, or find out with `evictrank explain shop/api-1` why it grew."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodoverrequest"
      - eval_time: 75m
        alertname: EvictrankPodOverRequest
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: *text1
      - eval_time: 77m
        alertname: EvictrankPodOverRequest
        exp_alerts: []
  - name: "EvictrankPodOverRequest: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_memory_usage_request_ratio{namespace="shop",pod="api-1",node="n1",basis="peak",instance="a:8080",job="evictrank"}'
        values: "1.1x200"
      - series: 'evictrank_pod_time_over_request_ratio{namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0.5x200"
      - series: 'evictrank_pod_memory_usage_request_ratio{namespace="shop",pod="web-1",node="n1",basis="peak",instance="a:8080",job="evictrank"}'
        values: "1.5x200"
      - series: 'evictrank_pod_time_over_request_ratio{namespace="shop",pod="web-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0.25x200"
    alert_rule_test:
      - eval_time: 3h
        alertname: EvictrankPodOverRequest
        exp_alerts: []
  - name: "EvictrankPodOverRequest: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      # Two replicas, and two scrape jobs for one of them.
      - series: 'evictrank_pod_memory_usage_request_ratio{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="peak",instance="a:8080",job="evictrank"}'
        values: "1.5x60"
      - series: 'evictrank_pod_memory_usage_request_ratio{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="peak",instance="b:8080",job="evictrank"}'
        values: "1.5x60"
      - series: 'evictrank_pod_memory_usage_request_ratio{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="peak",instance="a:8080",job="pods"}'
        values: "1.5x60"
      - series: 'evictrank_pod_time_over_request_ratio{cluster="c1",namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "0.5x60"
      - series: 'evictrank_pod_time_over_request_ratio{cluster="c1",namespace="shop",pod="api-1",node="n1",instance="b:8080",job="evictrank"}'
        values: "0.5x60"
      # The service is replaced after 20 minutes; the pod is the same.
      - series: 'evictrank_pod_memory_usage_request_ratio{cluster="c2",namespace="shop",pod="api-1",node="n1",basis="peak",instance="old:8080",job="evictrank"}'
        values: "1.5x20 stale"
      - series: 'evictrank_pod_time_over_request_ratio{cluster="c2",namespace="shop",pod="api-1",node="n1",instance="old:8080",job="evictrank"}'
        values: "0.5x20 stale"
      - series: 'evictrank_pod_memory_usage_request_ratio{cluster="c2",namespace="shop",pod="api-1",node="n1",basis="peak",instance="new:8080",job="evictrank"}'
        values: "_x20 1.5x60"
      - series: 'evictrank_pod_time_over_request_ratio{cluster="c2",namespace="shop",pod="api-1",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x20 0.5x60"
    alert_rule_test:
      - eval_time: 29m
        alertname: EvictrankPodOverRequest
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankPodOverRequest
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod uses more memory than it requests for a good share of the window."
              description: "Pod shop/api-1 on node n1 of cluster c1 peaked at 150% of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise the request to what `evictrank review` recommends, or find out with `evictrank explain shop/api-1` why it grew."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodoverrequest"
          - exp_labels: { severity: warning, cluster: c2, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod uses more memory than it requests for a good share of the window."
              description: "Pod shop/api-1 on node n1 of cluster c2 peaked at 150% of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise the request to what `evictrank review` recommends, or find out with `evictrank explain shop/api-1` why it grew."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodoverrequest"
  - name: "EvictrankPodNextToGo: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_eviction_distance_bytes{namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "314572800x30 stale"
      # Far enough from its eviction.
      - series: 'evictrank_pod_eviction_distance_bytes{namespace="shop",pod="web-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "943718400x30 stale"
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "104857600x30 stale"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "8589934592x30 stale"
    alert_rule_test:
      - eval_time: 4m
        alertname: EvictrankPodNextToGo
        exp_alerts: []
      - eval_time: 5m
        alertname: EvictrankPodNextToGo
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: &text2
              summary: "A pod is about to be evicted because its node is nearly out of memory."
              description: "Pod shop/api-1 on node n1 is evicted once the node has lost another 300MiB of memory; the node has less than 5% of its allocatable memory left above the eviction threshold. See the order with `evictrank rank --node n1`, then move pods off the node or raise the request of this one."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodnexttogo"
      - eval_time: 40m
        alertname: EvictrankPodNextToGo
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: *text2
      - eval_time: 42m
        alertname: EvictrankPodNextToGo
        exp_alerts: []
  - name: "EvictrankPodNextToGo: just below"
    interval: 1m
    input_series:
      # The distance is the limit itself.
      - series: 'evictrank_pod_eviction_distance_bytes{namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "536870912x60"
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "104857600x60"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "8589934592x60"
      # The node has just 5 % of its allocatable memory left.
      - series: 'evictrank_pod_eviction_distance_bytes{namespace="shop",pod="api-1",node="n2",instance="a:8080",job="evictrank"}'
        values: "314572800x60"
      - series: 'evictrank_node_eviction_headroom_bytes{node="n2",instance="a:8080",job="evictrank"}'
        values: "429496730x60"
      - series: 'evictrank_node_memory_allocatable_bytes{node="n2",instance="a:8080",job="evictrank"}'
        values: "8589934592x60"
    alert_rule_test:
      - eval_time: 60m
        alertname: EvictrankPodNextToGo
        exp_alerts: []
  - name: "EvictrankPodNextToGo: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_eviction_distance_bytes{cluster="c1",namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "314572800x30"
      - series: 'evictrank_pod_eviction_distance_bytes{cluster="c1",namespace="shop",pod="api-1",node="n1",instance="b:8080",job="evictrank"}'
        values: "314572800x30"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "104857600x30"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="b:8080",job="evictrank"}'
        values: "104857600x30"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "8589934592x30"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c1",node="n1",instance="a:8080",job="pods"}'
        values: "8589934592x30"
      # The service is replaced after 3 minutes.
      - series: 'evictrank_pod_eviction_distance_bytes{cluster="c2",namespace="shop",pod="api-1",node="n1",instance="old:8080",job="evictrank"}'
        values: "314572800x3 stale"
      - series: 'evictrank_pod_eviction_distance_bytes{cluster="c2",namespace="shop",pod="api-1",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x3 314572800x30"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="old:8080",job="evictrank"}'
        values: "104857600x3 stale"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x3 104857600x30"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c2",node="n1",instance="old:8080",job="evictrank"}'
        values: "8589934592x3 stale"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c2",node="n1",instance="new:8080",job="evictrank"}'
        values: "_x3 8589934592x30"
      # The same node name in a third cluster has memory to spare.
      - series: 'evictrank_pod_eviction_distance_bytes{cluster="c3",namespace="shop",pod="api-1",node="n1",instance="a:8080",job="evictrank"}'
        values: "314572800x30"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c3",node="n1",instance="a:8080",job="evictrank"}'
        values: "4294967296x30"
      - series: 'evictrank_node_memory_allocatable_bytes{cluster="c3",node="n1",instance="a:8080",job="evictrank"}'
        values: "8589934592x30"
    alert_rule_test:
      - eval_time: 4m
        alertname: EvictrankPodNextToGo
        exp_alerts: []
      - eval_time: 5m
        alertname: EvictrankPodNextToGo
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod is about to be evicted because its node is nearly out of memory."
              description: "Pod shop/api-1 on node n1 of cluster c1 is evicted once the node has lost another 300MiB of memory; the node has less than 5% of its allocatable memory left above the eviction threshold. See the order with `evictrank rank --node n1`, then move pods off the node or raise the request of this one."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodnexttogo"
          - exp_labels: { severity: warning, cluster: c2, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod is about to be evicted because its node is nearly out of memory."
              description: "Pod shop/api-1 on node n1 of cluster c2 is evicted once the node has lost another 300MiB of memory; the node has less than 5% of its allocatable memory left above the eviction threshold. See the order with `evictrank rank --node n1`, then move pods off the node or raise the request of this one."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodnexttogo"
  - name: "EvictrankGuaranteedPodRankedFirst: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "3x90 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x90 stale"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "4x90 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x90 stale"
      # Guaranteed, but after every pod of a lower class.
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="last-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "5x90 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="last-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="last",instance="a:8080",job="evictrank"}'
        values: "1x90 stale"
    alert_rule_test:
      - eval_time: 59m
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts:
          - exp_labels: { severity: info, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: &text3
              summary: "A Guaranteed pod would be evicted before a Burstable or BestEffort one."
              description: "Pod shop/api-1 on node n1 is Guaranteed and yet number 3 in the eviction order, before pods of a lower QoS class: the kubelet compares priority and usage over request, never the class. Give it a higher priority class; `evictrank explain shop/api-1` names the comparator that decided."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankguaranteedpodrankedfirst"
      - eval_time: 120m
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts:
          - exp_labels: { severity: info, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: *text3
      - eval_time: 122m
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts: []
  - name: "EvictrankGuaranteedPodRankedFirst: just below"
    interval: 1m
    input_series:
      # The rank is one too high.
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "4x200"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x200"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "5x200"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x200"
      # A tie is not before.
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="api-1",node="n2",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x200"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n2",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x200"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="web-1",node="n2",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x200"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n2",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x200"
    alert_rule_test:
      - eval_time: 3h
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts: []
  - name: "EvictrankGuaranteedPodRankedFirst: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "3x90"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="now",instance="b:8080",job="evictrank"}'
        values: "3x90"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x90"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="b:8080",job="evictrank"}'
        values: "1x90"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "4x90"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="shop",pod="web-1",node="n1",basis="now",instance="b:8080",job="evictrank"}'
        values: "4x90"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x90"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="pods"}'
        values: "1x90"
      # The pod is replaced under its name after 30 minutes: both uids overlap.
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c2",namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "3x90"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x30 stale"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n1",uid="u2",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "_x28 1x60"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c2",namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "4x90"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x90"
      # In a third cluster the pods of that node are ranked by class.
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c3",namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "2x90"
      - series: 'evictrank_pod_info{cluster="c3",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Guaranteed",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x90"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c3",namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x90"
      - series: 'evictrank_pod_info{cluster="c3",namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x90"
    alert_rule_test:
      - eval_time: 59m
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankGuaranteedPodRankedFirst
        exp_alerts:
          - exp_labels: { severity: info, cluster: c1, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A Guaranteed pod would be evicted before a Burstable or BestEffort one."
              description: "Pod shop/api-1 on node n1 of cluster c1 is Guaranteed and yet number 3 in the eviction order, before pods of a lower QoS class: the kubelet compares priority and usage over request, never the class. Give it a higher priority class; `evictrank explain shop/api-1` names the comparator that decided."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankguaranteedpodrankedfirst"
          - exp_labels: { severity: info, cluster: c2, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A Guaranteed pod would be evicted before a Burstable or BestEffort one."
              description: "Pod shop/api-1 on node n1 of cluster c2 is Guaranteed and yet number 3 in the eviction order, before pods of a lower QoS class: the kubelet compares priority and usage over request, never the class. Give it a higher priority class; `evictrank explain shop/api-1` names the comparator that decided."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankguaranteedpodrankedfirst"
  - name: "EvictrankImportantPodExceedsRequest: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_memory_over_request_bytes{namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "209715200x40 stale"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="api-1",node="n1",basis="now",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="1000",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
      # Within its request now, though not at its peak.
      - series: 'evictrank_pod_memory_over_request_bytes{namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "-209715200x40 stale"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="web-1",node="n1",basis="now",group="within_request",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="web-1",node="n1",basis="peak",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="1000",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: &text4
              summary: "A pod of high priority is in the group that is evicted first."
              description: "Pod shop/api-1 on node n1 has a priority of 1000 or more but uses 200MiB above its memory request, so the kubelet takes it before every pod within its request, whatever their priority. Raise its request; `evictrank explain shop/api-1` shows by how much."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankimportantpodexceedsrequest"
      - eval_time: 55m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: *text4
      - eval_time: 57m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts: []
  - name: "EvictrankImportantPodExceedsRequest: just below"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_memory_over_request_bytes{namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "209715200x60"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="api-1",node="n1",basis="now",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="999",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x60"
      # A negative priority has as many digits.
      - series: 'evictrank_pod_memory_over_request_bytes{namespace="shop",pod="web-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "209715200x60"
      - series: 'evictrank_pod_comparator_group{namespace="shop",pod="web-1",node="n1",basis="now",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="-5000",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x60"
    alert_rule_test:
      - eval_time: 60m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts: []
  - name: "EvictrankImportantPodExceedsRequest: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_memory_over_request_bytes{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "209715200x40"
      - series: 'evictrank_pod_memory_over_request_bytes{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="now",instance="b:8080",job="evictrank"}'
        values: "209715200x40"
      - series: 'evictrank_pod_comparator_group{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="now",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_comparator_group{cluster="c1",namespace="shop",pod="api-1",node="n1",basis="now",group="exceeds_request",instance="b:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="100000",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="100000",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="pods"}'
        values: "1x40"
      # The pod is replaced under its name after 10 minutes: both uids overlap.
      - series: 'evictrank_pod_memory_over_request_bytes{cluster="c2",namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "209715200x40"
      - series: 'evictrank_pod_comparator_group{cluster="c2",namespace="shop",pod="api-1",node="n1",basis="now",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="2500",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x10 stale"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n1",uid="u2",qos_class="Burstable",priority="2500",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "_x9 1x40"
      # The same pod of a third cluster has no priority.
      - series: 'evictrank_pod_memory_over_request_bytes{cluster="c3",namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "209715200x40"
      - series: 'evictrank_pod_comparator_group{cluster="c3",namespace="shop",pod="api-1",node="n1",basis="now",group="exceeds_request",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_info{cluster="c3",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x40"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankImportantPodExceedsRequest
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod of high priority is in the group that is evicted first."
              description: "Pod shop/api-1 on node n1 of cluster c1 has a priority of 1000 or more but uses 200MiB above its memory request, so the kubelet takes it before every pod within its request, whatever their priority. Raise its request; `evictrank explain shop/api-1` shows by how much."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankimportantpodexceedsrequest"
          - exp_labels: { severity: warning, cluster: c2, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod of high priority is in the group that is evicted first."
              description: "Pod shop/api-1 on node n1 of cluster c2 has a priority of 1000 or more but uses 200MiB above its memory request, so the kubelet takes it before every pod within its request, whatever their priority. Raise its request; `evictrank explain shop/api-1` shows by how much."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankimportantpodexceedsrequest"
  - name: "EvictrankBestEffortPodInProtectedNamespace: fires, just before, gone"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_eviction_risk_rank{namespace="kube-system",pod="agent-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "2x40 stale"
      - series: 'evictrank_pod_info{namespace="kube-system",pod="agent-1",node="n1",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="agent",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts:
          - exp_labels: { severity: warning, namespace: kube-system, pod: agent-1, node: n1 }
            exp_annotations: &text5
              summary: "A pod in a protected namespace has no memory request and can be evicted."
              description: "Pod kube-system/agent-1 on node n1 is BestEffort and number 2 in the eviction order: without a request any usage exceeds it. Set a memory request (`evictrank review` recommends one), or a system priority class if it must never be evicted."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankbesteffortpodinprotectednamespace"
      - eval_time: 55m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts:
          - exp_labels: { severity: warning, namespace: kube-system, pod: agent-1, node: n1 }
            exp_annotations: *text5
      - eval_time: 57m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts: []
  - name: "EvictrankBestEffortPodInProtectedNamespace: just below"
    interval: 1m
    input_series:
      # Burstable, in a namespace that is not protected, or never evicted and so without a rank.
      - series: 'evictrank_pod_eviction_risk_rank{namespace="kube-system",pod="dns-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "5x60"
      - series: 'evictrank_pod_info{namespace="kube-system",pod="dns-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="dns",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'evictrank_pod_eviction_risk_rank{namespace="shop",pod="api-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'evictrank_pod_info{namespace="kube-system",pod="proxy-1",node="n1",uid="u1",qos_class="BestEffort",priority="2000001000",priority_class="system-node-critical",workload_kind="Deployment",workload="proxy",instance="a:8080",job="evictrank"}'
        values: "1x60"
    alert_rule_test:
      - eval_time: 60m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts: []
  - name: "EvictrankBestEffortPodInProtectedNamespace: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="kube-system",pod="agent-1",node="n1",basis="now",instance="a:8080",job="evictrank"}'
        values: "2x40"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c1",namespace="kube-system",pod="agent-1",node="n1",basis="now",instance="b:8080",job="evictrank"}'
        values: "2x40"
      - series: 'evictrank_pod_info{cluster="c1",namespace="kube-system",pod="agent-1",node="n1",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="agent",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_info{cluster="c1",namespace="kube-system",pod="agent-1",node="n1",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="agent",instance="a:8080",job="pods"}'
        values: "1x40"
      # The pod is replaced under its name after 10 minutes.
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c2",namespace="kube-system",pod="agent-1",node="n1",basis="now",instance="old:8080",job="evictrank"}'
        values: "2x10 stale"
      - series: 'evictrank_pod_eviction_risk_rank{cluster="c2",namespace="kube-system",pod="agent-1",node="n1",basis="now",instance="new:8080",job="evictrank"}'
        values: "_x9 2x40"
      - series: 'evictrank_pod_info{cluster="c2",namespace="kube-system",pod="agent-1",node="n1",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="agent",instance="old:8080",job="evictrank"}'
        values: "1x10 stale"
      - series: 'evictrank_pod_info{cluster="c2",namespace="kube-system",pod="agent-1",node="n1",uid="u2",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="agent",instance="new:8080",job="evictrank"}'
        values: "_x9 1x40"
    alert_rule_test:
      - eval_time: 14m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts: []
      - eval_time: 15m
        alertname: EvictrankBestEffortPodInProtectedNamespace
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, namespace: kube-system, pod: agent-1, node: n1 }
            exp_annotations:
              summary: "A pod in a protected namespace has no memory request and can be evicted."
              description: "Pod kube-system/agent-1 on node n1 of cluster c1 is BestEffort and number 2 in the eviction order: without a request any usage exceeds it. Set a memory request (`evictrank review` recommends one), or a system priority class if it must never be evicted."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankbesteffortpodinprotectednamespace"
          - exp_labels: { severity: warning, cluster: c2, namespace: kube-system, pod: agent-1, node: n1 }
            exp_annotations:
              summary: "A pod in a protected namespace has no memory request and can be evicted."
              description: "Pod kube-system/agent-1 on node n1 of cluster c2 is BestEffort and number 2 in the eviction order: without a request any usage exceeds it. Set a memory request (`evictrank review` recommends one), or a system priority class if it must never be evicted."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankbesteffortpodinprotectednamespace"
