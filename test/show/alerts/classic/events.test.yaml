# Alerts about what has happened already. They have no `for`: just before is the minute before the event.
# Prometheus 3 leaves out a sample at the very start of a range, so these alerts end a minute earlier than on Prometheus 2.
rule_files: [../../../../alerts/classic/evictrank.rules.yaml]
evaluation_interval: 1m
tests:
  - name: "EvictrankPodsEvicted: fires, just before, gone"
    interval: 1m
    input_series:
      # The series of a signal is born with its first eviction (minute 30); a second signal counts on from 7.
      - series: 'up{instance="10.0.0.1:10250",job="kubelet"}'
        values: "1x60 stale"
      - series: 'kubelet_evictions{node="n1",eviction_signal="memory.available",instance="10.0.0.1:10250",job="kubelet"}'
        values: "_x30 1x30 stale"
      - series: 'kubelet_evictions{node="n1",eviction_signal="allocatableMemory.available",instance="10.0.0.1:10250",job="kubelet"}'
        values: "7x34 8x25 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x29 stale"
      - series: 'kube_pod_status_reason{namespace="shop",pod="api-1",uid="u1",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x30 1x28 stale"
      # Gone and out of sight within a scrape: a DaemonSet.
      - series: 'evictrank_pod_info{namespace="ops",pod="agent-1",node="n1",uid="u1",qos_class="BestEffort",priority="0",priority_class="",workload_kind="Deployment",workload="agent",instance="a:8080",job="evictrank"}'
        values: "1x35 stale"
      - series: 'kube_pod_status_reason{namespace="ops",pod="agent-1",uid="u1",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x35 1 stale"
      # Evicted long ago, and alive.
      - series: 'kube_pod_status_reason{namespace="shop",pod="old-1",uid="u1",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x60 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x60 stale"
      - series: 'kube_pod_status_reason{namespace="shop",pod="web-1",uid="u1",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x60 stale"
    alert_rule_test:
      - eval_time: 29m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankPodsEvicted
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations:
              summary: "The kubelet evicted pods because a node ran out of memory."
              description: "Node n1 evicted 1 pods for memory in the last 15 minutes. Gone: no pod known so far. See who is next with `evictrank rank --node n1` and raise the requests of the pods that exceed them; `evictrank message` reads the message an evicted pod leaves behind."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodsevicted"
      - eval_time: 31m
        alertname: EvictrankPodsEvicted
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations:
              summary: "The kubelet evicted pods because a node ran out of memory."
              description: "Node n1 evicted 1 pods for memory in the last 15 minutes. Gone: shop/api-1 (Burstable). See who is next with `evictrank rank --node n1` and raise the requests of the pods that exceed them; `evictrank message` reads the message an evicted pod leaves behind."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodsevicted"
      - eval_time: 36m
        alertname: EvictrankPodsEvicted
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations:
              summary: "The kubelet evicted pods because a node ran out of memory."
              description: "Node n1 evicted 2 pods for memory in the last 15 minutes. Gone: ops/agent-1 (BestEffort), shop/api-1 (Burstable). See who is next with `evictrank rank --node n1` and raise the requests of the pods that exceed them; `evictrank message` reads the message an evicted pod leaves behind."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodsevicted"
      - eval_time: 58m
        alertname: EvictrankPodsEvicted
        exp_alerts:
          - exp_labels: { severity: warning, node: n1 }
            exp_annotations:
              summary: "The kubelet evicted pods because a node ran out of memory."
              description: "Node n1 evicted 1 pods for memory in the last 15 minutes. Gone: ops/agent-1 (BestEffort). See who is next with `evictrank rank --node n1` and raise the requests of the pods that exceed them; `evictrank message` reads the message an evicted pod leaves behind."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodsevicted"
      - eval_time: 90m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
  - name: "EvictrankPodsEvicted: just below"
    interval: 1m
    input_series:
      # Another resource ran out.
      - series: 'up{instance="10.0.0.1:10250",job="kubelet"}'
        values: "1x60"
      - series: 'kubelet_evictions{node="n1",eviction_signal="nodefs.available",instance="10.0.0.1:10250",job="kubelet"}'
        values: "0x30 5x30"
      # No eviction since the counter was first seen.
      - series: 'kubelet_evictions{node="n1",eviction_signal="memory.available",instance="10.0.0.1:10250",job="kubelet"}'
        values: "3x60"
      # Scraped for the first time: when its evictions were is unknown.
      - series: 'up{instance="10.0.0.2:10250",job="kubelet"}'
        values: "_x30 1x30"
      - series: 'kubelet_evictions{node="n2",eviction_signal="memory.available",instance="10.0.0.2:10250",job="kubelet"}'
        values: "_x30 4x30"
    alert_rule_test:
      - eval_time: 30m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
      - eval_time: 31m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
      - eval_time: 40m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
      - eval_time: 60m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
  - name: "EvictrankPodsEvicted: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      # Two Prometheus replicas; kube-state-metrics scraped twice, once with its labels renamed.
      - series: 'up{cluster="c1",replica="0",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1x60"
      - series: 'up{cluster="c1",replica="1",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1x60"
      - series: 'kubelet_evictions{cluster="c1",node="n1",eviction_signal="memory.available",replica="0",instance="10.0.0.1:10250",job="kubelet"}'
        values: "_x30 2x30"
      - series: 'kubelet_evictions{cluster="c1",node="n1",eviction_signal="memory.available",replica="1",instance="10.0.0.1:10250",job="kubelet"}'
        values: "_x30 2x30"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x30 stale"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="b:8080",job="evictrank"}'
        values: "1x30 stale"
      - series: 'kube_pod_status_reason{cluster="c1",namespace="shop",pod="api-1",uid="u1",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x29 1x30"
      - series: 'kube_pod_status_reason{cluster="c1",namespace="monitoring",pod="ksm-0",exported_namespace="shop",exported_pod="api-1",uid="u1",reason="Evicted",instance="ksm:8081",job="kube-state-metrics"}'
        values: "0x29 1x30"
      # The kubelet restarts at minute 20 and counts from nothing; the pod comes back under its name on another node.
      - series: 'up{cluster="c2",instance="10.0.0.1:10250",job="kubelet"}'
        values: "1x60"
      - series: 'kubelet_evictions{cluster="c2",node="n1",eviction_signal="memory.available",instance="10.0.0.1:10250",job="kubelet"}'
        values: "9x19 stale _x9 1x30"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x29 stale"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n2",uid="u2",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "_x31 1x30"
      - series: 'kube_pod_status_reason{cluster="c2",namespace="shop",pod="api-1",uid="u1",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x29 1x30"
      - series: 'kube_pod_status_reason{cluster="c2",namespace="shop",pod="api-1",uid="u2",reason="Evicted",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x31 0x30"
    alert_rule_test:
      - eval_time: 29m
        alertname: EvictrankPodsEvicted
        exp_alerts: []
      - eval_time: 31m
        alertname: EvictrankPodsEvicted
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, node: n1 }
            exp_annotations:
              summary: "The kubelet evicted pods because a node ran out of memory."
              description: "Node n1 of cluster c1 evicted 2 pods for memory in the last 15 minutes. Gone: shop/api-1 (Burstable). See who is next with `evictrank rank --node n1` and raise the requests of the pods that exceed them; `evictrank message` reads the message an evicted pod leaves behind."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodsevicted"
          - exp_labels: { severity: warning, cluster: c2, node: n1 }
            exp_annotations:
              summary: "The kubelet evicted pods because a node ran out of memory."
              description: "Node n1 of cluster c2 evicted 1 pods for memory in the last 15 minutes. Gone: shop/api-1 (Burstable). See who is next with `evictrank rank --node n1` and raise the requests of the pods that exceed them; `evictrank message` reads the message an evicted pod leaves behind."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodsevicted"
  - name: "EvictrankPodOomKilledWithoutPressure: fires, just before, gone"
    interval: 1m
    input_series:
      # One container is killed at minute 20; its sidecar restarted for another reason and an old kill is no news.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "2147483648x40 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x40 stale"
      - series: 'kube_pod_container_status_restarts_total{namespace="shop",pod="api-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "4x19 5x20 stale"
      - series: 'kube_pod_container_status_last_terminated_reason{namespace="shop",pod="api-1",container="app",uid="u1",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x20 1x20 stale"
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'kube_pod_container_status_restarts_total{namespace="shop",pod="web-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x19 1x20"
      - series: 'kube_pod_container_status_last_terminated_reason{namespace="shop",pod="web-1",container="app",uid="u1",reason="Error",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x20 1x20"
      - series: 'evictrank_pod_info{namespace="shop",pod="job-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="job",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'kube_pod_container_status_restarts_total{namespace="shop",pod="job-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "3x40"
      - series: 'kube_pod_container_status_last_terminated_reason{namespace="shop",pod="job-1",container="app",uid="u1",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x40"
    alert_rule_test:
      - eval_time: 19m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts: []
      - eval_time: 20m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: &text1
              summary: "A container was OOM-killed although its node had memory to spare."
              description: "Pod shop/api-1 on node n1 had a container killed by the kernel while the node never had less than 2GiB above its eviction threshold in the last 15 minutes: this is no eviction, the container hit its own memory limit. Raise the limit or fix the leak; see `kubectl describe pod --namespace shop api-1`."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodoomkilledwithoutpressure"
      - eval_time: 43m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, pod: api-1, node: n1 }
            exp_annotations: *text1
      - eval_time: 46m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts: []
  - name: "EvictrankPodOomKilledWithoutPressure: just below"
    interval: 1m
    input_series:
      # The node was below its threshold for a minute: not told apart from pressure.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n1",instance="a:8080",job="evictrank"}'
        values: "2147483648x15 -1 2147483648x40"
      - series: 'evictrank_pod_info{namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'kube_pod_container_status_restarts_total{namespace="shop",pod="api-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x19 1x40"
      - series: 'kube_pod_container_status_last_terminated_reason{namespace="shop",pod="api-1",container="app",uid="u1",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x20 1x40"
      # Nothing is known of the memory of this node.
      - series: 'evictrank_pod_info{namespace="shop",pod="web-1",node="n2",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="web",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'kube_pod_container_status_restarts_total{namespace="shop",pod="web-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x19 1x40"
      - series: 'kube_pod_container_status_last_terminated_reason{namespace="shop",pod="web-1",container="app",uid="u1",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x20 1x40"
      # Killed once, before: no restart since.
      - series: 'evictrank_node_eviction_headroom_bytes{node="n3",instance="a:8080",job="evictrank"}'
        values: "2147483648x60"
      - series: 'evictrank_pod_info{namespace="shop",pod="job-1",node="n3",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="job",instance="a:8080",job="evictrank"}'
        values: "1x60"
      - series: 'kube_pod_container_status_restarts_total{namespace="shop",pod="job-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x60"
      - series: 'kube_pod_container_status_last_terminated_reason{namespace="shop",pod="job-1",container="app",uid="u1",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "1x60"
    alert_rule_test:
      - eval_time: 20m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts: []
      - eval_time: 22m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts: []
      - eval_time: 30m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts: []
  - name: "EvictrankPodOomKilledWithoutPressure: duplicate series, restart, clusters"
    interval: 1m
    input_series:
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="a:8080",job="evictrank"}'
        values: "2147483648x40"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c1",node="n1",instance="b:8080",job="evictrank"}'
        values: "2147483648x40"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x40"
      - series: 'evictrank_pod_info{cluster="c1",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="b:8080",job="evictrank"}'
        values: "1x40"
      - series: 'kube_pod_container_status_restarts_total{cluster="c1",namespace="shop",pod="api-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "4x19 5x20"
      - series: 'kube_pod_container_status_restarts_total{cluster="c1",namespace="monitoring",pod="ksm-0",container="ksm",exported_namespace="shop",exported_pod="api-1",exported_container="app",uid="u1",instance="ksm:8081",job="kube-state-metrics"}'
        values: "4x19 5x20"
      - series: 'kube_pod_container_status_last_terminated_reason{cluster="c1",namespace="shop",pod="api-1",container="app",uid="u1",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x20 1x20"
      - series: 'kube_pod_container_status_last_terminated_reason{cluster="c1",namespace="monitoring",pod="ksm-0",container="ksm",exported_namespace="shop",exported_pod="api-1",exported_container="app",uid="u1",reason="OOMKilled",instance="ksm:8081",job="kube-state-metrics"}'
        values: "_x20 1x20"
      # A StatefulSet pod was recreated under its name before it was killed: two uids, and for a moment two nodes.
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n1",instance="a:8080",job="evictrank"}'
        values: "2147483648x40"
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c2",node="n2",instance="a:8080",job="evictrank"}'
        values: "-1x40"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n1",uid="u2",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "_x17 1x40"
      - series: 'evictrank_pod_info{cluster="c2",namespace="shop",pod="api-1",node="n2",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x19 stale"
      - series: 'kube_pod_container_status_restarts_total{cluster="c2",namespace="shop",pod="api-1",container="app",uid="u1",instance="ksm:8080",job="kube-state-metrics"}'
        values: "0x19 stale"
      - series: 'kube_pod_container_status_restarts_total{cluster="c2",namespace="shop",pod="api-1",container="app",uid="u2",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x17 0x2 1x20"
      - series: 'kube_pod_container_status_last_terminated_reason{cluster="c2",namespace="shop",pod="api-1",container="app",uid="u2",reason="OOMKilled",instance="ksm:8080",job="kube-state-metrics"}'
        values: "_x20 1x20"
      # The same pod of a third cluster was not killed.
      - series: 'evictrank_node_eviction_headroom_bytes{cluster="c3",node="n1",instance="a:8080",job="evictrank"}'
        values: "2147483648x40"
      - series: 'evictrank_pod_info{cluster="c3",namespace="shop",pod="api-1",node="n1",uid="u1",qos_class="Burstable",priority="0",priority_class="",workload_kind="Deployment",workload="api",instance="a:8080",job="evictrank"}'
        values: "1x40"
    alert_rule_test:
      - eval_time: 19m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts: []
      - eval_time: 20m
        alertname: EvictrankPodOomKilledWithoutPressure
        exp_alerts:
          - exp_labels: { severity: warning, cluster: c1, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A container was OOM-killed although its node had memory to spare."
              description: "Pod shop/api-1 on node n1 of cluster c1 had a container killed by the kernel while the node never had less than 2GiB above its eviction threshold in the last 15 minutes: this is no eviction, the container hit its own memory limit. Raise the limit or fix the leak; see `kubectl describe pod --namespace shop api-1`."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodoomkilledwithoutpressure"
          - exp_labels: { severity: warning, cluster: c2, namespace: shop, pod: api-1, node: n1 }
            exp_annotations:
              summary: "A container was OOM-killed although its node had memory to spare."
              description: "Pod shop/api-1 on node n1 of cluster c2 had a container killed by the kernel while the node never had less than 2GiB above its eviction threshold in the last 15 minutes: this is no eviction, the container hit its own memory limit. Raise the limit or fix the leak; see `kubectl describe pod --namespace shop api-1`."
              runbook_url: "http://127.0.0.1:9896/runbook/classic#evictrankpodoomkilledwithoutpressure"
