{{- if or .Values.priorityClasses.read (.Values.kubeletThresholds).read (.Values.podSpecs).read }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "evictrank.clusterName" . }}
  labels:
    {{- include "evictrank.labels" . | nindent 4 }}
rules:
  {{- if .Values.priorityClasses.read }}
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [list]
  {{- end }}
  {{- if (.Values.kubeletThresholds).read }}
  - apiGroups: [""]
    resources: [{{ ternary "nodes, nodes/configz" "nodes/proxy" (default false .Values.kubeletThresholds.direct) }}]
    verbs: [get]
  {{- end }}
  {{- if (.Values.podSpecs).read }}
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "evictrank.clusterName" . }}
  labels:
    {{- include "evictrank.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "evictrank.clusterName" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "evictrank.serviceAccountName" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
