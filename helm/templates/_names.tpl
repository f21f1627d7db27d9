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
Refuses a name whose distinguishing end is cut off, unless Helm itself would notice a collision: with access to the cluster, it
refuses the objects of another release, though not those of another alias in the same release. A hash in the name is no remedy,
because `helm template` cannot tell a new release from one whose objects must keep their names.
*/}}
{{- define "raftdb.checkName" -}}
{{- $name := include "raftdb.untruncatedName" . }}
{{- if and (gt (len (trimSuffix "-raftdb" $name)) 40) (not .Release.IsUpgrade) }}
{{- $isConnected := (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}
{{- if not (and $isConnected (eq .Chart.Name "raftdb")) }}
{{- fail (printf "the name %s is longer than 40 characters, and its shortened form may collide with another. For a new release, choose a unique fullnameOverride of at most 40. For an existing one, set fullnameOverride to %q to keep its objects and data" $name (include "raftdb.fullname" .)) }}
{{- end }}
{{- end }}
{{- end }}
