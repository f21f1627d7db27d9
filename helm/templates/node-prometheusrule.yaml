{{- if .Values.metrics.rules.enabled }}
{{- $selector := printf "namespace=%q, job=%q" .Release.Namespace .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "raftdb.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "raftdb.labels" . | nindent 4 }}
    {{- with .Values.metrics.rules.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: {{ include "raftdb.fullname" . }}
      rules:
        {{- .Files.Get "files/alerts.yaml" | replace "SELECTOR" $selector | replace "HOLD" (printf "%ds" (int .Values.metrics.rules.forSeconds)) | fromYamlArray | toYaml | nindent 8 }}
        {{- $backup := default dict .Values.backup }}
        {{- if $backup.enabled }}
        {{- $cronJob := printf "namespace=%q, cronjob=\"%s-backup\"" .Release.Namespace (include "raftdb.fullname" .) }}
        {{- .Files.Get "files/backup-alerts.yaml" | replace "SELECTOR" $cronJob | replace "HOURS" (toString (default 26 $backup.alertAfterHours)) | fromYamlArray | toYaml | nindent 8 }}
        {{- end }}
{{- end }}
