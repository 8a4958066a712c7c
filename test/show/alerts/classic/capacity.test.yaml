# Alerts about how memory and priorities are handed out.
rule_files: [../../../../alerts/classic/evictrank.rules.yaml]
evaluation_interval: 5m
tests:
  - name: "EvictrankWorkloadRequestWaste: fires, just before, gone"
    interval: 5m
    input_series:
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "3221225472x96 stale"
      - series: 'evictrank_workload_memory_recommended_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1073741824x96 stale"
      - series: 'evictrank_workload_replicas{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "3x96 stale"
      - series: 'evictrank_window_coverage_ratio{instance="a:8080",job="evictrank"}'
        values: "1x300"
    alert_rule_test:
      - eval_time: 355m
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts: []
      - eval_time: 6h
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts:
          - exp_labels: { severity: info, namespace: shop, workload_kind: Deployment, workload: api }
            exp_annotations: &text1
              summary: "A workload requests far more memory than it needed in the whole window."
              description: "Deployment shop/api requests 6GiB more than its pods need, more than 50% of the request. Lower the request to what `evictrank review` recommends."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankworkloadrequestwaste"
      - eval_time: 9h
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts:
          - exp_labels: { severity: info, namespace: shop, workload_kind: Deployment, workload: api }
            exp_annotations: *text1
      - eval_time: 9h10m
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts: []
  - name: "EvictrankWorkloadRequestWaste: just below"
    interval: 5m
    input_series:
      # As much as 4 GiB in all.
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "2147483648x200"
      - series: 'evictrank_workload_memory_recommended_request_bytes{namespace="shop",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "536870912x200"
      - series: 'evictrank_workload_replicas{namespace="shop",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "2x200"
      # Half of the request.
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="Deployment",workload="db",instance="a:8080",job="evictrank"}'
        values: "8589934592x200"
      - series: 'evictrank_workload_memory_recommended_request_bytes{namespace="shop",workload_kind="Deployment",workload="db",instance="a:8080",job="evictrank"}'
        values: "4294967296x200"
      - series: 'evictrank_workload_replicas{namespace="shop",workload_kind="Deployment",workload="db",instance="a:8080",job="evictrank"}'
        values: "3x200"
      - series: 'evictrank_window_coverage_ratio{instance="a:8080",job="evictrank"}'
        values: "1x200"
    alert_rule_test:
      - eval_time: 12h
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts: []
  - name: "EvictrankWorkloadRequestWaste: just below"
    interval: 5m
    input_series:
      # The window is not read yet.
      - series: 'evictrank_workload_memory_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "3221225472x200"
      - series: 'evictrank_workload_memory_recommended_request_bytes{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1073741824x200"
      - series: 'evictrank_workload_replicas{namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "3x200"
      - series: 'evictrank_window_coverage_ratio{instance="a:8080",job="evictrank"}'
        values: "0.89x200"
    alert_rule_test:
      - eval_time: 12h
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts: []
  - name: "EvictrankWorkloadRequestWaste: duplicate series, restart, clusters"
    interval: 5m
    input_series:
      - series: 'evictrank_workload_memory_request_bytes{cluster="c1",namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "3221225472x96"
      - series: 'evictrank_workload_memory_recommended_request_bytes{cluster="c1",namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1073741824x96"
      - series: 'evictrank_workload_replicas{cluster="c1",namespace="shop",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "3x96"
      - series: 'evictrank_workload_memory_request_bytes{cluster="c1",namespace="shop",workload_kind="Deployment",workload="api",instance="b:8080",job="evictrank"}'
        values: "3221225472x96"
      - series: 'evictrank_workload_memory_recommended_request_bytes{cluster="c1",namespace="shop",workload_kind="Deployment",workload="api",instance="b:8080",job="evictrank"}'
        values: "1073741824x96"
      - series: 'evictrank_workload_replicas{cluster="c1",namespace="shop",workload_kind="Deployment",workload="api",instance="b:8080",job="evictrank"}'
        values: "3x96"
      # The service is replaced after two hours.
      - series: 'evictrank_workload_memory_request_bytes{cluster="c2",namespace="shop",workload_kind="Deployment",workload="api",instance="old:8080",job="evictrank"}'
        values: "3221225472x24 stale"
      - series: 'evictrank_workload_memory_recommended_request_bytes{cluster="c2",namespace="shop",workload_kind="Deployment",workload="api",instance="old:8080",job="evictrank"}'
        values: "1073741824x24 stale"
      - series: 'evictrank_workload_replicas{cluster="c2",namespace="shop",workload_kind="Deployment",workload="api",instance="old:8080",job="evictrank"}'
        values: "3x24 stale"
      - series: 'evictrank_workload_memory_request_bytes{cluster="c2",namespace="shop",workload_kind="Deployment",workload="api",instance="new:8080",job="evictrank"}'
        values: "_x24 3221225472x96"
      - series: 'evictrank_workload_memory_recommended_request_bytes{cluster="c2",namespace="shop",workload_kind="Deployment",workload="api",instance="new:8080",job="evictrank"}'
        values: "_x24 1073741824x96"
      - series: 'evictrank_workload_replicas{cluster="c2",namespace="shop",workload_kind="Deployment",workload="api",instance="new:8080",job="evictrank"}'
        values: "_x24 3x96"
      - series: 'evictrank_window_coverage_ratio{instance="a:8080",job="evictrank"}'
        values: "1x200"
      - series: 'evictrank_window_coverage_ratio{instance="b:8080",job="evictrank"}'
        values: "1x200"
    alert_rule_test:
      - eval_time: 355m
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts: []
      - eval_time: 6h
        alertname: EvictrankWorkloadRequestWaste
        exp_alerts:
          - exp_labels:
              { severity: info, cluster: c1, namespace: shop, workload_kind: Deployment, workload: api }
            exp_annotations:
              summary: "A workload requests far more memory than it needed in the whole window."
              description: "Deployment shop/api of cluster c1 requests 6GiB more than its pods need, more than 50% of the request. Lower the request to what `evictrank review` recommends."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankworkloadrequestwaste"
          - exp_labels:
              { severity: info, cluster: c2, namespace: shop, workload_kind: Deployment, workload: api }
            exp_annotations:
              summary: "A workload requests far more memory than it needed in the whole window."
              description: "Deployment shop/api of cluster c2 requests 6GiB more than its pods need, more than 50% of the request. Lower the request to what `evictrank review` recommends."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankworkloadrequestwaste"
  - name: "EvictrankPriorityInflation: fires, just before, gone"
    interval: 5m
    input_series:
      - series: 'evictrank_priority_pods{priority="0",priority_class="",instance="a:8080",job="evictrank"}'
        values: "40x96 stale"
      - series: 'evictrank_priority_pods{priority="1000",priority_class="important",instance="a:8080",job="evictrank"}'
        values: "50x96 stale"
      - series: 'evictrank_priority_pods{priority="100000",priority_class="urgent",instance="a:8080",job="evictrank"}'
        values: "10x96 stale"
      # System pods are never evicted and do not count.
      - series: 'evictrank_priority_pods{priority="2000001000",priority_class="system-node-critical",instance="a:8080",job="evictrank"}'
        values: "900x96 stale"
    alert_rule_test:
      - eval_time: 355m
        alertname: EvictrankPriorityInflation
        exp_alerts: []
      - eval_time: 6h
        alertname: EvictrankPriorityInflation
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations: &text2
              summary: "Most pods claim a high priority, so priority no longer protects any of them."
              description: "60% of the evictable pods have a priority of 1000 or more: the kubelet cannot tell the important ones apart by priority. See the classes with `evictrank review` and keep the high ones for the few that need them."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpriorityinflation"
      - eval_time: 9h
        alertname: EvictrankPriorityInflation
        exp_alerts:
          - exp_labels: { severity: info }
            exp_annotations: *text2
      - eval_time: 9h10m
        alertname: EvictrankPriorityInflation
        exp_alerts: []
  - name: "EvictrankPriorityInflation: just below"
    interval: 5m
    input_series:
      - series: 'evictrank_priority_pods{priority="0",priority_class="",instance="a:8080",job="evictrank"}'
        values: "30x200"
      - series: 'evictrank_priority_pods{priority="999",priority_class="almost",instance="a:8080",job="evictrank"}'
        values: "20x200"
      - series: 'evictrank_priority_pods{priority="1000",priority_class="important",instance="a:8080",job="evictrank"}'
        values: "50x200"
      - series: 'evictrank_priority_pods{priority="2000001000",priority_class="system-node-critical",instance="a:8080",job="evictrank"}'
        values: "900x200"
    alert_rule_test:
      - eval_time: 12h
        alertname: EvictrankPriorityInflation
        exp_alerts: []
  - name: "EvictrankPriorityInflation: duplicate series, restart, clusters"
    interval: 5m
    input_series:
      - series: 'evictrank_priority_pods{cluster="c1",priority="0",priority_class="",instance="a:8080",job="evictrank"}'
        values: "40x96"
      - series: 'evictrank_priority_pods{cluster="c1",priority="0",priority_class="",instance="b:8080",job="evictrank"}'
        values: "40x96"
      - series: 'evictrank_priority_pods{cluster="c1",priority="1000",priority_class="important",instance="a:8080",job="evictrank"}'
        values: "60x96"
      # The service is replaced after two hours.
      - series: 'evictrank_priority_pods{cluster="c2",priority="0",priority_class="",instance="old:8080",job="evictrank"}'
        values: "25x24 stale"
      - series: 'evictrank_priority_pods{cluster="c2",priority="0",priority_class="",instance="new:8080",job="evictrank"}'
        values: "_x24 25x96"
      - series: 'evictrank_priority_pods{cluster="c2",priority="1000",priority_class="important",instance="old:8080",job="evictrank"}'
        values: "75x24 stale"
      - series: 'evictrank_priority_pods{cluster="c2",priority="1000",priority_class="important",instance="new:8080",job="evictrank"}'
        values: "_x24 75x96"
      - series: 'evictrank_priority_pods{cluster="c3",priority="0",priority_class="",instance="a:8080",job="evictrank"}'
        values: "100x96"
      - series: 'evictrank_priority_pods{cluster="c3",priority="1000",priority_class="important",instance="a:8080",job="evictrank"}'
        values: "1x96"
    alert_rule_test:
      - eval_time: 355m
        alertname: EvictrankPriorityInflation
        exp_alerts: []
      - eval_time: 6h
        alertname: EvictrankPriorityInflation
        exp_alerts:
          - exp_labels: { severity: info, cluster: c1 }
            exp_annotations:
              summary: "Most pods claim a high priority, so priority no longer protects any of them."
              description: "60% of the evictable pods of cluster c1 have a priority of 1000 or more: the kubelet cannot tell the important ones apart by priority. See the classes with `evictrank review` and keep the high ones for the few that need them."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpriorityinflation"
          - exp_labels: { severity: info, cluster: c2 }
            exp_annotations:
              summary: "Most pods claim a high priority, so priority no longer protects any of them."
              description: "75% of the evictable pods of cluster c2 have a priority of 1000 or more: the kubelet cannot tell the important ones apart by priority. See the classes with `evictrank review` and keep the high ones for the few that need them."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpriorityinflation"
