{{- define "raftdb.bindPod" -}}
metadata:
  {{- include "raftdb.jobMetadata" (dict "root" . "labels" "raftdb.backupLabels") | nindent 2 }}
spec:
  {{- include "raftdb.jobPod" . | nindent 2 }}
  containers:
    - name: bind
      image: {{ include "raftdb.jobImage" . | quote }}
      command: [test, -w, /backups]
      {{- include "raftdb.jobContainer" . | nindent 6 }}
      volumeMounts:
        - name: backups
          mountPath: /backups
  volumes:
    - name: backups
      persistentVolumeClaim:
        claimName: {{ include "raftdb.fullname" . }}-backups
{{- end }}

{{- with .Values.backup }}
{{- if and .enabled (not .existingClaim) (not .s3.url) }}
{{- $name := include "raftdb.fullname" $ }}
{{- $wave := include "raftdb.afterAccess" $ | fromYaml }}
{{- /* The backups outlive the release, and a switch to S3. Argo CD ignores Helm's policy when it prunes. */}}
{{- $kept := dict
  "helm.sh/resource-policy" "keep"
  "argocd.argoproj.io/sync-options" "Prune=false,Delete=false"
  "argocd.argoproj.io/compare-options" "IgnoreExtraneous" }}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "raftdb.metadata" (dict "root" $ "name" (printf "%s-backups" $name) "component" "backup" "annotations" (merge $kept $wave)) }}
spec:
  accessModes: [ReadWriteOnce]
  {{- if eq .storageClassName "-" }}
  storageClassName: ''
  {{- else if .storageClassName }}
  storageClassName: {{ .storageClassName | quote }}
  {{- end }}
  resources:
    requests:
      storage: {{ .size | quote }}
---
# A WaitForFirstConsumer class binds the claim only once a pod uses it, and `helm --wait` waits for that.
apiVersion: batch/v1
kind: Job
{{- /* The template of a job is immutable, so another template needs another name. */}}
{{- $job := printf "%s-bind-%s" $name (include "raftdb.bindPod" $ | sha256sum | trunc 8) }}
{{ include "raftdb.metadata" (dict "root" $ "name" $job "component" "backup" "annotations" $wave) }}
spec:
  template:
    {{- include "raftdb.bindPod" $ | nindent 4 }}
{{- end }}
{{- end }}
