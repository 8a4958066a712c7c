{{/*
The Prometheus resource that evictrank works with; {} if there is none, more than one, or no connection to the cluster.
A forbidden lookup fails the installation, so other namespaces are searched only if the release needs cluster-wide rights anyway.
*/}}
{{- define "evictrank.operated" -}}
{{- $found := list -}}
{{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1" -}}
  {{- $found = default list (lookup "monitoring.coreos.com/v1" "Prometheus" .Release.Namespace "").items -}}
  {{- $isOff := not (or .Values.serviceMonitor.enabled .Values.prometheusRule.enabled) -}}
  {{- $isConfigured := and .Values.prometheus.url (or $isOff .Values.serviceMonitor.labels .Values.prometheusRule.labels) -}}
  {{- if and (not $found) (not $isConfigured) .Values.priorityClasses.read -}}
    {{- $found = default list (lookup "monitoring.coreos.com/v1" "Prometheus" "" "").items -}}
  {{- end -}}
{{- end -}}
{{- if gt (len $found) 1 -}}
  {{- $inUrl := list -}}
  {{- range $found -}}
    {{- if regexMatch (printf `^https?://[^./]+\.%s([.:/]|$)` .metadata.namespace) $.Values.prometheus.url -}}
      {{- $inUrl = append $inUrl . -}}
    {{- end -}}
  {{- end -}}
  {{- $found = $inUrl -}}
{{- end -}}
{{- ternary (first $found) dict (eq (len $found) 1) | toJson -}}
{{- end -}}

{{- define "evictrank.prometheusUrl" -}}
{{- if .Values.prometheus.url -}}
  {{- .Values.prometheus.url -}}
{{- else -}}
  {{- with include "evictrank.operated" . | fromJson -}}
    {{- printf "http://prometheus-operated.%s:9090%s" .metadata.namespace (dig "spec" "routePrefix" "" . | trimSuffix "/") -}}
  {{- else -}}
    {{- fail "set prometheus.url to the base URL of your Prometheus. `helm template` and Argo CD can't look for it in the cluster, and `helm install` finds it only if the Prometheus operator runs exactly one. For kube-prometheus-stack, start with values-kube-prometheus-stack.yaml in the chart's folder" -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/*
The release of kube-prometheus-stack whose Service prometheus.url names; empty if the name doesn't show it.
That Service is RELEASE-kube-prometheus-stack, cut to 26 characters, plus -prometheus. A release that contains the
chart's name gets no suffix, so my-kube-prometheus-stack-prometheus can belong to two releases.
*/}}
{{- define "evictrank.stackRelease" -}}
{{- $chart := "kube-prometheus-stack" -}}
{{- $name := regexFind `^https?://[a-z0-9-]+-prometheus([.:/]|$)` .Values.prometheus.url -}}
{{- $name = regexReplaceAll `^https?://(.+)-prometheus.?$` $name "${1}" -}}
{{- $release := regexReplaceAll `^(.+)-kube.*$` $name "${1}" -}}
{{- if eq $name $chart -}}
  {{- $chart -}}
{{- else if and (ne $release $name) (not (contains $chart $name)) (eq $name (printf "%s-%s" $release $chart | trunc 26 | trimSuffix "-")) -}}
  {{- $release -}}
{{- end -}}
{{- end -}}

{{/* Whether to create the monitor or the rules: (list $ .Values.serviceMonitor). */}}
{{- define "evictrank.creates" -}}
{{- $root := index . 0 -}}
{{- $enabled := toString (index . 1).enabled -}}
{{- $isSupported := or $root.Values.managedPrometheus ($root.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") -}}
{{- if or (eq $enabled "true") (and (eq $enabled "auto") $isSupported) -}}
yes
{{- end -}}
{{- end -}}

{{/*
The labels by which Prometheus selects an object: (list $ "serviceMonitor") or (list $ "prometheusRule").
The object's own labels count first, then the selector in the cluster, the labels of the other object, and the URL.
*/}}
{{- define "evictrank.selectedBy" -}}
{{- $root := index . 0 -}}
{{- $isRule := eq (index . 1) "prometheusRule" -}}
{{- $own := (get $root.Values (index . 1)).labels | default dict -}}
{{- $other := (ternary $root.Values.serviceMonitor $root.Values.prometheusRule $isRule).labels | default dict -}}
{{- $operated := include "evictrank.operated" $root | fromJson -}}
{{- $labels := merge dict $own (dig "spec" (ternary "ruleSelector" "serviceMonitorSelector" $isRule) "matchLabels" dict $operated) -}}
{{- $labels = $labels | default $other -}}
{{- if not (or $labels $operated) -}}
  {{- with include "evictrank.stackRelease" $root }}{{ $labels = dict "release" . }}{{ end -}}
{{- end -}}
{{- with $labels }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The labels of the chart and those that Prometheus selects by, each once. Takes the arguments of evictrank.selectedBy. */}}
{{- define "evictrank.selectedLabels" -}}
{{- $given := include "evictrank.selectedBy" . | fromYaml -}}
{{- $common := include "evictrank.labels" (index . 0) | fromYaml -}}
{{- /* A label that is only inferred must not replace one of commonLabels. */ -}}
{{- $isKnown := or (get (index . 0).Values (index . 1)).labels (include "evictrank.operated" (index . 0) | fromJson) -}}
{{- toYaml (ternary (merge dict $given $common) (merge dict $common $given) (not (empty $isKnown))) -}}
{{- end -}}

{{/* Why Prometheus may ignore an object; empty if no reason is known. Takes the arguments of evictrank.selectedBy. */}}
{{- define "evictrank.selectionWarning" -}}
{{- $root := index . 0 -}}
{{- $value := index . 1 -}}
{{- $kind := ternary "rule" "serviceMonitor" (eq $value "prometheusRule") -}}
{{- $operated := include "evictrank.operated" $root | fromJson -}}
{{- if or $root.Values.managedPrometheus (not (include "evictrank.creates" (list $root (get $root.Values $value)))) -}}
{{- else if $operated -}}
  {{- $name := printf "Prometheus %s/%s" $operated.metadata.namespace $operated.metadata.name -}}
  {{- $labels := include "evictrank.selectedLabels" . | fromYaml -}}
  {{- $missing := list -}}
  {{- range $label, $wanted := dig "spec" (printf "%sSelector" $kind) "matchLabels" dict $operated -}}
    {{- if ne (get $labels $label) $wanted }}{{ $missing = append $missing (printf "%s=%s" $label $wanted) }}{{ end -}}
  {{- end -}}
  {{- if and (ne $operated.metadata.namespace $root.Release.Namespace) (not (hasKey $operated.spec (printf "%sNamespaceSelector" $kind))) -}}
WARNING: {{ $name }} ignores the {{ title $value }}, because it reads only its own namespace. Install evictrank there, or set its {{ $kind }}NamespaceSelector.
  {{- else if $missing -}}
WARNING: {{ $name }} ignores the {{ title $value }}. Set {{ $value }}.labels to {{ join ", " $missing }}.
  {{- end -}}
{{- else if not (include "evictrank.selectedBy" .) -}}
WARNING: The {{ $kind }}Selector of Prometheus is unknown. If it requires labels, set {{ $value }}.labels, or Prometheus ignores the {{ title $value }}. kube-prometheus-stack requires release=NAME_OF_ITS_RELEASE.
{{- end -}}
{{- end -}}
