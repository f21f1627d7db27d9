{{/* Encryption at rest. */}}

{{- define "raftdb.checkKeySecret" -}}
{{- with .Values.encryption.existingSecret }}
{{- /* Not a pattern in values.schema.json, because Helm would print the value. */}}
{{- if or (regexMatch "[0-9a-fA-F]{64}" .) (not (regexMatch "^[a-z0-9.-]+$" .)) }}
{{- fail "encryption.existingSecret must be the name of a secret, not the key itself" }}
{{- end }}
{{- if and $.Values.backup.enabled (not $.Values.backup.recipients) }}
{{- fail "encryption.existingSecret is set, but the scheduled backups would not be encrypted: add a public key to backup.recipients" }}
{{- end }}
{{- end }}
{{- end }}
