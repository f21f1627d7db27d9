{{/*
Hosts that the Ingress of this release gives all paths now, as JSON. An upgrade leaves these to those who rely on them, until
the values name paths. Only an upgrade of a release that runs can be looked at.
*/}}
{{- define "raftdb.openHosts" -}}
{{- $hosts := list }}
{{- $present := (lookup "networking.k8s.io/v1" "Ingress" .Release.Namespace (include "raftdb.fullname" .)) }}
{{- range $rule := dig "spec" "rules" list $present }}
{{- range dig "http" "paths" list $rule }}
{{- if eq .path "/" }}
{{- $hosts = append $hosts (default "" $rule.host) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $hosts }}
{{- end }}

{{/*
Paths of one host, `host` of the argument, as JSON: those that it names, else those of all hosts, else the keys alone. With tokens
these are all paths that a token for keys is good for, and none that takes an admin's.
*/}}
{{- define "raftdb.ingressPaths" -}}
{{- $paths := default .root.Values.ingress.paths .host.paths }}
{{- if not $paths }}
{{- if has .host.host (include "raftdb.openHosts" .root | fromJsonArray) }}
{{- $paths = list "/" }}
{{- else if include "raftdb.tokenSecret" .root }}
{{- $paths = list "/key" "/increment" "/txn" "/batch" "/lease" "/lock" "/watch" "/discovery" "/probe" "/token/self" }}
{{- else }}
{{- $paths = list "/key" }}
{{- end }}
{{- end }}
{{- toJson $paths }}
{{- end }}

{{/* Not empty if an Ingress controller must use TLS to reach the nodes. */}}
{{- define "raftdb.ingressNeedsTls" -}}
{{- if and .Values.ingress.enabled (eq (include "raftdb.steadyScheme" .) "https") }}true{{ end }}
{{- end }}

{{/* Not empty if the chart creates a ServersTransport. Plain `helm template` knows no kinds, so there only the class decides. */}}
{{- define "raftdb.hasTraefikTransport" -}}
{{- $choice := toString (dig "traefikTransport" "auto" .Values.ingress) }}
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
