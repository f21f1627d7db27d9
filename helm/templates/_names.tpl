{{/* Name of the chart, for labels. */}}
{{- define "raftdb.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 40 | trimSuffix "-" }}
{{- end }}

{{/* The prefix of all objects and member IDs. 40 characters leave room for what follows. It must never change for a release. */}}
{{- define "raftdb.fullname" -}}
{{- include "raftdb.untruncatedName" . | trunc 40 | trimSuffix "-" }}
{{- end }}

{{- define "raftdb.untruncatedName" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride }}
{{- else if contains (include "raftdb.name" .) .Release.Name }}
{{- .Release.Name }}
{{- else }}
{{- printf "%s-%s" .Release.Name (include "raftdb.name" .) }}
{{- end }}
{{- end }}

{{/*
Refuses a release name whose distinguishing end is cut off, if the renderer knows no cluster. Helm and Argo CD pass the kinds of the
cluster, and notice the objects of another release themselves. A hash in the name is no remedy, because `helm template` cannot tell a
new release from one whose objects must keep their names.
*/}}
{{- define "raftdb.checkName" -}}
{{- $isCut := and (not .Values.fullnameOverride) (gt (len (trimSuffix "-raftdb" .Release.Name)) 40) }}
{{- if and $isCut (not .Release.IsUpgrade) (not (.Capabilities.APIVersions.Has "apps/v1/StatefulSet")) }}
{{- fail (printf "the release name %s is longer than 40 characters, and its shortened form may collide with another. For a new release, choose a unique fullnameOverride of at most 40. For an existing one, set fullnameOverride to %q to keep its objects and data" .Release.Name (include "raftdb.fullname" .)) }}
{{- end }}
{{- end }}
