{{/* The Gateway API. */}}

{{/* The paths of the HTTPRoute, as JSON. */}}
{{- define "raftdb.routePaths" -}}
{{- with .Values.httpRoute.paths }}{{ toJson . }}{{ else }}{{ include "raftdb.safePaths" . }}{{ end }}
{{- end }}

{{/* The ConfigMap with the CA of the nodes; empty if there is none. The Gateway API does not take a CA from a secret. */}}
{{- define "raftdb.routeCa" -}}
{{- if .Values.httpRoute.caConfigMap }}
{{- .Values.httpRoute.caConfigMap }}
{{- else if include "raftdb.generatesTls" . }}
{{- include "raftdb.caName" . }}
{{- end }}
{{- end }}

{{- define "raftdb.checkRoute" -}}
{{- if not .Values.httpRoute.parentRefs }}
{{- fail "httpRoute.enabled is true: name a Gateway in httpRoute.parentRefs" }}
{{- end }}
{{- if not .Values.httpRoute.hostnames }}
{{- fail "httpRoute.enabled is true: name at least one host in httpRoute.hostnames" }}
{{- end }}
{{- if and (eq (include "raftdb.steadyScheme" .) "https") (not (include "raftdb.routeCa" .)) }}
{{- fail "the Gateway needs the CA of the nodes' certificate: put its ca.crt into a ConfigMap, and name that in httpRoute.caConfigMap" }}
{{- end }}
{{- end }}
