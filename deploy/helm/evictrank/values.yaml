# The comment above each value is its row in README.md (`npm run build:docs` writes the table).

prometheus:
  # Base URL of Prometheus or a compatible query API. If it is empty, the chart looks up the Prometheus that the Prometheus operator runs. `helm template` and Argo CD can't do that, so they need the URL.
  url: ""

image:
  # Image to run. Set it to the image that you built, unless this chart is from a published release.
  repository: ghcr.io/OWNER/evictrank
  # Tag of the image; empty = the appVersion of the chart.
  tag: ""
  # Digest of the image, such as `sha256:…`; takes precedence over the tag.
  digest: ""
  # When the image is pulled.
  pullPolicy: IfNotPresent
  # Secrets to pull the image with, as in a pod: `- name: NAME`.
  pullSecrets: []

# Name of the Kubernetes label that holds a workload's team, for alerts and dashboards. It is read from the pods, or else from their namespace. kube-state-metrics must export it.
teamLabel: ""

# Settings of the service, named like its flags without the dashes: `kubelet.memory-threshold: 500Mi`. Use a list for options that can be repeated. Unknown names are refused. See docs/reference/settings.md.
config: {}

# Names of Secrets that hold settings as environment variables, such as `EVICTRANK_PROMETHEUS_HEADER`.
envFromSecrets: []

priorityClasses:
  # Read PriorityClasses from the Kubernetes API. Creates a ClusterRole that may list them. If Prometheus monitors another cluster, turn this off and set `config.priority-classes`.
  read: true

kubeletThresholds:
  # Read the eviction threshold of each node from its kubelet. Creates a ClusterRole that may `get` `nodes/proxy`, which also allows running commands in every pod. Setting `config.kubelet.memory-threshold` avoids that.
  read: false
  # Connect to the kubelets directly, so that `get` on `nodes` and `nodes/configz` is enough. Needs Kubernetes 1.33, and kubelet certificates that the cluster's CA has signed.
  direct: false

podSpecs:
  # Read the requests of pods from the Kubernetes API, for exact ranks with pod-level resources, pending resizes and sidecars. Creates a ClusterRole that may `list` and `watch` pods, which includes their environment variables.
  read: false

window:
  persistence:
    # Keep the peaks on a volume, so that a restart doesn't read them from Prometheus again. Allows only one replica.
    enabled: false
    # Name of an existing PersistentVolumeClaim; empty = create one.
    existingClaim: ""
    # StorageClass of the claim; empty = the default of the cluster.
    storageClass: ""
    # Size of the claim.
    size: 1Gi

# Splits the clusters in one Prometheus among several Deployments, one for each entry: `- {name: edge, selector: 'cluster=~"edge-.*"'}`. An entry can have its own `config` and `resources`. Needs `labels.cluster` in `config`. See docs/reference/backends.md.
shards: []

# Replicas of the Deployment. One is enough. With several, each exports every series, and the alert rules merge the duplicates.
replicas: 1

# Requests and limits of the container. For memory by cluster size, see docs/evidence.md.
resources:
  requests:
    cpu: 100m
    memory: 512Mi
  limits:
    memory: 1Gi

probes:
  # Set `HTTPS` if `config.web.config.file` turns on TLS. Probes need no password.
  scheme: HTTP
  # Probe only the TCP port. Needed with client certificates, because the kubelet has none. The pod is then ready before it has data.
  tcpSocket: false

service:
  # Type of the Service.
  type: ClusterIP
  # Port of the Service.
  port: 9896
  # Annotations of the Service.
  annotations: {}

serviceAccount:
  # Create a service account.
  create: true
  # Name of the service account; empty = the release name.
  name: ""
  # Annotations of the service account, such as those of a workload identity. See docs/reference/backends.md.
  annotations: {}
  # Always mount the token of the service account, for a Prometheus that requires it (`config.prometheus.bearer-token-file`).
  mountToken: false

# Address of the web UI, which alerts and dashboards link to. By default, the host of `ingress` or `httpRoute`, or else the address of `kubectl port-forward`.
externalUrl: "http://127.0.0.1:9896"

ingress:
  # Create an Ingress for the web UI and the API, and link alerts and dashboards to it. They have no password unless you set one: see docs/reference/security.md.
  enabled: false
  # Host name of the web UI. Required.
  host: ""
  # IngressClass; empty = the default of the cluster.
  className: ""
  # Secret with the certificate of the host. With it, links use `https`. If TLS ends elsewhere, set `externalUrl`.
  tlsSecretName: ""
  # Annotations of the Ingress, such as those of cert-manager or for authentication.
  annotations: {}

httpRoute:
  # Like `ingress.enabled`, but create an HTTPRoute of the Gateway API.
  enabled: false
  # Host name of the web UI. Required.
  host: ""
  # Gateways of the route, such as `- {name: public, namespace: gateways}`. Required.
  parentRefs: []
  # Scheme of the Gateway's listener, for links: `https` or `http`.
  scheme: https
  # Annotations of the HTTPRoute.
  annotations: {}

