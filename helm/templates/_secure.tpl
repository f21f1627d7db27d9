{{/* What `secure`, `issuers`, `access` and `prefixLimits` add. */}}

{{/* Not empty if the chart's hook makes the certificate. */}}
{{- define "raftdb.generatesTls" -}}
{{- $tls := .Values.tls }}
{{- if and .Values.secure (not $tls.existingSecret) (not $tls.certificate.enabled) }}true{{ end }}
{{- end }}

{{/* The name of the generated CA's secret, and of the ConfigMap with its certificate. */}}
{{- define "raftdb.caName" -}}
{{- include "raftdb.fullname" . }}-ca
{{- end }}

{{/* The names in the certificate of the nodes, as JSON. */}}
{{- define "raftdb.certificateHosts" -}}
{{- $hosts := list }}
{{- range $service := list (include "raftdb.fullname" .) (printf "%s-stale" (include "raftdb.fullname" .)) }}
{{- $local := printf "%s.%s" $service $.Release.Namespace }}
{{- $hosts = concat $hosts (list $service $local (printf "%s.svc" $local) (printf "%s.svc.%s" $local $.Values.clusterDomain)) }}
{{- end }}
{{- $peers := include "raftdb.peersHost" . }}
{{- concat $hosts (list $peers (printf "*.%s" $peers) "localhost") | toJson }}
{{- end }}

{{/* Each release has its own, so that it cannot use its clients' tokens at another one. */}}
{{- define "raftdb.audience" -}}
{{- include "raftdb.fullname" . }}.{{ .Release.Namespace }}
{{- end }}

{{/* JSON as the argument of a container, in which Kubernetes expands `$(NAME)` and `$$`. */}}
{{- define "raftdb.jsonArgument" -}}
{{- toJson . | replace "$" "$$" }}
{{- end }}

{{/* The value of --jwt-issuers; empty if there are none. */}}
{{- define "raftdb.issuers" -}}
{{- $issuers := deepCopy (default dict .Values.issuers) }}
{{- if .Values.secure }}
{{- $own := dict "url" "https://kubernetes.default.svc" "audience" (include "raftdb.audience" .) "serviceAccountDir" "/etc/raftdb-kubernetes" }}
{{- $_ := set $issuers "kubernetes" $own }}
{{- end }}
{{- with $issuers }}{{ include "raftdb.jsonArgument" . }}{{ end }}
{{- end }}

{{/* The pod's credentials for the API server. Only containers that mount the volume get them. */}}
{{- define "raftdb.kubernetesVolume" -}}
- name: kubernetes
  projected:
    sources:
      - serviceAccountToken:
          path: token
      - configMap:
          name: kube-root-ca.crt
{{- end }}

{{- define "raftdb.kubernetesMount" -}}
- name: kubernetes
  mountPath: /etc/raftdb-kubernetes
  readOnly: true
{{- end }}

{{/* The tokens that `access` asks for, as an argument. Entries for the same identity add up. */}}
{{- define "raftdb.accessTokens" -}}
{{- $tokens := dict }}
{{- range $entry := .Values.access }}
{{- $binding := pick $entry "issuer" "subject" "group" }}
{{- $name := printf "%v:%v" $entry.issuer (default $entry.group $entry.subject) }}
{{- if $entry.serviceAccount }}
{{- $namespace := default $.Release.Namespace $entry.namespace }}
{{- $binding = dict "issuer" "kubernetes" "subject" (printf "system:serviceaccount:%s:%s" $namespace $entry.serviceAccount) }}
{{- $name = printf "%s/%s" $namespace $entry.serviceAccount }}
{{- end }}
{{- $rules := dig (toJson $binding) "rules" list $tokens }}
{{- range $access := list "read" "write" }}
{{- range index $entry $access }}
{{- $rules = append $rules (dict "access" $access "prefix" (trimSuffix "*" .)) }}
{{- end }}
{{- end }}
{{- if $entry.admin }}
{{- $rules = append $rules (dict "access" "admin") }}
{{- end }}
{{- $_ := set $tokens (toJson $binding) (dict "name" $name "binding" $binding "rules" $rules) }}
{{- end }}
{{- $sorted := list }}
{{- range $tokens }}
{{- $sorted = append $sorted . }}
{{- end }}
{{- include "raftdb.jsonArgument" $sorted }}
{{- end }}

{{/* The limits that `prefixLimits` asks for, as an argument; empty if there are none. */}}
{{- define "raftdb.prefixLimits" -}}
{{- $limits := list }}
{{- range .Values.prefixLimits }}
{{- $limits = append $limits (set (deepCopy .) "prefix" (trimSuffix "*" .prefix)) }}
{{- end }}
{{- with $limits }}{{ include "raftdb.jsonArgument" . }}{{ end }}
{{- end }}

