{{/* Optional features of the nodes. */}}

{{/* Their settings as YAML. A default adds no flag. */}}
{{- define "raftdb.featureSettings" -}}
{{- $log := .Values.requestLog }}
{{- if ne (default "off" $log.mode) "off" }}
log-requests: {{ $log.mode }}
log-slow-ms: {{ int $log.slowMs }}
{{- end }}
{{- $limits := .Values.clientLimits }}
{{- range $key, $flag := dict "requestsPerSecond" "client-requests-per-second" "watches" "client-watches-max" "lockWaits" "client-lock-waits-max" }}
{{- with index $limits $key }}
{{ $flag }}: {{ int . }}
{{- end }}
{{- end }}
{{- with include "raftdb.clientOverrides" (default dict $limits.overrides) }}
client-overrides: {{ quote . }}
{{- end }}
{{- with $limits.trustedProxies }}
trusted-proxies: {{ join "," . | quote }}
{{- end }}
{{- with include "raftdb.issuers" . }}
jwt-issuers: {{ quote . }}
{{- end }}
{{- if .Values.configFile.existingSecret }}
config: /etc/raftdb-config/raftdb.env
{{- end }}
{{- if not .Values.ui.enabled }}
ui: false
{{- end }}
{{- end }}

{{/* Kubernetes expands `$(NAME)` and `$$` in arguments, so a `$` in a token name is doubled. */}}
{{- define "raftdb.clientOverrides" -}}
{{- $names := dict "requestsPerSecond" "requests" "watches" "watches" "lockWaits" "lock-waits" }}
{{- $entries := list }}
{{- range $client, $limits := . }}
{{- range $key, $max := $limits }}
{{- if regexMatch `^([0-9]+(\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)/[0-9]+$` $client }}
{{- fail (printf "clientLimits.overrides: %s is a range; name each address or token" $client) }}
{{- end }}
{{- $entries = append $entries (printf "%s:%s=%d" ($client | replace "," "%2C" | replace "$" "$$") (index $names $key) (int $max)) }}
{{- end }}
{{- end }}
{{- join "," $entries }}
{{- end }}

{{/* The OpenTelemetry variables that `extraEnv` does not set: server-side apply refuses duplicates. */}}
{{- define "raftdb.tracingEnvironment" -}}
{{- $tracing := .Values.tracing }}
{{- if $tracing.endpoint }}
{{- $variables := dict
  "OTEL_EXPORTER_OTLP_ENDPOINT" $tracing.endpoint
  "OTEL_EXPORTER_OTLP_PROTOCOL" $tracing.protocol
  "OTEL_TRACES_SAMPLER" "parentbased_traceidratio"
  "OTEL_TRACES_SAMPLER_ARG" $tracing.sampleRatio
  "OTEL_RESOURCE_ATTRIBUTES" (printf "k8s.namespace.name=%s,k8s.pod.name=$(POD_NAME)" .Release.Namespace) }}
{{- range .Values.extraEnv }}
{{- $_ := unset $variables .name }}
{{- end }}
{{- range $name, $value := $variables }}
- name: {{ $name }}
  value: {{ quote $value }}
{{- end }}
{{- with $tracing.headersSecret }}
- name: OTEL_EXPORTER_OTLP_HEADERS
  valueFrom:
    secretKeyRef:
      name: {{ quote . }}
      key: {{ default "headers" $tracing.headersKey | quote }}
{{- end }}
{{- end }}
{{- end }}
