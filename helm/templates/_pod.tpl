{{/* A value of `settings` as text: large numbers must not become 1e+06. */}}
{{- define "raftdb.plain" -}}
{{- if kindIs "float64" . }}
{{- printf "%.0f" . }}
{{- else }}
{{- toString . }}
{{- end }}
{{- end }}

{{/*
Settings of the node as YAML: those of the values, and what the Ingress, the Gateway and Prometheus need.

Nodes refuse browsers that ask for unknown hosts, since a foreign page could have made these up. Prometheus has no token unless the
values name one.
*/}}
{{- define "raftdb.settings" -}}
{{- $settings := print (include "raftdb.featureSettings" .) (include "raftdb.openSettings" .) | fromYaml }}
{{- $monitor := .Values.metrics.serviceMonitor }}
{{- if and (include "raftdb.tokenSecret" .) $monitor.enabled (not $monitor.tokenSecret) }}
{{- $settings = set $settings "metrics-open" true }}
{{- end }}
{{- range $name, $value := .Values.settings }}
{{- $settings = set $settings $name $value }}
{{- end }}
{{- $hosts := list }}
{{- if .Values.ingress.enabled }}
{{- range .Values.ingress.hosts }}
{{- $hosts = append $hosts .host }}
{{- end }}
{{- end }}
{{- if .Values.httpRoute.enabled }}
{{- $hosts = concat $hosts (default list .Values.httpRoute.hostnames) }}
{{- end }}
{{- with $hosts }}
{{- $settings = set $settings "http-hosts" (prepend . (index $settings "http-hosts") | compact | uniq | join ",") }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{/* Variables of a node. Those of a ConfigMap are read when a container starts: a change of it restarts nobody. */}}
{{- define "raftdb.environment" -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
# How many empty nodes bootstrap the cluster. A node that has data, or finds a cluster, ignores it.
- name: MEMBER_COUNT
  valueFrom:
    configMapKeyRef:
      name: {{ include "raftdb.fullname" . }}-members
      key: members
{{- if eq .Values.storage.kind "sqlite" }}
- name: RAFTDB_DATA_DIR
  value: /var/lib/raftdb/data
{{- end }}
# For `kubectl exec POD -- raftctl`. The pod's own name is in /etc/hosts and in the certificate.
- name: RAFTDB_ENDPOINTS
  value: {{ include "raftdb.scheme" . }}://$(POD_NAME).{{ include "raftdb.peersHost" . }}:{{ .Values.ports.http }}
{{- include "raftdb.trustEnvironment" . }}
{{- if include "raftdb.tokenSecret" . }}
- name: RAFTDB_TOKEN_FILE
  value: /etc/raftdb-tokens/root-token
{{- end }}
{{- $heap := include "raftdb.heapMib" . }}
{{- if or $heap .Values.nodeOptions }}
- name: NODE_OPTIONS
  value: {{ trim (printf "%s %s" (ternary (printf "--max-old-space-size=%s" $heap) "" (ne $heap "")) .Values.nodeOptions) | quote }}
{{- end }}
{{- if eq .Values.storage.kind "postgres" }}
- name: RAFTDB_POSTGRES_URL
  valueFrom:
    secretKeyRef:
      name: {{ .Values.postgres.existingSecret | quote }}
      key: {{ .Values.postgres.urlKey | quote }}
{{- /* Nodes read this name as --postgres-schema-preferred. */}}
- name: RAFTDB_POSTGRES_SCHEMA_PREFERRED_SERVICE_HOST
  value: {{ include "raftdb.preferredSchema" . | quote }}
{{- with .Values.postgres.passwordKey }}
- name: RAFTDB_POSTGRES_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ $.Values.postgres.existingSecret | quote }}
      key: {{ . | quote }}
{{- end }}
{{- end }}
{{- include "raftdb.tracingEnvironment" . }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "raftdb.probeScheme" -}}
{{- if include "raftdb.tlsSecret" . }}
scheme: HTTPS
{{- end }}
{{- end }}

{{/* Start and life depend on the process alone, readiness on a known leader, the storage and the membership. */}}
{{- define "raftdb.probes" -}}
startupProbe:
  httpGet:
    path: /livez
    port: http
    {{- with trim (include "raftdb.probeScheme" .) }}
    {{- . | nindent 4 }}
    {{- end }}
  {{- toYaml .Values.probes.startup | nindent 2 }}
livenessProbe:
  httpGet:
    path: /livez
    port: http
    {{- with trim (include "raftdb.probeScheme" .) }}
    {{- . | nindent 4 }}
    {{- end }}
  {{- toYaml .Values.probes.liveness | nindent 2 }}
readinessProbe:
  httpGet:
    path: /readyz
    port: http
    {{- with trim (include "raftdb.probeScheme" .) }}
    {{- . | nindent 4 }}
    {{- end }}
  {{- toYaml .Values.probes.readiness | nindent 2 }}
{{- end }}