# `azure` or `google`: create the monitor and rules for that cloud's managed Prometheus instead of the Prometheus operator. See docs/reference/backends.md.
managedPrometheus: ""

serviceMonitor:
  # Create a ServiceMonitor: `true`, `false`, or `auto` = if the cluster has the Prometheus operator.
  enabled: auto
  # Labels required by the `serviceMonitorSelector` of Prometheus, such as `release: kube-prometheus-stack`. If it is empty, the chart looks them up in the cluster, or uses `prometheusRule.labels`.
  labels: {}
  # Scrape interval; empty = the default of Prometheus.
  interval: ""
  # Relabelings of the series, as in a ServiceMonitor.
  metricRelabelings: []
  # Other fields of the endpoint, such as `scheme: https`, `tlsConfig`, `basicAuth` or `authorization`.
  endpoint: {}
  # Restore the labels `namespace` and `pod` with recording rules, for a Prometheus that overrides `honorLabels`, as on OpenShift. Stores the series of pods and workloads twice. See docs/reference/backends.md.
  restoreLabels: false

prometheusRule:
  # Create a PrometheusRule with the alerts and recording rules: `true`, `false`, or `auto` = if the cluster has the Prometheus operator.
  enabled: auto
  # Labels required by the `ruleSelector` of Prometheus. If it is empty, the chart looks them up in the cluster, or uses `serviceMonitor.labels`.
  labels: {}
  # Limit alerts to the pods in these namespaces and their nodes. Empty = the whole cluster.
  namespaces: []
  # Namespaces whose workloads get no alerts.
  excludeNamespaces: []
  # Thresholds, durations and severities by alert, such as `EvictrankWorkloadOverRequest: {ratio: 1.3, for: 1h}`. `evictrank alerts --help` lists the settings.
  alerts: {}
  # Namespaces and settings of teams, such as `data: {namespaces: [etl, ml-.*], alerts: {EvictrankWorkloadOverRequest: {severity: info}}}`. With `teamLabel`, namespaces are optional.
  teams: {}
  # Fixed labels for every alert.
  alertLabels: {}
  # Address of Grafana. Alerts then link to its dashboards instead of the web UI.
  grafanaUrl: ""
  # Address of your copy of the runbook. Alerts link to its sections. Empty = the runbook at `externalUrl`.
  runbookUrl: ""
  # Text of your own PrometheusRule, which replaces the chart's rules, so `namespaces` doesn't apply: `--set-file prometheusRule.manifest=FILE`.
  manifest: ""

dashboards:
  # Create a ConfigMap for each dashboard, for Grafana's sidecar.
  enabled: true
  # Namespace of the ConfigMaps. Set it if the sidecar watches only its own namespace; empty = the namespace of the release.
  namespace: ""
  # Labels of the ConfigMaps, which the sidecar selects by.
  labels:
    grafana_dashboard: "1"
  # Annotations of the ConfigMaps, such as `grafana_folder: evictrank`.
  annotations: {}

networkPolicy:
  # Restrict who may connect to the pods.
  enabled: false
  # Peers that may connect, such as Prometheus and the ingress controller; empty = all pods in the cluster.
  ingressFrom: []
  # Egress rules; empty = unrestricted. Allow DNS, Prometheus and the API server.
  egress: []

podDisruptionBudget:
  # Create a PodDisruptionBudget. Useful with several replicas.
  enabled: false
  # Pods that may be unavailable at once. At least 1, so that a single pod can't block a drain.
  maxUnavailable: 1

# Replaces the chart's name in the names of objects.
nameOverride: ""

# Replaces the whole name of objects.
fullnameOverride: ""

# Labels on every object.
commonLabels: {}

# Labels on the pods, including the pod of `helm test`.
podLabels: {}

# Annotations on the pods.
podAnnotations: {}

# Let the platform assign the user and group ids, instead of 65532: `true`, `false`, or `auto` = on OpenShift.
assignedUser: auto

# Fields of the pods' security context, such as `runAsUser` or `fsGroup`. Each replaces the chart's field of that name.
podSecurityContext: {}

# PriorityClass of the pods. Set one, so that evictrank is not evicted first.
priorityClassName: ""

# Node selector of the pods, in addition to `kubernetes.io/os: linux`.
nodeSelector: {}

# Tolerations of the pods.
tolerations: []

# Affinity of the pods.
affinity: {}

# Topology spread constraints of the pods. By default, several replicas prefer different nodes.
topologySpreadConstraints: []

# Extra volumes of the pods, for certificates and passwords.
extraVolumes: []

# Mounts of `extraVolumes` in evictrank's container.
extraVolumeMounts: []

# Extra environment variables of evictrank, as in a container.
extraEnv: []

# Extra containers of the pods, such as a proxy that authenticates to Prometheus. Before Kubernetes 1.29, the chart then has no `helm test`.
extraContainers: []

# Extra objects of the release, such as a RoleBinding or a NetworkPolicy. They may contain Helm templates.
extraObjects: []
