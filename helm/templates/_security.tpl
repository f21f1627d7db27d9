{{/*
The fields of podSecurityContext that pods get, as JSON. OpenShift usually refuses the default IDs, and Helm 4.2 ignores the nulls with
which a parent chart removes them. So `auto` omits them there, unless the deployed nodes have them: their files belong to that ID. Only
the defaults are strings, which tells them from the same number in the values.
*/}}
{{- define "raftdb.podIds" -}}
{{- $context := .Values.podSecurityContext }}
{{- $assigned := toString $context.assignedByPlatform }}
{{- $ids := ternary dict (pick $context "runAsUser" "runAsGroup" "fsGroup") (eq $assigned "true") }}
{{- if and (eq $assigned "auto") (contains "/charts/" .Template.BasePath) (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
{{- $nodes := (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftdb.fullname" .)) }}
{{- $deployed := dig "spec" "template" "spec" "securityContext" dict $nodes }}
{{- range $field := keys $ids }}
{{- if and (kindIs "string" (get $ids $field)) (ne (int64 (get $deployed $field)) (int64 (get $ids $field))) }}
{{- $_ := unset $ids $field }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $ids }}
{{- end }}

{{/* Of a pod: for the nodes, the test and the backups. What is null is left to the platform. */}}
{{- define "raftdb.podSecurityContext" -}}
{{- $ids := include "raftdb.podIds" . | fromJson -}}
runAsNonRoot: true
{{- with $ids.runAsUser }}
runAsUser: {{ int64 . }}
{{- end }}
{{- with $ids.runAsGroup }}
runAsGroup: {{ int64 . }}
{{- end }}
{{- with $ids.fsGroup }}
fsGroup: {{ int64 . }}
# Volumes that belong to the group already are not walked through at every start.
fsGroupChangePolicy: OnRootMismatch
{{- end }}
{{- with .Values.podSecurityContext.seLinuxOptions }}
seLinuxOptions:
  {{- toYaml . | nindent 2 }}
{{- end }}
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{/* Of a container. */}}
{{- define "raftdb.securityContext" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end }}
