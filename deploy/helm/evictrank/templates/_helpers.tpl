{{- define "evictrank.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* The release name, with the chart's name unless it contains it. 40 characters leave room for the names of the dashboards. */}}
{{- define "evictrank.fullname" -}}
{{- $name := include "evictrank.name" . -}}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) -}}
{{- default $full .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- with .Shard }}-shard-{{ . }}{{ end -}}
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
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- with .Shard }}
app.kubernetes.io/component: shard-{{ . }}
{{- end }}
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
{{- if contains "/OWNER/" .Values.image.repository -}}
{{- fail (printf "set image.repository: no image is published yet. Build one with `docker build --tag REGISTRY/evictrank:%s .`, push it, and add --set image.repository=REGISTRY/evictrank" .Chart.AppVersion) -}}
{{- end -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{/* A file of the chart: (list $ path). Helm reads a missing one as empty. */}}
{{- define "evictrank.file" -}}
{{- $path := index . 1 -}}
{{- with (index . 0).Files.Get $path -}}
{{- . -}}
{{- else -}}
{{- fail (printf "the chart has no %s: copy the whole folder deploy/helm/evictrank, including files/" $path) -}}
{{- end -}}
{{- end -}}

{{/* The service would refuse to start with an unknown setting. `npm run build:docs` writes the list. */}}
{{- define "evictrank.checkSettings" -}}
{{- $known := include "evictrank.file" (list . "files/settings.yaml") | fromYamlArray -}}
{{- range $name, $_ := .Values.config -}}
{{- if not (has $name $known) -}}
{{- $group := printf "%s." (first (splitList "." $name)) -}}
{{- $related := list -}}
{{- range $known -}}
{{- if hasPrefix $group . }}{{ $related = append $related . }}{{ end -}}
{{- end -}}
{{- $hint := ternary "" (printf ". Its group has %s" (join ", " $related)) (empty $related) -}}
{{- fail (printf "config has the unknown setting %q: see docs/reference/settings.md%s" $name $hint) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The settings file. The schema does not allow the first four in `config`. */}}
{{- define "evictrank.settings" -}}
{{- include "evictrank.checkSettings" . -}}
prometheus.url: {{ include "evictrank.prometheusUrl" . | quote }}
web.listen-address: ":9896"
kubernetes.priority-classes: {{ .Values.priorityClasses.read }}
kubernetes.kubelet-thresholds: {{ default false (.Values.kubeletThresholds).read }}
{{- if (.Values.kubeletThresholds).direct }}
kubernetes.direct-kubelets: true
{{- end }}
{{- if (.Values.podSpecs).read }}
kubernetes.pod-specs: true
{{- end }}
{{- if and ((.Values.window).persistence).enabled (not (hasKey (default dict .Values.config) "window.file")) }}
window.file: /var/lib/evictrank/window
{{- end }}
{{- if and .Values.teamLabel (not (hasKey (default dict .Values.config) "team-label")) }}
team-label: {{ quote .Values.teamLabel }}
{{- end }}
web.external-url:
  {{- include "evictrank.knownUrls" . | nindent 2 }}
{{- with omit (default dict .Values.config) "web.external-url" }}
{{ toYaml . }}
{{- end }}
{{- end -}}

{{/*
A proxy or a mesh in the pod connects on loopback, where the service refuses host names that it doesn't know.
SERVICE.NAMESPACE is left out, because a website can have that name.
*/}}
{{- define "evictrank.knownUrls" -}}
{{- $hosts := list -}}
{{- $own := include "evictrank.fullname" . -}}
{{- range $service := list (trimSuffix (printf "-shard-%s" (toString .Shard)) $own) $own | uniq -}}
{{- $name := printf "%s.%s.svc" $service $.Release.Namespace -}}
{{- $hosts = concat $hosts (list $service $name (printf "%s.cluster.local" $name)) -}}
{{- end -}}
{{- range list .Values.ingress .Values.httpRoute -}}
{{- if and . .enabled }}{{ $hosts = append $hosts .host }}{{ end -}}
{{- end -}}
{{- $hosts = append $hosts (urlParse (include "evictrank.externalUrl" .)).hostname -}}
{{- $urls := list -}}
{{- range without (compact $hosts | uniq) "127.0.0.1" -}}
{{- if regexMatch "^[A-Za-z0-9.-]+$" . }}{{ $urls = append $urls (printf "http://%s" .) }}{{ end -}}
{{- end -}}
{{- $given := get (default dict .Values.config) "web.external-url" | default list -}}
{{- concat $urls (ternary $given (list $given) (kindIs "slice" $given)) | toYaml -}}
{{- end -}}

{{- define "evictrank.teamLabel" -}}
{{- dig "team-label" .Values.teamLabel (default dict .Values.config) | default "" -}}
{{- end -}}

{{/* Not empty with the compact metrics. */}}
{{- define "evictrank.isCompact" -}}
{{- if eq (toString (get (default dict .Values.config) "metrics.compact")) "true" }}true{{ end -}}
{{- end -}}

{{/* The address of the page. `helm upgrade --reuse-values` omits the values that the installed version of the chart lacks. */}}
{{- define "evictrank.externalUrl" -}}
{{- $forwarded := "http://127.0.0.1:9896" -}}
{{- if ne (default $forwarded .Values.externalUrl) $forwarded -}}
{{- .Values.externalUrl -}}
{{- else if (.Values.ingress).enabled -}}
{{- printf "%s://%s" (ternary "http" "https" (empty .Values.ingress.tlsSecretName)) .Values.ingress.host -}}
{{- else if (.Values.httpRoute).enabled -}}
{{- printf "%s://%s" (default "https" .Values.httpRoute.scheme) .Values.httpRoute.host -}}
{{- else -}}
{{- $forwarded -}}
{{- end -}}
{{- end -}}
