{{- $managed := default "" .Values.managedPrometheus }}
{{- with .Values.prometheusRule }}
{{- if eq $managed "azure" }}
{{- if eq (toString .enabled) "true" }}
{{- fail "Azure loads no rules from the cluster: remove prometheusRule.enabled, and create rule groups from the output of `evictrank alerts`" }}
{{- end }}
{{- else if include "evictrank.creates" (list $ .) }}
{{- $rules := include "evictrank.file" (list $ (ternary "files/alerts/team-prometheusrule.yaml" "files/alerts/prometheusrule.yaml" (not (empty .namespaces)))) }}
{{- if or .alerts .teams .excludeNamespaces .alertLabels .grafanaUrl (and (or (include "evictrank.teamLabel" $) (include "evictrank.otherClusterLabel" $)) (not .manifest)) }}
{{- if .manifest }}
{{- fail "prometheusRule.alerts, teams, excludeNamespaces, alertLabels and grafanaUrl change only the default alerts: remove them, or prometheusRule.manifest" }}
{{- end }}
{{- $rules = include "evictrank.tunedRules" (list $ $rules) }}
{{- else if .manifest }}
{{- $rules = .manifest }}
{{- if not (dig "spec" "groups" "" (fromYaml $rules)) }}
{{- fail "prometheusRule.manifest has no spec.groups: give it the text of a PrometheusRule with --set-file" }}
{{- end }}
{{- end }}
{{- if and (include "evictrank.isCompact" $) (not .manifest) }}
# The recording rules are not installed, because they would add series that metrics.compact saves.
{{- $groups := list }}
{{- range (fromYaml $rules).spec.groups }}
{{- if not (has .name (list "evictrank-hourly" "evictrank-recording")) }}
{{- $groups = append $groups . }}
{{- end }}
{{- end }}
{{- $rules = toYaml (dict "spec" (dict "groups" $groups)) }}
{{- end }}
{{- with $url := .runbookUrl }}
{{- range regexFindAll `http://127\.0\.0\.1:9896/runbook/\w+\W?` $rules -1 }}
{{- $rules = replace . (printf "%s#%s" $url (base . | lower)) $rules }}
{{- end }}
{{- end }}
{{- $limits := (include "evictrank.file" (list $ "files/alerts/chart-template.json") | fromJson).ruleLimits }}
{{- if gt (len $rules) (int $limits.bytes) }}
# The rules take {{ div (len $rules) 1024 }} KiB. {{ $limits.consequence }}: {{ $limits.remedy }}.
{{- end }}
{{- with include "evictrank.selectionWarning" (list $ "prometheusRule") }}
# {{ . }}
{{- end }}
{{- if eq $managed "google" }}
apiVersion: monitoring.googleapis.com/v1
kind: ClusterRules
metadata:
  name: {{ include "evictrank.clusterName" $ }}
{{- else }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "evictrank.fullname" $ }}
  namespace: {{ $.Release.Namespace | quote }}
{{- end }}
  labels:
    {{- include "evictrank.selectedLabels" (list $ "prometheusRule") | nindent 4 }}
spec:
  {{- $rules = $rules | replace "TEAM|NAMESPACES" (default list .namespaces | join "|") | replace "http://127.0.0.1:9896" (include "evictrank.externalUrl" $) }}
  {{- if eq $managed "google" }}
  {{- include "evictrank.googleRules" (fromYaml $rules).spec | nindent 2 }}
  {{- else }}
  {{- toYaml (fromYaml $rules).spec | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}
