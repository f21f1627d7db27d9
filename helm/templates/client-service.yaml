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
# For clients: any ready node takes any request.
apiVersion: v1
kind: Service
{{ include "raftdb.metadata" (dict "root" . "name" (include "raftdb.fullname" .) "component" "client" "annotations" $annotations) }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerClass }}
  loadBalancerClass: {{ . | quote }}
  {{- end }}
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
      {{- with .Values.service.nodePort }}
      nodePort: {{ int . }}
      {{- end }}
      {{- with include "raftdb.appProtocol" . }}
      appProtocol: {{ . }}
      {{- end }}
