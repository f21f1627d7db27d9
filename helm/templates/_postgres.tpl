{{/*
The schema of a node that has no data yet, so that releases of one name can share a database across namespaces. A node
keeps the data that it has in `raftdb_POD`.
*/}}
{{- define "raftdb.preferredSchema" -}}
{{- /* Postgres keeps 63 bytes of a name. */}}
{{- $fits := le (len (printf "raftdb_%s_%s-999" .Release.Namespace (include "raftdb.fullname" .))) 63 }}
{{- printf "raftdb_%s_$(POD_NAME)" (ternary .Release.Namespace (sha256sum .Release.Namespace | trunc 10) $fits) }}
{{- end }}

{{/*
The variable that carries it. A digest or a custom tag may be an image before 0.4.0, which refuses unknown variables but ignores those
that end like the service links of Kubernetes.
*/}}
{{- define "raftdb.preferredSchemaVariable" -}}
RAFTDB_POSTGRES_SCHEMA_PREFERRED_SERVICE_HOST
{{- end }}

{{/* Refuses a downgrade to an image that looks only in `raftdb_POD`, which may be missing or belong to another release. */}}
{{- define "raftdb.checkDowngrade" -}}
{{- if and (eq .Values.storage.kind "postgres") (include "raftdb.imageIsBefore" (list . "0.4.0")) }}
{{- $nodes := (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftdb.fullname" .)) }}
{{- $mayUsePreferred := contains (include "raftdb.preferredSchemaVariable" .) (toJson (dig "spec" "template" "spec" dict $nodes)) }}
{{- if and $mayUsePreferred (not (contains "\"RAFTDB_POSTGRES_SCHEMA\"" (toJson .Values.extraEnv))) }}
{{- fail (printf "the image %s looks only in the schemas raftdb_POD, which may be missing or belong to another release. Set RAFTDB_POSTGRES_SCHEMA in extraEnv to %s or raftdb_$(POD_NAME), whichever the logs of the nodes name. See \"Postgres on Kubernetes\" in docs/operations/upgrades.md" .Values.image.tag (include "raftdb.preferredSchema" .)) }}
{{- end }}
{{- end }}
{{- end }}
