{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .)) }}
spec:
  podSelector:
    matchLabels:
      {{- include "raftdb.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The nodes among themselves.
    - from:
        - podSelector:
            matchLabels:
              {{- include "raftdb.selectorLabels" . | nindent 14 }}
      ports:
        - port: raft
          protocol: TCP
        - port: http
          protocol: TCP
        {{- range .Values.networkPolicy.extraPorts }}
        - port: {{ int . }}
          protocol: TCP
        {{- end }}
    # Clients, Prometheus, and the pods of `helm test`, the guard and the backups.
    - ports:
        - port: http
          protocol: TCP
        {{- range .Values.networkPolicy.extraPorts }}
        - port: {{ int . }}
          protocol: TCP
        {{- end }}
      {{- with .Values.networkPolicy.httpFrom }}
      from:
        - podSelector:
            matchLabels:
              {{- include "raftdb.testLabels" $ | nindent 14 }}
        {{- if $.Values.backup.enabled }}
        - podSelector:
            matchLabels:
              {{- include "raftdb.backupLabels" $ | nindent 14 }}
        {{- end }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
