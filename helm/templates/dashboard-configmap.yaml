{{- if .Values.metrics.dashboard.enabled }}
apiVersion: v1
kind: ConfigMap
{{ include "raftdb.metadata" (dict "root" . "name" (printf "%s-dashboard" (include "raftdb.fullname" .)) "labels" .Values.metrics.dashboard.labels) }}
data:
  raftdb.json: |
    {{- include "raftdb.dashboard" . | nindent 4 }}
{{- end }}
