{{- with .Values.dashboards }}
{{- if .enabled }}
{{- $settings := . }}
{{- if not ($.Files.Glob "files/dashboards/*.json") }}
{{- fail "the chart has no files/dashboards: copy the whole folder deploy/helm/evictrank, including files/" }}
{{- end }}
{{- range $path, $_ := $.Files.Glob "files/dashboards/*.json" }}
{{- $board := $.Files.Get $path }}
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
