{{- if .Values.httpRoute.enabled }}
{{- include "raftdb.checkRoute" . }}
{{- $name := include "raftdb.fullname" . }}
{{- $service := printf "%s-gateway" $name }}
{{- $scheme := include "raftdb.steadyScheme" . }}
{{- $wave := include "raftdb.afterAccess" . | fromYaml }}
{{- $route := .Values.httpRoute }}
# The route has its own service, because Traefik refuses the client service's `appProtocol: tcp` while tls.mode is accept.
apiVersion: v1
kind: Service
{{ include "raftdb.metadata" (dict "root" . "name" $service "component" "gateway") }}
spec:
  selector:
    {{- include "raftdb.clientSelector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
      appProtocol: {{ $scheme }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
{{ include "raftdb.metadata" (dict "root" . "name" $name "annotations" (merge (deepCopy (default dict $route.annotations)) $wave)) }}
spec:
  # The references have the defaults that the API server would add, which GitOps tools would report as drift.
  parentRefs:
    {{- range $route.parentRefs }}
    - group: {{ dig "group" "gateway.networking.k8s.io" . | quote }}
      kind: {{ default "Gateway" .kind | quote }}
      {{- omit . "group" "kind" | toYaml | nindent 6 }}
    {{- end }}
  hostnames:
    {{- toYaml $route.hostnames | nindent 4 }}
  rules:
    - matches:
        {{- range include "raftdb.routePaths" . | fromJsonArray }}
        - path:
            type: PathPrefix
            value: {{ . | quote }}
        {{- end }}
      {{- with $route.requestTimeout }}
      timeouts:
        request: {{ . | quote }}
      {{- end }}
      backendRefs:
        - group: ''
          kind: Service
          name: {{ $service | quote }}
          port: {{ .Values.service.port }}
          weight: 1
{{- if eq $scheme "https" }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
{{ include "raftdb.metadata" (dict "root" . "name" $name "annotations" $wave) }}
spec:
  targetRefs:
    - group: ''
      kind: Service
      name: {{ $service | quote }}
  validation:
    hostname: {{ include "raftdb.clientHost" . | quote }}
    caCertificateRefs:
      - group: ''
        kind: ConfigMap
        name: {{ include "raftdb.routeCa" . | quote }}
{{- end }}
{{- end }}
