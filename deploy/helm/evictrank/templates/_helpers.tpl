{{- define "evictrank.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* The release name, with the chart's name unless it contains it. 40 characters leave room for the names of the dashboards. */}}
{{- define "evictrank.fullname" -}}
{{- $name := include "evictrank.name" . -}}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- default $full .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* Contains the namespace, because releases in different namespaces can have the same name. */}}
{{- define "evictrank.clusterName" -}}
{{- printf "%s-%s" .Release.Namespace (include "evictrank.fullname" .) | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "evictrank.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "evictrank.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "serviceAccount.name is required if serviceAccount.create is false" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "evictrank.selectorLabels" -}}
app.kubernetes.io/name: {{ include "evictrank.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "evictrank.labels" -}}
{{ include "evictrank.selectorLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{- define "evictrank.image" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{/* The Prometheus that the Prometheus operator runs in the release's namespace; {} if there is none, more than one, or no connection to the cluster. */}}
{{- define "evictrank.operated" -}}
{{- $found := list -}}
{{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1" -}}
{{- $found = default list (lookup "monitoring.coreos.com/v1" "Prometheus" .Release.Namespace "").items -}}
{{- end -}}
{{- ternary (first $found) dict (eq (len $found) 1) | toJson -}}
{{- end -}}

{{- define "evictrank.prometheusUrl" -}}
{{- $operated := include "evictrank.operated" . | fromJson -}}
{{- if .Values.prometheus.url -}}
{{- .Values.prometheus.url -}}
{{- else if $operated -}}
{{- printf "http://prometheus-operated.%s:9090%s" .Release.Namespace (dig "spec" "routePrefix" "" $operated | trimSuffix "/") -}}
{{- else -}}
{{- fail (printf "set prometheus.url to the base URL of your Prometheus: the Prometheus operator runs none in the namespace %s, or more than one" .Release.Namespace) -}}
{{- end -}}
{{- end -}}

{{/* Whether to create an object of the Prometheus operator: (list $ .Values.serviceMonitor). */}}
{{- define "evictrank.creates" -}}
{{- $enabled := (index . 1).enabled -}}
{{- if or (eq (toString $enabled) "true") (and (eq (toString $enabled) "auto") ((index . 0).Capabilities.APIVersions.Has "monitoring.coreos.com/v1")) -}}
yes
{{- end -}}
{{- end -}}

{{/* The labels that the operator selects by, and those of the values: (list $ "serviceMonitorSelector" .Values.serviceMonitor.labels). */}}
{{- define "evictrank.selectedBy" -}}
{{- $found := dig "spec" (index . 1) "matchLabels" dict (include "evictrank.operated" (index . 0) | fromJson) -}}
{{- with merge dict (index . 2) $found }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The settings file. The schema does not allow the first four in `config`. */}}
{{- define "evictrank.settings" -}}
prometheus.url: {{ include "evictrank.prometheusUrl" . | quote }}
web.listen-address: ":9896"
kubernetes.priority-classes: {{ .Values.priorityClasses.read }}
kubernetes.kubelet-thresholds: {{ default false (.Values.kubeletThresholds).read }}
{{- if (.Values.podSpecs).read }}
kubernetes.pod-specs: true
{{- end }}
{{- if and ((.Values.window).persistence).enabled (not (hasKey (default dict .Values.config) "window.file")) }}
window.file: /var/lib/evictrank/window
{{- end }}
{{- with .Values.config }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/* `helm upgrade --reuse-values` omits this value, and kubeletThresholds, if an earlier version of the chart was installed. */}}
{{- define "evictrank.externalUrl" -}}
{{- default "http://127.0.0.1:9896" .Values.externalUrl -}}
{{- end -}}
