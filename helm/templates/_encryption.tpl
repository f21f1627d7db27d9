{{/* Encryption at rest. After `--reuse-values` from an earlier chart, its values are missing. */}}

{{- define "raftdb.keySecret" -}}
{{- with (default dict .Values.encryption).existingSecret }}{{ . }}{{ end }}
{{- end }}

{{- define "raftdb.checkKeySecret" -}}
{{- with include "raftdb.keySecret" . }}
{{- /* Not a pattern in values.schema.json, because Helm would print the value. */}}
{{- if or (regexMatch "[0-9a-fA-F]{64}" .) (not (regexMatch "^[a-z0-9.-]+$" .)) }}
{{- fail "encryption.existingSecret must be the name of a secret, not the key itself" }}
{{- end }}
{{- if include "raftdb.imageIsBefore" (list $ "0.8.0") }}
{{- fail (printf "image.tag is %s, but encryption.existingSecret needs 0.8.0: upgrade the image first. Before a downgrade, decrypt the data (docs/guides/secrets.md)" $.Values.image.tag) }}
{{- end }}
{{- $backup := default dict $.Values.backup }}
{{- if and $backup.enabled (not $backup.recipients) }}
{{- fail "encryption.existingSecret is set, but the scheduled backups would not be encrypted: add a public key to backup.recipients" }}
{{- end }}
{{- end }}
{{- end }}