{{/*
The annotation of an object that can be unhealthy while the nodes are fine. Argo CD applies it after the access job. In the job's
own wave it would keep the sync from finishing, and so block the next one: only a last wave without hooks is not awaited.
*/}}
{{- define "raftdb.afterAccess" -}}
{{- if .Values.secure }}argocd.argoproj.io/sync-wave: '2'{{ end }}
{{- end }}

{{- define "raftdb.checkSecure" -}}
{{- $issuers := default dict .Values.issuers }}
{{- if and (not .Values.secure) (or .Values.access $issuers) }}
{{- fail "access and issuers need secure=true, which keeps your own tls and tokens values" }}
{{- end }}
{{- if and .Values.secure (or (hasKey $issuers "kubernetes") (hasKey .Values.settings "jwt-issuers")) }}
{{- fail "secure configures the issuer kubernetes: put others into issuers, under other names" }}
{{- end }}
{{- if and .Values.secure (hasKey (default dict .Values.commonAnnotations) "argocd.argoproj.io/sync-wave") }}
{{- fail "commonAnnotations has argocd.argoproj.io/sync-wave, which would change the order of the chart's hooks: put it on the Application instead" }}
{{- end }}
{{- $urls := list "https://kubernetes.default.svc" }}
{{- range $name, $issuer := $issuers }}
{{- if or (has $issuer.url $urls) (not (or $issuer.keysFile (hasPrefix "https://" $issuer.url))) }}
{{- fail (printf "issuers.%s needs an https:// url that no other issuer has" $name) }}
{{- end }}
{{- if and $issuer.keysFile $issuer.clientId }}
{{- fail (printf "issuers.%s has a clientId, which needs discovery: remove keysFile" $name) }}
{{- end }}
{{- $urls = append $urls $issuer.url }}
{{- end }}
{{- range $index, $entry := .Values.access }}
{{- if not (has (omit $entry "read" "write" "admin" | keys | sortAlpha | join " ") (list "serviceAccount" "namespace serviceAccount" "issuer subject" "group issuer")) }}
{{- fail (printf "access[%d] needs either a serviceAccount, or an issuer with a subject or a group" $index) }}
{{- end }}
{{- if and $entry.issuer (not (hasKey $issuers $entry.issuer)) }}
{{- fail (printf "access[%d] names the issuer %s, which is not in issuers" $index $entry.issuer) }}
{{- end }}
{{- /* `--set write={}` gives one empty string, which as a prefix would cover every key. */}}
{{- if has "" (concat (default list $entry.read) (default list $entry.write)) }}
{{- fail (printf "access[%d] has an empty prefix: remove it, or write \"*\" for all keys" $index) }}
{{- end }}
{{- range concat (default list $entry.read) (default list $entry.write) }}
{{- include "raftdb.checkPrefix" (list (printf "access[%d]" $index) .) }}
{{- end }}
{{- if not (or $entry.read $entry.write $entry.admin) }}
{{- fail (printf "access[%d] allows nothing: give it read, write or admin, or remove it" $index) }}
{{- end }}
{{- end }}
{{- if and (not .Values.secure) .Values.prefixLimits }}
{{- fail "prefixLimits needs secure=true: without it, set limits with `raftctl limit set`" }}
{{- end }}
{{- $limited := list }}
{{- range $index, $limit := .Values.prefixLimits }}
{{- include "raftdb.checkPrefix" (list (printf "prefixLimits[%d]" $index) $limit.prefix) }}
{{- $prefix := trimSuffix "*" $limit.prefix }}
{{- if or (empty $prefix) (has $prefix $limited) }}
{{- fail (printf "prefixLimits[%d] needs a prefix that is not empty, and that no other entry has" $index) }}
{{- end }}
{{- if not (or $limit.maxBytes $limit.maxKeys) }}
{{- fail (printf "prefixLimits[%d] limits nothing: give it maxBytes or maxKeys, or remove it" $index) }}
{{- end }}
{{- $limited = append $limited $prefix }}
{{- end }}
{{- end }}

{{/* Takes the name of an entry, and a prefix. The rule of src/shared/rules/open-prefix.ts. A final * marks a prefix as literal. */}}
{{- define "raftdb.checkPrefix" -}}
{{- $entry := first . }}
{{- with last . }}
{{- if and (contains "*" .) (not (hasSuffix "*" .)) }}
{{- fail (printf "%s has the prefix %q, whose * is not a wildcard: remove it, or write %q if the keys contain it" $entry . (print . "*")) }}
{{- end }}
{{- if regexMatch `[\p{L}\p{N}\p{M}\p{So}]$` . }}
{{- fail (printf "%s has the prefix %q, which also covers names such as %q: write %q for the folder, or %q to keep all of them" $entry . (print . "0") (print . "/") (print . "*")) }}
{{- end }}
{{- end }}
{{- end }}
