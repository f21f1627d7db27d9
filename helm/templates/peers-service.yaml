# The name of each node, and one name for all of them: also for those that are not ready, since they found the cluster.
apiVersion: v1
kind: Service
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.peersName" .) "component" "peers") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "raftdb.selectorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.ports.http }}
      targetPort: http
      {{- with include "raftdb.appProtocol" . }}
      appProtocol: {{ . }}
      {{- end }}
    - name: raft
      port: {{ .Values.ports.raft }}
      targetPort: raft
      appProtocol: tcp
