# A ratio alert that needs no evictrank service. Edit its thresholds here: 1.1 (peak / request), 0.25 (share of hours) and 24 (hours).
groups:
  - name: evictrank-standalone
    rules:
      - record: namespace_pod:memory_request_bytes:sum
        expr: |-
          (
            max by (cluster, namespace, pod) (label_replace(label_replace(kube_pod_resource_request{resource="memory"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"))
            or
            sum by (cluster, namespace, pod) (
              max by (cluster, namespace, pod) (
                sum by (cluster, namespace, pod) (max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_container_resource_requests{resource="memory"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)")))
                or
                max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_init_container_resource_requests{resource="memory"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)"))
                  unless on (cluster, namespace, pod, container)
                max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_init_container_info{restart_policy="Always"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)"))
              )
              or
              max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_init_container_resource_requests{resource="memory"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)"))
                and on (cluster, namespace, pod, container)
              max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_init_container_info{restart_policy="Always"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)"))
            )
            + on (cluster, namespace, pod)
            (
              max by (cluster, namespace, pod) (label_replace(label_replace(kube_pod_overhead_memory_bytes, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"))
                and on (cluster, namespace, pod)
              (max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_container_resource_requests{resource="memory"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)")) > 0 or max by (cluster, namespace, pod, container) (label_replace(label_replace(label_replace(kube_pod_init_container_resource_requests{resource="memory"}, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "container", "$1", "exported_container", "(.+)")) > 0)
              or
              0 * max by (cluster, namespace, pod) (label_replace(label_replace(kube_pod_status_phase{phase=~"Running|Pending"} == 1, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"))
            )
          )
          and on (cluster, namespace, pod)
          max by (cluster, namespace, pod) (label_replace(label_replace(kube_pod_status_phase{phase=~"Running|Pending"} == 1, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"))
      - alert: EvictrankStandalonePodOverRequest
        expr: |-
          (
            last_over_time(namespace_pod:memory_working_set_bytes:max7d{namespace!~"kube-system|kube-public|kube-node-lease"}[65m]) / (namespace_pod:memory_request_bytes:sum > 0) > 1.1
            and on (cluster, namespace, pod)
            last_over_time(namespace_pod:memory_working_set_over_request:avg7d[65m]) > 0.25
            and on (cluster, namespace, pod)
            last_over_time(namespace_pod:memory_working_set_over_request:count7d[65m]) >= 24
          )
          * on (cluster, namespace, pod) group_right ()
          max by (cluster, namespace, pod, node) (label_replace(label_replace(label_replace(kube_pod_info, "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"), "node", "$1", "exported_node", "(.+)"))
        for: 30m
        keep_firing_for: 15m
        labels:
          severity: warning
        annotations:
          summary: A pod uses more memory than it requests for a good share of the last seven days.
          description: "Pod {{ $labels.namespace }}/{{ $labels.pod }} on node {{ $labels.node }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} peaked at {{ $value | humanizePercentage }} of its memory request and was above the request in more than 25% of the observed hours: whenever it is, it is evicted before every pod that stays within its request. Raise its request, or find out with `kubectl top pod --namespace {{ $labels.namespace }} {{ $labels.pod }} --containers` what grew."
  - name: evictrank-standalone-hourly
    interval: 1h
    rules:
      - record: namespace_pod:memory_working_set_bytes:max1h
        expr: |-
          max by (cluster, namespace, pod) (label_replace(label_replace(max_over_time(pod_memory_working_set_bytes[1h]), "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"))
          or
          max by (cluster, namespace, pod) (label_replace(label_replace(max_over_time(container_memory_working_set_bytes{container="",pod!="",image=""}[1h]), "namespace", "$1", "exported_namespace", "(.+)"), "pod", "$1", "exported_pod", "(.+)"))
      - record: namespace_pod:memory_working_set_over_request:bool1h
        expr: last_over_time(namespace_pod:memory_working_set_bytes:max1h[65m]) > bool on (cluster, namespace, pod) namespace_pod:memory_request_bytes:sum
      - record: namespace_pod:memory_working_set_bytes:max7d
        expr: |-
          max_over_time(namespace_pod:memory_working_set_bytes:max1h[7d])
          and on (cluster, namespace, pod)
          namespace_pod:memory_request_bytes:sum
      - record: namespace_pod:memory_working_set_over_request:avg7d
        expr: |-
          avg_over_time(namespace_pod:memory_working_set_over_request:bool1h[7d])
          and on (cluster, namespace, pod)
          namespace_pod:memory_request_bytes:sum
      - record: namespace_pod:memory_working_set_over_request:count7d
        expr: |-
          count_over_time(namespace_pod:memory_working_set_over_request:bool1h[7d])
          and on (cluster, namespace, pod)
          namespace_pod:memory_request_bytes:sum
