# Written by `npm run build:alerts` from src/show/alerts; change it there, or with --set.
groups:
  - name: evictrank-pods
    rules:
      - alert: EvictrankPodOverRequest
        expr: |-
          max by (cluster, namespace, pod, node) (evictrank_pod_memory_usage_request_ratio{basis="peak",namespace!~"kube-system|kube-public|kube-node-lease"}) > 1.1
          and on (cluster, namespace, pod, node)
          max by (cluster, namespace, pod, node) (evictrank_pod_time_over_request_ratio{namespace!~"kube-system|kube-public|kube-node-lease"}) > 0.25
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: A pod uses more memory than it requests for a good share of the window.
          description: "Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} peaked at {{ $value | humanizePercentage }} of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise the request to what `evictrank review` recommends, or find out with `evictrank explain {{ $labels.namespace }}/{{ $labels.pod }}` why it grew."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankpodoverrequest
      - alert: EvictrankPodNextToGo
        expr: |-
          max by (cluster, namespace, pod, node) (evictrank_pod_eviction_distance_bytes{namespace!~"kube-system|kube-public|kube-node-lease"}) < 536870912
          and on (cluster, node)
          max by (cluster, node) (evictrank_node_eviction_headroom_bytes)
            / max by (cluster, node) (evictrank_node_memory_allocatable_bytes) < 0.05
        for: 5m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: A pod is about to be evicted because its node is nearly out of memory.
          description: Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is evicted once the node has lost another {{ $value | humanize1024 }}B of memory; the node has less than 5% of its allocatable memory left above the eviction threshold. See the order with `evictrank rank --node {{ $labels.node }}`, then move pods off the node or raise the request of this one.
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankpodnexttogo
      - alert: EvictrankGuaranteedPodRankedFirst
        expr: |-
          (
            max by (cluster, namespace, pod, node) (evictrank_pod_eviction_risk_rank{basis="now",namespace!~"kube-system|kube-public|kube-node-lease"}) <= 3
            and on (cluster, namespace, pod, node)
            evictrank_pod_info{qos_class="Guaranteed"}
          )
          < on (cluster, node) group_left ()
          max by (cluster, node) (
            evictrank_pod_eviction_risk_rank{basis="now"}
            and on (cluster, namespace, pod, node)
            evictrank_pod_info{qos_class=~"Burstable|BestEffort"}
          )
        for: 1h
        keep_firing_for: 30m
        labels:
          severity: info
        annotations:
          summary: A Guaranteed pod would be evicted before a Burstable or BestEffort one.
          description: "Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is Guaranteed and yet number {{ $value | humanize }} in the eviction order, before pods of a lower QoS class: the kubelet compares priority and usage over request, never the class. Give it a higher priority class; `evictrank explain {{ $labels.namespace }}/{{ $labels.pod }}` names the comparator that decided."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankguaranteedpodrankedfirst
      - alert: EvictrankImportantPodExceedsRequest
        expr: |-
          max by (cluster, namespace, pod, node) (evictrank_pod_memory_over_request_bytes{basis="now",namespace!~"kube-system|kube-public|kube-node-lease"})
          and on (cluster, namespace, pod, node)
          evictrank_pod_comparator_group{basis="now",group="exceeds_request",namespace!~"kube-system|kube-public|kube-node-lease"} == 1
          and on (cluster, namespace, pod, node)
          evictrank_pod_info{priority=~"1000|[2-9][0-9]{3}|1[1-9][0-9]{2}|10[1-9][0-9]|100[1-9]|[1-9][0-9]{4,}",namespace!~"kube-system|kube-public|kube-node-lease"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: A pod of high priority is in the group that is evicted first.
          description: Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} has a priority of 1000 or more but uses {{ $value | humanize1024 }}B above its memory request, so the kubelet takes it before every pod within its request, whatever their priority. Raise its request; `evictrank explain {{ $labels.namespace }}/{{ $labels.pod }}` shows by how much.
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankimportantpodexceedsrequest
      - alert: EvictrankBestEffortPodInProtectedNamespace
        expr: |-
          max by (cluster, namespace, pod, node) (evictrank_pod_eviction_risk_rank{basis="now",namespace=~"kube-system"})
          and on (cluster, namespace, pod, node)
          evictrank_pod_info{qos_class="BestEffort",namespace=~"kube-system"}
        for: 15m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: A pod in a protected namespace has no memory request and can be evicted.
          description: "Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is BestEffort and number {{ $value | humanize }} in the eviction order: without a request any usage exceeds it. Set a memory request (`evictrank review` recommends one), or a system priority class if it must never be evicted."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankbesteffortpodinprotectednamespace
  - name: evictrank-nodes
    rules:
      - alert: EvictrankNodeThresholdPredicted
        expr: |-
          (
            max by (cluster, node) (evictrank_node_eviction_headroom_bytes) / -deriv(max by (cluster, node) (evictrank_node_eviction_headroom_bytes)[1h:1m]) > 0
          ) < 3600
          and on (cluster, node)
          predict_linear(max by (cluster, node) (evictrank_node_eviction_headroom_bytes)[10m:1m], 3600) < 0
          and on (cluster, node)
          count_over_time(max by (cluster, node) (evictrank_node_eviction_headroom_bytes)[1h:1m]) >= 30
          and on (cluster, node)
          max by (cluster, node) (evictrank_node_eviction_headroom_bytes) > 0
          and on (cluster, node)
          max by (cluster, node) (evictrank_node_eviction_headroom_bytes) / max by (cluster, node) (evictrank_node_memory_allocatable_bytes) < 0.25
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: A node will cross its eviction threshold soon if its memory use keeps growing.
          description: Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} reaches its eviction threshold in {{ $value | humanizeDuration }} if memory goes on falling as in the last hour. Find the pods that grow with `evictrank rank --node {{ $labels.node }}` and move or restart one before the kubelet chooses.
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictranknodethresholdpredicted
      - alert: EvictrankNodeUnderMemoryPressure
        expr: 0 - max by (cluster, node) (evictrank_node_eviction_headroom_bytes) > 0
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: A node is below its memory eviction threshold and the kubelet is evicting pods.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is {{ $value | humanize1024 }}B below its eviction threshold. The next pods to go: {{ range $index, $found := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_pod_eviction_risk_rank{basis="now",cluster=%q,node=%q})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $found.Labels.namespace }}/{{ $found.Labels.pod }}{{ else }}unknown{{ end }}. Free memory now: cordon the node, then delete or scale down a pod you can spare; `evictrank simulate --node {{ $labels.node }}` shows where the evictions end.'
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictranknodeundermemorypressure
  - name: evictrank-events
    rules:
      - alert: EvictrankPodsEvicted
        expr: |-
          round(sum by (cluster, node) (
            max by (cluster, node, eviction_signal) (
              kubelet_evictions{eviction_signal=~"memory.available|allocatableMemory.available"} unless kubelet_evictions{eviction_signal=~"memory.available|allocatableMemory.available"} offset 15m and on (cluster, job, instance) up offset 15m == 1 or increase(kubelet_evictions{eviction_signal=~"memory.available|allocatableMemory.available"}[15m])
            )
          )) >= 1
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: The kubelet evicted pods because a node ran out of memory.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} evicted {{ $value | humanize }} pods for memory in the last 15 minutes. Gone: {{ range $index, $found := printf `max by (namespace, pod, qos_class) (last_over_time(evictrank_pod_info{cluster=%q,node=%q}[1h]) and on (cluster, namespace, pod) (label_replace(label_replace(max_over_time(kube_pod_status_reason{reason="Evicted"}[15m]), "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") == 1 unless on (cluster, namespace, pod) label_replace(label_replace(kube_pod_status_reason{reason="Evicted"} offset 15m, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") == 1))` $labels.cluster $labels.node | query | sortByLabel "pod" }}{{ if $index }}, {{ end }}{{ $found.Labels.namespace }}/{{ $found.Labels.pod }} ({{ $found.Labels.qos_class }}){{ else }}no pod known so far{{ end }}. See who is next with `evictrank rank --node {{ $labels.node }}` and raise the requests of the pods that exceed them; `evictrank explain-message` reads the message an evicted pod leaves behind.'
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankpodsevicted
      - alert: EvictrankPodOomKilledWithoutPressure
        expr: |-
          max by (cluster, namespace, pod, node) (evictrank_pod_info)
            * on (cluster, node) group_left ()
          (min by (cluster, node) (min_over_time(evictrank_node_eviction_headroom_bytes[15m])) > 0)
          and on (cluster, namespace, pod)
          (
            max by (cluster, namespace, pod, container) (
              label_replace(label_replace(label_replace(increase(kube_pod_container_status_restarts_total[15m]), "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)")
            ) >= 1
            and on (cluster, namespace, pod, container)
            label_replace(label_replace(label_replace(kube_pod_container_status_last_terminated_reason{reason="OOMKilled"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)") == 1
          )
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: A container was OOM-killed although its node had memory to spare.
          description: "Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} had a container killed by the kernel while the node never had less than {{ $value | humanize1024 }}B above its eviction threshold in the last 15 minutes: this is no eviction, the container hit its own memory limit. Raise the limit or fix the leak; see `kubectl describe pod --namespace {{ $labels.namespace }} {{ $labels.pod }}`."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankpodoomkilledwithoutpressure
  - name: evictrank-capacity
    rules:
      - alert: EvictrankWorkloadRequestWaste
        expr: |-
          (
            max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes{namespace!~"kube-system|kube-public|kube-node-lease"})
            - max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_recommended_request_bytes{namespace!~"kube-system|kube-public|kube-node-lease"})
          )
          * max by (cluster, namespace, workload_kind, workload) (evictrank_workload_replicas{namespace!~"kube-system|kube-public|kube-node-lease"}) > 4294967296
          and on (cluster, namespace, workload_kind, workload)
          1 - max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_recommended_request_bytes{namespace!~"kube-system|kube-public|kube-node-lease"}) / max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes{namespace!~"kube-system|kube-public|kube-node-lease"}) > 0.5
          and on ()
          min(evictrank_window_coverage_ratio) >= 0.9
        for: 6h
        keep_firing_for: 1h
        labels:
          severity: info
        annotations:
          summary: A workload requests far more memory than it needed in the whole window.
          description: "{{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} requests {{ $value | humanize1024 }}B more than its pods need, more than 50% of the request. Lower the request to what `evictrank review` recommends."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankworkloadrequestwaste
      - alert: EvictrankPriorityInflation
        expr: |-
          sum by (cluster) (max by (cluster, priority, priority_class) (evictrank_priority_pods{priority=~"1000|[2-9][0-9]{3}|1[1-9][0-9]{2}|10[1-9][0-9]|100[1-9]|[1-9][0-9]{4,}",priority!~"2[0-9]{9}"}))
          / sum by (cluster) (max by (cluster, priority, priority_class) (evictrank_priority_pods{priority!~"2[0-9]{9}"})) > 0.5
        for: 6h
        keep_firing_for: 1h
        labels:
          severity: info
        annotations:
          summary: Most pods claim a high priority, so priority no longer protects any of them.
          description: "{{ $value | humanizePercentage }} of the evictable pods{{ with $labels.cluster }} of cluster {{ . }}{{ end }} have a priority of 1000 or more: the kubelet cannot tell the important ones apart by priority. See the classes with `evictrank review` and keep the high ones for the few that need them."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankpriorityinflation
  - name: evictrank-service
    rules:
      - alert: EvictrankAbsent
        expr: absent(evictrank_build_info)
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank is not being scraped, so no other eviction alert can fire.
          description: "Prometheus has no sample of evictrank: it is down, or no scrape job reaches it. Check its pod with `kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank` and its target on the page /targets of Prometheus."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankabsent
      - alert: EvictrankStale
        expr: time() - max by (cluster, instance) (evictrank_last_refresh_timestamp_seconds) > 900
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank serves old data.
          description: evictrank at {{ $labels.instance }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} serves data that are {{ $value | humanizeDuration }} old. Its log names the reason; `evictrank check` asks the query backend for every input.
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankstale
      - alert: EvictrankSourceDown
        expr: max by (cluster, instance) (evictrank_source_up) < 1
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank gets no answer from its query backend.
          description: evictrank at {{ $labels.instance }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} got no data from its query backend at the last refresh. Check the backend and its limits; `evictrank check` shows which query fails and why.
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictranksourcedown
      - alert: EvictrankInputsIncomplete
        expr: max by (cluster, instance, kind) (evictrank_input_problems) > 0
        for: 1h
        keep_firing_for: 15m
        labels:
          severity: info
        annotations:
          summary: Inputs of evictrank are missing or odd, so some ranks may be wrong.
          description: evictrank at {{ $labels.instance }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} found {{ $value | humanize }} problems of kind {{ $labels.kind }} in its inputs. `evictrank check` names each, what it makes wrong, and the setting that repairs it.
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankinputsincomplete
      - alert: EvictrankWindowNotCovered
        expr: max by (cluster, instance) (evictrank_window_coverage_ratio) < 0.9
        for: 2h
        keep_firing_for: 15m
        labels:
          severity: info
        annotations:
          summary: evictrank has not read its whole window, so peaks may be too low.
          description: "evictrank at {{ $labels.instance }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} has read {{ $value | humanizePercentage }} of its window and should have 90%. A backfill takes minutes: check with `evictrank check` whether the backend keeps enough history and answers range queries."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictrankwindownotcovered
      - alert: EvictrankNodeWithoutUsageData
        expr: max by (cluster, node) (evictrank_node_complete) < 1
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: A node has no usage data, so its pods are not ranked.
          description: "Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} has pods but no usage data for them: nothing is ranked there and no pod alert can fire. Check that its kubelet is scraped; `evictrank check` names the missing input."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictranknodewithoutusagedata
      - alert: EvictrankLabelsRenamed
        expr: max by (cluster, job) (evictrank_pod_info{exported_namespace!=""}) > 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank is scraped without honor_labels, so alerts name the wrong pods.
          description: "Scrape job {{ $labels.job }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` on the scrape job (`honorLabels: true` on the ServiceMonitor)."
          runbook_url: https://evictrank.example/alerts/RUNBOOK.md#evictranklabelsrenamed
