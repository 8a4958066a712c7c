{{- $managed := default "" .Values.managedPrometheus }}
{{- if and $managed .Values.serviceMonitor.restoreLabels }}
{{- fail "serviceMonitor.restoreLabels needs the Prometheus operator: turn it off, because the monitor of managedPrometheus keeps the labels" }}
{{- end }}
{{- if not (include "evictrank.creates" (list . .Values.serviceMonitor)) }}
{{- if eq (toString .Values.serviceMonitor.enabled) "auto" }}
# WARNING: The Prometheus operator was not found, so no ServiceMonitor is created, and by default no alerts. `helm template` can't
# look for it: set serviceMonitor.enabled and prometheusRule.enabled to true, or to false if you configure Prometheus yourself.
{{- end }}
{{- else if ne $managed "google" }}
{{- with include "evictrank.selectionWarning" (list . "serviceMonitor") }}
# {{ . }}
{{- end }}
apiVersion: {{ if eq $managed "azure" }}az{{ end }}monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "evictrank.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "evictrank.selectedLabels" (list . "serviceMonitor") | nindent 4 }}
spec:
  {{- if eq $managed "azure" }}
  # Azure requires these limits.
  labelLimit: 63
  labelNameLengthLimit: 511
  labelValueLengthLimit: 1023
  {{- end }}
  selector:
    matchLabels:
      {{- include "evictrank.selectorLabels" . | nindent 6 }}
  endpoints:
    - port: http
      # Keeps the labels namespace and pod, which name the ranked pods.
      honorLabels: true
      {{- with .Values.serviceMonitor.interval }}
      interval: {{ . }}
      {{- end }}
      {{- with .Values.serviceMonitor.endpoint }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- $relabelings := default list .Values.serviceMonitor.metricRelabelings }}
      {{- if .Values.serviceMonitor.restoreLabels }}
      {{- $relabelings = concat $relabelings (include "evictrank.restoringRelabelings" . | fromYamlArray) }}
      {{- end }}
      {{- with $relabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
