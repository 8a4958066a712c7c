# Written by `evictrank alerts`, which also prints rules for other addresses or for single namespaces.
groups:
  - name: evictrank-nodes
    rules:
      - alert: EvictrankNodeUnderMemoryPressure
        expr: -min by (cluster, node) (evictrank_node_eviction_headroom_bytes) > 0
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: A node is out of memory and the kubelet is evicting pods.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} {{ if printf `evictrank_node_memory_exception{reason="threshold_off",cluster=%q,node=%q}` $labels.cluster $labels.node | query }}is running out of memory. Its kubelet has no memory threshold, so the OOM killer acts instead of an eviction{{ else }}is {{ template "bytes" $value }} below its eviction threshold. Next: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_pod_eviction_risk_rank{basis="now",cluster=%q,node=%q})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}{{ end }}.{{ with printf `max(evictrank_node_memory_outside_pods_bytes{cluster=%[1]q,node=%[2]q}) >= 3 * quantile(0.5, max by (cluster, node) (evictrank_node_memory_outside_pods_bytes)) > 134217728` $labels.cluster $labels.node | query }}{{ with first . }} Cause: system services use {{ template "bytes" .Value }}, far more than on a typical node. `ssh {{ $labels.node }} systemd-cgtop --order=memory --batch --iterations=1` shows which.{{ end }}{{ else }}{{ with printf `topk(1, max by (namespace, pod) (evictrank_pod_memory_usage_bytes{cluster=%[1]q,node=%[2]q} - min_over_time(evictrank_pod_memory_usage_bytes{cluster=%[1]q,node=%[2]q}[1h])) >= 134217728)` $labels.cluster $labels.node | query }}{{ with first . }} Pod {{ .Labels.namespace }}/{{ .Labels.pod }} grew most in the last hour, by {{ template "bytes" .Value }}.{{ end }}{{ else }}{{ with printf `topk(1, max by (namespace, pod) (evictrank_pod_memory_usage_bytes{cluster=%[1]q,node=%[2]q}))` $labels.cluster $labels.node | query }}{{ with first . }} The largest pod is {{ .Labels.namespace }}/{{ .Labels.pod }}, with {{ template "bytes" .Value }}.{{ end }}{{ end }}{{ end }}{{ end }} Run `kubectl cordon {{ $labels.node }}`, then the commands that the link or `kubectl evictrank node {{ $labels.node }}` shows: they name the pod to delete, and warn if it will not come back. Once the node has recovered: `kubectl uncordon {{ $labels.node }}`.{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }} {{ $unit }}{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeUnderMemoryPressure
          dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
      - alert: EvictrankNodeNearEviction
        expr: |-
          min by (cluster, node) (evictrank_node_eviction_headroom_bytes) >= 0
          and max by (cluster, node) (evictrank_node_near_eviction) == 1
          and on (cluster, node) (min by (cluster, node) (min_over_time(evictrank_node_near_eviction[15m])) == 1 and min by (cluster, node) (evictrank_node_near_eviction offset 15m) == 1 or min by (cluster, node) (evictrank_node_eviction_headroom_bytes) < 3 * (min by (cluster, node) (evictrank_node_eviction_headroom_bytes offset 5m) - min by (cluster, node) (evictrank_node_eviction_headroom_bytes)) and min by (cluster, node) (evictrank_node_eviction_headroom_bytes) < 3 * (min by (cluster, node) (evictrank_node_eviction_headroom_bytes offset 10m) - min by (cluster, node) (evictrank_node_eviction_headroom_bytes offset 5m)) or min by (cluster, node) (evictrank_node_near_eviction) and on (cluster, node) ALERTS{alertname="EvictrankNodeNearEviction",alertstate="firing"}) # the default wait
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node is close to running out of memory.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} {{ if printf `evictrank_node_memory_exception{reason="threshold_off",cluster=%q,node=%q}` $labels.cluster $labels.node | query }}is running out of memory. Its kubelet has no memory threshold, so the OOM killer acts instead of an eviction{{ else }}evicts its first pod if its pods use another {{ template "bytes" $value }}. Next: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_pod_eviction_risk_rank{basis="now",cluster=%q,node=%q})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}{{ end }}.{{ with printf `max(evictrank_node_memory_outside_pods_bytes{cluster=%[1]q,node=%[2]q}) >= 3 * quantile(0.5, max by (cluster, node) (evictrank_node_memory_outside_pods_bytes)) > 134217728` $labels.cluster $labels.node | query }}{{ with first . }} Cause: system services use {{ template "bytes" .Value }}, far more than on a typical node. `ssh {{ $labels.node }} systemd-cgtop --order=memory --batch --iterations=1` shows which.{{ end }}{{ else }}{{ with printf `topk(1, max by (namespace, pod) (evictrank_pod_memory_usage_bytes{cluster=%[1]q,node=%[2]q} - min_over_time(evictrank_pod_memory_usage_bytes{cluster=%[1]q,node=%[2]q}[1h])) >= 134217728)` $labels.cluster $labels.node | query }}{{ with first . }} Pod {{ .Labels.namespace }}/{{ .Labels.pod }} grew most in the last hour, by {{ template "bytes" .Value }}.{{ end }}{{ else }}{{ with printf `topk(1, max by (namespace, pod) (evictrank_pod_memory_usage_bytes{cluster=%[1]q,node=%[2]q}))` $labels.cluster $labels.node | query }}{{ with first . }} The largest pod is {{ .Labels.namespace }}/{{ .Labels.pod }}, with {{ template "bytes" .Value }}.{{ end }}{{ end }}{{ end }}{{ end }} The link and `kubectl evictrank node {{ $labels.node }} --history` show the commands that help.{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }} {{ $unit }}{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeNearEviction
          dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
      - alert: EvictrankPodsEvicted
        expr: |-
          sum by (cluster, node) (
            max by (cluster, node, eviction_signal) (label_replace(label_join((kubelet_evictions or last_over_time(kubelet_evictions[15m])) - ((kubelet_evictions offset 15m or last_over_time(kubelet_evictions[900s] offset 15m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 15m) == 1) unless timestamp(kubelet_evictions) > on (cluster, job, instance) group_left () max by (cluster, job, instance) (process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"} > last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[900s] offset 15m) + 5)) >= 0 or 1 * (kubelet_evictions or last_over_time(kubelet_evictions[15m])) and on (cluster, job, instance) ((kubelet_evictions offset 15m or last_over_time(kubelet_evictions[900s] offset 15m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 15m) == 1) or min by (cluster, job, instance) (up offset 15m) == 1 or last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[15m]) > time() - 900 - 900) or label_replace(sum_over_time(((kubelet_evictions or last_over_time(kubelet_evictions[1m])) - ((kubelet_evictions offset 1m or last_over_time(kubelet_evictions[900s] offset 1m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 1m) == 1) unless timestamp(kubelet_evictions) > on (cluster, job, instance) group_left () max by (cluster, job, instance) (process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"} > last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[900s] offset 1m) + 5)) >= 0 or 1 * (kubelet_evictions or last_over_time(kubelet_evictions[1m])) and on (cluster, job, instance) ((kubelet_evictions offset 1m or last_over_time(kubelet_evictions[900s] offset 1m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 1m) == 1) or min by (cluster, job, instance) (up offset 1m) == 1 or last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[1m]) > time() - 60 - 900))[15m:1m]), "by", "minute", "", ""), "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?"))
          ) > 0
          unless on (cluster, node)
          last_over_time(ALERTS{alertname=~"EvictrankNodeUnder(Memory|Disk)Pressure",alertstate="firing"}[20m])
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The kubelet evicted pods.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} evicted pods ({{ $value }} in 15 minutes){{ $word := " for" }}{{ range query `max by (cluster, node, eviction_signal) (label_replace(label_join((kubelet_evictions or last_over_time(kubelet_evictions[15m])) - ((kubelet_evictions offset 15m or last_over_time(kubelet_evictions[900s] offset 15m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 15m) == 1) unless timestamp(kubelet_evictions) > on (cluster, job, instance) group_left () max by (cluster, job, instance) (process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"} > last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[900s] offset 15m) + 5)) >= 0 or 1 * (kubelet_evictions or last_over_time(kubelet_evictions[15m])) and on (cluster, job, instance) ((kubelet_evictions offset 15m or last_over_time(kubelet_evictions[900s] offset 15m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 15m) == 1) or min by (cluster, job, instance) (up offset 15m) == 1 or last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[15m]) > time() - 900 - 900) or label_replace(sum_over_time(((kubelet_evictions or last_over_time(kubelet_evictions[1m])) - ((kubelet_evictions offset 1m or last_over_time(kubelet_evictions[900s] offset 1m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 1m) == 1) unless timestamp(kubelet_evictions) > on (cluster, job, instance) group_left () max by (cluster, job, instance) (process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"} > last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[900s] offset 1m) + 5)) >= 0 or 1 * (kubelet_evictions or last_over_time(kubelet_evictions[1m])) and on (cluster, job, instance) ((kubelet_evictions offset 1m or last_over_time(kubelet_evictions[900s] offset 1m) unless on (cluster, job, instance) min by (cluster, job, instance) (up offset 1m) == 1) or min by (cluster, job, instance) (up offset 1m) == 1 or last_over_time(process_start_time_seconds{job=~".*kubelet.*|kubernetes-nodes"}[1m]) > time() - 60 - 900))[15m:1m]), "by", "minute", "", ""), "node", "/", "node", "instance"), "node", "$1$2", "node", "([^/]+)/.*|/(.+?)(:[0-9]+)?")) > 0` }}{{ if and (eq .Labels.node $labels.node) (eq .Labels.cluster $labels.cluster) }}{{ $word }} {{ .Labels.eviction_signal }}{{ $word = " and" }}{{ end }}{{ end }}. Evicted: {{ range $index, $one := printf `max by (namespace, pod) ((label_replace(label_replace(kube_pod_info{cluster=%q,node=%q}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") and on (cluster, namespace, pod) label_replace(label_replace(kube_pod_container_info, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") or (last_over_time(evictrank_pod_info{cluster=%[1]q,node=%[2]q}[20m]) or on (cluster, namespace, pod, node) last_over_time(evictrank_pod_comparator_group{workload!="",cluster=%[1]q,node=%[2]q}[20m]))) and on (cluster, namespace, pod) (label_replace(label_replace(kube_pod_status_reason{reason=~"Evicted|TerminationByKubelet"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") == 1 unless on (cluster, namespace, pod) label_replace(label_replace(kube_pod_status_reason{reason=~"Evicted|TerminationByKubelet"} offset 20m, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)") == 1))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}. `evictrank evictions --node {{ $labels.node }}` lists them. For the cause and what would have prevented it, open the link and choose a pod.'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankPodsEvicted
          dashboard_url: http://127.0.0.1:9896/#/evictions{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
      - alert: EvictrankNodeUnderDiskPressure
        expr: max by (cluster, node) (evictrank_node_pressure{condition="DiskPressure"}) == 1
        for: 2m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: A node is short of disk space or inodes.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} reports DiskPressure. The kubelet rejects new pods, and evicts pods unless deleting unused images frees enough. Nearest signal: {{ range $index, $one := printf `bottomk(1, evictrank_node_disk_headroom_ratio{cluster=%q,node=%q})` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Labels.signal }}{{ else }}unknown{{ end }}.{{ with printf `topk(1, min by (namespace, pod) (label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 10m)) * 6, "span", "10", "", "") or label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 30m)) * 2, "span", "30", "", "")) >= 134217728)` $labels.cluster $labels.node | query }}{{ with first . }} Pod {{ .Labels.namespace }}/{{ .Labels.pod }}{{ with printf `max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) and topk(1, min by (namespace, pod) (label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 10m)) * 6, "span", "10", "", "") or label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 30m)) * 2, "span", "30", "", "")) >= 134217728)` $labels.cluster $labels.node | query }}{{ with first . }} uses {{ template "bytes" .Value }} and{{ end }}{{ end }} grows by {{ template "bytes" .Value }} an hour.{{ end }}{{ else }}{{ with printf `topk(1, max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}))` $labels.cluster $labels.node | query }}{{ with first . }} The largest pod is {{ .Labels.namespace }}/{{ .Labels.pod }}, with {{ template "bytes" .Value }}.{{ end }}{{ end }}{{ end }} Next if space is short: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_node_disk_eviction_rank{cluster=%q,node=%q})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}. Run `kubectl cordon {{ $labels.node }}`, then the commands that the link or `kubectl evictrank node {{ $labels.node }}` shows: they name the pod to delete, and warn if it will not come back. Once the node has recovered: `kubectl uncordon {{ $labels.node }}`.{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }} {{ $unit }}{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeUnderDiskPressure
          dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
      - alert: EvictrankNodeNearDiskEviction
        expr: |-
          min by (cluster, node) (evictrank_node_disk_headroom_ratio > 0 and on (cluster, node, signal) evictrank_node_disk_near_eviction == 1
          and on (cluster, node, signal) (min by (cluster, node, signal) (min_over_time(evictrank_node_disk_near_eviction[15m])) == 1 and min by (cluster, node, signal) (evictrank_node_disk_near_eviction offset 15m) == 1 or min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio) < 3 * (min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio offset 5m) - min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio)) and min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio) < 3 * (min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio offset 10m) - min by (cluster, node, signal) (evictrank_node_disk_headroom_ratio offset 5m)) or min by (cluster, node, signal) (evictrank_node_disk_near_eviction) and on (cluster, node) ALERTS{alertname="EvictrankNodeNearDiskEviction",alertstate="firing"}) # the default wait
          )
          unless max by (cluster, node) (evictrank_node_pressure{condition="DiskPressure"}) == 1
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The disk of a node is filling up.
          description: 'Node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} has {{ $value | humanizePercentage }} of its disk left before the threshold of {{ range $index, $one := printf `bottomk(1, evictrank_node_disk_headroom_ratio{cluster=%q,node=%q} > 0)` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Labels.signal }}{{ else }}unknown{{ end }}, and usage is rising.{{ with printf `topk(1, min by (namespace, pod) (label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 10m)) * 6, "span", "10", "", "") or label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 30m)) * 2, "span", "30", "", "")) >= 134217728)` $labels.cluster $labels.node | query }}{{ with first . }} Pod {{ .Labels.namespace }}/{{ .Labels.pod }}{{ with printf `max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) and topk(1, min by (namespace, pod) (label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 10m)) * 6, "span", "10", "", "") or label_replace((max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}) - max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q} offset 30m)) * 2, "span", "30", "", "")) >= 134217728)` $labels.cluster $labels.node | query }}{{ with first . }} uses {{ template "bytes" .Value }} and{{ end }}{{ end }} grows by {{ template "bytes" .Value }} an hour.{{ end }}{{ else }}{{ with printf `topk(1, max by (namespace, pod) (evictrank_node_disk_pod_usage_bytes{cluster=%[1]q,node=%[2]q}))` $labels.cluster $labels.node | query }}{{ with first . }} The largest pod is {{ .Labels.namespace }}/{{ .Labels.pod }}, with {{ template "bytes" .Value }}.{{ end }}{{ end }}{{ end }} Next if space is short: {{ range $index, $one := printf `sort(bottomk(3, max by (namespace, pod) (evictrank_node_disk_eviction_rank{cluster=%q,node=%q})))` $labels.cluster $labels.node | query }}{{ if $index }}, {{ end }}{{ $one.Value }}. {{ $one.Labels.namespace }}/{{ $one.Labels.pod }}{{ else }}unknown{{ end }}. The link and `kubectl evictrank node {{ $labels.node }}` show the commands that help.{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }} {{ $unit }}{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodeNearDiskEviction
          dashboard_url: http://127.0.0.1:9896/#/nodes/{{ $labels.node }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
  - name: evictrank-workloads
    interval: 5m
    rules:
      - alert: EvictrankWorkloadOverRequest
        expr: |-
          max by (cluster, namespace, workload_kind, workload) (
            evictrank_pod_info{namespace!="kube-system"}
            * on (cluster, namespace, pod, node) group_left ()
            (
              max by (cluster, namespace, pod, node) (evictrank_pod_memory_peak_bytes{namespace!="kube-system"}) - max by (cluster, namespace, pod, node) (evictrank_pod_memory_request_bytes{namespace!="kube-system"})
              and (
                max by (cluster, namespace, pod, node) (evictrank_pod_memory_usage_request_ratio{basis="peak",namespace!="kube-system"}) > 1.1
                and max by (cluster, namespace, pod, node) (evictrank_pod_time_over_request_ratio{namespace!="kube-system"}) > 0.25
                unless max by (cluster, namespace, pod, node) (evictrank_pod_memory_peak_bytes{namespace!="kube-system"}) / max by (cluster, namespace, pod, node) (evictrank_pod_memory_request_bytes{namespace!="kube-system"}) <= 1.1
                or
                max by (cluster, namespace, pod, node) (evictrank_pod_priority{namespace!="kube-system"}) >= 1000
                and max by (cluster, namespace, pod, node) (evictrank_pod_comparator_group{basis="now",group="exceeds_request",namespace!="kube-system"})
              )
              unless max by (cluster, namespace, pod, node) (evictrank_pod_comparator_group{basis="now",group="protected",namespace!="kube-system"})
            )
          )
          unless max by (cluster, namespace, workload_kind, workload) (evictrank_workload_exception_info{exception="ignore",namespace!="kube-system"})
        for: 30m
        keep_firing_for: 30m
        labels:
          severity: warning
        annotations:
          summary: A workload uses more memory than it requests.
          description: '{{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} uses up to {{ template "bytes" $value }} more memory per pod than it requests.{{ with printf `max(evictrank_workload_memory_leak_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q})` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }} It leaks {{ template "bytes" (. | first | value) }} an hour: find the leak.{{ end }}{{ $off := printf `count((evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q} or on (cluster, namespace, pod, node) evictrank_pod_comparator_group{workload!="",cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) and on (cluster, node) evictrank_node_memory_exception{reason="threshold_off"})` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}{{ if printf `count((evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q} or on (cluster, namespace, pod, node) evictrank_pod_comparator_group{workload!="",cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) unless on (cluster, node) evictrank_node_memory_exception)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }} If a node{{ if $off }} with a memory threshold{{ end }} runs out of memory, the kubelet evicts these pods before all pods within their requests, whatever their priority.{{ end }}{{ if $off }} It has pods on nodes without a memory threshold, where the OOM killer acts instead of an eviction.{{ end }} {{ with printf `ceil(max(evictrank_workload_memory_recommended_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2) > ceil(max(evictrank_workload_memory_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}{{ if printf `max(evictrank_workload_memory_leak_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q})` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}Until it is fixed, raise{{ else }}Raise{{ end }} the memory request to {{ . | first | value | printf "%.0f" }}Mi per pod. {{ end }}{{ with printf `ceil(max(evictrank_workload_memory_limit_to_raise_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}That is above its limit of {{ . | first | value | printf "%.0f" }}Mi, so raise the limit too. {{ end }}`evictrank review --namespace {{ $labels.namespace }}` shows what to change.{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }} {{ $unit }}{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankWorkloadOverRequest
          dashboard_url: http://127.0.0.1:9896/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }}&cluster={{ . | urlquery }}{{ end }}
      - alert: EvictrankWorkloadFarBelowRequest
        expr: |-
          (
            max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes{namespace!="kube-system"})
            - max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_recommended_request_bytes{namespace!="kube-system"}) > 64 * 1024^2
          ) * max by (cluster, namespace, workload_kind, workload) (evictrank_workload_replicas{namespace!="kube-system"}) > 1 * 1024^3
          and max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_peak_bytes{namespace!="kube-system"})
            / max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_request_bytes{namespace!="kube-system"}) < 0.5
          and max by (cluster, namespace, workload_kind, workload) (evictrank_workload_window_coverage_ratio{namespace!="kube-system"}) >= 0.98
          unless max by (cluster, namespace, workload_kind, workload) (evictrank_workload_memory_peak_request_ratio{namespace!="kube-system"}) >= 0.5
        for: 1h
        keep_firing_for: 1h
        labels:
          severity: info
        annotations:
          summary: A workload requests far more memory than it uses.
          description: '{{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} stayed far below its memory request in every measured hour. Its pods together request {{ template "bytes" $value }} more than recommended. The scheduler keeps that memory from other pods. {{ with printf `ceil(max(evictrank_workload_memory_recommended_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}Lower the memory request to {{ . | first | value | printf "%.0f" }}Mi per pod. {{ end }}`evictrank review --namespace {{ $labels.namespace }}` shows what to change.{{ define "bytes" }}{{ $unit := "MiB" }}{{ $power := 20 }}{{ if ge . 1048576000.0 }}{{ $unit = "GiB" }}{{ $power = 30 }}{{ end }}{{ $amount := printf "vector(%f / 2^%d)" . $power | query | first | value }}{{ if lt $amount 100.0 }}{{ printf "%.1f" $amount | reReplaceAll "[.]0" "" }}{{ else }}{{ printf "%.0f" $amount }}{{ end }} {{ $unit }}{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankWorkloadFarBelowRequest
          dashboard_url: http://127.0.0.1:9896/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }}&cluster={{ . | urlquery }}{{ end }}
      - alert: EvictrankWorkloadOomKilled
        expr: |-
          max by (cluster, namespace, workload_kind, workload) (
            (
              (last_over_time(evictrank_pod_info{namespace!="kube-system"}[30m]) or on (cluster, namespace, pod, node) last_over_time(evictrank_pod_comparator_group{workload!="",namespace!="kube-system"}[30m]))
              or on (cluster, namespace, pod)
              (label_replace(label_replace(label_replace(label_replace(label_replace(kube_pod_info{created_by_kind="Job"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "job_name", "$1", "created_by_name", "(.+)") * on (cluster, namespace, job_name) group_left (owner_kind, owner_name) group by (cluster, namespace, job_name, owner_kind, owner_name) (label_replace(kube_job_owner{owner_kind="CronJob"}, "namespace", "$1", "exported_namespace", "(.+)")), "workload", "$1", "owner_name", "(.+)"), "workload_kind", "$1", "owner_kind", "(.+)") or on (cluster, namespace, pod) label_replace(label_replace(label_replace(label_replace(kube_pod_info{created_by_kind="Job"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "workload", "$1", "created_by_name", "(.+)"), "workload_kind", "$1", "created_by_kind", "(.+)"))
              and on (cluster, namespace) (last_over_time(evictrank_pod_info{namespace!="kube-system"}[30m]) or on (cluster, namespace, pod, node) last_over_time(evictrank_pod_comparator_group{workload!="",namespace!="kube-system"}[30m]))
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
          description: '{{ $format := `timestamp(group by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace( kube_pod_container_status_restarts_total{%[5]s=%[2]q} > (kube_pod_container_status_restarts_total{%[5]s=%[2]q} offset %[6]ds or 0 * kube_pod_container_status_restarts_total{%[5]s=%[2]q} and ignoring (container) kube_pod_start_time{%[5]s=%[2]q} > time() - %[6]d) and ignoring (reason) kube_pod_container_status_last_terminated_reason{reason="OOMKilled",%[5]s=%[2]q} == 1 or (kube_pod_container_status_terminated_reason{reason="OOMKilled",%[5]s=%[2]q} == 1 unless kube_pod_container_status_terminated_reason{reason="OOMKilled",%[5]s=%[2]q} offset %[6]ds == 1) and ignoring (reason) (kube_pod_container_status_restarts_total{%[5]s=%[2]q} offset %[6]ds or 0 * kube_pod_container_status_restarts_total{%[5]s=%[2]q} and ignoring (container) kube_pod_start_time{%[5]s=%[2]q} > time() - %[6]d) or container_oom_events_total{pod!="",%[5]s=%[2]q} > container_oom_events_total{pod!="",%[5]s=%[2]q} offset %[6]ds , "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)")))` }}{{ $last := "" }}{{ range $label := args "namespace" "exported_namespace" }}{{ with printf "sort_desc((max_over_time(%s[15m:1m]) or %s) and on (cluster, namespace, pod) (%s))" (printf $format $labels.cluster $labels.namespace $labels.workload_kind $labels.workload $label 60) (printf $format $labels.cluster $labels.namespace $labels.workload_kind $labels.workload $label 900) (printf `(last_over_time(evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}[30m]) or on (cluster, namespace, pod, node) last_over_time(evictrank_pod_comparator_group{workload!="",cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}[30m])) or label_replace(label_replace(kube_pod_info{created_by_kind="Job",created_by_name=~"%[4]s(-[0-9]+)?"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)")` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload) | query }}{{ $last = . }}{{ end }}{{ end }}The kernel killed a process of {{ $labels.workload_kind }} {{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }}{{ with $last }}{{ with first . }}: container {{ .Labels.container }} of pod {{ .Labels.pod }}, at about {{ .Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }}. {{ with printf `max(kube_pod_container_resource_limits{resource="memory",namespace=%[1]q,pod=%[2]q,container=%[3]q} or kube_pod_container_resource_limits{resource="memory",exported_namespace=%[1]q,exported_pod=%[2]q,exported_container=%[3]q}) / 1024^2 > 0` .Labels.namespace .Labels.pod .Labels.container | query }}It reached its memory limit of {{ . | first | value | printf "%.0f" }}Mi, or the node ran out of memory. {{ with printf `ceil(max(evictrank_workload_memory_recommended_request_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2) and ceil(max(evictrank_workload_memory_limit_to_raise_bytes{cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q}) / 1024^2)` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query }}If it was the limit, raise request and limit to {{ . | first | value | printf "%.0f" }}Mi per pod. {{ end }}{{ else }}It has no known memory limit. Without one, the node ran out of memory: request what each pod there uses. {{ end }}`evictrank evictions {{ .Labels.namespace }}/{{ .Labels.pod }}` shows the evidence and what to do.{{ end }}{{ else }}. `evictrank evictions --kills --namespace {{ $labels.namespace }}` shows the container and the cause.{{ end }}'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankWorkloadOomKilled
          dashboard_url: http://127.0.0.1:9896/#/workloads?search={{ $labels.namespace }}/{{ $labels.workload }}{{ with $labels.cluster }}&cluster={{ . | urlquery }}{{ end }}
  - name: evictrank-containers
    rules:
      - alert: EvictrankContainerNearingLimit
        expr: 60 * ceil(min by (cluster, namespace, pod, container) (evictrank_container_limit_time_left_seconds{namespace!="kube-system"}) / 60)
        for: 2m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: A container is growing into its memory limit.
          description: 'Container {{ $labels.container }} of pod {{ $labels.namespace }}/{{ $labels.pod }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is growing into its memory limit. At the current rate, it is OOM-killed in about {{ $value | humanizeDuration | reReplaceAll " 0s$" "" }}. `kubectl evictrank pod {{ $labels.namespace }}/{{ $labels.pod }}` shows its usage and limit. If it needs the memory, raise the limit. If it leaks, restart it before then{{ with printf `(evictrank_pod_info{cluster=%[1]q,namespace=%[2]q,pod=%[3]q,workload_kind=~"Deployment|StatefulSet|DaemonSet"} or on (cluster, namespace, pod, node) evictrank_pod_comparator_group{workload!="",cluster=%[1]q,namespace=%[2]q,pod=%[3]q,workload_kind=~"Deployment|StatefulSet|DaemonSet"})` $labels.cluster $labels.namespace $labels.pod | query }}{{ with first . }}: `kubectl rollout restart -n {{ $labels.namespace }} {{ .Labels.workload_kind | toLower }}/{{ .Labels.workload }}`{{ end }}{{ end }}.'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankContainerNearingLimit
          dashboard_url: http://127.0.0.1:9896/#/pods/{{ $labels.namespace }}/{{ $labels.pod }}{{ with $labels.cluster }}?cluster={{ . | urlquery }}{{ end }}
  - name: evictrank-service
    rules:
      - alert: EvictrankNoSpareNode
        expr: min by (cluster) (evictrank_spare_nodes) < 1
        for: 1h
        keep_firing_for: 30m
        labels:
          severity: info
        annotations:
          summary: If one node is lost, pods with a priority above 0 are evicted or fit on no node.
          description: If the fullest node{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is lost, its pods start on other nodes. Pods with a priority above 0 would be evicted there, or fit on no node. {{ with printf `topk(1, max by (node) (evictrank_node_memory_requests_bytes{cluster=%q}))` $labels.cluster | query }}`evictrank lose-node {{ . | first | label "node" }}` shows which. {{ end }}Add a node, or lower the requests that `evictrank review` finds too high.
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankNoSpareNode
          dashboard_url: http://127.0.0.1:9896/#/nodes
      - alert: EvictrankAbsent
        expr: absent(evictrank_build_info)
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank is not scraped, so evictions are not predicted.
          description: "Prometheus has no samples of evictrank. The links of this alert may be down with it, so these are all the steps. 1. Find its pod: `kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank`. 2. If it is not ready, `kubectl describe` and `kubectl logs --previous` of that pod show why. 3. If it is ready, look for its target on the page /targets of Prometheus. If there is none, the ServiceMonitor or scrape job selects by the wrong labels."
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankAbsent
          dashboard_url: http://127.0.0.1:9896/#/data
      - alert: EvictrankClusterAbsent
        expr: |-
          group by (cluster) (last_over_time(evictrank_cluster_up{cluster!=""}[1d]))
          unless on (cluster) evictrank_cluster_up
          and on () evictrank_build_info
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: A cluster is no longer ranked, so its evictions are not predicted.
          description: "No evictrank reports cluster {{ $labels.cluster }}, although one did within the last day. 1. Check that its instance runs: `kubectl get pods --all-namespaces --selector app.kubernetes.io/name=evictrank`. 2. Look for its target on the page /targets of Prometheus. 3. Check that the cluster still writes to the store. If it was removed on purpose, silence this alert for a day."
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankClusterAbsent
          dashboard_url: http://127.0.0.1:9896/#/data
      - alert: EvictrankStale
        expr: |-
          min by (cluster) (evictrank_cluster_up or (evictrank_source_up unless on (job, instance) evictrank_cluster_up)) < 1
          or time() - min by (cluster) (evictrank_last_refresh_timestamp_seconds) > 4000
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank gets no new data.
          description: evictrank has had no answer from Prometheus for 10 minutes and still serves the last data it received. The link shows the error of the last refresh, and `kubectl evictrank check --prometheus.service=auto` runs every query.
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankStale
          dashboard_url: http://127.0.0.1:9896/#/data
      - alert: EvictrankNodesNotRanked
        expr: count by (cluster) (max by (cluster, node) (evictrank_node_complete) < 1)
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: Some nodes are not ranked, because the memory usage of their pods is unknown.
          description: The memory usage of pods is unknown on {{ $value }} node{{ if gt $value 1.0 }}s{{ end }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }}{{ if gt $value 5.0 }}, such as{{ else }}:{{ end }} {{ range $index, $one := printf `topk(5, max by (cluster, node) (evictrank_node_complete{cluster=%q}) < 1)` $labels.cluster | query }}{{ if $index }}, {{ end }}{{ $one.Labels.node }}{{ else }}none left{{ end }}. Check that Prometheus scrapes the kubelet there. The link and `kubectl evictrank check --prometheus.service=auto` name the missing metric.
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankNodesNotRanked
          dashboard_url: http://127.0.0.1:9896/#/data
      - alert: EvictrankInputsDisagree
        expr: max by (cluster) (evictrank_input_problems{kind=~"sources_disagree|clusters_mixed"}) > 0
        for: 15m
        keep_firing_for: 10m
        labels:
          severity: warning
        annotations:
          summary: The inputs of evictrank contradict each other, so the eviction order of some nodes is uncertain.
          description: 'The inputs{{ with $labels.cluster }} of cluster {{ . }}{{ end }} contradict each other: {{ range $index, $one := printf `max by (kind) (evictrank_input_problems{kind=~"sources_disagree|clusters_mixed"} > 0 and on (job, instance) (evictrank_cluster_up{cluster=%[1]q} or evictrank_source_up{cluster=%[1]q}))` $labels.cluster | query }}{{ if $index }}, {{ end }}{{ if eq $one.Labels.kind "input_empty" }}a metric is missing{{ else if eq $one.Labels.kind "input_failed" }}a query fails{{ else if eq $one.Labels.kind "backend_notice" }}the backend sends warnings{{ else if eq $one.Labels.kind "priority_class_unmapped" }}the value of a PriorityClass is unknown{{ else if eq $one.Labels.kind "pod_request_unknown" }}the request of a pod is unknown{{ else if eq $one.Labels.kind "label_missing" }}a label is missing{{ else if eq $one.Labels.kind "threshold_doubtful" }}an eviction threshold may be wrong{{ else if eq $one.Labels.kind "sources_disagree" }}pods are missing from kube-state-metrics or the kubelets, or have two values{{ else if eq $one.Labels.kind "clusters_mixed" }}the series of several clusters are mixed{{ else }}{{ $one.Labels.kind | reReplaceAll "_" " " }}{{ end }}{{ else }}the details are no longer known{{ end }}. The link and `kubectl evictrank check --prometheus.service=auto` name the nodes, the pods and the remedy.'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankInputsDisagree
          dashboard_url: http://127.0.0.1:9896/#/data
      - alert: EvictrankInputsIncomplete
        expr: |-
          max by (cluster) (evictrank_cluster_input_problems) > 0
          or sum by (cluster) (max by (cluster, kind) (evictrank_input_problems{kind!~"node_without_usage|pod_generations_overlap|sidecar_order_unknown|order_uncertain|threshold_off|platform_unsupported"} unless on (job, instance) evictrank_cluster_up)) > 0
          or min by (cluster) (evictrank_window_coverage_ratio) < 0.9
        for: 2h
        keep_firing_for: 30m
        labels:
          severity: info
        annotations:
          summary: Some data that evictrank needs is missing, so some pods may be ranked wrongly.
          description: 'Data{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is incomplete: {{ range $index, $one := printf `max by (kind) (evictrank_input_problems{kind!~"node_without_usage|pod_generations_overlap|sidecar_order_unknown|order_uncertain|threshold_off|platform_unsupported"} > 0 and on (job, instance) (evictrank_cluster_up{cluster=%[1]q} or evictrank_source_up{cluster=%[1]q}))` $labels.cluster | query }}{{ if $index }}, {{ end }}{{ if eq $one.Labels.kind "input_empty" }}a metric is missing{{ else if eq $one.Labels.kind "input_failed" }}a query fails{{ else if eq $one.Labels.kind "backend_notice" }}the backend sends warnings{{ else if eq $one.Labels.kind "priority_class_unmapped" }}the value of a PriorityClass is unknown{{ else if eq $one.Labels.kind "pod_request_unknown" }}the request of a pod is unknown{{ else if eq $one.Labels.kind "label_missing" }}a label is missing{{ else if eq $one.Labels.kind "threshold_doubtful" }}an eviction threshold may be wrong{{ else if eq $one.Labels.kind "sources_disagree" }}pods are missing from kube-state-metrics or the kubelets, or have two values{{ else if eq $one.Labels.kind "clusters_mixed" }}the series of several clusters are mixed{{ else }}{{ $one.Labels.kind | reReplaceAll "_" " " }}{{ end }}{{ else }}less than 90% of the history could be read{{ end }}. The link and `kubectl evictrank check --prometheus.service=auto` name each missing metric or setting, and how to add it.'
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankInputsIncomplete
          dashboard_url: http://127.0.0.1:9896/#/data
      - alert: EvictrankLabelsRenamed
        expr: count by (cluster, job) (evictrank_pod_info{exported_namespace!=""} or on (cluster, namespace, pod, node) evictrank_pod_comparator_group{workload!="",exported_namespace!=""}) > 0
        for: 10m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: evictrank is scraped without honor_labels, so alerts name the wrong pods.
          description: "Scrape job {{ $labels.job }} renames the labels namespace and pod of evictrank to exported_namespace and exported_pod. Set `honor_labels: true` in the scrape job, or `honorLabels: true` in the ServiceMonitor. If Prometheus overrides that, as on OpenShift, set `serviceMonitor.restoreLabels` in the chart."
          runbook_url: http://127.0.0.1:9896/runbook/EvictrankLabelsRenamed
          dashboard_url: http://127.0.0.1:9896/#/data
