{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .) "labels" .Values.metrics.serviceMonitor.labels) }}
spec:
  jobLabel: app.kubernetes.io/instance
  # The service that lists every node once, ready or not.
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ include "raftdb.name" . | quote }}
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
      app.kubernetes.io/component: peers
  namespaceSelector:
    matchNames: [{{ .Release.Namespace | quote }}]
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      {{- with .Values.metrics.serviceMonitor.tokenSecret }}
      authorization:
        credentials:
          name: {{ . | quote }}
          key: {{ $.Values.metrics.serviceMonitor.tokenKey | quote }}
      {{- end }}
      {{- if eq (include "raftdb.steadyScheme" .) "https" }}
      scheme: https
      tlsConfig:
        # Prometheus asks the pods by their addresses, and the certificate has names.
        serverName: {{ include "raftdb.clientHost" . | quote }}
        ca:
          secret:
            name: {{ include "raftdb.tlsSecret" . | quote }}
            key: ca.crt
      {{- end }}
{{- end }}
