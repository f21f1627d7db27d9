{{/* Encrypted backups and `restoring`. */}}

{{/* The selector of the services for clients. While `restoring` it matches no pod, which clients treat as an outage. */}}
{{- define "raftdb.clientSelector" -}}
{{ include "raftdb.selectorLabels" . }}
{{- if .Values.restoring }}
raftdb/closed-for: restoring
{{- end }}
{{- end }}

{{/* Takes the root and a scheme. The URLs of all members, for a job that cannot use the client service. */}}
{{- define "raftdb.memberUrls" -}}
{{- $root := first . }}
{{- $urls := list }}
{{- range $ordinal := until (int (include "raftdb.memberCount" $root)) }}
{{- $host := printf "%s-%d.%s" (include "raftdb.fullname" $root) $ordinal (include "raftdb.peersHost" $root) }}
{{- $urls = append $urls (printf "%s://%s:%d" (last $) $host (int $root.Values.ports.http)) }}
{{- end }}
{{- join "," $urls }}
{{- end }}

{{/* The keys in an entry of backup.recipients, one per line. The entry may be a recipients file, with comments and blank lines. */}}
{{- define "raftdb.recipientKeys" -}}
{{- $keys := list }}
{{- range regexSplit "[\r\n]" (trimPrefix "\ufeff" .) -1 }}
{{- if not (hasPrefix "#" (trim .)) }}
{{- $keys = append $keys (lower (trim .)) }}
{{- end }}
{{- end }}
{{- join "\n" (compact $keys) }}
{{- end }}

{{/* These are not patterns in values.schema.json, because Helm prints a value that fails one, and it may be a private key. */}}
{{- define "raftdb.checkEncryption" -}}
{{- $backup := .Values.backup }}
{{- range $index, $recipient := $backup.recipients }}
{{- if contains "AGE-SECRET-KEY-" (upper $recipient) }}
{{- fail (printf "backup.recipients[%d] is a private key: use the public key, which `age-keygen -y FILE` prints" $index) }}
{{- end }}
{{- range splitList "\n" (include "raftdb.recipientKeys" $recipient) }}
{{- if not (regexMatch "^age1[a-z0-9]{58,}$" .) }}
{{- fail (printf "backup.recipients[%d] is not an age public key: use the line that `age-keygen -y FILE` prints, or a UTF-8 file with one key per line" $index) }}
{{- end }}
{{- end }}
{{- end }}
{{- if not (regexMatch "^[a-z0-9.-]*$" (default "" $backup.identitySecret)) }}
{{- fail "backup.identitySecret must be the name of a secret, not the private key itself" }}
{{- end }}
{{- end }}
