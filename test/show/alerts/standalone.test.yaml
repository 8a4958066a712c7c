# The usage/request alert without the service. promtool evaluates every group at its own evaluation_interval, whatever
# the interval of the group, so these tests run by the hour; the alert sees what was recorded an hour before.
rule_files: [../../../alerts/standalone.rules.yaml]
evaluation_interval: 1h
group_eval_order: [evictrank-standalone, evictrank-standalone-hourly]
tests:
  - name: "EvictrankStandalonePodOverRequest: fires, just before, gone"
    interval: 5m
    input_series:
      # Above its request in every hour; judged after 24 of them (hour 0 to 23).
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="api-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1610612736x360 stale"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="api-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1073741824x360 stale"
      - series: 'kube_pod_status_phase{namespace="shop",pod="api-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x360 stale"
      - series: 'kube_pod_info{namespace="shop",pod="api-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x360 stale"
      - series: 'container_memory_working_set_bytes{namespace="kube-system",pod="dns-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1610612736x360"
      - series: 'kube_pod_container_resource_requests{namespace="kube-system",pod="dns-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1073741824x360"
      - series: 'kube_pod_status_phase{namespace="kube-system",pod="dns-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x360"
      - series: 'kube_pod_info{namespace="kube-system",pod="dns-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x360"
    alert_rule_test:
      - eval_time: 24h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
      - eval_time: 25h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: &text1
              summary: "A pod uses more memory than it requests for a good share of the last seven days."
              description: "Pod shop/api-1 on node n1 peaked at 150% of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise its request, or find out with `kubectl top pod --namespace shop api-1 --containers` what grew."
      - eval_time: 31h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: *text1
      - eval_time: 32h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
  - name: "EvictrankStandalonePodOverRequest: just below"
    interval: 5m
    input_series:
      # A peak of just 1.1 times the request.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="api-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1100x400"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="api-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1000x400"
      - series: 'kube_pod_status_phase{namespace="shop",pod="api-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_info{namespace="shop",pod="api-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      # Above it in the first 6 of 24 hours: a quarter, and less of more.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="web-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "2000x59 900x400"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="web-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1000x400"
      - series: 'kube_pod_status_phase{namespace="shop",pod="web-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_info{namespace="shop",pod="web-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      # Only 23 hours known.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="job-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "_x96 2000x300"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="job-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x96 1000x300"
      - series: 'kube_pod_status_phase{namespace="shop",pod="job-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x96 1x300"
      - series: 'kube_pod_info{namespace="shop",pod="job-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x96 1x300"
      # No request: nothing to divide by.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="best-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "2000x400"
      # Finished, though kube-state-metrics still shows its request.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="done-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "2000x400"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="done-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1000x400"
      - series: 'kube_pod_status_phase{namespace="shop",pod="done-1",phase="Succeeded",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_info{namespace="shop",pod="done-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
    alert_rule_test:
      - eval_time: 23h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
      - eval_time: 24h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
      - eval_time: 25h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
      - eval_time: 32h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
  - name: "EvictrankStandalonePodOverRequest: duplicate series, restart, clusters"
    interval: 5m
    input_series:
      # Two Prometheus replicas; kube-state-metrics scraped twice, once with its labels renamed.
      - series: 'container_memory_working_set_bytes{cluster="c1",namespace="shop",pod="api-1",replica="0",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1610612736x400"
      - series: 'container_memory_working_set_bytes{cluster="c1",namespace="shop",pod="api-1",replica="1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1610612736x400"
      - series: 'kube_pod_container_resource_requests{cluster="c1",namespace="shop",pod="api-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1073741824x400"
      - series: 'kube_pod_status_phase{cluster="c1",namespace="shop",pod="api-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_info{cluster="c1",namespace="shop",pod="api-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_container_resource_requests{cluster="c1",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",resource="memory",unit="byte",uid="u1",exported_container="app",container="ksm",instance="ksm:8081",job="kube-state-metrics"}'
        values: "1073741824x400"
      - series: 'kube_pod_status_phase{cluster="c1",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",phase="Running",uid="u1",instance="ksm:8081",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_info{cluster="c1",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",uid="u1",exported_node="n1",node="n9",instance="ksm:8081",job="kube-state-metrics"}'
        values: "1x400"
      # Only the renamed one; the pod is recreated under its name after 10 hours, both uids overlapping.
      - series: 'container_memory_working_set_bytes{cluster="c2",namespace="shop",pod="api-1",id="/kubepods/u1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1610612736x120 stale"
      - series: 'container_memory_working_set_bytes{cluster="c2",namespace="shop",pod="api-1",id="/kubepods/u2",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "_x120 1610612736x400"
      - series: 'kube_pod_container_resource_requests{cluster="c2",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",resource="memory",unit="byte",uid="u1",exported_container="app",container="ksm",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1073741824x120 stale"
      - series: 'kube_pod_status_phase{cluster="c2",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x120 stale"
      - series: 'kube_pod_info{cluster="c2",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",uid="u1",exported_node="n1",node="n9",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x120 stale"
      - series: 'kube_pod_container_resource_requests{cluster="c2",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",resource="memory",unit="byte",uid="u2",exported_container="app",container="ksm",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x118 1073741824x400"
      - series: 'kube_pod_status_phase{cluster="c2",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",phase="Running",uid="u2",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x118 1x400"
      - series: 'kube_pod_info{cluster="c2",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",uid="u2",exported_node="n1",node="n9",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x118 1x400"
      # The same pod of a third cluster stays within its request.
      - series: 'container_memory_working_set_bytes{cluster="c3",namespace="shop",pod="api-1",container="",image="",instance="10.0.0.1:10250",job="kubelet"}'
        values: "536870912x400"
      - series: 'kube_pod_container_resource_requests{cluster="c3",namespace="shop",pod="api-1",resource="memory",unit="byte",uid="u1",container="app",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1073741824x400"
      - series: 'kube_pod_status_phase{cluster="c3",namespace="shop",pod="api-1",phase="Running",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
      - series: 'kube_pod_info{cluster="c3",namespace="shop",pod="api-1",uid="u1",node="n1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x400"
    alert_rule_test:
      - eval_time: 24h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts: []
      - eval_time: 25h
        alertname: EvictrankStandalonePodOverRequest
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod uses more memory than it requests for a good share of the last seven days."
              description: "Pod shop/api-1 on node n1 of cluster c1 peaked at 150% of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise its request, or find out with `kubectl top pod --namespace shop api-1 --containers` what grew."
          - exp_labels: { severity: warning, cluster: c2, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A pod uses more memory than it requests for a good share of the last seven days."
              description: "Pod shop/api-1 on node n1 of cluster c2 peaked at 150% of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise its request, or find out with `kubectl top pod --namespace shop api-1 --containers` what grew."
  - name: "recorded: effective requests of live pods"
    interval: 5m
    input_series:
      # The plain init container is larger than the two containers, and runs next to the sidecar; overhead is added.
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="a",container="app",resource="memory",unit="byte",uid="u"}'
        values: "100x13"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="a",container="log",resource="memory",unit="byte",uid="u"}'
        values: "20x13"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="a",container="app",resource="cpu",unit="core",uid="u"}'
        values: "4000x13"
      - series: 'kube_pod_init_container_resource_requests{namespace="shop",pod="a",container="proxy",resource="memory",unit="byte",uid="u"}'
        values: "30x13"
      - series: 'kube_pod_init_container_info{namespace="shop",pod="a",container="proxy",restart_policy="Always",uid="u"}'
        values: "1x13"
      - series: 'kube_pod_init_container_resource_requests{namespace="shop",pod="a",container="setup",resource="memory",unit="byte",uid="u"}'
        values: "140x13"
      - series: 'kube_pod_overhead_memory_bytes{namespace="shop",pod="a",uid="u"}'
        values: "7x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="a",phase="Running",uid="u"}'
        values: "1x13"
      # The largest init container is more than the rest together.
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="b",container="app",resource="memory",unit="byte"}'
        values: "100x13"
      - series: 'kube_pod_init_container_resource_requests{namespace="shop",pod="b",container="one",resource="memory",unit="byte"}'
        values: "300x13"
      - series: 'kube_pod_init_container_resource_requests{namespace="shop",pod="b",container="two",resource="memory",unit="byte"}'
        values: "200x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="b",phase="Pending"}'
        values: "1x13"
      # The scheduler knows better, overhead included.
      - series: 'kube_pod_resource_request{exported_namespace="shop",exported_pod="c",namespace="kube-system",pod="scheduler",resource="memory",unit="bytes"}'
        values: "512x13"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="c",container="app",resource="memory",unit="byte"}'
        values: "100x13"
      - series: 'kube_pod_overhead_memory_bytes{namespace="shop",pod="c"}'
        values: "7x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="c",phase="Running"}'
        values: "1x13"
      # The containers are larger than the plain init container.
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="f",container="app",resource="memory"}'
        values: "100x13"
      - series: 'kube_pod_init_container_resource_requests{namespace="shop",pod="f",container="proxy",resource="memory"}'
        values: "50x13"
      - series: 'kube_pod_init_container_info{namespace="shop",pod="f",container="proxy",restart_policy="Always"}'
        values: "1x13"
      - series: 'kube_pod_init_container_resource_requests{namespace="shop",pod="f",container="setup",resource="memory"}'
        values: "80x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="f",phase="Running"}'
        values: "1x13"
      # Overhead is not added to a request of 0.
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="g",container="app",resource="memory"}'
        values: "0x13"
      - series: 'kube_pod_overhead_memory_bytes{namespace="shop",pod="g"}'
        values: "7x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="g",phase="Running"}'
        values: "1x13"
      # Finished.
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="d",container="app",resource="memory",unit="byte"}'
        values: "100x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="d",phase="Running"}'
        values: "0x13"
      # No request, but overhead: it stays without one.
      - series: 'kube_pod_overhead_memory_bytes{namespace="shop",pod="e"}'
        values: "7x13"
      - series: 'kube_pod_status_phase{namespace="shop",pod="e",phase="Running"}'
        values: "1x13"
    promql_expr_test:
      - expr: namespace_pod:memory_request_bytes:sum
        eval_time: 1h
        exp_samples:
          - labels: 'namespace_pod:memory_request_bytes:sum{namespace="shop",pod="a"}'
            value: 177
          - labels: 'namespace_pod:memory_request_bytes:sum{namespace="shop",pod="b"}'
            value: 300
          - labels: 'namespace_pod:memory_request_bytes:sum{namespace="shop",pod="c"}'
            value: 512
          - labels: 'namespace_pod:memory_request_bytes:sum{namespace="shop",pod="f"}'
            value: 150
          - labels: 'namespace_pod:memory_request_bytes:sum{namespace="shop",pod="g"}'
            value: 0
  - name: "recorded: hourly maxima and what is taken over them"
    interval: 5m
    input_series:
      # A peak of 900 in the second hour (sample 18 = minute 90), above the request of 500 there only.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="a",container="",image="",instance="k:10250",id="/kubepods/1"}'
        values: "100x17 900 100x60"
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="a",container="",image="",instance="k:10251",id="/kubepods/1"}'
        values: "100x17 900 100x60"
      # The pause container of containerd has an image, a container has a name, a system slice no pod: none counts.
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="a",container="",image="pause:3.9",instance="k:10250"}'
        values: "5000x78"
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="a",container="app",image="app:1",instance="k:10250"}'
        values: "5000x78"
      - series: 'container_memory_working_set_bytes{container="",image="",id="/system.slice",instance="k:10250"}'
        values: "5000x78"
      # The kubelet's own number comes before that of cAdvisor.
      - series: 'pod_memory_working_set_bytes{namespace="shop",pod="b",instance="k:10250"}'
        values: "300x78"
      - series: 'container_memory_working_set_bytes{namespace="shop",pod="b",container="",image="",instance="k:10250"}'
        values: "305x78"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="a",container="app",resource="memory",unit="byte"}'
        values: "500x78"
      - series: 'kube_pod_container_resource_requests{namespace="shop",pod="b",container="app",resource="memory",unit="byte"}'
        values: "200x78"
      - series: 'kube_pod_status_phase{namespace="shop",pod="a",phase="Running"}'
        values: "1x78"
      - series: 'kube_pod_status_phase{namespace="shop",pod="b",phase="Running"}'
        values: "1x78"
    promql_expr_test:
      - expr: namespace_pod:memory_working_set_bytes:max1h
        eval_time: 2h
        exp_samples:
          - labels: 'namespace_pod:memory_working_set_bytes:max1h{namespace="shop",pod="a"}'
            value: 900
          - labels: 'namespace_pod:memory_working_set_bytes:max1h{namespace="shop",pod="b"}'
            value: 300
      - expr: namespace_pod:memory_working_set_bytes:max1h{pod="a"}
        eval_time: 3h
        exp_samples:
          - labels: 'namespace_pod:memory_working_set_bytes:max1h{namespace="shop",pod="a"}'
            value: 100
      - expr: namespace_pod:memory_working_set_over_request:bool1h
        eval_time: 2h
        exp_samples:
          - labels: 'namespace_pod:memory_working_set_over_request:bool1h{namespace="shop",pod="a"}'
            value: 1
          - labels: 'namespace_pod:memory_working_set_over_request:bool1h{namespace="shop",pod="b"}'
            value: 1
      - expr: namespace_pod:memory_working_set_bytes:max7d
        eval_time: 3h
        exp_samples:
          - labels: 'namespace_pod:memory_working_set_bytes:max7d{namespace="shop",pod="a"}'
            value: 900
          - labels: 'namespace_pod:memory_working_set_bytes:max7d{namespace="shop",pod="b"}'
            value: 300
      # Hours 0 to 3, of which one was above.
      - expr: namespace_pod:memory_working_set_over_request:avg7d
        eval_time: 3h
        exp_samples:
          - labels: 'namespace_pod:memory_working_set_over_request:avg7d{namespace="shop",pod="a"}'
            value: 0.25
          - labels: 'namespace_pod:memory_working_set_over_request:avg7d{namespace="shop",pod="b"}'
            value: 1
      - expr: namespace_pod:memory_working_set_over_request:count7d
        eval_time: 3h
        exp_samples:
          - labels: 'namespace_pod:memory_working_set_over_request:count7d{namespace="shop",pod="a"}'
            value: 4
          - labels: 'namespace_pod:memory_working_set_over_request:count7d{namespace="shop",pod="b"}'
            value: 4
