# For clients: any ready node takes any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "raftdb.fullname" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "raftdb.labels" . | nindent 4 }}
    app.kubernetes.io/component: client
  {{- $annotations := deepCopy (default dict .Values.service.annotations) }}
  {{- if include "raftdb.ingressNeedsTls" . }}
  {{- $annotations = merge $annotations (dict "traefik.ingress.kubernetes.io/service.serversscheme" "https") }}
  {{- end }}
  {{- if include "raftdb.hasTraefikTransport" . }}
  {{- /* Traefik names the transport with one hyphen for each run of characters other than letters and digits. */}}
  {{- $id := printf "%s-%s" .Release.Namespace (include "raftdb.fullname" .) }}
  {{- $transport := printf "%s@kubernetescrd" (regexReplaceAll "[^a-zA-Z0-9]+" $id "-") }}
  {{- $annotations = merge $annotations (dict "traefik.ingress.kubernetes.io/service.serverstransport" $transport) }}
  {{- end }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  {{- $annotations = merge $annotations (include "raftdb.afterAccess" . | fromYaml) }}
  {{- end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "raftdb.clientSelector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
      {{- with include "raftdb.appProtocol" . }}
      appProtocol: {{ . }}
      {{- end }}
