{{/* Renders a template once, or with `shards` once for each: (list $ template). A shard is rendered as a release with other values. */}}
{{- define "evictrank.eachShard" -}}
{{- $root := first . }}
{{- $template := last . }}
{{- $config := default dict $root.Values.config }}
{{- $selectors := dict }}
{{- range list "commonLabels" "podLabels" }}
  {{- if and $root.Values.shards (hasKey (get $root.Values . | default dict) "app.kubernetes.io/component") }}
    {{- fail (printf "shards select their pods by the label app.kubernetes.io/component: remove it from %s" .) }}
  {{- end }}
{{- end }}
{{- range $root.Values.shards }}
  {{- if hasKey $selectors .name }}
    {{- fail (printf "two shards are named %s: rename one" .name) }}
  {{- else if not (get $config "labels.cluster") }}
    {{- fail "shards need the label that names a cluster: set it in config, as in `labels.cluster: cluster`" }}
  {{- else if (($root.Values.window).persistence).existingClaim }}
    {{- fail "each shard needs a volume of its own: remove window.persistence.existingClaim" }}
  {{- end }}
  {{- $_ := set $selectors .name (list (get $config "prometheus.selector" | trimSuffix ",") .selector | compact | join ",") }}
{{- end }}
{{- range $shard := $root.Values.shards }}
  {{- $all := list }}
  {{- range prepend (keys $selectors | sortAlpha) .name | uniq }}
    {{- $all = append $all (printf "%s=%s" . (get $selectors .)) }}
  {{- end }}
  {{- $own := dict "prometheus.selector" (get $selectors .name) "web.shards" $all }}
  {{- $values := deepCopy $root.Values | merge dict }}
  {{- $_ := set $values "config" (mergeOverwrite (deepCopy $config) (default dict .config) $own) }}
  {{- $_ := set $values "resources" (default $values.resources .resources) }}
  {{- $_ := set $values.serviceAccount "name" (include "evictrank.serviceAccountName" $root) }}
---
{{ include $template (dict "Shard" .name "Values" $values "Release" $root.Release "Chart" $root.Chart "Files" $root.Files "Capabilities" $root.Capabilities) }}
{{- else }}
{{- include $template $root }}
{{- end }}
{{- end -}}
