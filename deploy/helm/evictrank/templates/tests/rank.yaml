{{- include "evictrank.eachShard" (list . "evictrank.testPod") }}

{{- define "evictrank.testPod" }}
{{- /* Extra containers would keep the pod running forever without native sidecars. */ -}}
{{- if or (not .Values.extraContainers) (semverCompare ">=1.29.0-0" .Capabilities.KubeVersion.Version) }}
# `helm test`: ranks the pods of every node with the image and settings of the release, and prints the result.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "evictrank.fullname" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
    {{- /* Workload identities and network policies select by these. */}}
    {{- with .Values.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  {{- include "evictrank.pod" (list . "node") | nindent 2 }}
{{- end }}
{{- end }}
