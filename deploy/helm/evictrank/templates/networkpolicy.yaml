{{- with .Values.networkPolicy }}
{{- if .enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "evictrank.fullname" $ }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "evictrank.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "evictrank.selectorLabels" $ | nindent 6 }}
  policyTypes:
    - Ingress
    {{- if .egress }}
    - Egress
    {{- end }}
  ingress:
    - from:
        {{- if .ingressFrom }}
        {{- toYaml .ingressFrom | nindent 8 }}
        {{- else }}
        - namespaceSelector: {}
        {{- end }}
      ports:
        - port: http
          protocol: TCP
  {{- with .egress }}
  egress:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
