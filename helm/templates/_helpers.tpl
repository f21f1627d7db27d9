{{/* The service under whose name the nodes find each other. */}}
{{- define "raftdb.peersName" -}}
{{- include "raftdb.fullname" . }}-peers
{{- end }}

{{/* Its name in the DNS: it stands for all nodes, and behind the name of a pod for that one. */}}
{{- define "raftdb.peersHost" -}}
{{- include "raftdb.peersName" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Labels by which services and policies find the nodes; they never change. */}}
{{- define "raftdb.selectorLabels" -}}
app.kubernetes.io/name: {{ include "raftdb.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: node
{{- end }}

{{/* Labels of the test pod. The guard has them too, so that the NetworkPolicy admits it. */}}
{{- define "raftdb.testLabels" -}}
app.kubernetes.io/name: {{ include "raftdb.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: test
{{- end }}

{{/* Labels of the pods that make backups. */}}
{{- define "raftdb.backupLabels" -}}
app.kubernetes.io/name: {{ include "raftdb.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: backup
{{- end }}

{{/* Name of the secret with the certificate of all nodes; empty without TLS. */}}
{{- define "raftdb.tlsSecret" -}}
{{- $tls := .Values.tls }}
{{- if or $tls.certificate.enabled (include "raftdb.generatesTls" .) }}
{{- $usual := printf "%s-tls" (include "raftdb.fullname" .) }}
{{- /* An Ingress may share cert-manager's certificate on purpose, and needs its renewals. */}}
{{- $isTaken := and (not (empty (include "raftdb.generatesTls" .))) (has $usual (include "raftdb.ingressSecrets" . | fromJsonArray)) }}
{{- $tls.secretName | default (ternary (printf "%s-node-tls" (include "raftdb.fullname" .)) $usual $isTaken) }}
{{- else }}
{{- default "" $tls.existingSecret }}
{{- end }}
{{- end }}

{{/* How clients and probes ask the nodes. */}}
{{- define "raftdb.scheme" -}}
{{- ternary "https" "http" (ne (include "raftdb.tlsSecret" .) "") }}
{{- end }}

{{/*
The scheme of the Ingress, the Gateway, Prometheus and the backups, which continue during an upgrade. The nodes that the upgrade has not
reached yet must understand it too: they have no TLS while the mode becomes `accept`, and take both when it becomes `require`.
*/}}
{{- define "raftdb.steadyScheme" -}}
{{- ternary "http" (include "raftdb.scheme" .) (eq .Values.tls.mode "accept") }}
{{- end }}

{{/*
What the port `http` of a service speaks with TLS. Without this, a service mesh goes by the port's name and parses it as plain HTTP.
The name stays, because Ingresses and monitors refer to it.
*/}}
{{- define "raftdb.appProtocol" -}}
{{- if include "raftdb.tlsSecret" . }}
{{- ternary "tcp" "https" (eq .Values.tls.mode "accept") }}
{{- end }}
{{- end }}

{{/* The service for clients in the DNS. */}}
{{- define "raftdb.clientHost" -}}
{{- include "raftdb.fullname" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Where clients in the Kubernetes cluster reach the nodes, behind the scheme. */}}
{{- define "raftdb.clientAddress" -}}
{{ include "raftdb.clientHost" . }}:{{ .Values.service.port }}
{{- end }}

{{- define "raftdb.clientUrl" -}}
{{ include "raftdb.scheme" . }}://{{ include "raftdb.clientAddress" . }}
{{- end }}

{{/* The variable and the mount that give raftctl the CA of the nodes. */}}
{{- define "raftdb.trustEnvironment" -}}
{{- if include "raftdb.tlsSecret" . }}
- name: RAFTDB_CACERT
  value: /etc/raftdb-tls/ca.crt
{{- end }}
{{- end }}

{{- define "raftdb.trustMount" -}}
{{- if include "raftdb.tlsSecret" . }}
- name: tls
  mountPath: /etc/raftdb-tls
  readOnly: true
{{- end }}
{{- end }}

{{/* Name of the secret with the root token; empty without tokens. */}}
{{- define "raftdb.tokenSecret" -}}
{{- $generated := ternary "" (printf "%s-root-token" (include "raftdb.fullname" .)) (not .Values.secure) }}
{{- default $generated .Values.tokens.existingSecret }}
{{- end }}

{{- define "raftdb.serviceAccountName" -}}
{{- if .Values.serviceAccount.create }}
{{- default (include "raftdb.fullname" .) .Values.serviceAccount.name }}
{{- else }}
{{- default "default" .Values.serviceAccount.name }}
{{- end }}
{{- end }}

{{- define "raftdb.image" -}}
{{- if .Values.image.digest }}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest }}
{{- else }}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) }}
{{- end }}
{{- end }}

{{/* How many members the cluster is to have. */}}
{{- define "raftdb.memberCount" -}}
{{- int (default .Values.replicaCount .Values.memberCount) }}
{{- end }}

{{/* A majority of the nodes. One or two nodes cannot spare any, and must not block a drain forever. */}}
{{- define "raftdb.minAvailable" -}}
{{- min (sub .Values.replicaCount 1) (add1 (div .Values.replicaCount 2)) }}
{{- end }}

{{/* The heap in MiB from the memory limit, empty where there is none. */}}
{{- define "raftdb.heapMib" -}}
{{- with dig "limits" "memory" "" .Values.resources }}
{{- div (mul (include "raftdb.bytes" .) $.Values.heapPercent) 104857600 }}
{{- end }}
{{- end }}

{{/* What the guard of the next upgrade or rollback compares with its target, as JSON. */}}
{{- define "raftdb.release" -}}
{{- $release := dict "replicas" (int .Values.replicaCount) "members" (int (include "raftdb.memberCount" .)) "httpPort" (int .Values.ports.http) }}
{{- $_ := set $release "podTemplate" (include "raftdb.nodePod" . | fromYaml | toJson | sha256sum) }}
{{- $_ = set $release "secure" (not (empty .Values.secure)) }}
{{- set $release "storage" (include "raftdb.describeStorage" .) | toJson }}
{{- end }}

{{/* Not empty if the guard runs. During a reset of the root token, the secret has a token that the cluster does not know yet. */}}
{{- define "raftdb.isGuarded" -}}
{{- if and .Values.guard.enabled (ne (toString (index .Values.settings "root-token-reset")) "true") }}true{{ end }}
{{- end }}
