{{/* The paths that applications need, as JSON: the keys alone, and with tokens every path that needs no admin. */}}
{{- define "raftdb.safePaths" -}}
{{- if include "raftdb.tokenSecret" . }}
{{- list "/key" "/increment" "/txn" "/batch" "/lease" "/lock" "/watch" "/discovery" "/probe" "/token/self" | toJson }}
{{- else }}
{{- list "/key" | toJson }}
{{- end }}
{{- end }}

{{/* The hosts for which the values name the path `/`, separated by commas. The Ingress records them for raftdb.openHosts. */}}
{{- define "raftdb.hostsOpenedByValues" -}}
{{- $hosts := list }}
{{- range .Values.ingress.hosts }}
{{- if has "/" (default list (default $.Values.ingress.paths .paths)) }}
{{- $hosts = append $hosts .host }}
{{- end }}
{{- end }}
{{- join "," $hosts }}
{{- end }}

{{/*
The hosts for which the deployed Ingress has the path `/` although no value asked for it, as JSON. That was the default of chart 0.1.0,
so an upgrade keeps it until the values name paths.
*/}}
{{- define "raftdb.openHosts" -}}
{{- $hosts := list }}
{{- $present := (lookup "networking.k8s.io/v1" "Ingress" .Release.Namespace (include "raftdb.fullname" .)) }}
{{- $byValues := dig "metadata" "annotations" "raftdb/opened-by-values" "" $present | splitList "," }}
{{- range $rule := dig "spec" "rules" list $present }}
{{- range dig "http" "paths" list $rule }}
{{- if and (eq .path "/") (not (has $rule.host $byValues)) }}
{{- $hosts = append $hosts $rule.host }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $hosts }}
{{- end }}

{{/* Takes `root`, and an entry of ingress.hosts as `host`. Its paths, as JSON. */}}
{{- define "raftdb.ingressPaths" -}}
{{- with default .root.Values.ingress.paths .host.paths }}
{{- toJson . }}
{{- else }}
{{- ternary (list "/" | toJson) (include "raftdb.safePaths" .root) (has .host.host (include "raftdb.openHosts" .root | fromJsonArray)) }}
{{- end }}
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
