{{/*
The schema of a node that has no data yet, so that releases of one name can share a database across namespaces. A node
keeps the data that it has in `raftdb_POD`. Empty if the image may be older than 0.4.0 and would refuse the variable.
*/}}
{{- define "raftdb.preferredSchema" -}}
{{- $name := include "raftdb.fullname" . }}
{{- $isOlder := regexMatch "^v?0\\.[123]\\.[0-9]+$" (toString .Values.image.tag) }}
{{- $deployed := (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- range dig "spec" "template" "spec" "containers" list $deployed }}
{{- if and (eq .image (include "raftdb.image" $)) (not (contains "RAFTDB_POSTGRES_SCHEMA_PREFERRED" (toJson .env))) (eq .name "raftdb") }}
{{- $isOlder = true }}
{{- end }}
{{- end }}
{{- if not $isOlder }}
{{- /* Postgres keeps 63 bytes of a name. */}}
{{- $fits := le (len (printf "raftdb_%s_%s-999" .Release.Namespace $name)) 63 }}
{{- printf "raftdb_%s_$(POD_NAME)" (ternary .Release.Namespace (sha256sum .Release.Namespace | trunc 10) $fits) }}
{{- end }}
{{- end }}
