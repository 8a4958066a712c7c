{{- if and (eq (toString .Values.managedPrometheus) "google") (include "evictrank.creates" (list . .Values.serviceMonitor)) }}
apiVersion: monitoring.googleapis.com/v1
kind: ClusterPodMonitoring
metadata:
  name: {{ include "evictrank.clusterName" . }}
  labels:
    {{- include "evictrank.selectedLabels" (list . "serviceMonitor") | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "evictrank.selectorLabels" . | nindent 6 }}
  # Google has no honorLabels. Without target labels, namespace and pod still name the ranked pods.
  targetLabels:
    metadata: []
  endpoints:
    - port: http
      interval: {{ default "1m" .Values.serviceMonitor.interval }}
      {{- with .Values.serviceMonitor.endpoint }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.serviceMonitor.metricRelabelings }}
      metricRelabeling:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
