{{/* What lets callers in without TLS or a token, and the checks that a release is that open only by choice. */}}

{{/* The value of --token-mode; empty for the default. */}}
{{- define "raftdb.tokenMode" -}}
{{- $isMigrating := and (ne (include "raftdb.tokenSecret" .) "") (eq .Values.tls.mode "accept") }}
{{- default (ternary "accept" "" $isMigrating) (index .Values.settings "token-mode") | toString }}
{{- end }}

{{/* Settings of the nodes as YAML. Pods can have public addresses, and the NetworkPolicy decides who reaches a node. */}}
{{- define "raftdb.openSettings" -}}
{{- $mode := include "raftdb.tokenMode" . }}
{{- with $mode }}
token-mode: {{ quote . }}
{{- end }}
{{- if or (not .Values.secure) (eq $mode "accept") (eq .Values.tls.mode "accept") }}
accept-networks: '0.0.0.0/0,::/0'
{{- end }}
{{- if and (include "raftdb.tokenSecret" .) (not (include "raftdb.tlsSecret" .)) }}
peer-tls-mode: accept
{{- end }}
{{- end }}

{{/* The pod template of the deployed nodes, as JSON. Empty if there are none, and for tools without `lookup`. */}}
{{- define "raftdb.deployedPod" -}}
{{- with (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftdb.fullname" .)) }}
{{- toJson (dig "spec" "template" dict .) }}
{{- end }}
{{- end }}

{{- define "raftdb.checkOpenness" -}}
{{- $deployed := include "raftdb.deployedPod" . }}
{{- if and $deployed (eq (toString .Values.secure) "auto") (not (contains "/etc/raftdb-kubernetes" $deployed)) }}
{{- fail "the release is not secure, and the default would lock its clients out. To keep it as it is, set secure: false. To secure it while it runs, set secure: true and tls.mode: accept, and see \"Secure a running release\" in docs/operations/kubernetes.md" }}
{{- end }}
{{- if include "raftdb.tokenSecret" . }}
{{- if and (not (include "raftdb.tlsSecret" .)) (ne .Values.tls.mode "accept") }}
{{- fail "tokens.existingSecret is set, but without TLS the peer port gives all data to nodes that have no token: add TLS, or set tls.mode: accept if only the nodes can reach that port" }}
{{- end }}
{{- if and $deployed (not (contains "--root-token-file" $deployed)) (not (include "raftdb.tokenMode" .)) }}
{{- fail "the release has no tokens yet, so its clients have none: set tls.mode: accept until they do, or settings.token-mode: accept if it already has TLS" }}
{{- end }}
{{- end }}
{{- end }}
