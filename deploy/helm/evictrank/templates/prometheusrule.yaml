{{- with .Values.prometheusRule }}
{{- if include "evictrank.creates" (list $ .) }}
{{- $rules := $.Files.Get (ternary "files/alerts/team-prometheusrule.yaml" "files/alerts/prometheusrule.yaml" (not (empty .namespaces))) }}
{{- if or .alerts .teams .excludeNamespaces }}
{{- if or .manifest .classic }}
{{- fail "prometheusRule.alerts, teams and excludeNamespaces change only the default alerts: remove them, or prometheusRule.manifest and classic" }}
{{- end }}
{{- $rules = include "evictrank.tunedRules" (list $ $rules) }}
{{- else if .manifest }}
{{- $rules = .manifest }}
{{- if not (dig "spec" "groups" "" (fromYaml $rules)) }}
{{- fail "prometheusRule.manifest has no spec.groups: give it the text of a PrometheusRule with --set-file" }}
{{- end }}
{{- else if and .classic .namespaces }}
{{- fail "the classic alerts cover the whole cluster: remove prometheusRule.namespaces or prometheusRule.classic" }}
{{- else if .classic }}
{{- $rules = $.Files.Get "files/alerts/classic/prometheusrule.yaml" }}
{{- end }}
{{- with $url := .runbookUrl }}
{{- $rules = replace "https://evictrank.example/alerts/RUNBOOK.md" $url $rules }}
{{- range regexFindAll `http://127\.0\.0\.1:9896/runbook/\w+\W?` $rules -1 }}
{{- $rules = replace . (printf "%s#%s" $url (base . | lower)) $rules }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "evictrank.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "evictrank.labels" $ | nindent 4 }}
    {{- with include "evictrank.selectedBy" (list $ "ruleSelector" .labels) }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  {{- $rules = $rules | replace "TEAM|NAMESPACES" (default list .namespaces | join "|") | replace "http://127.0.0.1:9896" (include "evictrank.externalUrl" $) }}
  {{- toYaml (fromYaml $rules).spec | nindent 2 }}
{{- end }}
{{- end }}
