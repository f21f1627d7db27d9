{{- /* During a reset, the cluster may not know the root token yet. The upgrade that ends the reset runs it. */}}
{{- if and .Values.secure (ne (toString (index .Values.settings "root-token-reset")) "true") }}
{{- $name := printf "%s-access" (include "raftdb.fullname" .) }}
{{- include "raftdb.checkHook" (list . "batch/v1" "Job" $name) }}
{{- $hook := include "raftdb.jobHook" "post" | fromYaml }}
{{- /* Argo CD would run Helm's hook only once every object is healthy. This wave follows that of the nodes. */}}
{{- $_ := set $hook "argocd.argoproj.io/hook" "Sync" }}
{{- $_ = set $hook "argocd.argoproj.io/hook-delete-policy" "BeforeHookCreation,HookSucceeded" }}
{{- $_ = set $hook "argocd.argoproj.io/sync-wave" "1" }}
# Creates, changes and revokes tokens until they match the value `access`, and limits until they match `prefixLimits`.
apiVersion: batch/v1
kind: Job
{{ include "raftdb.metadata" (dict "root" . "name" $name "annotations" $hook) }}
spec:
  # Without --wait it can meet a node that still has the former settings.
  backoffLimit: 4
  activeDeadlineSeconds: 290
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "raftdb.jobMetadata" (dict "root" . "labels" "raftdb.testLabels") | nindent 6 }}
    spec:
      {{- include "raftdb.jobPod" . | nindent 6 }}
      containers:
        - name: access
          image: {{ include "raftdb.jobImage" . | quote }}
          command: [raftctl, sync-tokens]
          args:
            - --timeout=4m
            - {{ printf "--tokens=%s" (include "raftdb.accessTokens" .) | quote }}
            {{- with include "raftdb.prefixLimits" . }}
            - {{ printf "--limits=%s" . | quote }}
            {{- end }}
            {{- if and (eq .Values.tls.mode "require") (ne (include "raftdb.tokenMode" .) "accept") }}
            - --require
            {{- end }}
          {{- include "raftdb.jobContainer" . | nindent 10 }}
          env:
            - name: RAFTDB_ENDPOINTS
              {{- /* Argo CD creates a LoadBalancer service only after this job. */}}
              {{- if or .Values.restoring (eq .Values.service.type "LoadBalancer") }}
              value: {{ include "raftdb.memberUrls" (list . (include "raftdb.scheme" .)) }}
              {{- else }}
              value: {{ include "raftdb.clientUrl" . }}
              {{- end }}
            {{- print (include "raftdb.trustEnvironment" .) (include "raftdb.tokenEnvironment" (dict "root" .)) | trim | nindent 12 }}
          volumeMounts:
            {{- include "raftdb.trustMount" . | trim | nindent 12 }}
      volumes:
        {{- include "raftdb.trustVolume" (dict "root" .) | trim | nindent 8 }}
{{- end }}
