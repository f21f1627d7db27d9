{{- if .Values.staleService.enabled }}
# For reads with level=stale, which every node answers: also where it is not ready for want of a leader.
apiVersion: v1
kind: Service
{{ include "raftdb.metadata" (dict "root" . "name" (printf "%s-stale" (include "raftdb.fullname" .)) "component" "stale" "annotations" .Values.staleService.annotations) }}
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "raftdb.clientSelector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
      {{- with include "raftdb.appProtocol" . }}
      appProtocol: {{ . }}
      {{- end }}
{{- end }}
