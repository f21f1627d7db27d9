{{/*
The metadata of an object. Takes `root` and `name`, and optionally `component`, `labels` and `annotations`. The object's own labels
and annotations override the common ones.
*/}}
{{- define "raftdb.metadata" -}}
{{- $labels := include "raftdb.labels" .root | fromYaml }}
{{- range $key, $value := .labels }}
{{- $_ := set $labels $key $value }}
{{- end }}
{{- with .component }}
{{- $_ := set $labels "app.kubernetes.io/component" . }}
{{- end }}
{{- $annotations := deepCopy (default dict .root.Values.commonAnnotations) }}
{{- range $key, $value := .annotations }}
{{- $_ := set $annotations $key $value }}
{{- end -}}
metadata:
  name: {{ .name | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    {{- toYaml $labels | nindent 4 }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* Labels of every object. */}}
{{- define "raftdb.labels" -}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
app.kubernetes.io/name: {{ include "raftdb.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Takes `pre` or `post`. The annotations of a hook that runs before or after every installation, upgrade and rollback. */}}
{{- define "raftdb.hook" -}}
helm.sh/hook: {{ . }}-install,{{ . }}-upgrade,{{ . }}-rollback
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{/* As raftdb.hook, for a job. Helm prints its log if it fails. */}}
{{- define "raftdb.jobHook" -}}
{{ include "raftdb.hook" . }}
helm.sh/hook-output-log-policy: hook-failed
{{- end }}
