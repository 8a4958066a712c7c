# Written by `evictrank alerts`, which also prints rules for other addresses or for single namespaces.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: evictrank-TEAM-NAMESPACES
  labels:
    app.kubernetes.io/name: evictrank
spec:
  groups:
    - name: evictrank-nodes
      rules:
        - alert: EvictrankNodeUnderMemoryPressure
          expr: |-
            -min by (cluster, node) (evictrank_node_eviction_headroom_bytes) > 0
            and on (cluster, node) last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[15m])
          for: 2m
          keep_firing_for: 5m
          labels:
            severity: critical
          annotations:
            summary: A node is out of memory and the kubelet is evicting pods.
            description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} {{ if printf `evictrank_node_memory_exception{reason="threshold_off",cluster=%q,node=%q}` $labels.cluster $labels.node | query }}is running out of memory. Its kubelet has no memory threshold, so the OOM killer acts instead of an eviction{{ else }}is {{ $value | humanize1024 }}B below its eviction threshold. Next: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_pod_eviction_risk_rank{basis="now",cluster=%q,node=%q,namespace=~"TEAM|NAMESPACES"})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}{{ end }}. Free memory now: `kubectl cordon {{ $labels.node }}`, then delete or scale down a pod you can spare. Once the node has recovered: `kubectl uncordon {{ $labels.node }}`.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeUnderMemoryPressure
            dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
        - alert: EvictrankNodeNearEviction
          expr: |-
            min by (cluster, node) (evictrank_node_eviction_headroom_bytes) >= 0
            and max by (cluster, node) (evictrank_node_near_eviction) == 1
            and on (cluster, node) (min by (cluster, node) (min_over_time(evictrank_node_near_eviction[15m])) == 1 and min by (cluster, node) (evictrank_node_near_eviction offset 15m) == 1 or min by (cluster, node) (evictrank_node_eviction_headroom_bytes) < 3 * (min by (cluster, node) (evictrank_node_eviction_headroom_bytes offset 5m) - min by (cluster, node) (evictrank_node_eviction_headroom_bytes)) and min by (cluster, node) (evictrank_node_eviction_headroom_bytes) < 3 * (min by (cluster, node) (evictrank_node_eviction_headroom_bytes offset 10m) - min by (cluster, node) (evictrank_node_eviction_headroom_bytes offset 5m)) or min by (cluster, node) (evictrank_node_near_eviction) and on (cluster, node) ALERTS{alertname="EvictrankNodeNearEviction",alertstate="firing"}) # the default wait
            and on (cluster, node) last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[15m])
          keep_firing_for: 5m
          labels:
            severity: warning
          annotations:
            summary: A node is close to running out of memory.
            description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} {{ if printf `evictrank_node_memory_exception{reason="threshold_off",cluster=%q,node=%q}` $labels.cluster $labels.node | query }}is running out of memory. Its kubelet has no memory threshold, so the OOM killer acts instead of an eviction{{ else }}evicts its first pod if its pods use another {{ $value | humanize1024 }}B. Next: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_pod_eviction_risk_rank{basis="now",cluster=%q,node=%q,namespace=~"TEAM|NAMESPACES"})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}{{ end }}. See what grows and what to do on the page, or with `kubectl evictrank node {{ $labels.node }} --history`.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeNearEviction
            dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
        - alert: EvictrankPodsEvicted
          expr: |-
            sum by (cluster, node) (
              max by (cluster, node, eviction_signal) (label_replace(label_join(sum_over_time(((kubelet_evictions or last_over_time(kubelet_evictions[1m])) - ((kubelet_evictions offset 1m or last_over_time(kubelet_evictions[900s] offset 1m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 1m) == 1) unless timestamp(kubelet_evictions) > on (cluster, job, instance) group_left () max by (cluster, job, instance) (process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"} > last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[900s] offset 1m) + 5)) >= 0 or 1 * (kubelet_evictions or last_over_time(kubelet_evictions[1m])) and on (cluster, job, instance) ((kubelet_evictions offset 1m or last_over_time(kubelet_evictions[900s] offset 1m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 1m) == 1) or min by (cluster, job, instance) (up offset 1m) == 1 or last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[1m]) > time() - 60 - 900))[15m:1m]), "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?"))
            ) > 0
            unless on (cluster, node)
            last_over_time(ALERTS{alertname=~"EvictrankNodeUnder(Memory|Disk)Pressure",alertstate="firing"}[20m])
            and on (cluster, node) last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[15m])
          for: 5m
          keep_firing_for: 5m
          labels:
            severity: warning
          annotations:
            summary: The kubelet evicted pods.
            description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} evicted pods ({{ $value }} in 15 minutes). Evicted: {{ range $index, $one := printf `max by (namespace, pod) ((label_replace(label_replace(kube_pod_info{cluster=%q,node=%q}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") and on (cluster, namespace, pod) label_replace(label_replace(kube_pod_container_info, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") or last_over_time(evictrank_pod_info{cluster=%q,node=%q}[20m])) and on (cluster, namespace, pod) (label_replace(label_replace(kube_pod_status_reason{reason=~"Evicted|TerminationByKubelet"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") == 1 unless on (cluster, namespace, pod) label_replace(label_replace(kube_pod_status_reason{reason=~"Evicted|TerminationByKubelet"} offset 20m, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") == 1))` $labels.cluster $labels.node $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}. `evictrank evictions` shows the signal and the cause of each: memory, disk, process IDs, or a storage limit of the pod.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankPodsEvicted
            dashboard_url: http://127.0.0.1:9896/#/evictions{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
        - alert: EvictrankNodeUnderDiskPressure
          expr: |-
            max by (cluster, node) (evictrank_node_pressure{condition="DiskPressure"}) == 1
            and on (cluster, node) last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[15m])
          for: 2m
          keep_firing_for: 5m
          labels:
            severity: critical
          annotations:
            summary: A node is short of disk space or inodes.
            description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} reports DiskPressure. The kubelet rejects new pods, and evicts pods unless deleting unused images frees enough. Nearest signal: {{ range $index, $one := printf `bottomk(1, evictrank_node_disk_headroom_ratio{cluster=%q,node=%q})` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Labels.signal }}{{ else }}unknown{{ end }}. Next if space is short: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_node_disk_eviction_rank{cluster=%q,node=%q,namespace=~"TEAM|NAMESPACES"})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}. `kubectl evictrank node {{ $labels.node }}` shows the order and what fills the disk.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeUnderDiskPressure
            dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
        - alert: EvictrankNodeNearDiskEviction
          expr: |-
            min by (cluster, node) (evictrank_node_disk_headroom_ratio > 0 and on (cluster, node, signal) evictrank_node_disk_near_eviction == 1
            and on (cluster, node, signal) (min by (cluster, node, signal) (min_over_time(evictrank_node_disk_near_eviction[15m])) == 1 and min by (cluster, node, signal) (evictrank_node_disk_near_eviction offset 15m) == 1 or min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio) < 3 * (min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio offset 5m) - min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio)) and min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio) < 3 * (min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio offset 10m) - min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio offset 5m)) or min by (cluster, node, signal) (evictrank_node_disk_near_eviction) and on (cluster, node) ALERTS{alertname="EvictrankNodeNearDiskEviction",alertstate="firing"}) # the default wait
            )
            unless max by (cluster, node) (evictrank_node_pressure{condition="DiskPressure"}) == 1
            and on (cluster, node) last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[15m])
          keep_firing_for: 5m
          labels:
            severity: warning
          annotations:
            summary: The disk of a node is filling up.
            description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} has {{ $value | humanizePercentage }} of its disk left before the threshold of {{ range $index, $one := printf `bottomk(1, evictrank_node_disk_headroom_ratio{cluster=%q,node=%q} > 0)` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Labels.signal }}{{ else }}unknown{{ end }}, and usage is rising. Next if space is short: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_node_disk_eviction_rank{cluster=%q,node=%q,namespace=~"TEAM|NAMESPACES"})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}. `kubectl evictrank node {{ $labels.node }}` shows the order and what fills the disk.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeNearDiskEviction
            dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
    - name: evictrank-workloads
      interval: 5m
      rules:
        - alert: EvictrankWorkloadOverRequest
          expr: |-
            max by (cluster, namespace, workload_kind, workload) (
              evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}
              * on (cluster, namespace, pod, node) group_left ()
              (
                max by (cluster, namespace, pod, node) (evictrank_pod_memory_peak_bytes{namespace=~"TEAM|NAMESPACES"}) - max by (cluster, namespace, pod, node) (evictrank_pod_memory_request_bytes{namespace=~"TEAM|NAMESPACES"})
                and (
                  max by (cluster, namespace, pod, node) (evictrank_pod_memory_usage_request_ratio{basis="peak",namespace=~"TEAM|NAMESPACES"}) > 1.1
                  and max by (cluster, namespace, pod, node) (evictrank_pod_time_over_request_ratio{namespace=~"TEAM|NAMESPACES"}) > 0.25
                  unless max by (cluster, namespace, pod, node) (evictrank_pod_memory_peak_bytes{namespace=~"TEAM|NAMESPACES"}) / max by (cluster, namespace, pod, node) (evictrank_pod_memory_request_bytes{namespace=~"TEAM|NAMESPACES"}) <= 1.1
                  or
                  max by (cluster, namespace, pod, node) (evictrank_pod_priority{namespace=~"TEAM|NAMESPACES"}) >= 1000
                  and max by (cluster, namespace, pod, node) (evictrank_pod_comparator_group{basis="now",group="exceeds_request",namespace=~"TEAM|NAMESPACES"})
                )
                unless max by (cluster, namespace, pod, node) (evictrank_pod_comparator_group{basis="now",group="protected",namespace=~"TEAM|NAMESPACES"})
              )
            )
            unless max by (cluster, namespace, workload_kind, workload) (evictrank_workload_exception_info{exception="ignore",namespace=~"TEAM|NAMESPACES"})
          for: 30m
          keep_firing_for: 30m
          labels:
            severity: warning
          annotations:
            summary: A workload uses more memory than it requests.
            description: '{{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} uses up to {{ $value | humanize1024 }}B more memory per pod than it requests.{{ $off := printf `count(evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q} and on (cluster, node) evictrank_node_memory_exception{reason="threshold_off"})` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}{{ if printf `count(evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q} unless on (cluster, node) evictrank_node_memory_exception)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }} If a node{{ if $off }} with a memory threshold{{ end }} runs out of memory, the kubelet evicts these pods before all pods within their requests, whatever their priority.{{ end }}{{ if $off }} It has pods on nodes without a memory threshold, where the OOM killer acts instead of an eviction.{{ end }} {{ with printf `ceil(max(evictrank_workload_memory_recommended_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2) > ceil(max(evictrank_workload_memory_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}Raise the memory request to {{ . | first | value | printf "%.0f" }}Mi per pod. {{ end }}{{ with printf `ceil(max(evictrank_workload_memory_limit_to_raise_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}That is above its limit of {{ . | first | value | printf "%.0f" }}Mi, so raise the limit too. {{ end }}`evictrank review --namespace {{ $labels.namespace }}` shows what to change.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankWorkloadOverRequest
            dashboard_url: http://127.0.0.1:9896/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }}&cluster={{ . | urlquery }}{{ end }}
        - alert: EvictrankWorkloadFarBelowRequest
          expr: |-
            (
              max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes{namespace=~"TEAM|NAMESPACES"})
              - max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_recommended_request_bytes{namespace=~"TEAM|NAMESPACES"}) > 64 * 1024^2
            ) * max by (cluster, namespace, workload_kind, workload) (evictrank_workload_replicas{namespace=~"TEAM|NAMESPACES"}) > 1 * 1024^3
            and max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_peak_bytes{namespace=~"TEAM|NAMESPACES"})
              / max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes{namespace=~"TEAM|NAMESPACES"}) < 0.5
            and max by (cluster, namespace, workload_kind, workload) (evictrank_workload_window_coverage_ratio{namespace=~"TEAM|NAMESPACES"}) >= 0.98
            unless max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_peak_request_ratio{namespace=~"TEAM|NAMESPACES"}) >= 0.5
          for: 1h
          keep_firing_for: 1h
          labels:
            severity: info
          annotations:
            summary: A workload requests far more memory than it uses.
            description: '{{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} stayed far below its memory request in every measured hour. Its pods together request {{ $value | humanize1024 }}B more than recommended, which no other pod can request. {{ with printf `ceil(max(evictrank_workload_memory_recommended_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}Lower the memory request to {{ . | first | value | printf "%.0f" }}Mi per pod. {{ end }}`evictrank review --namespace {{ $labels.namespace }}` shows what to change.'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankWorkloadFarBelowRequest
            dashboard_url: http://127.0.0.1:9896/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }}&cluster={{ . | urlquery }}{{ end }}
        - alert: EvictrankWorkloadOomKilled
          expr: |-
            max by (cluster, namespace, workload_kind, workload) (
              (
                last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[30m])
                or on (cluster, namespace, pod)
                (label_replace(label_replace(label_replace(label_replace(label_replace(kube_pod_info{created_by_kind="Job"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "job_name", "$1", "created_by_name", "(.+)") * on (cluster, namespace, job_name) group_left (owner_kind, owner_name) group by (cluster, namespace, job_name, owner_kind, owner_name) (label_replace(kube_job_owner{owner_kind="CronJob"}, "namespace", "$1", "exported_namespace", "(.+)")), "workload", "$1", "owner_name", "(.+)"), "workload_kind", "$1", "owner_kind", "(.+)") or on (cluster, namespace, pod) label_replace(label_replace(label_replace(label_replace(kube_pod_info{created_by_kind="Job"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "workload", "$1", "created_by_name", "(.+)"), "workload_kind", "$1", "created_by_kind", "(.+)"))
                and on (cluster, namespace) last_over_time(evictrank_pod_info{namespace=~"TEAM|NAMESPACES"}[30m])
              )
              and on (cluster, namespace, pod)
              group by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(
                kube_pod_container_status_restarts_total > (kube_pod_container_status_restarts_total offset 900s or 0 * kube_pod_container_status_restarts_total and ignoring (container) kube_pod_start_time > time() - 900) and ignoring (reason) kube_pod_container_status_last_terminated_reason{reason="OOMKilled"} == 1
                or (kube_pod_container_status_terminated_reason{reason="OOMKilled"} == 1 unless kube_pod_container_status_terminated_reason{reason="OOMKilled"} offset 900s == 1) and ignoring (reason) (kube_pod_container_status_restarts_total offset 900s or 0 * kube_pod_container_status_restarts_total and ignoring (container) kube_pod_start_time > time() - 900)
                or container_oom_events_total{pod!=""} > container_oom_events_total{pod!=""} offset 900s
              , "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)"))
            )
          keep_firing_for: 6h
          labels:
            severity: warning
          annotations:
            summary: A container was OOM-killed.
            description: '{{ $format := `timestamp(group by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace( kube_pod_container_status_restarts_total{%[5]s=%[2]q} > (kube_pod_container_status_restarts_total{%[5]s=%[2]q} offset %[6]ds or 0 * kube_pod_container_status_restarts_total{%[5]s=%[2]q} and ignoring (container) kube_pod_start_time{%[5]s=%[2]q} > time() - %[6]d) and ignoring (reason) kube_pod_container_status_last_terminated_reason{reason="OOMKilled",%[5]s=%[2]q} == 1 or (kube_pod_container_status_terminated_reason{reason="OOMKilled",%[5]s=%[2]q} == 1 unless kube_pod_container_status_terminated_reason{reason="OOMKilled",%[5]s=%[2]q} offset %[6]ds == 1) and ignoring (reason) (kube_pod_container_status_restarts_total{%[5]s=%[2]q} offset %[6]ds or 0 * kube_pod_container_status_restarts_total{%[5]s=%[2]q} and ignoring (container) kube_pod_start_time{%[5]s=%[2]q} > time() - %[6]d) or container_oom_events_total{pod!="",%[5]s=%[2]q} > container_oom_events_total{pod!="",%[5]s=%[2]q} offset %[6]ds , "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)")) and on (cluster, namespace, pod) (last_over_time(evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}[30m]) or label_replace(label_replace(kube_pod_info{created_by_kind="Job",created_by_name=~"%[4]s(-[0-9]+)?"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)")))` }}{{ $last := "" }}{{ range $label := args "namespace" "exported_namespace" }}{{ with printf "sort_desc(max_over_time(%s[15m:1m]) or %s)" (printf $format $labels.cluster $labels.namespace $labels.workload_kind $labels.workload $label 60) (printf $format $labels.cluster $labels.namespace $labels.workload_kind $labels.workload $label 900) | query }}{{ $last = . }}{{ end }}{{ end }}The kernel killed a process of {{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }}{{ with $last }}{{ with first . }}: container {{ .Labels.container }} of pod {{ .Labels.pod }}, at about {{ .Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }}. {{ with printf `max(kube_pod_container_resource_limits{resource="memory",namespace=%[1]q,pod=%[2]q,container=%[3]q} or kube_pod_container_resource_limits{resource="memory",exported_namespace=%[1]q,exported_pod=%[2]q,exported_container=%[3]q}) / 1024^2 > 0` .Labels.namespace .Labels.pod .Labels.container | query }}It reached its memory limit of {{ . | first | value | printf "%.0f" }}Mi, or the node ran out of memory. {{ with printf `ceil(max(evictrank_workload_memory_recommended_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2) and ceil(max(evictrank_workload_memory_limit_to_raise_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}If it was the limit, raise request and limit to {{ . | first | value | printf "%.0f" }}Mi per pod. {{ end }}{{ else }}It has no known memory limit. Without one, the node ran out of memory: request what each pod there uses. {{ end }}`evictrank evictions {{ .Labels.namespace }}/{{ .Labels.pod }}` shows the evidence and what to do.{{ end }}{{ else }}. `evictrank evictions --kills --namespace {{ $labels.namespace }}` shows the container and the cause.{{ end }}'
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankWorkloadOomKilled
            dashboard_url: http://127.0.0.1:9896/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }}&cluster={{ . | urlquery }}{{ end }}
    - name: evictrank-containers
      rules:
        - alert: EvictrankContainerNearingLimit
          expr: 60 * ceil(min by (cluster, namespace, pod, container) (evictrank_container_limit_time_left_seconds{namespace=~"TEAM|NAMESPACES"}) / 60)
          for: 2m
          keep_firing_for: 10m
          labels:
            severity: warning
          annotations:
            summary: A container is growing into its memory limit.
            description: Container {{ $labels.container }} of pod {{ $labels.namespace }}/{{ $labels.pod }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is growing into its memory limit. At the current rate, it is OOM-killed in about {{ $value | humanizeDuration }}. Raise the limit, or restart the pod before then. `kubectl evictrank pod {{ $labels.namespace }}/{{ $labels.pod }}` shows its containers.
            runbook_url: http://127.0.0.1:9896/runbook/EvictrankContainerNearingLimit
            dashboard_url: http://127.0.0.1:9896/#/pods/{{ $labels.namespace }}/{{ $labels.pod }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
