{{/*
The schema of a node that has no data yet, so that releases of one name can share a database across namespaces. A node
keeps the data that it has in `raftdb_POD`.
*/}}
{{- define "raftdb.preferredSchema" -}}
{{- /* Postgres keeps 63 bytes of a name. */}}
{{- $fits := le (len (printf "raftdb_%s_%s-999" .Release.Namespace (include "raftdb.fullname" .))) 63 }}
{{- printf "raftdb_%s_$(POD_NAME)" (ternary .Release.Namespace (sha256sum .Release.Namespace | trunc 10) $fits) }}
{{- end }}
