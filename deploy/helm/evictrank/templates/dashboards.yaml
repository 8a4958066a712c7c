{{- with .Values.dashboards }}
{{- if .enabled }}
{{- $settings := . }}
{{- $isCompact := not (empty (include "evictrank.isCompact" $)) }}
{{- /* `helm upgrade --reuse-values` omits `classic`, which must not remove dashboards. */}}
{{- $pattern := ternary "files/dashboards/*.json" "files/dashboards/**.json" (or (eq (toString .classic) "false") $isCompact) }}
{{- if and $isCompact (ne (toString .classic) "false") }}
# The classic dashboards are not installed, because metrics.compact omits their series.
{{- end }}
{{- if not ($.Files.Glob "files/dashboards/*.json") }}
{{- fail "the chart has no files/dashboards: copy the whole folder deploy/helm/evictrank, including files/" }}
{{- end }}
{{- range $path, $_ := $.Files.Glob $pattern }}
{{- $board := $.Files.Get $path }}
{{- if and (contains "/classic/" $path) (not $settings.severalClusters) }}
{{- $board = replace `"hide": 0` `"hide": 2` $board }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "evictrank.fullname" $ }}-{{ base $path | trimSuffix ".json" }}
  namespace: {{ default $.Release.Namespace $settings.namespace | quote }}
  labels:
    {{- include "evictrank.labels" $ | nindent 4 }}
    {{- with $settings.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $settings.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- /* The sidecar writes the keys of all ConfigMaps into one folder, where a cluster.json would replace that of another project. */}}
  {{ (fromJson $board).uid }}.json: |
    {{- /* `kubectl apply` copies the object into an annotation of at most 256 KiB, so the JSON has no indentation. */}}
    {{- $board | replace "http://127.0.0.1:9896" (include "evictrank.externalUrl" $) | mustFromJson | toRawJson | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
