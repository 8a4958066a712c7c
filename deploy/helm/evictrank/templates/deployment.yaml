{{- $hasWindow := ((.Values.window).persistence).enabled -}}
{{- if and $hasWindow (gt (int .Values.replicas) 1) -}}
{{- fail "window.persistence.enabled allows only one replica, because each would write the same file: set replicas to 1, or turn it off" -}}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "evictrank.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "evictrank.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if $hasWindow }}
  strategy:
    # The old pod must release the volume first.
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      {{- include "evictrank.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "evictrank.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # Restarts the pods if the settings change.
        checksum/settings: {{ include "evictrank.settings" . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "evictrank.pod" (list . "serve") | nindent 6 }}
