# For a release "kube-prometheus-stack" in the namespace "monitoring". evictrank can be in any namespace.
# Nothing is looked up in the cluster, so helm install, helm template, Argo CD and Flux create the same objects.
# Also set image.repository.

prometheus:
  # `kubectl get services --all-namespaces --selector app=kube-prometheus-stack-prometheus` shows yours.
  url: http://kube-prometheus-stack-prometheus.monitoring:9090

config:
  # A third of the series: only pods at risk have more than ratio, rank and group. No recording rules are installed.
  metrics.compact: true

serviceMonitor:
  enabled: true
  labels:
    # The name of the stack's release. The rules get this label too.
    release: kube-prometheus-stack

prometheusRule:
  enabled: true

dashboards:
  # The stack's namespace, which Grafana's sidecar watches even if it is restricted to one.
  namespace: monitoring
