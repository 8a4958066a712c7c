{{- if include "evictrank.creates" (list . .Values.serviceMonitor) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "evictrank.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "evictrank.labels" . | nindent 4 }}
    {{- with include "evictrank.selectedBy" (list . "serviceMonitorSelector" .Values.serviceMonitor.labels) }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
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
