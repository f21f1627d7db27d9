{{/* Helm refuses to replace the ordinary objects of others. These templates cover what it does not check. */}}

{{/* The secrets in `ingress.tls`, as JSON. They count while the Ingress is disabled too, because they may still exist. */}}
{{- define "raftdb.ingressSecrets" -}}
{{- $names := list }}
{{- range .Values.ingress.tls }}
{{- $names = append $names .secretName }}
{{- end }}
{{- toJson $names }}
{{- end }}

{{- define "raftdb.checkTlsSecretName" -}}
{{- with .Values.tls.secretName }}
{{- if not (include "raftdb.tlsSecret" $) }}
{{- fail "tls.secretName needs secure=true or tls.certificate.enabled=true: for your own certificate, use tls.existingSecret" }}
{{- end }}
{{- $own := list (include "raftdb.caName" $) (include "raftdb.tokenSecret" $) }}
{{- if has . (concat $own (include "raftdb.ingressSecrets" $ | fromJsonArray)) }}
{{- fail (printf "tls.secretName is %s, but that secret has another purpose in this release: choose an unused name" .) }}
{{- end }}
{{- end }}
{{- end }}

{{/* cert-manager overwrites any secret that a Certificate names. It may take over the one that the nodes already use. */}}
{{- define "raftdb.checkCertificateSecret" -}}
{{- $name := include "raftdb.fullname" . }}
{{- $secret := include "raftdb.tlsSecret" . }}
{{- with (lookup "v1" "Secret" .Release.Namespace $secret) }}
{{- $isOwn := eq (dig "metadata" "annotations" "cert-manager.io/certificate-name" "" .) $name }}
{{- range dig "spec" "template" "spec" "volumes" list (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
{{- $isOwn = or $isOwn (and (eq .name "tls") (eq (dig "secret" "secretName" "" .) $secret)) }}
{{- end }}
{{- if not $isOwn }}
{{- fail (printf "the secret %s exists, and cert-manager would overwrite it: set tls.secretName to an unused name" $secret) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the root, and the API version, kind and name of a hook. Helm deletes any object of that name before it runs the hook. */}}
{{- define "raftdb.checkHook" -}}
{{- $namespace := (first .).Release.Namespace }}
{{- $version := index . 1 }}
{{- $kind := index . 2 }}
{{- $name := index . 3 }}
{{- with (lookup $version $kind $namespace $name) }}
{{- if not (dig "metadata" "annotations" "helm.sh/hook" "" .) }}
{{- fail (printf "the %s %s exists, and a hook of the chart would delete it: rename it, or give a new release another fullnameOverride" $kind $name) }}
{{- end }}
{{- end }}
{{- end }}
