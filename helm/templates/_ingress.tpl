{{/* The paths that applications need, as JSON: the keys alone, and with tokens every path that needs no admin. */}}
{{- define "raftdb.safePaths" -}}
{{- if include "raftdb.tokenSecret" . }}
{{- list "/key" "/increment" "/txn" "/batch" "/lease" "/lock" "/watch" "/usage" "/discovery" "/probe" "/token/self" | toJson }}
{{- else }}
{{- list "/key" | toJson }}
{{- end }}
{{- end }}

{{/* Takes `root`, and an entry of ingress.hosts as `host`. Its paths, as JSON. */}}
{{- define "raftdb.ingressPaths" -}}
{{- with default .root.Values.ingress.paths .host.paths }}
{{- toJson . }}
{{- else }}
{{- include "raftdb.safePaths" .root }}
{{- end }}
{{- end }}

{{/* Not empty if an Ingress controller must use TLS to reach the nodes. */}}
{{- define "raftdb.ingressNeedsTls" -}}
{{- if and .Values.ingress.enabled (eq (include "raftdb.steadyScheme" .) "https") }}true{{ end }}
{{- end }}

{{/* Not empty if the chart creates a ServersTransport. Plain `helm template` knows no kinds, so there only the class decides. */}}
{{- define "raftdb.hasTraefikTransport" -}}
{{- $choice := toString .Values.ingress.traefikTransport }}
{{- $class := default "" .Values.ingress.className }}
{{- $isTraefik := contains "traefik" $class }}
{{- if .Capabilities.APIVersions.Has "traefik.io/v1alpha1/ServersTransport" }}
{{- $isTraefik = or $isTraefik (empty $class) }}
{{- else if .Capabilities.APIVersions.Has "apps/v1/StatefulSet" }}
{{- $isTraefik = false }}
{{- end }}
{{- $hasOwn := hasKey (default dict .Values.service.annotations) "traefik.ingress.kubernetes.io/service.serverstransport" }}
{{- $isWanted := or (eq $choice "true") (and (eq $choice "auto") $isTraefik (not $hasOwn)) }}
{{- if and $isWanted (include "raftdb.ingressNeedsTls" .) }}true{{ end }}
{{- end }}
