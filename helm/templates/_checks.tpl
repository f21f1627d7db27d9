{{/* Refuses values that do not fit together; values.schema.json refuses each that is wrong by itself. */}}
{{- define "raftdb.check" -}}
{{- include "raftdb.checkName" . }}
{{- $count := int .Values.replicaCount }}
{{- if and (eq (mod $count 2) 0) (not .Values.allowEvenReplicas) }}
{{- fail (printf "replicaCount is %d: an even number tolerates no more failures than %d nodes do. Use an odd number, or set allowEvenReplicas: true" $count (sub $count 1)) }}
{{- end }}
{{- $members := int (include "raftdb.memberCount" .) }}
{{- if gt $members $count }}
{{- fail (printf "memberCount is %d and replicaCount %d: there cannot be more members than nodes" $members $count) }}
{{- end }}
{{- include "raftdb.checkScaleDown" . }}
{{- include "raftdb.checkStorage" . }}
{{- $stop := add (int .Values.termination.preStopSeconds) (int .Values.termination.shutdownSeconds) }}
{{- if le (int .Values.termination.gracePeriodSeconds) $stop }}
{{- fail (printf "termination.gracePeriodSeconds is %d: it must exceed preStopSeconds and shutdownSeconds together (%d)" (int .Values.termination.gracePeriodSeconds) $stop) }}
{{- end }}
{{- if and (eq .Values.storage.kind "postgres") (not .Values.postgres.existingSecret) }}
{{- fail "storage.kind is postgres: name the secret with the URL of the server in postgres.existingSecret" }}
{{- end }}
{{- $tls := .Values.tls }}
{{- $certificate := $tls.certificate }}
{{- if and $certificate.enabled (not $certificate.issuerName) }}
{{- fail "tls.certificate.enabled is true: name the issuer in tls.certificate.issuerName" }}
{{- end }}
{{- if and $certificate.enabled $tls.existingSecret }}
{{- fail "tls.certificate.enabled is true and tls.existingSecret names a secret: set only one of them" }}
{{- end }}
{{- include "raftdb.checkTlsSecretName" . }}
{{- include "raftdb.checkSecure" . }}
{{- include "raftdb.checkTokens" . }}
{{- include "raftdb.checkOpenness" . }}
{{- include "raftdb.checkEncryption" . }}
{{- include "raftdb.checkKeySecret" . }}
{{- if eq (int .Values.ports.http) (int .Values.ports.raft) }}
{{- fail (printf "ports.http and ports.raft are both %d: they must differ" (int .Values.ports.http)) }}
{{- end }}
{{- if and .Values.ingress.enabled (not .Values.ingress.hosts) }}
{{- fail "ingress.enabled is true: name at least one host in ingress.hosts" }}
{{- end }}
{{- include "raftdb.checkService" .Values.service }}
{{- $s3 := .Values.backup.s3 }}
{{- if and (not $s3.url) (or $s3.endpoint $s3.existingSecret $s3.region $s3.caSecret) }}
{{- fail "backup.s3 has no url, so backups would stay in the cluster: set backup.s3.url to s3://BUCKET/PREFIX" }}
{{- end }}
{{- end }}

{{- define "raftdb.checkService" -}}
{{- range $name := list "loadBalancerSourceRanges" "loadBalancerClass" }}
{{- if and (index $ $name) (ne $.type "LoadBalancer") }}
{{- fail (printf "service.%s needs service.type: LoadBalancer, and it is %s" $name $.type) }}
{{- end }}
{{- end }}
{{- if and .nodePort (eq .type "ClusterIP") }}
{{- fail "service.nodePort needs service.type: NodePort or LoadBalancer, and it is ClusterIP" }}
{{- end }}
{{- end }}

{{/* Tokens are only good for nodes that have a root token. */}}
{{- define "raftdb.checkTokens" -}}
{{- if not (include "raftdb.tokenSecret" .) }}
{{- $asking := dict "backup" .Values.backup "metrics.serviceMonitor" .Values.metrics.serviceMonitor }}
{{- range $group, $values := $asking }}
{{- with $values.tokenSecret }}
{{- fail (printf "%s.tokenSecret is %s, and the nodes have no tokens: name the secret with the root token in tokens.existingSecret" $group .) }}
{{- end }}
{{- end }}
{{- if or (index .Values.settings "jwt-issuers") (eq (include "raftdb.tokenMode" .) "require") }}
{{- fail "settings.jwt-issuers and settings.token-mode protect nothing without a root token: set secure: true" }}
{{- end }}
{{- if index .Values.settings "root-token-reset" }}
{{- fail "settings.root-token-reset takes the new root token from a secret: name it in tokens.existingSecret" }}
{{- end }}
{{- end }}
{{- end }}

{{/* Without the guard, nothing removes members before Kubernetes stops their pods. */}}
{{- define "raftdb.checkScaleDown" -}}
{{- $name := include "raftdb.fullname" . }}
{{- $members := dig "data" "members" "" (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-members" $name)) }}
{{- if and (not (include "raftdb.isGuarded" .)) $members (le (mul 2 (int .Values.replicaCount)) (int $members)) }}
{{- fail (printf "replicaCount is %d and the cluster has %s members: without the guard, the remaining nodes would have no quorum. Scale down with guard.enabled=true and without settings.root-token-reset" (int .Values.replicaCount) $members) }}
{{- end }}
{{- end }}

{{/* Kubernetes would refuse the StatefulSet only after Helm has applied the other objects. The guard covers tools without `lookup`. */}}
{{- define "raftdb.checkStorage" -}}
{{- with (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftdb.fullname" .)) }}
{{- $deployed := include "raftdb.describeClaims" (default list .spec.volumeClaimTemplates) }}
{{- $target := include "raftdb.describeStorage" $ }}
{{- if ne $deployed $target }}
{{- fail (printf "storage cannot change from (%s) to (%s) in an existing StatefulSet. Keep the values, or see \"Resize volumes\" in docs/operations/kubernetes-operations.md" $deployed $target) }}
{{- end }}
{{- end }}
{{- end }}
