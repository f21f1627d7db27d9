{{- if .Values.metrics.rules.enabled }}
{{- $selector := printf "namespace=%q, job=%q" .Release.Namespace .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .) "labels" .Values.metrics.rules.labels) }}
spec:
  groups:
    - name: {{ include "raftdb.fullname" . | quote }}
      rules:
        {{- $values := .Values.metrics.rules }}
        {{- $text := .Files.Get "files/alerts.yaml" | replace "SELECTOR" $selector | replace "HOLD" (printf "%ds" (int $values.forSeconds)) }}
        {{- $rules := $text | replace "CERTIFICATE_DAYS" (toString $values.certificateDays) | replace "TOKEN_DAYS" (toString $values.tokenDays) | fromYamlArray }}
        {{- /* Inserted after parsing, since the pattern may contain YAML syntax. */}}
        {{- range $rules }}
        {{- $_ := set . "expr" (replace "IGNORED_TOKENS" (quote (default "" $values.ignoredTokens)) .expr) }}
        {{- end }}
        {{- toYaml $rules | nindent 8 }}
        {{- $backup := .Values.backup }}
        {{- if $backup.enabled }}
        {{- $cronJob := printf "namespace=%q, cronjob=\"%s-backup\"" .Release.Namespace (include "raftdb.fullname" .) }}
        {{- .Files.Get "files/backup-alerts.yaml" | replace "SELECTOR" $cronJob | replace "NAMESPACE" .Release.Namespace | replace "RELEASE" .Release.Name | replace "HOURS" (toString $backup.alertAfterHours) | fromYamlArray | toYaml | nindent 8 }}
        {{- end }}
{{- end }}
