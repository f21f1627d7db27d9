{{- if .Values.ingress.enabled }}
{{- $annotations := merge (deepCopy (default dict .Values.ingress.annotations)) (include "raftdb.afterAccess" . | fromYaml) }}
{{- if include "raftdb.ingressNeedsTls" . }}
{{- $annotations = merge $annotations (dict "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS") }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .) "annotations" $annotations) }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ .host | quote }}
      http:
        paths:
          {{- range include "raftdb.ingressPaths" (dict "root" $ "host" .) | fromJsonArray }}
          - path: {{ . | quote }}
            pathType: Prefix
            backend:
              service:
                name: {{ include "raftdb.fullname" $ | quote }}
                port:
                  name: http
          {{- end }}
    {{- end }}
{{- end }}
