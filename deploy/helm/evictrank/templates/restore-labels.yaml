{{- /*
With enforcedNamespaceLabel, the Prometheus operator overwrites `namespace` after all relabelings of a ServiceMonitor. So the
series are scraped under another name, and recorded with their own name and namespace.
*/ -}}
{{- define "evictrank.restoringRelabelings" -}}
- action: labelmap
  regex: exported_(pod|container)
- action: labeldrop
  regex: exported_(pod|container)
- action: replace
  sourceLabels: [__name__, exported_namespace]
  regex: (evictrank_.+);.+
  targetLabel: __name__
  replacement: scraped_$1
{{- end -}}

{{- if and .Values.serviceMonitor.restoreLabels (include "evictrank.creates" (list . .Values.serviceMonitor)) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "evictrank.fullname" . }}-labels
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "evictrank.selectedLabels" (list . "prometheusRule") | nindent 4 }}
spec:
  groups:
    - name: evictrank-labels
      rules:
        {{- $job := printf "job=%q" (include "evictrank.fullname" .) }}
        {{- $own := printf "{namespace=%q, %s}" .Release.Namespace $job }}
        {{- range include "evictrank.file" (list . "files/namespaced-metrics.yaml") | fromYamlArray }}
        - record: {{ . }}
          expr: max without (exported_namespace) (label_replace(scraped_{{ . }}{{ $own }}, "namespace", "$1", "exported_namespace", "(.+)"))
        {{- end }}
        - alert: EvictrankLabelsRenamed
          expr: |-
            count by (job) (group by (job, exported_namespace) (scraped_evictrank_pod_info{{ $own }})) > 1
            unless count by (job) (group by (job, namespace) (evictrank_pod_info{ {{- $job -}} })) > 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The rules that restore the labels of evictrank have no effect, so alerts name the wrong namespace.
            description: On OpenShift, add {{ .Release.Namespace }} to namespacesWithoutLabelEnforcement in the ConfigMap user-workload-monitoring-config.
            {{- with .Values.prometheusRule.runbookUrl }}
            runbook_url: {{ printf "%s#%s" . (lower "EvictrankLabelsRenamed") | quote }}
            {{- else }}
            runbook_url: {{ include "evictrank.externalUrl" . }}/runbook/EvictrankLabelsRenamed
            {{- end }}
{{- end }}
