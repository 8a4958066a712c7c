{{/* The pod that runs a command of evictrank with the settings of the release: (list $ "serve"). */}}
{{- define "evictrank.pod" -}}
{{- $root := index . 0 -}}
{{- $command := index . 1 -}}
{{- with $root -}}
{{- $hasWindow := and (eq $command "serve") ((.Values.window).persistence).enabled -}}
serviceAccountName: {{ include "evictrank.serviceAccountName" . }}
automountServiceAccountToken: {{ or .Values.priorityClasses.read (.Values.kubeletThresholds).read (.Values.podSpecs).read .Values.serviceAccount.mountToken }}
# Otherwise, a Service named evictrank adds EVICTRANK_… variables, which are read as settings.
enableServiceLinks: false
terminationGracePeriodSeconds: 20
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  {{- include "evictrank.podSecurityContext" . | nindent 2 }}
{{- if and .Values.extraContainers (ne $command "serve") }}
# As native sidecars, they don't keep the pod running after the command.
initContainers:
  {{- range .Values.extraContainers }}
  {{- set (deepCopy .) "restartPolicy" "Always" | list | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
containers:
  - name: evictrank
    image: {{ include "evictrank.image" . | quote }}
    imagePullPolicy: {{ .Values.image.pullPolicy }}
    args:
      - {{ $command }}
      - --config.file=/etc/evictrank/evictrank.yaml
    {{- with .Values.extraEnv }}
    env:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with .Values.envFromSecrets }}
    envFrom:
      {{- range . }}
      - secretRef:
          name: {{ . }}
      {{- end }}
    {{- end }}
    {{- if eq $command "serve" }}
    ports:
      - name: http
        containerPort: 9896
    livenessProbe:
      {{- include "evictrank.probe" (list . "/-/healthy") | nindent 6 }}
      periodSeconds: 20
      timeoutSeconds: 5
    readinessProbe:
      {{- include "evictrank.probe" (list . "/-/ready") | nindent 6 }}
      periodSeconds: 10
      timeoutSeconds: 5
    {{- end }}
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop:
          - ALL
    volumeMounts:
      - name: settings
        mountPath: /etc/evictrank
        readOnly: true
      {{- if $hasWindow }}
      - name: window
        mountPath: /var/lib/evictrank
      {{- end }}
      {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
  {{- if and .Values.extraContainers (eq $command "serve") }}
  {{- toYaml .Values.extraContainers | nindent 2 }}
  {{- end }}
volumes:
  - name: settings
    configMap:
      name: {{ include "evictrank.fullname" . }}
  {{- if $hasWindow }}
  - name: window
    persistentVolumeClaim:
      claimName: {{ default (printf "%s-window" (include "evictrank.fullname" .)) .Values.window.persistence.existingClaim }}
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
nodeSelector:
  {{- merge dict (default dict .Values.nodeSelector) (dict "kubernetes.io/os" "linux") | toYaml | nindent 2 }}
{{- if and (gt (int .Values.replicas) 1) (not .Values.topologySpreadConstraints) }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "evictrank.selectorLabels" $root | nindent 8 }}
{{- end }}
{{- range $field := list "tolerations" "affinity" "topologySpreadConstraints" }}
{{- with get $root.Values $field }}
{{ $field }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The defaults are here, because `helm upgrade --reuse-values` omits new defaults of values.yaml. */}}
{{- define "evictrank.podSecurityContext" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- /* OpenShift admits only ids in the range of the namespace. */ -}}
{{- $isAssigned := .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- if kindIs "bool" .Values.assignedUser -}}
{{- $isAssigned = .Values.assignedUser -}}
{{- end -}}
{{- if not $isAssigned -}}
{{- $context = merge $context (dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532) -}}
{{- end -}}
{{- range $field, $value := .Values.podSecurityContext -}}
{{- $context = set $context $field $value -}}
{{- end -}}
{{- toYaml $context -}}
{{- end }}

{{/* A probe of a path: (list $ path). */}}
{{- define "evictrank.probe" -}}
{{- $root := index . 0 -}}
{{- if $root.Values.probes.tcpSocket -}}
tcpSocket:
  port: http
{{- else -}}
httpGet:
  path: {{ index . 1 }}
  port: http
  {{- if ne $root.Values.probes.scheme "HTTP" }}
  scheme: {{ $root.Values.probes.scheme }}
  {{- end }}
{{- end -}}
{{- end }}
