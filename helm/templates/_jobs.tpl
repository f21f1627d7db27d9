{{- define "raftdb.jobImage" -}}
{{- default (include "raftdb.image" .) .Values.jobs.image }}
{{- end }}

{{/* Metadata of a job's pod. `labels` names the template of its own labels. */}}
{{- define "raftdb.jobMetadata" -}}
{{- $jobs := .root.Values.jobs -}}
labels:
  {{- merge (include .labels .root | fromYaml) (default dict $jobs.podLabels) (default dict .root.Values.commonLabels) | toYaml | nindent 2 }}
{{- with $jobs.podAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The pod fields that all jobs share. */}}
{{- define "raftdb.jobPod" -}}
restartPolicy: Never
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- include "raftdb.podSecurityContext" . | nindent 2 }}
{{- with include "raftdb.placement" . | fromJson }}
{{ toYaml . }}
{{- end }}
{{- with (default dict .Values.affinity).nodeAffinity }}
affinity:
  nodeAffinity:
    {{- toYaml . | nindent 4 }}
{{- end }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The container fields that all jobs share. */}}
{{- define "raftdb.jobContainer" -}}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
resources:
  {{- toYaml .Values.jobs.resources | nindent 2 }}
securityContext:
  {{- include "raftdb.securityContext" . | nindent 2 }}
{{- end }}

{{/* The CA of the nodes, without their key. `optional`: the secret may not exist yet. */}}
{{- define "raftdb.trustVolume" -}}
{{- with include "raftdb.tlsSecret" .root }}
- name: tls
  secret:
    secretName: {{ . | quote }}
    {{- if $.optional }}
    optional: true
    {{- end }}
    items:
      - key: ca.crt
        path: ca.crt
{{- end }}
{{- end }}

{{/* The token of a job: the one that `own` names, else the root token. A cluster that requires no tokens yet accepts it too. */}}
{{- define "raftdb.tokenEnvironment" -}}
{{- $own := default dict .own }}
{{- with default (include "raftdb.tokenSecret" .root) $own.tokenSecret }}
- name: RAFTDB_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ . | quote }}
      key: {{ ternary $.root.Values.tokens.rootKey (default "token" $own.tokenKey) (empty $own.tokenSecret) | quote }}
      {{- if $.optional }}
      optional: true
      {{- end }}
{{- end }}
{{- end }}
