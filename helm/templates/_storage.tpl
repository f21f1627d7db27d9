{{- define "raftdb.claimTemplates" -}}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    name: data
    labels:
      {{- include "raftdb.selectorLabels" . | nindent 6 }}
    {{- with .Values.storage.annotations }}
    annotations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    accessModes:
      {{- toYaml .Values.storage.accessModes | nindent 6 }}
    {{- if eq .Values.storage.storageClassName "-" }}
    storageClassName: ''
    {{- else if .Values.storage.storageClassName }}
    storageClassName: {{ .Values.storage.storageClassName | quote }}
    {{- end }}
    resources:
      requests:
        storage: {{ .Values.storage.size | quote }}
{{- end }}

{{/* A Kubernetes quantity in bytes. */}}
{{- define "raftdb.bytes" -}}
{{- $units := dict "m" 1e-3 "" 1.0 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024.0 "Mi" 1048576.0 "Gi" 1073741824.0 "Ti" 1099511627776.0 }}
{{- $text := toString . }}
{{- mulf (regexFind "^[0-9.]+" $text) (get $units (regexFind "[A-Za-z]*$" $text)) | int64 }}
{{- end }}

{{/* The immutable values behind a list of claim templates, comparable however Kubernetes has rewritten them. */}}
{{- define "raftdb.describeClaims" -}}
{{- range . -}}
kind=sqlite size={{ divf (include "raftdb.bytes" .spec.resources.requests.storage) 1073741824 }}Gi
{{- printf " accessModes=%s" (join "," .spec.accessModes) }}
{{- if hasKey .spec "storageClassName" }} storageClassName={{ default "-" .spec.storageClassName }}{{ end }}
{{- with .metadata.annotations }} annotations={{ toJson . }}{{ end }}
{{- else -}}
kind=postgres
{{- end }}
{{- end }}

{{- define "raftdb.describeStorage" -}}
{{- include "raftdb.describeClaims" (ternary (include "raftdb.claimTemplates" . | fromYamlArray) list (eq .Values.storage.kind "sqlite")) }}
{{- end }}
