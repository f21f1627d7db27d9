{{- $generatesToken := and .Values.secure (not .Values.tokens.existingSecret) }}
{{- if or $generatesToken (include "raftdb.generatesTls" .) }}
{{- $name := printf "%s-secrets" (include "raftdb.fullname" .) }}
{{- /* NAME-secrets is a likely name for the account of a secrets operator, and Argo CD cannot run the checks below. */}}
{{- $account := printf "%s-hook" $name }}
{{- include "raftdb.checkHook" (list . "v1" "ServiceAccount" $account) }}
{{- include "raftdb.checkHook" (list . "rbac.authorization.k8s.io/v1" "Role" $account) }}
{{- include "raftdb.checkHook" (list . "rbac.authorization.k8s.io/v1" "RoleBinding" $account) }}
{{- include "raftdb.checkHook" (list . "batch/v1" "Job" $name) }}
{{- $authority := include "raftdb.caName" . }}
{{- /* Without the label of the instance, by which Argo CD would prune them. */}}
{{- $plan := dict "labels" (dict "app.kubernetes.io/name" (include "raftdb.name" .)) "serviceAccountDir" "/etc/raftdb-kubernetes" }}
{{- $_ := set $plan "url" (printf "https://kubernetes.default.svc/api/v1/namespaces/%s" .Release.Namespace) }}
{{- $objects := list }}
{{- if $generatesToken }}
{{- $_ = set $plan "token" (dict "secret" (include "raftdb.tokenSecret" .) "key" .Values.tokens.rootKey) }}
{{- $objects = append $objects $plan.token.secret }}
{{- end }}
{{- if include "raftdb.generatesTls" . }}
{{- $hosts := include "raftdb.certificateHosts" . | fromJsonArray }}
{{- $_ = set $plan "tls" (dict "secret" (include "raftdb.tlsSecret" .) "authority" $authority "hosts" $hosts) }}
{{- $objects = concat $objects (list $plan.tls.secret $authority) }}
{{- end }}
{{- $hook := set (include "raftdb.hook" "pre" | fromYaml) "helm.sh/hook-weight" "-2" }}
{{- $metadata := include "raftdb.metadata" (dict "root" . "name" $account "annotations" $hook) }}
# Generates the CA, the certificate and the root token unless they exist. Its permissions last only while the hooks run.
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  # Kubernetes cannot restrict this verb to names.
  - apiGroups: ['']
    resources: [secrets, configmaps]
    verbs: [create]
  - apiGroups: ['']
    resources: [secrets, configmaps]
    resourceNames: {{ toJson $objects }}
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $account }}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace | quote }}
---
{{- $jobHook := set (include "raftdb.jobHook" "pre" | fromYaml) "helm.sh/hook-weight" "-1" }}
apiVersion: batch/v1
kind: Job
{{ include "raftdb.metadata" (dict "root" . "name" $name "annotations" $jobHook) }}
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "raftdb.jobMetadata" (dict "root" . "labels" "raftdb.testLabels") | nindent 6 }}
    spec:
      {{- include "raftdb.jobPod" . | nindent 6 }}
      serviceAccountName: {{ $account }}
      containers:
        - name: secrets
          image: {{ include "raftdb.image" . | quote }}
          args:
            - chart-secrets
            - {{ printf "--plan=%s" (include "raftdb.jsonArgument" $plan) | quote }}
          {{- include "raftdb.jobContainer" . | nindent 10 }}
          volumeMounts:
            {{- include "raftdb.kubernetesMount" . | nindent 12 }}
      volumes:
        {{- include "raftdb.kubernetesVolume" . | nindent 8 }}
{{- end }}
